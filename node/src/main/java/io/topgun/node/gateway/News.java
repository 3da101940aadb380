package io.topgun.node.gateway;

import io.topgun.node.hub.SharedDelta;
import io.topgun.node.hub.SharedFrame;
import io.topgun.node.partition.Change;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * What other threads have for a session, in its order, until its event loop comes to it.
 *
 * <p>The hub waits for nobody, and may give a loop more changes than that gets through. Beyond a bound they are let go here, as the {@link
 * Outbox} does for a slow socket: the session is told where each partition broke off, and reads on from there. All else comes because the
 * session has asked for it, or seldom.
 */
final class News {
    private final int framesMax;
    private final int bytesMax;
    private final Runnable onOverflow;
    /**
     * A {@link SharedFrame}, a {@link SharedDelta} from which on changes were let go, or a {@link Task}. Of no common type, so that a frame
     * takes each of thousands who share it a reference and no more.
     */
    private List<Object> waiting = new ArrayList<>(1);
    /** Partitions whose changes were let go behind the last task, which may give one another source. */
    private final BitSet brokenOff = new BitSet(0);

    private int frames;
    private long bytes;
    private boolean hasOverflown;

    /** Anything but changes. */
    interface Task extends Consumer<Session> {}

    /** Of which so many frames of changes may wait, and so many bytes and one more frame. */
    News(int framesMax, int bytesMax, Runnable onOverflow) {
        this.framesMax = framesMax;
        this.bytesMax = bytesMax;
        this.onOverflow = onOverflow;
    }

    /** Gives whether nothing waited before: then the caller sees to it that {@link #tell} is called. */
    synchronized boolean add(Task task) {
        brokenOff.clear();
        waiting.add(task);
        return waiting.size() == 1;
    }

    /** The same of changes. */
    synchronized boolean add(SharedFrame frame) {
        if (!hasOverflown && (frames >= framesMax || bytes > bytesMax)) {
            overflow();
        }
        if (hasOverflown) {
            letGo(frame);
            return false;
        }
        frames++;
        bytes += frame.keptBytes();
        waiting.add(frame);
        return waiting.size() == 1;
    }

    /** Those that wait go, too: the loop would spend its time on them, and then have them read again. */
    private void overflow() {
        hasOverflown = true;
        onOverflow.run();
        List<Object> before = waiting;
        waiting = new ArrayList<>();
        for (Object next : before) {
            if (next instanceof SharedFrame frame) {
                letGo(frame);
            } else {
                add((Task) next);
            }
        }
    }

    private void letGo(SharedFrame frame) {
        for (SharedDelta delta : frame.deltas()) {
            if (!brokenOff.get(delta.change().partition())) {
                brokenOff.set(delta.change().partition());
                waiting.add(delta);
            }
        }
    }

    /** Gives a session all that waits, on its own thread. */
    void tell(Session session) {
        for (Object next : take()) {
            switch (next) {
                case SharedFrame frame -> session.onChanges(frame);
                case SharedDelta first -> session.onChanges(omitted(first));
                default -> ((Task) next).accept(session);
            }
        }
    }

    private synchronized List<Object> take() {
        List<Object> taken = waiting;
        waiting = new ArrayList<>(1);
        brokenOff.clear();
        frames = 0;
        bytes = 0;
        hasOverflown = false;
        return taken;
    }

    /** Of no map, so that the session takes it whichever it reads: those behind it may have been of others. */
    private static SharedFrame omitted(SharedDelta first) {
        Change omitted =
                new Change.Omitted(first.change().partition(), first.change().seq(), Set.of());
        return new SharedFrame(List.of(SharedDelta.of(omitted, first.source())), Set.of(), 1);
    }
}
