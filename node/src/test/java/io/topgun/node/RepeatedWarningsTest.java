package io.topgun.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RepeatedWarningsTest {
    private static final String REMOTING = "org.apache.pekko.remote.artery.Association";
    private static final long HOUR_MS = 3_600_000;

    private final RepeatedWarnings filter = new RepeatedWarnings();

    private boolean isTold(String logger, Level level, String text, long ms) {
        LoggingEvent event = new LoggingEvent();
        event.setLoggerName(logger);
        event.setLevel(level);
        event.setMessage("{} failed");
        event.setArgumentArray(new Object[] {text});
        event.setTimeStamp(ms);
        return filter.decide(event) != FilterReply.DENY;
    }

    private long told(String logger, Level level) {
        return IntStream.range(0, 10)
                .filter(i -> isTold(logger, level, "a", i * 20_000L))
                .count();
    }

    @Test
    void shouldTellAWarningOfRemotingOnceAnHour() {
        assertEquals(1, told(REMOTING, Level.WARN));
        assertTrue(isTold(REMOTING, Level.WARN, "b", 1), "another one");
        assertFalse(isTold(REMOTING, Level.WARN, "a", HOUR_MS - 1));
        assertTrue(isTold(REMOTING, Level.WARN, "a", HOUR_MS));
        assertFalse(isTold(REMOTING, Level.WARN, "a", 2 * HOUR_MS - 1));
    }

    @Test
    void shouldTellWhyAConnectionFailedUnlessTheNodeIsJustAway() {
        String logger = "org.apache.pekko.stream.Materializer";
        String failed =
                "[outbound connection to [pekko://topgun@127.0.0.2:7270], control stream] Upstream failed, cause: ";

        assertTrue(isTold(logger, Level.WARN, failed + "SSLHandshakeException: PKIX path validation", 0));
        assertFalse(isTold(logger, Level.WARN, failed + "SSLHandshakeException: PKIX path validation", 20_000));
        assertFalse(isTold(logger, Level.WARN, failed + "StreamTcpException: Tcp command", 0));
        assertFalse(isTold(logger, Level.WARN, failed + "Association$OutboundStreamStopQuarantinedSignal$:", 0));
    }

    @Test
    void shouldTellAllErrorsAndAllOfOthers() {
        assertEquals(10, told(REMOTING, Level.ERROR));
        assertEquals(10, told("io.topgun.node.Node", Level.WARN));
        assertEquals(10, told("org.apache.pekko.cluster.sbr.SplitBrainResolver", Level.WARN));
    }
}
