package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.node.clock.ClockSettings;
import io.topgun.node.clock.NodeClock;
import io.topgun.node.cluster.ClusterView;
import io.topgun.node.cluster.GivenDirectory;
import io.topgun.node.cluster.NodeId;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.cluster.Replicas;
import io.topgun.node.hub.Hub;
import io.topgun.node.hub.Source;
import io.topgun.node.partition.Apply;
import io.topgun.node.partition.CopyingReplica;
import io.topgun.node.partition.Cursor;
import io.topgun.node.partition.Incarnations;
import io.topgun.node.partition.LocalReplicas;
import io.topgun.node.partition.Submission;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.Op;
import io.topgun.protocol.Position;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

class NodeGridTest {
    private static final int PARTITION = 3;
    private static final long START = 1_700_000_000_000L;

    private long wallMs = START;
    private final NodeClock clock =
            new NodeClock(new ClockSettings(Duration.ofSeconds(60), Duration.ofSeconds(30)), () -> wallMs, () -> 5);
    private final List<NodeInfo> nodes = new ArrayList<>(List.of(node("self")));
    private final TestInbox<RemoteWrites.Command> writes = TestInbox.create();
    private final LocalReplicas replicas = new LocalReplicas();
    private final NodeGrid grid = new NodeGrid(new NodeGrid.Ports(
            new GivenDirectory(() -> new ClusterView(nodes.getFirst().id(), nodes)),
            replicas,
            Incarnations.UNKNOWN.begin(3, partition -> 5),
            (to, partition, command) -> {},
            TestInbox.<Hub.Command>create().getRef(),
            writes.getRef(),
            new ForwardedOps(10),
            clock,
            () -> clock.fault().isEmpty()));

    private static NodeInfo node(String name) {
        return new NodeInfo(new NodeId(name, 1), 1, 1, "", true, false, Replicas.NONE);
    }

    @Test
    void shouldHandWritesToOthersWhenItsClockHasStepped() {
        nodes.add(node("other"));
        wallMs += 600_000;
        assertEquals(Optional.empty(), grid.fault());
        Apply apply = new Apply(List.of(), START, new Submission(1, Level.PERSISTED, done -> {}));
        grid.submit(PARTITION, apply);
        writes.expectMessage(new RemoteWrites.Send(PARTITION, apply));
    }

    @Test
    void shouldHaveBacklogsWaitWellBeforeItRefusesToPassMoreOn() {
        nodes.add(node("other"));
        assertEquals(List.of(), refusalsOf(5));
        assertFalse(grid.isCrowded());
        assertEquals(List.of(), refusalsOf(1));
        assertTrue(grid.isCrowded());
        assertEquals(Collections.nCopies(5, ErrorCode.OVERLOADED), refusalsOf(5));
        assertEquals(List.of(), refusalsOf(4));
        assertEquals(3, writes.getAllReceived().size());
    }

    private List<ErrorCode> refusalsOf(int count) {
        List<Op> ops = IntStream.range(0, count)
                .mapToObj(id -> new Op(id, "m", "k", ValueCell.set(Stamp.of(1, 0, "w"), new byte[] {1}, Life.FOREVER)))
                .toList();
        List<ErrorCode> codes = new ArrayList<>();
        Submission submission =
                new Submission(1, Level.PERSISTED, done -> done.rejections().forEach(one -> codes.add(one.code())));
        grid.submit(PARTITION, new Apply(ops, START, submission));
        return codes;
    }

    @Test
    void shouldRefuseWritesWhenItsClockHasSteppedAndItIsAlone() {
        wallMs += 600_000;
        assertTrue(grid.fault().isPresent());
    }

    private Cursor start(Position position, int ref) {
        return new CatchUp(1, Set.of("m"), Map.of(PARTITION, position), new BitSet())
                .start(PARTITION, source(ref), grid);
    }

    private Source source(int ref) {
        return new Source(nodes.getFirst().id(), 77, 3, ref, 9);
    }

    @Test
    void shouldReadFromAPositionOnlyWhereTheLogIsKnownToGoOnFromIt() {
        assertEquals(Cursor.at(6), start(new Position(77, 3, 6), 0));
        assertEquals(Cursor.at(5), start(new Position(77, 2, 5), 0));
        assertEquals(Cursor.NOWHERE, start(new Position(77, 2, 6), 0), "the disk has lost that change");
        assertEquals(Cursor.NOWHERE, start(new Position(77, 4, 5), 0), "of a later incarnation");
        assertEquals(Cursor.NOWHERE, start(new Position(78, 3, 5), 0), "of another store");
        assertEquals(Cursor.at(6), start(new Position(77, 3, 6), 1));
        assertEquals(Cursor.NOWHERE, start(new Position(77, 2, 5), 1), "only the other node knows");
    }

    @Test
    void shouldCompareWhatTheClientMayHaveGivenUp() {
        CatchUp catchUp = new CatchUp(1, Set.of("m"), Map.of(0, new Position(77, 3, 5)), new BitSet());
        catchUp.forgetPosition(0);
        catchUp.forgetPosition(1);
        assertEquals(Cursor.NOWHERE, catchUp.start(0, source(0), grid));
        assertEquals(Cursor.START, catchUp.start(1, source(0), grid), "it had nothing");
    }

    /** As behind a disk that hangs: what all clients together send must leave room for the rest. */
    @Test
    void shouldTakeNoMoreThanTheHeapHasRoomFor() {
        assertTrue(grid.fault().isEmpty());
        grid.bytesInFlight().set(Runtime.getRuntime().maxMemory() / 8);
        assertTrue(grid.fault().orElseThrow().contains("too many operations"));
    }

    /** Others would refuse good stamps by it, and the clients set their clocks by it. */
    @Test
    void shouldRefuseWritesWhenItDoesNotKnowTheRightTime() {
        nodes.add(node("other"));
        clock.observe(START + 600_000);
        assertTrue(grid.fault().orElseThrow().contains("behind the newest write"));
        wallMs += 600_000;
        assertTrue(grid.fault().orElseThrow().contains("it stepped"), "and it would judge by the time from before");
    }

    private Apply submit(Cell delta) {
        Apply apply =
                new Apply(List.of(new Op(0, "m", "k", delta)), START, new Submission(1, Level.PERSISTED, done -> {}));
        grid.submit(PARTITION, apply);
        return apply;
    }

    @Test
    void shouldHandOnlyUpdatesToOthersWhenItsReplicaCopies() {
        Cell update = FieldsCell.update(Stamp.of(1, 0, "w"), new String[] {"f"}, new byte[] {1});
        CopyingReplica own = new CopyingReplica(replicas, PARTITION);
        assertEquals(List.of(submit(update)), own.taken(), "while it is alone");
        nodes.add(node("other"));
        writes.expectMessage(new RemoteWrites.Send(PARTITION, submit(update)));
        assertEquals(List.of(submit(FieldsCell.delete(Stamp.of(2, 0, "w")))), own.taken());
        own.goLive();
        assertEquals(List.of(submit(update)), own.taken());
    }

    /** It would refuse that, and all that comes with it. */
    @Test
    void shouldHandATouchToOthersWhenItsReplicaCopies() {
        Stamp set = Stamp.of(1, 0, "w");
        Life touched = Life.of(0, 1_000, 2);
        CopyingReplica own = new CopyingReplica(replicas, PARTITION);
        nodes.add(node("other"));
        for (Cell touch : List.of(
                FieldsCell.set(set, touched, new String[0], new byte[0]),
                ValueCell.set(set, new byte[] {1}, touched))) {
            writes.expectMessage(new RemoteWrites.Send(PARTITION, submit(touch)));
        }
        assertEquals(List.of(), own.taken());
    }
}
