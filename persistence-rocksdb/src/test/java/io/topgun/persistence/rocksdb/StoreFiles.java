package io.topgun.persistence.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The files of a store, for those who do to them what a crash or a disk does. */
final class StoreFiles {
    private StoreFiles() {}

    /** The write-ahead log of one that has only one. */
    static Path log(Path store) throws IOException {
        return logs(store).getFirst();
    }

    static List<Path> logs(Path store) throws IOException {
        try (Stream<Path> files = Files.list(store.resolve("db"))) {
            return files.filter(file -> file.toString().endsWith(".log")).toList();
        }
    }

    /** What is left of one at rest whose process is killed now. */
    static void copy(Path from, Path to) throws IOException {
        copyDatabase(from, to);
        Files.copy(from.resolve(RocksStore.SYNCED), to.resolve(RocksStore.SYNCED));
    }

    /** The same without the note of how far it was synced. */
    static void copyDatabase(Path from, Path to) throws IOException {
        Files.createDirectories(to.resolve("db"));
        try (Stream<Path> files = Files.list(from.resolve("db"))) {
            for (Path file : files.toList()) Files.copy(file, to.resolve("db").resolve(file.getFileName()));
        }
    }
}
