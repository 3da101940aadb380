package io.topgun.loadtests;

import io.topgun.loadtests.peers.Daemon;
import io.topgun.protocol.Level;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Our nodes: one, or several on loopback addresses of their own. */
public final class Cluster implements AutoCloseable {
    private static final Duration START_MAX = Duration.ofMinutes(2);
    private static final int POLL_MS = 200;
    /** Enough that every partition has some. */
    private static final int PROBES = 3_000;

    private final List<NodeProcess> nodes = new ArrayList<>();

    /**
     * Starts so many; returns when all of them are ready and, where there are several, replicas stay and whatever is written reaches two.
     *
     * @param syncs whether one that is alone syncs its journal
     */
    public Cluster(Path directory, int count, boolean syncs, List<String> jvmFlags)
            throws IOException, InterruptedException {
        int port = Daemon.freePort();
        for (int i = 1; i <= count; i++) {
            List<String> flags = count == 1 ? flags(directory, syncs) : flags(directory, i, port);
            nodes.add(NodeProcess.start(directory.resolve("node" + i), jvmFlags, flags));
            nodes.getLast().awaitReady();
        }
        if (count > 1) {
            Settling.await(uris());
            awaitReplicated();
        }
    }

    private static List<String> flags(Path directory, boolean syncs) throws IOException {
        Path config = Files.createDirectories(directory).resolve("node.conf");
        return List.of(
                "--config",
                Files.writeString(config, "topgun.persistence.rocksdb.sync = " + syncs)
                        .toString());
    }

    private static List<String> flags(Path directory, int number, int port) throws IOException {
        String host = "127.0.0." + number;
        Path config = Files.writeString(directory.resolve("node" + number + ".conf"), """
                topgun.http.host = "%s"
                topgun.cluster.host = "%s"
                topgun.cluster.port = %d
                """.formatted(host, host, port));
        List<String> flags = new ArrayList<>(List.of("--config", config.toString()));
        if (number > 1) {
            flags.addAll(List.of("--join", "127.0.0.1:" + port));
        }
        return flags;
    }

    /** Waits until a write to each partition reaches two nodes in time, at whichever it is made. */
    public void awaitReplicated() throws IOException, InterruptedException {
        Rows probes = Rows.of("bench-probes", PROBES);
        long end = System.nanoTime() + START_MAX.toNanos();
        for (URI uri : uris()) {
            while (!takes(uri, probes)) {
                if (System.nanoTime() > end) {
                    throw new IOException("Not every partition is on two nodes after " + START_MAX);
                }
                Thread.sleep(POLL_MS);
            }
        }
    }

    private static boolean takes(URI uri, Rows probes) throws InterruptedException {
        try {
            Filling.write(uri, "prober", Level.REPLICATED, probes.count(), probes::op);
            return true;
        } catch (IOException e) {
            return false; // not all reached two nodes
        }
    }

    /** Addresses of {@code /sync}. */
    public List<URI> uris() throws InterruptedException {
        List<URI> uris = new ArrayList<>();
        for (NodeProcess node : nodes) {
            uris.add(node.awaitReady());
        }
        return uris;
    }

    /** Of all nodes. */
    public ProcessUsage usage() throws IOException {
        ProcessUsage usage = ProcessUsage.NONE;
        for (NodeProcess node : nodes) {
            usage = usage.plus(ProcessUsage.of(node.pid()));
        }
        return usage;
    }

    @Override
    public void close() {
        nodes.forEach(NodeProcess::close);
    }
}
