package io.topgun.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.topgun.protocol.Addresses;
import io.topgun.protocol.Limits;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A node's validated configuration.
 *
 * @param config all of it, for Pekko
 * @param httpPort 0 takes a free one
 */
public record NodeSettings(
        Config config,
        Path dataDir,
        double heapUsedMax,
        String httpHost,
        int httpPort,
        int connectionsMax,
        Optional<Path> pageDir,
        List<String> allowedOrigins,
        List<String> tokens,
        ClusterSettings cluster,
        Limits limits) {

    /** A scheme, a host and perhaps a port. */
    private static final Pattern ORIGIN = Pattern.compile("[a-z][a-z0-9+.-]*://[^/*A-Z]+");

    /** An origin with the port that browsers leave out. */
    private static final Pattern DEFAULT_PORT = Pattern.compile("^(http://.*):80$|^(https://.*):443$");

    /** The settings that can have remoting listen somewhere. */
    private static final List<String> CLUSTER_HOSTS = List.of(
            "topgun.cluster.host", "pekko.remote.artery.canonical.hostname", "pekko.remote.artery.bind.hostname");

    /** The times that an operator may want to be endless, and that are given to Pekko's timers, some of them many times over. */
    private static final List<String> TIMERS = List.of(
            "topgun.cluster.name-timeout",
            "topgun.cluster.leave-timeout",
            "topgun.replica.frontier-every",
            "topgun.replica.replication.replicate-timeout",
            "topgun.replica.replication.hand-over-timeout");

    private static final int TOKEN_LENGTH_MIN = 12;
    private static final String SEED_TIMEOUT = "pekko.cluster.seed-node-timeout";

    /**
     * Reads the reference, the operator's file and the command line, each over the one before.
     *
     * @throws SettingsException if a key is unknown or a value invalid
     */
    public static NodeSettings load(Optional<Path> file, Map<String, Object> overrides) {
        try {
            Config reference = reference();
            Config given = file.map(SettingsFile::parse).orElse(ConfigFactory.empty());
            KnownKeys.check(given, reference.resolve());
            Config config = merged(given, overrides);
            KnownKeys.checkTimes(config, reference.resolve());
            TIMERS.forEach(path -> checkADayAtMost(config, path));
            // Not by its path, which cannot be asked for while it may be a substitution.
            boolean isTimed =
                    given.entrySet().stream().anyMatch(one -> one.getKey().equals(SEED_TIMEOUT));
            return of(withTimeToLeave(withTls(isTimed ? config : withPatience(config))));
        } catch (ConfigException | IllegalArgumentException e) {
            throw new SettingsException("Invalid setting: " + e.getMessage());
        }
    }

    /** The same before any of it is judged. */
    public static Config read(Optional<Path> file, Map<String, Object> overrides) {
        return merged(file.map(SettingsFile::parse).orElse(ConfigFactory.empty()), overrides);
    }

    private static Config merged(Config given, Map<String, Object> overrides) {
        return ConfigFactory.parseMap(overrides, "the command line")
                .withFallback(given)
                .withFallback(reference())
                .resolve();
    }

    private static Config reference() {
        return ConfigFactory.parseResources("topgun.conf").withFallback(ConfigFactory.defaultReferenceUnresolved());
    }

    /**
     * The first seed begins a cluster when the others do not answer. They answer to its name, for which a name service may tell them the
     * address of its last run for half a minute. Where they say that they are in no cluster either it does not wait.
     */
    private static Config withPatience(Config config) {
        return ClusterSettings.of(config.getConfig("topgun.cluster")).isFirstSeedByName()
                ? config.withValue(SEED_TIMEOUT, ConfigValueFactory.fromAnyRef("45s"))
                : config;
    }

    /** Pekko ends a phase of the shutdown in its time, and sharding a replica, whatever is still being handed over. */
    private static Config withTimeToLeave(Config config) {
        Duration leaving = config.getDuration("topgun.cluster.leave-timeout").multipliedBy(12);
        Duration handing = config.getDuration("topgun.replica.replication.hand-over-timeout");
        String phases = "pekko.coordinated-shutdown.phases.";
        Duration givingUp = config.getDuration("pekko.cluster.split-brain-resolver.stable-after")
                .plus(config.getDuration("pekko.cluster.failure-detector.acceptable-heartbeat-pause"));
        Config timed = atLeast(leaving.multipliedBy(2), phases + "before-service-unbind.timeout", config);
        timed = atLeast(handing.multipliedBy(2), phases + "cluster-sharding-shutdown-region.timeout", timed);
        timed = atLeast(givingUp.plusSeconds(5), phases + "last-vote.timeout", timed);
        return atLeast(handing.multipliedBy(2), "pekko.cluster.sharding.handoff-timeout", timed);
    }

    /** Pekko's timers take 497 days: a shutdown with a longer phase would end at once, and an actor fail. */
    private static void checkADayAtMost(Config config, String path) {
        if (config.getDuration(path).compareTo(Duration.ofDays(1)) > 0) {
            throw new SettingsException("Invalid setting: " + path + " is more than a day");
        }
    }

    private static Config atLeast(Duration enough, String path, Config config) {
        return config.getDuration(path).compareTo(enough) < 0
                ? config.withValue(path, ConfigValueFactory.fromAnyRef(enough))
                : config;
    }

    /** Pekko has a transport of its own for TLS, which a file of settings cannot choose by another setting. */
    private static Config withTls(Config config) {
        String dir = config.getString("topgun.cluster.tls-dir");
        if (dir.isEmpty()) {
            return config;
        }
        var unused = TlsFiles.read(Path.of(dir)); // now, to tell the operator in one line
        return config.withValue("pekko.remote.artery.transport", ConfigValueFactory.fromAnyRef("tls-tcp"));
    }

    /** Whether clients of other machines reach it, and their nodes do not. */
    public boolean isJoinedOnlyHere() {
        return isLoopback(cluster.host()) && !isLoopback(httpHost);
    }

    /** The configuration of Pekko with another port for the cluster. */
    public Config withClusterPort(int port) {
        return config.withValue("pekko.remote.artery.canonical.port", ConfigValueFactory.fromAnyRef(port));
    }

    private static NodeSettings of(Config config) {
        Config http = config.getConfig("topgun.http");
        String pageDir = http.getString("page-dir");
        NodeSettings settings = new NodeSettings(
                config,
                dataDir(config.getString("topgun.data-dir")),
                heapUsedMax(config),
                http.getString("host"),
                port(http, "topgun.http.port"),
                connectionsMax(http),
                pageDir.isEmpty() ? Optional.empty() : Optional.of(Path.of(pageDir)),
                allowedOrigins(http),
                List.copyOf(config.getStringList("topgun.auth.tokens")),
                ClusterSettings.of(config.getConfig("topgun.cluster")),
                limits(config.getConfig("topgun.limits")));
        settings.refuseOpenDoor();
        settings.checkRoomForAFrame("topgun.replica.inbox-ops-max");
        settings.checkRoomForAFrame("topgun.gateway.submit-ops-max");
        checkPublicUrl(http.getString("public-url"));
        return settings;
    }

    /** As from a variable that is not set: the store would be {@code /store}, beside the volume. */
    private static Path dataDir(String path) {
        if (path.isBlank()) {
            throw new SettingsException("Invalid setting: topgun.data-dir is empty");
        }
        return Path.of(path);
    }

    /** Else it would be refused as often as it is sent. */
    private void checkRoomForAFrame(String bound) {
        if (config.getInt(bound) < limits.opsPerFrameMax()) {
            throw new SettingsException("Invalid setting: " + bound + " is less than topgun.limits.ops-per-frame-max");
        }
    }

    static int port(Config section, String name) {
        int port = section.getInt("port");
        if (port < 0 || port > 65535) {
            throw new SettingsException("Invalid setting: " + name + " is " + port + ", not 0 to 65535");
        }
        return port;
    }

    private static double heapUsedMax(Config config) {
        double max = config.getDouble("topgun.heap-used-max");
        if (!(max > 0 && max <= 1)) {
            throw new SettingsException(
                    "Invalid setting: topgun.heap-used-max is " + max + ", not above 0 and up to 1");
        }
        return max;
    }

    private static List<String> allowedOrigins(Config http) {
        List<String> origins = http.getStringList("allowed-origins");
        origins.stream()
                .filter(origin -> !ORIGIN.matcher(origin).matches())
                .findFirst()
                .ifPresent(origin -> {
                    throw new SettingsException(
                            "Invalid setting: topgun.http.allowed-origins has " + origin
                                    + ", no origin as browsers write it: http://localhost:5173, in small letters, without a path");
                });
        return origins.stream()
                .map(origin -> DEFAULT_PORT.matcher(origin).replaceFirst("$1$2"))
                .toList();
    }

    /** Clients pass over an address that is none, and would not go on at this node. */
    private static void checkPublicUrl(String url) {
        try {
            if (!url.isEmpty()) {
                var unused = Addresses.sync(url.replace('_', '-')); // browsers take such a host, though Java does not
            }
        } catch (IllegalArgumentException e) {
            throw new SettingsException(
                    "Invalid setting: topgun.http.public-url is " + url + ", no address as https://a.example.org");
        }
    }

    private static int connectionsMax(Config http) {
        int max = http.getInt("connections-max");
        if (max < 100) { // the last hundredth is for probes
            throw new SettingsException("Invalid setting: topgun.http.connections-max is " + max + ", not 100 or more");
        }
        return max;
    }

    private void refuseOpenDoor() {
        if (tokens.stream().anyMatch(token -> token.strip().length() < TOKEN_LENGTH_MIN)) {
            throw new SettingsException("Invalid setting: topgun.auth.tokens has one of fewer than " + TOKEN_LENGTH_MIN
                    + " characters, or an empty one");
        }
        if (address(cluster.host()).isAnyLocalAddress()) {
            throw new SettingsException(
                    "Invalid setting: topgun.cluster.host is " + cluster.host()
                            + ", by which no other node can know this one. Set its own address; pekko.remote.artery.bind.hostname says where it listens.");
        }
        boolean isGuarded = config.getBoolean("topgun.cluster.network-is-private")
                || !config.getString("topgun.cluster.tls-dir").isEmpty();
        if (!isGuarded) {
            CLUSTER_HOSTS.forEach(this::refuseUnlessLoopback);
        }
        if (isLoopback(cluster.host()) && cluster.seeds().stream().anyMatch(NodeSettings::isElsewhere)) {
            String loopback = address(cluster.host()).getHostAddress();
            String told = loopback.equals(cluster.host()) ? loopback : cluster.host() + " (here " + loopback + ")";
            throw new SettingsException(
                    "Invalid setting: topgun.cluster.host is " + told + ", where the nodes to join, " + cluster.seeds()
                            + ", cannot reach this one. Set its own address.");
        }
        if (tokens.isEmpty() && !isLoopback(httpHost)) {
            throw new SettingsException(
                    "Refusing to listen on " + httpHost
                            + ", which others can reach, without authentication. Set topgun.auth.tokens, or listen on 127.0.0.1.");
        }
        String publicUrl = config.getString("topgun.http.public-url");
        if (tokens.isEmpty() && !publicUrl.isEmpty()) {
            throw new SettingsException("Refusing topgun.http.public-url " + publicUrl
                    + " without authentication: whoever reaches the proxy reaches all data. Set topgun.auth.tokens.");
        }
    }

    private void refuseUnlessLoopback(String setting) {
        String host = config.getString(setting);
        // Remoting takes <getHostAddress> and <getHostName> for those of the machine.
        if (host.startsWith("<") || !isLoopback(host)) {
            throw new SettingsException("Refusing " + setting + " " + host
                    + ": whoever reaches it could join. Set topgun.cluster.tls-dir, or, where only nodes can reach it,"
                    + " topgun.cluster.network-is-private = true.");
        }
    }

    private static boolean isLoopback(String host) {
        return address(host).isLoopbackAddress();
    }

    /** Whether a node to join is on another machine. Its name may not be known yet: that is no reason to refuse to start. */
    private static boolean isElsewhere(String seed) {
        try {
            return !InetAddress.getByName(seed.substring(0, seed.lastIndexOf(':')))
                    .isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private static InetAddress address(String host) {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            throw new SettingsException("Invalid setting: the host " + host + " has no address");
        }
    }

    private static Limits limits(Config limits) {
        return new Limits(
                frameBytes(limits),
                positive(limits, "ops-per-frame-max"),
                positive(limits, "map-name-bytes-max"),
                positive(limits, "key-bytes-max"),
                bytes(limits, "value-bytes-max"),
                positive(limits, "fields-max"),
                positive(limits, "tags-max"),
                positive(limits, "shares-max"),
                depth(limits),
                positive(limits, "subscriptions-max"),
                positive(limits, "maps-per-subscribe-max"),
                ms(limits, "clock-ahead-max"));
    }

    /** A frame has to hold a client's questions in a repair. An entry may grow to four, and Java clients take no message of over 16 MiB. */
    private static int frameBytes(Config limits) {
        int bytes = bytes(limits, "frame-bytes-max");
        if (bytes < 256 << 10 || bytes > 3 << 20) {
            throw new SettingsException(
                    "Invalid setting: frame-bytes-max is " + bytes + " bytes, not 256 KiB to 3 MiB");
        }
        return bytes;
    }

    /** States are read up to 256 deep, and an object that becomes a value is one deeper than its fields. */
    private static int depth(Config limits) {
        int depth = positive(limits, "depth-max");
        if (depth > 255) {
            throw new SettingsException("Invalid setting: depth-max is " + depth + ", not 1 to 255");
        }
        return depth;
    }

    private static int ms(Config config, String key) {
        Duration duration = config.getDuration(key);
        if (duration.toMillis() < 1 || duration.toMillis() > Integer.MAX_VALUE) {
            throw new SettingsException("Invalid setting: " + key + " is " + duration + ", not 1 ms to 24 days");
        }
        return (int) duration.toMillis();
    }

    /**
     * A size of 1 byte to 1 GiB.
     *
     * @throws SettingsException if it is another
     */
    public static int bytes(Config config, String key) {
        long bytes = config.getBytes(key);
        if (bytes < 1 || bytes > 1 << 30) {
            throw new SettingsException("Invalid setting: " + key + " is " + bytes + " bytes, not 1 byte to 1 GiB");
        }
        return (int) bytes;
    }

    private static int positive(Config config, String key) {
        int value = config.getInt(key);
        if (value < 1) {
            throw new SettingsException("Invalid setting: " + key + " is " + value + ", not 1 or more");
        }
        return value;
    }

    /** The address under which clients reach this node, if it listens on a port; empty if there is none to tell. */
    public String url(int port) {
        String told = config.getString("topgun.http.public-url");
        boolean isWildcard = address(httpHost).isAnyLocalAddress();
        // To the clients of other machines loopback is their own: a proxy is in front of such a node.
        boolean isForOthers = !isLoopback(httpHost) || isLoopback(cluster.host());
        return told.isEmpty() && !isWildcard && isForOthers ? ownUrl(port) : told;
    }

    /** Where this node listens on a port, to those who reach its host. */
    public String ownUrl(int port) {
        boolean isBareIpv6 = httpHost.contains(":") && !httpHost.startsWith("[");
        return "http://" + (isBareIpv6 ? "[" + httpHost + "]" : httpHost) + ":" + port;
    }

    /** A tree of the configuration whose sizes and durations were not looked at yet, by its path below "topgun". */
    public Config section(String name) {
        return config.getConfig("topgun." + name);
    }
}
