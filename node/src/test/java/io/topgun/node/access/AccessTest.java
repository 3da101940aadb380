package io.topgun.node.access;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.topgun.node.settings.NodeSettings;
import io.topgun.node.settings.SettingsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settings and faults by which more people would get in than was meant, or nobody. */
class AccessTest {
    private final Config defaults =
            NodeSettings.load(Optional.empty(), Map.of()).section("auth.jwt");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rules = [{ maps = news, may = read }] | rules without topgun.auth.jwt.keys
            keys = keys.json | keys without topgun.auth.jwt.rules
            keys = "https://id.example.org/keys", rules = [{ maps = news, may = read }] | neither issuer nor audience
            keys = "http://id.example.org/keys", issuer = id, rules = [{ maps = news, may = read }] | not https
            keys = "http://localhost.example.org/keys", issuer = id, rules = [{ maps = news, may = read }] | not https
            keys = "http://127.0.0.1:1/keys", issuer = id, rules = [{ maps = news, may = read }] | no topgun.auth.tokens
            """)
    void shouldRefuseAPartOfTheSettingsForSignedTokens(String given, String why) {
        Config jwt = ConfigFactory.parseString(given).withFallback(defaults);
        String refusal =
                String.valueOf(assertThrows(SettingsException.class, () -> Access.of(List.of(), jwt, () -> false))
                        .getMessage());
        assertTrue(refusal.contains(why), refusal);
    }

    @Test
    void shouldAskToComeAgainWhenItsOwnClockMayBeWhatHasEndedAToken(@TempDir Path dir) throws Exception {
        Issuer issuer = new Issuer("1");
        Path keys = Files.writeString(dir.resolve("keys.json"), issuer.keys().toString());
        Config jwt = ConfigFactory.parseMap(
                        Map.of("keys", keys.toString(), "rules", List.of(Map.of("maps", "news", "may", "read"))))
                .withFallback(defaults);
        AtomicBoolean isClockWrong = new AtomicBoolean(true);
        Access access = Access.of(List.of("of the operator"), jwt, isClockWrong::get);
        Optional<String> ended = Optional.of(issuer.token("ada", Instant.now().minusSeconds(600)));

        assertInstanceOf(Access.Entry.Later.class, access.enter(ended));
        assertInstanceOf(Access.Entry.Refused.class, access.enter(Optional.of("no token")));
        isClockWrong.set(false);
        assertInstanceOf(Access.Entry.Refused.class, access.enter(ended));
    }
}
