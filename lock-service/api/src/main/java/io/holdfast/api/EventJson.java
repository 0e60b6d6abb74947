package io.holdfast.api;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;

/** Events to JSON and back. Reading ignores fields it does not know, as with replies. */
final class EventJson {
  private EventJson() {}

  static void write(JsonGenerator json, Event event) throws IOException {
    json.writeStringField("event", event.type().wireName());
    switch (event.type()) {
      case GRANTED -> {
        Event.Granted granted = (Event.Granted) event;
        json.writeNumberField("session", granted.session());
        RequestJson.requestId(json, granted.requestId());
        json.writeStringField("lock", granted.lock());
        json.writeNumberField("token", granted.token());
        json.writeNumberField("index", granted.index());
        ReplyJson.held(json, granted.ended() ? false : null);
        RequestJson.flag(json, "cached", granted.cached());
        PeriodJson.write(json, granted.attempt());
      }
      case GRANTED_ALL -> {
        Event.GrantedAll granted = (Event.GrantedAll) event;
        json.writeNumberField("session", granted.session());
        RequestJson.requestId(json, granted.requestId());
        ReplyJson.grants(json, granted.grants());
        json.writeNumberField("index", granted.index());
        ReplyJson.held(json, granted.ended() ? false : null);
      }
      case WAIT_ENDED -> {
        Event.WaitEnded ended = (Event.WaitEnded) event;
        json.writeNumberField("session", ended.session());
        RequestJson.requestId(json, ended.requestId());
        json.writeStringField("lock", ended.lock());
        json.writeStringField("reason", ended.reason().wireName());
        if (!ended.holders().isEmpty()) {
          ReplyJson.holders(json, ended.holders());
        }
        PeriodJson.nestedSkip(json, ended.skip());
      }
      case REVOKED -> {
        Event.Revoked revoked = (Event.Revoked) event;
        json.writeNumberField("session", revoked.session());
        json.writeStringField("lock", revoked.lock());
        json.writeStringField("owner", revoked.owner());
        json.writeNumberField("token", revoked.token());
        json.writeNumberField("index", revoked.index());
        if (revoked.reason() != Event.Revocation.FORCED) {
          json.writeStringField("reason", revoked.reason().wireName());
        }
      }
      case SESSION_ENDED -> {
        Event.SessionEnded ended = (Event.SessionEnded) event;
        json.writeNumberField("session", ended.session());
        json.writeStringField("reason", ended.reason().wireName());
      }
      case LOCK_CHANGED -> lockChanged(json, (Event.LockChanged) event);
      case WATCH_RESET -> {
        Event.WatchReset reset = (Event.WatchReset) event;
        json.writeNumberField("watch", reset.watch());
        json.writeNumberField("index", reset.index());
      }
      case LEADER_CHANGED -> {
        Event.LeaderChanged changed = (Event.LeaderChanged) event;
        ClusterJson.leader(json, changed.leader());
        RequestJson.optional(json, "cluster", changed.cluster());
      }
      case HOLDS_RESET -> json.writeNumberField("session", ((Event.HoldsReset) event).session());
      case RECALL -> {
        Event.Recall recall = (Event.Recall) event;
        json.writeNumberField("session", recall.session());
        json.writeStringField("lock", recall.lock());
        json.writeNumberField("token", recall.token());
      }
      case CYCLE -> {
        Event.Cycle cycle = (Event.Cycle) event;
        json.writeNumberField("session", cycle.session());
        json.writeStringField("lock", cycle.lock());
      }
      case GOING_AWAY -> {
        // Has no fields.
      }
    }
  }

  private static void lockChanged(JsonGenerator json, Event.LockChanged changed)
      throws IOException {
    json.writeNumberField("watch", changed.watch());
    json.writeNumberField("index", changed.index());
    json.writeStringField("type", changed.change().wireName());
    json.writeStringField("lock", changed.lock());
    if (changed.session() != 0) {
      json.writeNumberField("session", changed.session());
    }
    RequestJson.optional(json, "owner", changed.owner());
    if (changed.token() != 0) {
      json.writeNumberField("token", changed.token());
    }
    RequestJson.optional(json, "value", changed.value());
    RequestJson.flag(json, "cached", changed.cached());
    PeriodJson.instant(json, "time", changed.timeMillis());
    ReplyJson.client(json, changed.client());
    if (changed.cause() != null) {
      json.writeStringField("cause", changed.cause().wireName());
    }
  }

  /** A leader's clock may show anything, which must not end a watch. */
  private static long takeTime(JsonFields fields) {
    String text = fields.optionalText("time", PeriodJson.TEXT_BYTES_MAX);
    try {
      return text == null ? 0 : Instant.parse(text).toEpochMilli();
    } catch (DateTimeParseException | ArithmeticException unusable) {
      return 0;
    }
  }

  private static Event.@Nullable Cause takeCause(JsonFields fields) {
    String name = fields.optionalText("cause", PeriodJson.TEXT_BYTES_MAX);
    return name == null ? null : WireNames.CAUSES.get(name);
  }

  static Event read(Event.Type type, JsonFields fields) {
    fields.throwProblem();
    return switch (type) {
      case GRANTED ->
          new Event.Granted(
              ReplyJson.session(fields),
              fields.requiredRequestId("requestId"),
              fields.requiredLock("lock"),
              ReplyJson.positive(fields, "token"),
              ReplyJson.index(fields),
              !fields.optionalBoolean("held", true),
              fields.optionalBoolean("cached", false),
              PeriodJson.takeAttempt(fields));
      case GRANTED_ALL ->
          new Event.GrantedAll(
              ReplyJson.session(fields),
              fields.requiredRequestId("requestId"),
              ReplyJson.takeGrants(fields.requiredObjects("grants", Limits.LOCKS_PER_ACQUIRE_MAX)),
              ReplyJson.index(fields),
              !fields.optionalBoolean("held", true));
      case WAIT_ENDED ->
          new Event.WaitEnded(
              ReplyJson.session(fields),
              fields.requiredRequestId("requestId"),
              fields.requiredLock("lock"),
              fields.requiredOneOf("reason", WireNames.WAIT_ENDS),
              ReplyJson.takeHolders(fields.optionalObjects("holders", Limits.HOLDERS_LISTED_MAX)),
              PeriodJson.takeNestedSkip(fields));
      case REVOKED ->
          new Event.Revoked(
              ReplyJson.session(fields),
              fields.requiredLock("lock"),
              fields.requiredName("owner", Limits.OWNER_BYTES_MAX),
              ReplyJson.positive(fields, "token"),
              ReplyJson.index(fields),
              fields.optionalOneOf("reason", WireNames.REVOCATIONS, Event.Revocation.FORCED));
      case SESSION_ENDED ->
          new Event.SessionEnded(
              ReplyJson.session(fields), fields.requiredOneOf("reason", WireNames.SESSION_ENDS));
      case LOCK_CHANGED ->
          new Event.LockChanged(
              ReplyJson.positive(fields, "watch"),
              ReplyJson.index(fields),
              fields.requiredOneOf("type", WireNames.CHANGES),
              fields.requiredLock("lock"),
              fields.optionalLong("session", 1, Long.MAX_VALUE, 0),
              ReplyJson.ownerOrNull(fields),
              fields.optionalLong("token", 1, Long.MAX_VALUE, 0),
              fields.optionalText("value", Limits.VALUE_BYTES_MAX),
              fields.optionalBoolean("cached", false),
              takeTime(fields),
              ReplyJson.client(fields),
              takeCause(fields));
      case WATCH_RESET ->
          new Event.WatchReset(ReplyJson.positive(fields, "watch"), ReplyJson.index(fields));
      case LEADER_CHANGED ->
          new Event.LeaderChanged(
              ClusterJson.takeLeader(fields.optionalObject("leader")),
              ReplyJson.takeCluster(fields));
      case HOLDS_RESET -> new Event.HoldsReset(ReplyJson.session(fields));
      case RECALL ->
          new Event.Recall(
              ReplyJson.session(fields),
              fields.requiredLock("lock"),
              ReplyJson.positive(fields, "token"));
      case CYCLE -> new Event.Cycle(ReplyJson.session(fields), fields.requiredLock("lock"));
      case GOING_AWAY -> new Event.GoingAway();
    };
  }
}
