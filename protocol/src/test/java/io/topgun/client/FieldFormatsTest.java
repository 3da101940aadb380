package io.topgun.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIdentityReference;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.jsontype.impl.LaissezFaireSubTypeValidator;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.topgun.crdt.FieldsCell;
import io.topgun.crdt.Life;
import io.topgun.crdt.Stamp;
import io.topgun.protocol.Limits;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An update and a selection have a field as the whole entry has it. */
class FieldFormatsTest {
    private static final Limits LIMITS = Limits.defaults();
    private static final Stamp STAMP = Stamp.of(1, 0, "w");
    private static final LocalDate DAY = LocalDate.of(2026, 2, 28);

    private final ObjectMapper mapper = ClientSettings.of("http://a").mapper();
    private final EntryCodec<Order> orders = new EntryCodec<>(mapper, Order.class);

    record Order(
            @JsonFormat(shape = JsonFormat.Shape.STRING) BigDecimal price,
            @JsonSerialize(using = ToStringSerializer.class) long customer,

            @JsonProperty("due_at") @JsonFormat(pattern = "dd.MM.yyyy")
            LocalDate dueAt,

            @JsonFormat(pattern = "dd.MM.yyyy") List<LocalDate> reminded,
            @JsonFormat(pattern = "dd.MM.yyyy") Optional<LocalDate> paid) {}

    @Test
    void shouldUpdateFieldsInTheirFormats() {
        Order order = new Order(new BigDecimal("10.00"), 42, DAY, new ArrayList<>(List.of(DAY)), Optional.of(DAY));
        Map<String, ?> fields = Map.of(
                "price",
                order.price(),
                "customer",
                42L,
                "due_at",
                DAY,
                "reminded",
                order.reminded(),
                "paid",
                order.paid());
        ObjectMapper typing = mapper.copy().activateDefaultTyping(LaissezFaireSubTypeValidator.instance);
        for (EntryCodec<Order> codec : List.of(orders, new EntryCodec<Order>(typing, Order.class))) {
            FieldsCell set = (FieldsCell) codec.set(order, stamp -> Life.FOREVER, Optional.empty(), LIMITS)
                    .apply(STAMP);
            FieldsCell updated = (FieldsCell) codec.update(fields, LIMITS).apply(STAMP);
            assertArrayEquals(set.values(), updated.values());
        }
    }

    @Test
    void shouldSelectByAValueOrByWhatItsFormatMakesOfIt() {
        for (Map<String, ?> fields :
                List.of(Map.of("customer", 42, "due_at", DAY), Map.of("customer", "42", "due_at", "28.02.2026"))) {
            assertEquals(
                    "m?{\"due_at\":\"28.02.2026\",\"customer\":\"42\"}",
                    orders.select("m", fields, LIMITS).name());
        }
    }

    @Test
    void shouldTakeAValueForAFieldThatMayBeEmpty() {
        assertEquals(
                "m?{\"paid\":\"28.02.2026\"}",
                orders.select("m", Map.of("paid", DAY), LIMITS).name());
    }

    record User(String name, String passwordHash) {}

    @JsonIdentityInfo(generator = ObjectIdGenerators.PropertyGenerator.class, property = "id")
    record Team(int id, String name) {}

    record Doc(
            @JsonIgnoreProperties("passwordHash") User owner,
            @JsonIncludeProperties("name") List<User> readers,
            @JsonIdentityReference(alwaysAsId = true) Team team) {}

    @Test
    void shouldLeaveOutOfAnUpdateWhatAFieldLeavesOut() {
        User user = new User("a", "secret");
        Doc doc = new Doc(user, List.of(user), new Team(1, "t"));
        assertSameAsSet(doc, Map.of("owner", user, "readers", doc.readers(), "team", doc.team()));
    }

    private void assertSameAsSet(Object whole, Map<String, ?> fields) {
        EntryCodec<?> codec = new EntryCodec<>(mapper, whole.getClass());
        FieldsCell set = (FieldsCell) codec.set(whole, stamp -> Life.FOREVER, Optional.empty(), LIMITS)
                .apply(STAMP);
        FieldsCell updated = (FieldsCell) codec.update(fields, LIMITS).apply(STAMP);
        assertArrayEquals(set.values(), updated.values());
    }

    record Renamed(@JsonAlias("title") String text, boolean completed) {}

    record Brief(@JsonAlias("title") String text, boolean done) {}

    /** An update adds the new name, and leaves the old one in the entry. */
    @Test
    void shouldReadAFieldByItsNameRatherThanByItsAlias() {
        EntryCodec<Object> any = new EntryCodec<>(mapper, Object.class);
        byte[] before = any.write(Map.of("title", "old", "completed", true, "done", true), LIMITS);
        byte[] after = any.write(Map.of("title", "old", "text", "new", "completed", true, "done", true), LIMITS);
        assertEquals(Optional.of(new Renamed("old", true)), new EntryCodec<>(mapper, Renamed.class).read(before));
        assertEquals(Optional.of(new Renamed("new", true)), new EntryCodec<>(mapper, Renamed.class).read(after));
        assertEquals(Optional.of(new Brief("new", true)), new EntryCodec<>(mapper, Brief.class).read(after));
    }

    @Test
    void shouldKnowNoAliasesOfWhatMayBeAnything() {
        ObjectMapper knowing = mapper.copy();
        knowing.registerSubtypes(Renamed.class);
        EntryCodec<Object> any = new EntryCodec<>(knowing, Object.class);
        Map<String, String> both = Map.of("title", "a", "text", "b");
        assertEquals(Optional.of(both), any.read(any.write(both, LIMITS)));
    }

    record Refund(
            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.EXTERNAL_PROPERTY, property = "kind")
            @JsonSubTypes(@JsonSubTypes.Type(value = Card.class, name = "card"))
            Payment by) {}

    @Test
    void shouldUpdateAnIdThatIsAFieldOfItsOwnWithItsValue() {
        assertSameAsSet(new Refund(new Card(1)), Map.of("by", new Card(1)));
        assertSameAsSet(new Refund(new Card(1)), Map.of("kind", "card", "by", new Card(1)));
    }

    interface Payment {}

    record Card(int number) implements Payment {}

    record Sale(
            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME) @JsonSubTypes(@JsonSubTypes.Type(Card.class))
            Payment last,

            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME) @JsonSubTypes(@JsonSubTypes.Type(Card.class))
            List<Payment> all) {}

    @Test
    void shouldUpdateWithTheIdsOfTypesThatAFieldAsksFor() {
        Sale sale = new Sale(new Card(1), List.of(new Card(2)));
        assertSameAsSet(sale, Map.of("last", sale.last(), "all", sale.all()));
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes({@JsonSubTypes.Type(Invoice.class), @JsonSubTypes.Type(Note.class)})
    sealed interface Paper {}

    record Invoice(@JsonFormat(pattern = "dd.MM.yyyy") LocalDate due) implements Paper {}

    record Note(LocalDate due) implements Paper {}

    @Test
    void shouldApplyNoFormatInWhichSubtypesDiffer() {
        EntryCodec<Paper> papers = new EntryCodec<>(mapper, Paper.class);
        assertEquals(
                "m?{\"due\":\"2026-02-28\"}",
                papers.select("m", Map.of("due", DAY), LIMITS).name());
    }
}
