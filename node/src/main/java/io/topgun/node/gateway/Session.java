package io.topgun.node.gateway;

import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.node.access.Access;
import io.topgun.node.hub.SharedDelta;
import io.topgun.node.hub.SharedFrame;
import io.topgun.node.hub.Source;
import io.topgun.node.hub.SourceTable;
import io.topgun.node.hub.Subscriber;
import io.topgun.node.partition.Allowed;
import io.topgun.node.partition.Change;
import io.topgun.node.partition.MapSet;
import io.topgun.node.partition.ReadReply;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.MapNames;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import io.topgun.protocol.ProtocolException;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * One connection's side of the protocol: frames in, frames out, no socket.
 *
 * <p>Confined to the thread of its connection. Everything that comes from another thread comes through the connection.
 */
final class Session {
    private final SessionSettings settings;
    private final Host host;
    private final Grid grid;
    private final LongSupplier wallMs;
    private final SessionMetrics metrics;
    private final Subscriber subscriber;
    private final OpsInFlight inFlight;
    private final Pace pace;
    private final Outbox outbox;
    private final HeldChanges held;
    private final Reads reads;
    private final Subscriptions subscriptions = new Subscriptions();
    private final BitSet toldStores = new BitSet();
    private SourceTable sources = SourceTable.NONE;
    private boolean greeted;
    private LongSupplier toldMs;
    private Access.Entry.Granted granted = Access.Entry.Granted.NOTHING;
    private Level toldLevel = Level.APPLIED;
    private Optional<Closing> closing = Optional.empty();

    /** Why the connection is to be closed. */
    record Closing(int code, String text) {}

    Session(SessionSettings settings, Host host, Grid grid, LongSupplier wallMs, SessionMetrics metrics, Ports ports) {
        this.settings = settings;
        this.host = host;
        this.grid = grid;
        this.wallMs = wallMs;
        this.toldMs = wallMs;
        this.metrics = metrics;
        this.subscriber = ports.subscriber();
        this.inFlight = new OpsInFlight(grid, ports.whenDone());
        this.pace = new Pace(settings.frameBytes(), settings.chunkBytes(), wallMs);
        this.outbox = new Outbox(pace::frameBytes, settings.outboxBytesMax(), metrics::overflowed);
        this.held = new HeldChanges(pace, outbox, wallMs);
        this.reads = new Reads(settings.readsMax(), pace, grid, outbox, subscriptions, ports);
    }

    /** Ways back into the session's thread, and its share of that for reads. */
    record Ports(
            Subscriber subscriber, Answers.Address answers, Consumer<OpsInFlight.Frame> whenDone, Turns.Share reads) {}

    boolean isGreeted() {
        return greeted;
    }

    /** When its client has to come in anew; empty: never. */
    Optional<Instant> goodUntil() {
        return granted.until();
    }

    Optional<Closing> closing() {
        return closing;
    }

    /** Whether another frame may be read; past the bound the socket waits, and with it the client. */
    boolean acceptsInput() {
        return !inFlight.isFull(settings.inflightOpsMax())
                && outbox.messageCount() < 1_000
                && outbox.refusals() < settings.inflightOpsMax()
                && !reads.isFull()
                && closing.isEmpty();
    }

    Optional<Payload> poll() {
        if (closing.isEmpty() && outbox.mayGather() && pace.mayGather() && reads.awaitAnswersOfThisNode()) {
            return Optional.empty();
        }
        Optional<Payload> frame = held.poll(subscriptions.told(), acceptsInput());
        reads.readOn();
        // What is read without a question has no answer that would wake the connection.
        return frame.isEmpty() && outbox.messageCount() > 0 ? poll() : frame;
    }

    boolean hasOutrunLink() {
        return held.hasOutrunLink();
    }

    Pace pace() {
        return pace;
    }

    void onProbeAnswered(long number) {
        held.onProbeAnswered(number);
        reads.readOn();
    }

    void onTurnToRead() {
        reads.readOn();
    }

    void onFrame(byte[] frame) {
        try {
            for (Message message : MessageCodec.decodeOfClient(frame, settings.limits())) {
                if (closing.isEmpty()) {
                    onMessage(message);
                }
            }
        } catch (ProtocolException e) {
            fail(e.code(), Objects.requireNonNullElse(e.getMessage(), e.code().name()));
        }
        pace.heard(frame.length);
        reads.readOn();
    }

    private void onMessage(Message message) {
        if (!greeted && !(message instanceof Message.Hello)) {
            fail(ErrorCode.UNEXPECTED, "HELLO comes first");
            return;
        }
        switch (message) {
            case Message.Hello hello -> onHello(hello);
            case Message.Ops ops -> onOps(ops);
            case Message.Subscribe subscribe -> onSubscribe(subscribe);
            case Message.Unsubscribe unsubscribe -> onUnsubscribe(unsubscribe);
            case Message.Fetch fetch -> onQuestion(fetch.subId(), fetch.map(), () -> reads.fetch(fetch));
            case Message.Pick pick -> onQuestion(pick.subId(), pick.map(), () -> reads.pick(pick));
            case Message.Ping ping -> outbox.add(new Message.Pong(ping.id(), toldMs.getAsLong()));
            case Message.Pong pong -> {} // its arrival was what we asked for
            case Message.Unknown unknown -> error(ErrorCode.UNKNOWN_TYPE, "type " + unknown.type());
            case Message.Refused refused -> error(refused.code(), refused.text(), refused.about());
            case Message.Welcome m -> unexpected(m);
            case Message.Store m -> unexpected(m);
            case Message.Ack m -> unexpected(m);
            case Message.Snapshot m -> unexpected(m);
            case Message.Synced m -> unexpected(m);
            case Message.Delta m -> unexpected(m);
            case Message.Digest m -> unexpected(m);
            case Message.Buckets m -> unexpected(m);
            case Message.Error m -> unexpected(m);
            case Message.Frontier m -> unexpected(m);
            case Message.Keys m -> unexpected(m);
            case Message.Cells m -> unexpected(m);
            case Message.Nodes m -> unexpected(m);
            case Message.Lag m -> unexpected(m);
        }
    }

    /** The decoder refuses these before it reads them. */
    private void unexpected(Message message) {
        fail(ErrorCode.UNEXPECTED, message.getClass().getSimpleName() + " is the server's to send");
    }

    private void onHello(Message.Hello hello) {
        if (greeted) {
            fail(ErrorCode.UNEXPECTED, "HELLO comes once");
        } else if (hello.minVersion() > MessageCodec.VERSION || hello.maxVersion() < MessageCodec.VERSION) {
            fail(ErrorCode.VERSION, "this node speaks version " + MessageCodec.VERSION);
        } else if (!Stamp.isWriter(hello.writer())) {
            fail(ErrorCode.MALFORMED, "not a writer id");
        } else {
            toldMs = host.clocks().apply(hello.clockMs());
            switch (settings.access().enter(hello.token())) {
                case Access.Entry.Granted entry -> welcome(entry);
                case Access.Entry.Refused refused -> fail(ErrorCode.UNAUTHENTICATED, refused.why());
                case Access.Entry.Later later -> close(WebSocketFrames.TRY_AGAIN_LATER, later.why());
            }
        }
    }

    private void welcome(Access.Entry.Granted entry) {
        greeted = true;
        granted = entry;
        Level level = host.level().get();
        toldLevel = level;
        outbox.add(new Message.Welcome(
                MessageCodec.VERSION,
                toldMs.getAsLong(),
                host.nodeId(),
                Partitions.COUNT,
                level,
                level,
                settings.limits()));
        outbox.add(new Message.Store(0, host.storeId(), host.incarnation()));
        toldStores.set(0);
        List<String> nodes = host.nodes().get();
        if (!nodes.isEmpty()) {
            outbox.add(new Message.Nodes(nodes));
        }
    }

    /** The cluster has other nodes. Where these reach another level the client greets anew: else it would wait in vain, or settle for less. */
    void onNodes(List<String> nodes) {
        if (greeted && closing.isEmpty()) {
            outbox.add(new Message.Nodes(nodes));
            Level level = host.level().get();
            if (level != toldLevel) {
                close(WebSocketFrames.GOING_AWAY, "writes reach " + level + " now, not " + toldLevel);
            }
        }
    }

    private void onOps(Message.Ops ops) {
        metrics.received(ops.ops().size() + ops.rejections().size());
        Allowed allowed = new Allowed(granted.rights().limits(ops), wallMs.getAsLong());
        long stampMsMax = allowed.nowMs() + settings.limits().clockAheadMsMax();
        inFlight.submit(granted.rights().judge(ops), allowed, stampMsMax).ifPresent(this::onOpsDone);
    }

    void onOpsDone(OpsInFlight.Frame frame) {
        Message.Ack ack = inFlight.done(frame, toldMs.getAsLong());
        metrics.acknowledged(ack, frame.wanted());
        outbox.add(ack);
    }

    private void onSubscribe(Message.Subscribe subscribe) {
        if (subscriptions.areTooMany(subscribe.maps())
                || subscriptions.count() >= settings.limits().subscriptionsMax()
                || subscribe.maps().size() > settings.limits().mapsPerSubscribeMax()) {
            error(ErrorCode.TOO_MANY, "too many subscriptions or maps", subscribe.subId());
            return;
        }
        Optional<String> bad = subscribe.maps().stream()
                .filter(map -> !MapNames.isServed(map, settings.limits()))
                .findFirst();
        if (bad.isPresent() || subscribe.maps().isEmpty() || subscriptions.has(subscribe.subId())) {
            error(
                    bad.isPresent() ? ErrorCode.INVALID_MAP_NAME : ErrorCode.UNEXPECTED,
                    bad.map(map -> "not a map name").orElse("the subscription is empty or its id in use"),
                    subscribe.subId());
            return;
        }
        Optional<String> forbidden = subscribe.maps().stream()
                .filter(map -> !granted.rights().mayRead(map))
                .findFirst();
        if (forbidden.isPresent()) {
            error(ErrorCode.FORBIDDEN, "no right to read " + forbidden.get(), subscribe.subId());
            return;
        }
        Set<String> wanted = MapSet.copyOf(subscribe.maps());
        subscriptions.begin(subscribe.subId(), wanted);
        long tag = reads.begin(subscribe.subId(), wanted, subscribe.positions());
        grid.interest(subscriber, tag, wanted);
    }

    void onInterest(long tag, SourceTable now) {
        onSources(now);
        reads.onInterest(tag);
    }

    void onSources(SourceTable now) {
        BitSet changed = now.differing(sources);
        changed.stream().forEach(partition -> now.of(partition).ifPresent(this::tellStore));
        sources = now;
        reads.onSources(now, changed);
    }

    private void tellStore(Source source) {
        if (!toldStores.get(source.ref())) {
            toldStores.set(source.ref());
            outbox.add(new Message.Store(source.ref(), source.storeId(), source.incarnation()));
        }
    }

    /** A partition cannot be read, and could not for a while. */
    void onLost() {
        close(WebSocketFrames.TRY_AGAIN_LATER, "a partition has no replica that can be read");
    }

    private void onUnsubscribe(Message.Unsubscribe unsubscribe) {
        subscriptions.end(unsubscribe.subId()).ifPresent(unused -> {
            grid.noInterest(subscriber, OptionalLong.of(reads.tag(unsubscribe.subId())), unused);
            reads.end(unsubscribe.subId());
        });
    }

    private void onQuestion(long subId, String map, BooleanSupplier ask) {
        if (!subscriptions.has(subId, map)) {
            error(ErrorCode.UNEXPECTED, "the map is not part of this subscription", subId);
        } else if (!ask.getAsBoolean()) {
            error(ErrorCode.TOO_MANY, "too many FETCHes wait, or it is too deep or for too much", subId);
        }
    }

    void onRead(ReadReply reply) {
        reads.onReply(reply);
    }

    /** Asks again what has had no answer for a whole period. */
    void askAgain() {
        reads.askAgain();
    }

    /** Whether {@link #askAgain} is to be called. */
    boolean awaitsAnswers() {
        return reads.areUnderWay();
    }

    void onChanges(SharedFrame frame) {
        Set<String> maps = subscriptions.told();
        if (maps.containsAll(frame.maps()) && frame.isOf(sources)) {
            outbox.add(frame);
            subscriptions.pass(frame);
        } else {
            for (SharedDelta delta : frame.deltas()) {
                Change change = delta.change();
                if (delta.isOf(sources) && (change.maps().isEmpty() || change.concerns(maps))) {
                    outbox.add(delta);
                    subscriptions.pass(change.partition());
                }
            }
        }
        reads.onChanges(frame.deltas());
    }

    /** The socket takes no more for now. */
    void onSocketFull() {
        outbox.merge();
    }

    void fail(ErrorCode code, String text) {
        error(code, text);
        code.closeCode().ifPresent(closeCode -> close(closeCode, code.name() + ": " + text));
    }

    void close(int code, String text) {
        if (closing.isEmpty()) {
            closing = Optional.of(new Closing(code, text));
            reads.stop();
            outbox.dropDeltas(); // or a busy map would keep the socket from ever getting to the close frame
        }
    }

    private void error(ErrorCode code, String text) {
        error(code, text, OptionalLong.empty());
    }

    private void error(ErrorCode code, String text, long subId) {
        error(code, text, OptionalLong.of(subId));
    }

    private void error(ErrorCode code, String text, OptionalLong about) {
        metrics.error(code);
        outbox.add(new Message.Error(code, text, about));
    }

    /** No message came for a while: asks whether the client is there, and shows it that the node is. */
    void ping() {
        if (greeted) {
            outbox.add(new Message.Ping(0));
        }
    }

    /** The connection is gone. */
    void onGone() {
        reads.stop();
        settings.access().leave(granted);
        if (subscriptions.count() > 0) {
            grid.noInterest(subscriber, OptionalLong.empty(), MapSet.copyOf(subscriptions.maps()));
        }
    }
}
