package io.topgun.node.cluster;

import io.topgun.node.files.TextFile;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The nodes to ask for the way into the cluster. The members are kept in a file, with what each has, so that a node finds them again when
 * those it was told of are gone, and knows whom it has to wait for when all were stopped.
 */
public final class Seeds {
    private final Path file;
    /** Apart, as earlier versions take a file with other lines for damaged. */
    private final Path generationFile;

    private long generation;
    private Map<String, Replicas> kept = new TreeMap<>();
    /** The members of a cluster that this node has given way to, and has not joined yet; in the file they are addresses alone. */
    private Set<String> greater = new TreeSet<>();

    private boolean isFinal;

    /**
     * Those in a file, which need not exist.
     *
     * @throws IllegalArgumentException if it is damaged
     */
    public Seeds(Path file) {
        this.file = file;
        this.generationFile = file.resolveSibling(file.getFileName() + "-generation");
        this.generation = generation(generationFile);
        for (String line : TextFile.read(file)) {
            String[] parts = line.split(" ", 2);
            try {
                if (parts.length == 2) {
                    kept.put(parts[0], Replicas.parse(parts[1]));
                } else {
                    greater.add(line);
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        file + " is damaged (" + e.getMessage()
                                + "). Remove it, and start with --join while the others run",
                        e);
            }
        }
    }

    /** Those of the node with this data directory. */
    public static Seeds in(Path dataDir) {
        return new Seeds(dataDir.resolve("members"));
    }

    /** The first where it is not known: then what any other node has kept counts for more. */
    private static long generation(Path file) {
        try {
            String text = String.join("", TextFile.read(file));
            return text.matches("[1-9][0-9]{0,17}") ? Long.parseLong(text) : 1;
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof CharacterCodingException) {
                return 1;
            }
            throw e;
        }
    }

    /** Whether this node has been in a cluster, or has met one. */
    public synchronized boolean knowsOthers() {
        return !kept.isEmpty() || !greater.isEmpty();
    }

    /**
     * Whether other nodes are to reach this one at the host of its clients, and not at 127.0.0.1: a member was there, as this node itself.
     * Or it had others, of which none was at the latter: the host is spelled otherwise now, or has changed.
     */
    public synchronized boolean isOfClusterAt(String host) {
        return knowsOneAt(host) || (kept.size() > 1 && !knowsOneAt("127.0.0.1"));
    }

    private boolean knowsOneAt(String host) {
        return kept.keySet().stream().anyMatch(member -> member.startsWith(host + ":"));
    }

    /** Whether it knows of a node at another {@code host:port}. */
    synchronized boolean knowsOtherThan(String self) {
        return !greater.isEmpty() || kept.keySet().stream().anyMatch(member -> !member.equals(self));
    }

    /** The members of the cluster that this node has given way to, until it has joined one, as {@code host:port}. */
    synchronized List<String> greater(String self) {
        return greater.stream().filter(member -> !member.equals(self)).toList();
    }

    /** The roster, by {@code host:port}. */
    synchronized Roster kept() {
        return new Roster(generation, kept);
    }

    /**
     * The nodes to ask, in their order, as {@code host:port}. Who comes first itself begins a cluster if none of the others answers in
     * time: a node that was not told whom to join, or of all that were told the same the first. Any other asks until one answers, but that
     * one which has been in a cluster does not wait for ever: the others may be gone for good.
     *
     * @param waits how often the others were given the time to come back; the lowest begins first, so that the rest find it
     */
    public synchronized List<String> order(String self, List<String> told, int waits) {
        Set<String> others = new LinkedHashSet<>(told);
        others.addAll(greater.isEmpty() ? kept.keySet() : greater);
        others.remove(self);
        List<String> order = new ArrayList<>();
        long before = others.stream().filter(other -> other.compareTo(self) < 0).count();
        boolean isLate = knowsOthers() && waits > before;
        if (told.isEmpty() || told.getFirst().equals(self) || others.isEmpty() || isLate) {
            order.add(self);
        }
        order.addAll(others);
        return order;
    }

    /**
     * Keeps the members of another cluster, which this node is to join at its next start, whatever it sees until it ends. Who had what
     * stays known: should none of them answer then, partitions that are not here would begin empty.
     */
    public synchronized void keepAtLast(Set<String> members) {
        write(kept, new TreeSet<>(members));
        isFinal = true;
    }

    /**
     * Keeps a roster, by {@code host:port}, unless it is none: a node at a new address still has to ask those that it knew.
     *
     * @param hasJoined whether this node is in a whole cluster with others, and so needs to look for no greater one
     */
    synchronized void keep(Roster roster, boolean hasJoined) {
        if (isFinal || roster.had().isEmpty()) {
            return;
        }
        Set<String> toJoin = hasJoined ? Set.of() : greater;
        if (!roster.had().equals(kept) || !toJoin.equals(greater)) {
            write(new TreeMap<>(roster.had()), toJoin);
        }
        // Second: behind a crash in between, old members must not pass for later ones.
        if (roster.generation() != generation) {
            TextFile.replace(generationFile, List.of(Long.toString(roster.generation())));
            generation = roster.generation();
        }
    }

    private void write(Map<String, Replicas> members, Set<String> toJoin) {
        List<String> lines = new ArrayList<>(toJoin);
        members.forEach((member, replicas) -> lines.add(member + " " + replicas.letters()));
        TextFile.replace(file, lines);
        kept = members;
        greater = toJoin;
    }
}
