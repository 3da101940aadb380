package io.topgun.node;

import io.topgun.node.cluster.DistributedDirectory;
import io.topgun.node.cluster.Membership;
import io.topgun.node.cluster.Readiness;
import io.topgun.node.locks.Locks;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a node does before it ends in order: it hands over its replicas and its vote, and says whether its disk is still needed. */
final class Leaving {
    private static final Logger LOG = LoggerFactory.getLogger(Leaving.class);

    private final DistributedDirectory directory;
    private final Membership membership;
    private final Readiness readiness;
    private final Locks locks;

    /** Whether it may have a vote that those who stay cannot do without: also if the shutdown has not waited for it to retire. */
    private volatile boolean isNeededForLocks = true;

    Leaving(DistributedDirectory directory, Membership membership, Readiness readiness, Locks locks) {
        this.directory = directory;
        this.membership = membership;
        this.readiness = readiness;
        this.locks = locks;
    }

    /** @param timeout how long it waits for others that do not get on with taking over */
    void addTo(CoordinatedShutdown shutdown, Duration timeout) {
        shutdown.addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "leave", () -> leave(timeout));
        shutdown.addTask(CoordinatedShutdown.PhaseBeforeClusterShutdown(), "retire", this::retire);
        shutdown.addTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "left", this::left);
    }

    /** Tells that this node goes, and waits until the others can do without it; not if they go on without it already. */
    private CompletionStage<Done> leave(Duration timeout) {
        directory.leave();
        return membership.isDowned()
                ? CompletableFuture.completedFuture(Done.getInstance())
                : readiness.whenDispensable(timeout.toMillis()).thenApply(done -> Done.getInstance());
    }

    /** Only once its clients have gone: meanwhile it may be elected, or another voter be lost. */
    private CompletionStage<Done> retire() {
        return membership.isOut()
                ? CompletableFuture.completedFuture(Done.getInstance())
                : locks.retire()
                        // One that is out sees nobody any more who could want its vote.
                        .thenAccept(isRetired -> isNeededForLocks = !isRetired || membership.isOut())
                        .thenApply(done -> Done.getInstance());
    }

    private CompletionStage<Done> left() {
        return readiness
                .notHandedOver()
                .thenAccept(partitions -> partitions.ifPresent(this::tellWhatIsLeft))
                .thenApply(told -> Done.getInstance());
    }

    /** Who scales down deletes the disk next. */
    private void tellWhatIsLeft(int partitions) {
        if (partitions > 0) {
            LOG.warn("This node has not handed over {} partitions: keep its disk, and start it again", partitions);
        } else if (isNeededForLocks) {
            LOG.warn("This node has not handed over its vote on locks: keep its disk, and start it again");
        } else {
            LOG.info("This node has handed over all that it had");
        }
    }
}
