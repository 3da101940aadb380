package io.topgun.node.gateway;

import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.topgun.crdt.Partitions;
import io.topgun.node.access.Access;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.hub.SharedFrame;
import io.topgun.node.hub.Source;
import io.topgun.node.hub.SourceTable;
import io.topgun.node.hub.Subscriber;
import io.topgun.node.partition.Apply;
import io.topgun.node.partition.Cursor;
import io.topgun.node.partition.PartitionReplica;
import io.topgun.node.partition.ReadReply;
import io.topgun.node.partition.SharedChunk;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import io.topgun.protocol.Message;
import io.topgun.protocol.MessageCodec;
import io.topgun.protocol.Position;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;

/** A session with both its sides in hand: what it asks waits until a test answers it. */
final class SessionPeer {
    static final long STORE = 77;
    static final long INCARNATION = 3;

    static final Source OWN = new Source(new NodeId("own", 1), STORE, INCARNATION, 0, 0);

    // For all, as to make them takes longer than most uses of a session.
    private static final SourceTable ALL_OWN = table(OWN);
    private static final SessionMetrics METRICS = new SessionMetrics(new SimpleMeterRegistry());
    private static final Access ACCESS =
            Access.of(List.of(), ConfigFactory.parseResources("topgun.conf").getConfig("topgun.auth.jwt"), () -> false);

    /** A question to a source that was not answered yet. */
    record Asked(Source source, int partition, PartitionReplica.Command question) {}

    final List<Asked> asked = new ArrayList<>();
    long delayMs;
    final List<Apply> submitted = new ArrayList<>();
    /** The maps of the interest that the hub was told last. */
    Set<String> lastWanted = Set.of();
    /** The maps of which the hub was told that they are read no more. */
    final List<String> unwanted = new ArrayList<>();

    final SessionSettings settings;
    final Session session;
    final ManualLoop loop = new ManualLoop(Integer.MAX_VALUE);
    final Turns.Share share = loop.turns.share(() -> session().onTurnToRead());
    long nowMs = 1_000;
    SourceTable sources = ALL_OWN;
    /** The highest that the cluster reaches. */
    Level level;
    /** What is known of where the logs end. */
    Ends ends = (source, partition, seq) -> false;
    /** What others were told. */
    Recently recent = (source, partition, from) -> Optional.empty();
    /** What is known of a partition without a question. */
    Absent absent = (source, partition, from) -> List.of();
    /** What the hub does with the interest that it is told. */
    LongConsumer told = this::tellInterest;
    /** What the client does with a probe. */
    LongConsumer probed = number -> session().onProbeAnswered(number);

    private final List<Long> unanswered = new ArrayList<>();

    /** Whether the log of a partition ends with a change. */
    @FunctionalInterface
    interface Ends {
        boolean test(Source source, int partition, long seq);
    }

    /** What who read a partition from a cursor was told. */
    @FunctionalInterface
    interface Recently {
        Optional<ReadReply.Chunk> of(Source source, int partition, Cursor from);
    }

    /** What who reads a partition from a cursor is told, if it has nothing of the maps. */
    @FunctionalInterface
    interface Absent {
        List<ReadReply> of(Source source, int partition, Cursor from);
    }

    SessionPeer(int frameBytes, int outboxBytesMax, int readsMax) {
        this(frameBytes, outboxBytesMax, readsMax, Level.REPLICATED);
    }

    SessionPeer(int frameBytes, int outboxBytesMax, int readsMax, Level level) {
        this(frameBytes, outboxBytesMax, readsMax, 100, level);
    }

    /** The chunks of the others are too small for a peek. */
    static SessionPeer peeking(int frameBytes, int outboxBytesMax, int readsMax, int chunkBytes) {
        return new SessionPeer(frameBytes, outboxBytesMax, readsMax, chunkBytes, Level.REPLICATED);
    }

    private SessionPeer(int frameBytes, int outboxBytesMax, int readsMax, int chunkBytes, Level level) {
        this.level = level;
        settings = new SessionSettings(
                Limits.defaults(),
                ACCESS,
                frameBytes,
                chunkBytes,
                outboxBytesMax,
                100,
                readsMax,
                true,
                Duration.ofSeconds(1),
                Duration.ofSeconds(1));
        session = new Session(
                settings,
                new Host("node", STORE, INCARNATION, () -> this.level, List::of, clientMs -> () -> nowMs),
                new HeldGrid(),
                () -> nowMs,
                METRICS,
                new Session.Ports(
                        new Deaf(),
                        new Answers.Address(TestInbox.<ReadReply>create().getRef(), 0),
                        frame -> this.session().onOpsDone(frame),
                        share));
        receive(Message.Hello.of("w", Optional.empty(), 0, "test"));
        pollAll();
    }

    /** Where every partition has the same source. */
    private static SourceTable table(Source source) {
        Map<Integer, Optional<Source>> all = new HashMap<>();
        for (int partition = 0; partition < Partitions.COUNT; partition++) {
            all.put(partition, Optional.of(source));
        }
        return SourceTable.NONE.with(all);
    }

    /** A partition has another source from now on, or none. */
    void switchTo(int partition, Optional<Source> source) {
        sources = sources.with(Map.of(partition, source));
        session.onSources(sources);
    }

    /** So have several, all at once. */
    void switchTo(IntStream partitions, Source source) {
        partitions.forEach(partition -> sources = sources.with(Map.of(partition, Optional.of(source))));
        session.onSources(sources);
    }

    /** The hub tells every change from now on. */
    void tellInterest(long tag) {
        session.onInterest(tag, sources);
    }

    private Session session() {
        return session;
    }

    void receive(Message message) {
        session.onFrame(MessageCodec.encode(message));
    }

    void subscribe(long subId, List<String> maps, Map<Integer, Position> positions) {
        receive(new Message.Subscribe(subId, maps, positions));
    }

    /** Subscribes and brings the subscription to rest. */
    void subscribed(long subId, String map) {
        subscribe(subId, List.of(map), Map.of());
        while (!asked.isEmpty()) {
            session.onRead(empty(asked.removeFirst()));
            pollAll();
        }
    }

    private static ReadReply empty(Asked asked) {
        PartitionReplica.Read read = (PartitionReplica.Read) asked.question();
        return chunk(read, asked.partition(), 0, List.of());
    }

    static ReadReply chunk(PartitionReplica.Read read, int partition, long seq, List<Entry> entries) {
        return new ReadReply.Chunk(read.tag(), partition, Cursor.at(seq), false, entries, 0);
    }

    /** A source on another node. */
    static Source other(long epoch) {
        return new Source(new NodeId("other", 1), 78, 5, 1, epoch);
    }

    /** The link turns out slow, changes fill it, and no probe is answered any more. */
    void fillLink() {
        Pace pace = session.pace();
        unanswered.add(pace.probe());
        drainLink();
        probed = unanswered::add;
        while (pace.takesChanges()) {
            pace.sent(1_000, 1_000);
        }
    }

    /** The probes that the session has sent since are answered, late, and the next ones at once. */
    void drainLink() {
        probeIfDue();
        nowMs += 2_000;
        probed = session::onProbeAnswered;
        unanswered.forEach(probed::accept);
        unanswered.clear();
    }

    private void probeIfDue() {
        if (session.pace().isProbeDue()) {
            probed.accept(session.pace().probe());
        }
    }

    /** The messages of the next frame. */
    List<Message> poll() {
        probeIfDue();
        return Changes.messages(session.poll());
    }

    /** The messages of all frames there are. */
    List<Message> pollAll() {
        List<Message> all = new ArrayList<>();
        for (List<Message> some = poll(); !some.isEmpty(); some = poll()) {
            all.addAll(some);
        }
        return all;
    }

    private final class HeldGrid implements Grid {
        private final AtomicLong bytesInFlight = new AtomicLong();

        @Override
        public AtomicLong bytesInFlight() {
            return bytesInFlight;
        }

        @Override
        public Optional<String> fault() {
            return Optional.empty();
        }

        @Override
        public void submit(int partition, Apply apply) {
            submitted.add(apply);
        }

        @Override
        public void ask(Source source, int partition, PartitionReplica.Command question) {
            asked.add(new Asked(source, partition, question));
        }

        @Override
        public long delayMs(Source source) {
            return delayMs;
        }

        @Override
        public boolean goesOnFrom(Source source, int partition, Position earlier) {
            return earlier.incarnation() < source.incarnation();
        }

        @Override
        public boolean endsWith(Source source, int partition, long seq) {
            return ends.test(source, partition, seq);
        }

        @Override
        public Optional<SharedChunk> recent(Source source, int partition, Set<String> maps, Cursor from) {
            return recent.of(source, partition, from).map(chunk -> new SharedChunk(maps, from, chunk));
        }

        @Override
        public List<ReadReply> known(Source source, int partition, Set<String> maps, Cursor from) {
            return absent.of(source, partition, from);
        }

        @Override
        public void interest(Subscriber subscriber, long tag, Set<String> maps) {
            lastWanted = maps;
            told.accept(tag);
        }

        @Override
        public void noInterest(Subscriber subscriber, OptionalLong tag, Set<String> maps) {
            unwanted.addAll(maps);
        }
    }

    private static final class Deaf implements Subscriber {
        @Override
        public void onChanges(SharedFrame frame) {
            throw new AssertionError("changes are given to the session itself");
        }

        @Override
        public void onInterest(long tag, SourceTable sources) {
            throw new AssertionError("interest is told to the session itself");
        }

        @Override
        public void onSources(SourceTable sources) {
            throw new AssertionError("sources are told to the session itself");
        }

        @Override
        public void onLost() {
            throw new AssertionError("a loss is told to the session itself");
        }
    }
}
