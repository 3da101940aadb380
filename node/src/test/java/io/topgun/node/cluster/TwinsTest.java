package io.topgun.node.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.topgun.node.settings.SettingsException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A node that starts looks whether another one has its store. */
class TwinsTest {
    private static final Replicas LIVE = ReadinessTest.all(ReplicaState.LIVE);
    private static final NodeInfo TWIN = node(2, 1, LIVE);

    private final ReadinessTest.Nodes nodes = new ReadinessTest.Nodes();

    private static NodeInfo node(int number, long store, Replicas replicas) {
        return new NodeInfo(ReadinessTest.id(number), store, 1, "", true, false, replicas);
    }

    private CompletableFuture<Void> joinedBeside(NodeInfo other) {
        nodes.set(node(1, 1, Replicas.NONE), other);
        return new Readiness(nodes, 2, () -> Awaited.NOBODY)
                .whenOnlyOfItsStore()
                .toCompletableFuture();
    }

    @Test
    void shouldNotWaitForItsReplicasWhenNobodyHasItsStore() {
        assertNull(joinedBeside(node(2, 2, LIVE)).resultNow());
    }

    @Test
    void shouldBeRefusedThoughTheOtherWasSilentMeanwhile() {
        CompletableFuture<Void> only = joinedBeside(TWIN.reachable(false));
        nodes.set(node(1, 1, Replicas.NONE));
        nodes.set(node(1, 1, Replicas.NONE), TWIN.reachable(false));
        nodes.set(node(1, 1, LIVE), TWIN.reachable(false));
        assertFalse(only.isDone());

        nodes.set(node(1, 1, LIVE), TWIN);

        assertInstanceOf(SettingsException.class, only.exceptionNow());
    }

    @Test
    void shouldGoOnWhenTheOtherWasItsLastRun() {
        CompletableFuture<Void> only = joinedBeside(TWIN);
        nodes.set(node(1, 1, LIVE), TWIN.reachable(false));
        nodes.set(node(1, 1, LIVE));
        assertNull(only.resultNow());
    }
}
