package io.topgun.node.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DrainingTest {
    private final OpenConnections open = new OpenConnections();
    private volatile boolean othersStay = true;

    private final class Client implements OpenConnections.Connection {
        private final boolean isSession;
        private volatile boolean isClosed;

        Client(boolean isSession) {
            this.isSession = isSession;
            open.add(this);
        }

        @Override
        public boolean isSession() {
            return isSession;
        }

        @Override
        public void close() {
            isClosed = true;
            open.remove(this);
        }
    }

    private Draining within(int seconds) {
        return new Draining(Duration.ofSeconds(seconds), () -> othersStay);
    }

    @ParameterizedTest
    @CsvSource({
        "50, 20, 0, 0",
        "200, 20, 0, 200",
        "200, 20, 1000, 150",
        "200, 20, 5000, 0",
        "10000, 20, 1000, 9500",
        "10000, 20, 20000, 0",
        "10000, 0, 0, 0"
    })
    void shouldLetClientsGoEvenlyAndInTime(int clients, int timeoutSeconds, long elapsedMs, int staying) {
        assertEquals(staying, within(timeoutSeconds).staying(clients, elapsedMs));
    }

    @Test
    void shouldKeepOnlySessionsThatWereThereAndOnlyWhileOthersStay() throws Exception {
        List<Client> crowd =
                Stream.generate(() -> new Client(true)).limit(20_000).toList();
        Client plain = new Client(false);

        CompletableFuture<Void> gone = open.close(within(300)).toCompletableFuture();

        assertTrue(plain.isClosed);
        assertTrue(new Client(true).isClosed);
        assertFalse(gone.isDone());
        othersStay = false;
        gone.get(30, TimeUnit.SECONDS);
        assertTrue(crowd.stream().allMatch(client -> client.isClosed));
    }
}
