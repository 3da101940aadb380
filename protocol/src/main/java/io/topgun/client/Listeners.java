package io.topgun.client;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Who is told which keys of a map have changed, and who waits for it to be synced. */
final class Listeners {
    private static final System.Logger LOG = System.getLogger(Listeners.class.getName());

    private final String map;
    private final List<Consumer<Set<String>>> all = new CopyOnWriteArrayList<>();
    private final Set<CompletableFuture<?>> waits = ConcurrentHashMap.newKeySet();

    Listeners(String map) {
        this.map = map;
    }

    /** Gives what ends it. */
    Runnable add(Consumer<Set<String>> listener) {
        all.add(listener);
        return () -> all.remove(listener);
    }

    /** Takes note of a wait until its future is done, or cancelled. */
    @SuppressWarnings("CollectionUndefinedEquality") // the very future is meant
    <T> CompletableFuture<T> await(CompletableFuture<T> wait) {
        waits.add(wait);
        var unused = wait.whenComplete((done, failure) -> waits.remove(wait));
        return wait;
    }

    /** One that is done may still be listed: the callbacks of the application run before it is dropped. */
    boolean isAwaited() {
        return waits.stream().anyMatch(wait -> !wait.isDone());
    }

    /** Tells all of some keys, whatever one of them throws. */
    void tell(Set<String> keys) {
        for (Consumer<Set<String>> listener : all) {
            try {
                listener.accept(keys);
            } catch (Throwable e) { // Kotlin and Scala throw checked ones undeclared
                LOG.log(Level.ERROR, "A listener of map " + map + " failed", e);
            } finally {
                var unused = Thread.interrupted(); // as one sets it again that has caught it; it is not the next one's
            }
        }
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    void clear() {
        all.clear();
    }
}
