package io.topgun.node.commands;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** A node that runs as a process of its own on this machine; its output goes to a file beside its data. */
final class LocalNode {
    /** With which a node ends that the cluster went on without. */
    private static final int DOWNED = 3;

    private static final Duration PATIENCE = Duration.ofMillis(800);

    /** What these say is in the command already, and an agent must not be loaded twice. */
    private static final Set<String> JVM_OPTIONS = Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    private final String url;
    private final Path log;
    private final List<String> command;
    private Process process;
    private boolean stopping;
    /** Why it is not there while it does not answer. One that has run out of memory ends with 3, too, and may again and again. */
    private String absence = "starting";

    /** A node that is started, its directory made if missing. */
    LocalNode(String url, Path directory, List<String> command) throws IOException {
        this.url = url;
        this.command = command;
        this.log = Files.createDirectories(directory).resolve("node.log");
        this.process = launch();
    }

    private Process launch() throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeAll(JVM_OPTIONS);
        return builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    /** Starts it again if the cluster went on without it, unless it is to stop. */
    synchronized void keepUp() throws IOException {
        if (!stopping && !process.isAlive() && process.exitValue() == DOWNED) {
            absence = "starting again, " + end();
            process = launch();
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** How it is, in a few words. */
    String state(HttpClient http) throws InterruptedException {
        if (!process.isAlive()) {
            return end();
        }
        HttpRequest ready =
                HttpRequest.newBuilder(URI.create(url + "/health/ready")).build();
        try {
            String told = NodeRequest.answer(http, ready, PATIENCE).body().strip();
            absence = "does not answer";
            return told;
        } catch (IOException e) {
            return absence;
        }
    }

    private String end() {
        return "ended with " + process.exitValue() + ": " + lastWords();
    }

    private String lastWords() {
        try {
            List<String> lines = Files.readAllLines(log);
            return lines.isEmpty() ? "" : lines.getLast();
        } catch (IOException e) {
            return "see " + log;
        }
    }

    /** Asks it to stop. */
    synchronized void terminate() {
        stopping = true;
        process.destroy();
    }

    /** Waits until it has stopped, and kills it if it takes too long. */
    void awaitEnd(Duration patience) throws InterruptedException {
        if (!process.waitFor(patience.toMillis(), TimeUnit.MILLISECONDS)) {
            process.destroyForcibly().waitFor();
        }
    }
}
