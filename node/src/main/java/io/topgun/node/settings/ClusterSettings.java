package io.topgun.node.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;

/**
 * Settings of the cluster.
 *
 * @param name of the cluster: nodes of another one are not heard
 * @param port 0 takes a free one
 * @param seeds nodes to join, as {@code host:port}; with none the node begins a cluster of its own
 * @param nameTimeout how long a node whose name stands for a new address waits for the others to find it there
 * @param initialSize nodes that must be there before a cluster begins of which none of them remembers anything
 * @param replicas of each partition, where there are as many nodes
 * @param grace how long a node may be away before its replicas are made anew elsewhere
 * @param recoveryTimeout how long a partition that no node here has waits for those that had it
 * @param keepMoved how long a node keeps what it has on disk of a partition that has moved to others
 * @param leaveTimeout how long a node that stops waits for others that do not get on with copying what it has
 */
public record ClusterSettings(
        String name,
        String host,
        int port,
        List<String> seeds,
        Duration nameTimeout,
        int initialSize,
        int replicas,
        Duration grace,
        Duration recoveryTimeout,
        Duration keepMoved,
        Duration leaveTimeout) {
    /** With one a replica could not be moved: the new one would have nobody to read from. */
    private static final int REPLICAS_MIN = 2;

    private static final int REPLICAS_MAX = 9;
    private static final int PORT_MAX = 65_535;

    private static final Duration KEEP_MOVED_MIN = Duration.ofSeconds(1);

    public ClusterSettings {
        seeds = List.copyOf(seeds);
        if (!name.matches("[a-zA-Z0-9][a-zA-Z0-9_-]*")) {
            throw new SettingsException("Invalid setting: topgun.cluster.name is \"" + name
                    + "\", not letters, digits, - and _ behind a letter or digit");
        }
        if (replicas < REPLICAS_MIN || replicas > REPLICAS_MAX) {
            throw new SettingsException("Invalid setting: topgun.cluster.replicas is " + replicas + ", not "
                    + REPLICAS_MIN + " to " + REPLICAS_MAX + ". Fewer nodes have fewer.");
        }
        if (initialSize < 1) {
            throw new SettingsException(
                    "Invalid setting: topgun.cluster.initial-size is " + initialSize + ", not 1 or more");
        }
        if (keepMoved.compareTo(KEEP_MOVED_MIN) < 0) {
            throw new SettingsException("Invalid setting: topgun.cluster.keep-moved is " + keepMoved.toMillis()
                    + " ms, not at least " + KEEP_MOVED_MIN.toMillis() + " ms");
        }
        if (host.contains("_")) { // a node's address is a URI
            throw new SettingsException(
                    "Invalid setting: topgun.cluster.host is " + host + ": take its address, or a name without _");
        }
        seeds.forEach(ClusterSettings::checkSeed);
    }

    private static void checkSeed(String seed) {
        String invalid = "Invalid setting: the node to join is " + seed;
        if (!seed.matches("([^\\s:]+|\\[\\S+]):[0-9]{1,5}")) {
            throw new SettingsException(invalid + ", not HOST:PORT or [IPv6]:PORT");
        }
        int port = Integer.parseInt(seed.substring(seed.lastIndexOf(':') + 1));
        if (port < 1 || port > PORT_MAX) {
            throw new SettingsException(invalid + ": a port is 1 to " + PORT_MAX);
        }
        if (seed.contains("_")) {
            throw new SettingsException(invalid + ": take its address, or a name without _");
        }
    }

    /** Whether this is the first of the seeds, and others find it through a name service. */
    boolean isFirstSeedByName() {
        return isName(host) && seeds.indexOf(host + ":" + port) == 0;
    }

    /** Whether a host is a name that may come to stand for another address. */
    public static boolean isName(String host) {
        return !host.equals("localhost") && !host.matches("[0-9.]+|.*:.*");
    }

    static ClusterSettings of(Config cluster) {
        return new ClusterSettings(
                cluster.getString("name"),
                cluster.getString("host"),
                NodeSettings.port(cluster, "topgun.cluster.port"),
                cluster.getStringList("seeds"),
                cluster.getDuration("name-timeout"),
                cluster.getInt("initial-size"),
                cluster.getInt("replicas"),
                cluster.getDuration("grace"),
                cluster.getDuration("recovery-timeout"),
                cluster.getDuration("keep-moved"),
                cluster.getDuration("leave-timeout"));
    }
}
