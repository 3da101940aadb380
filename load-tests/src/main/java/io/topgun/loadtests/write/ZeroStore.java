package io.topgun.loadtests.write;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.topgun.loadtests.ProcessUsage;
import io.topgun.loadtests.bench.MissingPeer;
import io.topgun.loadtests.clients.RowServer;
import io.topgun.loadtests.clients.ZeroServer;
import io.topgun.loadtests.peers.NodePackages;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Zero through its own clients, one for each writer, in a process beside its server; a frame is one mutation. */
final class ZeroStore implements Store {
    private static final ObjectMapper JSON = new ObjectMapper();
    /** Stands for who has asked for all that is stored. */
    private static final int PROVER = -1;

    private final List<Puts> writers =
            IntStream.range(0, WriteLoad.CONNECTIONS).mapToObj(Puts::new).toList();
    private final Map<Integer, CompletableFuture<JsonNode>> awaited = new ConcurrentHashMap<>();
    private final RowServer server;
    private final Process clients;
    private final Writer orders;

    ZeroStore(Path directory) throws IOException, InterruptedException, MissingPeer {
        server = ZeroServer.start(directory, 0);
        List<String> command = new ArrayList<>(server.clientCommand());
        command.addAll(List.of(NodePackages.installed("zero", "writers.mjs").toString(), server.url()));
        clients = new ProcessBuilder(command)
                .redirectError(directory.resolve("clients.log").toFile())
                .start();
        orders = clients.outputWriter();
        Thread.ofPlatform().daemon().start(this::read);
    }

    private void read() {
        IOException end = new IOException("The clients of Zero have ended");
        try (BufferedReader answers = clients.inputReader()) {
            for (String line = answers.readLine(); line != null; line = answers.readLine()) {
                JsonNode answer = JSON.readTree(line);
                int who = answer.isInt() ? answer.intValue() : PROVER;
                Objects.requireNonNull(awaited.remove(who)).complete(answer);
            }
        } catch (IOException e) {
            end.initCause(e);
        }
        awaited.values().forEach(answer -> answer.completeExceptionally(end));
    }

    private synchronized CompletableFuture<JsonNode> ask(int who, JsonNode order) {
        CompletableFuture<JsonNode> answer = new CompletableFuture<>();
        awaited.put(who, answer);
        try {
            orders.append(order + "\n").flush();
        } catch (IOException e) {
            answer.completeExceptionally(e);
        }
        return answer;
    }

    @Override
    public List<Connection> connections() {
        return IntStream.range(0, writers.size())
                .<Connection>mapToObj(writer -> ops -> write(writer, ops))
                .toList();
    }

    private CompletableFuture<Void> write(int writer, int ops) {
        List<List<String>> puts = Stream.generate(writers.get(writer)::next)
                .limit(ops)
                .map(put -> List.of(put.key(), put.value()))
                .toList();
        return ask(writer, JSON.valueToTree(List.of(writer, puts))).thenAccept(answer -> {});
    }

    @Override
    public ProcessUsage usage() throws IOException {
        return server.usage();
    }

    @Override
    public long generatorCpuMicros() throws IOException {
        return Store.super.generatorCpuMicros() + ProcessUsage.of(clients.pid()).cpuMicros();
    }

    @Override
    public String prove() {
        JsonNode stored = ask(PROVER, JSON.nullNode()).join();
        List<Puts.Put> last = writers.stream().flatMap(Puts::last).toList();
        for (Puts.Put put : last) {
            if (!put.value().equals(stored.path(put.key()).asText())) {
                throw new IllegalStateException("Lost: " + put.key());
            }
        }
        return last.size() + " values in PostgreSQL equal to the last ones acknowledged";
    }

    @Override
    public void close() {
        clients.destroyForcibly();
        server.close();
    }
}
