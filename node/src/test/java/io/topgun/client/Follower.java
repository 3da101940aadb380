package io.topgun.client;

import io.topgun.crdt.Cell;
import io.topgun.protocol.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Collectors;

/** The reading half of the Java client, for one map and its selections, without a socket or a thread. */
public final class Follower {
    private static final ScheduledExecutorService TIMER = Executors.newSingleThreadScheduledExecutor();

    private final Turns turns = new Turns(TIMER, Runnable::run);
    private final Receding receding = new Receding(() -> 0);
    private final Subscriptions subscriptions = new Subscriptions(receding);
    private final ClientClock clock = new ClientClock(() -> 0, () -> 0, "follower");
    private final Map<String, Replica> replicas = new HashMap<>();
    private final OpenMap map;

    /** Of which nothing is open. */
    public Follower(String map) {
        this.map = new OpenMap(map, MapKind.VALUES, receding);
    }

    /** Opens the map or a selection, or lets go of it if it is open; gives what to send. */
    public List<Message> toggle(String name) {
        Replica open = replicas.remove(name);
        if (open != null) {
            map.close(open);
            return subscriptions.remove(open);
        }
        return List.of(subscriptions.add(replicas.computeIfAbsent(name, none -> map.open(name, clock, turns))));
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

    /** The confirmed cells under an open name. */
    public Map<String, Cell> cells(String name, int partition) {
        Map<String, Cell> cells = new TreeMap<>();
        Objects.requireNonNull(replicas.get(name)).slice(partition).forEach(cells::put);
        return cells;
    }
}
