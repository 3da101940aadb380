package io.topgun.client;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Who is told which keys of a map have changed, and who waits for it to be synced. */
final class Listeners {
    private static final System.Logger LOG = System.getLogger(Listeners.class.getName());

    private final String map;
    private final List<Listener> all = new CopyOnWriteArrayList<>();
    /** The shared future of each. */
    private final Map<CompletableFuture<Void>, CompletableFuture<Void>> waits = new ConcurrentHashMap<>();

    private @Nullable CompletableFuture<Void> watched;

    private static final class Listener {
        final Consumer<Set<String>> told;
        /** A round that has begun still has it. */
        volatile boolean isRemoved;

        Listener(Consumer<Set<String>> told) {
            this.told = told;
        }
    }

    Listeners(String map) {
        this.map = map;
    }

    /** Gives what ends it. */
    Runnable add(Consumer<Set<String>> listener) {
        Listener added = new Listener(listener);
        all.add(added);
        return () -> remove(added);
    }

    private void remove(Listener listener) {
        listener.isRemoved = true;
        all.remove(listener);
    }

    /**
     * A future for one caller that ends as a shared one does, and whose callbacks hold up no other's. Not one that depends on it: that would
     * be kept until then, though it was cancelled. Called by one at a time.
     */
    @SuppressWarnings({"CollectionUndefinedEquality", "ReferenceEquality"}) // the very future is meant
    CompletableFuture<Void> await(CompletableFuture<Void> shared, Executor outside) {
        CompletableFuture<Void> wait = new CompletableFuture<>();
        waits.put(wait, shared);
        var unused = wait.whenComplete((done, failure) -> waits.remove(wait));
        if (shared.isDone()) {
            end(wait, shared, outside);
        } else if (shared != watched) {
            watched = shared;
            unused = shared.whenComplete((done, failure) -> waits.forEach((one, its) -> {
                if (its == shared) {
                    end(one, shared, outside);
                }
            }));
        }
        return wait;
    }

    private static void end(CompletableFuture<Void> wait, CompletableFuture<Void> done, Executor outside) {
        var unused = wait.completeAsync(done::join, outside);
    }

    /** One that is done may still be listed: the callbacks of the application run before it is dropped. */
    boolean isAwaited() {
        return waits.keySet().stream().anyMatch(wait -> !wait.isDone());
    }

    /** Tells all of some keys, whatever one of them throws. Who is gone by its turn is not called. */
    void tell(Set<String> keys) {
        for (Listener listener : all) {
            try {
                if (!listener.isRemoved) {
                    listener.told.accept(keys);
                }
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
        all.forEach(listener -> listener.isRemoved = true);
        all.clear();
    }
}
