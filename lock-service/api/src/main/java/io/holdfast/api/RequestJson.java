package io.holdfast.api;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Requests to JSON and back. */
final class RequestJson {
  private RequestJson() {}

  static void write(JsonGenerator json, Request request) throws IOException {
    switch (request.op()) {
      case HELLO -> hello(json, (Request.Hello) request);
      case OPEN_SESSION -> openSession(json, (Request.OpenSession) request);
      case KEEP_ALIVE -> json.writeNumberField("session", ((Request.KeepAlive) request).session());
      case CLOSE_SESSION -> {
        Request.CloseSession close = (Request.CloseSession) request;
        json.writeNumberField("session", close.session());
        flag(json, "revoke", close.revoke());
        flag(json, "now", close.now());
      }
      case ATTACH -> json.writeNumberField("session", ((Request.Attach) request).session());
      case ACQUIRE -> acquire(json, (Request.Acquire) request);
      case ACQUIRE_ALL -> acquireAll(json, (Request.AcquireAll) request);
      case RELEASE -> release(json, (Request.Release) request);
      case CANCEL_WAIT -> cancelWait(json, (Request.CancelWait) request);
      case PUBLISH -> publish(json, (Request.Publish) request);
      case CHECK -> check(json, (Request.Check) request);
      case GET_LOCK -> getLock(json, (Request.GetLock) request);
      case LIST_LOCKS -> listLocks(json, (Request.ListLocks) request);
      case GET_SESSION -> {
        json.writeNumberField("session", ((Request.GetSession) request).id());
        stale(json, request.stale());
      }
      case LIST_SESSIONS -> listSessions(json, (Request.ListSessions) request);
      case WATCH -> watch(json, (Request.Watch) request);
      case UNWATCH -> json.writeNumberField("watch", ((Request.Unwatch) request).watch());
      case CLUSTER -> {
        // Has no fields.
      }
      case FORCE_RELEASE -> forceRelease(json, (Request.ForceRelease) request);
      case RESIZE -> resize(json, (Request.Resize) request);
      case LIST_JOBS -> {
        Request.ListJobs list = (Request.ListJobs) request;
        listLocks(
            json, new Request.ListLocks(list.prefix(), list.after(), list.max(), list.stale()));
        JobListJson.write(json, list.filter());
      }
      case RESET_JOB -> {
        json.writeStringField("lock", ((Request.ResetJob) request).lock());
        requestId(json, request.requestId());
      }
      case START -> {
        json.writeNumberField("session", request.session());
        json.writeStringField("lock", request.lock());
        json.writeNumberField("token", ((Request.Start) request).token());
      }
      case REPAIR_JOB -> {
        json.writeStringField("lock", request.lock());
        PeriodJson.instant(json, "period", ((Request.RepairJob) request).periodMillis());
        requestId(json, request.requestId());
      }
      case RETIRE_JOBS -> {
        json.writeStringField("prefix", request.prefix());
        PeriodJson.text(json, "after", ((Request.RetireJobs) request).after());
        requestId(json, request.requestId());
      }
      case FORGET -> json.writeStringField("lock", ((Request.Forget) request).lock());
      case MEMBERS -> {
        // Has no fields.
      }
      case ADD_MEMBER -> {
        Request.AddMember add = (Request.AddMember) request;
        json.writeStringField("peer", add.peer());
        json.writeStringField("peerAddress", add.peerAddress());
        json.writeStringField("clientAddress", add.clientAddress());
      }
      case MOVE_MEMBER -> {
        Request.MoveMember move = (Request.MoveMember) request;
        json.writeStringField("peer", move.peer());
        json.writeStringField("peerAddress", move.peerAddress());
        json.writeStringField("clientAddress", move.clientAddress());
      }
      case PROMOTE_MEMBER ->
          json.writeStringField("peer", ((Request.PromoteMember) request).peer());
      case DEMOTE_MEMBER -> json.writeStringField("peer", ((Request.DemoteMember) request).peer());
      case REMOVE_MEMBER -> json.writeStringField("peer", ((Request.RemoveMember) request).peer());
      case TRANSFER -> optional(json, "peer", ((Request.Transfer) request).peer());
    }
  }

  private static void hello(JsonGenerator json, Request.Hello hello) throws IOException {
    json.writeNumberField("protocol", hello.protocol());
    json.writeStringField("client", hello.client());
    optional(json, "token", hello.token());
  }

  private static void openSession(JsonGenerator json, Request.OpenSession open) throws IOException {
    json.writeStringField("nonce", open.nonce());
    json.writeNumberField("ttlMillis", open.ttlMillis());
    if (!open.owner().isEmpty()) {
      json.writeStringField("owner", open.owner());
    }
  }

  private static void acquire(JsonGenerator json, Request.Acquire acquire) throws IOException {
    if (acquire.session() != 0) {
      json.writeNumberField("session", acquire.session());
    }
    if (acquire.ttlMillis() != 0) {
      json.writeNumberField("ttlMillis", acquire.ttlMillis());
    }
    requestId(json, acquire.requestId(), acquire.acknowledgedBelow());
    json.writeStringField("lock", acquire.lock());
    json.writeStringField("owner", acquire.owner());
    json.writeStringField("mode", acquire.mode().lockMode().wireName());
    if (acquire.mode().limit() != 0) {
      json.writeNumberField("limit", acquire.mode().limit());
      json.writeNumberField("permits", acquire.mode().permits());
    }
    json.writeNumberField("waitMillis", acquire.waitMillis());
    optional(json, "holdMillis", acquire.holdMillis());
    optional(json, "waiter", acquire.waiter());
    optional(json, "traceparent", acquire.traceparent());
    flag(json, "cached", acquire.cached());
    using(json, acquire.using());
    PeriodRequestJson.write(json, acquire.period());
  }

  private static void using(JsonGenerator json, List<Grant> holds) throws IOException {
    if (!holds.isEmpty()) {
      ReplyJson.grants(json, "using", holds);
    }
  }

  /** Writes a field whose default is false. */
  static void flag(JsonGenerator json, String name, boolean value) throws IOException {
    if (value) {
      json.writeBooleanField(name, true);
    }
  }

  private static void acquireAll(JsonGenerator json, Request.AcquireAll acquire)
      throws IOException {
    json.writeNumberField("session", acquire.session());
    requestId(json, acquire.requestId(), acquire.acknowledgedBelow());
    json.writeArrayFieldStart("locks");
    for (String lock : acquire.locks()) {
      json.writeString(lock);
    }
    json.writeEndArray();
    json.writeStringField("owner", acquire.owner());
    json.writeNumberField("waitMillis", acquire.waitMillis());
    optional(json, "holdMillis", acquire.holdMillis());
    optional(json, "waiter", acquire.waiter());
    optional(json, "traceparent", acquire.traceparent());
    using(json, acquire.using());
  }

  private static void release(JsonGenerator json, Request.Release release) throws IOException {
    json.writeNumberField("session", release.session());
    requestId(json, release.requestId(), release.acknowledgedBelow());
    json.writeStringField("lock", release.lock());
    json.writeStringField("owner", release.owner());
    json.writeNumberField("token", release.token());
    optional(json, "keepMillis", release.keepMillis());
    if (release.outcome() != null) {
      json.writeStringField("outcome", release.outcome().wireName());
    }
    if (release.exitCode() != null) {
      json.writeNumberField("exitCode", release.exitCode());
    }
    flag(json, "workEnded", release.workEnded());
    flag(json, "maxHold", release.maxHold());
  }

  private static void cancelWait(JsonGenerator json, Request.CancelWait cancel) throws IOException {
    json.writeNumberField("session", cancel.session());
    requestId(json, cancel.requestId());
  }

  private static void publish(JsonGenerator json, Request.Publish publish) throws IOException {
    json.writeNumberField("session", publish.session());
    requestId(json, publish.requestId(), publish.acknowledgedBelow());
    json.writeStringField("lock", publish.lock());
    json.writeStringField("owner", publish.owner());
    json.writeNumberField("token", publish.token());
    json.writeStringField("value", publish.value());
  }

  private static void check(JsonGenerator json, Request.Check check) throws IOException {
    json.writeStringField("lock", check.lock());
    json.writeNumberField("token", check.token());
    stale(json, check.stale());
  }

  private static void getLock(JsonGenerator json, Request.GetLock get) throws IOException {
    json.writeStringField("lock", get.lock());
    stale(json, get.stale());
  }

  private static void listLocks(JsonGenerator json, Request.ListLocks list) throws IOException {
    json.writeStringField("prefix", list.prefix());
    if (list.order() != LockOrder.NAME) {
      json.writeStringField("order", list.order().wireName());
    }
    if (!list.after().isEmpty()) {
      json.writeStringField("after", list.after());
    }
    json.writeNumberField("max", list.max());
    stale(json, list.stale());
  }

  private static void listSessions(JsonGenerator json, Request.ListSessions list)
      throws IOException {
    if (list.after() != 0) {
      json.writeNumberField("after", list.after());
    }
    json.writeNumberField("max", list.max());
    stale(json, list.stale());
  }

  private static void watch(JsonGenerator json, Request.Watch watch) throws IOException {
    optional(json, "lock", watch.lock());
    optional(json, "prefix", watch.prefix());
    if (watch.from() != 0) {
      json.writeNumberField("from", watch.from());
    }
  }

  private static void forceRelease(JsonGenerator json, Request.ForceRelease force)
      throws IOException {
    json.writeStringField("lock", force.lock());
    requestId(json, force.requestId());
    optional(json, "token", force.token());
    flag(json, "now", force.now());
  }

  private static void resize(JsonGenerator json, Request.Resize resize) throws IOException {
    json.writeStringField("lock", resize.lock());
    json.writeNumberField("limit", resize.limit());
    requestId(json, resize.requestId());
  }

  private static void stale(JsonGenerator json, boolean stale) throws IOException {
    if (stale) {
      json.writeBooleanField("stale", true);
    }
  }

  static void optional(JsonGenerator json, String name, @Nullable String value) throws IOException {
    if (value != null) {
      json.writeStringField(name, value);
    }
  }

  static void optional(JsonGenerator json, String name, long value) throws IOException {
    if (value != 0) {
      json.writeNumberField(name, value);
    }
  }

  private static void requestId(JsonGenerator json, @Nullable RequestId id, long acknowledgedBelow)
      throws IOException {
    requestId(json, id);
    optional(json, "acknowledged", acknowledgedBelow);
  }

  static void requestId(JsonGenerator json, @Nullable RequestId id) throws IOException {
    if (id instanceof RequestId.Sequence sequence) {
      json.writeNumberField("requestId", sequence.number());
    } else if (id instanceof RequestId.Key text) {
      json.writeStringField("requestId", text.key());
    }
  }

  /**
   * @param stream false for HTTP, which cannot deliver a recall and so has no fields for caching
   */
  static Request read(Op op, JsonFields fields, boolean stream) {
    fields.throwProblem();
    Request request = take(op, fields, stream);
    fields.finish();
    return request;
  }

  private static Request take(Op op, JsonFields fields, boolean stream) {
    return switch (op) {
      case HELLO ->
          new Request.Hello(
              fields.requiredInt("protocol", 1, Integer.MAX_VALUE),
              fields.requiredName("client", Limits.LABEL_BYTES_MAX),
              fields.optionalText("token", Limits.BEARER_TOKEN_BYTES_MAX));
      case OPEN_SESSION ->
          new Request.OpenSession(
              fields.requiredName("nonce", Limits.NONCE_BYTES_MAX),
              fields.requiredLong("ttlMillis", Limits.TTL_MILLIS_MIN, Limits.TTL_MILLIS_MAX),
              fields.optionalName("owner", Limits.SESSION_OWNER_BYTES_MAX, ""));
      case KEEP_ALIVE -> new Request.KeepAlive(session(fields));
      case CLOSE_SESSION ->
          new Request.CloseSession(
              session(fields),
              fields.optionalBoolean("revoke", false),
              fields.optionalBoolean("now", false));
      case ATTACH -> new Request.Attach(session(fields));
      case ACQUIRE -> takeAcquire(fields, stream);
      case ACQUIRE_ALL ->
          new Request.AcquireAll(
              session(fields),
              requestId(fields),
              acknowledged(fields),
              fields.requiredLocks("locks", Limits.LOCKS_PER_ACQUIRE_MAX),
              owner(fields),
              waitMillis(fields),
              holdMillis(fields),
              waiter(fields),
              traceparent(fields),
              stream ? using(fields) : List.of());
      case RELEASE ->
          new Request.Release(
              session(fields),
              requestId(fields),
              acknowledged(fields),
              fields.requiredLock("lock"),
              owner(fields),
              token(fields),
              fields.optionalLong("keepMillis", 0, Limits.KEEP_MILLIS_MAX, 0),
              PeriodJson.takeReported(fields),
              PeriodJson.takeExitCode(fields),
              fields.optionalBoolean("workEnded", false),
              fields.optionalBoolean("maxHold", false));
      case CANCEL_WAIT ->
          new Request.CancelWait(session(fields), fields.requiredRequestId("requestId"));
      case PUBLISH ->
          new Request.Publish(
              session(fields),
              requestId(fields),
              acknowledged(fields),
              fields.requiredLock("lock"),
              owner(fields),
              token(fields),
              fields.requiredText("value", Limits.VALUE_BYTES_MAX));
      case CHECK -> new Request.Check(fields.requiredLock("lock"), token(fields), stale(fields));
      case GET_LOCK -> new Request.GetLock(fields.requiredLock("lock"), stale(fields));
      case LIST_LOCKS -> takeListLocks(fields);
      case GET_SESSION -> new Request.GetSession(session(fields), stale(fields));
      case LIST_SESSIONS ->
          new Request.ListSessions(
              fields.optionalLong("after", 0, Long.MAX_VALUE, 0), max(fields), stale(fields));
      case WATCH -> takeWatch(fields);
      case UNWATCH -> new Request.Unwatch(fields.requiredLong("watch", 1, Long.MAX_VALUE));
      case CLUSTER -> new Request.Cluster();
      case FORCE_RELEASE ->
          new Request.ForceRelease(
              fields.requiredLock("lock"),
              requestId(fields),
              fields.optionalLong("token", 1, Long.MAX_VALUE, 0),
              fields.optionalBoolean("now", false));
      case RESIZE ->
          new Request.Resize(
              fields.requiredLock("lock"),
              fields.requiredInt("limit", 1, Limits.PERMITS_MAX),
              requestId(fields));
      case LIST_JOBS ->
          new Request.ListJobs(
              fields.optionalName("prefix", Limits.LOCK_NAME_BYTES_MAX, ""),
              fields.optionalName("after", Limits.LOCK_NAME_BYTES_MAX, ""),
              max(fields),
              stale(fields),
              JobListJson.takeFilter(fields));
      case RESET_JOB -> new Request.ResetJob(fields.requiredLock("lock"), requestId(fields));
      case START -> new Request.Start(session(fields), fields.requiredLock("lock"), token(fields));
      case REPAIR_JOB ->
          new Request.RepairJob(
              fields.requiredLock("lock"), PeriodJson.takeRepaired(fields), requestId(fields));
      case RETIRE_JOBS ->
          new Request.RetireJobs(
              fields.requiredName("prefix", Limits.LOCK_NAME_BYTES_MAX),
              fields.optionalName("after", Limits.LOCK_NAME_BYTES_MAX, ""),
              requestId(fields));
      case FORGET -> new Request.Forget(fields.requiredLock("lock"));
      case MEMBERS -> new Request.Members();
      case ADD_MEMBER ->
          new Request.AddMember(
              peer(fields),
              fields.requiredName("peerAddress", Limits.LABEL_BYTES_MAX),
              fields.requiredName("clientAddress", Limits.LABEL_BYTES_MAX));
      case MOVE_MEMBER ->
          new Request.MoveMember(
              peer(fields),
              fields.requiredName("peerAddress", Limits.LABEL_BYTES_MAX),
              fields.requiredName("clientAddress", Limits.LABEL_BYTES_MAX));
      case PROMOTE_MEMBER -> new Request.PromoteMember(peer(fields));
      case DEMOTE_MEMBER -> new Request.DemoteMember(peer(fields));
      case REMOVE_MEMBER -> new Request.RemoveMember(peer(fields));
      case TRANSFER -> new Request.Transfer(fields.has("peer") ? peer(fields) : null);
    };
  }

  private static Request takeAcquire(JsonFields fields, boolean stream) {
    long session = fields.optionalLong("session", 1, Long.MAX_VALUE, 0);
    long ttlMillis =
        fields.optionalLong("ttlMillis", Limits.TTL_MILLIS_MIN, Limits.TTL_MILLIS_MAX, 0);
    if (session != 0 && ttlMillis != 0) {
      throw fields.wrong(
          "ttlMillis",
          Long.toString(ttlMillis),
          "opens a new session, but 'session' names an existing one; send only one"
              + " of the two");
    }
    if (session == 0 && ttlMillis == 0) {
      throw fields.wrong(
          "session", null, "is missing; add it, or 'ttlMillis' to open a session with the lock");
    }
    Request.Acquire acquire =
        new Request.Acquire(
            session,
            ttlMillis,
            requestId(fields),
            acknowledged(fields),
            fields.requiredLock("lock"),
            owner(fields),
            mode(fields),
            waitMillis(fields),
            holdMillis(fields),
            waiter(fields),
            traceparent(fields),
            stream && fields.optionalBoolean("cached", false),
            stream ? using(fields) : List.of(),
            PeriodRequestJson.take(fields));
    if (acquire.period() != null && (acquire.cached() || !acquire.mode().lockMode().isAlone())) {
      throw fields.wrong(
          acquire.cached() ? "cached" : "mode",
          null,
          "cannot be combined with a period, which is held exclusively; remove it");
    }
    if (acquire.cached()
        && (session == 0 || acquire.holdMillis() != 0 || acquire.mode().limit() != 0)) {
      throw fields.wrong(
          "cached",
          "true",
          "needs a 'session', and cannot be combined with 'holdMillis' or mode semaphore");
    }
    return acquire;
  }

  private static List<Grant> using(JsonFields fields) {
    return ReplyJson.takeGrants(fields.optionalObjects("using", Limits.USING_MAX));
  }

  private static AcquireMode mode(JsonFields fields) {
    LockMode mode = fields.optionalOneOf("mode", WireNames.MODES, LockMode.EXCLUSIVE);
    if (mode == LockMode.SEMAPHORE) {
      int limit = fields.requiredInt("limit", 1, Limits.PERMITS_MAX);
      return AcquireMode.semaphore(limit, fields.optionalInt("permits", 1, limit, 1));
    }
    if (fields.has("limit") || fields.has("permits")) {
      throw fields.wrong(
          fields.has("limit") ? "limit" : "permits",
          null,
          "applies only to mode semaphore; remove it or set 'mode' to semaphore");
    }
    return AcquireMode.of(mode, 0, 0);
  }

  private static Request takeListLocks(JsonFields fields) {
    LockOrder order = fields.optionalOneOf("order", WireNames.LOCK_ORDERS, LockOrder.NAME);
    String after = fields.optionalName("after", Limits.LOCK_NAME_BYTES_MAX, "");
    if (order != LockOrder.NAME && !after.isEmpty()) {
      throw fields.wrong(
          "after",
          null,
          "applies only to order name; the other orders have a single page, so remove it");
    }
    return new Request.ListLocks(
        fields.optionalName("prefix", Limits.LOCK_NAME_BYTES_MAX, ""),
        order,
        after,
        max(fields),
        stale(fields));
  }

  private static Request takeWatch(JsonFields fields) {
    String lock = fields.optionalLock("lock");
    String prefix =
        fields.has("prefix") ? fields.optionalName("prefix", Limits.LOCK_NAME_BYTES_MAX, "") : null;
    if ((lock == null) == (prefix == null)) {
      throw fields.wrong(
          lock == null ? "prefix" : "lock",
          null,
          lock == null
              ? "is missing; add it, or 'lock' to watch a single lock"
              : "cannot be combined with 'prefix'; send only one of the two");
    }
    return new Request.Watch(lock, prefix, fields.optionalLong("from", 0, Long.MAX_VALUE, 0));
  }

  private static String peer(JsonFields fields) {
    return fields.requiredName("peer", Limits.LABEL_BYTES_MAX);
  }

  private static long session(JsonFields fields) {
    return fields.requiredLong("session", 1, Long.MAX_VALUE);
  }

  private static @Nullable RequestId requestId(JsonFields fields) {
    return fields.optionalRequestId("requestId");
  }

  private static long acknowledged(JsonFields fields) {
    long most = requestId(fields) instanceof RequestId.Sequence own ? own.number() : Long.MAX_VALUE;
    return fields.optionalLong("acknowledged", 0, most, 0);
  }

  private static String owner(JsonFields fields) {
    if (!fields.has("owner")) {
      return fields.optionalName("owner", Limits.OWNER_BYTES_MAX, Limits.OWNER_DEFAULT);
    }
    return fields.requiredName("owner", Limits.OWNER_BYTES_MAX);
  }

  private static long token(JsonFields fields) {
    return fields.requiredLong("token", 1, Long.MAX_VALUE);
  }

  private static long waitMillis(JsonFields fields) {
    return fields.optionalLong("waitMillis", Limits.WAIT_FOR_EVER, Limits.WAIT_MILLIS_MAX, 0);
  }

  private static long holdMillis(JsonFields fields) {
    return fields.optionalLong("holdMillis", 0, Limits.HOLD_MILLIS_MAX, 0);
  }

  private static @Nullable String waiter(JsonFields fields) {
    return fields.optionalLabel("waiter", Limits.WAITER_BYTES_MAX);
  }

  private static @Nullable String traceparent(JsonFields fields) {
    return fields.optionalLabel("traceparent", Limits.LABEL_BYTES_MAX);
  }

  private static int max(JsonFields fields) {
    return fields.optionalInt("max", 1, Limits.PAGE_ROWS_MAX, Limits.PAGE_ROWS_DEFAULT);
  }

  private static boolean stale(JsonFields fields) {
    return fields.optionalBoolean("stale", false);
  }
}
