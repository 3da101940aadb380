package io.topgun.node.locks;

import io.topgun.node.files.WholeFile;
import io.topgun.protocol.CborReader;
import io.topgun.protocol.CborWriter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;

/** The {@link LockTable} of this node, brought up to date by the log that the voters agree on. */
final class LockMachine extends BaseStateMachine {
    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    private final LongSupplier elapsedNanos;
    private final RaftMemory memory;
    private final Map<String, CompletableFuture<Void>> waiting = new HashMap<>();
    private LockTable table = new LockTable();
    /** The time of the table when the present term began, and when that was, on the clock of this process. */
    private long termMs;

    private long termNanos;
    private long term;
    private LogEntryProto lastVoters = LogEntryProto.getDefaultInstance();
    private volatile boolean isPaused;
    private volatile CompletableFuture<Void> truncation = CompletableFuture.completedFuture(null);
    private final AtomicBoolean hasLogFailed = new AtomicBoolean();
    private volatile Runnable onElected = () -> {};

    /** An answer that does not leave this process. */
    record Answered(LockAnswer answer) implements Message {
        @Override
        public ByteString getContent() {
            return ByteString.EMPTY;
        }
    }

    /** With a clock that nobody sets. */
    LockMachine(LongSupplier elapsedNanos, RaftMemory memory) {
        this.elapsedNanos = elapsedNanos;
        this.memory = memory;
    }

    /** It takes nothing more then, also when there is space again, and cannot be closed. */
    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        if (!hasLogFailed.getAndSet(true)) { // Ratis tells of each entry that comes
            LOG.error("The log of locks cannot be written: this node has no vote until it is started again", cause);
        }
    }

    boolean hasLogFailed() {
        return hasLogFailed.get();
    }

    /** Has something run each time that this node begins to decide, on the thread that applies the log. */
    void whenElected(Runnable task) {
        onElected = task;
    }

    @Override
    public void notifyLeaderReady() {
        onElected.run();
    }

    /** Whether nobody has asked for a lock yet. */
    synchronized boolean isNew() {
        return table.nowMs() == 0;
    }

    /**
     * The time for a request that is to take its place in the log, if this node leads. It goes on from that of the last one before the term:
     * so it is never ahead of what has really passed since another took its own, whatever clocks say, and a lease ends when it is over or
     * later.
     */
    synchronized long nowMs() {
        return Math.max(1, termMs + TimeUnit.NANOSECONDS.toMillis(elapsedNanos.getAsLong() - termNanos));
    }

    /** Called for the first entry of each term, too, before its leader is ready. */
    @Override
    public synchronized void notifyConfigurationChanged(long newTerm, long index, RaftConfigurationProto voters) {
        lastVoters = LogEntryProto.newBuilder()
                .setTerm(newTerm)
                .setIndex(index)
                .setConfigurationEntry(voters)
                .build();
        if (newTerm != term) {
            term = newTerm;
            termMs = table.nowMs();
            termNanos = elapsedNanos.getAsLong();
        }
    }

    /** For the entries that are no requests. */
    @Override
    public void notifyTermIndexUpdated(long ofTerm, long index) {
        memory.noteApplied(TermIndex.valueOf(ofTerm, index));
        super.notifyTermIndexUpdated(ofTerm, index);
    }

    /** Completes when it is this owner's turn, as another one gave up the lock or its place; or when the time is over. */
    synchronized CompletableFuture<Void> whenNext(String owner, long withinMs) {
        CompletableFuture<Void> next = new CompletableFuture<>();
        waiting.put(owner, next);
        // Not what is given out: a stage that somebody completes does not run its action.
        var unused = next.whenComplete((done, failure) -> forget(owner, next));
        return next.completeOnTimeout(null, withinMs, TimeUnit.MILLISECONDS);
    }

    /** How many owners wait to be told of their turn. */
    synchronized int waiting() {
        return waiting.size();
    }

    private synchronized void forget(String owner, CompletableFuture<Void> next) {
        waiting.remove(owner, next);
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto logged = transaction.getLogEntry();
        LockEntry entry =
                LockEntry.read(logged.getStateMachineLogEntry().getLogData().toByteArray());
        TermIndex index = TermIndex.valueOf(logged);
        memory.noteApplied(index);
        LockAnswer answer = apply(entry, index);
        if (answer instanceof LockAnswer.Released) {
            next(entry.request().lock()).ifPresent(next -> next.complete(null));
        }
        return CompletableFuture.completedFuture(new Answered(answer));
    }

    private synchronized LockAnswer apply(LockEntry entry, TermIndex index) {
        updateLastAppliedTermIndex(index);
        return table.apply(entry);
    }

    private synchronized Optional<CompletableFuture<Void>> next(String lock) {
        return table.next(lock).map(waiting::get);
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage) throws IOException {
        super.initialize(server, group, raftStorage);
        storage.init(raftStorage);
        reinitialize();
        // Before it stands, or waits for good for an entry that is gone.
        memory.recoverLog(raftStorage, getLastAppliedTermIndex().getIndex());
    }

    @Override
    public CompletableFuture<Void> truncate(long fromIndex) {
        truncation = memory.truncation();
        return truncation;
    }

    /** To be called when Ratis is through with the entries of a leader: it does not tell that it could not drop those that they replace. */
    void checkTruncation() {
        if (truncation.state() != Future.State.SUCCESS) {
            notifyLogFailed(new IOException("Entries that a leader has replaced are not dropped"), null);
        }
    }

    @Override
    public SimpleStateMachineStorage getStateMachineStorage() {
        return storage;
    }

    /** While a snapshot of another node takes the place of what is here. */
    @Override
    public void pause() {
        isPaused = true;
    }

    @Override
    public LifeCycle.State getLifeCycleState() {
        return isPaused ? LifeCycle.State.PAUSED : LifeCycle.State.RUNNING;
    }

    @Override
    public synchronized void reinitialize() throws IOException {
        SingleFileSnapshotInfo snapshot = storage.loadLatestSnapshot();
        if (snapshot != null) {
            File file = snapshot.getFile().getPath().toFile();
            MD5FileUtil.verifySavedMD5(file, MD5FileUtil.computeMd5ForFile(file));
            table = LockTable.read(new CborReader(Files.readAllBytes(file.toPath())));
            setLastAppliedTermIndex(snapshot.getTermIndex());
        }
        isPaused = false;
    }

    /** Only the thread that applies the log waits for the disk: a leader has to find out that this hangs, and give way. */
    @Override
    public long takeSnapshot() throws IOException {
        CborWriter bytes = new CborWriter();
        LogEntryProto voters;
        TermIndex last;
        synchronized (this) {
            table.write(bytes);
            voters = lastVoters;
            last = getLastAppliedTermIndex();
        }
        memory.keepVoters(voters);
        File file = storage.getSnapshotFile(last.getTerm(), last.getIndex());
        MD5Hash digest = MD5Hash.newInstance(MD5FileUtil.newMD5().digest(bytes.toByteArray()));
        MD5FileUtil.saveMD5File(file, digest); // first: a snapshot without it would not be read
        WholeFile.replace(file.toPath(), bytes.toByteArray());
        storage.updateLatestSnapshot(new SingleFileSnapshotInfo(new FileInfo(file.toPath(), digest), last));
        return last.getIndex();
    }
}
