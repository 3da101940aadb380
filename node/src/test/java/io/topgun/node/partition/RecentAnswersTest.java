package io.topgun.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.BlockCodec;
import io.topgun.protocol.Entry;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

class RecentAnswersTest {
    private static final Set<String> MAPS = Set.of("m", "n");
    private static final List<Entry> ENTRIES = List.of(entry(1));

    private final RecentAnswers recent = new RecentAnswers();

    private static Entry entry(int bytes) {
        return new Entry("m", "k", ValueCell.set(Stamp.of(5, 0, "w"), new byte[bytes], Life.FOREVER));
    }

    private void told(Set<String> maps, Cursor from, long seq, boolean more, List<Entry> entries) {
        recent.told(
                new PartitionReplica.Read(
                        1, maps, from, 1_000, TestInbox.<ReadReply>create().getRef()),
                new ReadReply.Chunk(1, 3, Cursor.at(seq), more, entries, 0));
    }

    private Optional<List<Entry>> found(Set<String> maps, Cursor from) {
        return recent.find(maps, from).map(SharedChunk::chunk).map(ReadReply.Chunk::entries);
    }

    @Test
    void shouldAnswerWhoReadsTheSameMapsFromTheSameCursor() {
        told(MAPS, Cursor.at(4), 9, false, ENTRIES);
        assertEquals(Optional.of(ENTRIES), found(Set.of("n", "m"), Cursor.at(4)));
        assertEquals(Optional.empty(), found(Set.of("m"), Cursor.at(4)));
        assertEquals(Optional.empty(), found(MAPS, Cursor.at(5)));
        assertEquals(Optional.empty(), found(MAPS, new Cursor(4, 4)), "that began elsewhere");
    }

    @Test
    void shouldAnswerNobodyOnceTheLogGoesOn() {
        told(MAPS, Cursor.at(4), 9, false, ENTRIES);
        recent.clear();
        assertEquals(Optional.empty(), found(MAPS, Cursor.at(4)));
    }

    @Test
    void shouldKeepNeitherAPartNorMuch() {
        told(MAPS, Cursor.at(4), 9, true, ENTRIES);
        told(MAPS, Cursor.at(5), 9, false, List.of(entry(20_000)));
        for (Cursor from : List.of(Cursor.at(4), Cursor.at(5))) {
            assertEquals(Optional.empty(), found(MAPS, from));
        }
    }

    private ReadReply toldDigest(String map) {
        ReadReply reply = new ReadReply.Digests(1, 3, map, 9, 0, 8, new long[1], 0);
        recent.told(
                new PartitionReplica.Read(
                        1,
                        Set.of(map),
                        Cursor.NOWHERE,
                        1_000,
                        TestInbox.<ReadReply>create().getRef()),
                reply);
        return reply;
    }

    @Test
    void shouldTellDigestsOnlyOfAllMapsAndUntilTheLogGoesOn() {
        ReadReply first = toldDigest("m");
        toldDigest("m");
        assertEquals(List.of(), recent.digests(MAPS));
        ReadReply second = toldDigest("n");
        assertEquals(List.of(first, second), recent.digests(MAPS));
        assertEquals(List.of(second), recent.digests(Set.of("n")));
        recent.clear();
        assertEquals(List.of(), recent.digests(Set.of("n")));
    }

    @Test
    void shouldTellDigestsToNobodyWhoMayGetChanges() {
        ReadReply told = toldDigest("m");
        LocalReplicas.Live replica = new LocalReplicas.Live(
                new Inbox(1, Runnable::run, () -> {}),
                TestInbox.<PartitionReplica.Command>create().getRef(),
                new Head(),
                recent);
        assertEquals(List.of(told), replica.known(3, Set.of("m"), Cursor.NOWHERE));
        assertEquals(List.of(), replica.known(3, Set.of("m"), Cursor.START));
        assertEquals(List.of(), replica.known(3, Set.of("m"), Cursor.at(4)));
    }

    @Test
    void shouldKeepTheDigestsOfFewMaps() {
        IntStream.rangeClosed(0, 16).forEach(i -> toldDigest("m" + i));
        assertEquals(List.of(), recent.digests(Set.of("m0")));
        assertEquals(2, recent.digests(Set.of("m1", "m16")).size());
    }

    @Test
    void shouldKeepNothingOfWhoReadsManyMaps() {
        Set<String> many = IntStream.range(0, 65).mapToObj(i -> "m" + i).collect(Collectors.toSet());
        told(many, Cursor.at(4), 9, false, ENTRIES);
        assertEquals(Optional.empty(), found(many, Cursor.at(4)));
    }

    @Test
    void shouldKeepTheNewestFew() {
        for (int from = 0; from < 6; from++) {
            told(MAPS, Cursor.at(from), 9, false, ENTRIES);
            told(MAPS, Cursor.at(from), 9, false, ENTRIES);
        }
        for (int from = 0; from < 6; from++) {
            assertEquals(from >= 2, found(MAPS, Cursor.at(from)).isPresent(), "from " + from);
        }
    }

    @Test
    void shouldEncodeOnce() {
        told(MAPS, Cursor.at(4), 9, false, ENTRIES);
        byte[] block = BlockCodec.toBytes(found(MAPS, Cursor.at(4)).orElseThrow());
        assertEquals(ENTRIES, BlockCodec.read(block));
        assertSame(block, BlockCodec.toBytes(found(MAPS, Cursor.at(4)).orElseThrow()));
    }
}
