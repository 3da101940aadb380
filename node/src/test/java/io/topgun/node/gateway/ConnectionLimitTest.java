package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionLimitTest {
    @Test
    void shouldTakeACrowdAtFewLooksAndTheLastHundredthOneByOne() {
        ConnectionLimit limit = new ConnectionLimit(1_000, Long.MAX_VALUE);
        EmbeddedChannel port = new EmbeddedChannel(limit);
        int looks = 0;
        for (; !limit.isNearlyReached(); looks++) {
            IntStream.range(0, limit.accepts().maxMessagesPerRead())
                    .forEach(i -> port.writeInbound(new EmbeddedChannel()));
        }
        assertTrue(looks < 50, looks + " looks");
        assertEquals(991, port.inboundMessages().size());
        assertEquals(1, limit.accepts().maxMessagesPerRead());
    }

    @ParameterizedTest
    @CsvSource({"3, 1000", "20000, 4"})
    void shouldAcceptNoMoreThanIsSetAndNoneThatTheStoreNeedsAFileFor(int max, long filesMax) {
        EmbeddedChannel port = new EmbeddedChannel(new ConnectionLimit(max, filesMax));
        port.writeInbound(new EmbeddedChannel(), new EmbeddedChannel());
        assertTrue(port.config().isAutoRead());
        EmbeddedChannel last = new EmbeddedChannel();
        port.writeInbound(last);
        assertFalse(port.config().isAutoRead());
        var unused = last.close();
        port.runPendingTasks();
        assertTrue(port.config().isAutoRead());
    }
}
