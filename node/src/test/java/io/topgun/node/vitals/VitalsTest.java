package io.topgun.node.vitals;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class VitalsTest {
    private final ActorTestKit kit = ActorTestKit.create();
    private final CompletableFuture<String> ended =
            Vitals.of(kit.system()).whenOneEnds().toCompletableFuture();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void shouldNameAnActorThatHasThrown() throws Exception {
        TestProbe<Integer> numbers = kit.createTestProbe();
        ActorRef<String> parser = Vitals.of(kit.system())
                .start(
                        Behaviors.receiveMessage(text -> {
                            numbers.ref().tell(Integer.parseInt(text));
                            return Behaviors.same();
                        }),
                        "parser");
        parser.tell("1");
        numbers.expectMessage(Duration.ofSeconds(20), 1);
        assertFalse(ended.isDone());
        parser.tell("one");
        assertEquals("parser", ended.get());
    }

    @Test
    void shouldNameATaskThatHasThrown() throws Exception {
        AtomicInteger left = new AtomicInteger(3);
        Vitals.of(kit.system())
                .repeat(
                        () -> {
                            if (left.decrementAndGet() == 0) {
                                throw new IllegalStateException("none is left");
                            }
                        },
                        "countdown",
                        Duration.ofMillis(1),
                        kit.system().executionContext());
        assertEquals("countdown", ended.get());
    }
}
