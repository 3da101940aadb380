package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.topgun.crdt.OrCell;
import io.topgun.crdt.OrTag;
import io.topgun.crdt.Partitions;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.CborWriter;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.Level;
import io.topgun.protocol.ProtocolException;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Sets of a client that never connects. */
class LiveOrMapTest {
    private final ClientCore client = new ClientCore(ClientSettings.of("http://a"));
    private final LiveOrMap<Object> labels =
            new LiveOrMap<>(client.replica("labels", MapKind.SETS), Object.class, client);

    private static void write(CompletableFuture<Level> write) {
        assertFalse(write.isCompletedExceptionally());
    }

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void shouldHaveEachValueOnceTheOldestFirst() {
        assertEquals(List.of(), labels.get("a"));
        for (Object value : List.of("x", "w", 1, "x", 1.0)) {
            write(labels.add("a", value));
        }
        assertEquals(List.of("x", "w", 1), labels.get("a"));
        assertEquals(List.of(Map.entry("a", labels.get("a"))), labels.entries().toList());
    }

    @Test
    void shouldRemoveAValueThatWasAddedMoreOftenThanAFrameCanName() {
        OrTag[] tags = new OrTag[60_000];
        Arrays.setAll(tags, i -> OrTag.live(Stamp.of(1_700_000_000_000L + i, 0, "w".repeat(32)), new byte[] {1}));
        labels.replica.slice(Partitions.of("a")).merge("a", OrCell.of(tags));

        assertFalse(labels.remove("a", 1).isDone());

        assertEquals(List.of(), labels.get("a"));
    }

    /** The hash of a buffer takes its bytes from the last one on, and is the same for "aA" and "BB". */
    @Test
    void shouldReadValuesThatWereChosenToShareAHashInLittleTime() {
        OrTag[] tags = new OrTag[1 << 16];
        Arrays.setAll(tags, i -> {
            String text =
                    Integer.toBinaryString(tags.length + i).replace("0", "aA").replace("1", "BB");
            return OrTag.live(
                    Stamp.of(1 + i, 0, "w"), new CborWriter().text(text).toByteArray());
        });
        labels.replica.slice(Partitions.of("a")).merge("a", OrCell.of(tags));

        assertEquals(
                tags.length,
                assertTimeoutPreemptively(
                        Duration.ofSeconds(10), () -> labels.get("a").size()));
    }

    enum Role {
        ADMIN,
        USER
    }

    /** As one that a later version of a page has added. Who follows the set must hear of a right that is taken away. */
    @Test
    void shouldGiveAndTellTheOtherValuesWhenOneIsOfAnotherType() throws Exception {
        LiveOrMap<Role> roles = new LiveOrMap<>(labels.replica, Role.class, client);
        List.of("ADMIN", "AUDITOR").forEach(role -> write(labels.add("ada", role)));
        assertEquals(
                List.of(Map.entry("ada", List.of(Role.ADMIN))), roles.entries().toList());
        assertThrows(ProtocolException.class, () -> roles.get("ada"));

        CompletableFuture<Void> gone = new CompletableFuture<>();
        roles.subscribe(changes ->
                changes.stream().filter(change -> change.value().isEmpty()).forEach(change -> gone.complete(null)));
        write(labels.remove("ada", "ADMIN"));

        gone.get(10, TimeUnit.SECONDS);
        assertEquals(List.of(), roles.entries().toList());
    }

    /** With an array, so it equals no other. */
    record Attachment(byte[] hash, @Nullable String note) {}

    @Test
    void shouldRemoveWhatWasReadThoughItEqualsNothingAndOthersHaveLeftOutAField() {
        LiveOrMap<Attachment> files = new LiveOrMap<>(labels.replica, Attachment.class, client);
        write(labels.add("a", Map.of("hash", new byte[] {1})));
        write(labels.add("a", Map.of("hash", new byte[] {2})));

        write(files.remove("a", files.get("a").getFirst()));

        assertEquals(
                List.of(2),
                files.get("a").stream().map(file -> (int) file.hash()[0]).toList());
    }

    @Test
    void shouldRemoveWhatIsEqualInWhateverForm() {
        Map<String, Object> other = new LinkedHashMap<>(); // in another order
        other.put("y", 2.0);
        other.put("x", 1);
        Map<String, Object> point = new LinkedHashMap<>();
        point.put("x", 1);
        point.put("y", 2);
        write(labels.add("a", point));
        write(labels.add("a", point));
        assertFalse(labels.remove("a", other).isDone());
        assertEquals(List.of(), labels.get("a"));
        assertEquals(0, labels.size());
    }

    @Test
    void shouldBeDoneWithARemovalOfNothingOnlyWhenTheOneBeforeItIs() {
        write(labels.add("a", "x"));
        assertTrue(labels.remove("a", "y").isDone());
        write(labels.remove("a", "x"));
        CompletableFuture<Level> again = labels.remove("a", "x");
        assertFalse(again.isDone());
        client.close();
        assertThrows(CompletionException.class, again::join);
    }

    private record Label(String name, @Nullable String color) {}

    /** As of a browser that leaves out what is not there, or writes more than this type has. */
    @Test
    void shouldTakeForOneWhatItsTypeCannotTellApart() {
        LiveOrMap<Label> typed = new LiveOrMap<>(client.replica("labels", MapKind.SETS), Label.class, client);
        write(labels.add("a", Map.of("name", "x")));
        write(labels.add("a", Map.of("name", "x", "by", "bob")));
        Label seen = new Label("x", null);
        write(typed.add("a", seen));
        assertEquals(List.of(seen), typed.get("a"));
        write(typed.remove("a", seen));
        assertEquals(List.of(), labels.get("a"));
    }

    /** A value of an application that needs the client, on another thread, to be compared. */
    private record Busy(int id, @JsonIgnore Runnable meanwhile) {
        @JsonCreator
        Busy(@JsonProperty("id") int id) {
            this(id, () -> {});
        }

        @Override
        public boolean equals(@Nullable Object other) {
            meanwhile.run();
            return other instanceof Busy that && id == that.id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    @Test
    void shouldHoldUpNobodyWhileItComparesValues() {
        LiveOrMap<Busy> busy = new LiveOrMap<>(client.replica("labels", MapKind.SETS), Busy.class, client);
        write(labels.add("a", Map.of("id", 1, "by", "bob")));
        Runnable another = () -> CompletableFuture.runAsync(() -> write(labels.add("a", "x")))
                .orTimeout(10, TimeUnit.SECONDS)
                .join();
        write(busy.remove("a", new Busy(1, another)));
        assertEquals(List.of("x"), labels.get("a"));
    }

    @Test
    void shouldRefuseANameThatIsInUseForAnotherKindOfMap() {
        ProtocolException why = assertThrows(ProtocolException.class, () -> client.replica("labels", MapKind.COUNTERS));
        assertEquals(ErrorCode.KIND_MISMATCH, why.code());
    }
}
