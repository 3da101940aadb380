package io.topgun.node.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import io.topgun.node.settings.SettingsException;
import io.topgun.protocol.Selection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RuleTest {
    private static final Map<String, Object> ADA = Map.of("sub", "ada", "team", List.of("red", "blue"), "level", 5L);

    private static boolean opens(String rule, Map<String, Object> claims, String map) {
        return Rule.of(ConfigFactory.parseString(rule)).maps(claims).stream().anyMatch(names -> names.has(map));
    }

    @ParameterizedTest
    @CsvSource({
        "*, anything, true",
        "news, news, true",
        "news, news:1, false",
        "news, newsroom, false",
        "news:*, news:1, true",
        "news:*, news:1:2, true",
        "news:*, news, false",
        "notes:{sub}, notes:ada, true",
        "notes:{sub}, notes:adam, false",
        "notes:{sub}, notes:bob, false",
        "notes:{sub}:*, notes:ada:1, true",
        "notes:{sub}:*, notes:adam:1, false",
        "'{team}:{sub}', red:ada, true",
        "'{team}:{sub}', blue:ada, true",
        "'{team}:{sub}', green:ada, false",
        "level:{level}, level:5, true",
        "notes:{nobody}:*, notes::1, false",
        "notes:{nobody}:*, notes:1, false",
    })
    void shouldOpenTheMapsOfItsNames(String maps, String map, boolean isOpen) {
        assertEquals(isOpen, opens("maps = \"" + maps + "\", may = read", ADA, map));
    }

    /** As part of a name these would be other parts, or any. */
    @ParameterizedTest
    @ValueSource(strings = {"", "*", "ada:bob", "ada|bob", "{sub}"})
    void shouldOpenNothingToWhoHasANameThatIsNoPart(String sub) {
        assertTrue(Rule.of(ConfigFactory.parseString("maps = \"notes:{sub}:*\", may = write"))
                .maps(Map.of("sub", sub))
                .isEmpty());
    }

    @Test
    void shouldOpenNothingToWhoLacksAClaimThatIsWanted() {
        String rule = "maps = \"*\", may = write, if { team = red, level = 5 }";
        assertTrue(opens(rule, ADA, "news"));
        assertTrue(Stream.of(
                        Map.<String, Object>of(),
                        Map.<String, Object>of("team", "red"),
                        Map.<String, Object>of("team", "reddish", "level", 5L))
                .noneMatch(claims -> opens(rule, claims, "news")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "maps = news",
                "may = read",
                "maps = news, may = own",
                "maps = news, may = read, when { sub = ada }",
                "maps = \"notes:*\", may = read, where { owner = ada }",
                "maps = news, may = write, if {}",
                "maps = news, may = write, if { role = ${?NOBODY} }",
                "maps = news, may = write, if = null",
                "maps = news, may = read, where {}",
                "maps = news, may = read, where { owner = ${?NOBODY} }",
                "maps = news, may = read, where = null",
                "maps = news, may = read, where { share = 0.5 }",
                "maps = news, may = read, where { owner = \"user:{sub}\" }",
                "maps = news, may = read, where { owner = \"{org}:{sub}\" }",
                "maps = news, may = read, if { role = null }",
                "maps = \"news*\", may = read",
                "maps = \"*:news\", may = read",
                "maps = \"notes-{sub}\", may = read",
                "maps = \"notes:{}\", may = read",
                "maps = \"notes::1\", may = read",
                "maps = \"\", may = read",
                "maps = news, may = read, if { team = [red, blue] }",
            })
    void shouldRefuseWhatIsNoRule(String rule) {
        assertThrows(
                SettingsException.class,
                () -> Rule.of(ConfigFactory.parseString(rule).resolve()));
    }

    @Test
    void shouldCompareAClaimWithTheNumberAsItIsWritten() {
        String rule = "maps = news, may = read, if { tenant = 0042 }";
        assertTrue(opens(rule, Map.of("tenant", "0042"), "news"));
        assertFalse(opens(rule, Map.of("tenant", "42"), "news"));
    }

    private static Rights rows(String where, String may) {
        List<Selection> rows = Rule.of(ConfigFactory.parseString("maps = tasks, may = " + may + ", where " + where))
                .rows(ADA);
        return may.equals("read")
                ? new Rights(List.of(), List.of(), rows, List.of())
                : new Rights(List.of(), List.of(), List.of(), rows);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "{ owner = \"{sub}\" }; tasks?{\"owner\":\"ada\"}; true",
                "{ owner = \"{sub}\" }; tasks?{\"done\":false,\"owner\":\"ada\"}; true",
                "{ owner = \"{sub}\" }; tasks?{\"owner\":\"bob\"}; false",
                "{ owner = \"{sub}\" }; tasks?{\"done\":false}; false",
                "{ owner = \"{sub}\" }; notes?{\"owner\":\"ada\"}; false",
                "{ owner = \"{sub}\" }; tasks; false",
                "{ team = \"{team}\" }; tasks?{\"team\":\"blue\"}; true",
                "{ team = \"{team}\" }; tasks?{\"team\":\"green\"}; false",
                "{ done = false }; tasks?{\"done\":false}; true",
                "{ done = false }; tasks?{\"done\":\"false\"}; false",
                "{ level = \"{level}\" }; tasks?{\"level\":5}; true",
                "{ owner = \"{nobody}\" }; tasks?{\"owner\":\"ada\"}; false",
            })
    void shouldOpenTheEntriesThatHoldWhatAClaimSays(String where, String name, boolean isOpen) {
        assertEquals(isOpen, rows(where, "read").mayRead(name));
        assertEquals(isOpen, rows(where, "write").mayRead(name));
    }

    /** Providers give that for an address which they have not got: all such people would be one owner. */
    @Test
    void shouldOpenNoEntriesByAClaimThatIsEmpty() {
        Rule rule = Rule.of(ConfigFactory.parseString("maps = tasks, may = write, where { owner = \"{email}\" }"));
        assertEquals(List.of(), rule.rows(Map.of("email", "")));
        assertEquals(
                1, rule.rows(Map.of("email", List.of("", "ada@example.org"))).size());
    }

    /** Else a person whose provider names him so would have the entries of others. */
    @Test
    void shouldTakeAClaimAsTheTextThatItIs() {
        Map<String, Object> claims = Map.of("sub", "a\",\"owner\":\"b");
        Rule rule = Rule.of(ConfigFactory.parseString("maps = tasks, may = read, where { owner = \"{sub}\" }"));
        Rights rights = new Rights(List.of(), List.of(), rule.rows(claims), List.of());
        assertTrue(rights.mayRead("tasks?{\"owner\":\"a\\\",\\\"owner\\\":\\\"b\"}"));
        assertFalse(rights.mayRead("tasks?{\"owner\":\"b\"}"));
    }
}
