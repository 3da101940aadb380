package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.DefaultPromise;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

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

    @Test
    void shouldLogNothingForAConnectionThatOutlivesThePortsLoop() throws InterruptedException {
        EventExecutor loop = new DefaultEventExecutor();
        EmbeddedChannel port = new EmbeddedChannel();
        port.pipeline().addLast(loop, new ConnectionLimit(1, Long.MAX_VALUE));
        EmbeddedChannel client = new EmbeddedChannel();
        port.pipeline().fireChannelRead(client);
        loop.shutdownGracefully(0, 10, TimeUnit.SECONDS).sync();
        assertFalse(port.config().isAutoRead(), "it is counted");
        Logger logger = (Logger) LoggerFactory.getLogger(DefaultPromise.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            client.close().sync();
        } finally {
            logger.detachAppender(log);
        }
        assertEquals(List.of(), log.list);
    }
}
