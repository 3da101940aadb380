package io.topgun.node.partition;

import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.JournalProtocol.WriteMessageFailure;

/**
 * Lets a persistent actor hear of a failed write once. The journal tells of each event, and the first restarts the actor. Pekko 1.7 stashes
 * the others, and at each of them stops taking commands from the stash until a new one comes.
 */
final class FirstFailure extends BehaviorInterceptor<WriteMessageFailure, WriteMessageFailure> {
    /** Each restart gives the actor another number, from 1 on. */
    private int failedInstance;

    private FirstFailure() {
        super(WriteMessageFailure.class);
    }

    /** The journal's answers pass a behavior whatever its type says. */
    static <T> Behavior<T> around(Behavior<T> persistent) {
        return Behaviors.intercept(FirstFailure::new, persistent.<WriteMessageFailure>unsafeCast())
                .unsafeCast();
    }

    @Override
    public Behavior<WriteMessageFailure> aroundReceive(
            TypedActorContext<WriteMessageFailure> context,
            WriteMessageFailure failure,
            ReceiveTarget<WriteMessageFailure> target) {
        if (failure.actorInstanceId() == failedInstance) {
            return Behaviors.same();
        }
        failedInstance = failure.actorInstanceId();
        return target.apply(context, failure);
    }
}
