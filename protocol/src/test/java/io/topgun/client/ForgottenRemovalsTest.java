package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.Entry;
import io.topgun.protocol.Message;
import io.topgun.protocol.Prefixes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client forgets a removal when its store does: kept longer, that of a value hides for good an object that is set in its place. */
class ForgottenRemovalsTest {
    private static final String KEY = "k";
    private static final int PARTITION = Partitions.of(KEY);
    private static final long FRONTIER_MS = 100;
    private static final Cell REMOVAL = ValueCell.remove(Stamp.of(50, 0, "w"));
    private static final Cell OBJECT =
            FieldsCell.set(Stamp.of(150, 0, "w"), Life.FOREVER, new String[] {"f"}, new byte[] {1});

    private final NodeSlice node = new NodeSlice("m", PARTITION);
    private final Subscriptions subscriptions = new Subscriptions(new Receding(() -> 0));
    private final Replica replica =
            TestReplicas.create("m", MapKind.VALUES, new ClientClock(() -> 200, () -> 0, "me"), TestTurns.create());

    @BeforeEach
    void subscribe() {
        subscriptions.add(replica);
        subscriptions.on(new Message.Store(0, 77, 1));
    }

    /** All that the node has now. */
    private Message chunk() {
        List<Entry> entries = new ArrayList<>();
        node.cells.forEach((key, cell) -> entries.add(new Entry("m", key, cell)));
        return new Message.Snapshot(0, PARTITION, 0, node.seq, false, entries, OptionalLong.of(node.frontierMs));
    }

    @Test
    void shouldShowAnObjectThatComesInTheChunkWhoseFrontierHasPassedTheRemoval() {
        subscriptions.on(node.write(KEY, REMOVAL));
        node.advanceFrontier(FRONTIER_MS);
        node.write(KEY, OBJECT);
        subscriptions.on(chunk());
        assertEquals(Optional.of(OBJECT), replica.visible(KEY));
    }

    /** A store that has started again may have lost its last frontier, and take older writes once more. */
    @Test
    void shouldNotForgetARemovalAtAFrontierOfTheConnectionBefore() {
        subscriptions.on(new Message.Frontier(PARTITION, 0, 1, FRONTIER_MS));
        subscriptions.goOffline();
        subscriptions.goLive();
        subscriptions.on(new Message.Store(0, 77, 2));
        node.write(KEY, REMOVAL);
        subscriptions.on(chunk());
        subscriptions.on(node.write(KEY, ValueCell.set(Stamp.of(40, 0, "w"), new byte[] {1}, Life.FOREVER)));
        assertEquals(Optional.empty(), replica.visible(KEY));
    }

    @Test
    void shouldNotForgetItAtThatOfAnotherStoreBehindAChangeThatItsChunkHasOvertaken() {
        subscriptions.on(new Message.Frontier(PARTITION, 0, 1, FRONTIER_MS));
        subscriptions.goOffline();
        subscriptions.goLive();
        subscriptions.on(new Message.Store(0, 78, 1));
        List<Entry> entries = List.of(new Entry("m", KEY, REMOVAL));
        subscriptions.on(new Message.Snapshot(0, PARTITION, 0, 2, false, entries, OptionalLong.empty()));
        subscriptions.on(new Message.Delta(PARTITION, 0, 1, entries));
        assertEquals(Optional.of(REMOVAL), replica.confirmedCell(KEY));
    }

    /** The acknowledgement waits for another replica, the digest that stands for the removal does not. */
    @Test
    void shouldShowALaterObjectWhenAnOwnLateRemovalIsAcknowledgedBehindItsDigest() {
        node.advanceFrontier(FRONTIER_MS);
        Replica.Delta own = () -> REMOVAL;
        replica.lay(KEY, own);
        subscriptions.on(node.digest(0, Prefixes.WIDTH_MAX));
        replica.confirm(KEY, own);
        subscriptions.on(node.write(KEY, OBJECT));
        assertEquals(Optional.of(OBJECT), replica.visible(KEY));
    }
}
