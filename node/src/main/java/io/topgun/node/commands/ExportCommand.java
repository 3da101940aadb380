package io.topgun.node.commands;

import com.fasterxml.jackson.core.JsonEncoding;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.topgun.client.ClientSettings;
import io.topgun.client.Live;
import io.topgun.client.TopGunClient;
import io.topgun.protocol.ProtocolException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * The command {@code export}: prints a map as JSON Lines, by key, which {@code import} takes. Exit code 0, 1 if there is no node that gives
 * all of it, 2 if misused.
 */
public final class ExportCommand {
    private static final String USAGE = """
            usage: topgun export MAP [--url URL]

            Prints a line for each key: {"key":"a","value":...}, {"key":"a","values":[...]} of a set, {"key":"a","count":1} of a
            counter. Bytes are in base64. Of these import takes the first kind: bytes come back as that text, and
            nothing expires any more.
            """;
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .disable(SerializationFeature.FLUSH_AFTER_WRITE_VALUE)
            .build();
    /** Kept, as its level would be forgotten with it. */
    private static final Logger CLIENT = Logger.getLogger("io.topgun.client");

    private final String map;
    private final ClientSettings node;
    private final JsonGenerator out;

    private ExportCommand(String map, ClientSettings node, JsonGenerator out) {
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
        // Not System.out, which would say nothing of a disk that is full.
        try (JsonGenerator out = MAPPER.createGenerator(new FileOutputStream(FileDescriptor.out), JsonEncoding.UTF8)) {
            out.setRootValueSeparator(null);
            String token = System.getenv("TOPGUN_TOKEN");
            ClientSettings node = ClientSettings.of(url);
            new ExportCommand(args.getFirst(), token == null ? node : node.withToken(token), out).run();
            return 0;
        } catch (TimeoutException e) {
            System.err.println(
                    "topgun export: " + url + " does not answer, or is not ready: topgun status --url " + url);
        } catch (ExecutionException e) {
            System.err.println("topgun export: " + e.getCause());
        } catch (IOException | ProtocolException | IllegalArgumentException e) {
            System.err.println("topgun export: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return 1;
    }

    private void run() throws IOException, ExecutionException, InterruptedException, TimeoutException {
        print("value", client -> client.getMap(map, JsonNode.class));
        print("values", client -> client.getORMap(map, JsonNode.class));
        print("count", client -> client.getCounters(map));
    }

    /** By a client of its own, which has one kind of map under a name. */
    private <V> void print(String as, Function<TopGunClient, Live<V>> open)
            throws IOException, ExecutionException, InterruptedException, TimeoutException {
        try (TopGunClient client = TopGunClient.connect(node)) {
            Live<V> entries = open.apply(client);
            await(entries.synced(), client);
            for (Map.Entry<String, V> entry :
                    entries.entries().sorted(Map.Entry.comparingByKey()).toList()) {
                out.writeStartObject();
                out.writeStringField("key", entry.getKey());
                out.writePOJOField(as, entry.getValue());
                out.writeEndObject();
                out.writeRaw('\n');
            }
        }
    }

    /** For as long as it takes while a node is there. */
    private static void await(CompletableFuture<Void> synced, TopGunClient client)
            throws ExecutionException, InterruptedException, TimeoutException {
        while (true) {
            try {
                synced.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                return;
            } catch (TimeoutException e) {
                if (!client.isConnected()) {
                    throw e;
                }
            }
        }
    }
}
