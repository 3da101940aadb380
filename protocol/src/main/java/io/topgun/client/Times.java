package io.topgun.client;

import static com.fasterxml.jackson.annotation.JsonFormat.Feature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS;
import static com.fasterxml.jackson.annotation.JsonFormat.Feature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.MutableConfigOverride;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.AnnotationIntrospectorPair;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.std.DateTimeSerializerBase;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Fits what a mapper makes of times to the grid. By itself Jackson has them as seconds with nine decimals, which are more digits than a
 * double keeps, and takes the milliseconds of a browser for seconds.
 */
final class Times {
    /** From which on the unit of a number can be set for a type. */
    private static final int JACKSON_MINOR_MIN = 16;

    private static final List<Class<?>> POINTS = List.of(Instant.class, OffsetDateTime.class, ZonedDateTime.class);

    private Times() {}

    /** Has a mapper read and write so; throws {@link IllegalStateException} where the application has brought a Jackson that cannot. */
    static void fit(ObjectMapper mapper) {
        Version version = new JavaTimeModule().version();
        if (version.getMinorVersion() < JACKSON_MINOR_MIN) {
            throw new IllegalStateException("The client needs jackson-datatype-jsr310 2." + JACKSON_MINOR_MIN
                    + " or newer, not " + version + ", which takes the milliseconds of a browser for seconds");
        }
        boolean writesSeconds = mapper.isEnabled(SerializationFeature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS);
        if (writesSeconds) {
            writeTexts(mapper);
            // Not durations: these may still be written as seconds.
            POINTS.forEach(type -> readMilliseconds(mapper.configOverride(type)));
        } else {
            mapper.disable(DeserializationFeature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS);
        }
        mapper.setConfig(mapper.getDeserializationConfig()
                .with(AnnotationIntrospectorPair.create(
                        mapper.getDeserializationConfig().getAnnotationIntrospector(), new Seconds(writesSeconds))));
    }

    private static void writeTexts(ObjectMapper mapper) {
        if (mapper.isEnabled(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)) {
            mapper.disable(
                    SerializationFeature.WRITE_DATES_AS_TIMESTAMPS, SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS);
            mapper.registerModule(new SimpleModule().setSerializerModifier(new DatesStayNumbers()));
        }
    }

    private static void readMilliseconds(MutableConfigOverride type) {
        JsonFormat.Value format = Objects.requireNonNullElse(type.getFormat(), JsonFormat.Value.empty());
        if (!isInSeconds(format, true) && format.getFeature(READ_DATE_TIMESTAMPS_AS_NANOSECONDS) == null) {
            type.setFormat(format.withoutFeature(READ_DATE_TIMESTAMPS_AS_NANOSECONDS));
        }
    }

    /** @param byDefault whether numbers are, where the format does not say */
    private static boolean isInSeconds(JsonFormat.Value format, boolean byDefault) {
        return format.getShape() == JsonFormat.Shape.NUMBER
                ? Objects.requireNonNullElse(format.getFeature(WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS), byDefault)
                : format.getShape() == JsonFormat.Shape.NUMBER_FLOAT;
    }

    /** They have no nanoseconds, and the text of a day of SQL is written in one zone and read in another. The format of a field counts. */
    private static final class DatesStayNumbers extends BeanSerializerModifier {
        private static final long serialVersionUID = 1;

        @Override
        public JsonSerializer<?> modifySerializer(
                SerializationConfig config, BeanDescription type, JsonSerializer<?> serializer) {
            return serializer instanceof DateTimeSerializerBase<?> dates
                            && type.getType().isTypeOrSubTypeOf(Date.class)
                    ? dates.withFormat(true, null)
                    : serializer;
        }
    }

    /** A number is read in the unit that its field is written in. Decimals do not tell that: the grid keeps none that are zero. */
    private static final class Seconds extends NopAnnotationIntrospector {
        private static final long serialVersionUID = 1;

        private final boolean byDefault;

        Seconds(boolean byDefault) {
            this.byDefault = byDefault;
        }

        @Override
        public JsonFormat.@Nullable Value findFormat(Annotated field) {
            JsonFormat.Value format = JsonFormat.Value.from(field.getAnnotation(JsonFormat.class));
            JsonFormat.Value seconds = JsonFormat.Value.empty().withFeature(READ_DATE_TIMESTAMPS_AS_NANOSECONDS);
            if (format.getShape().isNumeric() && holdsDurations(typeOf(field))) {
                // Jackson writes these alike in every shape of a number.
                return Objects.requireNonNullElse(format.getFeature(WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS), byDefault)
                        ? seconds
                        : seconds.withoutFeature(READ_DATE_TIMESTAMPS_AS_NANOSECONDS);
            }
            return isInSeconds(format, byDefault) ? seconds : null;
        }

        private static JavaType typeOf(Annotated field) {
            return field instanceof AnnotatedMethod setter && setter.getParameterCount() == 1
                    ? setter.getParameterType(0)
                    : field.getType();
        }

        private static boolean holdsDurations(@Nullable JavaType type) {
            return type != null && (type.hasRawClass(Duration.class) || holdsDurations(type.getContentType()));
        }
    }
}
