package io.topgun.node.hub;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Set;
import org.junit.jupiter.api.Test;

class InterestsTest {
    @Test
    void shouldHaveASubscriberAmongAllUntilItsLastMapGoes() {
        Interests interests = new Interests();
        Subscriber one = new Hubs.Listener();
        Subscriber other = new Hubs.Listener();
        interests.add(other, Set.of("c"));
        interests.add(one, Set.of("a", "b"));
        interests.add(one, Set.of("b"));
        interests.remove(one, Set.of("a", "c"));
        assertEquals(Set.of(one, other), interests.all());
        interests.remove(one, Set.of("b"));
        assertEquals(Set.of(other), interests.all());
    }
}
