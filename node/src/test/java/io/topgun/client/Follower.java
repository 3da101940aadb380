package io.topgun.client;

import io.topgun.crdt.Cell;
import io.topgun.protocol.Message;
import io.topgun.protocol.Op;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Collectors;

/** What the Java client holds, for one map and its selections, without a socket or a thread. */
public final class Follower {
    private static final ScheduledExecutorService TIMER = Executors.newSingleThreadScheduledExecutor();

    private final Turns turns = new Turns(TIMER, Runnable::run);
    private long elapsedMs;
    private final Receding receding = new Receding(() -> elapsedMs);
    private final Subscriptions subscriptions = new Subscriptions(receding);
    private final ClientClock clock = new ClientClock(() -> 0, () -> 0, "follower");
    private final Map<String, Replica> replicas = new HashMap<>();
    private final Map<String, Replica> released = new HashMap<>();
    private final Map<Op, Replica.Delta> unconfirmed = new LinkedHashMap<>();
    private final OpenMap map;

    /** Of which nothing is open. */
    public Follower(String map) {
        this.map = new OpenMap(map, MapKind.VALUES, receding);
    }

    /** Opens the map or a selection, perhaps with the cells that it had last, or lets go of it if it is open; gives what to send. */
    public List<Message> toggle(String name, boolean keeps) {
        Replica open = replicas.remove(name);
        if (open != null) {
            released.put(name, open);
            map.close(open);
            return subscriptions.remove(open);
        }
        Replica replica = map.open(name, clock, turns);
        replicas.put(name, replica);
        if (keeps && released.containsKey(name)) {
            replica.resume(released.get(name));
        }
        return List.of(subscriptions.add(replica));
    }

    /** Shows an own write; some name must be open. */
    public void write(Op op) {
        Replica any = replicas.values().iterator().next();
        Replica.Delta delta = new PendingOp(op.id(), any, op.key(), stamp -> op.delta(), clock.next(), List.of());
        unconfirmed.put(op, delta);
        map.lay(op.key(), delta);
    }

    /** The own writes that have had no answer. */
    public List<Op> unconfirmed() {
        return List.copyOf(unconfirmed.keySet());
    }

    /** A replica has taken an own write, or refused it. */
    public void onAnswer(Op op, boolean isTaken) {
        Replica.Delta delta = Objects.requireNonNull(unconfirmed.remove(op));
        if (isTaken) {
            map.confirm(op.key(), delta, false);
        } else {
            map.lift(op.key(), delta);
            map.refresh(op.key());
        }
    }

    /** The connection is another one; gives what to send first. */
    public List<Message> reconnect() {
        subscriptions.goOffline();
        return subscriptions.goLive();
    }

    /** Takes a frame; gives what to send. */
    public List<Message> on(List<Message> frame) {
        frame.forEach(subscriptions::on);
        return subscriptions.takeQuestions();
    }

    /** The names under which it takes itself to have all there is. */
    public Set<String> complete() {
        return replicas.values().stream()
                .filter(Replica::isComplete)
                .map(Replica::name)
                .collect(Collectors.toSet());
    }

    public Set<String> open() {
        return Set.copyOf(replicas.keySet());
    }

    /** So much time passes that nothing is shown on which the server has not sent. */
    public void outlast() {
        elapsedMs += Duration.ofMinutes(5).toMillis();
        receding.drop();
    }

    /** The cell that an application would read under a name, if that is open. */
    public Optional<Cell> shown(String name, String key) {
        return Optional.ofNullable(replicas.get(name)).flatMap(replica -> replica.cell(key));
    }

    /** The confirmed cells under an open name. */
    public Map<String, Cell> cells(String name, int partition) {
        Map<String, Cell> cells = new TreeMap<>();
        Objects.requireNonNull(replicas.get(name)).slice(partition).forEach(cells::put);
        return cells;
    }
}
