package io.topgun.node.partition;

import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;

/** The inbox of a replica that runs on a node and is not live yet, for tests of who sends to it. */
public final class CopyingReplica {
    private final LocalReplicas replicas;
    private final int partition;
    private final LocalReplicas.Live entry = new LocalReplicas.Live(
            new Inbox(100, Runnable::run, () -> {}),
            TestInbox.<PartitionReplica.Command>create().getRef(),
            new Head(),
            new RecentAnswers());

    public CopyingReplica(LocalReplicas replicas, int partition) {
        this.replicas = replicas;
        this.partition = partition;
        replicas.register(partition, entry);
    }

    public void goLive() {
        replicas.live(partition, entry);
    }

    /** What it was given since the last time. */
    public List<Apply> taken() {
        return entry.inbox().drain(100);
    }
}
