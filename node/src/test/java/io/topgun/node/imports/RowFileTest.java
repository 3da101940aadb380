package io.topgun.node.imports;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RowFileTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    private static byte[] member(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(UTF_8));
        }
        return bytes.toByteArray();
    }

    private String readWith(byte[] more) throws IOException {
        Path path = Files.write(dir.resolve("rows.gz"), member("1\n"));
        try (RowFile file = new RowFile(Files.write(path, more, StandardOpenOption.APPEND))) {
            return new String(file.unpacked().readAllBytes(), UTF_8);
        }
    }

    @Test
    void shouldReadAllMembersOfAPackedFile() throws IOException {
        assertEquals("1\n", readWith(new byte[0]));
        assertEquals("1\n", readWith(member("")));
        assertEquals("1\n22\n", readWith(member("22\n")));
    }

    @Test
    void shouldNotTakeWhatIsNoMemberForTheEnd() throws IOException {
        byte[] damaged = member("2\n"); // as long as the first
        damaged[1] ^= 1;
        assertThrows(ZipException.class, () -> readWith(damaged));
        assertThrows(ZipException.class, () -> readWith(Arrays.copyOf(member("2\n"), 5)));
        assertThrows(ZipException.class, () -> readWith("2\n".getBytes(UTF_8)));
    }
}
