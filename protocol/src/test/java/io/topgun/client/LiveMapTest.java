package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.type.TypeReference;
import io.topgun.crdt.Cell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.ProtocolException;
import java.lang.reflect.Type;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Maps of a client that never connects. */
class LiveMapTest {
    private static final ThreadLocal<String> INHERITABLE = new InheritableThreadLocal<>();

    private final ClientCore client = new ClientCore(ClientSettings.of("http://a"));

    record Point(int x, int y) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    interface Shape {}

    record Circle(int radius) implements Shape {}

    /** A value of an application that does something else when it is written. */
    private record Busy(Runnable meanwhile) {
        @JsonValue
        int value() {
            meanwhile.run();
            return 1;
        }
    }

    private <T> LiveMap<T> map(Type type) {
        return new LiveMap<>(client.replica("m", MapKind.VALUES), type, client);
    }

    private static void write(CompletableFuture<Level> write) {
        assertFalse(write.isCompletedExceptionally());
    }

    private static void assertInvalid(CompletableFuture<Level> write) {
        ExecutionException failure = assertThrows(ExecutionException.class, () -> write.get(10, TimeUnit.SECONDS));
        ProtocolException why = assertInstanceOf(ProtocolException.class, failure.getCause());
        assertEquals(ErrorCode.INVALID_VALUE, why.code());
    }

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void shouldShowAnObjectThatWasSetBeforeAnOlderValueOfItsKeyCame() {
        LiveMap<Point> map = map(Point.class);
        write(map.set("a", new Point(1, 1)));
        map.replica.slice(Partitions.of("a")).merge("a", ValueCell.remove(Stamp.of(1, 0, "w")));
        assertEquals(Optional.of(new Point(1, 1)), map.get("a"));
        write(map.update("a", Map.of("y", 2)));
        assertEquals(Optional.of(new Point(1, 2)), map.get("a"));
    }

    @Test
    void shouldGiveTheOtherEntriesWhenOneIsOfAnotherType() {
        write(map(Object.class).set("odd", "text"));
        LiveMap<Point> points = map(Point.class);
        write(points.set("a", new Point(1, 2)));
        assertEquals(List.of(Map.entry("a", new Point(1, 2))), points.entries().toList());
    }

    /** Or nobody could read the entry by that type any more. */
    @Test
    void shouldRefuseAnUpdateThatItsTypeCannotHold() {
        LiveMap<Point> points = map(Point.class);
        write(map(Object.class).set("value", 1)); // what comes next is a value, too
        for (String key : List.of("fields", "value")) {
            write(points.set(key, new Point(1, 2)));
            assertInvalid(points.update(key, Map.of("x", "east")));
            assertEquals(Optional.of(new Point(1, 2)), points.get(key));
        }
    }

    @Test
    void shouldMendByUpdatesWhatOthersHaveWrittenOfAnotherType() {
        LiveMap<Point> points = map(Point.class);
        write(map(Object.class).set("a", Map.of("x", "east", "y", "south")));
        write(points.update("a", Map.of("x", 1)));
        write(points.update("a", Map.of("y", 2)));
        assertEquals(Optional.of(new Point(1, 2)), points.get("a"));
    }

    @Test
    void shouldThrowWithTheCodeAndTheLineThatHasCaused() {
        write(map(Object.class).set("a", "text"));
        for (Executable call : List.<Executable>of(
                () -> map(Point.class).get("a"),
                () -> client.selection("m", Object.class, Map.of("x", new Object())),
                () -> client.selection("m", Object.class, Map.of("x", 0.5)))) {
            ProtocolException why = assertThrows(ProtocolException.class, call);
            assertTrue(
                    why.toString().startsWith(ProtocolException.class.getName() + ": INVALID_VALUE "), why::toString);
            assertTrue(Stream.of(why.getStackTrace())
                    .anyMatch(line -> line.getClassName().equals(getClass().getName())));
        }
    }

    @Test
    void shouldKeepTheTypesOfWhatIsInAList() {
        LiveMap<List<Shape>> shapes = map(new TypeReference<List<Shape>>() {}.getType());
        write(shapes.set("a", List.of(new Circle(1))));
        assertEquals(Optional.of(List.of(new Circle(1))), shapes.get("a"));
    }

    @Test
    @SuppressWarnings("NullAway") // as a caller may whose compiler does not look
    void shouldRefuseToSetNothing() {
        assertInvalid(map(Object.class).set("a", null));
        assertInvalid(map(new TypeReference<List<Shape>>() {}.getType()).set("a", null));
    }

    @Test
    void shouldRefuseATimeToLiveThatIsTooLong() {
        assertInvalid(map(Object.class).set("a", 1, ChronoUnit.FOREVER.getDuration()));
    }

    @Test
    void shouldSetAnEntryThatLivesAsLongAsItIsUsed() {
        LiveMap<Object> map = map(Object.class);
        write(map.setUntilIdle("a", 1, Duration.ofHours(1)));
        Cell entry = map.replica.visible("a").orElseThrow();
        Life life = Cells.lifeOf(entry);
        assertEquals(Life.of(0, Duration.ofHours(1).toMillis(), life.touchedMs()), life);
        assertEquals(life.touchedMs() + life.idleMs(), life.endMs());
        assertInvalid(map.setUntilIdle("a", 1, Duration.ZERO));
    }

    @Test
    void shouldFailTheFutureWhenAValueCannotBeWritten() {
        LiveMap<Object> map = map(Object.class);
        write(map.set("a", 1));
        write(map.set("a", Map.of("x", 1)));
        Busy broken = new Busy(() -> {
            throw new IllegalStateException("as an application may");
        });
        assertInvalid(map.set("a", broken));
        assertInvalid(map.update("a", Map.of("x", broken)));
    }

    /** As it does of those that the server refuses: who looks at no future would miss them without a trace. */
    @Test
    void shouldTellTheLogOfWritesThatAreRefusedHere() {
        List<String> told = warnings(() -> {
            assertInvalid(map(Object.class).set("a", new Object()));
            assertInvalid(map(Object.class).set("b", 1, Duration.ZERO));
        });
        assertEquals(2, told.size());
        assertTrue(told.getFirst().startsWith("m/a was refused: INVALID_VALUE No serializer"), told::getFirst);
        assertEquals("m/b was refused: INVALID_VALUE No time to live: PT0S", told.getLast());
    }

    @Test
    void shouldTellTheLogOnceOfWhatEveryWriteMeets() {
        LiveMap<Integer> map = map(Integer.class);
        client.close();
        List<String> told = warnings(() -> {
            for (int i = 0; i < 3; i++) {
                assertTrue(map.set("a", i).isCompletedExceptionally());
            }
        });
        assertEquals(List.of("m/a was refused: NOT_PERSISTED The client was closed"), told);
    }

    /** All may be of another type, once an application has changed its own. */
    @Test
    void shouldTellTheLogOnceOfWhatEachReadLeavesOut() {
        LiveMap<Object> map = map(Object.class);
        write(map.set("a", Map.of("x", "east")));
        write(map.set("b", Map.of("x", "west")));
        write(map.set("c", Map.of("x", 1)));
        List<String> told = warnings(() -> {
            for (int i = 0; i < 3; i++) {
                assertEquals(1, map(Point.class).entries().count());
            }
        });
        assertEquals(1, told.size());
        assertTrue(told.getFirst().startsWith("m/"), told::getFirst);
    }

    @Test
    void shouldCallNoListenerWithNothingWhenAllIsOfAnotherType() throws Exception {
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        CompletableFuture<Integer> told = new CompletableFuture<>();
        map(Point.class).subscribe(changes -> sizes.add(changes.size()));
        map(Object.class).subscribe(changes -> told.complete(changes.size()));
        write(map(Object.class).set("a", Map.of("x", "east")));
        assertEquals(1, told.get(10, TimeUnit.SECONDS));
        assertEquals(List.of(), sizes);
    }

    private static List<String> warnings(Runnable writes) {
        List<String> told = new CopyOnWriteArrayList<>();
        Handler handler = new StreamHandler() {
            @Override
            public void publish(LogRecord log) {
                told.add(new SimpleFormatter().formatMessage(log));
            }
        };
        Logger logger = Logger.getLogger(OpenMap.class.getName());
        java.util.logging.Level before = logger.getLevel();
        logger.setLevel(java.util.logging.Level.WARNING);
        logger.addHandler(handler);
        try {
            writes.run();
        } finally {
            logger.removeHandler(handler);
            logger.setLevel(before);
        }
        return told;
    }

    @Test
    void shouldKeepWhatAnotherThreadChangesInAnObjectThatIsAValue() {
        LiveMap<Object> map = map(Object.class);
        write(map.set("a", 1));
        write(map.set("a", Map.of("x", 0, "y", 0)));
        Busy busy = new Busy(() -> {
            if (map.get("a").equals(Optional.of(Map.of("x", 0, "y", 0)))) {
                write(map.update("a", Map.of("y", 1)));
            }
        });
        write(map.update("a", Map.of("x", busy)));
        assertEquals(Optional.of(Map.of("x", 1, "y", 1)), map.get("a"));
    }

    @Test
    void shouldShowInASelectionWhatIsWrittenToTheMapAndTheOtherWayRound() {
        LiveMap<Point> whole = map(Point.class);
        LiveMap<Point> left = new LiveMap<>(client.selection("m", Object.class, Map.of("x", 0)), Point.class, client);
        write(whole.set("a", new Point(0, 1)));
        write(whole.set("b", new Point(5, 1)));
        assertEquals(List.of(Map.entry("a", new Point(0, 1))), left.entries().toList());
        write(left.update("a", Map.of("x", 5)));
        assertEquals(0, left.size());
        assertEquals(Optional.of(new Point(5, 1)), whole.get("a"));
    }

    @Test
    void shouldChangeAnObjectThatIsAValueThoughItIsNotSelected() {
        LiveMap<Object> whole = map(Object.class);
        write(whole.set("a", 1));
        write(whole.set("a", Map.of("x", 0, "y", 0)));
        LiveMap<Object> right =
                new LiveMap<>(client.selection("m", Object.class, Map.of("x", 1)), Object.class, client);
        write(right.update("a", Map.of("x", 1)));
        assertEquals(Optional.of(Map.of("x", 1, "y", 0)), right.get("a"));
    }

    @Test
    void shouldRefuseSelectionsThatThereAreNot() {
        assertRefused(ErrorCode.INVALID_VALUE, "m", Map.of());
        assertRefused(ErrorCode.INVALID_VALUE, "m", Map.of("x", 0.5));
        assertRefused(ErrorCode.INVALID_VALUE, "m", Map.of("x", "x".repeat(1_100)));
        assertRefused(ErrorCode.INVALID_MAP_NAME, "m?", Map.of("x", 0));
        client.replica("votes", MapKind.COUNTERS);
        assertRefused(ErrorCode.KIND_MISMATCH, "votes", Map.of("x", 0));
    }

    private void assertRefused(ErrorCode code, String map, Map<String, ?> fields) {
        ProtocolException why =
                assertThrows(ProtocolException.class, () -> client.selection(map, Object.class, fields));
        assertEquals(code, why.code());
    }

    /** Before JDK 24 it is enough that they wait in {@code synchronized}. */
    @Test
    void shouldSettleWritesWhileVirtualThreadsThatWaitForThemKeepAllProcessors() throws InterruptedException {
        CompletableFuture<Level> write = map(Object.class).set("a", 1);
        long startNanos = System.nanoTime();
        int processors = Runtime.getRuntime().availableProcessors();
        CountDownLatch waiting = new CountDownLatch(processors);
        for (int i = 0; i < processors; i++) {
            Thread.ofVirtual().start(() -> {
                waiting.countDown();
                while (!write.isDone() && System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(20)) {
                    Thread.onSpinWait();
                }
            });
        }
        waiting.await();
        client.close();
        assertThrows(ExecutionException.class, () -> write.get(10, TimeUnit.SECONDS));
    }

    @Test
    void shouldLetWhatHangsOnBeingSyncedWaitForAnotherWhoDoes() throws Exception {
        LiveMap<Object> map = map(Object.class);
        CompletableFuture<Void> first = map.synced();
        CompletableFuture<Void> second = map.synced().thenRun(first::join);
        map.replica.complete();
        second.get(10, TimeUnit.SECONDS);
    }

    @Test
    void shouldNotPassTheInterruptOfAListenerOnToTheNext() throws Exception {
        LiveMap<Object> map = map(Object.class);
        CompletableFuture<Boolean> isInterrupted = new CompletableFuture<>();
        map.subscribe(changes -> Thread.currentThread().interrupt());
        map.subscribe(changes -> isInterrupted.complete(Thread.currentThread().isInterrupted()));
        write(map.set("a", 1));
        assertFalse(isInterrupted.get(10, TimeUnit.SECONDS));
    }

    @Test
    void shouldCallBackWithTheClassLoaderOfWhoConnected() throws Exception {
        ClassLoader own = Thread.currentThread().getContextClassLoader();
        CompletableFuture<Optional<String>> inherited = new CompletableFuture<>();
        CompletableFuture<ClassLoader> loader = new CompletableFuture<>();
        LiveMap<Object> map = map(Object.class);
        map.subscribe(changes -> {
            inherited.complete(Optional.ofNullable(INHERITABLE.get()));
            loader.complete(Thread.currentThread().getContextClassLoader());
        });
        try (URLClassLoader other = new URLClassLoader(new URL[0])) {
            Thread.currentThread().setContextClassLoader(other);
            INHERITABLE.set("of who writes");
            write(map.set("a", 1));
            assertSame(own, loader.get(10, TimeUnit.SECONDS));
            assertEquals(Optional.empty(), inherited.get(10, TimeUnit.SECONDS));
        } finally {
            INHERITABLE.remove();
            Thread.currentThread().setContextClassLoader(own);
        }
    }
}
