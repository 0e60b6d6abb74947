package io.holdfast.chaos.descriptor;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A field with two forms, of which exactly one is not null.
 *
 * @param brief a string or a boolean
 * @param full an object or an array
 */
@JsonDeserialize(using = Either.Reader.class)
record Either<B, F>(@Nullable B brief, @Nullable F full) {
  /** A value has neither of the two types. */
  @SuppressWarnings("serial") // It is never serialized.
  static final class Neither extends JsonMappingException {
    final List<Class<?>> types;

    private Neither(JsonParser json, List<Class<?>> types) {
      super(json, "expected one of " + types);
      this.types = types;
    }
  }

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
      JavaType brief = type.containedType(0);
      JavaType full = type.containedType(1);
      try {
        return json.currentToken().isScalarValue()
            ? new Either<>(context.readValue(json, brief), null)
            : new Either<>(null, context.readValue(json, full));
      } catch (MismatchedInputException e) {
        if (!e.getPath().isEmpty()) { // The form is right, and a part of it is wrong.
          throw e;
        }
        throw new Neither(json, List.of(brief.getRawClass(), full.getRawClass()));
      }
    }
  }
}
