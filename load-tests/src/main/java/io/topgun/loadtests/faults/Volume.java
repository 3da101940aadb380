package io.topgun.loadtests.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A real file system on a loop device, which can lose what was not synced. It is shut down as by xfstests, after which nothing reaches the
 * device any more, and recovers when it is mounted again. The device itself keeps all that it was given, and tears nothing.
 */
final class Volume implements AutoCloseable {
    /** Of a sparse file. */
    private static final String SIZE = "16G";

    private final String image;
    private final String directory;
    private int kills;

    /** Makes an empty one in a file beside a directory, and mounts it there. */
    Volume(Path directory, String fileSystem) throws IOException, InterruptedException {
        this.directory = Files.createDirectories(directory).toString();
        this.image = directory + ".img";
        Files.deleteIfExists(Path.of(image));
        Tool.output("truncate", "--size", SIZE, image);
        Tool.output("mkfs", "-t", fileSystem, image);
        mount();
    }

    /** Why there can be none of this kind on this machine; empty if one has just lost a file that was not synced. */
    static Optional<String> missing(String fileSystem) throws IOException, InterruptedException {
        Path trial = Files.createTempDirectory("topgun-volume");
        try (Volume volume = new Volume(trial.resolve("volume"), fileSystem)) {
            Path file = Files.writeString(trial.resolve("volume/file"), "not synced");
            volume.cutPower();
            return file.toFile().length() == 0
                    ? Optional.empty()
                    : Optional.of(fileSystem + " has kept what was not synced");
        } catch (IOException e) {
            return Optional.of("it takes root, loop devices, mkfs." + fileSystem
                    + ", xfs_io (Debian package xfsprogs) and a kernel that can shut that file system down. "
                    + e.getMessage());
        } finally {
            Tool.run("rm", "-rf", trial.toString());
        }
    }

    /** Its node was killed. In turns the power goes with it, goes right behind a commit of the file system, and stays. */
    void behindKill() throws IOException, InterruptedException {
        switch (kills++ % 3) {
            case 0 -> cutPower();
            case 1 -> recoverFrom("shutdown -f"); // new names may be there with nothing behind them
            default -> {} // the next start reads from the page cache what the next cut may take
        }
    }

    /** Nobody may have a file open. */
    void cutPower() throws IOException, InterruptedException {
        recoverFrom("shutdown");
    }

    private void recoverFrom(String shutdown) throws IOException, InterruptedException {
        Tool.output("xfs_io", "-x", "-c", shutdown, directory);
        Tool.output("umount", directory);
        mount();
    }

    private void mount() throws IOException, InterruptedException {
        Tool.output("mount", "-o", "loop", image, directory);
    }

    /** The image stays, to be looked at if something was found. */
    @Override
    public void close() throws IOException {
        Tool.start("umount", "--lazy", directory).onExit().join();
    }
}
