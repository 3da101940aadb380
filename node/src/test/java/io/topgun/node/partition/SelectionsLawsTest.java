package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Kinds;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Op;
import io.topgun.protocol.Selection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.Tuple;

/** Who reads a selection, with breaks and without, has its entries as the replica has them, and no others. */
class SelectionsLawsTest {
    private static final Selection ONE = Selection.of("a?{\"f\":1}").orElseThrow();
    private static final Selection BOTH = Selection.of("a?{\"f\":1,\"g\":2}").orElseThrow();
    private static final Cell OLD =
            FieldsCell.set(Stamp.of(1, 0, "w"), Life.FOREVER, new String[] {"f", "g"}, new byte[] {1, 1});

    /** A replica, and who reads it. */
    private static final class Readers {
        final Selections selections = new Selections();
        final SelectedChanges changes = new SelectedChanges(selections);
        final PartitionState state = Histories.state();
        final List<Client> clients = List.of(new Client(ONE, this), new Client(BOTH, this), new Client(ONE, this));

        void happens(Histories.Step step) {
            Histories.event(state, step).ifPresent(event -> {
                changes.apply(state, event);
                for (Change change : changes.changes(0, state, List.of(event), 0)) {
                    clients.forEach(client -> client.on(change));
                }
            });
        }

        boolean isRead(String name) {
            return clients.stream()
                    .anyMatch(client -> client.isLive && client.selection.name().equals(name));
        }
    }

    /** A client that keeps the rules of PROTOCOL.md: it merges what comes, and then drops what is not selected. */
    private static final class Client {
        private final Selection selection;
        private final Readers readers;
        private final Map<String, Cell> cells = new HashMap<>();
        private long seq;
        private boolean hasPosition;
        private boolean isLive;

        Client(Selection selection, Readers readers) {
            this.selection = selection;
            this.readers = readers;
        }

        void turn() {
            isLive = !isLive;
            if (!isLive) {
                readers.selections.retain(readers::isRead);
                return;
            }
            readers.selections.add(List.of(selection.name()));
            read();
        }

        private void read() {
            PartitionState state = readers.state;
            Set<String> names = Set.of(selection.name());
            prune();
            Cursor from = hasPosition ? Cursor.at(seq) : Cursor.START;
            hasPosition = true;
            if (state.isGood(from, names)) {
                state.changesSince(names, from.seq(), Integer.MAX_VALUE)
                        .entries()
                        .forEach(this::merge);
            } else {
                cells.clear();
                state.inBuckets(selection.name(), 0, Set.of(0), (bucket, entry, digest) -> merge(entry));
            }
            seq = state.seq();
        }

        private void merge(Entry entry) {
            cells.merge(entry.key(), entry.cell(), Kinds::merge);
            cells.values().removeIf(cell -> !selection.has(cell));
        }

        void on(Change change) {
            if (!isLive
                    || (change instanceof Change.Merged merged && !merged.maps().contains(selection.name()))) {
                return; // nobody tells him
            }
            if (change instanceof Change.Omitted omitted) {
                if (omitted.maps().contains(selection.name())) {
                    read();
                }
                return;
            }
            change.entries().stream()
                    .filter(entry -> entry.map().equals(selection.name()))
                    .forEach(this::merge);
            prune();
            seq = change.seq();
        }

        private void prune() {
            Map<String, Cell> before = Map.copyOf(cells);
            cells.clear();
            before.forEach((key, cell) -> cell.pruned(readers.state.frontierMs())
                    .filter(selection::has)
                    .ifPresent(rest -> cells.put(key, rest)));
        }

        void check() {
            if (isLive) {
                assertEquals(expected(), new TreeMap<>(cells), selection::name);
            }
        }

        private Map<String, Cell> expected() {
            Map<String, Cell> selected = new TreeMap<>();
            readers.state.inBuckets("a", 0, Set.of(0), (bucket, entry, digest) -> {
                if (selection.has(entry.cell())) {
                    selected.put(entry.key(), entry.cell());
                }
            });
            return selected;
        }
    }

    /** What happens: a turn of the replica, or one of the clients comes or goes. */
    record Moment(Optional<Histories.Step> step, int client) {}

    @Provide
    Arbitrary<List<Moment>> moments() {
        Arbitrary<Moment> steps = Histories.steps().map(step -> new Moment(Optional.of(step), 0));
        Arbitrary<Moment> turns =
                Arbitraries.integers().between(0, 2).map(client -> new Moment(Optional.empty(), client));
        return Arbitraries.frequencyOf(Tuple.of(4, steps), Tuple.of(1, turns))
                .list()
                .ofMaxSize(60);
    }

    @Tag("slow")
    @Property(tries = 3_000)
    void soItIsWithManyMoreMoments(@ForAll("moments") List<Moment> moments) {
        clientsHaveWhatIsSelected(moments);
    }

    @Property(tries = 500)
    void clientsHaveWhatIsSelected(@ForAll("moments") List<Moment> moments) {
        Readers readers = new Readers();
        for (Moment moment : moments) {
            moment.step()
                    .ifPresentOrElse(
                            readers::happens,
                            () -> readers.clients.get(moment.client()).turn());
            readers.clients.forEach(Client::check);
        }
    }

    /** The greater bytes win, so a removal of the field under that stamp would not: the entry would stay whoever deletes it. */
    @Example
    void anEntryLeavesThoughItsWriterUsesAStampTwice() {
        Stamp stamp = Stamp.of(Histories.EPOCH + 1, 0, "w");
        String[] names = {"f"};
        clientsHaveWhatIsSelected(List.of(
                new Moment(Optional.empty(), 0),
                writing(FieldsCell.set(stamp, Life.FOREVER, names, new byte[] {1})),
                writing(FieldsCell.update(stamp, names, new byte[] {2}))));
    }

    @Example
    void anUpdateFromBeforeTheFrontierIsReadAgain() {
        for (String field : List.of("f", "g")) {
            assertEquals(Set.of("a", ONE.name()), readAgainBehind(update(field, 2)));
            assertEquals(Set.of(), readAgainBehind(update(field, 4)));
        }
    }

    @Example
    void soIsAnEntryThatLeavesByAnOldFieldOfASiblingsObject() {
        Cell whole = Kinds.merge(Kinds.merge(OLD, update("f", 2)), update("g", 4));
        assertEquals(Set.of(ONE.name()), readAgainBehind(whole));
    }

    @Example
    void notSoAnOldObjectThatComesWholeWithSomethingNew() {
        assertEquals(Set.of(), readAgainBehind(Kinds.merge(OLD, update("g", 4))));
    }

    private static Cell update(String field, long ms) {
        return FieldsCell.update(Stamp.of(ms, 0, "w"), new String[] {field}, new byte[] {2});
    }

    /** The names whose readers are not told of a change to {@link #OLD}, with the frontier at 3. */
    private static Set<String> readAgainBehind(Cell change) {
        Readers readers = new Readers();
        readers.selections.add(List.of(ONE.name()));
        readers.state.apply(Histories.merged("a", "k1", OLD)).apply(new Event.FrontierAdvanced(3));
        Event event = Histories.merged("a", "k1", change);
        return readers.changes.changes(0, readers.changes.apply(readers.state, event), List.of(event), 0).stream()
                .filter(Change.Omitted.class::isInstance)
                .flatMap(omitted -> omitted.maps().stream())
                .collect(Collectors.toSet());
    }

    private static Moment writing(Cell delta) {
        return new Moment(Optional.of(new Histories.Step.Batch(List.of(new Op(0, "a", "k1", delta)))), 0);
    }
}
