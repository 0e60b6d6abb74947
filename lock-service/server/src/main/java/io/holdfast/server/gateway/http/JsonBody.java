package io.holdfast.server.gateway.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.holdfast.api.Event;
import io.holdfast.api.Permission;
import io.holdfast.api.ProtocolCodec;
import io.holdfast.api.Reply;
import io.holdfast.server.gateway.access.JsonText;
import io.holdfast.server.security.Principal;
import io.holdfast.service.events.PastEvent;
import io.holdfast.service.events.PastEvents;
import io.holdfast.service.metrics.Minute;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Answers that are no replies of the protocol, because the gateway gives them itself. */
final class JsonBody {
  private static final JsonFactory JSON = new JsonFactory();
  private static final List<Principal.Grant> EVERYTHING =
      List.of(new Principal.Grant("", Set.of(Permission.values())));

  private JsonBody() {}

  interface Content {
    void write(JsonGenerator json) throws IOException;
  }

  static Buffer of(Content content) {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    try (JsonGenerator json = JSON.createGenerator(body)) {
      json.writeStartObject();
      content.write(json);
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Buffer.buffer(body.toByteArray());
  }

  /** A reply with one more field that only HTTP has. */
  static Buffer extended(Reply reply, String field, String json) {
    return extended(ProtocolCodec.encodeBody(reply), field, json);
  }

  private static Buffer extended(byte[] object, String field, String json) {
    Buffer open = Buffer.buffer().appendBytes(object, 0, object.length - 1);
    return open.appendString(",\"" + field + "\":" + json + "}");
  }

  /** The state of the cluster with its name and its number of locks. */
  static Buffer cluster(Reply.ClusterState state, String name, long locks) {
    Buffer named = extended(state, "name", JsonText.quoted(name));
    return extended(named.getBytes(), "locks", Long.toString(locks));
  }

  /**
   * Who the peer takes a client for, and what it may do.
   *
   * @param principal empty if clients need no credentials
   */
  static Buffer identity(Optional<Principal> principal) {
    return of(
        json -> {
          if (principal.isPresent()) {
            json.writeStringField("principal", principal.get().name());
          }
          json.writeArrayFieldStart("permissions");
          for (Principal.Grant grant : principal.map(Principal::grants).orElse(EVERYTHING)) {
            grant(json, grant);
          }
          json.writeEndArray();
        });
  }

  private static void grant(JsonGenerator json, Principal.Grant grant) throws IOException {
    json.writeStartObject();
    json.writeStringField("prefix", grant.prefix());
    json.writeArrayFieldStart("allow");
    for (Permission permission : Permission.values()) {
      if (grant.permissions().contains(permission)) {
        json.writeString(permission.wireName());
      }
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  /** What happened in each of the last minutes. */
  static Buffer recent(List<Minute> minutes) {
    return of(
        json -> {
          json.writeArrayFieldStart("minutes");
          for (Minute minute : minutes) {
            json.writeStartObject();
            json.writeNumberField("grants", minute.grants());
            json.writeNumberField("waits", minute.waits());
            json.writeNumberField("sessionsExpired", minute.sessionsExpired());
            if (minute.medianMicros() >= 0) {
              json.writeNumberField("medianMicros", minute.medianMicros());
              json.writeNumberField("slowMicros", minute.slowMicros());
            }
            json.writeEndObject();
          }
          json.writeEndArray();
        });
  }

  /** What happened to a lock lately, the newest first. */
  static Buffer past(PastEvents page) {
    return of(
        json -> {
          json.writeArrayFieldStart("events");
          for (PastEvent past : page.events()) {
            Event.LockChanged event = past.event();
            json.writeStartObject();
            json.writeNumberField("index", event.index());
            json.writeNumberField("agoMillis", past.agoMillis());
            json.writeStringField("type", event.change().wireName());
            if (event.session() != 0) {
              json.writeNumberField("session", event.session());
            }
            if (event.owner() != null) {
              json.writeStringField("owner", event.owner());
            }
            if (event.token() != 0) {
              json.writeNumberField("token", event.token());
            }
            if (event.cached()) {
              json.writeBooleanField("cached", true);
            }
            time(json, "time", event.timeMillis());
            if (!event.client().isEmpty()) {
              json.writeStringField("client", event.client());
            }
            if (event.cause() != null) {
              json.writeStringField("cause", event.cause().wireName());
            }
            json.writeEndObject();
          }
          json.writeEndArray();
          json.writeBooleanField("more", page.more());
          json.writeNumberField("firstIndex", page.firstIndex());
          time(json, "firstTime", page.firstTimeMillis());
        });
  }

  static void time(JsonGenerator json, String field, long millis) throws IOException {
    if (millis != 0) {
      json.writeStringField(field, Instant.ofEpochMilli(millis).toString());
    }
  }
}
