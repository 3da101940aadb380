package io.topgun.node.access;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import io.topgun.node.settings.SettingsException;
import io.topgun.protocol.Selection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Which maps the bearer of a signed token may read, or write as well.
 *
 * <p>The name of a map is taken in parts between colons, as {@code notes:{sub}:*}. A claim stands for a whole part, and has no colon
 * itself: so nobody's name is the beginning of another one's.
 *
 * @param parts each a text, a claim in braces, or, as the last one, {@code *} for all that follows
 * @param wanted claims that the token must have, or have among others
 * @param where what the entries hold in some fields that it is about, each a value, or a claim in braces; empty: all entries
 */
record Rule(List<String> parts, boolean mayWrite, Map<String, String> wanted, Map<String, Object> where) {
    private static final Set<String> KEYS = Set.of("maps", "may", "if", "where");
    private static final String REST = "*";
    private static final String TEXT = "[A-Za-z0-9._-]+";
    private static final Pattern CLAIM = Pattern.compile("\\{[^{}]+}");

    Rule {
        parts = List.copyOf(parts);
        wanted = Map.copyOf(wanted);
        where = Map.copyOf(where);
    }

    /**
     * A rule as an operator writes it.
     *
     * @throws SettingsException if it is none
     */
    static Rule of(Config rule) {
        rule.root().keySet().stream()
                .filter(key -> !KEYS.contains(key))
                .findFirst()
                .ifPresent(key -> {
                    throw invalid("has an unknown key " + key + ", and may have maps, may, if and where");
                });
        if (!rule.hasPath("maps") || !rule.hasPath("may")) {
            throw invalid("lacks maps or may");
        }
        String may = rule.getString("may");
        if (!may.equals("read") && !may.equals("write")) {
            throw invalid("says may = " + may + ", not read or write");
        }
        List<String> parts = parts(rule.getString("maps"));
        Map<String, String> wanted = new HashMap<>();
        // As it is written: 0042 is not 42.
        values(rule, "if")
                .forEach((claim, value) -> wanted.put(claim, value.atKey("it").getString("it")));
        Map<String, Object> where = new HashMap<>();
        values(rule, "where").forEach((field, value) -> where.put(field, compared(value.unwrapped())));
        // Else a variable that is not set would give the right to everybody, or open all entries.
        if (rule.root().containsKey("if") && wanted.isEmpty()) {
            throw invalid("has an if without a claim");
        }
        if (rule.root().containsKey("where") && Selection.of("all", json(where)).isEmpty()) {
            throw invalid("has a where, which takes 1 to 8 fields with texts, booleans or whole numbers");
        }
        if (!where.isEmpty() && parts.getLast().equals(REST)) {
            throw invalid("is about some entries, so it has to name one map, without *");
        }
        return new Rule(parts, may.equals("write"), wanted, where);
    }

    /** A claim amid a text would be taken as it is written, the same for everybody. */
    private static Object compared(Object value) {
        if (value instanceof String text && CLAIM.matcher(text).find() && !isClaim(text)) {
            throw invalid("has " + text + " in its where; a claim as {sub} is all of a value");
        }
        return value;
    }

    private static Map<String, ConfigValue> values(Config rule, String key) {
        Map<String, ConfigValue> values = new HashMap<>();
        if (rule.hasPath(key)) {
            rule.getObject(key).forEach((name, value) -> {
                if (value.valueType() == ConfigValueType.OBJECT || value.valueType() == ConfigValueType.LIST) {
                    throw invalid("wants more than one value of " + name);
                }
                if (value.valueType() == ConfigValueType.NULL) {
                    throw invalid("wants no value of " + name);
                }
                values.put(name, value);
            });
        }
        return values;
    }

    private static List<String> parts(String maps) {
        List<String> parts = List.of(maps.split(":", -1));
        for (int i = 0; i < parts.size(); i++) {
            String part = parts.get(i);
            boolean isRest = part.equals(REST) && i == parts.size() - 1;
            if (!isRest && !isClaim(part) && !part.matches(TEXT)) {
                throw invalid(
                        "has the maps " + maps + "; between colons there is a text, a claim as {sub}, or at the end *");
            }
        }
        return parts;
    }

    private static boolean isClaim(String part) {
        return CLAIM.matcher(part).matches();
    }

    private static SettingsException invalid(String why) {
        return new SettingsException("Invalid setting: one of topgun.auth.jwt.rules " + why);
    }

    /** The selections that it gives to who has these claims, if it is about some entries only. */
    List<Selection> rows(Map<String, Object> claims) {
        List<Map<String, Object>> rows = List.of(Map.of());
        for (Map.Entry<String, Object> field : where.entrySet()) {
            List<?> values = field.getValue() instanceof String text && isClaim(text)
                    ? raw(claims, text.substring(1, text.length() - 1))
                            .filter(value -> !value.equals("")) // all who lack it would be one
                            .toList()
                    : List.of(field.getValue());
            rows = rows.stream()
                    .flatMap(row -> values.stream().map(value -> with(row, field.getKey(), value)))
                    .limit(Rights.ROWS_MAX + 1)
                    .toList();
        }
        List<String> all = rows.stream().map(Rule::json).toList();
        return maps(claims).stream()
                .flatMap(map -> all.stream().flatMap(row -> Selection.of(map.start(), row).stream()))
                .limit(Rights.ROWS_MAX + 1)
                .toList();
    }

    private static Map<String, Object> with(Map<String, Object> row, String field, Object value) {
        Map<String, Object> more = new HashMap<>(row);
        more.put(field, value);
        return more;
    }

    private static String json(Map<String, Object> row) {
        return ConfigValueFactory.fromMap(row).render(ConfigRenderOptions.concise());
    }

    /** The maps that it gives to who has these claims; none if one is missing, or is no part of a map's name. */
    List<Rights.Names> maps(Map<String, Object> claims) {
        boolean applies = wanted.entrySet().stream()
                .allMatch(one -> values(claims, one.getKey()).anyMatch(one.getValue()::equals));
        if (!applies) {
            return List.of();
        }
        boolean isWhole = !parts.getLast().equals(REST);
        List<String> starts = List.of("");
        for (String part : isWhole ? parts : parts.subList(0, parts.size() - 1)) {
            List<String> texts = isClaim(part)
                    ? values(claims, part.substring(1, part.length() - 1))
                            .filter(value -> value.matches(TEXT))
                            .toList()
                    : List.of(part);
            starts = starts.stream()
                    .flatMap(start -> texts.stream().map(text -> start + text + ":"))
                    .limit(Rights.NAMES_MAX + 1)
                    .toList();
        }
        return starts.stream()
                .map(start -> new Rights.Names(isWhole ? start.substring(0, start.length() - 1) : start, isWhole))
                .toList();
    }

    /** Those that are the same for nobody else: not so numbers that were too long, which are rounded. */
    private static Stream<String> values(Map<String, Object> claims, String claim) {
        return raw(claims, claim).map(String::valueOf);
    }

    private static Stream<?> raw(Map<String, Object> claims, String claim) {
        Object value = claims.get(claim);
        return (value instanceof List<?> list ? list.stream() : Stream.ofNullable(value))
                .filter(one -> one instanceof String
                        || one instanceof Long
                        || one instanceof Integer
                        || one instanceof Boolean);
    }
}
