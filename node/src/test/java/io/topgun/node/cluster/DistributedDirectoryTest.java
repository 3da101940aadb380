package io.topgun.node.cluster;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.CollectionConverters;

/** Three nodes that tell each other of themselves over real remoting. */
class DistributedDirectoryTest {
    private static final Duration PATIENCE = Duration.ofSeconds(40);

    private final List<Node> nodes = new ArrayList<>();

    private record Node(
            ActorSystem<Object> system, DistributedDirectory directory, ConcurrentMap<NodeId, NodeInfo> heard) {
        NodeId id() {
            return directory.view().self();
        }

        List<NodeId> known() {
            return directory.view().nodes().stream().map(NodeInfo::id).toList();
        }

        ReplicaState state(Node of, int partition) {
            return directory.view().node(of.id()).orElseThrow().replicas().of(partition);
        }
    }

    private Node start(int number, int port) {
        return start(number, port, "");
    }

    private Node start(int number, int port, String settings) {
        ActorSystem<Object> system = IslandsTest.system(number, port, """
                pekko.coordinated-shutdown.run-by-actor-system-terminate = off
                pekko.cluster { gossip-interval = 200ms, jmx.enabled = off, split-brain-resolver.stable-after = 2s }
                """ + settings);
        NodeId id = NodeId.of(Cluster.get(system).selfMember().uniqueAddress());
        DistributedDirectory directory = DistributedDirectory.start(
                system,
                new NodeInfo(id, number, 1, "http://127.0.0." + number, true, false, Replicas.NONE),
                Roster.NONE);
        ConcurrentMap<NodeId, NodeInfo> heard = new ConcurrentHashMap<>();
        directory.listen(view -> {
            heard.keySet().retainAll(view.nodes().stream().map(NodeInfo::id).toList());
            view.nodes().forEach(info -> heard.put(info.id(), info));
        });
        Node node = new Node(system, directory, heard);
        nodes.add(node);
        Cluster.get(system)
                .manager()
                .tell(Join.create(
                        Cluster.get(nodes.get(0).system()).selfMember().address()));
        return node;
    }

    private static void stop(Node node) {
        node.system().terminate();
        node.system().getWhenTerminated().toCompletableFuture().join();
    }

    @AfterEach
    void stop() {
        nodes.forEach(node -> node.system().terminate());
        CompletableFuture.allOf(nodes.stream()
                        .map(node -> node.system().getWhenTerminated().toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    private void awaitAllKnow(List<Node> expected) {
        List<NodeId> ids = expected.stream().map(Node::id).sorted().toList();
        await().atMost(PATIENCE)
                .untilAsserted(() -> expected.forEach(node -> assertEquals(ids, node.known(), () -> "" + node.id())));
    }

    @Test
    void shouldTellAllNodesWhatEachHasAndForgetWhoIsGone() {
        Node first = start(2, 0);
        awaitAllKnow(List.of(first));
        Node second = start(3, 0);
        Node third = start(4, 0);
        awaitAllKnow(List.of(first, second, third));

        for (int partition = 0; partition < 271; partition++) {
            second.directory().host(partition, 1);
            second.directory().report(partition, ReplicaState.NEW);
        }
        second.directory().report(7, ReplicaState.LIVE);
        for (Node node : nodes) {
            await().atMost(PATIENCE).until(() -> node.state(second, 7) == ReplicaState.LIVE);
            assertEquals(ReplicaState.NEW, node.state(second, 270));
            assertEquals(1, node.directory().slot(second.directory().view().own(), 7));
            await().atMost(PATIENCE)
                    .until(() -> Objects.equals(
                            node.heard().get(second.id()),
                            node.directory().view().node(second.id()).orElseThrow()));
        }
        CompletableFuture<Void> placed = new CompletableFuture<>();
        CompletableFuture<Void> listens = new CompletableFuture<>();
        first.directory().listen(view -> {
            listens.complete(null);
            if (first.directory().slot(view.node(third.id()).orElse(view.own()), 7) == 2) {
                placed.complete(null);
            }
        });
        listens.join();
        third.directory().host(7, 2); // the view stays as it is
        await().atMost(PATIENCE).until(placed::isDone);
        third.directory().leave();
        await().atMost(PATIENCE)
                .until(() ->
                        first.directory().view().node(third.id()).orElseThrow().isLeaving());
        assertFalse(third.directory().view().isKnownToLeave());
        List.of(first, second).forEach(node -> node.directory().knowsLeavers(Set.of(third.id())));
        await().atMost(PATIENCE).until(() -> third.directory().view().isKnownToLeave());

        int port = Cluster.get(second.system()).selfMember().address().getPort().orElseThrow();
        stop(second); // without a word: as if it were killed
        await().atMost(PATIENCE)
                .until(() -> !first.directory()
                        .view()
                        .node(second.id())
                        .map(NodeInfo::isReachable)
                        .orElse(false));
        awaitAllKnow(List.of(first, third));
        Node again = start(3, port);
        awaitAllKnow(List.of(first, third, again));
        assertTrue(again.id().uid() != second.id().uid());
        assertEquals(ReplicaState.ABSENT, first.state(again, 7));
    }

    /** The leader takes whoever has written and is no member for removed, also once it is one, and drops all that it writes. */
    @Test
    void shouldHearANodeThatWasJoiningWhenTheLeaderLookedWhomToPrune() {
        String slowToLetIn = """
                pekko.cluster.leader-actions-interval = 3s
                pekko.cluster.distributed-data { pruning-interval = 100ms, max-pruning-dissemination = 1s }
                """;
        Node first = start(2, 0, slowToLetIn);
        awaitAllKnow(List.of(first));
        Node second = start(3, 0, slowToLetIn);
        awaitAllKnow(List.of(first, second));

        await().atMost(PATIENCE)
                .during(Duration.ofSeconds(3))
                .until(() -> writers(first).contains(second.id()));
        second.directory().host(7, 1);
        second.directory().report(7, ReplicaState.LIVE);
        await().atMost(PATIENCE).until(() -> first.state(second, 7) == ReplicaState.LIVE);
    }

    /** The runs that have not been pruned from the directory's version vector. */
    private static List<NodeId> writers(Node node) {
        Replicator.GetResponse<LWWMap<String, Told>> response =
                AskPattern.<Replicator.Command, Replicator.GetResponse<LWWMap<String, Told>>>ask(
                                DistributedData.get(node.system()).replicator(),
                                replyTo -> new Replicator.Get<>(DirectoryKeeper.KEY, Replicator.readLocal(), replyTo),
                                PATIENCE,
                                node.system().scheduler())
                        .toCompletableFuture()
                        .join();
        var directory = ((Replicator.GetSuccess<LWWMap<String, Told>>) response).get(DirectoryKeeper.KEY);
        return CollectionConverters.asJava(directory.modifiedByNodes()).stream()
                .map(NodeId::of)
                .toList();
    }
}
