package io.topgun.node.backups;

import io.topgun.node.clock.NodeClock;
import io.topgun.node.files.WholeFile;
import io.topgun.persistence.rocksdb.RocksStoreException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The backups below a node's data directory. The node makes them; to take them away is up to the operator, who may still be copying one. */
public final class Backups {
    /** The tables of a backup stay on the disk when the store is done with them: each may come to take as much as the store. */
    private static final int KEPT_MAX = 3;

    /** What is to be left of the disk once the store has written all of itself anew beside the backup: a full disk would end all writing. */
    private static final long SPARE_BYTES = 256L << 20;

    /** Tables that are merged are there twice for a while. */
    private static final long COMPACTION_BYTES_MAX = 1_600L << 20;
    /** Without a colon, which is something else to rsync and docker. */
    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH-mm-ss.SSS'Z'").withZone(ZoneOffset.UTC);

    private static final Logger LOG = LoggerFactory.getLogger(Backups.class);

    private final Path store;
    private final Path dir;
    private final Path unfinished;
    private final Consumer<Path> copyStore;
    private final NodeClock clock;
    private final ToLongFunction<File> freeBytes;
    private final Semaphore turn = new Semaphore(1);

    /**
     * Those of one node.
     *
     * @param copyStore copies the store to a directory that it makes
     * @param clock by which they are named, and so sorted
     * @param freeBytes of the disk that a directory is on: that of the backups may be one of their own
     */
    public Backups(
            Path dataDir, Path store, Consumer<Path> copyStore, NodeClock clock, ToLongFunction<File> freeBytes) {
        this.store = store;
        this.dir = dataDir.toAbsolutePath().resolve("backups"); // not normalized: ".." behind a link leads elsewhere
        this.unfinished = dir.resolve("unfinished");
        this.copyStore = copyStore;
        this.clock = clock;
        this.freeBytes = freeBytes;
    }

    /** Makes one, on a thread that may wait for the disk. */
    public Backup make() {
        Backup backup = tryToMake();
        switch (backup) {
            case Backup.Made made -> LOG.info("A backup is in {}", made.dir());
            case Backup.Refused refused -> LOG.warn("No backup was made: {}", refused.why());
            case Backup.Failed failed -> LOG.error("No backup was made: {}", failed.why());
        }
        return backup;
    }

    private Backup tryToMake() {
        if (!turn.tryAcquire()) {
            return new Backup.Refused("a backup is being made");
        }
        try {
            WholeFile.makeDirectory(dir);
            remove(unfinished); // of one that was interrupted
            Optional<String> whyNot = whyNot();
            return whyNot.isPresent() ? new Backup.Refused(whyNot.get()) : copy();
        } catch (IOException | UncheckedIOException e) {
            return new Backup.Failed(e.toString());
        } catch (RocksStoreException e) {
            Throwable cause = e.getCause();
            return new Backup.Failed(e.getMessage() + (cause == null ? "" : ": " + cause.getMessage()));
        } finally {
            turn.release();
            tidy();
        }
    }

    /** Removes what is left of one that has failed or was interrupted: it would keep all the tables of that time on the disk. */
    public void tidy() {
        if (Files.exists(unfinished) && turn.tryAcquire()) {
            try {
                remove(unfinished);
            } catch (IOException | UncheckedIOException e) {
                LOG.warn("{} is no backup, and could not be removed: {}", unfinished, e.toString());
            } finally {
                turn.release();
            }
        }
    }

    private Optional<String> whyNot() throws IOException {
        try (Stream<Path> kept = Files.list(dir)) {
            // Not lost+found, or what else a file system has at its root.
            if (kept.filter(one -> Files.exists(one.resolve("store"))).count() >= KEPT_MAX) {
                return Optional.of(KEPT_MAX + " backups are in " + dir + ": move one away first");
            }
        }
        long free = freeBytes.applyAsLong(dir.toFile());
        long stored = bytes(store.toFile());
        long needed = stored + Math.min(stored, COMPACTION_BYTES_MAX) + SPARE_BYTES;
        return free < needed
                ? Optional.of("the disk has " + (free >> 20) + " MiB left, of " + (needed >> 20)
                        + " that store and backup may come to need")
                : Optional.empty();
    }

    private Backup copy() throws IOException {
        copyStore.accept(unfinished.resolve("store"));
        WholeFile.sync(unfinished.resolve("store"));
        WholeFile.sync(unfinished);
        Path backup = Files.move(unfinished, dir.resolve(NAME.format(Instant.ofEpochMilli(clock.nowMs()))));
        WholeFile.sync(dir); // or it would be unfinished again behind a power failure, and removed
        return new Backup.Made(backup, bytes(backup.toFile()));
    }

    /** As long as the store runs files may be gone by the time that they are looked at; those take nothing. */
    private static long bytes(File file) {
        File[] inside = file.listFiles();
        return inside == null
                ? file.length()
                : Arrays.stream(inside).mapToLong(Backups::bytes).sum();
    }

    private static void remove(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (Stream<Path> files = Files.walk(tree)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
