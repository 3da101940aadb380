package io.topgun.node.imports;

import io.topgun.node.NodeProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Commands of TopGun, each a process, that work and keep their state in one directory; closing kills them. */
final class Commands implements AutoCloseable {
    private final Path directory;
    private final List<Run> started = new ArrayList<>();

    record Run(Process process, Path log) {
        boolean isAlive() {
            return process.isAlive();
        }

        int exitCode() throws InterruptedException {
            return process.waitFor();
        }

        void kill() {
            process.destroyForcibly().onExit().join();
        }

        String output() {
            try {
                return Files.readString(log);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    Commands(Path directory) {
        this.directory = directory;
    }

    Run start(String... args) throws IOException {
        List<String> command = NodeProcess.command();
        command.addAll(List.of(args));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().put("XDG_STATE_HOME", directory.resolve("state").toString());
        builder.environment().put("NO_COLOR", "1");
        Path log = Files.createTempFile(directory, "process", ".log");
        started.add(new Run(builder.redirectOutput(log.toFile()).start(), log));
        return started.getLast();
    }

    /** Of the imports that are not over. */
    List<Path> stateFiles() throws IOException {
        Path states = directory.resolve("state/topgun/imports");
        if (!Files.isDirectory(states)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(states)) {
            return files.filter(file -> file.toString().endsWith(".properties")).toList();
        }
    }

    /** How far the first of them has come. */
    long rowsDone() throws IOException {
        List<Path> files = stateFiles();
        return files.isEmpty()
                ? 0
                : ResumeState.load(files.get(0)).map(ResumeState::rows).orElse(0L);
    }

    @Override
    public void close() {
        started.forEach(Run::kill);
    }
}
