package io.topgun.node;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import io.topgun.node.placement.HomesSerializer;

/** Keeps from the log what Pekko says at each start about {@link HomesSerializer}: it is meant so, and nothing for an operator to do. */
public final class OwnSerializerWarning extends Filter<ILoggingEvent> {
    private static final String BEGINNING = "Using serializer [" + HomesSerializer.class.getName() + "]";

    @Override
    public FilterReply decide(ILoggingEvent event) {
        return String.valueOf(event.getFormattedMessage()).startsWith(BEGINNING)
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }
}
