package io.topgun.node.commands;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.topgun.client.ClientSettings;
import io.topgun.client.Live;
import io.topgun.client.TopGunClient;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.ProtocolException;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The command {@code export}: prints a map as JSON Lines, by key, which {@code import} takes. Exit code 0, 1 if there is no node that gives
 * all of it, 2 if misused; 3 of a JVM whose heap is too small.
 */
public final class ExportCommand {
    private static final String USAGE = """
            usage: topgun export MAP [--url URL]

            Prints a line for each key: {"key":"a","value":...}, {"key":"a","values":[...]} of a set, {"key":"a","count":1} of a
            counter. Bytes are in base64. Of these import takes the first kind: bytes come back as that text, and
            nothing expires any more.
            """;
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final ObjectMapper MAPPER = new ObjectMapper();
    /** Kept, as its level would be forgotten with it. */
    private static final Logger CLIENT = Logger.getLogger("io.topgun.client");

    private final String map;
    private final ClientSettings node;
    private final OutputStream out;

    private ExportCommand(String map, ClientSettings node, OutputStream out) {
        this.map = map;
        this.node = node;
        this.out = out;
    }

    /** Runs the command with the arguments behind its name; returns the exit code. */
    public static int run(List<String> args) {
        boolean hasUrl = args.size() == 3 && args.get(1).equals("--url");
        if (args.size() != 1 && !hasUrl) {
            System.err.print(USAGE);
            return 2;
        }
        CLIENT.setLevel(Level.WARNING); // nobody asked whom it is connected to
        String url = hasUrl ? args.get(2) : NodeRequest.URL;
        if (!NodeRequest.isAddress("export", url)) {
            return 2;
        }
        // Not System.out, which would say nothing of a disk that is full.
        try (OutputStream out = new BufferedOutputStream(new FileOutputStream(FileDescriptor.out))) {
            String token = System.getenv("TOPGUN_TOKEN");
            ClientSettings node = ClientSettings.of(url);
            new ExportCommand(args.getFirst(), token == null ? node : node.withToken(token), out).run();
            return 0;
        } catch (TimeoutException e) {
            System.err.println(
                    "topgun export: " + url + " does not answer, or is not ready: topgun status --url " + url);
        } catch (ExecutionException e) {
            System.err.println("topgun export: " + reason(e.getCause()));
        } catch (IOException | ProtocolException | IllegalArgumentException e) {
            System.err.println("topgun export: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return 1;
    }

    private static String reason(@Nullable Throwable failure) {
        if (!(failure instanceof ProtocolException refused)) {
            return String.valueOf(failure);
        }
        String hint = refused.code() == ErrorCode.UNAUTHENTICATED ? "\n" + NodeRequest.SET_TOKEN : "";
        return refused.code() + ": " + refused.getMessage() + hint;
    }

    /** A client has one kind of map under a name. All connect at once, to hear of the other nodes while the first is there. */
    private void run() throws IOException, ExecutionException, InterruptedException, TimeoutException {
        try (TopGunClient values = TopGunClient.connect(node);
                TopGunClient sets = TopGunClient.connect(node);
                TopGunClient counters = TopGunClient.connect(node)) {
            Live<JsonNode> first = values.getMap(map, JsonNode.class);
            await(first.synced(), values);
            boolean hasMore = first.hasOtherKinds();
            long lines = print("value", values, first);
            if (hasMore) {
                lines += print("values", sets, sets.getORMap(map, JsonNode.class));
                lines += print("count", counters, counters.getCounters(map));
            }
            out.flush();
            // Else a name that is misspelt would make an empty file and no more.
            System.err.printf(Locale.ROOT, "%,d entries of %s%n", lines, map);
        }
    }

    private <V> int print(String as, TopGunClient client, Live<V> entries)
            throws IOException, ExecutionException, InterruptedException, TimeoutException {
        await(entries.synced(), client);
        // Lines are sorted, not values: as trees those take far more.
        SortedMap<String, byte[]> lines = new TreeMap<>();
        for (Iterator<Map.Entry<String, V>> all = entries.entries().iterator(); all.hasNext(); ) {
            Map.Entry<String, V> entry = all.next();
            ObjectNode line =
                    MAPPER.createObjectNode().put("key", entry.getKey()).putPOJO(as, entry.getValue());
            lines.put(entry.getKey(), MAPPER.writeValueAsBytes(line));
        }
        client.release(map);
        for (byte[] line : lines.values()) {
            out.write(line);
            out.write('\n');
        }
        return lines.size();
    }

    /** For as long as it takes while a node is there. */
    private static void await(CompletableFuture<Void> synced, TopGunClient client)
            throws ExecutionException, InterruptedException, TimeoutException {
        boolean hadNode = client.isConnected();
        while (true) {
            try {
                synced.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                return;
            } catch (TimeoutException e) {
                boolean hasNode = client.isConnected();
                if (!hasNode && !hadNode) { // else it may be on its way to another one
                    throw e;
                }
                hadNode = hasNode;
            }
        }
    }
}
