package io.topgun.node.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.topgun.node.Sampled;
import java.util.List;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A partition goes on from those who had it last, whoever decides. Of five nodes, and a spare that has the lowest address. */
@AddLifecycleHook(Sampled.class)
class RecoveryLawsTest {
    private static final int SPARE = 0;
    private static final List<Integer> MEMBERS = List.of(1, 2, 3, 4, 5);

    private static SimulatedNodes written() {
        SimulatedNodes nodes = new SimulatedNodes(MEMBERS.size() + 1, 3);
        MEMBERS.forEach(nodes::start);
        nodes.pass(5);
        nodes.write();
        nodes.pass(1);
        return nodes;
    }

    private static void assertWaitsFor(int holder, SimulatedNodes nodes) {
        nodes.pass(60);
        assertEquals(0, nodes.live());
        nodes.start(holder);
        for (int second = 0; second < 8 && nodes.holders().isEmpty(); second++) {
            nodes.pass(1);
        }
        assertEquals(List.of(holder), nodes.holders(), "where it begins");
        nodes.pass(8);
        assertNotEquals(0, nodes.live());
        assertEquals(List.of(), nodes.missing());
    }

    @Provide
    Arbitrary<List<Integer>> orders() {
        return Arbitraries.shuffle(MEMBERS);
    }

    @Property(tries = 40)
    void shouldWaitForTheLastOneWhenNodesWereStoppedOneByOne(
            @ForAll("orders") List<Integer> stops, @ForAll("orders") List<Integer> starts, @ForAll boolean atOnce) {
        SimulatedNodes nodes = written();
        for (int node : stops) {
            nodes.write();
            nodes.leave(node);
            nodes.pass(8);
        }
        for (int node : starts.subList(0, starts.indexOf(stops.getLast()))) {
            nodes.start(node);
            nodes.pass(atOnce ? 0 : 3);
        }
        assertWaitsFor(stops.getLast(), nodes);
    }

    @Test
    void shouldWaitWhenANodeThatWasAddedMeanwhileIsAllThatRuns() {
        SimulatedNodes nodes = written();
        List<Integer> holders = nodes.holders();
        holders.forEach(nodes::kill);
        nodes.start(SPARE);
        nodes.pass(3);
        MEMBERS.forEach(nodes::kill);
        nodes.kill(SPARE);
        nodes.start(SPARE);
        assertWaitsFor(holders.getFirst(), nodes);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWaitForAnotherOneWhenAHolderIsBackWithoutItsDisk(boolean wereAllStopped) {
        SimulatedNodes nodes = written();
        List<Integer> holders = nodes.holders();
        nodes.start(SPARE);
        nodes.pass(3);
        holders.forEach(nodes::kill);
        if (wereAllStopped) {
            MEMBERS.forEach(nodes::kill);
            nodes.kill(SPARE);
            nodes.start(SPARE);
        }
        nodes.lose(holders.getFirst());
        nodes.start(holders.getFirst());
        assertWaitsFor(holders.getLast(), nodes);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldNotBeginFromANodeThatWasReplacedWhenOneIsThereThatKnowsIt(int which) {
        SimulatedNodes nodes = written();
        int replaced = nodes.holders().get(which);
        nodes.kill(replaced);
        nodes.pass(70);
        nodes.write();
        nodes.pass(1);
        List<Integer> holders = nodes.holders();
        MEMBERS.forEach(nodes::kill);
        MEMBERS.stream().filter(node -> !holders.contains(node)).forEach(nodes::start);
        assertWaitsFor(holders.getLast(), nodes);
    }

    /** By then its roster is the latest, and does not show any more that it went before. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldNotBeginFromANodeThatWasReplacedWhenOneDecidesThatComesAfterItHasLearntSo(int which) {
        SimulatedNodes nodes = written();
        nodes.start(SPARE);
        int replaced = nodes.holders().get(which);
        nodes.kill(replaced);
        nodes.pass(70);
        nodes.write();
        nodes.pass(1);
        List<Integer> holders = nodes.holders();
        List<Integer> all = IntStream.rangeClosed(SPARE, MEMBERS.size()).boxed().toList();
        all.forEach(nodes::kill);
        List<Integer> others = all.stream()
                .filter(node -> node != replaced && !holders.contains(node))
                .toList();
        nodes.start(others.getLast());
        nodes.start(replaced);
        nodes.pass(5);
        nodes.start(others.getFirst());
        assertWaitsFor(holders.getLast(), nodes);
    }
}
