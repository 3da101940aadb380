package io.topgun.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import org.junit.jupiter.api.Test;

/** What lives as long as a node keeps nothing large. */
class KeptMemoryTest {
    private static String[] shared(String name) {
        return SharedNames.INSTANCE.list(new String[] {name}, 1);
    }

    @Test
    void shouldShareNoListOfLongNames() {
        assertSame(shared("name"), shared("name"));
        assertNotSame(shared("n".repeat(3_000)), shared("n".repeat(3_000)));
    }

    @Test
    void shouldLetGoOfABufferThatHasGrown() {
        CborWriter out = new CborWriter().bytes(new byte[100_000]);
        out.reset(1_000);
        assertEquals(1_000, out.buffer().length);
    }
}
