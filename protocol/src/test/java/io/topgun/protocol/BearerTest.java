package io.topgun.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BearerTest {
    @Test
    void shouldLeaveOutTheLineBreakOfAFile() {
        assertEquals("Bearer secret", Bearer.of("secret\r\n", "it"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"secret\nmore", "secret\u007f", "secreté", "secret€"})
    void shouldRefuseWhatNoHeaderTakesWithoutTellingIt(String token) {
        var refusal = assertThrows(IllegalArgumentException.class, () -> Bearer.of(token, "it"));
        assertFalse(String.valueOf(refusal.getMessage()).contains("secret"));
    }
}
