package io.holdfast.server.gateway.http;

import io.holdfast.api.Op;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The routes of the client port. A path has at most one variable part; that of a lock may contain
 * slashes, as names of locks do.
 */
@SuppressWarnings("ImmutableEnumChecker") // HttpMethod is immutable, and so is what Set.of makes.
enum Endpoint {
  OPEN_SESSION(HttpMethod.POST, "/v1/sessions", Op.OPEN_SESSION),
  LIST_SESSIONS(HttpMethod.GET, "/v1/sessions", Op.LIST_SESSIONS, "after", "max", "stale"),
  KEEP_ALIVE(HttpMethod.POST, "/v1/sessions/{session}/keepalive", Op.KEEP_ALIVE),
  GET_SESSION(HttpMethod.GET, "/v1/sessions/{session}", Op.GET_SESSION, "stale"),
  CLOSE_SESSION(
      HttpMethod.DELETE, "/v1/sessions/{session}", Op.CLOSE_SESSION, "revoke", "now", "reason"),
  END_SESSIONS(HttpMethod.DELETE, "/v1/sessions", null, "principal", "now", "reason"),
  LIST_LOCKS(
      HttpMethod.GET, "/v1/locks", Op.LIST_LOCKS, "prefix", "order", "after", "max", "stale"),
  GET_LOCK(HttpMethod.GET, "/v1/locks/{lock}", Op.GET_LOCK, "stale"),
  FORGET(HttpMethod.DELETE, "/v1/locks/{lock}", Op.FORGET, "reason"),
  ACQUIRE(HttpMethod.POST, "/v1/locks/{lock}/acquire", Op.ACQUIRE),
  RELEASE(HttpMethod.POST, "/v1/locks/{lock}/release", Op.RELEASE),
  START(HttpMethod.POST, "/v1/locks/{lock}/start", Op.START),
  CANCEL(HttpMethod.POST, "/v1/locks/{lock}/cancel", Op.CANCEL_WAIT),
  PUBLISH(HttpMethod.POST, "/v1/locks/{lock}/publish", Op.PUBLISH),
  CHECK(HttpMethod.POST, "/v1/locks/{lock}/check", Op.CHECK),
  FORCE_RELEASE(HttpMethod.POST, "/v1/locks/{lock}/force-release", Op.FORCE_RELEASE, "reason"),
  RESIZE(HttpMethod.POST, "/v1/locks/{lock}/resize", Op.RESIZE, "reason"),
  ACQUIRE_ALL(HttpMethod.POST, "/v1/acquire-all", Op.ACQUIRE_ALL),
  LIST_JOBS(
      HttpMethod.GET,
      "/v1/jobs",
      Op.LIST_JOBS,
      "prefix",
      "after",
      "max",
      "stale",
      "state",
      "search",
      "counts"),
  RESET_JOB(HttpMethod.POST, "/v1/jobs/{lock}/reset", Op.RESET_JOB, "reason"),
  REPAIR_JOB(HttpMethod.POST, "/v1/jobs/{lock}/repair", Op.REPAIR_JOB, "reason"),
  RETIRE_JOBS(HttpMethod.POST, "/v1/retire-jobs", Op.RETIRE_JOBS, "reason"),
  WATCH(HttpMethod.GET, "/v1/watch", Op.WATCH, "lock", "prefix", "from"),
  CLUSTER(HttpMethod.GET, "/v1/cluster", Op.CLUSTER),
  INIT(HttpMethod.POST, "/v1/cluster/init", null, "reason"),
  TRANSFER(HttpMethod.POST, "/v1/cluster/transfer", Op.TRANSFER, "reason"),
  MEMBERS(HttpMethod.GET, "/v1/members", Op.MEMBERS),
  ADD_MEMBER(HttpMethod.POST, "/v1/members", Op.ADD_MEMBER, "reason"),
  PROMOTE_MEMBER(HttpMethod.POST, "/v1/members/{peer}/promote", Op.PROMOTE_MEMBER, "reason"),
  DEMOTE_MEMBER(HttpMethod.POST, "/v1/members/{peer}/demote", Op.DEMOTE_MEMBER, "reason"),
  MOVE_MEMBER(HttpMethod.POST, "/v1/members/{peer}/move", Op.MOVE_MEMBER, "reason"),
  REMOVE_MEMBER(HttpMethod.DELETE, "/v1/members/{peer}", Op.REMOVE_MEMBER, "reason"),
  SNAPSHOT(HttpMethod.GET, "/v1/snapshot", null),
  DIGEST(HttpMethod.GET, "/v1/digest", null),
  STREAM(HttpMethod.GET, "/v1/stream", null),
  WHO_AM_I(HttpMethod.GET, "/v1/whoami", null),
  RECENT(HttpMethod.GET, "/v1/recent", null),
  RECENT_OF_LOCK(HttpMethod.GET, "/v1/recent/{lock}", null, "before"),
  HISTORY(HttpMethod.GET, "/v1/history/{lock}", null, "since", "until", "max", "cursor"),
  METRICS(HttpMethod.GET, "/metrics", null),
  HEALTH_LIVE(HttpMethod.GET, "/health/live", null),
  HEALTH_READY(HttpMethod.GET, "/health/ready", null, "rollout"),
  OPENAPI(HttpMethod.GET, "/openapi.json", null),
  CONSOLE(HttpMethod.GET, "/console", null),
  CONSOLE_FILE(HttpMethod.GET, "/console/{file}", null),
  CONSOLE_FOLDER(HttpMethod.GET, "/console/", null),
  ROOT(HttpMethod.GET, "/", null);

  private final HttpMethod method;
  private final String template;
  private final @Nullable Op op;
  private final Set<String> queryFields;
  private final String prefix;
  private final String suffix;
  private final String variable;

  Endpoint(HttpMethod method, String template, @Nullable Op op, String... queryFields) {
    this.method = method;
    this.template = template;
    this.op = op;
    this.queryFields = Set.of(queryFields);
    int open = template.indexOf('{');
    int close = template.indexOf('}');
    this.prefix = open < 0 ? template : template.substring(0, open);
    this.suffix = open < 0 ? "" : template.substring(close + 1);
    this.variable = open < 0 ? "" : template.substring(open + 1, close);
  }

  HttpMethod method() {
    return method;
  }

  /** Its method, and HEAD beside GET. */
  List<HttpMethod> methods() {
    return method.equals(HttpMethod.GET) ? List.of(method, HttpMethod.HEAD) : List.of(method);
  }

  /** The path with its variable part in braces, as OpenAPI writes it. */
  String template() {
    return template;
  }

  /** The operation of the protocol it stands for; empty for what the gateway answers by itself. */
  Optional<Op> op() {
    return Optional.ofNullable(op);
  }

  /** The fields that may stand in the query. */
  Set<String> queryFields() {
    return queryFields;
  }

  /** The name of the variable part, empty where there is none. */
  String variable() {
    return variable;
  }

  /** Whether it answers even when the peer is stopping or full. */
  boolean open() {
    return this == HEALTH_LIVE || this == HEALTH_READY;
  }

  /** Whether it answers without knowing who asks. */
  boolean anonymous() {
    return open()
        || this == CONSOLE
        || this == CONSOLE_FILE
        || this == CONSOLE_FOLDER
        || this == ROOT;
  }

  /** Whether a request has a body. */
  boolean takesBody() {
    return method.equals(HttpMethod.POST);
  }

  /** Whether the path is one of this route. */
  boolean matches(String path) {
    if (variable.isEmpty()) {
      return path.equals(template);
    }
    int length = path.length() - prefix.length() - suffix.length();
    if (length < 1 || !path.startsWith(prefix) || !path.endsWith(suffix)) {
      return false;
    }
    int slash = path.indexOf('/', prefix.length());
    return variable.equals("lock") || slash < 0 || slash >= path.length() - suffix.length();
  }

  /** The variable part of a path that matches, still percent-encoded. */
  String variableOf(String path) {
    return path.substring(prefix.length(), path.length() - suffix.length());
  }
}
