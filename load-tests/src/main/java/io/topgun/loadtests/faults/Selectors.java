package io.topgun.loadtests.faults;

import io.topgun.client.LiveMap;
import io.topgun.client.TopGunClient;
import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.ValueCell;
import io.topgun.loadtests.Observation;
import io.topgun.protocol.CborReader;
import io.topgun.protocol.Entry;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

/** Java clients that hold selections, one for each node at first, whatever becomes of these. At rest they show what a filter finds. */
final class Selectors implements AutoCloseable {
    /** One that has found no node waits up to 30 s before it tries again. */
    private static final Duration CONNECTED_WITHIN = Duration.ofSeconds(45);
    /** For so long a client goes on showing what another store has not. */
    private static final Duration RECEDING = Duration.ofSeconds(10);

    private static final int POLL_MS = 100;

    /** It tells of each connection that is lost, which is what happens here. Held, as a setting goes with its logger. */
    private static final Logger CLIENT = Logger.getLogger(TopGunClient.class.getPackageName());

    private final List<TopGunClient> clients = new ArrayList<>();
    private final List<Held> selections = new ArrayList<>();

    /** A selection of a map, as the client of a number has it. */
    private record Held(int client, String map, LiveMap<Object> live) {}

    /** Lets them come to these nodes, each by an order of its own. */
    void open(List<URI> nodes) {
        CLIENT.setLevel(Level.WARNING);
        for (int number = 0; number < nodes.size(); number++) {
            String[] addresses =
                    nodes.stream().map(node -> "http://" + node.getAuthority()).toArray(String[]::new);
            Collections.rotate(Arrays.asList(addresses), number);
            TopGunClient client = TopGunClient.connect(addresses);
            clients.add(client);
            for (String map : Workload.OBJECTS) {
                selections.add(new Held(number, map, client.getMap(map, Object.class, Map.of(Workload.FLAG, true))));
            }
        }
    }

    /** What is wrong while nobody writes, by what a node has; they have some time from when all are connected. */
    List<String> check(Victim node, Duration within) throws InterruptedException {
        if (clients.isEmpty()) {
            return List.of();
        }
        if (!awaitConnected()) {
            return List.of("selection: a client has no connection after " + CONNECTED_WITHIN);
        }
        long end = System.nanoTime() + within.plus(RECEDING).toNanos();
        List<String> found = compare(node);
        while (!found.isEmpty() && System.nanoTime() < end) {
            Thread.sleep(POLL_MS);
            found = compare(node);
        }
        return found;
    }

    private boolean awaitConnected() throws InterruptedException {
        long end = System.nanoTime() + CONNECTED_WITHIN.toNanos();
        while (!clients.stream().allMatch(TopGunClient::isConnected)) {
            if (System.nanoTime() > end) {
                return false;
            }
            Thread.sleep(POLL_MS);
        }
        return true;
    }

    private List<String> compare(Victim node) throws InterruptedException {
        try {
            List<Entry> entries = Observation.of(node.sync(), Workload.OBJECTS).entries();
            return selections.stream()
                    .flatMap(held -> differences(held, filter(held.map(), entries)).stream())
                    .toList();
        } catch (IOException e) {
            return List.of("stuck: " + node + " cannot be read: " + e);
        }
    }

    private static List<String> differences(Held held, Map<String, Object> expected) {
        String who = "selection: " + held.live().name() + " of client " + held.client();
        if (!held.live().isSynced()) {
            return List.of(who + " is not in sync");
        }
        Map<String, Object> shown = new HashMap<>();
        held.live().entries().forEach(entry -> shown.put(entry.getKey(), entry.getValue()));
        return Stream.concat(shown.keySet().stream(), expected.keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(shown.get(key), expected.get(key)))
                .map(key -> "%s shows at %s %s, expected %s"
                        .formatted(who, key, shown.getOrDefault(key, "nothing"), expected.getOrDefault(key, "nothing")))
                .toList();
    }

    /** Not by the code with which nodes and clients select. */
    private static Map<String, Object> filter(String map, List<Entry> entries) {
        Map<String, Object> selected = new HashMap<>();
        for (Entry entry : entries) {
            Map<String, Object> fields = fields(entry.cell());
            if (entry.map().equals(map) && Objects.equals(fields.get(Workload.FLAG), true)) {
                selected.put(entry.key(), fields);
            }
        }
        return selected;
    }

    /** Of an object as the writers make it; none of one that is not there. */
    private static Map<String, Object> fields(Cell cell) {
        Map<String, Object> fields = new HashMap<>();
        if (cell instanceof FieldsCell object && object.isPresent()) {
            for (String name : object.names()) {
                object.value(name).ifPresent(bytes -> fields.put(name, read(name, new CborReader(bytes))));
            }
        } else if (cell instanceof ValueCell value && value.value().isPresent()) {
            CborReader in = new CborReader(value.value().orElseThrow());
            for (int left = in.map(); left > 0; left--) {
                String name = in.text();
                fields.put(name, read(name, in));
            }
        }
        return fields;
    }

    private static Object read(String name, CborReader in) {
        return name.equals(Workload.FLAG) ? in.bool() : in.text();
    }

    @Override
    public void close() {
        clients.forEach(TopGunClient::close);
    }
}
