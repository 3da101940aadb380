package io.topgun.client;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import java.io.IOException;
import java.util.Optional;

/** A value that is written as a property would write it, which Jackson itself does only with an object to take it from. */
record Formatted(BeanPropertyWriter property, Object value) implements JsonSerializable {
    @Override
    public void serialize(JsonGenerator out, SerializerProvider provider) throws IOException {
        JsonSerializer<Object> serializer = property.hasSerializer()
                ? property.getSerializer()
                : provider.findPrimaryPropertySerializer(
                        provider.constructSpecializedType(property.getType(), value.getClass()), property);
        if (property.getTypeSerializer() == null) {
            serializer.serialize(value, out, provider);
        } else {
            serializer.serializeWithType(value, out, provider, property.getTypeSerializer());
        }
    }

    /** The field in which it writes the id of its type beside itself, if it does. */
    Optional<String> idField() {
        return Optional.ofNullable(property.getTypeSerializer())
                .filter(ids -> ids.getTypeInclusion() == JsonTypeInfo.As.EXTERNAL_PROPERTY)
                .map(TypeSerializer::getPropertyName);
    }

    /** Whether it has the id of its type is the property's to say. */
    @Override
    public void serializeWithType(JsonGenerator out, SerializerProvider provider, TypeSerializer ids)
            throws IOException {
        serialize(out, provider);
    }
}
