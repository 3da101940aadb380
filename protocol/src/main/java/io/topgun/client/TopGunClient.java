package io.topgun.client;

import com.fasterxml.jackson.core.type.TypeReference;
import io.topgun.protocol.ProtocolException;
import java.util.Map;

/**
 * A client of the grid for Java: it holds a live replica of each map that it uses, which is read and written with or without a network.
 * Make one per process and share it; any thread may use it.
 *
 * <pre>{@code
 * try (TopGunClient client = TopGunClient.connect("http://127.0.0.1:8080")) {
 *     LiveMap<Todo> todos = client.getMap("todos", Todo.class);
 *     todos.set("milk", new Todo("Buy milk", false)).join();
 *     todos.synced().join(); // before, it has only what has arrived
 *     todos.entries().forEach(System.out::println);
 * }
 * }</pre>
 *
 * <p>There are three kinds of maps: {@link LiveMap} has a value or an object under each key, {@link LiveOrMap} a set of values, and
 * {@link LiveCounters} a number to which every client's additions count once.
 *
 * <p>It goes on at another node when its own dies, and asks only for what it missed. Replicas and unsent writes are in memory: what the
 * server has not acknowledged when the process ends, or {@link #close} has waited for in vain, may be lost. So await the futures of writes
 * that matter. At most 128 MiB of writes wait, some 200,000 small ones; beyond that they fail with {@code OVERLOADED}. An open client does
 * not keep its process alive. Each map or selection that was asked for takes some 60 to 80 KB until it is {@linkplain #release released},
 * even if it is empty, and a node serves a client 1,000 of them at a time: {@link Live#synced} of others fails with {@code TOO_MANY}.
 *
 * <p>A client whose token or version all its nodes refuse ends for good: all writes fail from then on, and those that wait, with
 * {@code UNAUTHENTICATED} or {@code VERSION}. Make a new one. Where one of them cannot be reached, or has taken it before, it tries on, as
 * nodes may have other settings for a while; it ends when for two minutes nodes have refused it and none has taken it. Tokens that end or
 * are replaced come from a {@linkplain ClientSettings#withToken(java.util.function.Supplier) function}.
 */
public final class TopGunClient implements AutoCloseable {
    private final ClientCore core;
    private final Locks locks;

    private TopGunClient(ClientCore core) {
        this.core = core;
        this.locks = core.locks();
    }

    /**
     * A client of the nodes with these addresses, or of the whole cluster of one of them. Does not wait for the connection, which is made
     * as soon as there is a network.
     */
    public static TopGunClient connect(String... addresses) {
        return connect(ClientSettings.of(addresses));
    }

    public static TopGunClient connect(ClientSettings settings) {
        ClientCore core = new ClientCore(settings);
        core.open();
        return new TopGunClient(core);
    }

    /**
     * A map of values of a type. The first call for a name begins to fetch the map and to keep it in sync; all others are views of the
     * same replica.
     *
     * @throws ProtocolException {@code INVALID_MAP_NAME}; {@code KIND_MISMATCH} if this client has another kind of map of that name
     */
    public <T> LiveMap<T> getMap(String name, Class<T> type) {
        return new LiveMap<>(core.replica(name, MapKind.VALUES), type, core);
    }

    /**
     * The same for a generic type, as {@code new TypeReference<Map<String, Object>>() {}}. There whole numbers are {@code Integer}s, or
     * {@code Long}s if they are too great for that, however they were written: 5.0 comes back as 5. So read numbers as {@link Number}.
     */
    public <T> LiveMap<T> getMap(String name, TypeReference<T> type) {
        return new LiveMap<>(core.replica(name, MapKind.VALUES), type.getType(), core);
    }

    /**
     * Those entries of a map that are objects with certain values in some fields, as {@code getMap("todos", Todo.class, Map.of("list",
     * "home", "done", false))}: the server sends only them, and this client keeps only them. An entry comes and goes with what anybody
     * writes to it; what is written here is written to the map, whether it is selected or not. A client has 100 of them at most: who needs
     * those of many people has the map. A field that {@code @JsonInclude} has left out, as {@code false} by {@code NON_DEFAULT}, holds no value.
     *
     * @param fields 1 to 8 names of fields with texts, booleans or whole numbers
     * @throws ProtocolException {@code INVALID_VALUE} if they are something else, or longer than a key may be; else as {@link #getMap}
     */
    public <T> LiveMap<T> getMap(String name, Class<T> type, Map<String, ?> fields) {
        return new LiveMap<>(core.selection(name, type, fields), type, core);
    }

    public <T> LiveMap<T> getMap(String name, TypeReference<T> type, Map<String, ?> fields) {
        return new LiveMap<>(core.selection(name, type.getType(), fields), type.getType(), core);
    }

    /** A map of sets of values of a type; else as {@link #getMap}. */
    public <T> LiveOrMap<T> getORMap(String name, Class<T> type) {
        return new LiveOrMap<>(core.replica(name, MapKind.SETS), type, core);
    }

    public <T> LiveOrMap<T> getORMap(String name, TypeReference<T> type) {
        return new LiveOrMap<>(core.replica(name, MapKind.SETS), type.getType(), core);
    }

    /** A map of counters; else as {@link #getMap}. */
    public LiveCounters getCounters(String name) {
        return new LiveCounters(core.replica(name, MapKind.COUNTERS), core);
    }

    /**
     * Lets go of a map, as when a document is closed, unless somebody is subscribed to it: once nothing of it is unsent, and nobody
     * waits for it to be {@linkplain Live#synced synced}, its entries leave the memory, and the server tells no more of it. That is so
     * for all threads, however many have asked for it. Ask for it anew to read it again. A {@link Live} from before is live again once
     * somebody subscribes to it, writes by it, or waits for it to be synced for the first time; until then it shows the map as it was.
     *
     * @param name of the map or, as its {@link Live#name}, of a selection
     * @return false if it is not open
     */
    public boolean release(String name) {
        return core.release(name);
    }

    /**
     * A lock of the whole cluster, for work that one process at a time shall do. It is had only with a network.
     *
     * @throws ProtocolException {@code INVALID_KEY} if the name has not 1 to 200 bytes, or is {@code .} or {@code ..}
     */
    public FencedLock getLock(String name) {
        return locks.get(name);
    }

    /** Whether there is a connection. Without one, reads and writes go on. */
    public boolean isConnected() {
        return core.isLive();
    }

    /**
     * Takes no more writes; ends the connection and releases the locks once the server has acknowledged what was written. For that it waits 10 s at most, no
     * longer once it is interrupted, and only until it has asked all nodes once more in vain: then the futures of the others fail with
     * {@code NOT_PERSISTED}, though a node may have some of them, and the log tells how many they are. Then it waits 3 s at most for
     * the nodes to hear that its locks are released, and that it waits for none any more.
     */
    @Override
    public void close() {
        core.awaitWrites();
        core.close();
        locks.close(); // last: who has one next must find all that was written under it
    }
}
