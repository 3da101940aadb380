package io.topgun.node.cluster;

/**
 * For how many rounds of probes a lane has carried nothing, and when its connection is to be given up for that. Safe on any thread.
 *
 * <p>One that is only far behind carries something all the time, which {@linkplain Receipt receipts} tell.
 */
final class Stall {
    static final int ROUNDS_MAX = 5;

    /** A node that starts may take 15 s for its first answer. */
    static final int FIRST_ROUNDS_MAX = 10;

    /** Without a stall, until earlier ones are forgotten. */
    static final int SOUND_ROUNDS = 150;

    private static final int DOUBLINGS_MAX = 4;

    /** What a round finds. */
    enum Finding {
        CARRIES,
        /** The last probe is not back, which may lie with the way back. */
        IN_DOUBT,
        DEAD
    }

    private int rounds = ROUNDS_MAX - FIRST_ROUNDS_MAX;
    private int soundRounds;
    /** A lane that is too narrow to bring one parcel in that time would never bring one. */
    private int doublings;

    /** Something has come through, or the lane is not to blame that nothing does. */
    synchronized void end() {
        rounds = 0;
    }

    /** Whether a new connection has not helped, and the lane has not been sound for long since. */
    synchronized boolean isRecurring() {
        return doublings > 1;
    }

    synchronized Finding round() {
        rounds++;
        soundRounds = rounds < ROUNDS_MAX ? soundRounds + 1 : 0;
        if (soundRounds == SOUND_ROUNDS) {
            doublings = 0;
        }
        if (rounds < ROUNDS_MAX << doublings) {
            return rounds > 1 ? Finding.IN_DOUBT : Finding.CARRIES;
        }
        rounds = 0;
        doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
        return Finding.DEAD;
    }
}
