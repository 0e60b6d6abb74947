package io.holdfast.server.gateway.http;

import io.holdfast.api.ErrorCode;
import io.holdfast.server.console.ConsoleFiles;
import io.holdfast.server.gateway.access.JsonText;
import io.holdfast.server.gateway.connection.GatewayParts;
import io.holdfast.server.security.Principal;
import io.holdfast.service.StateDigest;
import io.holdfast.service.admission.PeerState;
import io.holdfast.service.history.HistoryPage;
import io.holdfast.service.history.HistoryQuery;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The pages that the gateway answers itself: health, metrics, the description of its interface and
 * the console.
 */
public final class StatusPages {
  private static final String OPEN_API_RESOURCE = "openapi.json";
  static final String JSON = "application/json";
  private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";
  private static final Pattern INDEX = Pattern.compile("[0-9]{1,18}");
  private static final Pattern ROLLOUT = Pattern.compile("(?:^|&)rollout(?:=(?!false(?:&|$))|&|$)");

  private final GatewayParts parts;
  private final Vertx vertx;
  private final Optional<MetricsText> metrics;
  private final Buffer openApi;
  private final ConsoleFiles console = new ConsoleFiles();

  /**
   * @param metrics in the text format of Prometheus; empty where metrics are switched off
   */
  public StatusPages(GatewayParts parts, Vertx vertx, Optional<MetricsText> metrics) {
    this.parts = parts;
    this.vertx = vertx;
    this.metrics = metrics;
    this.openApi = Buffer.buffer(openApiDocument());
  }

  /** The description of the HTTP interface, as /openapi.json serves it. */
  static byte[] openApiDocument() {
    try (InputStream resource = StatusPages.class.getResourceAsStream(OPEN_API_RESOURCE)) {
      if (resource == null) {
        throw new IllegalStateException("the jar is missing the resource " + OPEN_API_RESOURCE);
      }
      return resource.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void openApi(HttpCall call) {
    call.end(200, JSON, openApi);
  }

  /** Sends a file of the console. */
  void console(HttpCall call, String name) {
    ConsoleFiles.File file =
        console
            .find(name)
            .orElseThrow(
                () -> HttpProblem.of(404, ErrorCode.NOT_FOUND, "the console has no such file"));
    ConsoleFiles.headers(BrowserOrigin.ofPeers(parts)).forEach(call.response()::putHeader);
    String accepted = call.header(HttpHeaders.ACCEPT_ENCODING);
    if (accepted != null && accepted.contains("gzip")) {
      call.response().putHeader(HttpHeaders.CONTENT_ENCODING, "gzip");
      call.end(200, file.contentType(), Buffer.buffer(file.gzipped()));
    } else {
      call.end(200, file.contentType(), Buffer.buffer(file.plain()));
    }
  }

  /** Leads a browser to the console. The path is relative, because a proxy may add a prefix. */
  void toConsole(HttpCall call, String path) {
    call.response().putHeader(HttpHeaders.LOCATION, path);
    call.end(302, "text/plain", Buffer.buffer("The console is at /console.\n"));
  }

  void live(HttpCall call) {
    PeerState state = parts.peer().state();
    health(call, state.live(), state.detail(), state.shortage());
  }

  void ready(HttpCall call, boolean stopping) {
    PeerState state = parts.peer().state();
    Optional<String> obstacle =
        state.ready() && asksForRollout(call) ? parts.peer().rolloutObstacle() : Optional.empty();
    String detail = state.detail() + obstacle.map(why -> ", but " + why).orElse("");
    boolean good = state.ready() && !stopping && obstacle.isEmpty();
    health(call, good, stopping ? "stopping" : detail, state.shortage());
  }

  /** Other parameters are ignored, because load balancers and monitors add their own. */
  private static boolean asksForRollout(HttpCall call) {
    String query = call.request().query();
    return query != null && ROLLOUT.matcher(query).find();
  }

  private static void health(
      HttpCall call, boolean good, String detail, Optional<String> shortage) {
    if (!good) {
      throw HttpProblem.of(503, ErrorCode.UNAVAILABLE, detail);
    }
    String more = shortage.map(what -> ",\"shortage\":" + JsonText.quoted(what)).orElse("");
    call.end(
        200,
        JSON,
        Buffer.buffer("{\"status\":\"up\",\"detail\":" + JsonText.quoted(detail) + more + "}"));
  }

  void digest(HttpCall call) {
    fromPeer(call, parts.peer()::stateDigest, StatusPages::body);
  }

  /** What happened to one lock lately, as far as the peer remembers. */
  void recent(HttpCall call, String lock, @Nullable String before) {
    if (before != null && !INDEX.matcher(before).matches()) {
      throw HttpProblem.invalid("before", before, "must be a log index");
    }
    long index = before == null ? Long.MAX_VALUE : Long.parseLong(before);
    fromPeer(call, taker -> parts.peer().pastEvents(lock, index, taker), JsonBody::past);
  }

  void history(HttpCall call, HistoryQuery query) {
    fromPeer(
        call,
        taker -> parts.peer().history(query, taker),
        (HistoryPage page) -> HistoryJson.page(query, page));
  }

  /** The content comes from a thread of the peer; the answer leaves on the connection's own. */
  private <T> void fromPeer(
      HttpCall call, Predicate<Consumer<T>> asked, Function<T, Buffer> writer) {
    Context loop = vertx.getOrCreateContext();
    boolean taken =
        asked.test(
            content -> loop.runOnContext(unused -> call.end(200, JSON, writer.apply(content))));
    if (!taken) {
      call.end(HttpProblem.of(503, ErrorCode.OVERLOADED, "the peer is overloaded; retry later"));
    }
  }

  private static Buffer body(StateDigest state) {
    return Buffer.buffer(
        "{\"peer\":"
            + JsonText.quoted(state.peer())
            + ",\"appliedIndex\":"
            + state.appliedIndex()
            + ",\"digest\":"
            + JsonText.quoted(state.digest())
            + "}");
  }

  void metrics(HttpCall call, Optional<Principal> scraper) {
    if (metrics.isEmpty()) {
      throw HttpProblem.of(
          404, ErrorCode.NOT_FOUND, "metrics are disabled; set metrics.enabled = true");
    }
    Predicate<String> mayRead = lock -> parts.gatekeeper().mayRead(scraper.orElse(null), lock);
    vertx
        .executeBlocking(() -> metrics.get().scrape(mayRead))
        .onComplete(
            result -> {
              if (result.succeeded()) {
                call.end(200, PROMETHEUS, Buffer.buffer(result.result()));
              } else {
                parts.clientLog().broken("while collecting metrics", result.cause());
                call.end(HttpProblem.of(500, ErrorCode.UNAVAILABLE, "metrics cannot be collected"));
              }
            });
  }
}
