package io.topgun.node.locks;

import io.topgun.node.cluster.ClusterMessage;
import io.topgun.node.cluster.Directory;
import io.topgun.node.cluster.NodeInfo;
import io.topgun.node.vitals.Vitals;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.japi.function.Function;
import org.apache.ratis.protocol.RaftPeerId;

/** What nodes ask each other about locks. A question that gets no answer fails after a time. */
final class LockPost implements RaftPost.Peers {
    /** Of every node, below the root of system actors. */
    private static final String NAME = "locks";

    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(2);
    /** Of who decides, beyond what a lock is waited for: nothing is lost by asking another node. */
    private static final Duration DECIDE_WITHIN = Duration.ofSeconds(1);

    /** A request on its way to who decides, who waits so long for the lock; answered by a {@link LockAnswer}. */
    record Ask(LockRequest request, long waitMs, ActorRef<LockAnswer> replyTo) implements ClusterMessage {}

    /**
     * To take part in a group; answered by the {@link Part} that the node takes then.
     *
     * @param votes whether its vote is wanted: one without has ended, and would end again each time
     */
    record Invite(Standing group, boolean votes, ActorRef<Part> replyTo) implements ClusterMessage {}

    /**
     * In which group a node takes part.
     *
     * @param isLed whether somebody decides there: it may be left of those who have lost their disks
     * @param isStarting whether its replicas have not settled yet. It is given no vote then: it is busy, and who sees that it does not get
     *     ready may take it away with its disk
     */
    record Part(Standing group, boolean isLed, boolean isStarting) implements ClusterMessage {}

    /** The node of this store has begun to decide. Only a hint: who misses it finds that one by asking. */
    record Elected(UUID group, long leader) implements ClusterMessage {}

    private final ActorSystem<?> system;
    private final ActorRefResolver resolver;
    private final Directory directory;

    LockPost(ActorSystem<?> system, Directory directory) {
        this.system = system;
        this.resolver = ActorRefResolver.get(system);
        this.directory = directory;
    }

    /** Has what other nodes ask this one handed on, one at a time. */
    void open(Consumer<ClusterMessage> inbound) {
        Vitals.of(system)
                .start(
                        Behaviors.<ClusterMessage>receiveMessage(message -> {
                            inbound.accept(message);
                            return Behaviors.same();
                        }),
                        NAME);
    }

    CompletionStage<LockAnswer> ask(NodeInfo node, LockRequest request, long waitMs) {
        return ask(node, DECIDE_WITHIN.plusMillis(waitMs), replyTo -> new Ask(request, waitMs, replyTo));
    }

    CompletableFuture<Part> invite(NodeInfo node, Standing group, boolean votes) {
        return this.<Part>ask(node, ANSWER_WITHIN, replyTo -> new Invite(group, votes, replyTo))
                .toCompletableFuture();
    }

    /** To all nodes, this one among them. */
    void tellElected(UUID group, long leader) {
        directory.view().nodes().forEach(node -> of(node).tell(new Elected(group, leader)));
    }

    private ActorRef<ClusterMessage> of(NodeInfo node) {
        return resolver.resolveActorRef(node.id().address() + "/system/" + NAME);
    }

    private <R> CompletionStage<R> ask(NodeInfo node, Duration within, Function<ActorRef<R>, ClusterMessage> question) {
        return AskPattern.ask(of(node), question, within, system.scheduler());
    }

    @Override
    public byte[] ask(RaftPeerId peer, RaftPost.Kind kind, byte[] request) throws IOException {
        long store = Raft.storeId(peer);
        NodeInfo node = directory.view().nodes().stream()
                .filter(one -> one.storeId() == store)
                .findFirst()
                .orElseThrow(() -> new IOException("No node has the store " + peer));
        try {
            return this.<RaftPost.Reply>ask(
                            node, ANSWER_WITHIN, replyTo -> new RaftPost.Question(store, kind, request, replyTo))
                    .toCompletableFuture()
                    // The limit above ends with the actor system, and Ratis cannot close while this waits.
                    .get(2 * ANSWER_WITHIN.toMillis(), TimeUnit.MILLISECONDS)
                    .reply();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Asking " + node.id().hostPort());
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(node.id().hostPort() + " does not answer", e);
        }
    }
}
