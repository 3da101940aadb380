package io.topgun.node.locks;

import io.topgun.node.files.WholeFile;
import io.topgun.protocol.CborReader;
import io.topgun.protocol.CborWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * A group as a node knows it.
 *
 * @param id greater than those of groups founded before, as far as clocks agree
 * @param founders who voted at first, by their stores; all have to begin with the same
 * @param isNoted whether this node has been told, or tells, that all had come: the group may have decided something from then on
 * @param hasDecided whether it has decided something that this node knows
 */
record Standing(UUID id, Set<Long> founders, boolean isNoted, boolean hasDecided) {
    /** One order for all: where two invite each other at once, only one gives way. */
    private static final Comparator<Standing> PRECEDENCE =
            Comparator.comparingInt(Standing::progress).reversed().thenComparing(Standing::id);

    private static final String FOUNDERS = "founders";
    private static final String NOTED = "noted";
    private static final String DECIDED = "decided";

    static Standing found(Set<Long> founders) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        long time = System.currentTimeMillis() << 16 | random.nextInt(1 << 16);
        return new Standing(new UUID(time, random.nextLong()), founders, false, false);
    }

    /** Whether this one goes on where there are two: the one that has come further does, or else the older one. */
    boolean isBefore(Standing other) {
        return PRECEDENCE.compare(this, other) < 0;
    }

    private int progress() {
        return hasDecided ? 2 : isNoted ? 1 : 0;
    }

    Standing noted() {
        return new Standing(id, founders, true, hasDecided);
    }

    Standing decided() {
        return new Standing(id, founders, true, true);
    }

    /** Where a node keeps what is the group's. */
    Path in(Path dir) {
        return dir.resolve(id.toString());
    }

    /** Remembers it, for as long as the disk does. */
    void keep(Path dir) throws IOException {
        Path own = Files.createDirectories(in(dir));
        CborWriter out = new CborWriter();
        out.array(founders.size());
        founders.forEach(out::integer);
        WholeFile.replace(own.resolve(FOUNDERS), out.toByteArray());
    }

    boolean isKept(Path dir) {
        return Files.exists(in(dir).resolve(FOUNDERS));
    }

    /** Remembers how far it has come: a node without a vote has no log that would tell. */
    void note(Path dir) throws IOException {
        Path note = in(dir).resolve(hasDecided ? DECIDED : NOTED);
        if (progress() > 0 && !Files.exists(note)) {
            WholeFile.replace(note, new byte[0]);
        }
    }

    /** With what was noted of it. */
    Standing asNotedIn(Path dir) {
        if (Files.exists(in(dir).resolve(DECIDED))) {
            return decided();
        }
        return Files.exists(in(dir).resolve(NOTED)) ? noted() : this;
    }

    /** Its log and its vote stay: should the group take this node back, others count on what it has agreed to. */
    void leave(Path dir) throws IOException {
        Files.deleteIfExists(in(dir).resolve(FOUNDERS));
        WholeFile.sync(in(dir)); // else a power cut could put this node back into it
    }

    /** The one that was kept; of two, as where one was being left, the older. */
    static Optional<Standing> kept(Path dir) throws IOException {
        if (!Files.exists(dir)) {
            return Optional.empty();
        }
        List<Path> groups;
        try (Stream<Path> all = Files.list(dir)) {
            groups = all.filter(group -> Files.exists(group.resolve(FOUNDERS)))
                    .sorted(Comparator.naturalOrder())
                    .toList();
        }
        return groups.isEmpty() ? Optional.empty() : Optional.of(read(groups.getFirst()));
    }

    private static Standing read(Path group) throws IOException {
        CborReader in = new CborReader(Files.readAllBytes(group.resolve(FOUNDERS)));
        Set<Long> founders = new TreeSet<>();
        for (int left = in.array(); left > 0; left--) {
            founders.add(in.integer());
        }
        return new Standing(UUID.fromString(String.valueOf(group.getFileName())), founders, false, false);
    }
}
