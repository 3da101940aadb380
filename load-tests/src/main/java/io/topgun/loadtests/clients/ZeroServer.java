package io.topgun.loadtests.clients;

import io.topgun.loadtests.ProcessUsage;
import io.topgun.loadtests.bench.MissingPeer;
import io.topgun.loadtests.peers.CondaPackages;
import io.topgun.loadtests.peers.Daemon;
import io.topgun.loadtests.peers.NodePackages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Zero with its PostgreSQL: it listens at all addresses, so it and its clients are in a network namespace of their own. */
public record ZeroServer(Daemon daemon, Path program) implements RowServer {
    private static final String[] PROGRAMS = {"nodejs=24.16.0", "postgresql=17.10"};
    private static final Duration START_MAX = Duration.ofMinutes(3);

    /** Starts it with so many rows. */
    public static RowServer start(Path directory, int rows) throws IOException, InterruptedException, MissingPeer {
        if (!"root".equals(System.getProperty("user.name"))) {
            throw new MissingPeer("it takes root, for a network namespace");
        }
        ClientScripts.install();
        Path script = NodePackages.installed("zero", "server.mjs");
        Path program = CondaPackages.install(PROGRAMS).resolve("node");
        Path ready = directory.resolve("ready");
        Daemon daemon = Daemon.start(
                directory,
                Map.of("NODE_ENV", "production"), // else it checks itself all the time
                List.of(
                        "unshare",
                        "--net",
                        "--pid",
                        "--fork",
                        "--kill-child",
                        "sh",
                        "-c",
                        "ip link set lo up && exec \"$0\" \"$@\"",
                        program.toString(),
                        script.toString(),
                        Integer.toString(rows),
                        ready.toString()));
        try {
            daemon.await(ready, START_MAX);
        } catch (IOException e) {
            daemon.close();
            throw new MissingPeer("did not start: " + e.getMessage());
        }
        return new ZeroServer(daemon, program);
    }

    @Override
    public String url() {
        return "http://127.0.0.1:4848";
    }

    @Override
    public List<String> clientCommand() {
        return List.of(
                "env",
                "NODE_ENV=production",
                "nsenter",
                "--target",
                Long.toString(daemon.pid()),
                "--net",
                program.toString());
    }

    @Override
    public ProcessUsage usage() throws IOException {
        return daemon.usage();
    }

    @Override
    public void close() {
        daemon.close();
    }
}
