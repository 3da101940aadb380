package io.topgun.node.cluster;

import io.topgun.node.settings.ClusterSettings;
import io.topgun.node.vitals.Vitals;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's place in the cluster: how it comes in, and how it goes. */
public final class Membership {
    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

    private final ActorSystem<?> system;
    private final UniqueAddress self;

    public Membership(ActorSystem<?> system) {
        this.system = system;
        this.self = Cluster.get(system).selfMember().uniqueAddress();
    }

    /** This run of the node. */
    public NodeId self() {
        return NodeId.of(self);
    }

    /** The address that others join, as {@code host:port}. */
    public String address() {
        return hostPort(self.address());
    }

    static String hostPort(Address address) {
        return NodeId.hostPort(address.toString());
    }

    /** Completes when this node may {@link #join}: at once, but behind a {@link Move}. */
    public CompletionStage<Void> whenFound(ClusterSettings settings, Seeds seeds, KeptAddress address) {
        CompletionStage<Void> known = address.hasMoved() && seeds.knowsOtherThan(address())
                ? Move.whenKnown(system, settings.nameTimeout())
                : CompletableFuture.allOf();
        return known.thenRunAsync(address::keep, system.dispatchers().lookup(DispatcherSelector.blocking()));
    }

    /**
     * Joins the cluster of the seeds, and from now on keeps its members with them.
     *
     * @param isEmpty whether the disk has nothing of any partition
     */
    public void join(ClusterSettings settings, Seeds seeds, DistributedDirectory directory, boolean isEmpty) {
        boolean mayBeMissed = isEmpty && settings.port() != 0;
        Set<String> known = Set.copyOf(lastSeen(seeds).had().keySet()); // who are not asked where it has given way
        int lastSize = seeds.kept().had().size();
        if (known.isEmpty() && lastSize > Math.max(settings.replicas(), settings.initialSize())) {
            LOG.warn(
                    "This node had another address when it was one of {}. If it begins a cluster now, the partitions that it lacks begin empty: see topgun.cluster.initial-size",
                    lastSize);
        }
        var islands = Vitals.of(system).start(Islands.create(directory, greater -> giveWay(seeds, greater)), "islands");
        islands.tell(new Islands.Known(known));
        Joining.start(system, settings.seeds(), seeds, mayBeMissed, asked -> islands.tell(new Islands.Known(asked)));
        Downing.start(system);
        LastVote.keep(system);
        Executor disk = oneAtATime();
        directory.listen(view -> disk.execute(() -> keepMembers(seeds, directory)));
        MemberNews news = new MemberNews();
        directory.listen(view -> news.of(view).forEach(LOG::info));
    }

    /** With one more that waits, and stands for all later ones: behind a disk that hangs they would take the threads that are to notice it. */
    private static Executor oneAtATime() {
        return new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(1),
                Thread.ofPlatform().name("members").daemon().factory(),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    private static void giveWay(Seeds seeds, Set<String> greater) {
        seeds.keepAtLast(greater.stream().map(NodeId::hostPort).collect(Collectors.toSet()));
    }

    private void keepMembers(Seeds seeds, DistributedDirectory directory) {
        ClusterView view = directory.view(); // as it is by now: what is written later is not older
        boolean hasJoined = view.nodes().size() > 1 && view.isToBeRemembered(isDowned());
        try {
            seeds.keep(directory.roster().by(NodeId::hostPort), hasJoined);
        } catch (UncheckedIOException e) {
            LOG.warn("The members are not kept for the next start: {}", e.getMessage());
        }
    }

    /** The roster of the last run, by the addresses that nodes have; none if this node had another one then, as the others may have now. */
    public Roster lastSeen(Seeds seeds) {
        Roster kept = seeds.kept().by(member -> "pekko://" + system.name() + "@" + member);
        return kept.had().containsKey(self.address().toString()) ? kept : Roster.NONE;
    }

    /** Whether this node is downed, or its part in the cluster has ended; unlike {@link #isDowned} also if it had begun to end for another reason. */
    public boolean isOut() {
        Cluster cluster = Cluster.get(system);
        return isDowned()
                || cluster.isTerminated()
                || cluster.selfMember().status().equals(MemberStatus.down());
    }

    /** Why this node is in no cluster, in words; empty if it is in one. */
    public Optional<String> whyNotJoined() {
        boolean ends = CoordinatedShutdown.get(system).getShutdownReason().isPresent();
        return Cluster.get(system).selfMember().status().equals(MemberStatus.removed())
                ? Optional.of(ends ? "this node ends" : "this node is in no cluster yet")
                : Optional.empty();
    }

    /** Whether this node ends because the others go on without it, or it is without a majority of them. */
    public boolean isDowned() {
        return endsFor(CoordinatedShutdown.clusterDowningReason());
    }

    /** Whether this node ends because it cannot be a member of the cluster that it was to join. */
    public boolean isRefused() {
        return endsFor(CoordinatedShutdown.incompatibleConfigurationDetectedReason())
                || endsFor(CoordinatedShutdown.clusterJoinUnsuccessfulReason());
    }

    /** Whether Pekko ends this node of its own accord, as its remoting does when its streams fail again and again. */
    public boolean isTerminated() {
        return endsFor(CoordinatedShutdown.actorSystemTerminateReason());
    }

    private boolean endsFor(CoordinatedShutdown.Reason reason) {
        return CoordinatedShutdown.get(system)
                .getShutdownReason()
                .filter(reason::equals)
                .isPresent();
    }

    /** Whether this node is about to end, for whatever reason. */
    public boolean isEnding() {
        return CoordinatedShutdown.get(system).getShutdownReason().isPresent();
    }

    /** Completes when this node has ended. */
    public CompletionStage<Done> whenEnded() {
        return system.getWhenTerminated();
    }
}
