package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Of three replicas, what one sends to another waits for minutes. */
class NarrowLinkTest {
    private final SimulatedReplicas replicas = new SimulatedReplicas(3);
    private final SimulatedReplicas.Machine writer = replicas.machines.getFirst();
    private final SimulatedReplicas.Machine far = replicas.machines.getLast();

    @BeforeEach
    void start() {
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        writer.write("before", value(4, 1));
        replicas.settle();
        replicas.deliverAll();
    }

    private boolean waits(SimulatedNetwork.Message message) {
        return message.from().equals(writer) && far.isAt(message.to());
    }

    private long comparisonsThatWait() {
        return replicas.network.messages.stream()
                .filter(message -> waits(message) && message.command() instanceof Replication.RootsTold)
                .count();
    }

    /** All else arrives; gives what waits. */
    private List<SimulatedNetwork.Message> passMinutes(int minutes) {
        List<SimulatedNetwork.Message> messages = replicas.network.messages;
        for (long ms = 0; ms < minutes * 60_000L; ms += 2_000) {
            long delayMs = ms + 2_000;
            replicas.network.delayMs =
                    (from, to) -> List.of(from, to).containsAll(List.of(writer.id(), far.id())) ? delayMs : 0;
            replicas.pass(2_000);
            while (!messages.stream().allMatch(this::waits)) {
                replicas.deliver(IntStream.range(0, messages.size())
                        .filter(i -> !waits(messages.get(i)))
                        .findFirst()
                        .orElseThrow());
            }
        }
        return List.copyOf(messages);
    }

    @Test
    void shouldSendNothingTwiceAndTakeTheDetourMeanwhile() {
        writer.write("k", value(5, 1));
        List<?> waiting = passMinutes(9);
        assertTrue(waiting.size() <= 3, "a shipment, and the first of a comparison of each: " + waiting);
        assertEquals(Histories.content(writer.state), Histories.content(far.state));
    }

    /** It has restarted, and its tail does not reach back to where the other is. */
    @Test
    void shouldNotBeginAnewAComparisonWithoutWhichItCannotFollow() {
        writer.write("k", value(5, 1));
        replicas.network.messages.clear();
        writer.stop();
        replicas.deliverAll();
        writer.start();
        for (int i = 0; i < 1_000 && comparisonsThatWait() == 0; i++) {
            replicas.deliver(0);
        }
        passMinutes(9);
        assertEquals(1, comparisonsThatWait());
    }

    @Test
    void shouldAskAgainForWhatWasLostOnceProbesAreBack() {
        passMinutes(9);
        writer.write("k", value(5, 1));
        replicas.network.messages.clear();
        replicas.network.delayMs = (from, to) -> 0;
        replicas.pass(2_000);
        replicas.deliverAll();
        assertEquals(Histories.content(writer.state), Histories.content(far.state));
    }
}
