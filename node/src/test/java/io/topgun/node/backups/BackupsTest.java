package io.topgun.node.backups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import io.topgun.node.clock.ClockSettings;
import io.topgun.node.clock.NodeClock;
import io.topgun.node.files.FileEvents;
import io.topgun.node.settings.NodeSettings;
import io.topgun.persistence.rocksdb.RocksPersistence;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupsTest {
    @TempDir
    private Path dir;

    private ActorTestKit kit;
    private RocksPersistence store;
    private Backups backups;
    private long freeBytes = 1L << 40;

    private long steadyMs;
    private long stepMs;

    @BeforeEach
    void open() {
        NodeSettings settings = NodeSettings.load(Optional.empty(), Map.of("topgun.data-dir", dir.toString()));
        kit = ActorTestKit.create(
                "test",
                ConfigFactory.parseMap(Map.of("pekko.actor.provider", "local", "pekko.loglevel", "OFF"))
                        .withFallback(settings.config()));
        store = RocksPersistence.get(kit.system());
        backups = backups(store::copyTo);
    }

    private Backups backups(Consumer<Path> copyStore) {
        ClockSettings bounds = new ClockSettings(Duration.ofSeconds(60), Duration.ofSeconds(30));
        NodeClock clock = new NodeClock(bounds, () -> 1_700_000_000_000L + steadyMs + stepMs, () -> steadyMs);
        return new Backups(dir, dir.resolve("store"), copyStore, clock, this::freeAt);
    }

    @AfterEach
    void close() {
        kit.shutdownTestKit();
        kit.system().getWhenTerminated().toCompletableFuture().join();
    }

    private long freeAt(File place) {
        return place.toPath().equals(dir.resolve("backups")) ? freeBytes : 0;
    }

    private Path make() {
        steadyMs += 1_000;
        return assertInstanceOf(Backup.Made.class, backups.make()).dir();
    }

    @Test
    void shouldNameThemInTheirOrderThoughTheClockStepsBack() {
        assertEquals("2023-11-14T22-13-21.000Z", make().getFileName().toString());
        stepMs = -Duration.ofDays(1).toMillis();
        assertEquals("2023-11-14T22-13-22.000Z", make().getFileName().toString());
    }

    /** RocksDB sees to its own files. */
    @Test
    void shouldHaveTheDiskKnowAllOfOneBeforeItIsMade() throws IOException {
        List<String> synced = FileEvents.synced(dir, this::make).stream()
                .map(path -> dir.relativize(path).toString())
                .filter(path -> !path.startsWith("store"))
                .toList();

        String half = "backups/unfinished";
        assertEquals(List.of("", half + "/store/restored", half + "/store", half, "backups"), synced);
    }

    @Test
    void shouldLeaveNothingOfOneThatWasInterrupted() throws IOException {
        Path half = Files.createDirectories(dir.resolve("backups/unfinished/store/db"));
        Files.writeString(half.resolve("000001.sst"), "half");
        Path backup = make();
        assertFalse(Files.exists(dir.resolve("backups/unfinished")));
        assertFalse(Files.exists(backup.resolve("store/db/000001.sst")));
        assertTrue(Files.exists(backup.resolve("store/db/CURRENT")));
    }

    @Test
    void shouldLeaveNothingOfOneThatHasFailed() {
        backups = backups(copy -> {
            store.copyTo(copy);
            throw new UncheckedIOException(new IOException("the disk is on fire"));
        });
        assertInstanceOf(Backup.Failed.class, backups.make());
        assertFalse(Files.exists(dir.resolve("backups/unfinished")));
    }

    @Test
    void shouldRefuseAFourthUntilOneIsTakenAway() throws IOException {
        Files.createDirectories(dir.resolve("backups/lost+found"));
        List<Path> made = List.of(make(), make(), make());
        assertInstanceOf(Backup.Refused.class, backups.make());
        made.forEach(backup -> assertTrue(Files.exists(backup)));
        Files.move(made.getFirst(), dir.resolve("elsewhere"));
        make();
    }

    /** The store may write all of itself anew while the backup keeps what it was. */
    @Test
    void shouldMakeNoneWhereItCouldFillTheDisk() throws IOException {
        freeBytes = 300L << 20;
        make();
        Files.write(dir.resolve("store/large"), new byte[50 << 20]);
        String why = assertInstanceOf(Backup.Refused.class, backups.make()).why();
        assertTrue(why.startsWith("the disk has 300 MiB left"), why);
    }

    @Test
    void shouldMakeOneAtATime() {
        List<Backup> meanwhile = new ArrayList<>();
        backups = backups(copy -> {
            meanwhile.add(backups.make());
            store.copyTo(copy);
            backups.tidy();
        });
        make();
        assertEquals(List.of(new Backup.Refused("a backup is being made")), meanwhile);
    }

    @Test
    void shouldSayWhyThereIsNone() throws IOException {
        close();
        assertEquals(new Backup.Failed("the store is closed"), backups.make());
        Files.delete(dir.resolve("backups"));
        Files.writeString(dir.resolve("backups"), "a file");
        assertTrue(assertInstanceOf(Backup.Failed.class, backups.make()).why().contains("backups"));
    }
}
