package io.topgun.node.partition;

import io.topgun.protocol.CellCodec;
import io.topgun.protocol.Entry;
import java.util.ArrayList;
import java.util.List;

/**
 * What the disk of a {@linkplain SimulatedReplicas simulated replica} has of its partition.
 *
 * @param clearedSeq of the last change before it was cleared; 0 if it never was
 * @param events since then
 */
record SimulatedJournal(long clearedSeq, List<Event> events) {
    /** What a client wrote here, and the number of its change. */
    record Written(long seq, Entry entry) {}

    static SimulatedJournal behind(long clearedSeq) {
        return new SimulatedJournal(clearedSeq, new ArrayList<>());
    }

    long seq() {
        return clearedSeq + events.size();
    }

    List<Written> written() {
        List<Written> written = new ArrayList<>();
        for (int i = 0; i < events.size(); i++) {
            if (events.get(i) instanceof Event.Merged merged) {
                for (Entry entry : merged.entries()) {
                    written.add(new Written(clearedSeq + i + 1, entry));
                }
            }
        }
        return written;
    }

    SimulatedJournal copy() {
        return new SimulatedJournal(clearedSeq, new ArrayList<>(events));
    }

    PartitionState replay() {
        PartitionState state = clearedSeq == 0
                ? Histories.state()
                : PartitionState.restored(
                        new CellCodec(), Histories.SIP, PartitionState.Mark.cleared(clearedSeq), new ArrayList<>());
        EventSerializer serializer = new EventSerializer();
        for (Event event : events) {
            state.apply((Event) serializer.fromBinary(serializer.toBinary(event), serializer.manifest(event)));
        }
        return state;
    }
}
