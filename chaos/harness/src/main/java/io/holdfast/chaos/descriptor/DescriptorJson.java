package io.holdfast.chaos.descriptor;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The text of a descriptor, bound to its record. Errors name the field. */
record DescriptorJson(JsonNode content, Descriptor fields) {
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .withCoercionConfigDefaults(
              types ->
                  Stream.of(CoercionInputShape.values())
                      .forEach(shape -> types.setCoercion(shape, CoercionAction.Fail)))
          .build();

  private static final Map<Class<?>, String> SCALARS =
      Map.of(
          String.class, "a string",
          Integer.class, "a whole number",
          Boolean.class, "true or false");

  static DescriptorJson parse(String text) {
    JsonNode content;
    try {
      content = JSON.readTree(text);
    } catch (JsonProcessingException e) {
      JsonLocation at = Optional.ofNullable(e.getLocation()).orElse(JsonLocation.NA);
      throw new IllegalArgumentException(
          "invalid JSON at line %d, column %d: %s"
              .formatted(at.getLineNr(), at.getColumnNr(), e.getOriginalMessage()),
          e);
    }
    if (!content.isObject()) {
      throw Fields.expected("", content.isMissingNode() ? null : content, "an object");
    }
    try {
      Descriptor fields = JSON.treeToValue(content, Descriptor.class);
      refuseNulls("", content);
      return new DescriptorJson(content, fields);
    } catch (JsonMappingException e) {
      throw mismatch(content, e);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e.getOriginalMessage(), e);
    }
  }

  /** Jackson binds null like a missing field, which would select a default unnoticed. */
  private static void refuseNulls(String path, JsonNode value) {
    if (value.isNull()) {
      throw Fields.wrong(path, "is null; give it a value, or leave it out");
    }
    value.properties().forEach(it -> refuseNulls(Fields.member(path, it.getKey()), it.getValue()));
    for (int at = 0; value.isArray() && at < value.size(); at++) {
      refuseNulls(Fields.element(path, at), value.get(at));
    }
  }

  private static IllegalArgumentException mismatch(JsonNode content, JsonMappingException failure) {
    String path = "";
    JsonNode value = content;
    for (JsonMappingException.Reference step : failure.getPath()) {
      String name = step.getFieldName();
      if (name == null) {
        path = Fields.element(path, step.getIndex());
        value = value.path(step.getIndex());
      } else {
        path = Fields.member(path, name);
        value = value.path(name);
      }
    }
    if (failure instanceof UnrecognizedPropertyException unknown) {
      return Fields.wrong(
          path, "is unknown; expected one of " + fieldsOf(unknown.getReferringClass()));
    }
    if (failure instanceof Either.Neither neither) {
      return Fields.expected(
          path,
          value,
          neither.types.stream().map(DescriptorJson::kind).collect(Collectors.joining(", or ")));
    }
    return Fields.expected(
        path,
        value,
        failure instanceof MismatchedInputException wrong
            ? kind(wrong.getTargetType())
            : "a number in its range");
  }

  private static String kind(@Nullable Class<?> type) {
    if (type == null) {
      return "a value";
    }
    if (type.isRecord()) {
      return "an object with the fields " + fieldsOf(type);
    }
    return SCALARS.getOrDefault(
        type, Collection.class.isAssignableFrom(type) ? "an array" : "an object");
  }

  private static String fieldsOf(Class<?> record) {
    return Stream.of(record.getRecordComponents())
        .map(RecordComponent::getName)
        .collect(Collectors.joining(", "));
  }

  boolean has(String field) {
    return content.has(field);
  }

  /** Refuses these fields if {@code other} is given. */
  void refuseBeside(String other, String... names) {
    for (String name : names) {
      if (has(other) && has(name)) {
        throw Fields.wrong(name, "cannot be combined with '" + other + "'");
      }
    }
  }

  /** Refuses these fields unless {@code needed} is given. */
  void require(String needed, String... names) {
    for (String name : names) {
      if (has(name) && !has(needed)) {
        throw Fields.wrong(needed, "is missing; '" + name + "' needs it");
      }
    }
  }
}
