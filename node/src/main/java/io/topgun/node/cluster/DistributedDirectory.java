package io.topgun.node.cluster;

import io.topgun.node.vitals.Vitals;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/** The directory of a cluster's nodes: what each tells of itself is spread by Distributed Data and joined with the membership. */
public final class DistributedDirectory implements Directory {
    private final List<Consumer<ClusterView>> listeners = new CopyOnWriteArrayList<>();
    private final ActorRef<DirectoryKeeper.Command> keeper;
    private volatile Known known;

    /** What is known at one time. */
    private record Known(ClusterView view, Map<NodeId, Told> told, Roster roster, boolean isRosterLatest) {
        Known(Members members) {
            this(
                    members.view(),
                    members.known(),
                    members.roster(),
                    members.roster().isLatest(members.rosters()));
        }
    }

    private DistributedDirectory(ActorSystem<?> system, NodeInfo self, Roster roster) {
        Members alone = new Members(Told.of(self), roster, new Membership(system)::isDowned);
        known = new Known(alone);
        keeper = Vitals.of(system).start(DirectoryKeeper.create(alone, this::publish), "directory");
    }

    /** The directory as a node sees it that is about to join, with the roster of its last run. */
    public static DistributedDirectory start(ActorSystem<?> system, NodeInfo self, Roster roster) {
        return new DistributedDirectory(system, self, roster);
    }

    /** Called by the keeper only, one call at a time. */
    private void publish(Members members) {
        Known before = known;
        known = new Known(members);
        if (!known.equals(before)) {
            listeners.forEach(listener -> listener.accept(known.view()));
        }
    }

    @Override
    public ClusterView view() {
        return known.view();
    }

    /** The roster as this node has it; listeners are told when it changes. */
    Roster roster() {
        return known.roster();
    }

    /** The same, but none while a member has a later one, which is about to come. Not older than a view that was taken before. */
    public Optional<Roster> latestRoster() {
        return Optional.of(known).filter(Known::isRosterLatest).map(Known::roster);
    }

    @Override
    public void listen(Consumer<ClusterView> listener) {
        keeper.tell(new DirectoryKeeper.Run(() -> {
            listeners.add(listener);
            listener.accept(known.view());
        }));
    }

    @Override
    public void report(int partition, ReplicaState state) {
        keeper.tell(new DirectoryKeeper.Tell(self -> self.with(partition, state)));
    }

    /** Tells the cluster under which address clients reach this node, and what it has on its disk. */
    public void tell(String url, Map<Integer, ReplicaState> stored) {
        keeper.tell(new DirectoryKeeper.Tell(self -> {
            Told told = self.with(self.info().with(url));
            for (Map.Entry<Integer, ReplicaState> partition : stored.entrySet()) {
                told = told.with(partition.getKey(), partition.getValue());
            }
            return told;
        }));
    }

    /** Tells the cluster which slot of a partition runs on this node. */
    public void host(int partition, int replica) {
        keeper.tell(new DirectoryKeeper.Tell(self -> self.with(partition, replica)));
    }

    /** Tells the cluster that no slot of a partition runs on this node any more. */
    public void vacate(int partition) {
        keeper.tell(new DirectoryKeeper.Tell(self -> self.with(partition, Told.NO_SLOT)));
    }

    /** Tells the cluster of which partitions the coordinator on this node is taking a replica from a node that stays. */
    public void moving(Set<Integer> partitions) {
        keeper.tell(new DirectoryKeeper.Tell(self -> self.moving(partitions)));
    }

    /** Tells these nodes that this one knows that they leave, and has told of all that it began before. */
    public void knowsLeavers(Set<NodeId> leavers) {
        keeper.tell(new DirectoryKeeper.Tell(self -> self.knowsLeavers(leavers)));
    }

    /** Tells the cluster whether this node's memory has no room for more entries. */
    public void full(boolean now) {
        change(self -> self.full(now));
    }

    /** Tells the cluster of this node's heap, if that is news. */
    public void memory(Memory now) {
        if (now.isNewsAfter(view().own().memory())) {
            change(self -> self.with(now));
        }
    }

    /** Tells the cluster whether this node cannot read or write its log of locks, if that is news. */
    public void lockLogFailed(boolean now) {
        if (now != view().own().hasLockLogFailed()) {
            change(self -> self.lockLogFailed(now));
        }
    }

    /** Tells the cluster its {@link NodeInfo#fault}. */
    public void fault(String why) {
        change(self -> self.fault(why));
    }

    /** Tells the cluster to which nodes this one's links are failing. */
    public void failingLinks(Set<NodeId> to) {
        keeper.tell(new DirectoryKeeper.Tell(self -> self.failingLinks(to)));
    }

    /** What each node has told of that. */
    public Map<NodeId, Set<NodeId>> failingLinks() {
        return known.told().values().stream()
                .collect(Collectors.toMap(told -> told.info().id(), Told::failingLinks));
    }

    /** Tells the cluster that this node is about to leave. */
    public void leave() {
        change(NodeInfo::leaving);
    }

    /** Tells the cluster that this node's store has failed, so that it counts as leaving. */
    public void fail(String why, long atMs) {
        change(self -> self.fault(why).failed(atMs));
    }

    private void change(UnaryOperator<NodeInfo> how) {
        keeper.tell(new DirectoryKeeper.Tell(self -> self.with(how.apply(self.info()))));
    }

    @Override
    public int slot(NodeInfo node, int partition) {
        Told told = known.told().get(node.id());
        return told == null ? Told.NO_SLOT : told.slot(partition);
    }
}
