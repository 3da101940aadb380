package io.topgun.node.cluster;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class LastVoteTest {
    @AutoClose
    private final BareCluster cluster = new BareCluster();

    /** One against two that are lost would leave nobody. */
    @Test
    void shouldKeepTheOthersUpWhenTheirLeaderDiesAsANodeLeaves() throws Exception {
        cluster.start(3);
        cluster.kill(0);
        cluster.leave(2);
        cluster.awaitOnly(1, 2);
    }

    @Test
    void shouldGoWhenNobodyIsLeftWhoNeedsIt() throws Exception {
        cluster.start(2);
        cluster.kill(1);
        cluster.leave(0);
    }
}
