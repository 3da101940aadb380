package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.topgun.client.LockAnswer.Kind;
import io.topgun.protocol.Addresses;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which node is asked next. */
@Timeout(60)
class LockOwnerTest {
    private static final long SOON_MS = 20;

    private final LockNodes nodes = new LockNodes();
    private final LockNodes.Node first = nodes.start();
    private final List<LockNodes.Node> others =
            Stream.generate(nodes::start).limit(5).toList();
    private final List<URI> uris = Stream.concat(Stream.of(first), others.stream())
            .map(node -> Addresses.sync(node.address()))
            .toList();
    private final Locks locks = locks(uris);

    private static Locks locks(List<URI> known) {
        return new Locks(() -> known, Optional.of(() -> LockNodes.TOKEN), Runnable::run, 60_000);
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    /** The leader of three is killed, and the others elect the next. */
    @Test
    void shouldNotCountAClosedPortAmongItsTries() throws Exception {
        first.die();
        others.forEach(node -> node.refuse(503));
        LockOwner owner = locks.beginWait("a");
        for (int i = 0; i < 3; i++) {
            owner.acquire(0);
        }
        assertFalse(owner.isStranded());

        owner.acquire(0);

        assertTrue(owner.isStranded());
    }

    /** It has lost its power, and the client has not given up its own connection yet. */
    @Test
    void shouldNotBeginAtANodeThatWasSilentToAnother() throws Exception {
        LockOwner before = locks.beginWait("a");
        long fence = before.acquire(5_000).fence();
        first.hang();
        before.renew(fence, SOON_MS);

        assertEquals(Kind.HELD, locks.beginWait("b").acquire(5_000).kind());
    }

    /** It was the leader and has lost its power, and the others take long to elect. */
    @ParameterizedTest
    @CsvSource({"2, 3", "3, 4", "4, 6"})
    void shouldNotAskTwiceInARowWhereItGotTheLock(int known, int failures) throws Exception {
        LockOwner owner = locks(uris.subList(0, known)).beginWait("a");
        long fence = owner.acquire(5_000).fence();
        first.hang();
        others.forEach(node -> node.refuse(503));
        for (int i = 0; i < failures; i++) {
            owner.renew(fence, SOON_MS);
        }
        others.forEach(LockNodes.Node::recover);

        assertEquals(Kind.HELD, owner.renew(fence, 2_000).kind());
    }

    /** The first is a balancer, and the addresses that the nodes tell cannot be reached. */
    @Test
    void shouldTurnBackToWhereItGotTheLockBeforeItHasWaitedForAllOthers() throws Exception {
        others.forEach(LockNodes.Node::hang);
        LockOwner owner = locks.beginWait("a");
        long fence = owner.acquire(5_000).fence();
        first.refuse(503);
        owner.renew(fence, 2_000);
        first.recover();
        owner.renew(fence, SOON_MS);
        owner.renew(fence, SOON_MS);

        assertEquals(Kind.HELD, owner.renew(fence, 2_000).kind());
    }
}
