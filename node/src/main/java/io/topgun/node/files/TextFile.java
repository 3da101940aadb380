package io.topgun.node.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** A file of lines that is read and replaced as a whole; what goes wrong is an {@link UncheckedIOException} that names it. */
public final class TextFile {
    private TextFile() {}

    /** None if there is no such file. */
    public static List<String> read(Path file) {
        try {
            return Files.exists(file) ? Files.readAllLines(file) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + file + ": " + e, e);
        }
    }

    /** The disk has them when it returns; whatever happens before, all of these lines or all of those it had. */
    public static void replace(Path file, List<String> lines) {
        try {
            Path draft = file.resolveSibling(file.getFileName() + ".new");
            Files.write(draft, lines);
            sync(draft); // else a power failure could leave the new name with nothing behind it
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            sync(file.toAbsolutePath().resolveSibling("."));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write " + file + ": " + e, e);
        }
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }
}
