package io.topgun.node.partition;

import io.topgun.protocol.Rejection;
import java.util.List;

/**
 * What a replica has made of the operations of one frame. Those that it does not name it has taken.
 *
 * @param overruled ids of those that it has taken too, but which another writer has {@link Overruled overruled}
 */
public record Verdict(List<Rejection> refused, List<Long> overruled) {
    /** All are taken, and stand. */
    public static final Verdict TAKEN = new Verdict(List.of(), List.of());

    /** These are refused, and the rest stands. */
    public static Verdict refusing(List<Rejection> refused) {
        return new Verdict(refused, List.of());
    }
}
