package io.topgun.node.partition;

import io.topgun.node.cluster.NodeId;
import io.topgun.node.partition.SimulatedReplicas.Machine;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What is on its way between {@link SimulatedReplicas}, and which of them are cut off from each other. */
final class SimulatedNetwork {
    /** The oldest first. */
    final List<Message> messages = new ArrayList<>();

    private final Set<Set<Integer>> cuts = new HashSet<>();

    record Message(Machine from, NodeId to, PartitionReplica.Command command) {
        boolean isNews() {
            return command instanceof Replication.SiblingsChanged;
        }

        boolean isDrain() {
            return command instanceof PartitionReplica.Drain;
        }

        /** Crosses no network: it is never lost. */
        boolean isLocal() {
            return isNews() || isDrain();
        }
    }

    void send(Machine from, NodeId to, PartitionReplica.Command command) {
        messages.add(new Message(from, to, command));
    }

    boolean isQuiet() {
        return messages.isEmpty();
    }

    /** Any number stands for one of those that there are. */
    private Optional<Message> pick(int which) {
        return isQuiet() ? Optional.empty() : Optional.of(messages.get(which % messages.size()));
    }

    Optional<Message> take(int which) {
        return isQuiet() ? Optional.empty() : Optional.of(messages.remove(which % messages.size()));
    }

    void lose(int which) {
        pick(which).filter(message -> !message.isLocal()).ifPresent(messages::remove);
    }

    void duplicate(int which) {
        pick(which).ifPresent(messages::add);
    }

    void cut(int a, int b) {
        cuts.add(Set.of(a, b));
    }

    void heal() {
        cuts.clear();
    }

    boolean connects(Machine a, Machine b) {
        return !cuts.contains(Set.of(a.index, b.index));
    }

    boolean carries(Message message, Machine to) {
        return message.isLocal() || (message.from().isUp() && connects(message.from(), to));
    }

    @Override
    public String toString() {
        return messages.subList(0, Math.min(6, messages.size())).toString();
    }
}
