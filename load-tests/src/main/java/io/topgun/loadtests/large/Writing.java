package io.topgun.loadtests.large;

import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.CborWriter;
import java.util.List;

/** What is done to an entry, whose <i>parts</i> are its members or shares. */
enum Writing {
    ADD("add a member"),
    REMOVE("remove a member"),
    COUNT_FIRST("count for the first time"),
    COUNT_AGAIN("count again");

    private final String title;

    Writing(String title) {
        this.title = title;
    }

    /** One member, or a share of 1. */
    Cell part(Stamp stamp) {
        return switch (this) {
            case ADD, REMOVE ->
                OrCell.add(stamp, new CborWriter().text(stamp.writer()).toByteArray());
            case COUNT_FIRST, COUNT_AGAIN -> CounterCell.share(stamp, 1, 0);
        };
    }

    /** A write, which changes the part of an earlier stamp or makes one of its own. */
    Cell delta(Stamp earlier, Stamp own) {
        return switch (this) {
            case ADD, COUNT_FIRST -> part(own);
            case REMOVE -> OrCell.remove(List.of(earlier), own.ms());
            case COUNT_AGAIN -> CounterCell.share(earlier, 2, 0);
        };
    }

    /** What a write adds to the size of its set, or to its counter. */
    long effect() {
        return this == REMOVE ? -1 : 1;
    }

    @Override
    public String toString() {
        return title;
    }
}
