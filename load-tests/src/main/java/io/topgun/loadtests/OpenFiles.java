package io.topgun.loadtests;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** How many files this process may have open; each connection is one. */
public final class OpenFiles {
    private static final int UNKNOWN = 1_000;

    private OpenFiles() {}

    /** Connections that this process may have: a node with the same limit takes three quarters of it, and keeps some for probes. */
    public static int connectionsMax() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? (int) Math.min(Integer.MAX_VALUE, unix.getMaxFileDescriptorCount() / 10 * 7)
                : UNKNOWN;
    }
}
