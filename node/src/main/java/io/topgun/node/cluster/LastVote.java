package io.topgun.node.cluster;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.pattern.Patterns;

/**
 * Keeps a node that leaves until the others have let it go, which they cannot while one of them is silent. If it ended before, the split
 * brain resolver would count two that are lost, and those who stay might end as the smaller side.
 */
final class LastVote {
    /** Of the coordinated shutdown, in {@code topgun.conf}, which has its limit. */
    private static final String PHASE = "last-vote";

    private static final Duration LOOK_EVERY = Duration.ofMillis(100);

    private LastVote() {}

    /** Has it hold for a node that is shut down. */
    static void keep(ActorSystem<?> system) {
        CoordinatedShutdown.get(system).addTask(PHASE, "stay", () -> whenNotNeeded(system));
    }

    private static CompletionStage<Done> whenNotNeeded(ActorSystem<?> system) {
        Cluster cluster = Cluster.get(system);
        return cluster.selfMember().status().equals(MemberStatus.leaving()) && isAnybodyStaying(cluster.state())
                ? Patterns.after(LOOK_EVERY, system, () -> whenNotNeeded(system))
                : CompletableFuture.completedFuture(Done.getInstance());
    }

    private static boolean isAnybodyStaying(CurrentClusterState state) {
        for (Member member : state.getMembers()) {
            if (member.status().equals(MemberStatus.up())
                    && !state.getUnreachable().contains(member)) {
                return true;
            }
        }
        return false;
    }
}
