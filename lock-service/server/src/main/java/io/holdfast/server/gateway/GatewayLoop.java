package io.holdfast.server.gateway;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.ProtocolCodec;
import io.holdfast.api.Reply;
import io.holdfast.server.gateway.access.GatewaySettings;
import io.holdfast.server.gateway.connection.ClientLog;
import io.holdfast.server.gateway.connection.ConnectionState;
import io.holdfast.server.gateway.connection.GatewayCounter;
import io.holdfast.server.gateway.connection.GatewayParts;
import io.holdfast.server.gateway.connection.Outbox;
import io.holdfast.server.gateway.http.DateHeader;
import io.holdfast.server.gateway.http.HttpCall;
import io.holdfast.server.gateway.http.HttpHandler;
import io.holdfast.server.gateway.http.HttpProblem;
import io.holdfast.server.gateway.http.MalformedRequest;
import io.holdfast.server.gateway.http.MetricsText;
import io.holdfast.server.gateway.http.StatusPages;
import io.holdfast.server.gateway.http.StreamHandler;
import io.holdfast.server.gateway.stream.StreamConnection;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.ServerSSLOptions;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One event loop of the gateway with the connections it serves. */
final class GatewayLoop extends VerticleBase {
  private static final int SWEEP_MILLIS_MIN = 10;
  private static final int SWEEP_MILLIS_MAX = 1_000;

  private final GatewayParts parts;
  private final HttpServerOptions options;
  private final Optional<MetricsText> metricsPage;
  private final IdentityHashMap<HttpConnection, ConnectionState> connections =
      new IdentityHashMap<>();
  private HttpServer server;
  private HttpHandler http;
  private StreamHandler streams;
  private Outbox outbox;
  private boolean stopping;

  GatewayLoop(GatewayParts parts, HttpServerOptions options, Optional<MetricsText> metricsPage) {
    this.parts = parts;
    this.options = options;
    this.metricsPage = metricsPage;
  }

  @Override
  public Future<?> start() {
    outbox = new Outbox(vertx, context);
    streams = new StreamHandler(parts, outbox);
    http = new HttpHandler(parts, vertx, streams, new StatusPages(parts, vertx, metricsPage));
    GatewaySettings.Timeouts timeouts = parts.settings().timeouts();
    int shortest =
        Math.min(
            Math.min(timeouts.headerMillis(), timeouts.requestMillis()), timeouts.idleMillis());
    vertx.setPeriodic(
        Math.max(SWEEP_MILLIS_MIN, Math.min(SWEEP_MILLIS_MAX, shortest / 4)), unused -> sweep());
    vertx.setPeriodic(timeouts.heartbeatMillis(), unused -> beat());
    server =
        vertx
            .createHttpServer(options)
            .connectionHandler(this::connected)
            .invalidRequestHandler(this::malformed)
            .exceptionHandler(parts::connectionFailed)
            .requestHandler(this::requested);
    return server.listen();
  }

  /** Uses these certificates, key and CAs for new connections. On this loop. */
  Future<Boolean> reloadCertificates(ServerSSLOptions secrets) {
    return server.updateSSLOptions(secrets, true);
  }

  int port() {
    return server.actualPort();
  }

  private void connected(HttpConnection connection) {
    parts.metrics().add(GatewayCounter.CONNECTIONS_OPENED);
    ConnectionState state =
        new ConnectionState(
            connection,
            parts.connections(),
            System.nanoTime(),
            () -> connections.remove(connection));
    connections.put(connection, state);
    connection.closeHandler(unused -> state.gone());
    connection.exceptionHandler(parts::connectionFailed);
    if (connection.protocolVersion() == HttpVersion.HTTP_2) {
      connection.pingHandler(unused -> parts.pinged(state));
    }
  }

  private void requested(HttpServerRequest request) {
    ConnectionState connection = connections.get(request.connection());
    if (connection == null) {
      // The connection was closed while this request was under way.
      return;
    }
    DateHeader.addTo(request.response());
    connection.work(() -> http.handle(new HttpCall(parts, outbox, request, connection), stopping));
  }

  /** Answers bytes that are no HTTP request, or too long for one. */
  private void malformed(HttpServerRequest request) {
    parts.metrics().add(GatewayCounter.MALFORMED);
    parts.metrics().add(GatewayCounter.HTTP_PROBLEMS);
    Throwable cause = request.decoderResult().cause();
    parts.clientLog().malformed(String.valueOf(request.remoteAddress()), ClientLog.Fault.HTTP);
    HttpProblem problem = MalformedRequest.problem(cause, parts.settings().bounds());
    DateHeader.addTo(request.response());
    request
        .response()
        .setStatusCode(problem.status())
        .putHeader(HttpHeaders.CONTENT_TYPE, "application/problem+json")
        .putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE)
        .end(Buffer.buffer(ProtocolCodec.encodeProblem(problem.failure(), problem.status())))
        .onComplete(unused -> request.connection().close());
  }

  private void sweep() {
    long now = System.nanoTime();
    GatewaySettings.Timeouts timeouts = parts.settings().timeouts();
    for (HttpCall call : calls()) {
      if (!call.isStillKnown(parts.gatekeeper())) {
        call.cutOff();
      }
    }
    for (ConnectionState connection : List.copyOf(connections.values())) {
      for (HttpCall call : callsOf(connection).filter(it -> !it.isLasting()).toList()) {
        long ageMillis = (now - call.beganNanos()) / 1_000_000;
        if (call.isReading()
            ? ageMillis > timeouts.headerMillis()
            : ageMillis > timeouts.requestMillis()) {
          parts.metrics().add(GatewayCounter.TIMED_OUT);
          call.end(call.isReading() ? bodyTooSlow(timeouts) : answerTooSlow(timeouts));
        }
      }
      if (connection.isOverdue(now, timeouts)) {
        connection.close();
      }
    }
    for (StreamConnection stream : streams.streams()) {
      if (!stream.isStillKnown(parts.gatekeeper())) {
        stream.close();
      } else if (stream.isSilent()
          && now - stream.openedNanos() > timeouts.headerMillis() * 1_000_000L) {
        stream.close();
      }
    }
  }

  private static HttpProblem bodyTooSlow(GatewaySettings.Timeouts timeouts) {
    return HttpProblem.of(
        408,
        ErrorCode.INVALID_REQUEST,
        "the request body did not arrive within " + timeouts.headerMillis() + " ms");
  }

  private static HttpProblem answerTooSlow(GatewaySettings.Timeouts timeouts) {
    return new HttpProblem(
        Reply.Failed.of(
            ErrorCode.OUTCOME_UNKNOWN,
            "timed out after "
                + timeouts.requestMillis()
                + " ms; the request may or may not take effect, retry with the same request id"));
  }

  private void beat() {
    streams.streams().forEach(StreamConnection::tick);
    calls().forEach(HttpCall::heartbeat);
  }

  private List<HttpCall> calls() {
    return connections.values().stream().flatMap(GatewayLoop::callsOf).toList();
  }

  private static Stream<HttpCall> callsOf(ConnectionState connection) {
    return connection.calls().stream().map(HttpCall.class::cast);
  }

  /**
   * Takes no new requests, tells clients to go elsewhere, and ends calls that only wait. On this
   * loop.
   */
  void beginStop() {
    if (stopping) {
      return;
    }
    stopping = true;
    connections.values().forEach(ConnectionState::closeAfterAnswer);
    streams.streams().forEach(StreamConnection::goAway);
    calls().forEach(HttpCall::goAway);
  }

  /** Whether every accepted request has its answer. On this loop. */
  boolean isDrained() {
    return calls().isEmpty()
        && streams.streams().stream().noneMatch(StreamConnection::hasUnanswered);
  }

  /** Closes every stream and the server. On this loop. */
  Future<Void> close() {
    streams.streams().forEach(StreamConnection::close);
    return server.close();
  }

  /** Runs work on this loop. Any thread. */
  <T> Future<T> onLoop(Supplier<T> work) {
    Promise<T> promise = Promise.promise();
    context.runOnContext(unused -> promise.complete(work.get()));
    return promise.future();
  }
}
