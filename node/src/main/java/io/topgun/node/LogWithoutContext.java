package io.topgun.node;

import ch.qos.logback.classic.spi.LogbackServiceProvider;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.helpers.Reporter;
import org.slf4j.spi.MDCAdapter;

/**
 * Logback without a mapped diagnostic context, which no line of the log shows. Pekko's persistence fills one for each message of a replica,
 * only to ask whether it should debug.
 */
public final class LogWithoutContext extends LogbackServiceProvider {
    private final MDCAdapter nothing = new NOPMDCAdapter();

    /** Makes it the log of this process; to be called before anybody asks for a logger. */
    public static void choose() {
        System.setProperty(LoggerFactory.PROVIDER_PROPERTY_KEY, LogWithoutContext.class.getName());
        System.setProperty(Reporter.SLF4J_INTERNAL_VERBOSITY_KEY, "WARN"); // else it tells that it was chosen
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return nothing;
    }
}
