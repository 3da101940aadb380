package io.topgun.node.files;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WholeFileTest {
    @Test
    void shouldSyncTheBytesBeforeTheyHaveTheNameAndThenThat(@TempDir Path dir) throws IOException {
        List<Path> synced = FileEvents.synced(
                dir, () -> assertDoesNotThrow(() -> WholeFile.replace(dir.resolve("vote"), new byte[] {1})));

        assertEquals(List.of(dir.resolve("vote.new"), dir), synced);
    }
}
