package io.topgun.loadtests.fanout;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** How one writer sends to so many subscribers. */
record FanoutLoad(int subscribers, Pace pace) {

    enum Pace {
        /** A single change, 20 times a second; less often where that would be more than {@value #SINGLES_PER_SECOND_MAX} deliveries. */
        SINGLE("single", 1, 20),
        /** Eight changes at once, 20 times a second. */
        EIGHT("8 per tick", 8, 20),
        /** As fast as all subscribers get them, {@value Group#WINDOW} changes on their way. */
        LOADED("loaded", 1, 0),
        /** A single change, a thousand times a second: far more often than a server gets round its sockets. */
        STREAM("1,000 a second", 1, 1_000);

        /** A quarter of what one thread can write to sockets: beyond it a change would wait for the one before, and the queue be timed. */
        private static final int SINGLES_PER_SECOND_MAX = 20_000;

        private final String title;
        private final int changes;
        private final int perSecond;

        Pace(String title, int changes, int perSecond) {
            this.title = title;
            this.changes = changes;
            this.perSecond = perSecond;
        }

        int changes() {
            return changes;
        }

        /** Publishes for a while at the times that are due, whether or not what came before has arrived. */
        void publish(Broadcaster.Publisher publisher, Group group, long startNanos, Duration time)
                throws IOException, InterruptedException {
            int rate =
                    this == SINGLE ? Math.clamp(SINGLES_PER_SECOND_MAX / group.subscribers(), 1, perSecond) : perSecond;
            long ticks = Math.max(1, time.toMillis() * rate / 1000);
            long giveUpNanos = startNanos + 2 * time.toNanos(); // a server that cannot follow would take minutes
            for (long tick = 0; tick < ticks && (this != STREAM || System.nanoTime() < giveUpNanos); tick++) {
                long due = startNanos + tick * 1_000_000_000 / rate;
                for (long wait = due - System.nanoTime(); wait > 0; wait = due - System.nanoTime()) {
                    LockSupport.parkNanos(wait);
                }
                publisher.publish(group.number(changes, due, group.windowMax()), changes);
            }
        }

        /** Times a second at most; 0: as fast as it goes. */
        int perSecond() {
            return perSecond;
        }
    }

    @Override
    public String toString() {
        return subscribers + " subscribers, " + pace.title;
    }
}
