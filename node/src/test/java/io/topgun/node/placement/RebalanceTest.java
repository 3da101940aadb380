package io.topgun.node.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Partitions;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;
import io.topgun.node.cluster.Replicas;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scala.collection.immutable.IndexedSeq;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;
import scala.util.Try;

/** The strategies asked as their coordinators ask them, step by step, when a fourth node has joined three. */
class RebalanceTest {
    private static final String FOURTH = SeenNodes.address(4);

    @AutoClose
    private static final Regions REGIONS = new Regions();

    private final TestProbe<Object> fourth = REGIONS.kit.createTestProbe();
    private final Map<ActorRef, Set<String>> homes = new HashMap<>();
    private final TreeSet<String> inProgress = new TreeSet<>();
    private final List<NodeInfo> told = new ArrayList<>();
    private final Map<String, String> faults = new HashMap<>();
    private final List<Set<Integer>> announced = new ArrayList<>();
    private Demand demand = SeenNodes.vacancies(Map.of())::isWanted;
    private final Stripes stripes = new Stripes(8, announced::add);
    private final List<SlotAllocation> strategies = IntStream.range(0, stripes.count())
            .mapToObj(stripe -> new SlotAllocation(
                    AddressFromURIString.parse(FOURTH),
                    stripes.stripe(stripe),
                    3,
                    () -> new ClusterView(new NodeId(FOURTH, 1), told),
                    (partition, now, isAsked) -> demand.isWanted(partition, now, isAsked)))
            .toList();

    @BeforeEach
    void join() {
        for (int i = 0; i < 3 * Partitions.COUNT; i++) {
            homes.computeIfAbsent(REGIONS.of(1 + i % 3), none -> new HashSet<>())
                    .add(new Slot(i / 3, i % 3).id());
        }
        homes.put(Adapter.toClassic(fourth.ref()), new HashSet<>());
        tell();
    }

    /** Each node is heard to have live what it has slots of. */
    private void tell() {
        told.clear();
        homes.forEach((region, slots) -> {
            Replicas replicas = Replicas.NONE;
            for (String slot : slots) {
                replicas = replicas.with(Slot.of(slot).partition(), ReplicaState.LIVE);
            }
            String address = region.path().address().hasLocalScope()
                    ? FOURTH
                    : region.path().address().toString();
            told.add(new NodeInfo(new NodeId(address, 1), 1, 1, "", true, false, replicas)
                    .fault(faults.getOrDefault(address, "")));
        });
    }

    private Map<ActorRef, IndexedSeq<String>> current(int stripe) {
        Map<ActorRef, IndexedSeq<String>> current = new HashMap<>();
        homes.forEach((region, slots) -> current.put(
                region, CollectionConverters.asScala(only(stripe, slots)).toIndexedSeq()));
        return current;
    }

    private int stripe(String slot) {
        return Stripes.of(Slot.of(slot).partition(), stripes.count());
    }

    private Set<String> only(int stripe, Set<String> slots) {
        return slots.stream().filter(slot -> stripe(slot) == stripe).collect(Collectors.toSet());
    }

    private Set<String> rebalance() {
        Set<String> going = new HashSet<>();
        IntStream.range(0, stripes.count()).forEach(stripe -> going.addAll(rebalance(stripe)));
        return going;
    }

    private Set<String> rebalance(int stripe) {
        Set<String> going = strategies
                .get(stripe)
                .rebalance(current(stripe), only(stripe, inProgress))
                .value()
                .get()
                .get();
        inProgress.addAll(going);
        return going;
    }

    private void deallocate(String slot) {
        inProgress.remove(slot);
        homes.values().forEach(slots -> slots.remove(slot));
    }

    private void allocate(String slot) {
        ActorRef home = strategies
                .get(stripe(slot))
                .allocateShard(REGIONS.system.deadLetters(), slot, current(stripe(slot)))
                .value()
                .get()
                .get();
        homes.getOrDefault(home, Set.of()).add(slot);
    }

    @Test
    void shouldMoveNoSiblingWhenASlotHasGoneAndItsNodeHasNotToldSoYet() {
        Set<Integer> lacking = new HashSet<>();
        for (int round = 0; round < 10; round++) {
            for (String slot : rebalance()) {
                assertFalse(lacking.contains(Slot.of(slot).partition()), slot + " is the second that goes");
                lacking.add(Slot.of(slot).partition());
                deallocate(slot);
            }
        }
        assertEquals(64, lacking.size());
    }

    @Test
    void shouldMoveNoMoreThanTheNewNodeNeedsWhenAskedWhileSlotsAreOnTheirWay() {
        assertEquals(203, movesUntilRest());
        assertEquals(List.of(203, 203, 203, 204), sizes());
        homes.put(REGIONS.of(5), new HashSet<>());
        tell();
        assertEquals(162, movesUntilRest());
        assertEquals(List.of(162, 162, 163, 163, 163), sizes());
    }

    @Test
    void shouldGiveEachItsShareWhenNoStripeCanBeDealtOutEvenly() {
        IntStream.rangeClosed(5, 12).forEach(node -> homes.put(REGIONS.of(node), new HashSet<>()));
        tell();
        movesUntilRest();
        assertEquals(Set.of(67, 68), Set.copyOf(sizes()));
    }

    @Test
    void shouldHaveNextToNothingToMoveWhenAllStripesHavePlacedTheirSlotsAtOnce() {
        homes.values().forEach(Set::clear);
        demand = (partition, now, isAsked) -> true;
        IntStream.rangeClosed(5, 20).forEach(node -> homes.put(REGIONS.of(node), new HashSet<>()));
        tell();
        IntStream.range(0, 3 * Partitions.COUNT).forEach(i -> allocate(new Slot(i / 3, i % 3).id()));
        assertTrue(sizes().getLast() - sizes().getFirst() <= 2, sizes().toString());
    }

    @Test
    void shouldMoveNothingWhenAStripeHasNotToldWhatItHolds() {
        IntStream.range(1, stripes.count()).forEach(stripe -> assertEquals(Set.of(), rebalance(stripe)));
        assertEquals(8, rebalance(0).size());
    }

    @Test
    void shouldMoveNeitherOfTwoReplicasWhenThoseWhoHaveJoinedAreNotHeardOfYet() {
        homes.remove(REGIONS.of(1));
        homes.put(Adapter.toClassic(fourth.ref()), homes.remove(REGIONS.of(2)));
        tell();
        homes.put(REGIONS.of(5), new HashSet<>());
        homes.put(REGIONS.of(6), new HashSet<>());
        assertEquals(Set.of(), rebalance());
    }

    /** A region asks again and again, also the next coordinator. */
    @Test
    void shouldPlaceNothingThatWasPlannedOrAskedForWhenAllWhoHadItAreLost() {
        String slot = rebalance().iterator().next();
        homes.values().forEach(Set::clear);
        tell();
        assertEquals(Optional.empty(), askedByARegion(slot));
        assertEquals(Optional.empty(), askedByARegion("0#1"));
    }

    /** As a coordinator may have forgotten that takes over from a majority which has left at once. */
    @Test
    void shouldPlaceNothingBesideAReplicaThatOnlyItsNodeTellsOf() {
        homes.values().forEach(Set::clear);
        for (int partition = 0; partition < Partitions.COUNT; partition++) {
            assertEquals(Optional.of(Adapter.toClassic(fourth.ref())), askedByARegion(new Slot(partition, 3).id()));
        }
    }

    /** Until a coordinator notices that it has missed the end of a node's earlier run. */
    @Test
    void shouldPlaceNoSiblingsOnANodeWithTwoRegions() {
        told.replaceAll(node -> node.with(Replicas.NONE));
        demand = (partition, now, isAsked) -> true;
        ActorRef earlier =
                REGIONS.system.provider().resolveActorRef(SeenNodes.address(1) + "/system/sharding/partition#9");
        for (ActorRef holding : List.of(earlier, REGIONS.of(1))) {
            homes.clear();
            homes.putAll(Map.of(earlier, Set.of(), REGIONS.of(1), Set.of()));
            homes.put(holding, Set.of("0#0"));
            assertEquals(Optional.empty(), askedByARegion("0#1"));
        }
    }

    private void hearOfTheFourth(UnaryOperator<NodeInfo> news) {
        told.replaceAll(node -> node.id().address().equals(FOURTH) ? news.apply(node) : node);
    }

    /** What goes of the first partition, when the fourth node has a slot more of it than there shall be, in which no replica runs. */
    private List<String> surplusBeside(ReplicaState ofTheFourth) {
        homes.getOrDefault(Adapter.toClassic(fourth.ref()), Set.of()).add("0#3");
        hearOfTheFourth(node -> node.with(Replicas.NONE.with(0, ofTheFourth)));
        rebalance();
        rebalance(); // the first stripe knows the others by now
        return inProgress.stream()
                .filter(slot -> Slot.of(slot).partition() == 0)
                .toList();
    }

    @Test
    void shouldGiveUpNoReplicaWhileADiskThatHasComeBackIsBeingRead() {
        assertEquals(List.of(), surplusBeside(ReplicaState.STORED));
    }

    @Test
    void shouldGiveUpTheSlotWhoseReplicaHasEndedThoughOthersHoldMore() {
        assertEquals(List.of("0#3"), surplusBeside(ReplicaState.HANDED_OVER));
    }

    /** Of twenty nodes one has too few in each stripe for their lack to hold moves back. */
    @Test
    void shouldMoveNothingToANodeThatIsBackBeforeItHasItsOwnSlotsAgain() {
        IntStream.rangeClosed(5, 20).forEach(node -> homes.put(REGIONS.of(node), new HashSet<>()));
        tell();
        movesUntilRest();
        Set<String> own = homes.getOrDefault(Adapter.toClassic(fourth.ref()), Set.of());
        Replicas stored = Replicas.NONE;
        for (String slot : own) {
            stored = stored.with(Slot.of(slot).partition(), ReplicaState.STORED);
        }
        Replicas onItsDisk = stored;
        own.clear();
        hearOfTheFourth(node -> node.with(onItsDisk));
        rebalance();
        rebalance(); // each stripe knows what the others hold by now
        assertEquals(Set.of(), inProgress);
    }

    /** That gets no slot, and may stay for days. */
    @Test
    void shouldMoveWhatLiesUnreadInAStoreThatHasFailed() {
        NodeId id = new NodeId(SeenNodes.address(5), 1);
        told.add(new NodeInfo(id, 5, 1, "", true, true, SeenNodes.all(ReplicaState.STORED)).failed(1));
        rebalance();
        rebalance();
        assertEquals(64, inProgress.size());
    }

    @Test
    void shouldTakeNoReplicaFromBesideOneThatLagsUntilThatHasCaughtUp() {
        faults.put(SeenNodes.address(1), NodeInfo.HANGS);
        tell();
        movesUntilRest();
        assertEquals(List.of(271, 271), List.of(size(2), size(3)));
        assertTrue(size(1) <= 204, "it gives what it has too many of: " + size(1));

        faults.clear();
        tell();
        movesUntilRest();
        assertEquals(List.of(203, 203, 203, 204), sizes());
    }

    @Test
    void shouldGiveANewNodeItsShareWhenAllOthersLag() {
        IntStream.rangeClosed(1, 3).forEach(node -> faults.put(SeenNodes.address(node), NodeInfo.CONGESTED));
        tell();
        assertEquals(203, movesUntilRest());
    }

    private int size(int node) {
        return homes.getOrDefault(REGIONS.of(node), Set.of()).size();
    }

    @ParameterizedTest
    @ValueSource(strings = {NodeInfo.HANGS, NodeInfo.CONGESTED})
    void shouldGiveNothingToANodeThatLagsWhereAnotherCanTakeIt(String fault) {
        homes.put(REGIONS.of(5), new HashSet<>());
        tell();
        hearOfTheFourth(node -> node.fault(fault).with(Replicas.NONE.with(0, ReplicaState.HANDED_OVER)));
        IntStream.range(0, Partitions.COUNT)
                .forEach(partition ->
                        assertEquals(Optional.of(REGIONS.of(5)), askedByARegion(new Slot(partition, 3).id())));
    }

    private Optional<ActorRef> askedByARegion(String slot) {
        var home = strategies.get(stripe(slot)).allocateShard(REGIONS.of(1), slot, current(stripe(slot)));
        return OptionConverters.toJava(home.value()).map(Try::get);
    }

    private List<Integer> sizes() {
        return homes.values().stream().map(Set::size).sorted().toList();
    }

    private int movesUntilRest() {
        int moves = 0;
        for (rebalance(); !inProgress.isEmpty() && moves < 1_000; rebalance()) {
            for (String slot : inProgress.stream().limit(5).toList()) {
                deallocate(slot);
                allocate(slot);
                moves++;
            }
            tell();
        }
        return moves;
    }

    @Test
    void shouldTellOfAMoveUntilItsReplicaIsHeardToBeGoneWhenSlotsMove() {
        String slot = rebalance().iterator().next();
        int partition = Slot.of(slot).partition();
        assertTrue(announced.getLast().contains(partition));
        deallocate(slot);
        rebalance();
        assertTrue(announced.stream().allMatch(some -> some.contains(partition)), "it still counts as live");

        tell();
        rebalance();

        assertFalse(announced.getLast().contains(partition));
        allocate(slot);
        movesUntilRest();
        assertEquals(Set.of(), announced.getLast());
    }

    @Test
    void shouldStartTheReplicaWhenItsSlotHasMoved() {
        String slot = rebalance().iterator().next();
        deallocate(slot);
        allocate(slot);
        fourth.expectMessage(new ShardRegion.StartEntity(slot));
    }

    @Test
    void shouldStartASlotThatIsInTheWayAndDoesNotRunUnlessItIsHandedOff() {
        demand = (partition, now, isAsked) -> true;
        String dormant = new Slot(5, 3).id();
        String homeless = new Slot(5, 4).id();
        int stripe = stripe(dormant);
        homes.getOrDefault(Adapter.toClassic(fourth.ref()), Set.of()).add(dormant);
        inProgress.add(dormant);
        rebalance();
        strategies.get(stripe).allocateShard(REGIONS.system.deadLetters(), homeless, current(stripe));
        fourth.expectNoMessage();

        inProgress.clear(); // as the next coordinator sees it
        rebalance();
        strategies.get(stripe).allocateShard(REGIONS.system.deadLetters(), homeless, current(stripe));
        fourth.expectMessage(new ShardRegion.StartEntity(dormant));
    }
}
