package io.topgun.node;

import io.topgun.node.clock.NodeClock;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.DistributedDirectory;
import io.topgun.node.cluster.Membership;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.partition.Peers;
import io.topgun.persistence.rocksdb.RocksPersistence;
import io.topgun.persistence.rocksdb.StoreHealth;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches a node's disk, clock and network, and tells the other nodes what is wrong. One thread looks; any may ask. */
final class Troubles {
    private static final Logger LOG = LoggerFactory.getLogger(Troubles.class);

    /** The worst first. */
    enum Kind {
        BROKEN_DISK,
        HANGING_DISK,
        WRONG_CLOCK,
        CONGESTION,
        NONE
    }

    /** The words of a wrong clock change all the time, so it is by its kind that one is news. */
    record Trouble(Kind kind, String why) {}

    private final RocksPersistence store;
    private final NodeClock clock;
    private final Membership membership;
    private final DistributedDirectory directory;
    private final Hanging disk = new Hanging();
    private final Congestion network = new Congestion();

    private volatile boolean takesWrites = true;
    private volatile Optional<String> whyWithoutClients = Optional.empty();
    private Kind told = Kind.NONE;
    private Set<NodeId> failingLinks = Set.of();

    Troubles(RocksPersistence store, NodeClock clock, Membership membership, DistributedDirectory directory) {
        this.store = store;
        this.clock = clock;
        this.membership = membership;
        this.directory = directory;
    }

    /** As it was a moment ago: to look after the store and the clock is too slow for every operation. */
    boolean takesWrites() {
        return takesWrites;
    }

    boolean diskHangs() {
        return disk.hangs();
    }

    Optional<String> whyWithoutClients() {
        return whyWithoutClients;
    }

    /**
     * Looks again; called once a second.
     *
     * @param sendAway told why when clients are to go on at other nodes
     */
    void look(Peers peers, Consumer<String> sendAway) {
        clock.watch();
        ClusterView view = directory.view();
        StoreHealth health = store.health();
        boolean hangs = disk.look(store.stats(), health.waitingWrites());
        Congestion.Finding links = network.look(view, peers::delay, NodeClock.awakeMs());
        if (disk.lookAtOthers(view.othersTakeWrites())) {
            goWithoutClients(NodeInfo.HANGS, sendAway);
        } else if (links == Congestion.Finding.CONGESTED_ALONE) {
            goWithoutClients(NodeInfo.CONGESTED, sendAway);
        } else {
            whyWithoutClients = Optional.empty();
        }
        Optional<String> wrongClock = clock.fault();
        takesWrites = health.failure().isEmpty() && wrongClock.isEmpty() && whyWithoutClients.isEmpty();
        if (!membership.isEnding()) {
            tell(worst(health.failure(), hangs, wrongClock, links));
            tellFailingLinks(view, peers);
        }
    }

    /** Only one is told. A wrong clock may last for days, and must not hide a disk that others would wait for. */
    static Trouble worst(
            Optional<String> brokenDisk, boolean hangs, Optional<String> wrongClock, Congestion.Finding links) {
        if (brokenDisk.isPresent()) {
            return new Trouble(Kind.BROKEN_DISK, brokenDisk.get());
        }
        if (hangs) {
            return new Trouble(Kind.HANGING_DISK, NodeInfo.HANGS);
        }
        if (wrongClock.isPresent()) {
            return new Trouble(Kind.WRONG_CLOCK, wrongClock.get());
        }
        return links == Congestion.Finding.NONE
                ? new Trouble(Kind.NONE, "")
                : new Trouble(Kind.CONGESTION, NodeInfo.CONGESTED);
    }

    /** What waits for a disk or a link, and what changes meanwhile, reaches nobody here. */
    private void goWithoutClients(String why, Consumer<String> sendAway) {
        boolean isNews = whyWithoutClients.isEmpty();
        whyWithoutClients = Optional.of(why);
        if (isNews) {
            sendAway.accept(why);
        }
    }

    private void tellFailingLinks(ClusterView view, Peers peers) {
        Set<NodeId> now =
                view.nodes().stream().map(NodeInfo::id).filter(peers::isFailing).collect(Collectors.toSet());
        if (!now.equals(failingLinks)) {
            failingLinks = now;
            directory.failingLinks(now);
        }
    }

    private void tell(Trouble trouble) {
        if (trouble.kind() == told) {
            return;
        }
        told = trouble.kind();
        if (told == Kind.BROKEN_DISK) {
            // What it has is made anew elsewhere; until it is started again others do not count on it.
            LOG.error(
                    "This node takes no writes: {}. If its disk is full, make room, then start it again; if those of"
                            + " others are too, stop all before that. Else it may not start again: first try to export what no other node has",
                    trouble.why());
            directory.fail(
                    trouble.why(), clock.nowMs() - store.health().failedFor().toMillis());
        } else {
            directory.fault(trouble.why());
        }
    }
}
