package io.topgun.node.access;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.topgun.node.settings.NodeSettings;
import io.topgun.node.settings.SettingsException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settings by which more people would get in than was meant, or nobody. */
class AccessTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rules = [{ maps = news, may = read }] | rules without topgun.auth.jwt.keys
            keys = keys.json | keys without topgun.auth.jwt.rules
            keys = "https://id.example.org/keys", rules = [{ maps = news, may = read }] | neither issuer nor audience
            keys = "http://id.example.org/keys", issuer = id, rules = [{ maps = news, may = read }] | not https
            keys = "http://localhost.example.org/keys", issuer = id, rules = [{ maps = news, may = read }] | not https
            """)
    void shouldRefuseAPartOfTheSettingsForSignedTokens(String given, String why) {
        Config jwt = ConfigFactory.parseString(given)
                .withFallback(NodeSettings.load(Optional.empty(), Map.of()).section("auth.jwt"));
        String refusal = String.valueOf(assertThrows(SettingsException.class, () -> Access.of(List.of(), jwt))
                .getMessage());
        assertTrue(refusal.contains(why), refusal);
    }
}
