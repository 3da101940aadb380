package io.topgun.node;

import ch.qos.logback.classic.Level;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.topgun.node.cluster.Seeds;
import io.topgun.node.commands.BackupCommand;
import io.topgun.node.commands.ClusterCommand;
import io.topgun.node.commands.ExportCommand;
import io.topgun.node.commands.StatusCommand;
import io.topgun.node.imports.ImportCommand;
import io.topgun.node.settings.NodeSettings;
import io.topgun.node.settings.SettingsException;
import io.topgun.persistence.rocksdb.RocksStoreException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.file.Path;
import java.security.Security;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.remote.RemoteTransportException;

/** The command line: {@code start} runs a node, {@code cluster} several, {@code status} and {@code backup} ask one, {@code import} fills a map. */
public final class Main {
    private static final String USAGE = """
            usage: topgun start [--port PORT] [--data DIR] [--config FILE] [--page DIR]
                                [--join HOST:PORT,...] [--host HOST] [--cluster-port PORT]
                   topgun import FILE MAP [--key EXPR] [--url URL]
                   topgun export MAP [--url URL]
                   topgun cluster N [--data DIR] [--port PORT] [--cluster-port PORT] [--config FILE]
                   topgun status [--url URL] [--json]
                   topgun backup [--url URL] [--all]
            """;

    /** What Java makes of each byte beyond ASCII where no locale is set, as under cron: keys that differ in those would be one. */
    private static final String UNDECODED = "\uFFFD";

    private static final String OTHER_LOCALE = " has characters that this locale does not: set LC_ALL=C.UTF-8";

    private Main() {}

    /** Runs a command; exits with 2 if it is not one. */
    public static void main(String[] args) {
        LogWithoutContext.choose();
        if (args.length == 0) {
            refuse(USAGE);
        } else if (Arrays.stream(args).anyMatch(arg -> arg.contains(UNDECODED))) {
            refuse("An argument" + OTHER_LOCALE);
        } else if (System.getProperty("user.dir", "").contains(UNDECODED)) {
            // Java would look for the store in another directory than RocksDB, and take it for damaged.
            refuse("The name of the working directory" + OTHER_LOCALE);
        } else {
            switch (args[0]) {
                case "start" -> start(args);
                case "import" -> System.exit(ImportCommand.run(Arrays.copyOfRange(args, 1, args.length)));
                case "export" -> System.exit(ExportCommand.run(rest(args)));
                case "cluster" -> System.exit(ClusterCommand.run(rest(args)));
                case "status" -> System.exit(StatusCommand.run(rest(args)));
                case "backup" -> System.exit(BackupCommand.run(rest(args)));
                default -> refuse("Unknown command " + args[0] + "\n" + USAGE);
            }
        }
    }

    private static List<String> rest(String[] args) {
        return List.of(args).subList(1, args.length);
    }

    /** Else Java goes on for 30 s with the address that a pod had before its restart, and Pekko for as long again. */
    static void forgetAddressesSoon() {
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }

    /** Logback takes a word that it does not know for DEBUG, at which a node spends its time on its log. */
    private static void checkLogLevels() {
        for (String variable : List.of("TOPGUN_LOG", "TOPGUN_PEKKO_LOG", "TOPGUN_RATIS_LOG")) {
            String level = System.getenv(variable);
            if (level != null && Level.toLevel(level, null) == null) {
                refuse(variable + "=" + level + " is no level: take OFF, ERROR, WARN, INFO, DEBUG or TRACE");
            }
        }
    }

    private static void start(String[] args) {
        checkLogLevels();
        Outlet.install();
        Ending.watchThreads();
        forgetAddressesSoon();
        Map<String, Object> overrides = new HashMap<>();
        Optional<Path> file = Optional.empty();
        for (int i = 1; i < args.length; i += 2) {
            if (i + 1 == args.length) {
                refuse(args[i] + " needs a value\n" + USAGE);
            }
            String value = args[i + 1];
            switch (args[i]) {
                case "--port" -> overrides.put("topgun.http.port", value);
                case "--data" -> overrides.put("topgun.data-dir", value);
                case "--host" -> overrides.put("topgun.http.host", value);
                case "--cluster-port" -> overrides.put("topgun.cluster.port", value);
                case "--join" -> overrides.put("topgun.cluster.seeds", List.of(value.split(",", -1)));
                case "--page" -> overrides.put("topgun.http.page-dir", value);
                case "--config" -> file = Optional.of(Path.of(value));
                default -> refuse("Unknown flag " + args[i] + "\n" + USAGE);
            }
        }
        start(file, overrides);
    }

    /**
     * The host for clients is that for other nodes, too, if the flags speak of a cluster or the node was in one there. Not where the file
     * has another one than the default: that may be of a network that only nodes reach.
     */
    private static NodeSettings settings(Optional<Path> file, Map<String, Object> overrides) {
        if (overrides.get("topgun.http.host") instanceof String host) {
            Config given = NodeSettings.read(file, overrides);
            boolean isOfCluster = overrides.containsKey("topgun.cluster.port")
                    || overrides.containsKey("topgun.cluster.seeds")
                    || Seeds.in(Path.of(given.getString("topgun.data-dir"))).isOfClusterAt(host);
            if (isOfCluster && given.getString("topgun.cluster.host").equals("127.0.0.1")) {
                overrides.put("topgun.cluster.host", host);
            }
        }
        return NodeSettings.load(file, overrides);
    }

    private static void start(Optional<Path> file, Map<String, Object> overrides) {
        PrintStream out = System.out;
        try {
            NodeSettings settings = settings(file, overrides);
            start(settings).whenComplete((started, failure) -> {
                if (failure == null) {
                    String readsOnly = started.whyNoWrites()
                            .map(why -> " for reads only: " + why)
                            .orElse("");
                    out.println("TopGun is ready at "
                            + settings.ownUrl(started.http().getPort()) + readsOnly);
                    String onlyHere = settings.isJoinedOnlyHere()
                            ? " on this machine; for others start it with --host and --cluster-port"
                            : "";
                    out.println(
                            "Nodes join it with --join " + started.membership().address() + onlyHere);
                } else if (!Ending.isExiting()) {
                    refuseFromAnotherThread(whyNotStarted(failure, settings));
                }
            });
        } catch (SettingsException
                | ConfigException
                | IllegalArgumentException
                | ArithmeticException
                | UncheckedIOException e) {
            refuse(String.valueOf(e.getMessage()));
        } catch (RocksStoreException e) {
            String why = e.getCause() == null ? "" : ": " + e.getCause();
            refuseAtOnce("TopGun did not start: " + e.getMessage() + why);
        }
    }

    private static CompletionStage<Node.Started> start(NodeSettings settings) {
        try {
            return Node.start(settings);
        } catch (RemoteTransportException e) {
            refuseAtOnce("Cannot use " + settings.cluster().host() + ":"
                    + settings.cluster().port() + " for the cluster: " + e.getMessage()
                    + ". Choose another port with --cluster-port, or an address of this machine.");
            throw e;
        }
    }

    private static String whyNotStarted(Throwable failure, NodeSettings settings) {
        Throwable cause = failure;
        while (cause.getCause() != null && !(cause instanceof BindException)) {
            cause = cause.getCause();
        }
        return cause instanceof BindException
                ? "Cannot listen on " + settings.httpHost() + ":" + settings.httpPort() + ": " + cause.getMessage()
                        + ". Choose another port with --port, or an address of this machine."
                : "TopGun did not start: " + (cause instanceof SettingsException ? cause.getMessage() : cause);
    }

    /** Nothing is open yet, and an actor system that is stopped while it starts logs errors of its own. */
    private static void refuseAtOnce(String why) {
        if (!Ending.isExiting()) {
            System.err.println(why);
            Runtime.getRuntime().halt(2);
        }
    }

    /** The exit waits for what runs on this one, as an actor. */
    private static void refuseFromAnotherThread(String why) {
        System.err.println(why);
        try {
            Thread.ofPlatform().start(() -> System.exit(2));
        } catch (OutOfMemoryError e) { // that there is none may be just why the start has failed
            Runtime.getRuntime().halt(2);
        }
    }

    private static void refuse(String why) {
        System.err.println(why);
        System.exit(2);
    }
}
