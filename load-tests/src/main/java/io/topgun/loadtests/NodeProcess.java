package io.topgun.loadtests;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A node in a process of its own, from the packaged jars and with the flags of the launcher. */
public final class NodeProcess implements AutoCloseable {
    private static final Pattern READY = Pattern.compile("TopGun is ready at http://([^ ]+:\\d+)");
    /** For those with much to recover, too. */
    private static final Duration READY_MAX = Duration.ofMinutes(10);

    private static final int LAST_LINES = 40;

    private final Process process;
    private final Thread reader;
    private final Optional<Path> log;
    private final long startNanos = System.nanoTime();
    private final CompletableFuture<Ready> ready = new CompletableFuture<>();
    private final List<String> lastLines = new ArrayList<>();

    private record Ready(URI sync, long afterNanos) {}

    private NodeProcess(Process process, Optional<Path> log) {
        this.process = process;
        this.log = log;
        reader = new Thread(this::read, "node-output-" + process.pid());
        reader.setDaemon(true);
        reader.start();
        endWithThisProcess();
    }

    /** A run that is interrupted leaves no node behind. */
    private void endWithThisProcess() {
        Thread end = new Thread(process::destroyForcibly);
        try {
            Runtime.getRuntime().addShutdownHook(end);
        } catch (IllegalStateException e) {
            process.destroyForcibly(); // this process ends already
            throw e;
        }
        var unused = process.onExit().thenRun(() -> Runtime.getRuntime().removeShutdownHook(end));
    }

    /** Starts a node on a free port; it is not ready yet. What it says is kept beside its directory, in {@code NAME.log}. */
    public static NodeProcess start(Path data) throws IOException {
        return start(data, List.of(), List.of());
    }

    /** The same with flags of the JVM and of its own. */
    public static NodeProcess start(Path data, List<String> jvmFlags, List<String> flags) throws IOException {
        Path log = data.resolveSibling(data.getFileName() + ".log");
        Files.createDirectories(log.getParent());
        return start(startCommand(root(), data, jvmFlags, flags), Map.of(), Optional.of(log));
    }

    /** Runs a {@link #startCommand} with variables in its environment, and appends all it writes to a file. */
    public static NodeProcess start(List<String> command, Map<String, String> environment, Optional<Path> log)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        return new NodeProcess(builder.start(), log);
    }

    /** The command line that starts the node of a checkout. */
    public static List<String> startCommand(Path checkout, Path data, List<String> jvmFlags, List<String> flags) {
        List<String> args = new ArrayList<>(List.of("start", "--port", "0", "--data", data.toString()));
        args.addAll(flags);
        return command(checkout, jvmFlags, "io.topgun.node.Main", args);
    }

    /** The command line of a main class of the node. */
    public static List<String> command(List<String> jvmFlags, String mainClass, List<String> args) {
        return command(root(), jvmFlags, mainClass, args);
    }

    private static List<String> command(Path checkout, List<String> jvmFlags, String mainClass, List<String> args) {
        Path node = checkout.resolve("node/target");
        if (!isPackaged(checkout)) {
            throw new IllegalStateException("The node is not packaged: no directory " + node.resolve("lib"));
        }
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(launcherFlags());
        Path archiveFlags = node.resolve("classes-" + Runtime.version().feature() + ".flags");
        if (Files.exists(archiveFlags)) {
            command.add("@" + archiveFlags);
        }
        String options = System.getenv().getOrDefault("TOPGUN_JAVA_OPTS", "").strip();
        if (!options.isEmpty()) {
            command.addAll(List.of(options.split("\\s+", -1)));
        }
        command.addAll(jvmFlags);
        command.addAll(List.of("-cp", node + "/*:" + node.resolve("lib") + "/*", mainClass));
        command.addAll(args);
        return command;
    }

    /** Whether the node of a checkout has been built. */
    public static boolean isPackaged(Path checkout) {
        return Files.isDirectory(checkout.resolve("node/target/lib"));
    }

    /** Flags of the JVM that the launcher gives every process. */
    public static List<String> launcherFlags() {
        List<String> flags = new ArrayList<>(List.of("--enable-native-access=ALL-UNNAMED"));
        if (Runtime.version().feature() >= 24) {
            flags.add("--sun-misc-unsafe-memory-access=allow");
        }
        if (Runtime.version().feature() >= 25) {
            flags.add("-XX:+UseCompactObjectHeaders");
        }
        if (hasLargePages()) {
            flags.add("-XX:+UseTransparentHugePages");
        }
        return flags;
    }

    private static boolean hasLargePages() {
        try {
            Path mode = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");
            return !Files.readString(mode).contains("[never]");
        } catch (IOException e) {
            return false; // a kernel without them
        }
    }

    /** The checkout, as the launcher and the build tell it. */
    public static Path root() {
        return Path.of(System.getProperty("topgun.root", "."));
    }

    private void read() {
        try (BufferedReader out = process.inputReader();
                Writer all = log()) {
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                keep(line);
                all.append(line).append('\n').flush();
                Matcher matcher = READY.matcher(line);
                if (matcher.find()) {
                    URI sync = URI.create("ws://" + matcher.group(1) + "/sync");
                    ready.complete(new Ready(sync, System.nanoTime() - startNanos));
                }
            }
        } catch (IOException e) {
            keep(e.toString()); // killed while it wrote
        }
        ready.completeExceptionally(new IllegalStateException("The node ended before it was ready:\n" + output()));
    }

    private Writer log() throws IOException {
        return log.isPresent()
                ? Files.newBufferedWriter(log.get(), StandardOpenOption.CREATE, StandardOpenOption.APPEND)
                : Writer.nullWriter();
    }

    private synchronized void keep(String line) {
        lastLines.add(line);
        if (lastLines.size() > LAST_LINES) {
            lastLines.remove(0);
        }
    }

    /** The last lines it wrote. */
    public synchronized String output() {
        return String.join("\n", lastLines);
    }

    /** The same, once it has ended and all of it is read. */
    public String lastWords() throws InterruptedException {
        reader.join();
        return output();
    }

    /** Waits until it is ready; returns the address of {@code /sync}. */
    public URI awaitReady() throws InterruptedException {
        return awaitLine().sync();
    }

    /** Time from the start of the process to the line that says it is ready. */
    public Duration startup() throws InterruptedException {
        return Duration.ofNanos(awaitLine().afterNanos());
    }

    private Ready awaitLine() throws InterruptedException {
        try {
            return ready.get(READY_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IllegalStateException("The node was not ready after " + READY_MAX + ":\n" + output(), e);
        } catch (InterruptedException e) { // as by a test that has less time
            throw new InterruptedException("The node is not ready:\n" + output());
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** The code it ended with; empty while it runs. */
    public OptionalInt exitCode() {
        return process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
    }

    /** Completes once it has ended. */
    public CompletableFuture<Void> onExit() {
        return process.onExit().thenApply(ended -> null);
    }

    public long pid() {
        return process.pid();
    }

    /** Ends it at once, as {@code kill -9} does, and waits for that. */
    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Asks it to stop, as a service manager does; false if it has not ended in time. */
    public boolean terminate(Duration atMost) throws InterruptedException {
        process.toHandle().destroy();
        return process.waitFor(atMost.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        process.destroyForcibly();
        process.onExit().join();
    }
}
