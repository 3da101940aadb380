package io.topgun.loadtests.faults;

import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.HybridClock;
import io.topgun.crdt.Kinds;
import io.topgun.crdt.Life;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Op;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Writes of one writer, of every kind of cell, on few keys so that they meet those of the others. */
final class Workload {
    static final String VALUES = "values";
    static final String FIELDS = "fields";
    static final String TAGS = "tags";
    static final String COUNTERS = "counters";
    /** Whose keys are set and removed now as values and now as objects. */
    static final String MIXED = "mixed";

    static final List<String> MAPS = List.of(VALUES, FIELDS, TAGS, COUNTERS, MIXED);
    /** Those whose entries can be selected. */
    static final List<String> OBJECTS = List.of(VALUES, FIELDS, MIXED);
    /** The field that is true or false, so that entries enter a selection and leave it all the time. */
    static final String FLAG = "a";

    /** Of {@link #frame}. */
    static final int FRAME_OPS_MEAN = 15;

    private static final List<String> OF_ONE_KIND = List.of(VALUES, FIELDS, TAGS, COUNTERS);
    private static final int KEYS = 300;
    private static final int MIXED_KEYS = 20;
    private static final int WRITES_PER_MIXED_KEY = 100;
    private static final String[] NAMES = {FLAG, "b", "c", "dd", "eee"};
    private static final int TAGS_REMEMBERED = 20;
    private static final byte[] UNDEFINED = new CborWriter().undefined().toByteArray();

    private final Random random;
    private final boolean isMixing;
    private final HybridClock clock;
    private final Map<String, List<Stamp>> addedTags = new HashMap<>();
    private final Map<String, CounterCell> shares = new HashMap<>();
    private long nextId;
    private int nextValue;

    /** {@code isMixing}: whether it writes to {@link #MIXED}, where some writes are refused for good. */
    Workload(String writer, Random random, boolean isMixing) {
        this.isMixing = isMixing;
        this.random = random;
        this.clock = new HybridClock(System::currentTimeMillis, writer);
    }

    /** Fails for two kinds, but where both are written. */
    static Cell merge(String map, Cell state, Cell other) {
        return map.equals(MIXED) ? Kinds.merge(state, other) : state.merge(other);
    }

    /** The next writes, when all writers together have made so many. */
    List<Op> frame(long written) {
        int count = 1 + random.nextInt(random.nextInt(10) == 0 ? 200 : 10);
        List<Op> ops = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            String map = isMixing && chance(4) ? MIXED : OF_ONE_KIND.get(random.nextInt(OF_ONE_KIND.size()));
            Stamp stamp = clock.next();
            String key = map.equals(MIXED) ? mixedKey(written) : key(map, stamp);
            ops.add(new Op(nextId++, map, key, delta(map, key, stamp)));
        }
        return ops;
    }

    /** Some are written for a second and never again: what a client has missed of them no later write mends. */
    private String key(String map, Stamp stamp) {
        return OBJECTS.contains(map) && chance(10) ? "brief/" + stamp.ms() / 1_000 : "key/" + random.nextInt(KEYS);
    }

    /** Each gets a few writes at any rate, as one that has held a value takes no object any more. */
    private String mixedKey(long written) {
        return "key/" + (written / WRITES_PER_MIXED_KEY - random.nextInt(MIXED_KEYS));
    }

    private Cell delta(String map, String key, Stamp stamp) {
        return switch (map) {
            case VALUES -> valueCell(stamp);
            case FIELDS -> fields(stamp, chance(30));
            case MIXED -> chance(25) ? valueCell(stamp) : fields(stamp, true);
            case TAGS -> tags(stamp, key);
            default -> counter(stamp, key);
        };
    }

    private Cell valueCell(Stamp stamp) {
        return chance(10) ? ValueCell.remove(stamp) : ValueCell.set(stamp, object(stamp), Life.FOREVER);
    }

    private Cell fields(Stamp stamp, boolean whole) {
        if (chance(10)) {
            return FieldsCell.delete(stamp);
        }
        List<String> names = new ArrayList<>();
        CborWriter values = new CborWriter();
        for (String name : NAMES) {
            if (chance(50) || (names.isEmpty() && name.equals(NAMES[NAMES.length - 1]))) {
                names.add(name);
                byte[] value = !whole && chance(20) ? UNDEFINED : field(name, stamp);
                values.raw(value, 0, value.length);
            }
        }
        String[] some = names.toArray(String[]::new);
        return whole
                ? FieldsCell.set(stamp, Life.FOREVER, some, values.toByteArray())
                : FieldsCell.update(stamp, some, values.toByteArray());
    }

    private Cell tags(Stamp stamp, String key) {
        List<Stamp> added = addedTags.computeIfAbsent(key, none -> new ArrayList<>());
        if (!added.isEmpty() && chance(40)) {
            List<Stamp> some = List.copyOf(added.subList(0, 1 + random.nextInt(added.size())));
            if (chance(80)) {
                added.removeAll(some); // else some are removed a second time, later
            }
            return OrCell.remove(some, stamp.ms());
        }
        if (added.size() < TAGS_REMEMBERED) {
            added.add(stamp);
        }
        return OrCell.add(stamp, value(stamp));
    }

    private Cell counter(Stamp stamp, String key) {
        long amount = random.nextLong(1, 10);
        long plus = chance(70) ? amount : 0;
        CounterCell own = shares.get(key);
        CounterCell delta =
                own == null ? CounterCell.share(stamp, plus, amount - plus) : own.add(stamp, plus, amount - plus);
        shares.put(key, own == null ? delta : own.merge(delta));
        return delta;
    }

    private byte[] field(String name, Stamp stamp) {
        return name.equals(FLAG) ? new CborWriter().bool(chance(50)).toByteArray() : value(stamp);
    }

    /** An object that is one value. */
    private byte[] object(Stamp stamp) {
        byte[] text = value(stamp);
        CborWriter out = new CborWriter().map(2).text(FLAG).bool(chance(50));
        return out.text("b").raw(text, 0, text.length).toByteArray();
    }

    /** A value that no other write has, in canonical CBOR. */
    private byte[] value(Stamp stamp) {
        String padding = "x".repeat(random.nextInt(60));
        return new CborWriter()
                .text(stamp.writer() + " " + nextValue++ + " " + padding)
                .toByteArray();
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }
}
