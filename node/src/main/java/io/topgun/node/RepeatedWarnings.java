package io.topgun.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Lets a warning of remoting through once an hour: it has one every 20 seconds for each node that is away, which says the same as the
 * one before and may be all there is to tell of a certificate that does not fit. That a connection was refused or has ended is not told
 * at all: {@code MemberNews} tells of the node.
 */
public final class RepeatedWarnings extends Filter<ILoggingEvent> {
    private static final String REMOTING = "org.apache.pekko.remote.";

    /** Says why a connection failed. Remoting itself does only where four tries fail faster than a TLS handshake can. */
    private static final String CONNECTIONS = "org.apache.pekko.stream.Materializer";

    private static final Pattern NODE_IS_AWAY =
            Pattern.compile("Upstream failed, cause: (StreamTcpException|Association\\$OutboundStreamStop)");
    private static final long HOUR_MS = Duration.ofHours(1).toMillis();
    private static final int REMEMBERED_MAX = 1_000;

    /** When each was told; the oldest first. */
    private final Map<String, Long> toldMs = new LinkedHashMap<>();

    @Override
    public synchronized FilterReply decide(ILoggingEvent event) {
        String logger = event.getLoggerName();
        if (event.getLevel() != Level.WARN || !(logger.startsWith(REMOTING) || logger.equals(CONNECTIONS))) {
            return FilterReply.NEUTRAL;
        }
        String text = event.getFormattedMessage();
        if (NODE_IS_AWAY.matcher(text).find()) {
            return FilterReply.DENY;
        }
        long nowMs = event.getTimeStamp();
        if (Optional.ofNullable(toldMs.get(text))
                .filter(told -> nowMs - told < HOUR_MS)
                .isPresent()) {
            return FilterReply.DENY;
        }
        toldMs.remove(text);
        toldMs.put(text, nowMs);
        if (toldMs.size() > REMEMBERED_MAX) {
            toldMs.remove(toldMs.keySet().iterator().next());
        }
        return FilterReply.NEUTRAL;
    }
}
