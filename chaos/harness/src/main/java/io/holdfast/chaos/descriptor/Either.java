package io.holdfast.chaos.descriptor;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A field with two forms, of which exactly one is not null.
 *
 * @param brief a string or a boolean
 * @param full an object or an array
 */
@JsonDeserialize(using = Either.Reader.class)
record Either<B, F>(@Nullable B brief, @Nullable F full) {
  static final class Reader extends JsonDeserializer<Either<?, ?>>
      implements ContextualDeserializer {
    private final JavaType type;

    Reader() {
      this(TypeFactory.unknownType());
    }

    private Reader(JavaType type) {
      this.type = type;
    }

    @Override
    public JsonDeserializer<?> createContextual(
        DeserializationContext context, BeanProperty field) {
      return new Reader(context.getContextualType());
    }

    @Override
    public Either<?, ?> deserialize(JsonParser json, DeserializationContext context)
        throws IOException {
      return json.currentToken().isScalarValue()
          ? new Either<>(context.readValue(json, type.containedType(0)), null)
          : new Either<>(null, context.readValue(json, type.containedType(1)));
    }
  }
}
