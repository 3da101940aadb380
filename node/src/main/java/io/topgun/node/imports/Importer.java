package io.topgun.node.imports;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import io.topgun.protocol.ProtocolException;
import io.topgun.protocol.Rejection;
import io.topgun.protocol.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One run of an import, on one thread: rows into the window, frames out of it, acknowledgements back.
 * Only what is as durable as it can be leaves the window, so a connection that breaks costs sending that again.
 */
final class Importer {
    private static final int FRAME_OPS = 2_000;
    private static final int FRAME_BYTES = 256 << 10;
    /** Below what a node takes of one client before it stops reading. */
    private static final int WINDOW_OPS = 16_000;

    private static final long WINDOW_BYTES = 16 << 20;
    private static final int SEEN_KEYS_MAX = 6_000_000;
    /** Room in a frame beside an operation's key and value. */
    private static final int OP_BYTES = 256;

    private static final long SAVE_EVERY_NANOS = Duration.ofMillis(500).toNanos();
    private static final Duration NO_WAIT = Duration.ZERO;
    private static final Duration TICK = Duration.ofMillis(100);

    private final ImportOptions options;
    private final RowFile file;
    private final RowReader rows;
    private final Path stateFile;
    private final Uplink uplink;
    private final Progress progress;
    private final Duration patience;
    /** The highest that there is now: in a cluster a row that is only persisted may be so on another node, whose loss is not seen here. */
    private Level level;
    /** At which some rows may have been taken for done. */
    private Level lowest;

    private final Window window = new Window(WINDOW_OPS, WINDOW_BYTES);
    private final SeenKeys seen = new SeenKeys(SEEN_KEYS_MAX);
    private final Rejected rejected = new Rejected();
    private final Backoff overload;
    private Message.Welcome welcome;
    private ResumeState state;
    private Stamps stamps;
    private long nextRow;
    private long rowsDone;
    private long savedNanos;
    /** The first row that the node refused: a later run begins with it, to tell of it again. */
    private long refusedRow = Long.MAX_VALUE;

    private boolean exhausted;
    /** What it said when it refused for now. */
    private String why = "";

    /** Whether the time that the stamps begin at is one to rely on. */
    private enum Stamps {
        /** It is that of the greeting, and no row has been answered. */
        NEW,
        /** The node has refused the first rows, or not answered them, maybe for its clock: with a time that is behind they would replace nothing. */
        DOUBTED,
        KEPT,
        /** The node takes rows now, and its time is noted for a new run. */
        REPLACED
    }

    /** How a run ended. */
    sealed interface End {}

    /** All rows are either imported or rejected. */
    record Outcome(long rows, long resumedFrom, Rejected rejected, boolean keysUnchecked, Level level) implements End {
        long imported() {
            return rows - rejected.count();
        }
    }

    /**
     * A new run is to send all rows: with later stamps, or with the same to another node, as nothing tells that it is of the same cluster, or under other limits.
     *
     * @param rowsDone that nodes have taken, or refused for good, in this one
     */
    record Again(Message.Welcome welcome, long rowsDone) implements End {}

    /** A run at the node that has greeted last. */
    Importer(ImportOptions options, RowFile file, Uplink uplink, Progress progress, Start start) throws IOException {
        this.welcome = start.welcome();
        this.options = options;
        this.file = file;
        this.stateFile = start.stateFile();
        this.uplink = uplink;
        this.progress = progress;
        this.patience = start.patience();
        this.overload = start.overload();
        this.rows =
                new RowReader(file.unpacked(), welcome.limits(), options.key().isEmpty());
        Optional<ResumeState> earlier = ResumeState.load(stateFile);
        this.stamps = earlier.isPresent() ? Stamps.KEPT : Stamps.NEW;
        this.state = earlier.orElseGet(() -> newState(welcome.serverMs())).at(welcome.nodeId(), welcome.limits());
        this.level = welcome.highestLevel();
        this.lowest = lower(level, state.level());
        state.save(stateFile);
    }

    private static Level lower(Level one, Level other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private ResumeState newState(long serverMs) {
        return new ResumeState(
                Stamp.time(serverMs, 0),
                uplink.writer(),
                welcome.nodeId(),
                welcome.limits().toString(),
                0,
                Level.REPLICATED);
    }

    /**
     * What a run begins with: the file of its {@link ResumeState}, which need not exist, and the greeting.
     *
     * @param patience for nodes that put all rows off
     * @param overload of all runs, as each node may do that for a while
     */
    record Start(Path stateFile, Message.Welcome welcome, Duration patience, Backoff overload) {
        Start(Path stateFile, Message.Welcome welcome, Duration patience) {
            this(stateFile, welcome, patience, new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5)));
        }

        Start after(Again again) {
            return new Start(stateFile, again.welcome(), patience, overload);
        }
    }

    /**
     * Imports everything.
     *
     * @throws ProtocolException if the node does not take what we send
     * @throws IOException if the file cannot be read or is still being written, or no node answers or takes a row for too long
     */
    End run() throws IOException, InterruptedException {
        long resumedFrom = state.rows();
        while (!exhausted || !window.isEmpty()) {
            Optional<Message.Welcome> again = uplink.isUp() ? Optional.empty() : uplink.tryAgain();
            if (again.isPresent()) {
                welcome = again.get();
                if (!state.at(welcome.nodeId(), welcome.limits()).equals(state)) {
                    return new Again(welcome, rowsDone);
                }
                level = welcome.highestLevel();
                lowest = lower(level, lowest);
                window.unsendAll();
            }
            fill();
            send();
            receive();
            if (stamps == Stamps.NEW && !uplink.isUp()) {
                doubtStamps();
            }
            if (stamps == Stamps.REPLACED) {
                uplink.lose("beginning anew"); // what is still to be answered has the same ids
                return new Again(welcome, rowsDone);
            }
            saveNowAndThen();
            if (overload.hasLasted(patience)) {
                throw new IOException("No row was taken for " + patience.toSeconds() + " s" + why);
            }
            progress.show(nextRow - window.size(), file.read(), note());
        }
        Files.deleteIfExists(stateFile);
        if (file.hasChangedSize()) {
            throw new IOException(options.file() + " was still being written: rows may be missing");
        }
        return new Outcome(nextRow, resumedFrom, rejected, seen.isFull(), lowest);
    }

    private String note() {
        return uplink.isUp() ? overload.isOver() ? "" : "the node is busy" + why : "reconnecting: " + uplink.why();
    }

    private void fill() throws IOException {
        for (int i = 0; i < FRAME_OPS && window.hasRoom() && !exhausted; i++) {
            Optional<RowReader.Row> row = rows.next();
            if (row.isEmpty()) {
                exhausted = true;
            } else {
                take(row.get());
            }
        }
    }

    private void take(RowReader.Row row) {
        long number = nextRow++;
        switch (row) {
            case RowReader.Row.Good good -> {
                try {
                    enqueue(number, options.key().orElseThrow().keyOf(good.value()), good.value());
                } catch (ProtocolException e) {
                    rejected.add(number, e.code().name(), String.valueOf(e.getMessage()));
                }
            }
            case RowReader.Row.Exported exported -> enqueue(number, exported.key(), exported.value());
            case RowReader.Row.Bad bad -> rejected.add(number, bad.code(), bad.text());
        }
    }

    private void enqueue(long number, String key, RowValue value) {
        int bytes = OP_BYTES + 3 * key.length() + value.bytes();
        if (!seen.add(key)) {
            rejected.add(number, "DUPLICATE_KEY", "an earlier row has the key " + key);
        } else if (bytes > rows.limits().frameBytesMax()) {
            rejected.add(number, ErrorCode.VALUE_TOO_LARGE.name(), "more than a frame takes: " + key);
        } else if (number >= state.rows()) {
            window.add(new Op(number, options.map(), key, cell(state.stampOf(number), value)), bytes);
        }
    }

    private static Cell cell(Stamp stamp, RowValue value) {
        return switch (value) {
            case RowValue.Fields fields -> FieldsCell.set(stamp, Life.FOREVER, fields.names(), fields.values());
            case RowValue.Other other -> ValueCell.set(stamp, other.value(), Life.FOREVER);
        };
    }

    private void send() {
        int countMax = Math.min(FRAME_OPS, rows.limits().opsPerFrameMax());
        int bytesMax = Math.min(FRAME_BYTES, rows.limits().frameBytesMax());
        while (uplink.isUp() && overload.isOver() && window.hasUnsent()) {
            uplink.send(new Message.Ops(level, window.take(countMax, bytesMax), List.of()));
        }
    }

    /** Takes all that has come; waits for more only if there is nothing else to do. */
    private void receive() throws IOException, InterruptedException {
        boolean idle = exhausted || !window.hasRoom();
        Optional<Message> message = uplink.receive(idle ? TICK : NO_WAIT);
        while (message.isPresent()) {
            if (message.get() instanceof Message.Ack ack) {
                judgeStamps(ack);
                onAck(ack);
            }
            message = uplink.receive(NO_WAIT);
        }
    }

    private void judgeStamps(Message.Ack ack) throws IOException {
        boolean isTaking = !ack.runs().isEmpty();
        if (stamps == Stamps.NEW && isTaking) {
            stamps = Stamps.KEPT;
        } else if (stamps == Stamps.NEW
                && ack.rejections().stream().anyMatch(it -> it.code() == ErrorCode.NOT_PERSISTED)) {
            doubtStamps();
        } else if (stamps == Stamps.DOUBTED && isTaking) {
            stamps = Stamps.REPLACED;
            newState(ack.serverMs()).save(stateFile);
        }
    }

    private void doubtStamps() throws IOException {
        stamps = Stamps.DOUBTED;
        Files.deleteIfExists(stateFile);
    }

    private void onAck(Message.Ack ack) {
        boolean isDone = ack.level().compareTo(level) >= 0;
        for (Run run : isDone ? ack.runs() : ack.reached()) {
            rowsDone += window.settle(run);
            overload.reset();
        }
        if (!isDone && !ack.runs().isEmpty()) {
            ack.runs().forEach(window::unsend);
            why = ": rows are " + ack.level() + " and not yet " + level;
            overload.start();
        }
        for (Rejection rejection : ack.rejections()) {
            if (rejection.code() == ErrorCode.KIND_MISMATCH && window.unsendAsValue(rejection.opId())) {
                continue;
            }
            Run row = new Run(rejection.opId(), 1);
            if (rejection.code() == ErrorCode.OVERLOADED || rejection.code() == ErrorCode.NOT_PERSISTED) {
                window.unsend(row);
                overload.start();
                why = ": " + rejection.text();
            } else if (window.settle(row) > 0) {
                rowsDone++;
                overload.reset();
                rejected.add(rejection.opId(), rejection.code().name(), rejection.text());
                refusedRow = Math.min(refusedRow, rejection.opId());
            }
        }
    }

    private void saveNowAndThen() throws IOException {
        long now = System.nanoTime();
        long done = Math.max(state.rows(), Math.min(refusedRow, window.firstOpen(nextRow)));
        if (stamps == Stamps.KEPT && now - savedNanos > SAVE_EVERY_NANOS && done > state.rows()) {
            state = state.withRows(done, lowest);
            state.save(stateFile);
            savedNanos = now;
        }
    }
}
