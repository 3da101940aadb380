package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpClient;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SharedHttpTest {
    @Test
    void shouldBeTheSameUntilItsThreadHasEnded() throws InterruptedException {
        SharedHttp shared = new SharedHttp();
        HttpClient first = shared.get();
        assertSame(first, shared.get());
        first.shutdownNow();
        assertTrue(first.awaitTermination(Duration.ofSeconds(30)));
        assertNotSame(first, shared.get());
    }
}
