package io.topgun.node.gateway;

import io.topgun.crdt.Cell;
import io.topgun.crdt.CounterCell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Kinds;
import io.topgun.crdt.Life;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import java.util.List;

/** What may happen next on a {@link ReadPath}. Each write takes a millisecond; of the replicas, 0 is on the session's node and 1 is not. */
sealed interface Step {
    /** Another client writes. */
    record Write(int replica, int key, Edit edit, int lateMs) implements Step {}

    /** This client does. */
    record Own(int key, Edit edit) implements Step {}

    /** Its oldest write on the way reaches a replica. */
    record Take(int replica) implements Step {}

    /** A replica gets the oldest change that its sibling has for it. */
    record Ship(int replica) implements Step {}

    record Forget(int replica, int beforeMs) implements Step {}

    /** The client opens one of the names, perhaps on what it has kept of that, or lets go of it. */
    record Toggle(int name, boolean keeps) implements Step {}

    /** The hub goes through some of what it was told. */
    record Tell(int count) implements Step {}

    enum Move implements Step {
        /** The replica answers the oldest question; the answer is on its way. */
        ANSWER,
        /** The oldest answer reaches the session. */
        ARRIVE,
        /** The slow partition answers. */
        ANSWER_SLOW,
        /** A message reaches the client. */
        POLL,
        /** So do all that the session has for it; the hub tells nothing meanwhile. */
        DELIVER,
        /** What the client has sent reaches the session. */
        SEND,
        /** The socket takes no more for now. */
        STALL,
        /** The link to the client carries no more, and changes wait for it. */
        FILL_LINK,
        DRAIN_LINK,
        /** What is on its way is lost, and the client connects anew. */
        RECONNECT,
        /** All comes that does not wait for an answer. */
        FLOW,
        /** All that is on its way comes; then the client must have what the replica has. */
        SETTLE,
        /** The latest answer reaches the session, as a small one may before a large one. */
        OVERTAKE,
        /** The oldest answer is lost between nodes. */
        LOSE,
        /** A period is over for the questions that have had no answer. */
        ASK_AGAIN,
        /** The partition is read from the other replica. */
        SWITCH,
        /** What the hub has in hand is lost, and it takes the same replica for a new source. */
        MISTRUST,
        /** The hub stops working out the selection, if nobody reads that. */
        TICK,
        /** The oldest answer to an own write reaches the client. */
        ACKNOWLEDGE,
        /** Days pass, which no change is on its way for: the frontier may pass what was written until now. */
        AGE
    }

    /** What is done to an entry. The selection has the objects whose field f is 1. */
    enum Edit {
        SET_VALUE,
        REMOVE_VALUE,
        SET_SELECTED,
        SET_OTHER,
        DELETE,
        ENTER,
        LEAVE,
        SET_FIELD,
        SET_TWO_FIELDS,
        REMOVE_FIELD,
        SET_EXPIRING,
        /** As a sibling sends it, or two writes of one frame. */
        SET_EARLIER_AND_UPDATE,
        ADD,
        REMOVE_ADDED,
        COUNT;

        private static final byte REMOVED = (byte) 0xf7;

        Cell at(Stamp stamp) {
            return switch (this) {
                case SET_VALUE -> ValueCell.set(stamp, new byte[] {1}, Life.FOREVER);
                case REMOVE_VALUE -> ValueCell.remove(stamp);
                case SET_SELECTED -> FieldsCell.set(stamp, Life.FOREVER, new String[] {"f", "g"}, new byte[] {1, 1});
                case SET_OTHER -> FieldsCell.set(stamp, Life.FOREVER, new String[] {"f", "g"}, new byte[] {2, 1});
                case DELETE -> FieldsCell.delete(stamp);
                case ENTER -> FieldsCell.update(stamp, new String[] {"f"}, new byte[] {1});
                case LEAVE -> FieldsCell.update(stamp, new String[] {"f"}, new byte[] {2});
                case SET_FIELD -> FieldsCell.update(stamp, new String[] {"g"}, new byte[] {2});
                case SET_TWO_FIELDS -> FieldsCell.update(stamp, new String[] {"g", "h"}, new byte[] {3, 3});
                case REMOVE_FIELD -> FieldsCell.update(stamp, new String[] {"g"}, new byte[] {REMOVED});
                case SET_EXPIRING ->
                    FieldsCell.set(stamp, Life.until(stamp.ms() + 2), new String[] {"f", "g"}, new byte[] {1, 1});
                case SET_EARLIER_AND_UPDATE ->
                    Kinds.merge(
                            SET_SELECTED.at(Stamp.of(stamp.ms() - 3, 0, "earlier")),
                            FieldsCell.update(stamp, new String[] {"h"}, new byte[] {4}));
                case ADD -> OrCell.add(stamp, new byte[] {1});
                case REMOVE_ADDED -> OrCell.remove(List.of(Stamp.of(stamp.ms() - 1, 0, "w")), stamp.ms());
                case COUNT -> CounterCell.share(Stamp.of(stamp.ms() - CounterCell.SHARE_MS, 0, "w"), 1, 0);
            };
        }
    }
}
