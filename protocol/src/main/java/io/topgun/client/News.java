package io.topgun.client;

import io.topgun.crdt.Cell;
import io.topgun.crdt.Life;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/** The keys of a replica that its listeners are to be told of: those under which an application sees something else than before. */
final class News {
    /** Whether an application sees a cell at a time. */
    interface View {
        boolean isVisible(Cell cell, long nowMs);
    }

    private final ClientClock clock;
    private final View view;
    private final Runnable onNews;
    private final Expiries expiries;
    private Set<String> keys = new LinkedHashSet<>();
    private boolean isEnded;

    News(ClientClock clock, View view, Runnable onNews) {
        this.clock = clock;
        this.view = view;
        this.onNews = onNews;
        this.expiries = new Expiries(clock.nowMs());
    }

    /** A key has another cell, or none. */
    void replaced(String key, Optional<Cell> before, Optional<Cell> after) {
        boolean isSame = (before.isPresent() && after.isPresent())
                ? Cells.lookAlike(before.get(), after.get())
                : before.equals(after);
        if (!isSame) {
            // What has ended is told once, by its end; and a tombstone, where nothing was, is nothing to tell.
            boolean shown = expiries.has(key) || isShown(before);
            expiries.set(key, after.map(Cells::lifeOf).orElse(Life.FOREVER).endMs());
            boolean isTouch = isShown(before) && after.isPresent() && Cells.isTouched(before.get(), after.get());
            if ((shown || isShown(after)) && !isTouch) {
                add(key);
            }
        }
    }

    private boolean isShown(Optional<Cell> cell) {
        return cell.isPresent() && view.isVisible(cell.get(), clock.nowMs());
    }

    /** Adds the entries whose time is over. */
    void expire() {
        expiries.take(clock.nowMs()).forEach(this::add);
    }

    private void add(String key) {
        if (!isEnded) {
            keys.add(key);
            onNews.run();
        }
    }

    /** Nobody will take any more. */
    void end() {
        isEnded = true;
    }

    /** Those since the last time. */
    Set<String> take() {
        Set<String> taken = keys;
        keys = new LinkedHashSet<>();
        return taken;
    }
}
