package io.topgun.node.partition;

import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * What a replica makes at once of all that siblings shipped and clients sent: a journal call costs the same for one event as for
 * several, and one that waits for the journal waits for it once.
 *
 * @param events to be persisted, all or nothing
 * @param verdicts on the clients' operations, by frame
 * @param then what to do about the siblings when that is done
 */
record Turn(List<Event> events, List<Verdict> verdicts, Consumer<PartitionState> then) {

    /** Decides the siblings' cells first: an operation is then judged by what all others have. */
    static Turn of(List<Apply> batch, Admission admission, Replicator replicator, PartitionState state) {
        Replicator.Arrived arrived = replicator.takeArrived(admission, state);
        Admission.Decision decision = admission.decide(batch);
        List<Event> events = new ArrayList<>(arrived.cells());
        for (List<Entry> change : decision.changes()) {
            events.add(new Event.Merged(change, BlockCodec.toBytes(change)));
        }
        if (arrived.frontierMs() > state.frontierMs()) {
            // Behind all cells: by the later frontier some of them could no longer be ordered.
            events.add(new Event.FrontierAdvanced(arrived.frontierMs()));
        }
        return new Turn(replicator.noted(events, state), decision.verdicts(), arrived.then());
    }
}
