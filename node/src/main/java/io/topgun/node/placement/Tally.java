package io.topgun.node.placement;

import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.ReplicaState;

/**
 * What the nodes that stay have of one partition, counted. A holder is one of those that {@linkplain Holders had it last}; a node is free
 * if it has no slot of the partition, and would take one.
 */
final class Tally {
    private final int partition;
    private final Holders holders;

    /** Nodes with a slot. */
    int running;
    /** Those of them that bring nothing. */
    int empty;
    /** Those of them that are not live, and whose disk hangs. */
    int stuck;
    /** Live ones that lag. */
    int behind;
    /** Free nodes that do not. */
    int better;

    /** Holders. */
    int here;
    /** Those of them that are free. */
    int returned;
    /** Those of these that had handed it over. */
    int parted;

    /** Free nodes with a copy that was not handed over. */
    int unread;
    /** Those of them that were not replaced since. */
    int heirs;
    /** Free nodes with a copy that was. */
    int handedOver;

    boolean isLive;
    /** Whether a holder has yet to read it. */
    boolean isAboutToBe;
    /** The same of one whose disk does not hang. */
    boolean willBeRead;

    Tally(int partition, Holders holders) {
        this.partition = partition;
        this.holders = holders;
    }

    void add(NodeInfo node, boolean isRunning, boolean isFree) {
        ReplicaState state = node.replicas().of(partition);
        boolean hadIt = holders.had(node, partition);
        boolean bringsNothing = isRunning && node.hangs() && !state.isRunning() && state != ReplicaState.STORED;
        running += isRunning ? 1 : 0;
        empty += state == ReplicaState.NEW || bringsNothing ? 1 : 0;
        stuck += isRunning && node.hangs() && state != ReplicaState.LIVE ? 1 : 0;
        behind += state == ReplicaState.LIVE && node.lags() ? 1 : 0;
        better += isFree && !node.lags() ? 1 : 0;
        here += hadIt ? 1 : 0;
        returned += hadIt && isFree ? 1 : 0;
        parted += hadIt && isFree && state == ReplicaState.HANDED_OVER ? 1 : 0;
        unread += isFree && state == ReplicaState.STORED ? 1 : 0;
        heirs += isFree && state == ReplicaState.STORED && !holders.hadNothing(node) ? 1 : 0;
        handedOver += isFree && state == ReplicaState.HANDED_OVER ? 1 : 0;
        isLive |= state == ReplicaState.LIVE;
        isAboutToBe |= hadIt && state == ReplicaState.STORED;
        willBeRead |= hadIt && state == ReplicaState.STORED && !node.hangs();
    }

    /** Whether no slot has anything of it. */
    boolean isEmpty() {
        return running == empty;
    }
}
