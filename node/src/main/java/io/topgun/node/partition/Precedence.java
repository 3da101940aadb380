package io.topgun.node.partition;

import io.topgun.node.cluster.ReplicaState;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Whether a replica that has no live sibling to read from goes on from what it has, or waits for one that may have something better. */
final class Precedence {
    private static final long NEVER = Long.MIN_VALUE / 2;
    private static final Set<ReplicaState> UNREAD = EnumSet.of(ReplicaState.HANDED_OVER, ReplicaState.STORED);

    private final Patience patience;
    private final Set<ReplicaState> siblings = EnumSet.noneOf(ReplicaState.class);
    /** Whether all that are live are {@link Sibling#isBehind}. */
    private boolean areLiveOnesBehind;
    /** Whether a store that works has a copy which no replica has read. */
    private boolean isUnreadReadable;
    /** Since when only failed stores have one. */
    private long unreadableMs;
    /** Since when the own store takes nothing. */
    private long failedMs = Long.MAX_VALUE;
    /** The live siblings that take writes, or that did so last. */
    private List<Sibling> goneOn = List.of();
    /** Whether they still do. */
    private boolean doGoOn;
    /** When they did last. */
    private long goneOnMs = NEVER;
    /** Whether they are all back without what they had, or one with the same store, which as a rule had nothing: then they wait for this one. */
    private boolean bringNothing;
    /** Who has not told yet what it has may be the one to read from. */
    private boolean areAllKnown;
    /** When there was a live sibling last. */
    private long liveSeenMs = NEVER;
    /** Since when all are known. */
    private long knownMs;
    /** Since when, moreover, none of them has a disk that is still to be read. */
    private long readMs;
    /** Whether the replica was live in this run of its node: else its disk may be older than any. */
    private boolean wasLive;

    Precedence(Patience patience) {
        this.patience = patience;
    }

    /**
     * The siblings are these from now on.
     *
     * @param areAll whether nobody is missing who may be one
     */
    void siblings(List<Sibling> now, boolean areAll, long nowMs) {
        liveSeenMs = siblings.contains(ReplicaState.LIVE) ? nowMs : liveSeenMs;
        noteWhoGoesOn(now, nowMs);
        knownMs = areAllKnown ? knownMs : nowMs;
        readMs = areAllKnown && !siblings.contains(ReplicaState.STORED) ? readMs : nowMs;
        unreadableMs = isAnyUnread() && !isUnreadReadable ? unreadableMs : nowMs;
        areAllKnown = areAll;
        siblings.clear();
        now.forEach(sibling -> siblings.add(sibling.state()));
        areLiveOnesBehind = now.stream().allMatch(it -> it.state() != ReplicaState.LIVE || it.isBehind());
        isUnreadReadable =
                now.stream().anyMatch(it -> UNREAD.contains(it.state()) && it.store() == Sibling.Store.WORKS);
    }

    private boolean isAnyUnread() {
        return !Collections.disjoint(siblings, UNREAD);
    }

    private void noteWhoGoesOn(List<Sibling> now, long nowMs) {
        List<Sibling> going = now.stream()
                .filter(it -> it.state() == ReplicaState.LIVE && it.store() == Sibling.Store.WORKS)
                .toList();
        goneOnMs = doGoOn ? nowMs : goneOnMs;
        doGoOn = !going.isEmpty();
        goneOn = doGoOn ? going : goneOn;
        List<Sibling> empty =
                now.stream().filter(it -> it.state() == ReplicaState.NEW).toList();
        bringNothing = addresses(empty).containsAll(addresses(goneOn))
                || empty.stream().anyMatch(it -> goneOn.stream().anyMatch(was -> was.storeId() == it.storeId()));
    }

    private static List<String> addresses(List<Sibling> siblings) {
        return siblings.stream().map(it -> it.id().address()).toList();
    }

    /** The own store has failed, now or earlier. */
    void failed(long nowMs) {
        failedMs = Math.min(failedMs, nowMs);
    }

    /** The replica is live. */
    void live() {
        wasLive = true;
    }

    /** Whether it is live with what it has. */
    boolean isFirst(Recovered own, long nowMs) {
        if (!areAllKnown) {
            return false;
        }
        if (siblings.contains(ReplicaState.LIVE)) {
            // A failed store takes nothing from anybody, so it would never catch up with one that has less.
            return failedMs <= nowMs && own == Recovered.COPY && wasLive && areLiveOnesBehind;
        }
        return switch (own) {
            case NOTHING, PART -> !mayOthersHaveMore(nowMs);
            case OLD_COPY -> !mayOthersBeNewer(nowMs);
            case COPY -> !mayOthersComeBackWithMore(nowMs);
        };
    }

    /**
     * A failed store lacks what others have taken since. They may be about to be live again, as after a restart, or as their replicas
     * recover anew when their stores fail, too: it waits for as long as they have gone on without it.
     */
    private boolean mayOthersComeBackWithMore(long nowMs) {
        return failedMs < goneOnMs
                && nowMs - liveSeenMs < Math.min(goneOnMs - failedMs, patience.recoveryMs())
                && !bringNothing;
    }

    /** So may one that was live and went before this one had all. A failed store is given no replica to read its copy, if it has none yet. */
    private boolean mayOthersHaveMore(long nowMs) {
        return isUnreadReadable
                || (isAnyUnread() && nowMs - unreadableMs < patience.recoveryMs())
                || siblings.contains(ReplicaState.RETURNING)
                || nowMs - liveSeenMs < patience.recoveryMs();
    }

    /** A newer one is live as soon as it has read its disk, so one that stays {@code RETURNING} is old too. Not every disk gets read. */
    private boolean mayOthersBeNewer(long nowMs) {
        return siblings.contains(ReplicaState.STORED)
                ? !patience.isSpent(nowMs - knownMs, 0)
                : siblings.contains(ReplicaState.RETURNING) && nowMs - readMs < patience.againMs();
    }
}
