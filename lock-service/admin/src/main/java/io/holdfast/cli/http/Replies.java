package io.holdfast.cli.http;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.api.LockMode;
import io.holdfast.api.MemberRole;
import io.holdfast.api.PeerRole;
import io.holdfast.api.ProtocolCodec;
import io.holdfast.api.ProtocolException;
import io.holdfast.api.Reply;
import io.holdfast.api.WireNamed;
import java.io.IOException;

/**
 * Reads response bodies as records. A field that every release sends is required. What a newer peer
 * adds, a field, a role or a mode, is no error.
 */
final class Replies {
  private static final ObjectMapper JSON =
      new ObjectMapper()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);

  private Replies() {}

  /**
   * @param type a {@link Reply}, or a record for a response that only HTTP has
   * @param failure what the caller may assume if the body is not of that type
   */
  static <T> T read(JsonNode body, Class<T> type, Problem.Kind failure) {
    String flaw;
    try {
      Object reply =
          Reply.class.isAssignableFrom(type) ? decode(body) : JSON.treeToValue(body, type);
      if (type.isInstance(reply)) {
        return type.cast(reply);
      }
      flaw = "it is not the reply to this request";
    } catch (ProtocolException e) {
      flaw = String.valueOf(e.getMessage());
    } catch (JsonProcessingException e) {
      flaw = e.getOriginalMessage();
    }
    throw new Problem(failure, "the peer's response is invalid: " + flaw);
  }

  private static Reply decode(JsonNode body) {
    ByteArrayBuilder bytes = new ByteArrayBuilder();
    try (JsonGenerator writer = new KnownValues(JSON.createGenerator(bytes))) {
      JSON.writeTree(writer, body);
    } catch (IOException e) {
      throw new IllegalStateException("a JSON tree could not be serialized", e);
    }
    return ProtocolCodec.decodeReplyBody(bytes.toByteArray());
  }

  /** Writes a substitute for each role and mode that this version does not know. */
  private static final class KnownValues extends JsonGeneratorDelegate {
    KnownValues(JsonGenerator target) {
      super(target, /* delegateCopyMethods= */ false);
    }

    @Override
    public void writeString(String text) throws IOException {
      super.writeString(known(getOutputContext(), text));
    }

    private static String known(JsonStreamContext place, String text) {
      if ("mode".equals(place.getCurrentName())) {
        // The only mode that admits any number of permits.
        return oneOf(text, LockMode.values(), LockMode.SEMAPHORE);
      }
      if (!"role".equals(place.getCurrentName())) {
        return text;
      }
      // No decision may count on the vote of a member whose role is unknown.
      return place.pathAsPointer().matchesProperty("members")
          ? oneOf(text, MemberRole.values(), MemberRole.LEARNER)
          : oneOf(text, PeerRole.values(), PeerRole.UNKNOWN);
    }

    private static String oneOf(String name, WireNamed[] known, WireNamed substitute) {
      for (WireNamed value : known) {
        if (value.wireName().equals(name)) {
          return name;
        }
      }
      return substitute.wireName();
    }
  }
}
