package io.topgun.node.imports;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImportOptionsTest {
    @TempDir
    Path directory;

    private String file = "";

    @BeforeEach
    void makeFile() throws IOException {
        file = Files.createFile(directory.resolve("rows.json")).toString();
    }

    @Test
    void shouldTakeFlagsAnywhere() {
        ImportOptions options =
                ImportOptions.parse(List.of("--key", "id", file, "--url", "wss://h:1/sync", "m"), Map.of());
        assertEquals(Path.of(file), options.file());
        assertEquals("m", options.map());
        assertEquals("wss://h:1/sync", options.url().toString());
        assertEquals(Optional.empty(), options.token());
    }

    @ParameterizedTest
    @CsvSource({
        "http://h:1, ws://h:1/sync",
        "http://h:1/, ws://h:1/sync",
        "https://h/sync, wss://h/sync",
        "ws://h:1/proxied, ws://h:1/proxied",
    })
    void shouldTakeTheAddressThatANodeTells(String told, String socket) {
        Map<String, String> environment = Map.of("TOPGUN_TOKEN", "secret");
        ImportOptions options = ImportOptions.parse(List.of(file, "m", "--key", "id", "--url", told), environment);
        assertEquals(socket, options.url().toString());
        assertEquals(Optional.of("secret"), options.token());
    }

    @Test
    void shouldFindTheFileThatAShellWouldBehindALink() throws IOException {
        Path release = Files.createDirectories(directory.resolve("releases/7"));
        Path meant = Files.createFile(release.resolveSibling("rows.json"));
        Path given =
                Files.createSymbolicLink(directory.resolve("current"), release).resolve("../rows.json");
        ImportOptions options = ImportOptions.parse(List.of(given.toString(), "m", "--key", "id"), Map.of());
        assertEquals(meant.toRealPath(), options.file().toRealPath());
    }

    @Test
    void shouldSayWhatIsWrong() {
        assertRefused("FILE and MAP", file, "--key", "id");
        assertRefused("FILE and MAP", file, "m", "more", "--key", "id");
        assertRefused("--key needs a value", file, "m", "--key");
        assertRefused("Unknown flag --kee", file, "m", "--kee", "id");
        assertRefused("Not a file", directory.resolve("none").toString(), "m", "--key", "id");
        assertRefused("Not a file", directory.toString(), "m", "--key", "id");
        assertRefused("Not a map name", file, "../../x", "--key", "id");
        assertRefused("Not a map name", file, "__proto__", "--key", "id");
        assertRefused("Not an http://", file, "m", "--key", "id", "--url", "ftp://h/sync");
        assertRefused("Not an http://", file, "m", "--key", "id", "--url", "ws:///sync");
        assertRefused("{ without }", file, "m", "--key", "{id");
    }

    private static void assertRefused(String why, String... args) {
        IllegalArgumentException refused =
                assertThrows(IllegalArgumentException.class, () -> ImportOptions.parse(List.of(args), Map.of()));
        assertTrue(String.valueOf(refused.getMessage()).contains(why), refused.getMessage());
    }
}
