package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.CborItems;
import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.ObjectValues;
import io.topgun.protocol.Op;
import io.topgun.protocol.Selection;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.statistics.Statistics;
import net.jqwik.api.statistics.StatisticsReport;

/** Ada may write her own entries only, and sends whatever cells she likes to three replicas, which hear of each other in any order. */
class AllowedLawsTest {
    private static final long NOW_MS = 100;
    private static final Selection ADAS =
            Selection.of("tasks?{\"owner\":\"ada\"}").orElseThrow();

    /** An operation at a replica, and then one of the changes so far at one. */
    record Step(Cell delta, int at, int change, int shippedTo) {}

    private static byte[] text(String text) {
        return new CborWriter().text(text).toByteArray();
    }

    @Provide
    Arbitrary<List<Step>> steps() {
        Arbitrary<Stamp> stamps = Arbitraries.integers().between(1, 8).map(ms -> Stamp.of(ms, 0, "w"));
        Arbitrary<String[]> names = Arbitraries.of("owner", "owner", "text").map(name -> new String[] {name});
        Arbitrary<byte[]> values = Arbitraries.of(text("ada"), text("ada"), text("bob"));
        Arbitrary<byte[]> orNone = Arbitraries.oneOf(values, Arbitraries.just(new byte[] {CborItems.UNDEFINED}));
        Arbitrary<FieldsCell> sets = Combinators.combine(stamps, names, values)
                .as((stamp, name, value) -> FieldsCell.set(stamp, Life.FOREVER, name, value));
        Arbitrary<FieldsCell> plain = Arbitraries.oneOf(
                sets,
                Combinators.combine(stamps, names, orNone).as(FieldsCell::update),
                stamps.map(FieldsCell::delete));
        Arbitrary<Cell> deltas = Arbitraries.oneOf(
                plain, Combinators.combine(plain, plain).as(FieldsCell::merge), sets.map(ObjectValues::toValue));
        Arbitrary<Integer> replicas = Arbitraries.integers().between(0, 2);
        return Combinators.combine(deltas, replicas, Arbitraries.integers().between(0, 99), replicas)
                .as(Step::new)
                .list()
                .ofSize(30);
    }

    @Property(tries = 2_000)
    @StatisticsReport(onFailureOnly = true)
    void allThatAnybodyIsShownIsHers(@ForAll("steps") List<Step> steps) {
        List<PartitionState> replicas = List.of(Histories.state(), Histories.state(), Histories.state());
        List<Entry> changes = new ArrayList<>();
        for (Step step : steps) {
            changes.addAll(write(replicas.get(step.at()), step.delta()));
            if (!changes.isEmpty()) {
                changes.addAll(ship(replicas.get(step.shippedTo()), changes.get(step.change() % changes.size())));
            }
            replicas.forEach(replica -> replica.cell("tasks", "k").ifPresent(AllowedLawsTest::assertHers));
        }
        Statistics.collect(changes.size() >= 3);
        Statistics.coverage(enough -> enough.check(true).percentage(it -> it > 50));
        changes.forEach(change -> assertHers(change.cell())); // to a reader who lacks the entry
    }

    private static List<Entry> write(PartitionState replica, Cell delta) {
        Submission submission = new Submission(1, Level.PERSISTED, done -> {});
        List<Op> ops = List.of(new Op(1, "tasks", "k", delta));
        Apply apply = new Apply(ops, NOW_MS, new Allowed(List.of(ADAS), NOW_MS), submission);
        return applied(replica, admission(replica).decide(List.of(apply)).effects());
    }

    private static List<Entry> ship(PartitionState replica, Entry change) {
        return applied(
                replica, admission(replica).arrive(List.of(change), false).effects());
    }

    private static Admission admission(PartitionState replica) {
        return replica.admission(Limits.defaults(), false);
    }

    private static List<Entry> applied(PartitionState replica, List<Entry> effects) {
        if (!effects.isEmpty()) {
            replica.apply(Histories.merged(effects));
        }
        return effects;
    }

    private static void assertHers(Cell cell) {
        assertTrue(!cell.isVisible(NOW_MS) || ADAS.has(cell), cell::toString);
    }
}
