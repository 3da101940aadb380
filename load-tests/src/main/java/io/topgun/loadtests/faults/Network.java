package io.topgun.loadtests.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The links between the nodes of one network namespace, cut by a packet filter; clients reach all nodes at all times. */
final class Network {
    private static final String TABLE = "topgun";

    /** Of this namespace alone. */
    private static final Path RETRIES = Path.of("/proc/sys/net/ipv4/tcp_retries2");

    private static final Path CONGESTION_CONTROL = Path.of("/proc/sys/net/ipv4/tcp_congestion_control");

    private static final String COUNTS = "topgun_counts";
    private static final Pattern BYTES = Pattern.compile("bytes (\\d+)");
    /** The own port of a connection, and on the next line how many bytes it has sent. */
    private static final Pattern SENT = Pattern.compile("ESTAB.*?:(\\d+) .*\\n.*bytes_sent:(\\d+)");

    private boolean isCut;

    static Optional<String> missing() throws InterruptedException {
        if (!Namespace.isOwn()) {
            return Optional.of("no network namespace of its own: unshare is missing, or not permitted");
        }
        return Tool.succeeds("nft", "list", "ruleset")
                ? Optional.empty()
                : Optional.of("nft is not installed (Debian package nftables)");
    }

    /** Why TCP cannot be told when to give up; empty if it can. */
    static Optional<String> missingSettings() {
        return Files.isWritable(RETRIES) ? Optional.empty() : Optional.of(RETRIES + " cannot be written");
    }

    /** From now on all that one node sends to the other is lost: every connection is used in one direction, and by its opener. */
    void cut(Victim from, Victim to) throws InterruptedException {
        filter(from, to, "drop");
    }

    /** From now on so many per cent of the packets are lost that a node sends to each of the others, and they to it. */
    void impair(Victim node, List<Victim> others, int percent) throws InterruptedException {
        filterSome(node, others, percent, "drop");
    }

    /** From now on so many per cent of these packets end their connection; only their sender is told. */
    void reset(Victim node, List<Victim> others, int percent) throws InterruptedException {
        filterSome(node, others, percent, "reject with tcp reset");
    }

    /** From now on the connection loses all packets on which one node has sent most to the other; gives its own port. */
    String blackHole(Victim from, Victim to) throws IOException, InterruptedException {
        String port = connections(from, to)
                .max(Comparator.comparingLong(connection -> Long.parseLong(connection.group(2))))
                .orElseThrow(() -> new IOException(from + " has no connection to " + to))
                .group(1);
        filter(from, to, "tcp sport " + port + " drop");
        return port;
    }

    /** Whether a node still has its connection from that port to the other. */
    static boolean isConnected(Victim from, String port, Victim to) throws IOException, InterruptedException {
        return connections(from, to).anyMatch(connection -> connection.group(1).equals(port));
    }

    private static Stream<MatchResult> connections(Victim from, Victim to) throws IOException, InterruptedException {
        return SENT.matcher(Tool.output("ss", "-Htni", "src", from.host(), "dst", to.seed()))
                .results();
    }

    /**
     * Has the connections that are opened from now on use the congestion control that every kernel has, where that can be said. BBR takes
     * a narrow link for a policer and keeps to its rate for 48 round trips: with the loopback's packets for a minute behind the healing.
     */
    static void useReno() {
        try {
            if (Namespace.isOwn()) {
                Files.writeString(CONGESTION_CONTROL, "reno");
            }
        } catch (IOException e) {
            System.err.println("TCP keeps this machine's congestion control: " + e);
        }
    }

    /** From now on each of these links carries so many kilobytes a second, and loses the rest. */
    void narrow(Victim node, List<Victim> others, int kilobytes) throws InterruptedException {
        // A packet on the loopback has up to 64 kilobytes, and has to fit.
        filterAround(node, others, "limit rate over " + kilobytes + " kbytes/second burst 64 kbytes drop");
    }

    private void filterSome(Victim node, List<Victim> others, int percent, String verdict) throws InterruptedException {
        filterAround(node, others, "numgen random mod 100 < " + percent + " " + verdict);
    }

    private void filterAround(Victim node, List<Victim> others, String rule) throws InterruptedException {
        for (Victim other : others) {
            filter(node, other, rule);
            filter(other, node, rule);
        }
    }

    private void filter(Victim from, Victim to, String rule) throws InterruptedException {
        add("ip saddr %s ip daddr %s tcp dport %d %s".formatted(from.host(), to.host(), to.clusterPort(), rule));
    }

    /** As {@link #split}, and the others are not even told that the connections which they opened have ended. */
    void unplug(Victim node, List<Victim> others) throws InterruptedException {
        split(List.of(node), others);
        for (Victim other : others) {
            add("ip saddr %s ip daddr %s tcp sport %d drop".formatted(node.host(), other.host(), node.clusterPort()));
        }
    }

    private void add(String rule) throws InterruptedException {
        if (!isCut) {
            isCut = true;
            Tool.run("nft", "add", "table", "ip", TABLE);
            // On arrival: a sender is told at once of what is dropped as it leaves, and of a real loss it is not.
            Tool.run("nft", "add chain ip " + TABLE + " in { type filter hook input priority 0 ; }");
        }
        Tool.run("nft", "add rule ip " + TABLE + " in " + rule);
    }

    /** Cuts a node off meanwhile, and has TCP give its connections up within seconds, not a quarter of an hour. */
    void without(Victim node, List<Victim> others, Victim.Meanwhile meanwhile)
            throws IOException, InterruptedException {
        String retries = setRetries("3");
        split(List.of(node), others);
        meanwhile.run();
        heal();
        setRetries(retries);
    }

    /** Gives how many they were. */
    private static String setRetries(String retries) {
        try {
            String before = Files.readAllLines(RETRIES).getFirst();
            Files.writeString(RETRIES, retries);
            return before;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Cuts every link between the nodes of two sides. */
    void split(List<Victim> side, List<Victim> others) throws InterruptedException {
        for (Victim one : side) {
            for (Victim other : others) {
                cut(one, other);
                cut(other, one);
            }
        }
    }

    /** Bytes between a node and the others, with all headers. */
    record Traffic(long in, long out) {}

    /** Begins to count what a node is sent by the others, and what it sends them. */
    void count(Victim node, List<Victim> others) throws InterruptedException {
        String hosts = others.stream().map(Victim::host).collect(Collectors.joining(", ", "{ ", " }"));
        String ports = Stream.concat(Stream.of(node), others.stream())
                .map(each -> Integer.toString(each.clusterPort()))
                .distinct()
                .collect(Collectors.joining(", ", "{ ", " }"));
        String rule = "add rule ip %s out ip saddr %s ip daddr %s tcp dport %s counter";
        Tool.run("nft", "add", "table", "ip", COUNTS);
        Tool.run("nft", "add chain ip " + COUNTS + " out { type filter hook output priority 0 ; }");
        Tool.run("nft", rule.formatted(COUNTS, hosts, node.host(), ports));
        Tool.run("nft", rule.formatted(COUNTS, node.host(), hosts, ports));
    }

    /** Ends that. */
    Traffic counted() throws IOException, InterruptedException {
        List<Long> bytes = BYTES.matcher(Tool.output("nft", "list", "table", "ip", COUNTS))
                .results()
                .map(counter -> Long.parseLong(counter.group(1)))
                .toList();
        Tool.run("nft", "delete", "table", "ip", COUNTS);
        if (bytes.size() != 2) {
            throw new IOException("nft has counted nothing");
        }
        return new Traffic(bytes.get(0), bytes.get(1));
    }

    void heal() throws InterruptedException {
        if (isCut) {
            isCut = false;
            Tool.run("nft", "delete", "table", "ip", TABLE);
        }
    }
}
