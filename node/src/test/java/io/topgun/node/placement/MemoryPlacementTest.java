package io.topgun.node.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Partitions;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.Memory;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import io.topgun.node.cluster.Room;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.AddressFromURIString;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scala.collection.immutable.IndexedSeq;
import scala.jdk.javaapi.CollectionConverters;

/** A keeper and a coordinator of all slots, step by step, among nodes that have memory for some replicas only. */
class MemoryPlacementTest {
    private static final long REPLICA_BYTES = 7 << 20;

    @AutoClose
    private static final Regions REGIONS = new Regions();

    private final Map<Integer, Machine> up = new TreeMap<>();
    private final Vacancies vacancies = SeenNodes.vacancies(Map.of());
    private Supplier<ClusterView> seen = this::view;
    private final SlotAllocation allocation = new SlotAllocation(
            AddressFromURIString.parse(SeenNodes.address(99)),
            new Stripes(1, moving -> {}).stripe(0),
            3,
            () -> seen.get(),
            vacancies::isWanted);
    private long replicaBytes = REPLICA_BYTES;
    private long nowMs;

    private final class Machine {
        final int number;
        final long usableBytes;
        final Map<Integer, Slot> slots = new HashMap<>();
        final Map<Integer, ReplicaState> disk = new HashMap<>();
        int held;
        /** Whether its disk takes no writes: it counts as leaving, and stays. */
        boolean hasFailed;

        Machine(int number, int capacity) {
            this.number = number;
            this.usableBytes = (capacity * REPLICA_BYTES + (65 << 20)) / 7 * 8;
        }

        NodeInfo info() {
            String letters = IntStream.range(0, Partitions.COUNT)
                    .mapToObj(partition -> String.valueOf(state(partition).letter()))
                    .collect(Collectors.joining());
            NodeId id = new NodeId(SeenNodes.address(number), 1);
            Memory memory = new Memory(usableBytes, slots.isEmpty() && held == 0 ? 0 : replicaBytes, held);
            String fault = hasFailed ? "no space left" : "";
            return new NodeInfo(
                    id, number, 1, "", true, hasFailed, false, memory, fault, 0, false, new Replicas(letters));
        }

        ReplicaState state(int partition) {
            if (slots.containsKey(partition)) {
                return ReplicaState.LIVE;
            }
            return disk.getOrDefault(partition, ReplicaState.ABSENT);
        }

        void stop(ReplicaState left) {
            held = slots.size();
            slots.keySet().forEach(partition -> disk.put(partition, left));
            slots.clear();
            hasFailed = false;
        }
    }

    private Machine machine(int number) {
        return Objects.requireNonNull(up.get(number));
    }

    private ClusterView view() {
        List<NodeInfo> nodes = up.values().stream().map(Machine::info).toList();
        return new ClusterView(nodes.getFirst().id(), nodes);
    }

    private void start(int capacity, int... numbers) {
        IntStream.of(numbers).forEach(number -> up.put(number, new Machine(number, capacity)));
        settle();
    }

    private Map<ActorRef, IndexedSeq<String>> current() {
        Map<ActorRef, IndexedSeq<String>> current = new HashMap<>();
        up.forEach((number, machine) -> current.put(
                REGIONS.of(number),
                CollectionConverters.asScala(
                                machine.slots.values().stream().map(Slot::id).toList())
                        .toIndexedSeq()));
        return current;
    }

    /** Lets the grace pass, and places and moves until nothing is left to do. */
    private void settle() {
        vacancies.observe(view(), nowMs);
        nowMs += SeenNodes.GRACE_MS;
        for (int round = 0; place() || move(); round++) {
            assertTrue(round < 100, "it does not come to rest");
        }
    }

    private List<Slot> missing(IntPredicate isAnswered) {
        vacancies.observe(view(), nowMs);
        return vacancies.missing(view(), partition -> node -> isAnswered.test(partition), (node, partition) -> {
            Slot slot = machine((int) node.storeId()).slots.get(partition);
            return slot == null ? -1 : slot.replica();
        });
    }

    private boolean place() {
        List<Slot> missing = missing(partition -> true);
        ClusterView told = view(); // news take longer than the slots of one look
        seen = () -> told;
        missing.forEach(this::allocate);
        seen = this::view;
        return !missing.isEmpty();
    }

    /** A slot that is asked for and gets no home would hold up the others of its stripe. */
    private void allocate(Slot slot) {
        var home = allocation.allocateShard(REGIONS.of(up.keySet().iterator().next()), slot.id(), current());
        assertTrue(home.isCompleted(), () -> slot + " has no home");
        for (Machine machine : up.values()) {
            if (REGIONS.of(machine.number).equals(home.value().get().get())) {
                machine.slots.put(slot.partition(), slot);
                machine.disk.remove(slot.partition());
            }
        }
    }

    private boolean move() {
        Set<String> going =
                allocation.rebalance(current(), Set.of()).value().get().get();
        going.stream()
                .map(Slot::of)
                .forEach(slot -> up.values().forEach(machine -> machine.slots.remove(slot.partition(), slot)));
        return !going.isEmpty();
    }

    private List<Integer> sizes() {
        return up.values().stream().map(machine -> machine.slots.size()).toList();
    }

    private int withFewerThan(int replicas) {
        ClusterView view = view();
        return ClusterView.partitions(partition -> view.count(partition, ReplicaState.LIVE::equals) < replicas);
    }

    private List<Machine> lose(int... numbers) {
        List<Machine> lost = new ArrayList<>();
        IntStream.of(numbers).forEach(number -> lost.add(up.remove(number)));
        settle();
        return lost;
    }

    private void bringBack(Machine machine) {
        machine.stop(ReplicaState.STORED);
        up.put(machine.number, machine);
        settle();
    }

    /** The last slots may find that their only possible homes were filled by others. */
    private void assertEachHasAbout(int capacity) {
        assertTrue(sizes().stream().allMatch(size -> size >= capacity - 3 && size <= capacity + 2), sizes()::toString);
    }

    @ParameterizedTest
    @CsvSource({"4, 1, 220", "5, 2, 200", "6, 2, 150", "8, 2, 115", "12, 2, 75"})
    void shouldMakeAnewWhatThereIsMemoryForAndSecondReplicasFirstWhenNodesAreLost(int nodes, int lost, int capacity) {
        start(capacity, IntStream.rangeClosed(1, nodes).toArray());

        lose(IntStream.rangeClosed(1, lost).toArray());

        assertEachHasAbout(capacity);
        assertEquals(0, withFewerThan(2));
        assertEquals(withFewerThan(3), Room.of(view()).lackedBy(3).size());
    }

    @Test
    void shouldHaveSecondReplicasTakeWhatIsSpareWhenAnotherNodeIsLostLater() {
        start(180, 1, 2, 3, 4, 5);
        lose(5);

        lose(4);

        assertEquals(0, withFewerThan(2));
        assertTrue(sizes().stream().allMatch(size -> size <= 180 * 8 / 7), sizes()::toString);
    }

    @Test
    void shouldTakeOfASmallNodeNoMoreThanItsOwnSpare() {
        start(165, 2, 3, 4, 5, 6);
        start(50, 1);

        lose(5, 6);

        assertTrue(sizes().getFirst() <= 60, sizes()::toString);
    }

    @Test
    void shouldHaveASmallNodeGiveBackWhatIsSpareWhenTheLostAreBack() {
        start(271, 2, 3, 4);
        start(50, 1);
        List<Machine> lost = lose(3, 4);
        assertTrue(sizes().getFirst() > 55, sizes()::toString);

        lost.forEach(this::bringBack);

        assertEquals(0, withFewerThan(3));
        assertEquals(50, sizes().getFirst());
    }

    @Test
    void shouldNotOverfillTheFirstThatIsStartedAgainWhenAllDisksWereFull() {
        start(180, 1, 2, 3, 4, 5);
        up.values().forEach(machine -> machine.hasFailed = true);
        settle();

        for (Machine machine : List.copyOf(up.values())) {
            bringBack(machine);
            assertTrue(sizes().stream().allMatch(size -> size <= 180 * 8 / 7 + 2), sizes()::toString);
        }

        assertEquals(Set.of(162, 163), Set.copyOf(sizes()));
    }

    @Test
    void shouldNotOverfillSmallNodesBesideALargeOne() {
        up.put(5, new Machine(5, 271));
        start(170, 1, 2, 3, 4);

        lose(4);

        assertTrue(sizes().stream().limit(3).allMatch(size -> size <= 172), sizes()::toString);
    }

    @Test
    void shouldMakeNoMoreWhenAllWhoAreLeftAreRestartedAtOnce() {
        start(190, 1, 2, 3, 4, 5);
        lose(4, 5);

        up.values().forEach(machine -> machine.stop(ReplicaState.STORED));
        settle();

        assertEachHasAbout(190);
    }

    @Test
    void shouldGiveEachBackWhatItHadWhenNodesAreRestartedThatHaveMoreThanIsReckoned() {
        start(210, 1, 2, 3, 4);
        replicaBytes = REPLICA_BYTES * 9 / 8;
        for (Machine machine : up.values()) {
            machine.stop(ReplicaState.HANDED_OVER);
            settle();
            machine.held = 0;
            assertEquals(0, withFewerThan(3));
        }
    }

    @Test
    void shouldMakeTheRestWhenNodesAreAddedButNotOverfillTheFirstOfThem() {
        start(180, 1, 2, 3, 4, 5);
        lose(4, 5);
        int each = sizes().getFirst();

        start(180, 6);
        assertEachHasAbout(each);

        start(180, 7);
        assertEquals(0, withFewerThan(3));
        assertEquals(Set.of(162, 163), Set.copyOf(sizes()));
    }

    @Test
    void shouldGiveUpWhatIsTooMuchForWhatLacksWhenOneOfTheLostIsBack() {
        start(190, 1, 2, 3, 4, 5);

        bringBack(lose(4, 5).getFirst());

        assertEachHasAbout(190);
        assertEquals(Partitions.COUNT, withFewerThan(4));
    }

    @Test
    void shouldAskForNoOthersWhileSlotsAreOnTheirWayAndTheirCoordinatorDoesNotAnswer() {
        start(180, 1, 2, 3, 4, 5);
        lose(4, 5);
        up.put(6, new Machine(6, 180));
        Set<Slot> asked = new HashSet<>(missing(partition -> true));

        asked.addAll(missing(partition -> partition % 2 == 0));

        assertEquals(Room.of(view()).capacity(machine(6).info()), asked.size());
    }

    @Test
    void shouldMoveNoMoreToANodeThanItHasMemoryFor() {
        start(271, 1, 2, 3);

        start(50, 4);

        assertEquals(50, sizes().getLast());
        assertEquals(0, withFewerThan(3));
    }

    @Test
    void shouldGiveANodeAsMuchAsItsEqualsHoldWhenThatIsMoreThanIsReckoned() {
        start(271, 1, 2, 3);
        replicaBytes = REPLICA_BYTES * 9 / 8;
        lose(3);

        start(271, 3);

        assertEquals(List.of(271, 271, 271), sizes());
    }

    @Test
    void shouldHaveEachPartitionOnceWhateverThatTakes() {
        start(1, 1);
        machine(1).slots.remove(5);

        settle();

        assertEquals(List.of(271), sizes());
    }
}
