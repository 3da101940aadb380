package io.topgun.loadtests.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A bit that flips on a disk. */
final class Rot {
    /** What a node never reads again. */
    private static final Pattern UNREAD = Pattern.compile("LOG.*|OPTIONS.*|IDENTITY|in_use.lock|.*\\.so");

    private Rot() {}

    /** Flips one in a file of a data directory, each kind of file being as likely; tells where. */
    static String flipBit(Path data, Random random) throws IOException {
        Map<String, List<Path>> byKind;
        try (Stream<Path> all = Files.walk(data)) {
            byKind = all.filter(Files::isRegularFile)
                    .filter(file -> file.toFile().length() > 0
                            && !UNREAD.matcher(name(file)).matches())
                    .sorted()
                    .collect(Collectors.groupingBy(
                            file -> name(file).replaceAll("\\d", ""), TreeMap::new, Collectors.toList()));
        }
        Path file = any(any(List.copyOf(byKind.values()), random), random);
        byte[] bytes = Files.readAllBytes(file);
        int at = random.nextInt(bytes.length);
        bytes[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        Files.write(file, bytes);
        return "byte %,d of %,d in %s".formatted(at, bytes.length, name(file));
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    private static <T> T any(List<T> all, Random random) {
        return all.get(random.nextInt(all.size()));
    }
}
