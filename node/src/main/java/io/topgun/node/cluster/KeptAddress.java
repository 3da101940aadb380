package io.topgun.node.cluster;

import io.topgun.node.files.TextFile;
import io.topgun.node.settings.ClusterSettings;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the name of a node stood for at its last start, by which it knows of a {@link Move}. */
public final class KeptAddress {
    private static final Logger LOG = LoggerFactory.getLogger(KeptAddress.class);

    private final Path file;
    /** The name, then its addresses; empty for a host that is none, or that only the others can look up. */
    private final List<String> now;

    KeptAddress(Path file, List<String> now) {
        this.file = file;
        this.now = now;
    }

    /** That in a file, which need not exist. Looks the host up. */
    public static KeptAddress of(Path file, String host) {
        return new KeptAddress(file, ClusterSettings.isName(host) ? lookUp(host) : List.of());
    }

    private static List<String> lookUp(String name) {
        try {
            Stream<String> addresses =
                    Arrays.stream(InetAddress.getAllByName(name)).map(InetAddress::getHostAddress);
            return Stream.concat(Stream.of(name), addresses.sorted()).toList();
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    /** Whether the same name stood for other addresses. Under a new name nobody has a connection to it, or would call. */
    boolean hasMoved() {
        List<String> kept = kept();
        return !now.isEmpty() && !kept.isEmpty() && kept.getFirst().equals(now.getFirst()) && !kept.equals(now);
    }

    private List<String> kept() {
        try {
            return TextFile.read(file);
        } catch (UncheckedIOException e) {
            return List.of(); // and is written anew
        }
    }

    /** Notes what it stands for now, if the disk takes it. */
    void keep() {
        try {
            if (!kept().equals(now)) {
                TextFile.replace(file, now);
            }
        } catch (UncheckedIOException e) {
            LOG.warn("The address of this node is not kept for the next start: {}", e.getMessage());
        }
    }
}
