package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.topgun.crdt.Cell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import io.topgun.protocol.Run;
import io.topgun.protocol.Selection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What one handle makes of what the node has acknowledged or given to another, or to itself before a release, and not sent yet. */
class HandlesTest {
    private static final String KEY = "milk";
    private static final Map<String, Object> TODO = Map.of("list", "todo", "text", "old");

    private final HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final ClientCore client = new ClientCore(
            ClientSettings.of("http://127.0.0.1:" + http.getAddress().getPort()));
    private final EntryCodec<Object> codec = new EntryCodec<>(client.mapper(), Object.class);
    private final LiveMap<Object> todo = open("todo");
    private final LiveMap<Object> doing = open("doing");
    private final SelectingNode node = new SelectingNode(List.of(
            Selection.of(todo.name()).orElseThrow(), Selection.of(doing.name()).orElseThrow()));

    HandlesTest() throws IOException {
        http.createContext("/entry", exchange -> {
            byte[] answer = BlockCodec.toBytes(Stream.ofNullable(node.cells.get(KEY))
                    .map(cell -> new Entry("m", KEY, cell))
                    .toList());
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
        });
        http.start();
        tell(List.of(new Message.Store(0, 100, 1)));
    }

    @AfterEach
    void close() {
        client.close();
        http.stop(0);
    }

    private LiveMap<Object> open(String list) {
        return new LiveMap<>(client.selection("m", Object.class, Map.of("list", list)), Object.class, client);
    }

    /** Another has set the entry, before this client has subscribed. */
    private void exists(Map<String, Object> object, boolean isValue, long ms) {
        Optional<Cell> before =
                Optional.<Cell>of(ValueCell.remove(Stamp.of(1, 0, "w"))).filter(it -> isValue);
        node.write(
                KEY,
                codec.set(object, stamp -> Life.FOREVER, before, Limits.defaults())
                        .apply(Stamp.of(ms, 0, "w")));
        node.changes.clear();
    }

    private void tell(List<Message> messages) {
        client.write(sender -> {
            client.onFrame(messages);
            return sender;
        });
    }

    private void sync() {
        tell(List.of(node.chunk(0, KEY), node.chunk(1, KEY), new Message.Synced(0), new Message.Synced(1)));
    }

    /** The node takes a write and says so. Its DELTA is still to come. */
    private void acknowledge(CompletableFuture<Level> write) throws Exception {
        client.write(sender -> {
            long nowMs = System.currentTimeMillis();
            sender.goLive(new Message.Welcome(3, nowMs, "n", 271, Level.PERSISTED, Level.PERSISTED, Limits.defaults()));
            List<Op> ops = ((Message.Ops) sender.nextFrame().orElseThrow()).ops();
            ops.forEach(op -> node.write(op.key(), op.delta()));
            List<Run> runs = Run.of(ops.stream().mapToLong(Op::id).toArray());
            sender.onAck(new Message.Ack(Level.PERSISTED, runs, List.of(), nowMs), 0);
            return sender;
        });
        write.get(10, TimeUnit.SECONDS);
    }

    private Object atNode() {
        return codec.read(Objects.requireNonNull(node.cells.get(KEY))).orElseThrow();
    }

    @Test
    void shouldNotUndoAnUpdateOfAValueByTheNextOneByAnotherSelection() throws Exception {
        exists(TODO, true, 2);
        sync();
        acknowledge(todo.update(KEY, Map.of("text", "new")));
        acknowledge(doing.update(KEY, Map.of("list", "doing")));
        assertEquals(Map.of("list", "doing", "text", "new"), atNode());
    }

    @Test
    void shouldNotBringBackADeletedValueByAnUpdateByAnotherSelection() throws Exception {
        exists(TODO, true, 2);
        sync();
        acknowledge(todo.delete(KEY));
        assertTrue(doing.update(KEY, Map.of("list", "doing")).isDone(), "there is nothing to send");
        assertEquals(Optional.empty(), doing.get(KEY));
    }

    @Test
    void shouldNotGoOnFromAValueThatAnotherHasDeletedInTheSelectionToWhichItWasMoved() throws Exception {
        exists(TODO, true, 2);
        sync();
        acknowledge(todo.update(KEY, Map.of("list", "doing")));
        node.write(KEY, ValueCell.remove(Stamp.of(System.currentTimeMillis() + 1, 0, "w")));
        tell(List.copyOf(node.changes));
        LiveMap<Object> done = open("done");
        var unused = done.update(KEY, Map.of("list", "done"));
        assertEquals(Optional.empty(), done.get(KEY));
    }

    @Test
    void shouldNotGoOnFromAValueWhoseMoveHasLostAgainstItsDeletion() throws Exception {
        exists(TODO, true, 2);
        sync();
        CompletableFuture<Level> move = todo.update(KEY, Map.of("list", "doing"));
        node.write(KEY, ValueCell.remove(Stamp.of(System.currentTimeMillis() + 1, 0, "w")));
        tell(List.copyOf(node.changes));
        acknowledge(move);
        var unused = todo.update(KEY, Map.of("list", "todo"));
        assertEquals(Optional.empty(), todo.get(KEY));
    }

    @Test
    void shouldShowWhatWasAcknowledgedBeforeTheReleaseWhenItIsLiveAgain() throws Exception {
        exists(TODO, false, 2);
        sync();
        acknowledge(todo.delete(KEY));
        client.release(todo.name());
        assertEquals(Optional.empty(), todo.get(KEY));
        var unused = todo.set("other", TODO);
        assertEquals(Optional.empty(), todo.get(KEY));
        // The node may have lost it since: only a comparison tells.
        assertEquals(Optional.empty(), todo.replica.slice(Partitions.of(KEY)).position());
    }

    @Test
    void shouldNotUndoAnUpdateOfAValueByTheNextOneBehindARelease() throws Exception {
        exists(TODO, true, 2);
        sync();
        acknowledge(todo.update(KEY, Map.of("text", "new")));
        client.release(todo.name());
        var unused = todo.set("other", TODO);
        acknowledge(todo.update(KEY, Map.of("list", "doing")));
        assertEquals(Map.of("list", "doing", "text", "new"), atNode());
    }

    @Test
    void shouldFetchWithOwnWritesByAHandleWhoseMapWasOpenedAnew() throws Exception {
        exists(TODO, false, 2);
        LiveMap<Object> before = new LiveMap<>(client.replica("m", MapKind.VALUES), Object.class, client);
        client.release("m");
        LiveMap<Object> anew = new LiveMap<>(client.replica("m", MapKind.VALUES), Object.class, client);
        var unused = anew.update(KEY, Map.of("text", "new"));
        assertEquals(
                Optional.of(Map.of("list", "todo", "text", "new")),
                before.fetch(KEY).get(30, TimeUnit.SECONDS));
    }

    @Test
    void shouldNotFetchByAReleasedHandleWhatTheClusterHasRemovedAndForgotten() throws Exception {
        exists(TODO, false, 2);
        sync();
        client.release(todo.name());
        node.cells.remove(KEY);
        assertEquals(Optional.empty(), todo.fetch(KEY).get(30, TimeUnit.SECONDS));
    }

    @Test
    void shouldUpdateWhatWasFetchedByAHandleWhoseMapWasOpenedAnew() throws Exception {
        exists(TODO, true, 2);
        sync();
        client.release(todo.name());
        LiveMap<Object> anew = open("todo");
        Message.Snapshot chunk = (Message.Snapshot) node.chunk(0, KEY);
        tell(List.of(
                new Message.Snapshot(2, chunk.partition(), 0, chunk.seq(), false, chunk.entries(), chunk.frontierMs()),
                new Message.Synced(2)));
        anew.synced().get(10, TimeUnit.SECONDS);
        Map<String, Object> last = Map.of("list", "todo", "text", "of the last holder");
        exists(last, true, 3); // its DELTA is still to come
        assertEquals(Optional.of(last), todo.fetch(KEY).get(30, TimeUnit.SECONDS));
        acknowledge(todo.update(KEY, Map.of("seen", true)));
        assertEquals(Map.of("list", "todo", "text", "of the last holder", "seen", true), atNode());
    }
}
