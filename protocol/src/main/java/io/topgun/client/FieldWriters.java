package io.topgun.client;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes one field of an entry as the whole entry would have it. Whether Jackson expects the id of a type in front of a value depends on
 * how the field is declared, which the value does not tell.
 */
final class FieldWriters {
    private final ObjectMapper mapper;
    private final JavaType type;
    /** The declared types of the fields that have ids; looked up when first needed, as most maps are never updated. */
    private volatile @Nullable Map<String, JavaType> withIds;

    FieldWriters(ObjectMapper mapper, JavaType type) {
        this.mapper = mapper;
        this.type = type;
    }

    /** Without an id any value will do that reads as the declared type, as an {@code int} for a {@code long}. */
    ObjectWriter of(String field, @Nullable Object value) throws JsonMappingException {
        return declared(field)
                .filter(declared -> declared.getRawClass().isInstance(value))
                .map(mapper::writerFor)
                .orElseGet(mapper::writer);
    }

    private Optional<JavaType> declared(String field) throws JsonMappingException {
        if (type.isMapLikeType()) {
            return hasId(type.getContentType()) ? Optional.of(type.getContentType()) : Optional.empty();
        }
        Map<String, JavaType> known = withIds;
        if (known == null) {
            known = new HashMap<>();
            for (BeanPropertyDefinition property :
                    mapper.getSerializationConfig().introspect(type).findProperties()) {
                if (hasId(property.getPrimaryType())) {
                    known.put(property.getName(), property.getPrimaryType());
                }
            }
            withIds = known;
        }
        return Optional.ofNullable(known.get(field));
    }

    private boolean hasId(JavaType declared) throws JsonMappingException {
        return mapper.getSerializerFactory().createTypeSerializer(mapper.getSerializationConfig(), declared) != null
                || (declared.getContentType() != null && hasId(declared.getContentType()));
    }
}
