package io.holdfast.api;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Replies to JSON and back. Reading ignores fields it does not know, so that an older client can
 * talk to a newer peer; everything else is as strict as with requests.
 */
final class ReplyJson {
  private ReplyJson() {}

  static void write(JsonGenerator json, Reply reply) throws IOException {
    if (reply instanceof Reply.Failed failed) {
      failed(json, failed);
      return;
    }
    json.writeStringField("result", reply.kind().wireName());
    switch (reply.kind()) {
      case WELCOME -> welcome(json, (Reply.Welcome) reply);
      case SESSION_OPENED -> {
        Reply.SessionOpened opened = (Reply.SessionOpened) reply;
        json.writeNumberField("session", opened.session());
        json.writeNumberField("ttlMillis", opened.ttlMillis());
      }
      case KEPT_ALIVE -> {
        Reply.KeptAlive kept = (Reply.KeptAlive) reply;
        json.writeNumberField("session", kept.session());
        json.writeNumberField("ttlMillis", kept.ttlMillis());
        RequestJson.optional(json, "index", kept.index());
        lost(json, kept.lost());
        RequestJson.optional(json, "lostOmitted", kept.lostOmitted());
      }
      case SESSION_CLOSED -> {
        Reply.SessionClosed closed = (Reply.SessionClosed) reply;
        json.writeNumberField("session", closed.session());
        delay(json, closed.delayMillis());
      }
      case ATTACHED -> {
        Reply.Attached attached = (Reply.Attached) reply;
        json.writeNumberField("session", attached.session());
        if (attached.holds() != null) {
          grants(json, "holds", attached.holds());
        }
      }
      case GRANTED -> granted(json, (Reply.Granted) reply);
      case GRANTED_ALL -> grantedAll(json, (Reply.GrantedAll) reply);
      case QUEUED -> queued(json, (Reply.Queued) reply);
      case BUSY -> busy(json, (Reply.Busy) reply);
      case RELEASED -> json.writeStringField("lock", ((Reply.Released) reply).lock());
      case WAIT_CANCELLED -> {
        Reply.WaitCancelled cancelled = (Reply.WaitCancelled) reply;
        json.writeStringField("outcome", cancelled.outcome().wireName());
        if (!cancelled.grants().isEmpty()) {
          grants(json, cancelled.grants());
        }
        RequestJson.optional(json, "index", cancelled.index());
        held(json, cancelled.held());
        PeriodJson.write(json, cancelled.attempt());
        PeriodJson.nestedSkip(json, cancelled.skip());
      }
      case PUBLISHED -> json.writeStringField("lock", ((Reply.Published) reply).lock());
      case CHECKED -> {
        Reply.Checked checked = (Reply.Checked) reply;
        json.writeBooleanField("current", checked.current());
        json.writeNumberField("token", checked.token());
        holders(json, checked.holders());
      }
      case LOCK -> lockState(json, (Reply.LockState) reply);
      case LOCKS -> lockPage(json, (Reply.LockPage) reply);
      case SESSION -> SessionJson.write(json, (Reply.SessionState) reply);
      case SESSIONS -> SessionJson.write(json, (Reply.SessionPage) reply);
      case WATCHING -> {
        Reply.Watching watching = (Reply.Watching) reply;
        json.writeNumberField("watch", watching.watch());
        json.writeNumberField("index", watching.index());
        json.writeBooleanField("reread", watching.reread());
      }
      case UNWATCHED -> json.writeNumberField("watch", ((Reply.Unwatched) reply).watch());
      case CLUSTER -> ClusterJson.write(json, (Reply.ClusterState) reply);
      case FORCE_RELEASED -> {
        Reply.ForceReleased force = (Reply.ForceReleased) reply;
        json.writeStringField("lock", force.lock());
        json.writeNumberField("released", force.released());
        delay(json, force.delayMillis());
      }
      case RESIZED -> ResizedJson.write(json, (Reply.Resized) reply);
      case FORGOTTEN -> {
        Reply.Forgotten forgotten = (Reply.Forgotten) reply;
        json.writeStringField("lock", forgotten.lock());
        json.writeNumberField("tokenFloor", forgotten.tokenFloor());
      }
      case MEMBERS -> ClusterJson.writeMembers(json, (Reply.MemberList) reply);
      case TRANSFERRED -> json.writeStringField("peer", ((Reply.Transferred) reply).peer());
      case SKIPPED -> {
        Reply.Skipped skipped = (Reply.Skipped) reply;
        json.writeStringField("lock", skipped.lock());
        PeriodJson.skip(json, skipped.skip());
        json.writeNumberField("session", skipped.session());
      }
      case JOBS -> JobListJson.write(json, (Reply.JobPage) reply);
      case JOB_RESET -> {
        json.writeStringField("lock", ((Reply.JobReset) reply).lock());
        PeriodJson.job(json, ((Reply.JobReset) reply).removed());
      }
      case STARTED -> json.writeStringField("lock", ((Reply.Started) reply).lock());
      case JOB_REPAIRED -> {
        json.writeStringField("lock", ((Reply.JobRepaired) reply).lock());
        PeriodJson.instant(json, "period", ((Reply.JobRepaired) reply).periodMillis());
      }
      case JOBS_RETIRED -> {
        Reply.JobsRetired done = (Reply.JobsRetired) reply;
        json.writeNumberField("retired", done.retired());
        json.writeNumberField("running", done.running());
        PeriodJson.text(json, "after", done.after());
      }
      case FAILED -> throw new IllegalStateException("written above");
    }
    if (reply.repeated()) {
      json.writeBooleanField("repeated", true);
    }
  }

  private static void failed(JsonGenerator json, Reply.Failed failed) throws IOException {
    json.writeStringField("error", failed.error().wireName());
    json.writeStringField("message", failed.message());
    failureDetails(json, failed);
  }

  /** The fields of a failure besides its code and message, the same on the stream and over HTTP. */
  static void failureDetails(JsonGenerator json, Reply.Failed failed) throws IOException {
    RequestJson.optional(json, "field", failed.field());
    RequestJson.optional(json, "value", failed.value());
    json.writeBooleanField("definite", failed.error().definite());
    json.writeBooleanField("retry", failed.error().retryable());
    ClusterJson.leader(json, failed.leader());
    if (!failed.cycle().isEmpty()) {
      json.writeArrayFieldStart("cycle");
      for (String part : failed.cycle()) {
        json.writeString(part);
      }
      json.writeEndArray();
    }
    RequestJson.optional(json, "cycleWaitMillis", failed.cycleWaitMillis());
    RequestJson.optional(json, "reason", failed.reason());
  }

  private static void welcome(JsonGenerator json, Reply.Welcome welcome) throws IOException {
    json.writeStringField("peer", welcome.peer());
    ClusterJson.leader(json, welcome.leader());
    json.writeObjectFieldStart("limits");
    ServerLimits limits = welcome.limits();
    json.writeNumberField("ttlMillisMin", limits.ttlMillisMin());
    json.writeNumberField("ttlMillisMax", limits.ttlMillisMax());
    json.writeNumberField("requestsInFlightMax", limits.requestsInFlightMax());
    json.writeNumberField("frameBytesMax", limits.frameBytesMax());
    json.writeEndObject();
    RequestJson.optional(json, "level", welcome.level());
    RequestJson.optional(json, "cluster", welcome.cluster());
    RequestJson.optional(json, "enabledLevel", welcome.enabledLevel());
  }

  static void held(JsonGenerator json, @Nullable Boolean held) throws IOException {
    if (held != null) {
      json.writeBooleanField("held", held);
    }
  }

  static @Nullable Boolean takeHeld(JsonFields fields) {
    return fields.has("held") ? fields.requiredBoolean("held") : null;
  }

  static @Nullable String takeCluster(JsonFields fields) {
    return fields.optionalText("cluster", Limits.LABEL_BYTES_MAX);
  }

  private static void granted(JsonGenerator json, Reply.Granted granted) throws IOException {
    json.writeStringField("lock", granted.lock());
    json.writeNumberField("token", granted.token());
    json.writeNumberField("session", granted.session());
    json.writeNumberField("index", granted.index());
    held(json, granted.held());
    RequestJson.flag(json, "cached", granted.cached());
    PeriodJson.write(json, granted.attempt());
  }

  private static void grantedAll(JsonGenerator json, Reply.GrantedAll granted) throws IOException {
    grants(json, granted.grants());
    json.writeNumberField("session", granted.session());
    json.writeNumberField("index", granted.index());
    held(json, granted.held());
  }

  private static void queued(JsonGenerator json, Reply.Queued queued) throws IOException {
    json.writeStringField("lock", queued.lock());
    json.writeNumberField("position", queued.position());
    RequestJson.flag(json, "trying", queued.trying());
    json.writeNumberField("session", queued.session());
  }

  private static void busy(JsonGenerator json, Reply.Busy busy) throws IOException {
    json.writeStringField("lock", busy.lock());
    holders(json, busy.holders());
    json.writeNumberField("session", busy.session());
  }

  static void grants(JsonGenerator json, List<Grant> grants) throws IOException {
    grants(json, "grants", grants);
  }

  static void grants(JsonGenerator json, String name, List<Grant> grants) throws IOException {
    json.writeArrayFieldStart(name);
    for (Grant grant : grants) {
      json.writeStartObject();
      json.writeStringField("lock", grant.lock());
      json.writeNumberField("token", grant.token());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void lost(JsonGenerator json, List<LostHold> lost) throws IOException {
    if (lost.isEmpty()) {
      return;
    }
    json.writeArrayFieldStart("lost");
    for (LostHold hold : lost) {
      json.writeStartObject();
      json.writeStringField("lock", hold.lock());
      json.writeNumberField("token", hold.token());
      json.writeStringField("reason", hold.reason().wireName());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static LostHold takeLost(JsonFields hold) {
    return new LostHold(
        hold.requiredLock("lock"),
        positive(hold, "token"),
        hold.requiredOneOf("reason", WireNames.REVOCATIONS));
  }

  static void holders(JsonGenerator json, List<Holder> holders) throws IOException {
    json.writeArrayFieldStart("holders");
    for (Holder holder : holders) {
      json.writeStartObject();
      holder(json, holder);
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  static void holder(JsonGenerator json, String name, Holder holder) throws IOException {
    json.writeObjectFieldStart(name);
    holder(json, holder);
    json.writeEndObject();
  }

  static void waiter(JsonGenerator json, String name, Waiter waiter) throws IOException {
    json.writeObjectFieldStart(name);
    waiter(json, waiter);
    json.writeEndObject();
  }

  private static void delay(JsonGenerator json, @Nullable Long millis) throws IOException {
    if (millis != null) {
      json.writeNumberField("delayMillis", millis);
    }
  }

  private static @Nullable Long takeDelay(JsonFields fields) {
    return fields.has("delayMillis") ? Long.valueOf(optional(fields, "delayMillis")) : null;
  }

  private static void holder(JsonGenerator json, Holder holder) throws IOException {
    json.writeNumberField("session", holder.session());
    json.writeStringField("owner", holder.owner());
    json.writeNumberField("token", holder.token().value());
    mode(json, holder.mode());
    RequestJson.optional(json, "index", holder.grantedAt());
    RequestJson.optional(json, "heldMillis", holder.heldMillis());
    client(json, holder.client());
    if (holder.kept()) {
      json.writeBooleanField("kept", true);
    }
    RequestJson.optional(json, "keptMillisLeft", holder.keptMillisLeft());
    RequestJson.flag(json, "cached", holder.cached());
    RequestJson.flag(json, "revoked", holder.revoked());
  }

  private static void waiter(JsonGenerator json, Waiter waiter) throws IOException {
    json.writeNumberField("session", waiter.session());
    json.writeStringField("owner", waiter.owner());
    mode(json, waiter.mode());
    RequestJson.optional(json, "index", waiter.queuedAt());
    RequestJson.optional(json, "waitedMillis", waiter.waitedMillis());
    client(json, waiter.client());
  }

  static void client(JsonGenerator json, String client) throws IOException {
    if (!client.isEmpty()) {
      json.writeStringField("client", client);
    }
  }

  private static void mode(JsonGenerator json, AcquireMode mode) throws IOException {
    json.writeStringField("mode", mode.lockMode().wireName());
    json.writeNumberField("permits", Math.max(1, mode.permits()));
    if (mode.limit() > mode.permits()) {
      json.writeNumberField("limit", mode.limit());
    }
  }

  private static void lockState(JsonGenerator json, Reply.LockState state) throws IOException {
    json.writeStringField("lock", state.lock());
    limit(json, state.limit());
    json.writeNumberField("token", state.token());
    holders(json, state.holders());
    waiters(json, state.waiters());
    json.writeNumberField("waiting", state.waiting());
    RequestJson.optional(json, "value", state.value());
    json.writeNumberField("index", state.index());
  }

  static void waiters(JsonGenerator json, List<Waiter> waiters) throws IOException {
    json.writeArrayFieldStart("waiters");
    for (Waiter waiter : waiters) {
      json.writeStartObject();
      waiter(json, waiter);
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void limit(JsonGenerator json, int limit) throws IOException {
    if (limit != 0) {
      json.writeNumberField("limit", limit);
    }
  }

  private static void lockPage(JsonGenerator json, Reply.LockPage page) throws IOException {
    json.writeArrayFieldStart("locks");
    for (LockRow row : page.locks()) {
      json.writeStartObject();
      json.writeStringField("lock", row.lock());
      limit(json, row.limit());
      json.writeNumberField("token", row.token());
      json.writeNumberField("holders", row.holders());
      json.writeNumberField("waiting", row.waiting());
      if (row.holder() != null) {
        holder(json, "holder", row.holder());
      }
      if (row.waiter() != null) {
        waiter(json, "waiter", row.waiter());
      }
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeBooleanField("more", page.more());
    json.writeNumberField("index", page.index());
  }

  static Reply read(JsonFields fields) {
    fields.throwProblem();
    if (fields.has("error")) {
      return takeFailed(fields);
    }
    ReplyKind kind = fields.requiredOneOf("result", WireNames.KINDS);
    return switch (kind) {
      case WELCOME -> takeWelcome(fields);
      case SESSION_OPENED ->
          new Reply.SessionOpened(
              session(fields),
              fields.requiredLong("ttlMillis", 1, Long.MAX_VALUE),
              repeated(fields));
      case KEPT_ALIVE ->
          new Reply.KeptAlive(
              session(fields),
              fields.requiredLong("ttlMillis", 1, Long.MAX_VALUE),
              optional(fields, "index"),
              fields.optionalObjects("lost", Limits.LOST_HOLDS_MAX).stream()
                  .map(ReplyJson::takeLost)
                  .toList(),
              optional(fields, "lostOmitted"));
      case SESSION_CLOSED -> new Reply.SessionClosed(session(fields), takeDelay(fields));
      case ATTACHED ->
          new Reply.Attached(
              session(fields),
              fields.has("holds")
                  ? takeGrants(fields.requiredObjects("holds", Limits.HOLDS_TOLD_MAX))
                  : null);
      case GRANTED ->
          new Reply.Granted(
              fields.requiredLock("lock"),
              positive(fields, "token"),
              session(fields),
              index(fields),
              repeated(fields),
              takeHeld(fields),
              fields.optionalBoolean("cached", false),
              PeriodJson.takeAttempt(fields));
      case GRANTED_ALL ->
          new Reply.GrantedAll(
              takeGrants(fields.requiredObjects("grants", Limits.LOCKS_PER_ACQUIRE_MAX)),
              session(fields),
              index(fields),
              repeated(fields),
              takeHeld(fields));
      case QUEUED ->
          new Reply.Queued(
              fields.requiredLock("lock"),
              count(fields, "position"),
              session(fields),
              fields.optionalBoolean("trying", false));
      case BUSY ->
          new Reply.Busy(
              fields.requiredLock("lock"),
              takeHolders(fields.requiredObjects("holders", Limits.HOLDERS_LISTED_MAX)),
              session(fields),
              repeated(fields));
      case RELEASED -> new Reply.Released(fields.requiredLock("lock"), repeated(fields));
      case WAIT_CANCELLED ->
          new Reply.WaitCancelled(
              fields.requiredOneOf("outcome", WireNames.CANCEL_OUTCOMES),
              takeGrants(fields.optionalObjects("grants", Limits.LOCKS_PER_ACQUIRE_MAX)),
              optional(fields, "index"),
              takeHeld(fields),
              PeriodJson.takeAttempt(fields),
              PeriodJson.takeNestedSkip(fields));
      case SKIPPED ->
          new Reply.Skipped(
              fields.requiredLock("lock"),
              PeriodJson.takeSkip(fields),
              session(fields),
              repeated(fields));
      case JOBS -> JobListJson.takePage(fields);
      case JOB_RESET ->
          new Reply.JobReset(
              fields.requiredLock("lock"),
              fields.has("lastAttempt") ? PeriodJson.takeJob(fields) : null,
              repeated(fields));
      case STARTED -> new Reply.Started(fields.requiredLock("lock"));
      case JOB_REPAIRED ->
          new Reply.JobRepaired(
              fields.requiredLock("lock"), PeriodJson.instant(fields, "period"), repeated(fields));
      case JOBS_RETIRED ->
          new Reply.JobsRetired(
              count(fields, "retired"),
              count(fields, "running"),
              fields.optionalName("after", Limits.LOCK_NAME_BYTES_MAX, ""),
              repeated(fields));
      case PUBLISHED -> new Reply.Published(fields.requiredLock("lock"), repeated(fields));
      case CHECKED ->
          new Reply.Checked(
              fields.requiredBoolean("current"),
              token(fields),
              takeHolders(fields.requiredObjects("holders", Limits.HOLDERS_LISTED_MAX)));
      case LOCK -> takeLockState(fields);
      case LOCKS -> takeLockPage(fields);
      case SESSION -> SessionJson.readState(fields);
      case SESSIONS -> SessionJson.readPage(fields);
      case WATCHING ->
          new Reply.Watching(
              positive(fields, "watch"), index(fields), fields.requiredBoolean("reread"));
      case UNWATCHED -> new Reply.Unwatched(positive(fields, "watch"));
      case CLUSTER -> ClusterJson.read(fields);
      case FORCE_RELEASED ->
          new Reply.ForceReleased(
              fields.requiredLock("lock"),
              count(fields, "released"),
              repeated(fields),
              takeDelay(fields));
      case RESIZED -> ResizedJson.read(fields, repeated(fields));
      case FORGOTTEN ->
          new Reply.Forgotten(
              fields.requiredLock("lock"), fields.requiredLong("tokenFloor", 0, Long.MAX_VALUE));
      case MEMBERS -> ClusterJson.readMembers(fields);
      case TRANSFERRED ->
          new Reply.Transferred(fields.requiredName("peer", Limits.LABEL_BYTES_MAX));
      case FAILED ->
          throw fields.wrong("error", null, "is missing; a failed reply has an error code");
    };
  }

  /** If this version does not know the code, the field 'definite' says what it means. */
  private static Reply takeFailed(JsonFields fields) {
    String name = fields.requiredName("error", Limits.LABEL_BYTES_MAX);
    boolean definite = fields.optionalBoolean("definite", false);
    ErrorCode code = ErrorCode.byName(name);
    String message = fields.requiredText("message", Limits.TEXT_BYTES_MAX);
    if (code == null) {
      code = definite ? ErrorCode.UNAVAILABLE : ErrorCode.OUTCOME_UNKNOWN;
      message = name + ": " + message;
    }
    return new Reply.Failed(
        code,
        message,
        fields.optionalText("field", Limits.TEXT_BYTES_MAX),
        fields.optionalText("value", Limits.TEXT_BYTES_MAX),
        ClusterJson.takeLeader(fields.optionalObject("leader")),
        fields.optionalTexts("cycle", Limits.HOLDERS_LISTED_MAX, Limits.TEXT_BYTES_MAX),
        fields.optionalLong("cycleWaitMillis", Limits.WAIT_FOR_EVER, Long.MAX_VALUE, 0),
        fields.optionalText("reason", Limits.TEXT_BYTES_MAX));
  }

  private static Reply takeWelcome(JsonFields fields) {
    JsonFields limits = fields.requiredObject("limits");
    return new Reply.Welcome(
        fields.requiredName("peer", Limits.LABEL_BYTES_MAX),
        ClusterJson.takeLeader(fields.optionalObject("leader")),
        new ServerLimits(
            positive(limits, "ttlMillisMin"),
            positive(limits, "ttlMillisMax"),
            limits.requiredInt("requestsInFlightMax", 1, Integer.MAX_VALUE),
            limits.requiredInt("frameBytesMax", 1, Integer.MAX_VALUE)),
        fields.optionalInt("level", 0, Integer.MAX_VALUE, 0),
        takeCluster(fields),
        fields.optionalInt("enabledLevel", 0, Integer.MAX_VALUE, 0));
  }

  static List<Waiter> takeWaiters(JsonFields fields) {
    return fields.requiredObjects("waiters", Limits.HOLDERS_LISTED_MAX).stream()
        .map(ReplyJson::takeWaiter)
        .toList();
  }

  private static Reply takeLockState(JsonFields fields) {
    return new Reply.LockState(
        fields.requiredLock("lock"),
        fields.optionalInt("limit", 1, Limits.PERMITS_MAX, 0),
        token(fields),
        takeHolders(fields.requiredObjects("holders", Limits.HOLDERS_LISTED_MAX)),
        takeWaiters(fields),
        count(fields, "waiting"),
        fields.optionalText("value", Limits.VALUE_BYTES_MAX),
        index(fields));
  }

  private static Reply takeLockPage(JsonFields fields) {
    List<LockRow> rows = new ArrayList<>();
    for (JsonFields row : fields.requiredObjects("locks", Limits.PAGE_ROWS_MAX)) {
      rows.add(
          new LockRow(
              row.requiredLock("lock"),
              row.optionalInt("limit", 1, Limits.PERMITS_MAX, 0),
              token(row),
              count(row, "holders"),
              count(row, "waiting"),
              takeOptional(row.optionalObject("holder"), ReplyJson::takeHolder),
              takeOptional(row.optionalObject("waiter"), ReplyJson::takeWaiter)));
    }
    return new Reply.LockPage(rows, fields.requiredBoolean("more"), index(fields));
  }

  static List<Grant> takeGrants(List<JsonFields> objects) {
    List<Grant> grants = new ArrayList<>();
    for (JsonFields grant : objects) {
      grants.add(new Grant(grant.requiredLock("lock"), positive(grant, "token")));
    }
    return List.copyOf(grants);
  }

  static List<Holder> takeHolders(List<JsonFields> objects) {
    return objects.stream().map(ReplyJson::takeHolder).toList();
  }

  static <T> @Nullable T takeOptional(@Nullable JsonFields fields, Function<JsonFields, T> taker) {
    return fields == null ? null : taker.apply(fields);
  }

  static Holder takeHolder(JsonFields holder) {
    return new Holder(
        session(holder),
        owner(holder),
        new FencingToken(positive(holder, "token")),
        mode(holder),
        optional(holder, "index"),
        holder.optionalBoolean("kept", false),
        optional(holder, "heldMillis"),
        client(holder),
        holder.optionalBoolean("cached", false),
        optional(holder, "keptMillisLeft"),
        holder.optionalBoolean("revoked", false));
  }

  static Waiter takeWaiter(JsonFields waiter) {
    return new Waiter(
        session(waiter),
        owner(waiter),
        mode(waiter),
        optional(waiter, "index"),
        optional(waiter, "waitedMillis"),
        client(waiter));
  }

  static String client(JsonFields user) {
    return user.optionalName("client", Limits.SESSION_OWNER_BYTES_MAX, "");
  }

  private static boolean repeated(JsonFields fields) {
    return fields.optionalBoolean("repeated", false);
  }

  /** A number that is omitted when it is 0. */
  private static long optional(JsonFields fields, String name) {
    return fields.optionalLong(name, 0, Long.MAX_VALUE, 0);
  }

  private static String owner(JsonFields fields) {
    return fields.requiredName("owner", Limits.OWNER_BYTES_MAX);
  }

  private static AcquireMode mode(JsonFields fields) {
    LockMode mode = fields.requiredOneOf("mode", WireNames.MODES);
    int permits = fields.requiredInt("permits", 1, Limits.PERMITS_MAX);
    int limit = fields.optionalInt("limit", permits, Limits.PERMITS_MAX, permits);
    return AcquireMode.of(mode, limit, permits);
  }

  static int count(JsonFields fields, String name) {
    return fields.requiredInt(name, 0, Integer.MAX_VALUE);
  }

  static long session(JsonFields fields) {
    return positive(fields, "session");
  }

  private static long token(JsonFields fields) {
    return fields.requiredLong("token", 0, Long.MAX_VALUE);
  }

  static long positive(JsonFields fields, String name) {
    return fields.requiredLong(name, 1, Long.MAX_VALUE);
  }

  static long index(JsonFields fields) {
    return fields.requiredLong("index", 0, Long.MAX_VALUE);
  }

  static @Nullable String ownerOrNull(JsonFields fields) {
    return fields.has("owner") ? owner(fields) : null;
  }
}
