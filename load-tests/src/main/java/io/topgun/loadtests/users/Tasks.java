package io.topgun.loadtests.users;

import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Op;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What users have: as many tasks in a map of their own as in one of all. A user is looked at and changed by one thread at a time. */
final class Tasks {
    private static final int PER_MAP = 10;
    static final int ENTRIES_PER_USER = 2 * PER_MAP;

    private static final String OF_ALL = "tasks";
    private static final String[] FIELDS = {"owner", "title"};

    private final long startMs = System.currentTimeMillis() - 60_000;
    /** How often each user has changed a task of the own map; they take turns. */
    private final int[] changes;

    Tasks(int users) {
        changes = new int[users];
    }

    int users() {
        return changes.length;
    }

    static String map(int user) {
        return OF_ALL + ":" + name(user);
    }

    static String selection(int user) {
        return OF_ALL + "?{\"owner\":\"" + name(user) + "\"}";
    }

    private static String name(int user) {
        return "user-" + user;
    }

    /** One of the {@link #ENTRIES_PER_USER} operations for each user that write what there is at first. */
    Op first(long number) {
        int user = (int) (number / ENTRIES_PER_USER);
        int task = (int) (number % PER_MAP);
        return op(number, entry(number % ENTRIES_PER_USER < PER_MAP ? map(user) : OF_ALL, user, task, 0));
    }

    /** A user's next change. */
    Op change(long id, int user) {
        int task = changes[user]++ % PER_MAP;
        return op(id, entry(map(user), user, task, version(user, task)));
    }

    private int version(int user, int task) {
        return Math.ceilDiv(changes[user] - task, PER_MAP);
    }

    /** What is read under the name of a user's map or selection. */
    Set<Entry> of(String name, int user) {
        boolean isChanged = name.equals(map(user));
        return IntStream.range(0, PER_MAP)
                .mapToObj(task -> entry(name, user, task, isChanged ? version(user, task) : 0))
                .collect(Collectors.toSet());
    }

    private Entry entry(String map, int user, int task, int version) {
        byte[] values = new CborWriter()
                .text(name(user))
                .text("task " + task + ", as it was written for time " + version)
                .toByteArray();
        Stamp stamp = Stamp.of(startMs + version, 0, "users");
        return new Entry(map, "task/" + user + "/" + task, FieldsCell.set(stamp, Life.FOREVER, FIELDS, values));
    }

    private static Op op(long id, Entry entry) {
        return new Op(id, entry.map(), entry.key(), entry.cell());
    }
}
