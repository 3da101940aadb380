package io.topgun.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StallTest {
    private final Stall stall = new Stall();

    private int roundsUntilDead() {
        int rounds = 1;
        while (stall.round() != Stall.Finding.DEAD) {
            rounds++;
        }
        return rounds;
    }

    private int roundsBehindAnAnswer() {
        stall.end();
        return roundsUntilDead();
    }

    @Test
    void shouldWaitLongerForTheFirstAnswer() {
        assertEquals(10, roundsUntilDead());
    }

    @Test
    void shouldWaitTwiceAsLongEachTimeThoughANewConnectionCarriesAtFirst() {
        assertEquals(
                List.of(5, 10, 20, 40, 80, 80),
                Stream.generate(this::roundsBehindAnAnswer).limit(6).toList());
    }

    @Test
    void shouldForgetThatOnceTheLaneHasBeenSoundForLong() {
        roundsUntilDead();
        assertFalse(stall.isRecurring());
        roundsUntilDead();
        assertTrue(stall.isRecurring());
        for (int round = 0; round < Stall.SOUND_ROUNDS; round++) {
            stall.end();
            assertEquals(Stall.Finding.CARRIES, stall.round());
        }
        assertFalse(stall.isRecurring());
        assertEquals(5, roundsBehindAnAnswer());
    }
}
