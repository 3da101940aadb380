package io.topgun.node.hub;

import io.topgun.node.cluster.Delay;
import io.topgun.node.cluster.NodeId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What this node's hub was promised by another node's: which maps of which partitions it forwards, and how much of that has come.
 *
 * <p>One wish is under way at a time. It is sent again until it is confirmed, as messages between nodes may be lost. Bundles wait for
 * one in front of them, which is given up when it does not come between the first confirmations behind two ticks: a link that is full
 * leaves out many, and clients are not to compare for each.
 */
final class Uplink {
    /** Bundles that wait for one in front of them at most. */
    private static final int EARLY_MAX = 256;

    /** Of the names in a wish that any link can carry each second. */
    private static final long SMALL_WISH_BYTES = 4 << 10;

    /**
     * What is wanted of the other hub. Each client may bring maps of its own, so these are told by how they differ.
     *
     * @param base version of the wish before, which was confirmed; 0 if there was none
     */
    record Wish(long version, long base, BitSet partitions, Set<String> added, Set<String> removed) {}

    /**
     * What has come.
     *
     * @param isWhole whether nothing was lost in front of it
     * @param changes in the order in which they were forwarded
     */
    record Arrival(boolean isWhole, List<Forward> changes) {
        private static final Arrival NOTHING = new Arrival(true, List.of());
    }

    private final TreeMap<Long, List<Forward>> early = new TreeMap<>();
    /** All that were asked for last. */
    private final Set<String> maps = new HashSet<>();
    /** Those that may have come or gone since. */
    private Set<String> touched = new HashSet<>();

    private Wish wish = new Wish(0, 0, new BitSet(), Set.of(), Set.of());
    private long wishToldMs;
    /** Of the names in it as it was told then, roughly. */
    private long wishBytes;

    private long confirmedVersion;
    /** The partitions of that version; none if the other hub has forgotten it. */
    private BitSet promised = new BitSet();

    private boolean takesAmendments;
    private long born;
    private long received;
    /** What the other hub had sent when it was heard of first since a tick. */
    private long due;

    private boolean hasTicked;
    /** Of bundles, since the other hub was told what has come. */
    private long untoldBytes;

    private Optional<Hub.Received> told = Optional.empty();

    /**
     * Makes this the next wish, under this version, if it is another and none is under way; whether it has.
     *
     * @param changed the maps that may have come to be wanted, or ceased to be, since the last call
     */
    boolean wishFor(long version, BitSet partitions, Set<String> wanted, Set<String> changed) {
        touched.addAll(wish.version() == 0 ? wanted : changed);
        if (!isConfirmed()) {
            return false;
        }
        Set<String> added = new HashSet<>();
        Set<String> removed = new HashSet<>();
        for (String map : touched) {
            if (wanted.contains(map) && maps.add(map)) {
                added.add(map);
            } else if (!wanted.contains(map) && maps.remove(map)) {
                removed.add(map);
            }
        }
        touched = new HashSet<>(); // one that is cleared keeps its room, and is walked at that cost
        if (added.isEmpty() && removed.isEmpty() && wish.partitions().equals(partitions)) {
            return false;
        }
        wish = new Wish(version, wish.version(), (BitSet) partitions.clone(), added, removed);
        return true;
    }

    /** All that were asked for last. */
    List<String> maps() {
        return List.copyOf(maps);
    }

    /** What was asked for last. */
    Wish wish() {
        return wish;
    }

    /** That leaves for the other hub, in the form that {@link #isAmendable} says. */
    void wishTold(long nowMs) {
        Stream<String> names =
                isAmendable() ? Stream.concat(wish.added().stream(), wish.removed().stream()) : maps.stream();
        wishToldMs = nowMs;
        wishBytes = names.mapToLong(name -> name.length() + 1).sum();
    }

    /**
     * Whether to tell again a wish that is not confirmed. A large one is not while it may still wait for the link: its copies would keep
     * that full for as many times as long. A small one is, so as not to wait for a probe when a link has healed.
     */
    boolean isWishToBeRepeated(long nowMs, Delay delay) {
        return wishBytes <= SMALL_WISH_BYTES || nowMs - wishToldMs >= delay.msFor(wishBytes);
    }

    void takesAmendments(boolean does) {
        takesAmendments = does;
    }

    /** Whether it is enough to tell how that differs from the wish before. */
    boolean isAmendable() {
        return takesAmendments && !promised.isEmpty();
    }

    /** Whether all that was asked for is promised. */
    boolean isConfirmed() {
        return confirmedVersion == wish.version();
    }

    /** Whether these maps are promised, and not about to be given up. */
    boolean covers(Set<String> some) {
        return !promised.isEmpty()
                && maps.containsAll(some)
                && (isConfirmed() || some.stream().noneMatch(wish.added()::contains));
    }

    /** Whether a partition is promised, and not about to be given up. */
    boolean covers(int partition) {
        return promised.get(partition) && wish.partitions().get(partition);
    }

    /** The other hub knows a wish, and has sent so many bundles since it took our first one, at {@code bornThere}. */
    Arrival onConfirmed(long version, long bornThere, long sent) {
        boolean wasVoid = promised.isEmpty();
        if (version == wish.version() || version < confirmedVersion) { // the latter has forgotten us, or begun anew
            promised = version == wish.version() ? wish.partitions() : new BitSet();
            confirmedVersion = version;
        }
        // An earlier wish that came late may have begun the count, and left out maps that are read.
        if (born != bornThere || (wasVoid && !promised.isEmpty())) {
            return begin(bornThere, sent);
        }
        if (!hasTicked) { // wishes are confirmed, too, one right after the other
            return Arrival.NOTHING;
        }
        hasTicked = false;
        boolean isLost = received < due;
        due = Math.max(due, sent);
        return isLost ? skipTo(due) : Arrival.NOTHING;
    }

    void tick() {
        hasTicked = true;
    }

    /** Whether so much has come that the other hub is to know before the next tick. */
    boolean isReceiptDue() {
        return untoldBytes >= Downlink.RECEIPT_BYTES;
    }

    /** What has come, as a node tells it now; nothing if it has told that, unless it may be all that the other hub hears. */
    Optional<Hub.Received> receipt(NodeId self) {
        Optional<Hub.Received> before = told;
        told = Optional.of(new Hub.Received(self, born, early.isEmpty() ? received : early.lastKey()));
        untoldBytes = 0;
        return told.equals(before) && isConfirmed() ? Optional.empty() : told;
    }

    /** A bundle has come, with its number since {@code bornThere}. */
    Arrival onForwarded(long bornThere, long number, List<Forward> changes) {
        for (Forward change : changes) {
            untoldBytes += change.bytes();
        }
        if (born != bornThere) {
            begin(bornThere, number);
            return new Arrival(false, changes);
        }
        if (number <= received) { // it was given up before
            return Arrival.NOTHING;
        }
        early.put(number, changes);
        return early.size() > EARLY_MAX ? skipTo(early.lastKey()) : new Arrival(true, inOrder());
    }

    /** The other hub counts anew: what it had before is not known. */
    private Arrival begin(long bornThere, long number) {
        born = bornThere;
        received = number;
        due = number;
        early.clear();
        return new Arrival(false, List.of());
    }

    /**
     * Gives up all up to a number, also what has come between the gaps and behind them: told behind the comparison, it could bring an
     * entry to a selection that has left it in a gap, or while nobody wanted that selection.
     */
    private Arrival skipTo(long number) {
        early.headMap(number, true).clear();
        received = number;
        return new Arrival(false, inOrder());
    }

    private List<Forward> inOrder() {
        List<Forward> changes = new ArrayList<>();
        while (!early.isEmpty() && early.firstKey() == received + 1) {
            changes.addAll(early.pollFirstEntry().getValue());
            received++;
        }
        return changes;
    }
}
