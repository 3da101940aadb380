package io.topgun.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class AddressesTest {
    private static final URI OWN = URI.create("ws://a:1/sync");
    private static final URI TOLD = URI.create("ws://b:1/sync");

    @Test
    void shouldStandForTheSocketOfANode() {
        assertEquals(OWN, Addresses.sync("http://a:1"));
        assertEquals(OWN, Addresses.sync("ws://a:1/"));
        assertEquals(URI.create("wss://a/grid"), Addresses.sync("https://a/grid"));
        assertThrows(IllegalArgumentException.class, () -> Addresses.sync("a:1"));
        assertThrows(IllegalArgumentException.class, () -> Addresses.sync("ftp://a"));
    }

    @Test
    void shouldComeBackToTheFirstThatWasPassedOverOnceAllOthersWereTried() {
        Addresses addresses = new Addresses(List.of(OWN), new Random(1));
        addresses.tell(List.of("http://a:1", "http://b:1"));
        assertFalse(addresses.passOver(), "the other one has no second disk either");
        addresses.tell(List.of("http://b:1", "http://c:1"));
        for (int round = 0; round < 2; round++) {
            assertTrue(addresses.passOver() && addresses.next() && addresses.next());
            assertTrue(addresses.hasUntried(), "so it has no more time than others");
            assertTrue(addresses.passOver() && addresses.next(), "it may be the same node by another name");
            assertEquals(OWN, addresses.current());
            assertFalse(addresses.passOver() || addresses.hasUntried() || addresses.next());
        }
    }

    @Test
    void shouldTryEachOnceBeforeItBeginsAgain() {
        Addresses addresses = new Addresses(List.of(OWN), new Random(1));
        addresses.tell(List.of("http://a:1", "http://b:1", "nonsense"));
        assertTrue(addresses.next());
        assertEquals(TOLD, addresses.current());
        assertFalse(addresses.next());
        assertEquals(OWN, addresses.current());
    }

    @Test
    void shouldStayOnceAtOneThatHasProvedGood() {
        Addresses addresses = new Addresses(List.of(OWN, TOLD), new Random(1));
        assertFalse(addresses.stay());
        addresses.settle();
        assertTrue(addresses.stay());
        assertFalse(addresses.stay());
        addresses.settle();
        addresses.next();
        assertFalse(addresses.stay());
    }

    @Test
    void shouldTellAllFromTheCurrentOneOn() {
        Addresses addresses = new Addresses(List.of(OWN), new Random(1));
        addresses.tell(List.of("http://a:1", "http://b:1"));
        addresses.next();
        assertEquals(List.of(TOLD, OWN), addresses.known());
    }

    @Test
    void shouldGoNowhereWithoutTlsWhenAllThatIsConfiguredHasIt() {
        Addresses addresses = new Addresses(List.of(URI.create("wss://a/sync")), new Random(1));
        addresses.tell(List.of("http://b:1"));
        assertFalse(addresses.hasUntried());
    }
}
