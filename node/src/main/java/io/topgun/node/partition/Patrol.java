package io.topgun.node.partition;

import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.ReplicaState;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Whose turn it is to be compared with: every live sibling when one has gone, hangs or has become live, and from time to time those
 * whose links are free; first who asks for it. One that has come back and is not live by such a round has its turn too, once: it may never
 * be, as with a full disk, and alone have what a lost one has shipped.
 */
final class Patrol {
    private final long everyMs;
    private final Predicate<Sibling> isFree;
    private final Queue<Sibling> due = new ArrayDeque<>();
    private final Set<NodeId> asking = new HashSet<>();
    private final Set<Sibling> returned = new LinkedHashSet<>();
    private List<Sibling> running = List.of();
    private List<Sibling> live = List.of();
    private long beganMs = Long.MIN_VALUE / 2;

    /** @param isFree whether the link to a sibling has room for what a comparison would fetch a second time */
    Patrol(long everyMs, Predicate<Sibling> isFree) {
        this.isFree = isFree;
        this.everyMs = everyMs;
    }

    /** The siblings are these from now on. One that has only come has brought nothing yet, and needs the processors to catch up. */
    void siblings(List<Sibling> now) {
        List<Sibling> answering =
                now.stream().filter(one -> one.isLive() && !one.hangs()).toList();
        boolean isAsBefore = now.containsAll(running) && live.containsAll(answering);
        live = answering;
        returned.retainAll(now);
        now.stream()
                .filter(one -> one.isRunning() && one.state() == ReplicaState.RETURNING && !one.hangs())
                .filter(one -> !running.contains(one))
                .forEach(returned::add);
        running = now.stream().filter(Sibling::isRunning).toList();
        asking.retainAll(running.stream().map(Sibling::id).toList());
        if (!isAsBefore) {
            due.clear();
            due.addAll(live);
            due.addAll(returned);
        }
    }

    /** A sibling that hands over asks to be compared with. */
    void askedBy(NodeId who) {
        asking.add(who);
    }

    boolean isAskedBy(NodeId who) {
        return asking.contains(who);
    }

    /** One who has asked, and waits. */
    Optional<Sibling> nextAsking() {
        return asking.isEmpty() // as behind nearly every shipment
                ? Optional.empty()
                : running.stream().filter(one -> asking.contains(one.id())).findFirst();
    }

    /** All that a sibling had is here. */
    void compared(Sibling with) {
        returned.remove(with);
    }

    /** A comparison with a sibling is over; whether that had asked for one. */
    boolean ended(NodeId with) {
        return asking.remove(with);
    }

    /**
     * The next one, if it is time. While the replica is written to that comes half as often: what is on its way looks like what is
     * missing, and would be read twice.
     */
    Optional<Sibling> next(long nowMs, boolean isQuiet) {
        if (due.isEmpty() && nowMs - beganMs >= (isQuiet ? everyMs : 2 * everyMs)) {
            Stream.concat(live.stream(), returned.stream()).filter(isFree).forEach(due::add);
            beganMs = nowMs;
        } else if (!due.isEmpty() && due.size() >= live.size()) {
            beganMs = nowMs;
        }
        return Optional.ofNullable(due.poll());
    }
}
