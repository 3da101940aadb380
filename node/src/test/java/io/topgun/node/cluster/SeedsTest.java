package io.topgun.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SeedsTest {
    private static final String SELF = "127.0.0.1:7101";
    private static final String SECOND = "127.0.0.2:7101";
    private static final String THIRD = "127.0.0.3:7101";

    @TempDir
    private Path directory;

    /** A cluster in which each node has the partition of its number. */
    private static Roster members(String... addresses) {
        Map<String, Replicas> members = new HashMap<>();
        for (String address : addresses) {
            members.put(address, Replicas.NONE.with(members.size(), ReplicaState.LIVE));
        }
        return new Roster(7, members);
    }

    private Seeds seeds() {
        return new Seeds(directory.resolve("members"));
    }

    @Test
    void shouldFindTheOthersAgainWhenItWasAloneAtAnotherAddress() {
        seeds().keep(members(SELF, SECOND, THIRD), true);
        seeds().keep(Roster.NONE, false);
        assertEquals(List.of(SELF, SECOND, THIRD), seeds().order(SELF, List.of(), 0));
    }

    @Test
    void shouldKeepASingleNodeThatItIsToJoinThoughItKnewNobody() {
        seeds().keepAtLast(Set.of(SECOND));
        assertEquals(List.of(SELF, SECOND), seeds().order(SELF, List.of(), 0));
    }

    /** Else it would begin a cluster of its own on loopback. */
    @Test
    void shouldBeOfItsClusterHoweverItsHostIsSpelled() {
        seeds().keep(members("[fd00::2]:7270"), true);
        assertFalse(seeds().isOfClusterAt("0.0.0.0"), "the others have left");
        seeds().keep(members("[fd00::1]:7270", "[fd00::2]:7270"), true);
        assertTrue(seeds().isOfClusterAt("fd00::2") && seeds().isOfClusterAt("node2"));
    }

    @Test
    void shouldStayOnLoopbackWhereOnlyItsClientsComeFromElsewhere() {
        seeds().keep(members(SELF, SECOND), true);
        assertTrue(seeds().isOfClusterAt("127.0.0.2"));
        assertFalse(seeds().isOfClusterAt("0.0.0.0"));
    }

    @Test
    void shouldKnowWhatEachHad() {
        Roster members = members(SELF, SECOND, THIRD);
        seeds().keep(members, true);
        assertEquals(members, seeds().kept());
    }

    /** What does not say who had what would end the keeper of slots, again and again. */
    @Test
    void shouldNameAFileThatIsDamaged() throws IOException {
        seeds().keep(members(SELF, SECOND), true);
        Path file = directory.resolve("members");
        Files.writeString(file, Files.readString(file).replace('L', 'M'));
        String why = String.valueOf(
                assertThrows(IllegalArgumentException.class, this::seeds).getMessage());
        assertTrue(why.startsWith(file + " is damaged"), why);
    }

    @Test
    void shouldTakeTheMembersThatAnEarlierVersionKeptForTheFirstGeneration() throws IOException {
        seeds().keep(members(SELF, SECOND), true);
        Files.delete(directory.resolve("members-generation"));
        assertEquals(new Roster(1, members(SELF, SECOND).had()), seeds().kept());
    }

    @Test
    void shouldTakeAGenerationThatIsNoTextForTheFirst() throws IOException {
        seeds().keep(members(SELF, SECOND), true);
        Files.write(directory.resolve("members-generation"), new byte[] {(byte) 0xff});
        assertEquals(1, seeds().kept().generation());
    }

    @Test
    void shouldForgetAMemberThatIsGone() {
        seeds().keep(members(SELF, SECOND, THIRD), true);
        seeds().keep(members(SELF, THIRD), true);
        assertEquals(List.of(SELF, THIRD), seeds().order(SELF, List.of(), 0));
    }

    @Test
    void shouldNotComeFirstWhenItWasToldWhomToJoin() {
        assertEquals(List.of(SECOND), seeds().order(SELF, List.of(SECOND), 9));
        assertEquals(List.of(SELF), seeds().order(SELF, List.of(), 0));
    }

    @Test
    void shouldBeginInItsTurnWhenNobodyComesBackOfThoseItWasWith() {
        seeds().keep(members(SELF, SECOND, THIRD), true);
        List<String> told = List.of(SECOND, THIRD);
        assertEquals(told, seeds().order(SELF, told, 0));
        assertEquals(SELF, seeds().order(SELF, told, 1).getFirst());
        String last = "127.0.0.4:7101";
        assertEquals(SECOND, seeds().order(last, told, 3).getFirst(), "three come before it");
        assertEquals(last, seeds().order(last, told, 4).getFirst());
    }

    @Test
    void shouldKeepTheClusterThatItIsToJoinWhateverItSeesAtItsEnd() {
        Seeds seeds = seeds();
        seeds.keepAtLast(Set.of(SECOND, THIRD));
        seeds.keep(members(SELF, "127.0.0.9:7101"), true);
        assertEquals(List.of(SELF, SECOND, THIRD), seeds().order(SELF, List.of(), 0));
    }

    @Test
    void shouldStillKnowWhatEachHadWhenItIsToJoinOthers() {
        seeds().keep(members(SELF, SECOND), true);
        seeds().keepAtLast(Set.of(THIRD));
        seeds().keep(members(SELF, SECOND), false);
        assertEquals(members(SELF, SECOND), seeds().kept());
        assertEquals(List.of(SELF, THIRD), seeds().order(SELF, List.of(), 0));

        seeds().keep(members(SELF, SECOND), true);
        assertEquals(List.of(SELF, SECOND), seeds().order(SELF, List.of(), 0));
    }
}
