package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ListenersTest {
    private final Listeners listeners = new Listeners("m");
    private final List<String> called = new ArrayList<>();

    @Test
    void shouldNotCallOneThatHasEndedAmidARound() {
        List<Runnable> ends = new ArrayList<>();
        listeners.add(keys -> ends.getFirst().run());
        ends.add(listeners.add(keys -> called.add("ended")));
        listeners.add(keys -> called.add("staying"));
        listeners.add(keys -> listeners.clear());
        listeners.add(keys -> called.add("closed"));

        listeners.tell(Set.of("k"));

        assertEquals(List.of("staying"), called);
    }
}
