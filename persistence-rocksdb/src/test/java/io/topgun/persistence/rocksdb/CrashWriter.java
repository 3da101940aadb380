package io.topgun.persistence.rocksdb;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** A process that writes to several ids until it is killed, and prints what was confirmed. */
final class CrashWriter {
    static final int IDS = 8;

    private CrashWriter() {}

    /**
     * Takes the directory and the size of a memtable; prints "id number" after each confirmation, "failed" at the first error,
     * and behind the errors of all ids what comes of closing the store.
     */
    public static void main(String[] args) throws InterruptedException, IOException {
        StoreSettings settings =
                TestStore.settings(Path.of(args[0]), RocksPersistence.CONFIG + ".write-buffer = " + args[1]);
        TestStore store = new TestStore(settings, UnaryOperator.identity());
        List<Thread> writers = IntStream.range(0, IDS)
                .mapToObj(n -> Thread.ofPlatform().start(() -> write(store, "p" + n)))
                .toList();
        for (Thread writer : writers) writer.join();
        System.out.println(outcome(store::close));
        System.out.println(outcome(() -> store.texts("p0")));
        System.in.read(); // or its end would give the directory back
    }

    /** Of a task on a thread of its own. */
    private static String outcome(Runnable task) {
        return CompletableFuture.runAsync(task, run -> Thread.ofPlatform().start(run))
                .orTimeout(20, TimeUnit.SECONDS)
                .handle((done, e) -> e != null && e.getCause() instanceof RocksStoreException refused
                        ? refused.reason().name()
                        : String.valueOf(e))
                .join();
    }

    private static void write(TestStore store, String id) {
        StringBuilder line = new StringBuilder();
        for (long n = store.events().highestSequenceNr(id) + 1; ; n++) {
            try {
                TestStore.await(store.append(id, n, id + "-" + n));
                if (n % 50 == 0) TestStore.await(store.deleteTo(id, n - 20));
                if (n % 3 == 0) { // so that a flush may come behind each kind of row
                    TestStore.await(store.save(id, n, "-".repeat(2_000)));
                    TestStore.await(store.deleteSnapshots(id));
                }
            } catch (CompletionException e) {
                System.out.println("failed " + e.getCause());
                return;
            }
            line.setLength(0);
            System.out.println(line.append(id).append(' ').append(n));
        }
    }
}
