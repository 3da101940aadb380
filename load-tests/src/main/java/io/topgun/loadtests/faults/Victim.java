package io.topgun.loadtests.faults;

import io.topgun.loadtests.NodeProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** A node that is to suffer, in a process that may be another after each fault. One that the cluster downed is started again, as a service manager does. */
final class Victim implements AutoCloseable {
    /**
     * A node that lives for seconds is not worth the better compiler. With the serial collector each growth of the heap, of its classes or
     * of its code would stop it for up to a second, which its clients would wait for.
     */
    private static final List<String> QUICK_TO_START = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Xms512m",
            "-Xmx512m",
            "-XX:MetaspaceSize=256m",
            "-XX:ReservedCodeCacheSize=240m");

    /** But for the heap, of which each of several nodes would take a quarter of the machine. */
    private static final List<String> AS_LAUNCHED = List.of("-Xmx512m");

    /** A node ends with it when the others went on without it. */
    private static final int DOWNED = 3;

    private static final int REFUSED = 2;
    private static final int TERMINATED = 128 + 15;
    private static final int KILLED = 128 + 9;

    /** As the files in deploy/ allow. */
    private static final Duration STOP_MAX = Duration.ofMinutes(5);
    /** Below those that the kernel gives to clients, and others for each run. */
    private static final int PORTS_FROM =
            12_000 + (int) (ProcessHandle.current().pid() % 1_000) * 20;

    private final int number;
    private final Path directory;
    private final FakeClock clock;
    private final int httpPort;
    private final int clusterPort;
    /** Where it listens itself: the cluster port, unless that is the relay's. */
    private final int boundPort;

    private final Optional<Distance> distance;
    private final Optional<Volume> volume;
    private final List<String> join;
    private final Load load;
    private Optional<NodeProcess> process = Optional.empty();
    private Path disk;
    /** Empty where its store is as by default. */
    private OptionalInt snapshotEvery = OptionalInt.empty();

    private boolean mayRun;
    private int downings;

    /** The node of a number from 1 on, that joins these members at its start, or nobody. */
    Victim(Path directory, int number, List<String> join, Load load) throws IOException, InterruptedException {
        this.number = number;
        this.directory = Files.createDirectories(directory);
        this.clock = new FakeClock(directory);
        this.httpPort = freePort(PORTS_FROM);
        this.clusterPort = freePort(httpPort + 1);
        boolean isFar = load.roundTrip().isPositive();
        this.boundPort = isFar ? freePort(clusterPort + 1) : clusterPort;
        this.distance =
                isFar ? Optional.of(new Distance(at(clusterPort), at(boundPort), load.roundTrip())) : Optional.empty();
        Optional<String> fileSystem = load.fileSystemOf(number);
        this.volume =
                fileSystem.isPresent() ? Optional.of(new Volume(mountPoint(), fileSystem.get())) : Optional.empty();
        this.join = List.copyOf(join);
        this.load = load;
        this.disk = data();
    }

    private int freePort(int from) throws IOException {
        for (int port = from; port < from + 20; port++) {
            try (ServerSocket trial = new ServerSocket(port, 1, InetAddress.getByName(host()))) {
                return trial.getLocalPort();
            } catch (IOException e) {
                // somebody else's
            }
        }
        throw new IOException("No free port at " + host() + " from " + from + " on");
    }

    private InetSocketAddress at(int port) {
        return new InetSocketAddress(host(), port);
    }

    String host() {
        return "127.0.0." + number;
    }

    int clusterPort() {
        return clusterPort;
    }

    /** For others to join. */
    String seed() {
        return host() + ":" + clusterPort;
    }

    URI sync() {
        return URI.create("ws://" + host() + ":" + httpPort + "/sync");
    }

    FakeClock clock() {
        return clock;
    }

    private Path mountPoint() {
        return directory.resolve("volume");
    }

    Path data() {
        return (volume.isPresent() ? mountPoint() : directory).resolve("data");
    }

    Path disk() {
        return directory.resolve("disk");
    }

    /** Starts it on some data; it is not ready yet. */
    void start(Path data, int snapshotsAfter) throws IOException {
        start(data, load.isStressed() ? OptionalInt.of(snapshotsAfter) : OptionalInt.empty());
    }

    /** Starts it on its own data as users do, without a snapshot or a flush every few events. */
    void startToBeTimed() throws IOException {
        start(data(), OptionalInt.empty());
    }

    private synchronized void start(Path data, OptionalInt snapshotsAfter) throws IOException {
        disk = data;
        snapshotEvery = snapshotsAfter;
        mayRun = true;
        launch();
    }

    private String settings() {
        String always = """
                topgun.http.host = "%s"
                topgun.cluster.host = "%s"
                topgun.cluster.port = %d
                pekko.remote.artery.bind.port = %d
                # What has moved is cleared within a run.
                topgun.cluster.keep-moved = 5s
                # And a node that has left is forgotten, which else takes an hour.
                pekko.remote.artery.advanced.remove-quarantined-association-after = 20s
                # So that a packet tells whose it is.
                pekko.remote.artery.advanced.tcp.outbound-client-hostname = "%s"
                """.formatted(host(), host(), clusterPort, boundPort, host());
        String stressed = """
                topgun.replica.snapshot-every-events = %d
                # So that faults fall into flushes too, and a full disk is felt soon.
                topgun.persistence.rocksdb.write-buffer = 256 KiB
                """.formatted(snapshotEvery.orElse(0));
        String forgetting = load.retention()
                .map(time -> "topgun.replica { tombstone-retention = %d ms, frontier-every = 500 ms }"
                        .formatted(time.toMillis()))
                .orElse("");
        return always + (snapshotEvery.isPresent() ? stressed : "") + forgetting;
    }

    private void launch() throws IOException {
        Path config = Files.writeString(directory.resolve("node.conf"), settings());
        List<String> flags = new ArrayList<>(List.of("--config", config.toString(), "--port", "" + httpPort));
        if (!join.isEmpty()) {
            flags.addAll(List.of("--join", String.join(",", join)));
        }
        Path checkout = load.upgradeFrom().filter(earlier -> process.isEmpty()).orElseGet(NodeProcess::root);
        NodeProcess started = NodeProcess.start(
                NodeProcess.startCommand(checkout, disk, load.isQuickToStart() ? QUICK_TO_START : AS_LAUNCHED, flags),
                clock.environment(),
                Optional.of(directory.resolve("node.log")));
        process = Optional.of(started);
        // Not on the threads that all share: they tell that a node has ended to who waits for it, and keeps this one
        // waiting.
        var unused = started.onExit()
                .thenRunAsync(
                        () -> supervise(started), task -> Thread.ofPlatform().start(task));
    }

    private synchronized void supervise(NodeProcess ended) {
        if (mayRun && process() == ended && wasDowned(ended)) {
            downings++;
            try {
                FakeClock.forget(ended.pid());
                launch();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static boolean wasDowned(NodeProcess process) {
        return process.exitCode().orElse(0) == DOWNED;
    }

    private NodeProcess process() {
        return process.orElseThrow(() -> new IllegalStateException("Not started"));
    }

    /** Waits until it says that it is ready, without a question to it. */
    void awaitReady() throws InterruptedException {
        NodeProcess started;
        synchronized (this) {
            started = process();
        }
        started.awaitReady();
    }

    /** How often the others have gone on without it. */
    synchronized int downings() {
        return downings;
    }

    /** Whether it has ended by itself, for good. */
    synchronized boolean hasFailed() {
        return mayRun && !process().isAlive() && !wasDowned(process());
    }

    /** Whether it has said why it does not start, which then is no failure. */
    synchronized boolean takeRefusal() {
        boolean hasRefused = process().exitCode().orElse(0) == REFUSED;
        mayRun &= !hasRefused;
        return hasRefused;
    }

    /** Whether it runs and was not asked to stop. */
    synchronized boolean isRunning() {
        return mayRun && isAlive();
    }

    synchronized boolean isAlive() {
        return process.filter(NodeProcess::isAlive).isPresent();
    }

    synchronized long pid() {
        return process().pid();
    }

    /** From now on it may end. One that has done so by itself would else pass for killed, and be started again. */
    synchronized void expectEnd() {
        if (hasFailed()) {
            throw new IllegalStateException(this + " ended by itself");
        }
        mayRun = false;
    }

    synchronized void kill() throws IOException, InterruptedException {
        expectEnd();
        process().kill();
        FakeClock.forget(pid());
        if (volume.isPresent()) {
            volume.get().behindKill();
        }
    }

    /** Asks it to stop, and does not wait. */
    synchronized void leave() throws InterruptedException {
        expectEnd();
        process().terminate(Duration.ZERO);
    }

    /** Whether it has ended as it was asked to, and has said that others have what is on its disk. */
    synchronized boolean hasLeft() throws InterruptedException {
        return process().exitCode().orElse(0) == TERMINATED
                && process().lastWords().contains("has handed over all");
    }

    /** Starts it as it was started last. */
    synchronized void restart() throws IOException {
        start(disk, snapshotEvery);
    }

    void terminate() throws IOException, InterruptedException {
        NodeProcess last;
        synchronized (this) {
            expectEnd();
            last = process();
        }
        if (!last.terminate(STOP_MAX)) {
            throw new IllegalStateException("The node does not stop:\n" + output());
        }
        if (!List.of(TERMINATED, DOWNED, KILLED).contains(last.exitCode().orElseThrow())) {
            throw new IllegalStateException("The node fails as it stops:\n" + output());
        }
        FakeClock.forget(last.pid());
    }

    /** What is done while a node is halted. */
    interface Meanwhile {
        void run() throws IOException, InterruptedException;
    }

    /** Halts it for a while, as a machine does that is suspended. */
    void halt(Duration time) throws IOException, InterruptedException {
        whileHalted(() -> Thread.sleep(time));
    }

    void whileHalted(Meanwhile meanwhile) throws IOException, InterruptedException {
        long halted = pid();
        signal("-STOP", halted);
        try {
            meanwhile.run();
        } finally {
            signal("-CONT", halted);
        }
    }

    /** One that an earlier halt had the others give up may end at any moment. */
    private static void signal(String name, long pid) throws InterruptedException {
        if (!Tool.succeeds("kill", name, Long.toString(pid))
                && ProcessHandle.of(pid).isPresent()) {
            throw new IllegalStateException("Failed: kill " + name + " " + pid);
        }
    }

    synchronized String output() {
        String end =
                process.map(NodeProcess::exitCode).orElse(OptionalInt.empty()).toString();
        return this + ", ended with " + end + ":\n"
                + process.map(NodeProcess::output).orElse("");
    }

    @Override
    public synchronized void close() throws IOException {
        mayRun = false;
        if (process.isPresent()) {
            process().close();
            FakeClock.forget(pid());
        }
        if (distance.isPresent()) {
            distance.get().close();
        }
        if (volume.isPresent()) {
            volume.get().close();
        }
    }

    @Override
    public String toString() {
        return "node " + number;
    }
}
