package io.topgun.node.cluster;

import io.topgun.node.files.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster port that a node had last. One that has been in a cluster and is given none takes it again: behind a stop of all, nodes on
 * new ones would not find each other, and each would begin a cluster of its own.
 */
public final class KeptPort {
    private static final Logger LOG = LoggerFactory.getLogger(KeptPort.class);

    private final Path file;

    /** That in a file, which need not exist. */
    public KeptPort(Path file) {
        this.file = file;
    }

    /** The port that it had at a host if that is free, else 0; any that is free if it has noted none. */
    public int ifFree(String host) {
        try (ServerSocket trial = new ServerSocket(kept(), 1, InetAddress.getByName(host))) {
            return trial.getLocalPort();
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            LOG.warn("This node takes another cluster port than in {}: {}", file, e.getMessage());
            return 0;
        }
    }

    private int kept() {
        return TextFile.read(file).stream()
                .mapToInt(Integer::parseInt)
                .findFirst()
                .orElse(0);
    }

    /** Notes the port that it has now, if the disk takes it. */
    public void keep(int port) {
        try {
            TextFile.replace(file, List.of(Integer.toString(port)));
        } catch (UncheckedIOException e) {
            LOG.warn("The cluster port is not kept for the next start: {}", e.getMessage());
        }
    }
}
