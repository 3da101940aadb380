package io.topgun.node.hub;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.node.cluster.Delay;
import io.topgun.node.partition.Change;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients with maps of their own come to a node that reads from another one. */
class HubWishesTest {
    private static final String SELECTION = "m?{\"f\":1}";

    private final Hubs hubs = new Hubs("a", "b");
    private final Hubs.Host a = hubs.host("a");
    private final Hubs.Host b = hubs.host("b");
    private long seq;

    @BeforeEach
    void hold() {
        b.hold(3);
        hubs.settle();
    }

    private Hubs.Listener comes(String... maps) {
        Hubs.Listener listener = a.listener(1, maps);
        hubs.settle();
        return listener;
    }

    private void tick() {
        a.run(new Hub.Tick());
        hubs.settle();
    }

    private static String[] notesOf(int users) {
        return IntStream.range(0, users).mapToObj(user -> "notes:" + user).toArray(String[]::new);
    }

    /** How often a wish is told in so many seconds in which nothing arrives. */
    private long wishesIn(int seconds, Delay delay) {
        hubs.delay = delay;
        hubs.sent.clear();
        for (int second = 0; second < seconds; second++) {
            hubs.nowMs += 1_000;
            tick();
        }
        return hubs.sent.stream()
                .filter(message -> message instanceof Hub.Want || message instanceof Hub.Amend)
                .count();
    }

    /** Those of these maps whose changes leave the other node. */
    private List<String> forwarded(String... maps) {
        hubs.sent.clear();
        for (String map : maps) {
            b.publish(new Change.Merged(3, ++seq, Set.of(map), List.of(), Hubs.NO_CELLS));
        }
        List<String> forwarded = new ArrayList<>();
        for (Object message : hubs.sent) {
            ((Hub.Forwarded) message).changes().forEach(change -> forwarded.addAll(change.maps()));
        }
        hubs.settle();
        return forwarded;
    }

    @Test
    void shouldNotTellBehindAComparisonWhatHasWaitedSinceBeforeThePromise() {
        comes("busy");
        Hubs.Listener first = comes(SELECTION);
        hubs.losing = true;
        b.publish(new Change.Merged(3, ++seq, Set.of("busy"), List.of(), Hubs.NO_CELLS));
        hubs.settle();
        hubs.losing = false;
        tick();
        assertEquals(List.of(SELECTION), forwarded(SELECTION), "an entry enters, and waits behind the gap");
        a.run(new Hub.NoInterest(first, OptionalLong.empty(), Set.of(SELECTION)));
        comes("other");
        assertEquals(List.of(), forwarded(SELECTION), "it leaves");
        Hubs.Listener second = comes(SELECTION);
        tick();
        assertEquals(List.of(), second.seqs());
    }

    /** No bundle would be missing if its replicas told nothing of it, so nobody would compare. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldHaveTheOtherNodeLookOutForASelection(boolean isAllToldAgain) {
        comes(notesOf(10));
        comes(SELECTION);
        if (isAllToldAgain) {
            b.restart();
            wishesIn(10, Delay.NONE);
        }
        b.run(new Hub.Tick());
        List<String> names = new ArrayList<>();
        b.selections.retain(names::add);
        assertEquals(List.of(SELECTION), names);
    }

    @Test
    void shouldReadAPartitionThereAgainOnlyOnceThatIsPromisedAnew() {
        b.hold(4);
        Hubs.Listener listener = comes("m");
        hubs.losing = true;
        a.hold(3);
        hubs.settle();
        a.letGo(3);
        hubs.settle();
        assertEquals(Optional.empty(), listener.sources.of(3));
    }

    @Test
    void shouldTellOnlyTheMapsThatHaveComeAndGone() {
        comes(notesOf(1_000));
        a.run(new Hub.NoInterest(comes("gone"), OptionalLong.empty(), Set.of("gone")));
        hubs.sent.clear();
        assertEquals(List.of(1L), comes("new").interests);
        Hub.Amend amend = (Hub.Amend) hubs.sent.getFirst();
        assertEquals(List.of("new"), amend.want().maps());
        assertEquals(List.of("gone"), amend.without());
        assertEquals(List.of("notes:7", "new"), forwarded("notes:7", "gone", "new"));
    }

    @Test
    void shouldTellNotAllMapsAgainWhenATickFindsAWishUnderWay() {
        comes("staying");
        a.run(new Hub.NoInterest(comes("gone"), OptionalLong.empty(), Set.of("gone")));
        hubs.sent.clear();
        tick();
        assertTrue(hubs.sent.stream().noneMatch(Hub.Want.class::isInstance), hubs.sent::toString);
        assertEquals(List.of("staying"), forwarded("staying", "gone"));
    }

    @Test
    void shouldTellAllMapsToANodeOfAnEarlierVersion() {
        comes("first");
        Hub.Confirmed last = (Hub.Confirmed) hubs.sent.getLast();
        a.run(new Hub.Confirmed(b.id, last.version(), last.born(), last.number(), last.clockMs(), last.ageMs(), false));
        hubs.sent.clear();
        comes("second");
        assertEquals(Set.of("first", "second"), Set.copyOf(((Hub.Want) hubs.sent.getFirst()).maps()));
    }

    @Test
    void shouldAskForWhatCameAndWentWhileAWishWasLost() {
        Hubs.Listener first = comes("first", "gone");
        hubs.losing = true;
        Hubs.Listener second = comes("second");
        Hubs.Listener third = comes("third");
        a.run(new Hub.NoInterest(first, OptionalLong.empty(), Set.of("gone")));
        assertEquals(List.of(1L), comes("first").interests, "as it was promised before");
        assertEquals(List.of(), second.interests);
        hubs.losing = false;
        tick();
        assertEquals(List.of(1L), second.interests);
        assertEquals(List.of(1L), third.interests);
        assertEquals(List.of("first", "second", "third"), forwarded("first", "gone", "second", "third"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotRepeatALargeWishWhileItWaitsForTheLink(boolean isAmendment) {
        if (isAmendment) {
            comes("first");
        }
        hubs.losing = true;
        Hubs.Listener many = comes(notesOf(30_000));
        assertEquals(0, wishesIn(19, new Delay(0, 20_000)));
        assertEquals(1, wishesIn(5, new Delay(0, 20_000)), "a probe is back that left behind it");
        hubs.losing = false;
        assertEquals(1, wishesIn(5, Delay.NONE));
        assertEquals(List.of(1L), many.interests);
    }

    @Test
    void shouldRepeatAWishThatDoesNotTakeTheLaneThatIsBehind() {
        hubs.losing = true;
        comes(notesOf(1_000));
        assertEquals(5, wishesIn(5, new Delay(0, 20_000)));
        assertEquals(0, wishesIn(5, new Delay(20_000, 0)));
    }

    @Test
    void shouldKeepAPromiseWhoseConfirmationWaitsForTheLink() {
        hubs.losing = true;
        hubs.sent.clear();
        comes(notesOf(1_000));
        for (int second = 0; second < 40; second++) {
            List.copyOf(hubs.sent).forEach(message -> b.run((Hub.Command) message));
            b.run(new Hub.Tick());
            assertEquals(0, wishesIn(1, new Delay(60_000, 60_000)));
        }
        assertEquals(List.of("notes:7"), forwarded("notes:7"));
    }

    @Test
    void shouldRepeatASmallWishThoughTheLinkIsBehind() {
        comes(notesOf(30_000));
        hubs.losing = true;
        comes("new");
        assertEquals(5, wishesIn(5, new Delay(60_000, 60_000)));
    }

    @Test
    void shouldAskForAllAgainWhenTheOtherHasForgottenIt() {
        comes("first");
        hubs.nowMs += 60_000;
        b.run(new Hub.Tick());
        Hubs.Listener second = comes("second");
        assertEquals(List.of(), second.interests);
        tick();
        assertEquals(List.of(1L), second.interests);
        assertEquals(List.of("first", "second"), forwarded("first", "second"));
    }

    @Test
    void shouldCompareWhenItIsPromisedAgainWhatAWishThatCameLateLeftOut() {
        comes("first");
        long early = ((Hub.Confirmed) hubs.sent.getLast()).version();
        Hubs.Listener listener = comes("second");
        hubs.nowMs += 60_000;
        b.run(new Hub.Tick());
        b.run(new Hub.Want(b.id, a.id, early, List.of(3), List.of("first"), a.ref(), true));
        hubs.settle();
        SourceTable compared = listener.sources;
        assertEquals(List.of(), forwarded("second"));
        tick();
        assertEquals("{3}", compared.differing(listener.sources).toString());
    }

    @Test
    void shouldKeepItsPromiseWhenAnEarlierAmendmentComesLate() {
        a.run(new Hub.NoInterest(comes("m"), OptionalLong.empty(), Set.of("m")));
        hubs.sent.clear();
        comes("other");
        Hub.Amend without = (Hub.Amend) hubs.sent.getFirst();
        comes("m");
        hubs.sent.clear();
        b.run(without);
        assertEquals(List.of(), hubs.sent);
        assertEquals(List.of("m"), forwarded("m"));
    }

    @Test
    void shouldForwardThatChangesWereOmitted() {
        b.hold(3);
        hubs.settle();
        Hubs.Listener listener = a.listener(1, SELECTION);
        hubs.settle();
        Change omitted = new Change.Omitted(3, 7, Set.of(SELECTION));
        b.publish(omitted);
        hubs.settle();
        assertEquals(
                List.of(omitted),
                listener.told.stream().map(SharedDelta::change).toList());
    }

    @Test
    void shouldHaveANodeOfAnEarlierVersionCompareForWhatWasOmitted() {
        b.hold(3);
        hubs.settle();
        Hubs.Listener listener = a.listener(1, SELECTION);
        hubs.settle();
        long version = ((Hub.Confirmed) hubs.sent.getLast()).version();
        b.run(new Hub.Want(b.id, a.id, version, List.of(3), List.of(SELECTION), a.ref(), false));
        hubs.settle();
        Source before = listener.sources.of(3).orElseThrow();
        b.publish(new Change.Omitted(3, 7, Set.of(SELECTION)));
        for (int tick = 0; tick < 2; tick++) {
            a.run(new Hub.Tick());
            hubs.settle();
        }
        assertEquals(List.of(), listener.told);
        assertFalse(before.is(listener.sources.of(3).orElseThrow()));
    }

    @Test
    void shouldNotLookAtWhoWaitsWhenOthersComeAndGo() {
        comes("shared");
        hubs.losing = true;
        Watched own = new Watched();
        Hubs.Listener waiting = new Hubs.Listener();
        a.run(new Hub.Interest(waiting, 1, own));
        a.run(new Hub.Interest(waiting, 2, Set.of("ended")));
        a.run(new Hub.NoInterest(waiting, OptionalLong.of(2), Set.of("ended")));
        hubs.settle();
        own.looks = 0;
        Hubs.Listener other = comes("shared");
        a.run(new Hub.NoInterest(other, OptionalLong.empty(), Set.of("shared")));
        assertEquals(List.of(1L), other.interests);
        assertEquals(0, own.looks);
        hubs.losing = false;
        comes("ended");
        tick();
        assertEquals(List.of(1L), waiting.interests);
    }

    /** One frame may begin and end 30,000 subscriptions of a map that another one keeps open. */
    @Test
    void shouldKeepNoInterestThatHasEndedThoughItsMapsAreStillWanted() {
        hubs.losing = true;
        Hubs.Listener waiting = new Hubs.Listener();
        a.run(new Hub.Interest(waiting, 1, Set.of("m")));
        a.run(new Hub.Interest(waiting, 2, Set.of("m")));
        a.run(new Hub.NoInterest(waiting, OptionalLong.of(2), Set.of()));
        hubs.settle();
        hubs.losing = false;
        tick();
        assertEquals(List.of(1L), waiting.interests);
    }

    /** One map, and how often it was looked at. */
    private static final class Watched extends AbstractSet<String> {
        private int looks;

        @Override
        public Iterator<String> iterator() {
            looks++;
            return List.of("own").iterator();
        }

        @Override
        public int size() {
            return 1;
        }
    }
}
