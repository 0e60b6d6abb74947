package io.holdfast.server.gateway.http;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Names;
import io.holdfast.api.Op;
import io.holdfast.api.ProtocolCodec;
import io.holdfast.api.ProtocolException;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.server.console.ConsoleFiles;
import io.holdfast.server.gateway.access.Gatekeeper;
import io.holdfast.server.gateway.access.JsonText;
import io.holdfast.server.gateway.connection.GatewayCounter;
import io.holdfast.server.gateway.connection.GatewayParts;
import io.holdfast.server.security.Principal;
import io.holdfast.service.history.HistoryQuery;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Takes HTTP requests: finds the route, knows the client, reads the body, asks the peer. */
public final class HttpHandler {
  private static final byte[] NO_BODY = {};
  private static final Set<Endpoint> MONITORING =
      Set.of(Endpoint.HEALTH_LIVE, Endpoint.HEALTH_READY, Endpoint.METRICS);

  private final GatewayParts parts;
  private final Vertx vertx;
  private final StreamHandler streams;
  private final StatusPages pages;

  public HttpHandler(GatewayParts parts, Vertx vertx, StreamHandler streams, StatusPages pages) {
    this.parts = parts;
    this.vertx = vertx;
    this.streams = streams;
    this.pages = pages;
  }

  /** Answers any request. */
  public void handle(HttpCall call, boolean stopping) {
    parts.metrics().add(GatewayCounter.HTTP_REQUESTS);
    Guard.run(call, () -> dispatch(call, stopping));
  }

  private void dispatch(HttpCall call, boolean stopping) {
    if (BrowserOrigin.admitPeers(call)) {
      return;
    }
    Endpoint endpoint = route(call);
    if (stopping && !endpoint.open()) {
      throw HttpProblem.of(
          503, ErrorCode.UNAVAILABLE, "this peer is shutting down; use another one");
    }
    if (!endpoint.method().equals(HttpMethod.GET)) {
      BrowserOrigin.refuseForeign(call);
    }
    Optional<Principal> principal = identify(call, endpoint);
    if (!endpoint.open()) {
      call.enter(endpoint == Endpoint.METRICS);
      ClusterHeader.check(call);
    }
    if (MONITORING.contains(endpoint)) {
      parts.monitors().add(call.address());
    }
    switch (endpoint) {
      case STREAM -> streams.open(call);
      case DIGEST -> {
        administratorOnly(call, principal);
        pages.digest(call);
      }
      case SNAPSHOT -> {
        administratorOnly(call, principal);
        if (call.isHead()) {
          call.endHead(SnapshotDownload.CONTENT_TYPE);
        } else {
          SnapshotDownload.begin(call, vertx.getOrCreateContext());
        }
      }
      case END_SESSIONS -> {
        administratorOnly(call, principal);
        Map<String, String> given = Parameters.of(endpoint, call.request());
        call.because(given.get(Parameters.REASON));
        EndSessions.begin(call, given.get("principal"), given.getOrDefault("now", "false"));
      }
      case INIT -> {
        administratorOnly(call, principal);
        call.because(Parameters.of(endpoint, call.request()).get(Parameters.REASON));
        Initialization.begin(call, vertx.getOrCreateContext());
      }
      case METRICS -> pages.metrics(call, principal);
      case HEALTH_LIVE -> pages.live(call);
      case HEALTH_READY -> pages.ready(call, stopping);
      case OPENAPI -> pages.openApi(call);
      case WHO_AM_I -> call.end(200, StatusPages.JSON, JsonBody.identity(principal));
      case RECENT -> call.end(200, StatusPages.JSON, JsonBody.recent(parts.peer().recentMinutes()));
      case RECENT_OF_LOCK -> {
        Map<String, String> given = Parameters.of(endpoint, call.request());
        String lock = given.getOrDefault("lock", "");
        permit(call, principal, new Request.GetLock(lock, true));
        pages.recent(call, lock, given.get("before"));
      }
      case HISTORY -> {
        HistoryQuery query = HistoryJson.query(Parameters.of(endpoint, call.request()));
        permit(call, principal, new Request.GetLock(query.lock().value(), true));
        pages.history(call, query);
      }
      case CONSOLE -> pages.console(call, ConsoleFiles.PAGE);
      case CONSOLE_FILE -> pages.console(call, endpoint.variableOf(call.request().path()));
      case CONSOLE_FOLDER -> pages.toConsole(call, "../console");
      case ROOT -> pages.toConsole(call, "console");
      default -> read(call, endpoint, principal);
    }
  }

  private void administratorOnly(HttpCall call, Optional<Principal> principal) {
    Reply.Failed refusal = parts.gatekeeper().administratorOnly(principal.orElse(null));
    if (refusal != null) {
      parts.refusedPermission(call.principal(), call.remote(), refusal);
      throw new HttpProblem(refusal);
    }
  }

  private static Endpoint route(HttpCall call) {
    HttpServerRequest request = call.request();
    String path = request.path();
    List<HttpMethod> allowed = new ArrayList<>();
    if (path != null) {
      for (Endpoint endpoint : Endpoint.values()) {
        if (endpoint.matches(path)) {
          if (endpoint.methods().contains(request.method())) {
            return endpoint;
          }
          allowed.addAll(endpoint.methods());
        }
      }
    }
    if (allowed.isEmpty()) {
      throw HttpProblem.of(404, ErrorCode.NOT_FOUND, "no such path; /openapi.json lists the paths");
    }
    String names = String.join(", ", allowed.stream().map(HttpMethod::name).distinct().toList());
    call.response().putHeader(HttpHeaders.ALLOW, names);
    throw new HttpProblem(
        405,
        Reply.Failed.of(
            ErrorCode.INVALID_REQUEST,
            "method",
            request.method().name(),
            "this path accepts " + names + "; /openapi.json lists paths and methods"));
  }

  private Optional<Principal> identify(HttpCall call, Endpoint endpoint) {
    if (endpoint.anonymous() || !parts.gatekeeper().asks()) {
      return Optional.empty();
    }
    Gatekeeper.Credentials shown =
        Gatekeeper.Credentials.of(
            Gatekeeper.bearerToken(call.header(HttpHeaders.AUTHORIZATION)),
            call.request().sslSession());
    Optional<Principal> principal = parts.gatekeeper().identify(shown);
    if (principal.isEmpty() && endpoint != Endpoint.STREAM) {
      parts.refusedClient(call.remote());
      call.response().putHeader("www-authenticate", "Bearer");
      throw new HttpProblem(Gatekeeper.unknown());
    }
    principal.ifPresent(known -> call.identify(shown, known));
    return principal;
  }

  private void read(HttpCall call, Endpoint endpoint, Optional<Principal> principal) {
    Map<String, String> given = Parameters.of(endpoint, call.request());
    call.because(given.remove(Parameters.REASON));
    addHeaders(call, endpoint, given);
    call.admit();
    if (endpoint.takesBody()) {
      BodyReader.read(
          call,
          parts.settings().bounds().bodyBytes(),
          body -> ask(call, endpoint, principal, decode(endpoint, body, given)));
    } else {
      ask(call, endpoint, principal, decode(endpoint, NO_BODY, given));
    }
  }

  private static void addHeaders(HttpCall call, Endpoint endpoint, Map<String, String> given) {
    String key = call.header(Parameters.IDEMPOTENCY_KEY);
    if (key != null) {
      switch (endpoint) {
        case OPEN_SESSION -> given.put("nonce", key);
        case ACQUIRE,
            ACQUIRE_ALL,
            RELEASE,
            PUBLISH,
            FORCE_RELEASE,
            RESIZE,
            RESET_JOB,
            REPAIR_JOB,
            RETIRE_JOBS ->
            given.put("requestId", key);
        default -> {
          // Repeating any other request does no harm.
        }
      }
    }
  }

  private static Request decode(Endpoint endpoint, byte[] body, Map<String, String> given) {
    Op op = endpoint.op().orElseThrow();
    if (endpoint == Endpoint.CANCEL) {
      Map<String, String> rest = new LinkedHashMap<>(given);
      String lock = rest.remove("lock");
      String problem = lock == null ? "is missing" : Names.lockProblem(lock);
      if (problem != null) {
        throw HttpProblem.invalid("lock", lock, "field 'lock' " + problem);
      }
      return ProtocolCodec.decodeBody(op, body, rest);
    }
    if (endpoint == Endpoint.OPEN_SESSION) {
      return decodeOpening(body, given);
    }
    return ProtocolCodec.decodeBody(op, body, given);
  }

  /** A caller that never retries needs no nonce; the gateway makes one. */
  private static Request decodeOpening(byte[] body, Map<String, String> given) {
    try {
      return ProtocolCodec.decodeBody(Op.OPEN_SESSION, body, given);
    } catch (ProtocolException wrong) {
      if (!"nonce".equals(wrong.failure().field()) || given.containsKey("nonce")) {
        throw wrong;
      }
      try {
        Map<String, String> more = new LinkedHashMap<>(given);
        more.put("nonce", UUID.randomUUID().toString());
        return ProtocolCodec.decodeBody(Op.OPEN_SESSION, body, more);
      } catch (ProtocolException other) {
        // The first error describes best what is wrong with the body.
        throw "nonce".equals(other.failure().field()) ? wrong : other;
      }
    }
  }

  private void permit(HttpCall call, Optional<Principal> principal, Request request) {
    Reply.Failed refusal = parts.gatekeeper().refusal(principal.orElse(null), request);
    if (refusal != null) {
      parts.refusedPermission(call.principal(), call.remote(), refusal);
      throw new HttpProblem(refusal);
    }
  }

  private void ask(
      HttpCall call, Endpoint endpoint, Optional<Principal> principal, Request request) {
    permit(call, principal, request);
    switch (endpoint) {
      case ACQUIRE, ACQUIRE_ALL ->
          LongPoll.acquire(call, vertx, traced(request, call.header(Parameters.TRACEPARENT)));
      case WATCH -> watch(call, (Request.Watch) request);
      case LIST_LOCKS -> call.ask(request, HttpHandler::listed);
      case CLUSTER -> call.ask(request, HttpHandler::described);
      case FORCE_RELEASE -> call.ask(request, HttpHandler::forced);
      default -> call.ask(request, HttpCall.ANSWER_ENDS);
    }
  }

  private static void listed(HttpCall call, Reply reply) {
    if (reply instanceof Reply.LockPage page
        && page.locks().isEmpty()
        && Parameters.hasPlusInName(call.request())) {
      call.end(200, StatusPages.JSON, JsonBody.extended(page, "hint", Parameters.PLUS_HINT));
    } else {
      call.end(reply);
    }
  }

  private static void forced(HttpCall call, Reply reply) {
    if (reply instanceof Reply.ForceReleased forced && forced.delayMillis() == null) {
      String hint = JsonText.quoted(Reply.ForceReleased.NO_DELAY);
      call.end(200, StatusPages.JSON, JsonBody.extended(forced, "hint", hint));
    } else {
      call.end(reply);
    }
  }

  private static void described(HttpCall call, Reply reply) {
    if (reply instanceof Reply.ClusterState state) {
      GatewayParts parts = call.parts();
      call.end(
          200,
          StatusPages.JSON,
          JsonBody.cluster(state, parts.settings().clusterName(), parts.peer().lockCount()));
    } else {
      call.end(reply);
    }
  }

  /** The header counts where the body names no trace; the standard wants a wrong one ignored. */
  private static Request traced(Request request, @Nullable String header) {
    return header == null || request.traceparent() != null || !Names.isTraceparent(header)
        ? request
        : request.with(request.waiter(), header);
  }

  private static void watch(HttpCall call, Request.Watch watch) {
    String last = call.header(Parameters.LAST_EVENT_ID);
    if (last == null || last.isEmpty()) {
      call.ask(watch, new EventStream(EventStream.Position.before(watch.from())));
      return;
    }
    // A client that reconnects repeats its first URL. The last event that it saw counts more.
    EventStream.Position position = EventStream.Position.parse(last);
    call.ask(
        new Request.Watch(watch.lock(), watch.prefix(), Math.max(1, position.index())),
        new EventStream(position));
  }
}
