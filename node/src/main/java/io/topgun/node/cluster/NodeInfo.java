package io.topgun.node.cluster;

import io.topgun.node.clock.NodeClock;
import java.time.Instant;
import java.util.Objects;

/**
 * What the cluster knows of a node.
 *
 * @param storeId of its store, made with the database
 * @param incarnation of its store, raised at every start
 * @param url under which clients reach it, as {@code http://10.0.0.1:8080}
 * @param isReachable whether this node's failure detector reaches it
 * @param isLeaving whether it hands over: others are to be preferred
 * @param isFull whether its memory has no room for more entries
 * @param fault why it takes no writes or is to be avoided, in words; empty while nothing is wrong
 * @param failedMs since when its store has taken nothing, by its clock, if that has failed; else 0
 * @param hasLockLogFailed whether it cannot read or write its log of locks: a vote that it has, or is offered, is of no use
 */
public record NodeInfo(
        NodeId id,
        long storeId,
        long incarnation,
        String url,
        boolean isReachable,
        boolean isLeaving,
        boolean isFull,
        Memory memory,
        String fault,
        long failedMs,
        boolean hasLockLogFailed,
        Replicas replicas) {

    /** The fault of a node that may not answer for what is on its disk. Nodes know both by their words, also those of another version. */
    public static final String HANGS = "the disk does not answer in time";
    /** That of a node which others are to go around, and which takes writes where nobody else does. */
    public static final String CONGESTED = "the links to the other nodes are too narrow";

    public NodeInfo {
        memory = Objects.requireNonNullElse(memory, Memory.UNKNOWN); // as an earlier version tells it
    }

    /** A node that takes writes and has room. */
    public NodeInfo(
            NodeId id,
            long storeId,
            long incarnation,
            String url,
            boolean isReachable,
            boolean isLeaving,
            Replicas replicas) {
        this(id, storeId, incarnation, url, isReachable, isLeaving, false, Memory.UNKNOWN, "", 0, false, replicas);
    }

    /** Whether something is wrong with its disk or its clock. */
    public boolean isFaulty() {
        return !fault.isEmpty() && !fault.equals(CONGESTED);
    }

    /** Whether it leaves with a disk that takes nothing, as one does whose store has failed. With a wrong clock it keeps up until it goes. */
    boolean leavesWithBadDisk() {
        return isLeaving && isFaulty() && !fault.startsWith(NodeClock.OUT_OF_BOUNDS);
    }

    /** Whether its store takes nothing until it is started again. An earlier version does not tell since when. */
    public boolean hasFailed() {
        return failedMs > 0 || (leavesWithBadDisk() && !hangs());
    }

    /** Whether it was told to stop. One whose store has failed counts as leaving, too, but stays and will want what it has missed. */
    public boolean stops() {
        return isLeaving && !hasFailed();
    }

    /** Whether its store has failed, and that of the other has not, or later. */
    public boolean hasFailedBefore(NodeInfo other) {
        if (failedMs == 0 || other.failedMs == 0) {
            return failedMs > 0;
        }
        return failedMs == other.failedMs ? storeId < other.storeId : failedMs < other.failedMs;
    }

    /** Whether its store was made at this start and is still empty: what was at its address before is lost. */
    public boolean hasNewDisk() {
        return incarnation == 1 && replicas.equals(Replicas.NONE);
    }

    /** Whether what waits for its disk, as a replica that starts, may wait for ever. */
    public boolean hangs() {
        return fault.equals(HANGS);
    }

    /** Whether its disk or its links do not carry what is written: its replicas may be live, but are behind. */
    public boolean lags() {
        return hangs() || fault.equals(CONGESTED);
    }

    boolean keepsUp() {
        return isReachable && !lags();
    }

    /** What its fault means and what that is, as {@code takes no writes: the disk ...}. */
    String trouble() {
        String since = failedMs == 0 ? "" : " (since " + Instant.ofEpochSecond(failedMs / 1_000) + ")";
        return (isFaulty() ? "takes no writes: " : "is avoided: ") + fault + since;
    }

    /** The same with other replicas. */
    public NodeInfo with(Replicas changed) {
        return new NodeInfo(
                id,
                storeId,
                incarnation,
                url,
                isReachable,
                isLeaving,
                isFull,
                memory,
                fault,
                failedMs,
                hasLockLogFailed,
                changed);
    }

    /** The same under another url. */
    NodeInfo with(String changed) {
        return new NodeInfo(
                id,
                storeId,
                incarnation,
                changed,
                isReachable,
                isLeaving,
                isFull,
                memory,
                fault,
                failedMs,
                hasLockLogFailed,
                replicas);
    }

    /** The same with other news of its heap. */
    public NodeInfo with(Memory changed) {
        return new NodeInfo(
                id,
                storeId,
                incarnation,
                url,
                isReachable,
                isLeaving,
                isFull,
                changed,
                fault,
                failedMs,
                hasLockLogFailed,
                replicas);
    }

    /** The same when it hands over. */
    NodeInfo leaving() {
        return new NodeInfo(
                id,
                storeId,
                incarnation,
                url,
                isReachable,
                true,
                isFull,
                memory,
                fault,
                failedMs,
                hasLockLogFailed,
                replicas);
    }

    /** The same where its memory has no room, or has it again. */
    public NodeInfo full(boolean now) {
        return new NodeInfo(
                id,
                storeId,
                incarnation,
                url,
                isReachable,
                isLeaving,
                now,
                memory,
                fault,
                failedMs,
                hasLockLogFailed,
                replicas);
    }

    /** The same with another fault, or none. */
    public NodeInfo fault(String why) {
        return new NodeInfo(
                id,
                storeId,
                incarnation,
                url,
                isReachable,
                isLeaving,
                isFull,
                memory,
                why,
                failedMs,
                hasLockLogFailed,
                replicas);
    }

    /** The same when its store has failed: nobody is to count on it until it is started again. */
    public NodeInfo failed(long atMs) {
        return new NodeInfo(
                id,
                storeId,
                incarnation,
                url,
                isReachable,
                true,
                isFull,
                memory,
                fault,
                atMs,
                hasLockLogFailed,
                replicas);
    }

    /** The same where its log of locks has failed, or could be opened after all. */
    public NodeInfo lockLogFailed(boolean now) {
        return new NodeInfo(
                id, storeId, incarnation, url, isReachable, isLeaving, isFull, memory, fault, failedMs, now, replicas);
    }

    NodeInfo reachable(boolean now) {
        return new NodeInfo(
                id,
                storeId,
                incarnation,
                url,
                now,
                isLeaving,
                isFull,
                memory,
                fault,
                failedMs,
                hasLockLogFailed,
                replicas);
    }
}
