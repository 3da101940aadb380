package io.topgun.crdt;

import org.jspecify.annotations.Nullable;

/**
 * Which kind of cell stays where two replicas have made different ones under one key: the one with the lower id, so that all come to the
 * same. The kind before the state is a join-semilattice as the states of one kind are.
 */
public final class Kinds {
    private Kinds() {}

    /** Least upper bound of two states of whichever kinds; {@code state}, the same instance, if the other adds nothing. */
    public static Cell merge(Cell state, Cell other) {
        if (state.kind() == other.kind()) {
            return state.merge(other);
        }
        return state.kind().id() < other.kind().id() ? state : other;
    }

    /**
     * Another replica's cell as it is to be merged into a state. A counter's folded part takes the place of the shares that it covers,
     * though it may lack one of them: so the state's are folded too, and the greater sum stays. Any other cell is as it was.
     */
    public static Cell withOwnShares(Cell arriving, @Nullable Cell state) {
        if (state instanceof CounterCell own && arriving instanceof CounterCell theirs && theirs.folded != null) {
            return own.pruned(theirs.folded.ms() + CounterCell.SHARE_MS)
                    .map(theirs::merge)
                    .orElse(theirs);
        }
        return arriving;
    }
}
