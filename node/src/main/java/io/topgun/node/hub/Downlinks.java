package io.topgun.node.hub;

import io.topgun.node.clock.NodeClock;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.partition.Change;
import io.topgun.node.partition.Peers;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** The hubs of the nodes that read partitions from this one. */
final class Downlinks {
    /** A node that says nothing for so long has forgotten us, or is gone. */
    private static final long SILENT_MS = 30_000;
    /** Of all links together. */
    static final long UNDER_WAY_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

    private final NodeId self;
    private final Peers peers;
    private final NodeClock clock;
    private final SourceBoard board;
    private final LongSupplier nowMs;
    private final Map<NodeId, Downlink> byNode = new HashMap<>();
    private long nextBorn = 1;

    Downlinks(NodeId self, Peers peers, NodeClock clock, SourceBoard board, LongSupplier nowMs) {
        this.self = self;
        this.peers = peers;
        this.clock = clock;
        this.board = board;
        this.nowMs = nowMs;
    }

    void onWant(Hub.Want want) {
        if (!want.to().equals(self)) {
            return; // the one that ran at this address before
        }
        Downlink link = byNode.computeIfAbsent(want.who(), none -> new Downlink(want.replyTo(), nextBorn++));
        send(link); // what was promised before
        if (want.version() >= link.version()) { // a large one may be overtaken by the next
            link.promise(want, nowMs.getAsLong());
        }
        confirm(link);
        if (link.isUnwanted()) {
            byNode.remove(want.who());
        }
    }

    void onAmend(Hub.Amend amend) {
        Hub.Want want = amend.want();
        Downlink link = byNode.get(want.who());
        if (!want.to().equals(self) || (link != null && link.version() > want.version())) {
            return; // a large one may be overtaken by the next
        }
        if (link != null && link.version() == amend.base()) {
            send(link); // what was promised before
            link.amend(amend, nowMs.getAsLong());
        }
        onStill(new Hub.Still(self, want.who(), want.version(), want.replyTo()));
    }

    void onStill(Hub.Still still) {
        if (!still.to().equals(self)) {
            return;
        }
        Downlink link = byNode.get(still.who());
        if (link == null || link.version() != still.version()) {
            // So asks who doubts its clock. Until this node has heard the others its own may be as wrong.
            long ageMs = board.wasWhole() ? clock.ageMs() : 0;
            peers.reply(still.replyTo().narrow(), new Hub.Confirmed(self, 0, 0, 0, clock.nowMs(), ageMs, true));
            return;
        }
        link.heard(nowMs.getAsLong());
        send(link); // so that what is on its way is not taken for lost
        confirm(link);
    }

    void onReceived(Hub.Received received) {
        Downlink link = byNode.get(received.who());
        if (link == null) {
            return;
        }
        link.heard(nowMs.getAsLong());
        if (link.born() == received.born()) {
            link.received(received.number());
        }
    }

    private void confirm(Downlink link) {
        peers.reply(
                link.to().narrow(),
                new Hub.Confirmed(
                        self, link.version(), link.born(), link.number(), clock.nowMs(), clock.ageMs(), true));
    }

    /** Takes a change of one of this node's replicas; returns whether something waits to be sent. */
    boolean publish(Change change) {
        boolean waits = false;
        for (Downlink link : byNode.values()) {
            if (link.add(change)) {
                waits = true;
                if (link.isFull()) {
                    send(link);
                }
            }
        }
        return waits;
    }

    void flush() {
        byNode.values().forEach(this::send);
    }

    private void send(Downlink link) {
        link.take(UNDER_WAY_BYTES_MAX / byNode.size())
                .ifPresent(changes ->
                        peers.reply(link.to().narrow(), new Hub.Forwarded(self, link.born(), link.number(), changes)));
    }

    /** Whether changes of a map were promised to somebody. */
    boolean haveOf(String map) {
        return byNode.values().stream().anyMatch(link -> link.maps().contains(map));
    }

    void forgetTheSilent() {
        byNode.values().removeIf(link -> nowMs.getAsLong() - link.heardMs() > SILENT_MS);
    }
}
