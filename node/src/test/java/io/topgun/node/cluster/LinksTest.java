package io.topgun.node.cluster;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import io.topgun.protocol.CborWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.remote.RARP;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import scala.Option;

/** Two nodes that talk over real remoting. */
class LinksTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** What the test's nodes send each other. */
    record Note(int number, String text) implements ClusterMessage {}

    record Bundle(String text) implements ClusterMessage.InTurn {}

    record Question(int number, ActorRef<Note> replyTo) implements ClusterMessage {}

    /** What a message may have and no serializer can write, as it holds itself. */
    record Endless(List<Object> self) implements ClusterMessage {
        static Endless create() {
            List<Object> self = new ArrayList<>();
            self.add(self);
            return new Endless(self);
        }
    }

    private final Queue<ClusterMessage> inbound = new ConcurrentLinkedQueue<>();
    private final ActorSystem<Object> here = system("127.0.0.2", 0);
    private final ActorSystem<Object> there = system("127.0.0.3", 0);
    private final Links links = Links.open(here, message -> {});
    private final Links backLinks = Links.open(there, this::arrived);

    private static ActorSystem<Object> system(String host, int port) {
        String settings = """
                pekko.actor.provider = cluster
                pekko.cluster.retry-unsuccessful-join-after = 1s
                pekko.remote.artery {
                  canonical { hostname = "%s", port = %d }
                  advanced.remove-quarantined-association-after = 2s
                }
                """.formatted(host, port);
        return ActorSystem.create(
                Behaviors.empty(), "topgun", ConfigFactory.parseString(settings).withFallback(ConfigFactory.load()));
    }

    @AfterEach
    void stop() {
        for (ActorSystem<Object> system : List.of(here, there)) {
            system.terminate();
        }
        here.getWhenTerminated().toCompletableFuture().join();
        there.getWhenTerminated().toCompletableFuture().join();
    }

    private void arrived(ClusterMessage message) {
        if (message instanceof Question question) {
            backLinks.send(question.replyTo(), new Note(question.number(), "answer"));
        } else {
            inbound.add(message);
        }
    }

    private <T> ActorRef<T> asker(Queue<T> answers) {
        return here.systemActorOf(
                Behaviors.receiveMessage(answer -> {
                    answers.add(answer);
                    return Behaviors.same();
                }),
                "asker",
                Props.empty());
    }

    private NodeId other() {
        return new NodeId(Cluster.get(there).selfMember().address().toString(), 0);
    }

    @Test
    void shouldBringEverythingInItsOrder() {
        int count = 20_000;
        for (int i = 0; i < count; i++) {
            links.send(other(), new Note(i, "n" + i));
        }
        await().atMost(PATIENCE).until(() -> inbound.size() == count);
        List<Note> expected =
                IntStream.range(0, count).mapToObj(i -> new Note(i, "n" + i)).toList();
        assertEquals(expected, List.copyOf(inbound));
    }

    @Test
    void shouldBringAMessageThatIsLargerThanARemoteMessageMayBe() {
        Random random = new Random(4);
        StringBuilder text = new StringBuilder();
        random.ints(5 << 20, ' ', '~').forEach(c -> text.append((char) c));
        links.send(other(), new Note(1, "small"));
        links.send(other(), new Note(2, text.toString()));
        links.send(other(), new Note(3, "small"));
        await().atMost(PATIENCE).until(() -> inbound.size() == 3);
        assertTrue(inbound.contains(new Note(2, text.toString())));
    }

    @Test
    void shouldLetNothingOvertakeALargeMessageThatIsInTurn() {
        StringBuilder text = new StringBuilder();
        new Random(5).ints(2 << 20, ' ', '~').forEach(c -> text.append((char) c));
        links.send(other(), new Bundle(text.toString()));
        links.send(other(), new Note(2, "small"));
        await().atMost(PATIENCE).until(() -> inbound.size() == 2);
        assertEquals(Bundle.class, inbound.element().getClass());
    }

    @Test
    void shouldGoOnBehindAMessageThatCannotBeWritten() {
        links.send(other(), Endless.create());
        links.send(other(), new Note(2, "good"));
        await().atMost(PATIENCE).until(() -> inbound.contains(new Note(2, "good")));
    }

    /** By default that is an hour after it left. */
    @Test
    void shouldReachANodeThatIsBackWhenRemotingHasForgottenIt() {
        UniqueAddress gone = Cluster.get(there).selfMember().uniqueAddress();
        NodeId node = other();
        links.send(node, new Note(1, "before"));
        await().atMost(PATIENCE).until(() -> !inbound.isEmpty());
        there.terminate();
        there.getWhenTerminated().toCompletableFuture().join();
        RemoteActorRefProvider remoting = ((RARP) RARP.get(Adapter.toClassic(here))).provider();
        remoting.quarantine(gone.address(), Option.apply(gone.longUid()), "it has left");
        await().atMost(PATIENCE)
                .until(() -> !((ArteryTransport) remoting.transport())
                        .remoteAddresses()
                        .contains(gone.address()));

        ActorSystem<Object> again = system("127.0.0.3", gone.address().getPort().orElseThrow());
        try {
            Links.open(again, inbound::add);
            await().atMost(PATIENCE).until(() -> {
                links.send(node, new Note(2, "back"));
                return inbound.contains(new Note(2, "back"));
            });
        } finally {
            again.terminate();
            again.getWhenTerminated().toCompletableFuture().join();
        }
    }

    /** Here it is a gate that takes its time. */
    @Test
    void shouldTellHowFarTheLaneOfLargeMessagesIsBehindUntilItIsFree() {
        ActorSystem<Object> member = system("127.0.0.4", 0);
        CompletableFuture<Void> free = new CompletableFuture<>();
        try {
            Links.open(member, message -> free.join());
            Join join = Join.create(Cluster.get(here).selfMember().address());
            List.of(here, there, member)
                    .forEach(node -> Cluster.get(node).manager().tell(join));
            NodeId slow = NodeId.of(Cluster.get(member).selfMember().uniqueAddress());
            links.send(slow, new Note(1, "x".repeat(Link.PARCEL_BYTES_MAX)));
            await().atMost(PATIENCE)
                    .until(() -> links.delay(slow).largeMs() > 2_500
                            && links.delay(slow).ordinaryMs() == 0);
            await().atMost(PATIENCE).until(() -> links.delay(other()).equals(Delay.NONE));
            free.complete(null);
            await().atMost(PATIENCE).until(() -> links.delay(slow).equals(Delay.NONE));
        } finally {
            free.complete(null);
            member.terminate();
            member.getWhenTerminated().toCompletableFuture().join();
        }
    }

    @Test
    void shouldGiveOneReceiptForManyParcelsAndAnotherLater() {
        Queue<Receipt> receipts = new ConcurrentLinkedQueue<>();
        var asker = Adapter.toClassic(asker(receipts));
        var gate = Adapter.toClassic(ActorRefResolver.get(here)
                .resolveActorRef(Lane.ordinary(other().address()).path()));
        Runnable ask = () -> gate.tell(new Parcel(0, 0, true, letter(new Note(1, ""))), asker);
        for (int i = 0; i < 100; i++) {
            ask.run();
        }
        await().atMost(PATIENCE).until(() -> inbound.size() == 100);
        await().atMost(PATIENCE).until(() -> !receipts.isEmpty());
        int atFirst = receipts.size();
        await().atMost(PATIENCE).until(() -> {
            ask.run();
            return receipts.size() > atFirst;
        });
        assertTrue(receipts.size() < 50, receipts.size() + " receipts");
    }

    @Test
    void shouldBringAnAnswerToTheActorThatAsked() {
        Queue<Note> answers = new ConcurrentLinkedQueue<>();
        links.send(other(), new Question(7, asker(answers)));
        await().atMost(PATIENCE).until(() -> !answers.isEmpty());
        assertEquals(List.of(new Note(7, "answer")), List.copyOf(answers));
    }

    @Test
    void shouldGiveUpAMessageOfWhichAPartIsLostAndBringTheNext() {
        ActorRef<Parcel> gate = here.systemActorOf(Gate.create(inbound::add), "gate", Props.empty());
        byte[] first = letter(new Note(1, "a part of it is lost"));
        gate.tell(new Parcel(1, 0, false, new byte[0]));
        gate.tell(new Parcel(1, 2, true, first));
        gate.tell(new Parcel(2, 1, true, first));
        gate.tell(new Parcel(1, 0, false, new byte[0]));
        gate.tell(new Parcel(1, 1, true, letter(new Note(2, "whole"))));
        await().atMost(PATIENCE).until(() -> !inbound.isEmpty());
        assertEquals(List.of(new Note(2, "whole")), List.copyOf(inbound));
    }

    /** What is between them was lost, as when the connection is made anew. */
    @Test
    void shouldNotPutThePartsOfTwoMessagesTogether() {
        TestInbox<Parcel> parts = TestInbox.create();
        Link link = new Link(parts.getRef()::tell, parts.getRef()::tell, Runnable::run);
        for (int i = 0; i < 2; i++) {
            Letter large = new Letter("", 1, "", new byte[Link.PARCEL_BYTES_MAX + 1]);
            link.send(() -> large, false);
        }
        List<Parcel> sent = parts.getAllReceived();
        assertEquals(4, sent.size());
        assertNotEquals(sent.getFirst().message(), sent.getLast().message());
    }

    /** As one that a node of a later version sends. */
    @Test
    void shouldGoOnBehindAMessageThatItDoesNotKnow() {
        ActorRef<Parcel> gate = here.systemActorOf(Gate.create(inbound::add), "gate", Props.empty());
        byte[] note = letter(new Note(1, "known"));
        for (int serializer : List.of(
                SerializationExtension.get(Adapter.toClassic(here))
                        .findSerializerFor(new Note(1, ""))
                        .identifier(),
                12_345)) {
            CborWriter unknown = new CborWriter();
            new Letter("", serializer, "io.topgun.Later", new byte[] {1}).write(unknown);
            unknown.raw(note, 0, note.length);
            gate.tell(new Parcel(1, 0, true, unknown.toByteArray()));
        }
        gate.tell(new Parcel(1, 0, true, new byte[] {1}));
        gate.tell(new Parcel(1, 0, true, note));
        await().atMost(PATIENCE).until(() -> inbound.size() == 3);
    }

    private byte[] letter(Note note) {
        Serialization serialization = SerializationExtension.get(Adapter.toClassic(here));
        Serializer serializer = serialization.findSerializerFor(note);
        CborWriter out = new CborWriter();
        new Letter("", serializer.identifier(), Serializers.manifestFor(serializer, note), serializer.toBinary(note))
                .write(out);
        return out.toByteArray();
    }
}
