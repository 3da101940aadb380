package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.impl.LaissezFaireSubTypeValidator;
import com.fasterxml.jackson.databind.util.StdConverter;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.topgun.crdt.Cell;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.crdt.ValueCell;
import io.topgun.protocol.ErrorCode;
import io.topgun.protocol.JsonValues;
import io.topgun.protocol.Limits;
import io.topgun.protocol.ProtocolException;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EntryCodecTest {
    private static final Limits LIMITS = Limits.defaults();
    private static final Stamp FIRST = Stamp.of(1, 0, "w");
    private static final Stamp LATER = Stamp.of(2, 0, "w");

    record Place(String name, double latitude, long people, List<String> tags) {}

    record Named(String name) {}

    private static <T> EntryCodec<T> codec(Class<T> type) {
        return new EntryCodec<>(ClientSettings.of("http://a").mapper(), type);
    }

    private static Cell set(Object value, Optional<Cell> before) {
        return codec(Object.class)
                .set(value, stamp -> Life.FOREVER, before, LIMITS)
                .apply(FIRST);
    }

    private static <T> Optional<T> read(Class<T> type, Cell cell) {
        return codec(type).read(cell);
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(Cat.class))
    sealed interface Pet {}

    record Cat(int lives) implements Pet {}

    record Owner(Pet pet) {}

    record Tagged(List<String> tags) {}

    @Test
    void shouldWriteTheTypeOfAFieldThatIsUpdatedAsThatOfOneThatIsSet() {
        EntryCodec<Owner> owners = codec(Owner.class);
        Cell pet = owners.update(Map.of("pet", new Cat(7)), LIMITS).apply(LATER);
        assertEquals(Optional.of(new Owner(new Cat(7))), owners.read(pet));

        ObjectMapper typing = new ObjectMapper().activateDefaultTyping(LaissezFaireSubTypeValidator.instance);
        EntryCodec<Tagged> tagged = new EntryCodec<>(typing, Tagged.class);
        Cell tags = tagged.update(Map.of("tags", new ArrayList<>(List.of("a"))), LIMITS)
                .apply(LATER);
        assertEquals(Optional.of(new Tagged(List.of("a"))), tagged.read(tags));
    }

    interface Shape {}

    record Circle(int radius) implements Shape {}

    @Test
    void shouldReadWhatItHasSetUnderDefaultTyping() {
        ObjectMapper typing = new ObjectMapper().activateDefaultTyping(LaissezFaireSubTypeValidator.instance);
        Map<Type, Object> values = Map.of(
                Shape.class,
                new Circle(1),
                Object.class,
                new Circle(1),
                new TypeReference<List<String>>() {}.getType(),
                new ArrayList<>(List.of("a")),
                new TypeReference<Map<String, Object>>() {}.getType(),
                new HashMap<>(Map.of("a", new Circle(1))));
        values.forEach((type, value) -> {
            EntryCodec<Object> codec = new EntryCodec<>(typing, type);
            assertEquals(Optional.of(value), codec.read(codec.write(value, LIMITS)));
        });
    }

    record Kennel(List<Pet> pets, long size, DayOfWeek open, Object any) {}

    @Test
    void shouldWriteTheTypeOfAFieldOnlyWhereItsDeclarationHasOne() {
        Kennel kennel = new Kennel(new ArrayList<>(List.of(new Cat(7))), 5, DayOfWeek.MONDAY, "a");
        Map<String, ?> fields = Map.of("pets", kennel.pets(), "size", 5L, "open", kennel.open(), "any", "a");
        ObjectMapper typing = new ObjectMapper().activateDefaultTyping(LaissezFaireSubTypeValidator.instance);
        for (ObjectMapper mapper : List.of(new ObjectMapper(), typing)) {
            EntryCodec<Kennel> kennels = new EntryCodec<>(mapper, Kennel.class);
            assertEquals(
                    Optional.of(kennel),
                    kennels.read(kennels.update(fields, LIMITS).apply(LATER)));
            EntryCodec<Object> untyped = new EntryCodec<>(mapper, Object.class);
            assertEquals(
                    "m?{\"size\":5}",
                    untyped.select("m", Map.of("size", 5L), LIMITS).name());
        }
    }

    private static <T> T updated(ObjectMapper mapper, Class<T> type, Map<String, ?> fields) {
        EntryCodec<T> codec = new EntryCodec<>(mapper, type);
        return codec.read(codec.update(fields, LIMITS).apply(LATER)).orElseThrow();
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(value = Note.class, name = "note"))
    sealed interface Item {}

    record Note(List<Long> marks, long size, Object any) implements Item {}

    @Test
    void shouldUpdateAFieldByWhatOnlyReadsAsItsTypeOrThatOnlyASubtypeHas() {
        Map<String, ?> cat = Map.of("@type", "EntryCodecTest$Cat", "lives", 7);
        assertEquals(
                List.of(new Cat(7)),
                updated(new ObjectMapper(), Kennel.class, Map.of("pets", List.of(cat)))
                        .pets());

        ObjectMapper typing = new ObjectMapper().activateDefaultTyping(LaissezFaireSubTypeValidator.instance);
        List<Integer> marks = new ArrayList<>(List.of(1));
        Map<String, ?> note = Map.of("@type", "note", "marks", marks, "size", 2L, "any", 3L);
        assertEquals(new Note(List.of(1L), 2, 3L), updated(typing, Note.class, note));
        assertEquals(new Note(List.of(1L), 2, 3L), updated(typing, Item.class, note));

        ObjectMapper lazy = new ObjectMapper().disable(SerializationFeature.EAGER_SERIALIZER_FETCH);
        assertEquals(new Owner(new Cat(7)), updated(lazy, Owner.class, Map.of("pet", new Cat(7))));
    }

    /** Services set that for their own objects. */
    @Test
    void shouldTakeEachFieldThatIsNamedThoughTheMapperLeavesOutWhatIsEmpty() {
        EntryCodec<Object> sparing = new EntryCodec<>(
                new ObjectMapper().setDefaultPropertyInclusion(JsonInclude.Include.NON_EMPTY), Object.class);
        EntryCodec<Object> usual = codec(Object.class);
        Map<String, Object> changes = new HashMap<>(Map.of("name", "", "tags", List.of()));
        changes.put("owner", null);
        ValueCell whole = (ValueCell) set(Map.of("name", "a"), Optional.of(ValueCell.remove(FIRST)));

        assertEquals(
                usual.update(changes, LIMITS).apply(LATER),
                sparing.update(changes, LIMITS).apply(LATER));
        assertEquals(
                usual.rewrite(whole, changes, LIMITS).apply(LATER),
                sparing.rewrite(whole, changes, LIMITS).apply(LATER));
        assertEquals(
                "m?{\"a\":1,\"name\":\"\"}",
                sparing.select("m", Map.of("a", 1, "name", ""), LIMITS).name());
    }

    @Test
    void shouldHaveTheCanonicalFormWhenARecordIsWritten() throws IOException {
        Place place = new Place("Zürich", 47.0, 1L << 60, List.of("lake"));
        FieldsCell cell = assertInstanceOf(FieldsCell.class, set(place, Optional.empty()));
        String json = "{\"people\":1152921504606846976,\"tags\":[\"lake\"],\"latitude\":47,\"name\":\"Z\\u00fcrich\"}";
        try (JsonParser parser = new JsonFactory().createParser(json)) {
            parser.nextToken();
            JsonValues.Fields fields = new JsonValues(LIMITS).fields(parser);
            assertArrayEquals(fields.names(), cell.names());
            assertArrayEquals(fields.values(), cell.values());
        }
        assertEquals(Optional.of(place), read(Place.class, cell));
    }

    @Test
    void shouldReadWhatOthersHaveAddedToAndLeftOut() {
        Cell cell = set(Map.of("name", "x", "color", "red"), Optional.empty());
        assertEquals(Optional.of(new Named("x")), read(Named.class, cell));
        assertEquals(0, read(Place.class, cell).orElseThrow().people());
    }

    @JsonDeserialize(converter = Color.Of.class)
    enum Color {
        RED;

        static final class Of extends StdConverter<String, Color> {
            @Override
            public Color convert(String name) {
                return valueOf(name);
            }
        }
    }

    /** Or who asks for all entries would get none. */
    @Test
    void shouldSayWhatIsWrongWhenATypesOwnDeserializerThrows() {
        assertEquals(Optional.of(Color.RED), read(Color.class, set("RED", Optional.empty())));
        Cell other = set("other", Optional.empty());
        ProtocolException failure = assertThrows(ProtocolException.class, () -> read(Color.class, other));
        assertEquals(ErrorCode.INVALID_VALUE, failure.code());
    }

    @Test
    void shouldTakeDecimalsOfWhichNothingIsLost() {
        for (String price : List.of("19.99", "0.10", "-1E+3")) {
            BigDecimal read = read(BigDecimal.class, set(new BigDecimal(price), Optional.empty()))
                    .orElseThrow();
            assertEquals(0, new BigDecimal(price).compareTo(read));
        }
        BigDecimal exact = new BigDecimal("12345678901234567.89");
        ProtocolException lost = assertThrows(ProtocolException.class, () -> set(exact, Optional.empty()));
        assertEquals(ErrorCode.INVALID_VALUE, lost.code());
    }

    /** Who sets what he has read would cut it off for everybody. */
    @Test
    void shouldNotReadAFractionAsAWholeNumber() {
        assertEquals(Optional.of(5L), read(Long.class, set(5.0, Optional.empty())));
        Cell fraction = set(Map.of("people", 1.5), Optional.empty());
        assertThrows(ProtocolException.class, () -> read(Place.class, fraction));
        ObjectMapper own =
                ClientSettings.of("http://a").withMapper(new ObjectMapper()).mapper();
        assertThrows(ProtocolException.class, () -> new EntryCodec<>(own, Place.class).read(fraction));
    }

    /** The digits that a browser shows, and that it writes. */
    @Test
    void shouldKeepOfAFloatTheDigitsThatItHas() {
        assertEquals(Optional.of(19.99), read(Double.class, set(19.99f, Optional.empty())));
        // Of the last one the digits are nearer to another float once they are a double.
        for (float number : new float[] {19.99f, Float.MAX_VALUE, Float.MIN_VALUE, 7.038531E-26f}) {
            assertEquals(Optional.of(number), read(Float.class, set(number, Optional.empty())));
        }
    }

    record Meeting(Instant at, Duration since) {}

    record Parcel(Optional<String> note, LocalDate due, OffsetDateTime at) {}

    @Test
    void shouldKeepDatesAndOptionalsWithoutAMapperOfTheApplication() {
        EntryCodec<Parcel> parcels =
                new EntryCodec<>(ClientSettings.of("http://a").mapper(), Parcel.class);
        for (Optional<String> note : List.of(Optional.of("fragile"), Optional.<String>empty())) {
            OffsetDateTime at = OffsetDateTime.parse("2026-02-28T12:00:00.123456789+02:00");
            Parcel parcel = new Parcel(note, at.toLocalDate(), at);
            assertEquals(Optional.of(parcel), parcels.read(parcels.write(parcel, LIMITS)));
        }
    }

    record Reloaded(String text) {}

    @Test
    void shouldLetGoOfTheClassesOfAnApplicationThatIsLoadedAnew() throws Exception {
        WeakReference<ClassLoader> application = useInAnotherLoader(Reloaded.class);
        for (int i = 0; i < 100 && application.get() != null; i++) {
            System.gc();
            Thread.sleep(10);
        }
        assertNull(application.get());
    }

    private static WeakReference<ClassLoader> useInAnotherLoader(Class<?> type) throws Exception {
        URL classes = type.getProtectionDomain().getCodeSource().getLocation();
        try (URLClassLoader loader = new URLClassLoader(new URL[] {classes}, ClassLoader.getPlatformClassLoader())) {
            Class<?> loaded = loader.loadClass(type.getName());
            EntryCodec<?> codec = new EntryCodec<>(ClientSettings.of("http://a").mapper(), loaded);
            assertSame(
                    loaded,
                    codec.read(codec.write(new Reloaded("a"), LIMITS))
                            .orElseThrow()
                            .getClass());
            return new WeakReference<>(loader);
        }
    }

    @Test
    void shouldKeepTimesAndReadWhatOthersHaveAddedByAMapperOfTheApplication() {
        ObjectMapper own = JsonMapper.builder().addModule(new JavaTimeModule()).build();
        ClientSettings settings = ClientSettings.of("http://a").withMapper(own);
        EntryCodec<Meeting> meetings = new EntryCodec<>(settings.mapper(), Meeting.class);
        Instant at = Instant.ofEpochSecond(1_700_000_000, 123_456_789);
        Meeting meeting = new Meeting(at, Duration.ofDays(400).plusNanos(1));
        Cell cell = meetings.set(meeting, stamp -> Life.FOREVER, Optional.empty(), LIMITS)
                .apply(FIRST);
        Cell more = cell.merge(meetings.update(Map.of("room", 1), LIMITS).apply(LATER));
        assertEquals(Optional.of(meeting), meetings.read(more));
        EntryCodec<Object> dates = new EntryCodec<>(settings.mapper(), Object.class);
        assertEquals(Optional.of(1_700_000_000_123L), dates.read(dates.write(Date.from(at), LIMITS)));

        own.disable(SerializationFeature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS);
        EntryCodec<Object> numbers = new EntryCodec<>(settings.withMapper(own).mapper(), Object.class);
        assertEquals(Optional.of(1_700_000_000_123L), numbers.read(numbers.write(at, LIMITS)));
    }

    /** So that what is read where no type says more is equal to what was written, but for whole decimals. */
    @Test
    void shouldGiveWholeNumbersAsJacksonDoes() {
        Cell cell = set(Map.of("int", -5, "long", 1L << 31, "double", 5.0), Optional.empty());
        assertEquals(Optional.of(Map.of("int", -5, "long", 1L << 31, "double", 5)), read(Object.class, cell));
    }

    @Test
    void shouldKeepBytes() {
        byte[] bytes = {1, 2, 3};
        Cell cell = set(bytes, Optional.empty());
        assertArrayEquals(new byte[] {0x43, 1, 2, 3}, ((ValueCell) cell).value().orElseThrow());
        assertArrayEquals(bytes, read(byte[].class, cell).orElseThrow());
    }

    @Test
    void shouldChangeOnlyTheFieldsOfAnUpdate() {
        Cell before = set(Map.of("name", "x", "color", "red"), Optional.empty());
        Cell after = before.merge(
                codec(Object.class).update(Map.of("name", "y"), LIMITS).apply(LATER));
        assertEquals(Optional.of(Map.of("name", "y", "color", "red")), read(Object.class, after));
    }

    @Test
    void shouldStayAValueWhereAValueWas() {
        Cell before = set("text", Optional.empty());
        ValueCell object = assertInstanceOf(ValueCell.class, set(Map.of("name", "x", "n", 1), Optional.of(before)));
        Cell after =
                codec(Object.class).rewrite(object, Map.of("name", "y"), LIMITS).apply(LATER);
        assertEquals(Optional.of(Map.of("name", "y", "n", 1)), read(Object.class, after));
        assertInstanceOf(ValueCell.class, EntryCodec.delete(Optional.of(after)).apply(LATER));
    }

    @Test
    void shouldProlongTheLifeOfWhatIsThereWhenItIsTouched() {
        Life idle = Life.of(0, 100, 1);
        for (Object value : List.of("text", Map.of("name", "x"))) {
            Cell cell = codec(Object.class)
                    .set(value, stamp -> idle, Optional.empty(), LIMITS)
                    .apply(FIRST);
            Cell touched = cell.merge(EntryCodec.touch(cell, 50));
            assertFalse(cell.isVisible(101));
            assertTrue(touched.isVisible(149));
            assertEquals(Optional.of(value), read(Object.class, touched));
        }
    }

    @Test
    void shouldSayWhatIsWrongWhenAnEntryIsOfAnotherType() {
        Cell cell = set("text", Optional.empty());
        ProtocolException wrong = assertThrows(ProtocolException.class, () -> read(Place.class, cell));
        assertEquals(ErrorCode.INVALID_VALUE, wrong.code());
    }

    @Test
    void shouldRefuseWhatIsNestedTooDeeplyToBeWalked() {
        List<Object> nested = List.of();
        for (int depth = 0; depth < 100_000; depth++) {
            nested = List.of(nested);
        }
        List<Object> value = nested;
        ProtocolException wrong = assertThrows(ProtocolException.class, () -> set(value, Optional.empty()));
        assertEquals(ErrorCode.INVALID_VALUE, wrong.code());
    }
}
