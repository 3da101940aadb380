package io.topgun.node.placement;

import io.topgun.crdt.Partitions;
import io.topgun.node.cluster.Awaited;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import io.topgun.node.cluster.Roster;
import io.topgun.node.settings.ClusterSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Nodes as a keeper sees them come and go, with what they have of partition 0; the others are like it. */
abstract class SeenNodes {
    static final long GRACE_MS = 30_000;

    static final long RECOVERY_MS = 900_000;

    Vacancies vacancies = vacancies(Map.of());
    final Map<Integer, NodeInfo> nodes = new TreeMap<>();
    final Map<Integer, Integer> slots = new TreeMap<>();
    long nowMs;
    boolean haveAllTold = true;

    static Replicas all(ReplicaState state) {
        return new Replicas(String.valueOf(state.letter()).repeat(Partitions.COUNT));
    }

    static Vacancies vacancies(Map<String, Replicas> last) {
        return vacancies(last, 1, 3);
    }

    static Vacancies vacancies(Map<String, Replicas> last, int initialSize, int replicas) {
        Duration grace = Duration.ofMillis(GRACE_MS);
        return new Vacancies(
                new ClusterSettings(
                        "topgun",
                        "127.0.0.1",
                        0,
                        List.of(),
                        grace,
                        initialSize,
                        replicas,
                        grace,
                        Duration.ofMillis(RECOVERY_MS),
                        grace,
                        grace),
                new Holders(() -> Optional.of(new Roster(1, last))),
                0);
    }

    /** All nodes were stopped; these had the partition, of 1 to 5. */
    void restarted(Integer... holders) {
        Map<String, Replicas> last = new HashMap<>();
        for (int number = 1; number <= 5; number++) {
            ReplicaState state = List.of(holders).contains(number) ? ReplicaState.LIVE : ReplicaState.ABSENT;
            last.put(address(number), all(state));
        }
        vacancies = vacancies(last);
    }

    static String address(int number) {
        return "pekko://topgun@127.0.0." + number + ":7270";
    }

    static Awaited awaited(long leftMs, Integer... numbers) {
        List<String> nodes = Stream.of(numbers)
                .map(number -> NodeId.hostPort(address(number)))
                .toList();
        return new Awaited(nodes, Partitions.COUNT, OptionalLong.of(leftMs));
    }

    void node(int number, long run, boolean isLeaving, ReplicaState state, int slot) {
        NodeId id = new NodeId(address(number), run);
        nodes.put(number, new NodeInfo(id, number, 1, "", true, isLeaving, all(state)));
        slots.put(number, slot);
    }

    void live(int number, int slot) {
        node(number, 1, false, ReplicaState.LIVE, slot);
    }

    /** Another partition is live nowhere yet. */
    void missWhatOthersHave(int number) {
        nodes.computeIfPresent(
                number, (key, node) -> node.with(node.replicas().with(Partitions.COUNT - 1, ReplicaState.ABSENT)));
    }

    void trouble(int number, String fault) {
        nodes.computeIfPresent(number, (key, node) -> node.fault(fault));
    }

    void empty(int number) {
        node(number, 1, false, ReplicaState.ABSENT, -1);
    }

    int slot(NodeInfo node, int partition) {
        return partition == 0 ? slots.getOrDefault((int) node.storeId(), -1) : -1;
    }

    ClusterView view() {
        return new ClusterView(nodes.values().iterator().next().id(), List.copyOf(nodes.values()), haveAllTold);
    }

    Set<Integer> missing() {
        return missing(node -> true);
    }

    Set<Integer> missing(Predicate<NodeInfo> isOpen) {
        ClusterView view = view();
        vacancies.observe(view, nowMs);
        return vacancies.missing(view, partition -> isOpen, this::slot).stream()
                .filter(slot -> slot.partition() == 0)
                .map(Slot::replica)
                .collect(Collectors.toSet());
    }
}
