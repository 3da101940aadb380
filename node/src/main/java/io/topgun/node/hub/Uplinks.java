package io.topgun.node.hub;

import io.topgun.node.cluster.ClusterMessage;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.partition.Peers;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;

/** The hubs of the nodes that this one reads partitions from. */
final class Uplinks {
    private final NodeId self;
    private final ActorRef<Hub.Command> replyTo;
    private final Function<NodeId, ActorRef<Hub.Command>> hubs;
    private final Peers peers;
    private final LongSupplier nowMs;
    private final Map<NodeId, Uplink> byNode = new HashMap<>();
    /** Of the last wish, whoever it went to: a node that is wanted anew can tell it from the wishes before. */
    private long version;

    Uplinks(
            NodeId self,
            ActorRef<Hub.Command> replyTo,
            Function<NodeId, ActorRef<Hub.Command>> hubs,
            Peers peers,
            LongSupplier nowMs) {
        this.self = self;
        this.replyTo = replyTo;
        this.hubs = hubs;
        this.peers = peers;
        this.nowMs = nowMs;
    }

    /** Asks each node for what is wanted of it, and lets go of those of whom nothing is. */
    void want(Map<NodeId, BitSet> partitions, Interests interests) {
        Iterator<NodeId> nodes = byNode.keySet().iterator();
        while (nodes.hasNext()) {
            NodeId node = nodes.next();
            if (!partitions.containsKey(node)) {
                tell(node, want(node, ++version, List.of(), List.of()));
                nodes.remove();
            }
        }
        Set<String> changed = interests.takeChanged();
        partitions.forEach((node, some) -> {
            Uplink link = byNode.computeIfAbsent(node, none -> new Uplink());
            if (link.wishFor(++version, some, interests.maps(), changed)) {
                tellWish(node, link);
            }
        });
    }

    private Hub.Want want(NodeId node, long wish, List<Integer> partitions, List<String> maps) {
        return new Hub.Want(node, self, wish, partitions, maps, replyTo, true);
    }

    private <M extends Hub.Command & ClusterMessage> void tell(NodeId node, M message) {
        peers.reply(hubs.apply(node).<M>narrow(), message);
    }

    private void tellWish(NodeId node, Uplink link) {
        Uplink.Wish wish = link.wish();
        List<Integer> partitions = wish.partitions().stream().boxed().toList();
        link.wishTold(nowMs.getAsLong());
        if (link.isAmendable()) {
            Hub.Want more = want(node, wish.version(), partitions, List.copyOf(wish.added()));
            tell(node, new Hub.Amend(wish.base(), more, List.copyOf(wish.removed())));
        } else {
            tell(node, want(node, wish.version(), partitions, link.maps()));
        }
    }

    /** Asks again for what was not confirmed, says what has come, and has the others say how much they have sent. */
    void tick() {
        byNode.forEach((node, link) -> {
            link.tick();
            tellReceived(node, link);
            if (link.isConfirmed()) {
                tell(node, new Hub.Still(node, self, link.wish().version(), replyTo));
            } else if (link.isWishToBeRepeated(nowMs.getAsLong(), peers.delay(node))) {
                tellWish(node, link);
            }
        });
    }

    /** Has those tell the time from whom nothing is read, and who so tell it to nobody here. */
    void askTheTime(Collection<NodeInfo> nodes) {
        for (NodeInfo node : nodes) {
            NodeId id = node.id();
            if (node.isReachable() && !id.equals(self) && !byNode.containsKey(id)) {
                tell(id, new Hub.Still(id, self, 0, replyTo));
            }
        }
    }

    /** Whether every node has promised these maps. */
    boolean cover(Set<String> maps) {
        for (Uplink link : byNode.values()) {
            if (!link.covers(maps)) {
                return false;
            }
        }
        return true;
    }

    /** Whether a node has promised what changes in a partition. */
    boolean covers(NodeId node, int partition) {
        Uplink link = byNode.get(node);
        return link != null && link.covers(partition);
    }

    Optional<Uplink.Arrival> onConfirmed(Hub.Confirmed confirmed) {
        return Optional.ofNullable(byNode.get(confirmed.who())).map(link -> {
            link.takesAmendments(confirmed.takesAmendments());
            return link.onConfirmed(confirmed.version(), confirmed.born(), confirmed.number());
        });
    }

    Optional<Uplink.Arrival> onForwarded(Hub.Forwarded forwarded) {
        return Optional.ofNullable(byNode.get(forwarded.who())).map(link -> {
            Uplink.Arrival arrival = link.onForwarded(forwarded.born(), forwarded.number(), forwarded.changes());
            if (link.isReceiptDue()) {
                tellReceived(forwarded.who(), link);
            }
            return arrival;
        });
    }

    private void tellReceived(NodeId node, Uplink link) {
        link.receipt(self).ifPresent(receipt -> tell(node, receipt));
    }
}
