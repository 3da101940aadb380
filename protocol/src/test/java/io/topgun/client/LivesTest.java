package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.crdt.Cell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Entries that end, of a client that never connects. */
class LivesTest {
    private final ClientCore client = new ClientCore(ClientSettings.of("http://a"));
    private final LiveMap<Object> codes = new LiveMap<>(client.replica("m", MapKind.VALUES), Object.class, client);

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void shouldCountATimeToLiveFromNowThoughAnotherClientHasStampedAhead() {
        Stamp ahead = Stamp.of(System.currentTimeMillis() + 50_000, 0, "fast");
        client.write(sender -> {
            new Receding(() -> 0).showAhead(codes.replica, "a", ValueCell.set(ahead, new byte[] {1}, Life.FOREVER));
            return sender;
        });

        long beforeMs = System.currentTimeMillis();
        assertFalse(codes.set("code", 1234, Duration.ofHours(1)).isDone());

        Cell code = codes.replica.cell("code").orElseThrow();
        assertTrue(Cells.setAt(code).compareTo(ahead) > 0);
        assertTrue(code.isVisible(beforeMs + 3_599_999));
        assertFalse(code.isVisible(System.currentTimeMillis() + 3_600_000));
    }
}
