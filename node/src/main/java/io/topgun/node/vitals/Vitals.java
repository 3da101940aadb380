package io.topgun.node.vitals;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.ExecutionContext;

/**
 * Starts the actors and timers that have to run for as long as their node, and tells when one does not. Pekko ends either at its first
 * exception; the node would go on as a member that answers heartbeats and does no work. None can begin anew by itself, as others count on
 * what it knew.
 */
public final class Vitals implements Extension {
    private static final Logger LOG = LoggerFactory.getLogger(Vitals.class);

    private static final ExtensionId<Vitals> ID = new ExtensionId<>() {
        @Override
        public Vitals createExtension(ActorSystem<?> system) {
            return new Vitals(system);
        }
    };

    private final ActorSystem<?> system;
    private final CompletableFuture<String> ended = new CompletableFuture<>();

    private Vitals(ActorSystem<?> system) {
        this.system = system;
    }

    /** Those of a node. */
    public static Vitals of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** Starts an actor below the root of system actors. */
    public <T> ActorRef<T> start(Behavior<T> behavior, String name) {
        ActorRef<T> actor = system.systemActorOf(behavior, name, Props.empty());
        system.systemActorOf(watching(actor, name), name + "-watch", Props.empty());
        return actor;
    }

    private Behavior<String> watching(ActorRef<?> actor, String name) {
        return Behaviors.setup(context -> {
            context.watchWith(actor, name);
            return Behaviors.receiveMessage(gone -> {
                ended.complete(gone);
                return Behaviors.stopped();
            });
        });
    }

    /** Runs a task again and again, with a pause before each time. */
    public void repeat(Runnable task, String name, Duration pause, ExecutionContext executor) {
        Runnable watched = () -> {
            try {
                task.run();
            } catch (RuntimeException | AssertionError e) {
                LOG.error("{} has failed", name, e);
                ended.complete(name);
            }
        };
        system.scheduler().scheduleWithFixedDelay(pause, pause, watched, executor);
    }

    /** Completes with the name of the first that has ended or failed, also because the node is shut down. */
    public CompletionStage<String> whenOneEnds() {
        return ended.minimalCompletionStage();
    }
}
