package io.topgun.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BackupCommandTest {
    @Test
    void shouldNotLeaveTlsForAnAddressThatANodeTells() {
        assertTrue(BackupCommand.flaw("http://10.0.0.1:8080", "https://grid", List.of())
                .isPresent());
        assertEquals(Optional.empty(), BackupCommand.flaw("https://one.grid", "https://grid", List.of()));
        assertEquals(Optional.empty(), BackupCommand.flaw("http://10.0.0.1:8080", "http://grid", List.of()));
    }

    @Test
    void shouldNotTakeOneAddressForTwoNodes() {
        assertTrue(BackupCommand.flaw("http://grid", "http://grid", List.of("http://grid"))
                .isPresent());
    }
}
