package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.topgun.protocol.Limits;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TimesTest {
    private static final ClientSettings SETTINGS = ClientSettings.of("http://a");
    private static final long MS = 1_700_000_000_123L;
    private static final Instant AT = Instant.ofEpochMilli(MS);

    /** That of the client, and those of applications: as it comes, with texts, with milliseconds. */
    static Stream<ObjectMapper> mappers() {
        return Stream.of(
                SETTINGS.mapper(),
                fitted(plain()),
                fitted(plain().disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)),
                fitted(plain().disable(SerializationFeature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS)));
    }

    private static ObjectMapper plain() {
        return new ObjectMapper().registerModule(new JavaTimeModule());
    }

    private static ObjectMapper fitted(ObjectMapper mapper) {
        return SETTINGS.withMapper(mapper).mapper();
    }

    private static <T> T readAs(Class<T> type, Object written, ObjectMapper mapper) {
        byte[] value = new EntryCodec<>(mapper, Object.class).write(written, Limits.defaults());
        return new EntryCodec<T>(mapper, type).read(value).orElseThrow();
    }

    record Todo(Instant at, OffsetDateTime due, ZonedDateTime seen, List<Instant> edits) {}

    @ParameterizedTest
    @MethodSource("mappers")
    void shouldReadTheMillisecondsThatABrowserHasWritten(ObjectMapper mapper) {
        Todo todo = readAs(Todo.class, Map.of("at", MS, "due", MS, "seen", MS, "edits", List.of(MS)), mapper);
        assertEquals(
                List.of(AT, AT, AT, AT),
                List.of(
                        todo.at(),
                        todo.due().toInstant(),
                        todo.seen().toInstant(),
                        todo.edits().getFirst()));
        assertEquals(AT, readAs(Instant.class, MS, mapper));
    }

    record Formats(
            Instant at,
            Duration took,
            LocalTime opens,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Instant number,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER_INT) Instant whole,

            @JsonFormat(shape = JsonFormat.Shape.NUMBER_FLOAT)
            Instant decimal,

            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Duration numberLong,

            @JsonFormat(
                    shape = JsonFormat.Shape.NUMBER,
                    without = JsonFormat.Feature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS)
            Instant coarse) {}

    /** A whole second is kept without its decimals, and then looks like milliseconds. */
    @ParameterizedTest
    @MethodSource("mappers")
    void shouldReadWhatWasWrittenInAnyShape(ObjectMapper mapper) {
        for (int ms : List.of(0, 250)) {
            Instant at = Instant.ofEpochSecond(1_700_000_000).plusMillis(ms);
            Duration took = Duration.ofSeconds(5).plusMillis(ms);
            Formats all = new Formats(at, took, LocalTime.ofInstant(at, ZoneOffset.UTC), at, at, at, took, at);
            assertEquals(all, readAs(Formats.class, all, mapper));
        }
    }

    record Spans(
            @JsonFormat(shape = JsonFormat.Shape.NUMBER_FLOAT)
            Duration decimal,

            @JsonFormat(shape = JsonFormat.Shape.NUMBER_INT) Duration whole,

            @JsonFormat(shape = JsonFormat.Shape.NUMBER_FLOAT)
            List<Duration> several,

            @JsonFormat(
                    shape = JsonFormat.Shape.NUMBER,
                    without = JsonFormat.Feature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS)
            Duration coarse,

            @JsonFormat(
                    shape = JsonFormat.Shape.NUMBER_INT,
                    with = JsonFormat.Feature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS)
            Duration fine) {}

    @ParameterizedTest
    @MethodSource("mappers")
    void shouldReadADurationInTheUnitThatItIsWrittenIn(ObjectMapper mapper) {
        Duration took = Duration.ofSeconds(5);
        Spans all = new Spans(took, took, List.of(took), took, took);
        assertEquals(all, readAs(Spans.class, all, mapper));
    }

    record Login(
            @JsonFormat(with = JsonFormat.Feature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS)
            Instant at) {}

    @ParameterizedTest
    @MethodSource("mappers")
    void shouldReadSecondsWhereAFieldAsksForThem(ObjectMapper mapper) {
        assertEquals(new Login(Instant.ofEpochSecond(77)), readAs(Login.class, Map.of("at", 77), mapper));
    }

    @Test
    void shouldLeaveTheFormatThatAnApplicationHasGivenAType() {
        ObjectMapper own = plain();
        own.configOverride(Instant.class).setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.NUMBER));
        own.configOverride(Date.class).setFormat(JsonFormat.Value.forPattern("yyyy"));
        assertEquals(Instant.ofEpochSecond(77), readAs(Instant.class, Instant.ofEpochSecond(77), fitted(own)));
        own.configOverride(Instant.class).setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.STRING));
        assertEquals(AT, readAs(Instant.class, MS, fitted(own)));
        assertEquals("2023", readAs(Object.class, new Date(MS), fitted(own)));
    }

    record Invoice(
            Date made,
            java.sql.Date due,
            @JsonFormat(pattern = "yyyy-MM-dd") Date day) {}

    /** As a text, a day of SQL comes back as the one before west of Greenwich. */
    @Test
    void shouldWriteDatesAsMillisecondsUnlessTheyHaveAPattern() {
        Invoice invoice = new Invoice(new Date(MS), new java.sql.Date(MS), new Date(MS));
        assertEquals(
                Map.of("made", MS, "due", MS, "day", "2023-11-14"), readAs(Object.class, invoice, SETTINGS.mapper()));
    }

    record Meeting(
            @JsonFormat(with = JsonFormat.Feature.WRITE_DATES_WITH_ZONE_ID)
            ZonedDateTime at,

            Optional<Instant> ended) {}

    @Test
    void shouldKeepAZoneWhereAFieldAsksForIt() {
        Meeting meeting = new Meeting(ZonedDateTime.parse("2026-03-28T12:00+01:00[Europe/Berlin]"), Optional.of(AT));
        assertEquals(meeting, readAs(Meeting.class, meeting, SETTINGS.mapper()));
    }
}
