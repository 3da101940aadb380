package io.topgun.node.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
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

    /** Whatever happens meanwhile, the file has all of these lines or all of those before. */
    public static void replace(Path file, List<String> lines) {
        try {
            Path draft = file.resolveSibling(file.getFileName() + ".new");
            Files.write(draft, lines);
            // Else a power failure could leave the new name with nothing behind it.
            try (FileChannel written = FileChannel.open(draft, StandardOpenOption.WRITE)) {
                written.force(true);
            }
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write " + file + ": " + e, e);
        }
    }
}
