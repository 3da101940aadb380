package io.topgun.node.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** A file that is there as a whole or not at all, also behind a power failure or on a full disk. */
public final class WholeFile {
    private static final String DRAFT = ".new";

    private WholeFile() {}

    /** The disk has them when it returns; whatever happens before, all of these bytes or all of those it had. */
    public static void replace(Path file, byte[] bytes) throws IOException {
        Path draft = file.resolveSibling(file.getFileName() + DRAFT);
        Files.write(draft, bytes);
        sync(draft); // else a power failure could leave the new name with nothing behind it
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        sync(file.toAbsolutePath().resolveSibling("."));
    }

    /** Removes what {@link #replace} has left in a directory where it failed; none may be under way. */
    public static void removeDrafts(Path dir) throws IOException {
        try (DirectoryStream<Path> drafts = Files.newDirectoryStream(dir, "*" + DRAFT)) {
            for (Path draft : drafts) {
                Files.delete(draft);
            }
        }
    }

    /**
     * Makes a directory for such files if it is missing.
     *
     * @throws UncheckedIOException if that fails
     */
    public static void makeDirectory(Path dir) {
        try {
            if (!Files.isDirectory(dir)) {
                sync(Files.createDirectories(dir).toAbsolutePath().resolveSibling("."));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot make the directory " + dir + ": " + e, e);
        }
    }

    /** Waits until the disk has what a file holds, or the names in a directory. */
    public static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    /**
     * As {@link #sync}, for a file that fits into memory, that nobody changes, and whose last sync may have failed: Linux takes its pages for written
     * then (Rebello et al., "Can Applications Recover from fsync Failures?", 2020). So they are written again, in place.
     */
    public static void syncAnew(Path file) throws IOException {
        Files.write(file, Files.readAllBytes(file), StandardOpenOption.WRITE);
        sync(file);
    }
}
