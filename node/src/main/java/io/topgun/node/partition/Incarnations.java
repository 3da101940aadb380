package io.topgun.node.partition;

import io.topgun.crdt.Partitions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The last incarnations of a store, and how far the log of each partition is still what it was in them. A disk that is put back to an
 * earlier state gives other changes the numbers of those it has lost, so a number alone does not say that somebody has what is in front
 * of it. As Kafka's leader epochs (KIP-101) and PostgreSQL's timelines.
 */
public final class Incarnations {
    /** Who was away for more starts of a node compares digests. */
    static final int MAX = 32;

    /** Of a store of which nothing was noted: all its incarnations count, as far as its logs go. */
    public static final Incarnations UNKNOWN = new Incarnations(List.of(Span.open(1, Long.MAX_VALUE)));

    private final List<Span> spans;

    /** Incarnations from one to another, and the number of the last change of each partition that is left of them. */
    private static final class Span {
        private final long first;
        private final long last;
        private final long[] ends;

        Span(long first, long last, IntToLongFunction end) {
            this.first = first;
            this.last = last;
            this.ends = IntStream.range(0, Partitions.COUNT).mapToLong(end).toArray();
        }

        static Span open(long first, long last) {
            return new Span(first, last, partition -> Long.MAX_VALUE);
        }

        static Span parse(String line) {
            long[] numbers = Arrays.stream(line.split(" ", -1))
                    .mapToLong(Long::parseLong)
                    .toArray();
            if (numbers.length != 2 + Partitions.COUNT) {
                throw new IllegalArgumentException("a line has " + numbers.length + " numbers");
            }
            return new Span(numbers[0], numbers[1], partition -> numbers[2 + partition]);
        }

        String line() {
            return Arrays.stream(ends)
                    .mapToObj(Long::toString)
                    .collect(Collectors.joining(" ", first + " " + last + " ", ""));
        }
    }

    private Incarnations(List<Span> spans) {
        this.spans = List.copyOf(spans);
    }

    /**
     * Those that {@link #lines} has told.
     *
     * @throws IllegalArgumentException if they are other lines
     */
    static Incarnations parse(List<String> lines) {
        return new Incarnations(lines.stream().map(Span::parse).toList());
    }

    List<String> lines() {
        return spans.stream().map(Span::line).toList();
    }

    /**
     * These, and one that begins now.
     *
     * @param stored number of the last change of each partition that it finds on the disk
     */
    public Incarnations begin(long incarnation, IntToLongFunction stored) {
        List<Span> next = new ArrayList<>();
        for (Span span : spans) {
            if (span.first < incarnation) { // else it is of another store, of which this one is a copy
                next.add(new Span(
                        span.first,
                        Math.min(span.last, incarnation - 1),
                        partition -> Math.min(span.ends[partition], stored.applyAsLong(partition))));
            }
        }
        next.add(Span.open(incarnation, incarnation));
        return new Incarnations(next.subList(Math.max(0, next.size() - MAX), next.size()));
    }

    /** That of one partition's log. */
    public Lineage of(int partition) {
        return (incarnation, seq) -> {
            for (Span span : spans.reversed()) {
                if (span.first <= incarnation) {
                    return incarnation <= span.last && seq <= span.ends[partition];
                }
            }
            return false;
        };
    }
}
