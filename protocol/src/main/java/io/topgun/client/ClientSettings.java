package io.topgun.client;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.LRUMap;
import com.fasterxml.jackson.databind.util.LookupCache;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.topgun.protocol.Addresses;
import io.topgun.protocol.Level;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * How a client reaches the grid, and what it waits for.
 *
 * @param addresses of nodes, as {@code http://127.0.0.1:8080}, tried in turn; behind them those that the node tells which was reached last
 * @param token gives one of the nodes' {@code topgun.auth.tokens}, if they want one, or a signed one. It is asked whenever a node is
 *     reached, and for each request of a lock; again if it throws or takes longer than 3 s, or 10 s where no other node is left to try. A lock
 *     that is held goes on with the one before meanwhile. It runs on a thread of its own, and must return
 * @param ack what a write must have reached to count as done; empty: the server's default
 * @param mapper turns values into those of the grid, which are JSON's and bytes: a Jackson 2 one, by default with {@code java.time} and
 *     {@code Optional}; with other modules it takes more types
 */
public record ClientSettings(
        List<String> addresses, Optional<Supplier<String>> token, Optional<Level> ack, ObjectMapper mapper) {
    /** As many as Jackson remembers by default. */
    private static final int TYPES_MAX = 200;

    /** Throws {@link IllegalArgumentException} if there is no address, or one is not that of a node. */
    public ClientSettings {
        addresses = List.copyOf(addresses);
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("No address");
        }
        addresses.forEach(Addresses::sync);
    }

    /** Without a token, and with the server's default of what counts as done. */
    public static ClientSettings of(String... addresses) {
        return new ClientSettings(List.of(addresses), Optional.empty(), Optional.empty(), mapperOfItsOwn());
    }

    /** One that all share, or its types, would keep the classes of an application that was stopped and loaded anew. */
    private static ObjectMapper mapperOfItsOwn() {
        LookupCache<Object, JavaType> types = new LRUMap<>(16, TYPES_MAX);
        return fitted(JsonMapper.builder()
                .typeFactory(TypeFactory.defaultInstance().withCache(types))
                .addModules(new Jdk8Module(), new JavaTimeModule())
                // A time with an offset would be read as one of UTC.
                .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .build());
    }

    public ClientSettings withToken(String token) {
        return withToken(() -> token);
    }

    /** For tokens that end or are replaced, as {@code withToken(secrets::current)}. */
    public ClientSettings withToken(Supplier<String> token) {
        return new ClientSettings(addresses, Optional.of(token), ack, mapper);
    }

    public ClientSettings withAck(Level ack) {
        return new ClientSettings(addresses, token, Optional.of(ack), mapper);
    }

    /**
     * With a copy of a mapper that reads objects with more fields than a type has, and writes those of {@code java.time} as texts of ISO
     * 8601. If it has {@code WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS} disabled, they are the numbers that it makes of them, as milliseconds.
     * A point in time that is a whole number is read as milliseconds since 1970, as browsers have it, unless its format says seconds.
     * A fraction is not read as a whole number.
     *
     * @throws IllegalStateException if it is of a class of the application's own that does not override {@code copy}
     */
    public ClientSettings withMapper(ObjectMapper mapper) {
        return new ClientSettings(addresses, token, ack, fitted(mapper.copy()));
    }

    private static ObjectMapper fitted(ObjectMapper mapper) {
        // Others, and later versions of an application, may write more.
        mapper.disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
        // A browser has one type for all numbers: its 1.5 would be read as 1, and written so.
        mapper.disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT);
        Times.fit(mapper);
        return mapper;
    }

    /** Without the token: it is a secret. */
    @Override
    public String toString() {
        return "ClientSettings[" + addresses + ", " + ack + "]";
    }
}
