package io.topgun.persistence.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files of a store, for those who do to them what a crash or a disk does. */
final class StoreFiles {
    private StoreFiles() {}

    /** The write-ahead log that is written to. */
    static Path log(Path store) throws IOException {
        return Collections.max(logs(store));
    }

    static List<Path> logs(Path store) throws IOException {
        return named(store, ".log");
    }

    static List<Path> tables(Path store) throws IOException {
        return named(store, ".sst");
    }

    private static List<Path> named(Path store, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(store.resolve("db"))) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }

    static Path manifest(Path store) throws IOException {
        return store.resolve("db")
                .resolve(Files.readString(store.resolve("db/CURRENT")).strip());
    }

    /** What is left of one at rest whose process is killed now. */
    static void copy(Path from, Path to) throws IOException {
        copyDatabase(from, to);
        Files.copy(from.resolve(RocksStore.SYNCED), to.resolve(RocksStore.SYNCED));
    }

    /** The same without the note of how far it was synced. */
    static void copyDatabase(Path from, Path to) throws IOException {
        Path db = Files.createDirectories(to.resolve("db"));
        // A flush or a compaction may go on meanwhile, and no kill leaves files of different moments.
        while (true) {
            Map<Path, Long> before = sizes(from.resolve("db"));
            for (Path file : before.keySet()) {
                try {
                    Files.copy(file, db.resolve(file.getFileName()));
                } catch (NoSuchFileException e) {
                    break;
                }
            }
            if (before.equals(sizes(from.resolve("db")))) return;
            for (Path file : sizes(db).keySet()) Files.delete(file);
        }
    }

    private static Map<Path, Long> sizes(Path dir) throws IOException {
        try (Stream<Path> files = Files.list(dir)) {
            return files.collect(
                    Collectors.toMap(file -> file, file -> file.toFile().length()));
        }
    }
}
