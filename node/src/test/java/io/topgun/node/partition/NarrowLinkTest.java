package io.topgun.node.partition;

import static io.topgun.node.partition.Histories.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What two replicas send each other waits for minutes. */
class NarrowLinkTest {
    private final SimulatedReplicas replicas = new SimulatedReplicas(2);
    private final SimulatedReplicas.Machine writer = replicas.machines.getFirst();

    @BeforeEach
    void writeAndWait() {
        replicas.machines.forEach(SimulatedReplicas.Machine::start);
        replicas.settle();
        replicas.deliverAll();
        writer.write("k", value(5, 1));
        for (int times = 0; times < 300; times++) {
            replicas.delayMs += 2_000;
            replicas.pass(2_000);
        }
    }

    @Test
    void shouldSendNothingTwice() {
        List<?> waiting = List.copyOf(replicas.network.messages);
        assertTrue(waiting.size() <= 3, "a shipment, and the first question of each comparison: " + waiting);
    }

    @Test
    void shouldAskAgainForWhatWasLostOnceProbesAreBack() {
        replicas.network.messages.clear();
        replicas.delayMs = 0;
        replicas.pass(2_000);
        replicas.deliverAll();
        assertEquals(Histories.content(writer.state), Histories.content(replicas.machines.getLast().state));
    }
}
