package io.topgun.crdt;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The shares of a {@link CounterCell}, by stamp: what each writer has added up since the stamp. Immutable. */
public final class Shares {
    private static final Shares NONE = of(new long[0], new String[0], new long[0], new long[0]);

    private final long[] times;
    private final String[] writers;
    private final long[] plus;
    private final long[] minus;
    /** Kept, since each write asks for them. */
    private final Sums sums;

    /** Sums of some shares. Each stops one past the greatest amount, so that it shows to have passed that. */
    record Sums(long plus, long minus) {
        static Sums of(long[] plus, long[] minus, int count) {
            Sums sums = new Sums(0, 0);
            for (int i = 0; i < count; i++) {
                sums = sums.add(plus[i], minus[i]);
            }
            return sums;
        }

        Sums add(long up, long down) {
            return new Sums(
                    Math.min(CounterCell.SUM_MAX + 1, plus + up), Math.min(CounterCell.SUM_MAX + 1, minus + down));
        }

        /** As they are read and stored. */
        Sums capped() {
            return new Sums(Math.min(CounterCell.SUM_MAX, plus), Math.min(CounterCell.SUM_MAX, minus));
        }
    }

    private Shares(long[] times, String[] writers, long[] plus, long[] minus) {
        this(times, writers, plus, minus, Sums.of(plus, minus, times.length));
    }

    private Shares(long[] times, String[] writers, long[] plus, long[] minus, Sums sums) {
        this.times = times;
        this.writers = writers;
        this.plus = plus;
        this.minus = minus;
        this.sums = sums;
    }

    public static Shares none() {
        return NONE;
    }

    static Shares of(Stamp stamp, long plus, long minus) {
        return of(new long[] {stamp.time()}, new String[] {stamp.writer()}, new long[] {plus}, new long[] {minus});
    }

    /** Shares from their parts, in ascending order of stamps; the arrays are handed over. */
    public static Shares of(long[] times, String[] writers, long[] plus, long[] minus) {
        Shares shares = new Shares(times, writers, plus, minus);
        for (int i = 0; i < times.length; i++) {
            if (!CounterCell.isAmount(plus[i], minus[i])) {
                throw new IllegalArgumentException("Not a share: " + plus[i] + ", " + minus[i]);
            }
            if (i > 0 && shares.compare(i - 1, times[i], writers[i]) >= 0) {
                throw new IllegalArgumentException("Shares out of order");
            }
        }
        return shares;
    }

    public int size() {
        return times.length;
    }

    public long time(int i) {
        return times[i];
    }

    public String writer(int i) {
        return writers[i];
    }

    public Stamp stamp(int i) {
        return new Stamp(times[i], writers[i]);
    }

    public long plus(int i) {
        return plus[i];
    }

    public long minus(int i) {
        return minus[i];
    }

    private int compare(int i, long time, String writer) {
        return Stamp.compare(times[i], writers[i], time, writer);
    }

    /** As a binary search: what comes is mostly one share for very many, or all of them again. */
    private int find(int from, long time, String writer) {
        int low = from;
        int high = times.length;
        for (int middle = from; low < high; middle = (low + high) >>> 1) {
            int order = compare(middle, time, writer);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return ~low;
    }

    /** Whether there is a share of this stamp. */
    public boolean contains(long time, String writer) {
        return find(0, time, writer) >= 0;
    }

    /** Number of shares whose {@code ms} is not greater. */
    int countUpTo(long ms) {
        return ms < 0 ? 0 : ms >= Stamp.MS_MAX ? times.length : ~find(0, (ms + 1) << 16, ""); // no writer is empty
    }

    Shares newerThan(CounterCell.@Nullable Folded folded) {
        return folded == null ? this : from(countUpTo(folded.ms()));
    }

    Shares from(int start) {
        if (start == 0) {
            return this;
        }
        int end = times.length;
        return start == end
                ? NONE
                : new Shares(
                        Arrays.copyOfRange(times, start, end),
                        Arrays.copyOfRange(writers, start, end),
                        Arrays.copyOfRange(plus, start, end),
                        Arrays.copyOfRange(minus, start, end));
    }

    /** Of the first so many and a folded part. */
    Sums sums(int count, CounterCell.@Nullable Folded folded) {
        Sums some = count == times.length ? sums : Sums.of(plus, minus, count);
        return folded == null ? some : some.add(folded.plus(), folded.minus());
    }

    /** The same instance if the others add nothing. What does not change is shared: who counts again has one column copied. */
    Shares merge(Shares others) {
        int[] places = new int[others.size()];
        int added = 0;
        for (int j = 0, from = 0; j < places.length; j++) {
            places[j] = find(from, others.times[j], others.writers[j]);
            added += places[j] < 0 ? 1 : 0;
            from = places[j] < 0 ? ~places[j] : places[j] + 1;
        }
        Shares raised = raised(others, places);
        return added == 0 ? raised : raised.with(others, places, size() + added);
    }

    /** With the greater amounts of the shares that others have too, at these places. */
    @SuppressWarnings("ReferenceEquality") // a column is copied only to be changed
    private Shares raised(Shares others, int[] places) {
        long[] up = raised(plus, others.plus, places);
        long[] down = raised(minus, others.minus, places);
        Sums all = sums;
        for (int at : places) {
            all = at < 0 ? all : all.add(up[at] - plus[at], down[at] - minus[at]);
        }
        return up == plus && down == minus ? this : new Shares(times, writers, up, down, all);
    }

    @SuppressWarnings("ReferenceEquality")
    private static long[] raised(long[] own, long[] others, int[] places) {
        long[] amounts = own;
        for (int j = 0; j < places.length; j++) {
            if (places[j] >= 0 && own[places[j]] < others[j]) {
                amounts = amounts == own ? own.clone() : amounts;
                amounts[places[j]] = others[j];
            }
        }
        return amounts;
    }

    /** With those of the others that were not found; the runs between them are copied as wholes. */
    private Shares with(Shares others, int[] places, int size) {
        Sums all = sums;
        for (int j = 0; j < places.length; j++) {
            all = places[j] < 0 ? all.add(others.plus[j], others.minus[j]) : all;
        }
        Shares merged = new Shares(new long[size], new String[size], new long[size], new long[size], all);
        int from = 0;
        int at = 0;
        for (int j = 0; j < places.length; j++) {
            if (places[j] < 0) {
                at = merged.fill(at, this, from, ~places[j]);
                at = merged.fill(at, others, j, j + 1);
                from = ~places[j];
            }
        }
        merged.fill(at, this, from, size());
        return merged;
    }

    /** Of one that nobody has yet; gives the index behind what was filled. */
    private int fill(int at, Shares source, int from, int to) {
        System.arraycopy(source.times, from, times, at, to - from);
        System.arraycopy(source.writers, from, writers, at, to - from);
        System.arraycopy(source.plus, from, plus, at, to - from);
        System.arraycopy(source.minus, from, minus, at, to - from);
        return at + to - from;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Shares that
                && sums.equals(that.sums)
                && Arrays.equals(times, that.times)
                && Arrays.equals(writers, that.writers)
                && Arrays.equals(plus, that.plus)
                && Arrays.equals(minus, that.minus);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(times) + Arrays.hashCode(plus);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < times.length; i++) {
            text.append(i == 0 ? "" : ", ").append(stamp(i)).append(" +").append(plus[i]);
            text.append(" -").append(minus[i]);
        }
        return text.toString();
    }
}
