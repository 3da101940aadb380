package io.topgun.node.cluster;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import io.topgun.node.cluster.Islands.Sighting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.remote.RARP;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scala.Option;

class IslandsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    /** Remoting has so many connections to a node at a time: for its control, ordinary and large messages. */
    private static final int STREAMS = 3;

    private final List<ActorSystem<Object>> systems = new ArrayList<>();
    /** What nodes that gave way are to join. */
    private final Set<String> greater = ConcurrentHashMap.newKeySet();
    /** They are to end though their disks hang as they keep that. */
    private final CompletableFuture<Void> disk = new CompletableFuture<>();

    private static NodeId node(int number) {
        return new NodeId("pekko://topgun@127.0.0." + number + ":7270", number);
    }

    private ActorSystem<Object> start(int number) {
        return start(number, 0);
    }

    /** Not node 1 for a port that was given up: at that address any other test may have taken it. */
    private ActorSystem<Object> start(int number, int port) {
        return start("topgun", number, port);
    }

    private ActorSystem<Object> start(String cluster, int number, int port) {
        ActorSystem<Object> system = system(cluster, number, port, "");
        systems.add(system);
        return system;
    }

    /** Node {@code number} of a machine, which is in no cluster yet. */
    static ActorSystem<Object> system(int number, int port, String settings) {
        return system("topgun", number, port, settings);
    }

    private static ActorSystem<Object> system(String cluster, int number, int port, String settings) {
        return ActorSystem.create(
                Behaviors.empty(),
                cluster,
                ConfigFactory.parseString("pekko.remote.artery.canonical { hostname = \"127.0.0." + number
                                + "\", port = " + port + " }\n" + settings)
                        .withFallback(ConfigFactory.parseResources("topgun.conf"))
                        .withFallback(ConfigFactory.load())
                        .resolve());
    }

    private Directory join(ActorSystem<Object> node, ActorSystem<Object> other, Set<String> known) {
        NodeId id = NodeId.of(Cluster.get(node).selfMember().uniqueAddress());
        DistributedDirectory directory = DistributedDirectory.start(
                node, new NodeInfo(id, id.uid(), 1, "", true, false, Replicas.NONE), Roster.NONE);
        node.systemActorOf(Islands.create(directory, this::keep), "islands", Props.empty())
                .tell(new Islands.Known(known));
        Cluster.get(node)
                .manager()
                .tell(Join.create(Cluster.get(other).selfMember().address()));
        await().atMost(PATIENCE)
                .until(() -> Cluster.get(node).selfMember().status().equals(MemberStatus.up()));
        return directory;
    }

    private void keep(Set<String> addresses) {
        greater.addAll(addresses);
        disk.join();
    }

    @AfterEach
    void stop() {
        disk.complete(null);
        systems.forEach(ActorSystem::terminate);
        systems.forEach(
                system -> system.getWhenTerminated().toCompletableFuture().join());
    }

    @Test
    void shouldGiveWayToTheGreaterClusterAndAmongEqualsToTheLowestNode() {
        assertTrue(Islands.yields(List.of(node(1)), List.of(node(2), node(3))));
        assertFalse(Islands.yields(List.of(node(2), node(3)), List.of(node(1))));
        assertTrue(Islands.yields(List.of(node(3), node(4)), List.of(node(5), node(2))));
        assertFalse(Islands.yields(List.of(node(5), node(2)), List.of(node(3), node(4))));
    }

    @Test
    void shouldNotGiveWayWhenTheOtherCountsEarlierRunsOfItsOwnNodes() {
        List<NodeId> restarted = List.of(new NodeId(node(1).address(), 11), new NodeId(node(2).address(), 12));
        assertFalse(Islands.yields(restarted, List.of(node(1), node(2), node(3))));
    }

    @Test
    void shouldCallOnTheNextThreeMembersAndNeverOnItself() {
        List<NodeId> five = List.of(node(1), node(2), node(3), node(4), node(5));
        assertEquals(
                List.of(node(5).address(), node(1).address(), node(2).address()),
                Islands.neighbours(node(4), five).toList());
        assertEquals(
                List.of(node(1).address()),
                Islands.neighbours(node(2), five.subList(0, 2)).toList());
        assertEquals(List.of(), Islands.neighbours(node(1), List.of(node(1))).toList());
    }

    @Test
    void shouldEndTheNodesOfTheSmallerClusterWhenItMeetsTheGreater() {
        ActorSystem<Object> first = start(2);
        ActorSystem<Object> second = start(3);
        ActorSystem<Object> alone = start(1);
        join(first, first, Set.of());
        join(second, first, Set.of());
        join(alone, alone, Set.of(Cluster.get(second).selfMember().address().toString()));
        awaitEnd(alone);
        assertEquals(MemberStatus.up(), Cluster.get(first).selfMember().status());
        assertEquals(MemberStatus.up(), Cluster.get(second).selfMember().status());
        assertEquals(Set.of(address(first), address(second)), greater);
    }

    /** It has slept for so long that remoting has forgotten it there, so its heartbeats are answered as any stranger's. */
    @Test
    void shouldEndANodeThatIsCalledOnByAMemberWhoDoesNotCountItAsOne() {
        ActorSystem<Object> first = start(1);
        ActorSystem<Object> asleep = start(2);
        NodeId caller = join(first, first, Set.of()).view().self();
        Directory directory = join(asleep, first, Set.of());
        await().atMost(PATIENCE).until(() -> directory.view().node(caller).isPresent());
        // Its own calls would name the other one.
        Adapter.toClassic(first).actorSelection("/system/islands").tell(PoisonPill.getInstance(), ActorRef.noSender());
        await().atMost(PATIENCE).until(() -> {
            asleep.eventStream()
                    .tell(new EventStream.Publish<>(
                            new Sighting(caller, List.of(caller), false, address(asleep), false)));
            return asleep.getWhenTerminated().toCompletableFuture().isDone();
        });
        assertEquals(Set.of(), greater);
    }

    /** Of its old run remoting has broken off with it, and its disk, which could tell it of the others, is lost. */
    @Test
    void shouldFindANodeThatTheOthersWentOnWithoutAndThatKnowsNobody() {
        ActorSystem<Object> first = start(12);
        ActorSystem<Object> second = start(13);
        ActorSystem<Object> lost = start(11);
        Directory directory = join(first, first, Set.of());
        join(second, first, Set.of());
        join(lost, first, Set.of());
        await().atMost(PATIENCE).until(() -> directory.view().nodes().size() == 3);
        int port = Cluster.get(lost).selfMember().address().getPort().orElseThrow();
        Cluster.get(first)
                .manager()
                .tell(new Down(Cluster.get(lost).selfMember().address()));
        awaitEnd(lost);
        ActorSystem<Object> wiped = start(11, port);
        join(wiped, wiped, Set.of());
        awaitEnd(wiped);
        assertEquals(Set.of(address(first), address(second)), greater);
    }

    /** It comes at once, and they are slow to miss the one that was at its address, as after heartbeats that came unevenly. */
    @Test
    void shouldCallANodeThatHasLostItsDiskBeforeItBeginsACluster(@TempDir Path disk) {
        String slow = "pekko.cluster.failure-detector.acceptable-heartbeat-pause = 1 minute";
        ActorSystem<Object> first = system(12, 0, slow);
        ActorSystem<Object> second = system(13, 0, slow);
        ActorSystem<Object> lost = system(11, 0, "pekko.coordinated-shutdown.run-by-actor-system-terminate = off");
        systems.addAll(List.of(first, second, lost));
        Directory directory = join(first, first, Set.of());
        join(second, first, Set.of());
        join(lost, first, Set.of());
        await().atMost(PATIENCE).until(() -> directory.view().nodes().size() == 3);
        int port = Cluster.get(lost).selfMember().address().getPort().orElseThrow();
        lost.terminate();
        awaitEnd(lost);
        ActorSystem<Object> wiped = start(11, port);
        Joining.start(wiped, List.of(), new Seeds(disk.resolve("members")), true, asked -> {});
        await().atMost(PATIENCE)
                .until(() -> Cluster.get(wiped).selfMember().status().equals(MemberStatus.up()));
        assertEquals(3, Cluster.get(wiped).state().members().size());
    }

    /** A machine that has lost its power closes none, and what is sent on them TCP tries again only after up to two minutes. */
    @Test
    void shouldKeepNoConnectionToANodeThatTheOthersWentOnWithout() throws IOException {
        ActorSystem<Object> first = start(12);
        ActorSystem<Object> lost = start(11);
        Directory directory = join(first, first, Set.of());
        join(lost, first, Set.of());
        await().atMost(PATIENCE).until(() -> directory.view().nodes().size() == 2);
        Address address = Cluster.get(lost).selfMember().address();
        Cluster.get(first).manager().tell(new Down(address));
        awaitEnd(lost);
        List<Socket> open = new ArrayList<>();
        try (ServerSocket silent = new ServerSocket(
                address.getPort().orElseThrow(),
                50,
                InetAddress.getByName(address.getHost().orElseThrow()))) {
            silent.setSoTimeout(15_000);
            while (open.size() <= STREAMS) {
                open.add(silent.accept());
            }
        } finally {
            for (Socket socket : open) {
                socket.close();
            }
        }
    }

    /** Remoting has each of them in quarantine at the other, as behind a cut of which both sides went on. */
    @Test
    void shouldFindANodeThatHasGivenUpThisOneToo() {
        ActorSystem<Object> first = start(1);
        ActorSystem<Object> second = start(2);
        join(first, first, Set.of(address(second)));
        join(second, second, Set.of(address(first)));
        // Remoting ignores a quarantine of a node that it has never talked to.
        Adapter.toClassic(first)
                .actorSelection(address(second) + "/system/islands")
                .resolveOne(PATIENCE)
                .toCompletableFuture()
                .join();
        quarantine(first, second);
        quarantine(second, first);
        awaitEnd(second);
        assertEquals(Set.of(address(first)), greater);
    }

    private static void quarantine(ActorSystem<Object> by, ActorSystem<Object> node) {
        UniqueAddress other = Cluster.get(node).selfMember().uniqueAddress();
        ((RARP) RARP.get(Adapter.toClassic(by)))
                .provider()
                .quarantine(other.address(), Option.apply(other.longUid()), "a cut");
    }

    /** A copy of a backup, say, that is started where a node was retired. */
    @Test
    void shouldNotGiveWayForCallsOnANodeThatHasLeft() {
        ActorSystem<Object> alone = start(1);
        join(alone, alone, Set.of());
        Sighting call = new Sighting(node(2), List.of(node(2), node(3)), false, address(alone), true);
        await().during(Duration.ofSeconds(6)).atMost(PATIENCE).until(() -> {
            alone.eventStream().tell(new EventStream.Publish<>(call));
            return greater.isEmpty();
        });
    }

    /** A test cluster may get an address that a node of production had. */
    @Test
    void shouldLeaveAClusterOfAnotherNameAlone() {
        ActorSystem<Object> first = start(2);
        ActorSystem<Object> second = start(3);
        ActorSystem<Object> other = start("staging", 1, 0);
        String asKnown = address(other).replace("staging", "topgun");
        join(first, first, Set.of(asKnown));
        join(second, first, Set.of(asKnown));
        join(other, other, Set.of(address(first).replace("topgun", "staging")));
        await().during(Duration.ofSeconds(10))
                .atMost(PATIENCE)
                .until(() -> Cluster.get(other).selfMember().status().equals(MemberStatus.up()));
        assertEquals(Set.of(), greater);
    }

    /** As from a node that has talked to an earlier one at this address, and so needs no answer to its handshake. */
    @Test
    void shouldPassOnOnlySightingsOfItsOwnClusterThatAreMeantForIt() {
        ActorSystem<Object> node = start(1);
        TestProbe<Sighting> probe = TestProbe.create(node);
        Adapter.toClassic(node).getEventStream().subscribe(Adapter.toClassic(probe.getRef()), Sighting.class);
        NodeId foreign = new NodeId("pekko://staging@127.0.0.2:7270", 2);
        List<NodeId> members = List.of(node(3), node(4));
        Sighting own = new Sighting(node(3), members, true, address(node), false);
        Serializer serializer =
                SerializationExtension.get(Adapter.toClassic(node)).findSerializerFor(own);
        Consumer<byte[]> read =
                bytes -> ((SightingSerializer) serializer).fromBinary(bytes, Serializers.manifestFor(serializer, own));
        read.accept(serializer.toBinary(new Sighting(foreign, List.of(foreign), false, address(node), false)));
        read.accept(serializer.toBinary(new Sighting(node(3), members, true, "pekko://topgun@topgun-1:7270", false)));
        read.accept(serializer.toBinary(own));
        probe.expectMessage(own);
        // That of an earlier version ends before the address, which takes one byte where it is empty, and a boolean.
        byte[] bytes = serializer.toBinary(new Sighting(node(3), members, true, "", false));
        read.accept(Arrays.copyOf(bytes, bytes.length - 2));
        probe.expectMessage(own);
    }

    private static String address(ActorSystem<Object> node) {
        return Cluster.get(node).selfMember().address().toString();
    }

    private static void awaitEnd(ActorSystem<Object> node) {
        await().atMost(PATIENCE)
                .until(() -> node.getWhenTerminated().toCompletableFuture().isDone());
    }
}
