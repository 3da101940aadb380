package io.topgun.client;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFilter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIdentityReference;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.lang.annotation.Annotation;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes one field of an entry as the whole entry would have it. Its format, and whether Jackson expects the id of a type in front of a
 * value, depend on how the field is declared, which the value does not tell.
 */
final class FieldWriters {
    private static final List<Class<? extends Annotation>> FORMATS = List.of(
            JsonFormat.class,
            JsonSerialize.class,
            JsonTypeInfo.class,
            JsonIgnoreProperties.class,
            JsonIncludeProperties.class,
            JsonFilter.class,
            JsonIdentityInfo.class,
            JsonIdentityReference.class);

    private final ObjectMapper mapper;
    private final JavaType type;
    /** Looked up when first needed. */
    private volatile @Nullable Map<String, Field> declared;

    private volatile @Nullable Boolean typeHasId;

    /** @param format the annotations that say how it is written */
    private record Field(JavaType owner, JavaType type, List<Annotation> format, List<String> aliases) {
        Field(JavaType owner, BeanPropertyDefinition property) {
            this(
                    owner,
                    property.getPrimaryType(),
                    formatOf(property.getAccessor()),
                    aliasesOf(property.getPrimaryMember()));
        }

        private static List<Annotation> formatOf(@Nullable AnnotatedMember getter) {
            return getter == null
                    ? List.of()
                    : FORMATS.stream()
                            .<Annotation>map(getter::getAnnotation)
                            .filter(Objects::nonNull)
                            .toList();
        }

        private static List<String> aliasesOf(@Nullable AnnotatedMember member) {
            JsonAlias aliases = member == null ? null : member.getAnnotation(JsonAlias.class);
            return aliases == null ? List.of() : List.of(aliases.value());
        }

        /** Of which subtype an entry is nobody knows here. */
        Field beside(Field other) {
            List<String> all =
                    Stream.concat(aliases.stream(), other.aliases.stream()).toList();
            return new Field(owner, type, format.equals(other.format) ? format : List.of(), all);
        }
    }

    FieldWriters(ObjectMapper mapper, JavaType type) {
        this.mapper = mapper;
        this.type = type;
    }

    /** What is to be written for a value. One that is not of the type of its field is taken for what the format would make. */
    @Nullable
    Object formatted(String name, @Nullable Object value) throws JsonMappingException {
        Field field = declared().get(name);
        if (field == null || field.format().isEmpty() || value == null) {
            return value;
        }
        Object given = as(field.type(), value);
        Iterator<PropertyWriter> properties = mapper.getSerializerProviderInstance()
                .findValueSerializer(field.owner())
                .properties();
        while (isInstance(field.type(), given) && properties.hasNext()) {
            if (properties.next() instanceof BeanPropertyWriter property
                    && property.getName().equals(name)) {
                return new Formatted(property, given);
            }
        }
        return value;
    }

    /** As 42 for a long, or a day for an optional one. */
    private static Object as(JavaType field, Object value) {
        if (field.hasRawClass(Optional.class) && field.isReferenceType() && !(value instanceof Optional)) {
            return Optional.of(as(field.getContentType(), value));
        }
        return value instanceof Integer whole && boxed(field) == Long.class ? (Object) whole.longValue() : value;
    }

    /** Any value will do that reads as the declared type, as an {@code int} for a {@code long} or a map for a record. */
    ObjectWriter of(String name, @Nullable Object value) throws JsonMappingException {
        Field known = declared().get(name);
        if (known == null && !type.isMapLikeType()) { // as one that a setter takes by any name
            return byValue(!type.isJavaLangObject());
        }
        JavaType field = known == null ? type.getContentType() : known.type();
        return hasIdWithin(field) && isInstance(field, value) ? as(field) : byValue(hasId(field));
    }

    /** Unless it fetches eagerly, Jackson writes only the properties of the declared type. */
    ObjectWriter as(JavaType declaredType) {
        return mapper.writer().with(SerializationFeature.EAGER_SERIALIZER_FETCH).forType(declaredType);
    }

    /** Whether an entry is read with the id of a type, and this one by its own class written without, as under default typing. */
    boolean lacksId(Object entry) throws JsonMappingException {
        Boolean isReadWithId = typeHasId;
        if (isReadWithId == null) {
            isReadWithId = hasId(type);
            typeHasId = isReadWithId;
        }
        return isReadWithId && !hasId(mapper.constructType(entry.getClass()));
    }

    /** The names of fields by their aliases, but for those that are names themselves. */
    Map<String, String> namesByAlias() {
        if (type.isJavaLangObject()) { // of which every registered type is a subtype
            return Map.of();
        }
        Map<String, String> names = new HashMap<>();
        declared().forEach((name, field) -> field.aliases().forEach(alias -> names.put(alias, name)));
        names.keySet().removeAll(declared().keySet());
        return names;
    }

    private ObjectWriter byValue(boolean withId) {
        return withId ? mapper.writerFor(Object.class) : mapper.writer();
    }

    private Map<String, Field> declared() {
        Map<String, Field> known = type.isMapLikeType() ? Map.of() : declared;
        if (known != null) {
            return known;
        }
        Map<String, Field> found = new HashMap<>();
        SerializationConfig config = mapper.getSerializationConfig();
        BeanDescription own = config.introspect(type);
        addProperties(own, found);
        for (NamedType subtype :
                mapper.getSubtypeResolver().collectAndResolveSubtypesByClass(config, own.getClassInfo())) {
            addProperties(config.introspect(mapper.constructType(subtype.getType())), found);
        }
        declared = found;
        return found;
    }

    private static void addProperties(BeanDescription bean, Map<String, Field> fields) {
        try {
            Map<String, Field> own = new HashMap<>();
            bean.findProperties().forEach(property -> own.put(property.getName(), new Field(bean.getType(), property)));
            own.forEach((name, field) -> fields.merge(name, field, Field::beside));
        } catch (IllegalArgumentException | IllegalStateException e) {
            // Jackson cannot write that type, as for two getters of one name. It may still read it, and so may a
            // selection.
        }
    }

    private boolean hasId(JavaType field) throws JsonMappingException {
        return mapper.getSerializerFactory().createTypeSerializer(mapper.getSerializationConfig(), field) != null;
    }

    private boolean hasIdWithin(JavaType field) throws JsonMappingException {
        return hasId(field) || (field.getContentType() != null && hasIdWithin(field.getContentType()));
    }

    private static boolean isInstance(JavaType field, @Nullable Object value) {
        if (value == null || !boxed(field).isInstance(value)) {
            return value == null;
        }
        return switch (value) {
            case Collection<?> all when field.isCollectionLikeType() -> areInstances(field.getContentType(), all);
            case Map<?, ?> map
            when field.isMapLikeType() ->
                areInstances(field.getKeyType(), map.keySet()) && areInstances(field.getContentType(), map.values());
            case Optional<?> maybe
            when field.isReferenceType() -> isInstance(field.getContentType(), maybe.orElse(null));
            default -> true;
        };
    }

    private static Class<?> boxed(JavaType field) {
        return field.isPrimitive() ? ClassUtil.wrapperType(field.getRawClass()) : field.getRawClass();
    }

    private static boolean areInstances(JavaType field, Collection<?> values) {
        return values.stream().allMatch(value -> isInstance(field, value));
    }
}
