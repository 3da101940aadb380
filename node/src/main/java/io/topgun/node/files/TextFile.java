package io.topgun.node.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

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

    /** As {@link WholeFile#replace}. */
    public static void replace(Path file, List<String> lines) {
        try {
            String text = lines.stream().map(line -> line + "\n").collect(Collectors.joining());
            WholeFile.replace(file, text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write " + file + ": " + e, e);
        }
    }
}
