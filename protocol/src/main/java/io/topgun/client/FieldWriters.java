package io.topgun.client;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes one field of an entry as the whole entry would have it. Whether Jackson expects the id of a type in front of a value depends on
 * how the field is declared, which the value does not tell.
 */
final class FieldWriters {
    private final ObjectMapper mapper;
    private final JavaType type;
    /** Looked up when first needed, as most maps are never updated. */
    private volatile @Nullable Map<String, JavaType> declared;

    FieldWriters(ObjectMapper mapper, JavaType type) {
        this.mapper = mapper;
        this.type = type;
    }

    /** Any value will do that reads as the declared type, as an {@code int} for a {@code long} or a map for a record. */
    ObjectWriter of(String name, @Nullable Object value) throws JsonMappingException {
        JavaType field =
                type.isMapLikeType() ? type.getContentType() : declared().get(name);
        if (field == null) { // as one that a setter takes by any name
            return byValue(!type.isJavaLangObject());
        }
        // Unless it fetches eagerly, Jackson writes only the properties of the declared type.
        return hasIdWithin(field) && isInstance(field, value)
                ? mapper.writer()
                        .with(SerializationFeature.EAGER_SERIALIZER_FETCH)
                        .forType(field)
                : byValue(hasId(field));
    }

    private ObjectWriter byValue(boolean withId) {
        return withId ? mapper.writerFor(Object.class) : mapper.writer();
    }

    private Map<String, JavaType> declared() {
        Map<String, JavaType> known = declared;
        if (known != null) {
            return known;
        }
        Map<String, JavaType> found = new HashMap<>();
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

    private static void addProperties(BeanDescription bean, Map<String, JavaType> types) {
        bean.findProperties().forEach(property -> types.putIfAbsent(property.getName(), property.getPrimaryType()));
    }

    private boolean hasId(JavaType field) throws JsonMappingException {
        return mapper.getSerializerFactory().createTypeSerializer(mapper.getSerializationConfig(), field) != null;
    }

    private boolean hasIdWithin(JavaType field) throws JsonMappingException {
        return hasId(field) || (field.getContentType() != null && hasIdWithin(field.getContentType()));
    }

    private static boolean isInstance(JavaType field, @Nullable Object value) {
        if (value == null || !field.getRawClass().isInstance(value)) {
            return value == null;
        }
        return switch (value) {
            case Collection<?> all when field.isCollectionLikeType() -> areInstances(field.getContentType(), all);
            case Map<?, ?> map
            when field.isMapLikeType() ->
                areInstances(field.getKeyType(), map.keySet()) && areInstances(field.getContentType(), map.values());
            default -> true;
        };
    }

    private static boolean areInstances(JavaType field, Collection<?> values) {
        return values.stream().allMatch(value -> isInstance(field, value));
    }
}
