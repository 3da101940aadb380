package io.topgun.node.partition;

import io.topgun.node.cluster.Delay;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.partition.SimulatedReplicas.Machine;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongBiFunction;

/** What is on its way between {@link SimulatedReplicas}, and which of them are cut off from each other. */
final class SimulatedNetwork {
    /** The oldest first. */
    final List<Message> messages = new ArrayList<>();

    final Set<Machine> halted = new HashSet<>();
    /** How far behind the link between two nodes is said to be. */
    ToLongBiFunction<NodeId, NodeId> delayMs = (from, to) -> 0;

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

    Peers peersOf(Machine from) {
        return new Peers() {
            @Override
            public void tell(NodeId to, int partition, PartitionReplica.Command command) {
                send(from, to, command);
            }

            @Override
            public Delay delay(NodeId to) {
                return new Delay(0, delayMs.applyAsLong(from.id(), to));
            }
        };
    }

    boolean hasDrainOf(Machine machine) {
        return messages.stream().anyMatch(message -> message.from() == machine && message.isDrain());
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
        return !cuts.contains(Set.of(a.index, b.index)) && !halted.contains(a) && !halted.contains(b);
    }

    boolean carries(Message message, Machine to) {
        return message.isLocal() ? !halted.contains(to) : (message.from().isUp() && connects(message.from(), to));
    }

    @Override
    public String toString() {
        return messages.subList(0, Math.min(6, messages.size())).toString();
    }
}
