package io.holdfast.cli.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Asks the peers one after the other until one gives a final answer. Requests that change something
 * carry a request id, so that asking again takes effect once. Safe for use by several threads.
 *
 * <p>A peer that is frozen takes connections and never answers. So a peer must first answer a
 * question that costs it nothing, within a part of the timeout; then it gets all the time that is
 * left for the request itself.
 *
 * <p>Uses the old HTTP client of Java: to load the new one takes longer than most commands run.
 */
public final class HttpApi {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

  /** A peer gives a sign of life on a stream of events every 15 s, unless configured otherwise. */
  private static final Duration EVENTS_SILENCE_MAX = Duration.ofMinutes(1);

  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private static final String CHECK_PORT =
      "; check that this is a Holdfast client port, not a peer port, and that the TLS settings"
          + " match; a proxy may have no live peer";

  private final List<URI> endpoints;
  private final Duration timeout;
  private final Optional<Supplier<String>> bearerToken;
  private final Optional<Supplier<SSLContext>> tls;

  /** One for all requests with a context, or each would need a connection of its own. */
  private record Sockets(SSLContext context, SSLSocketFactory factory) {}

  private volatile @Nullable Sockets sockets;

  /** The peer that answered last: the next request goes there at once. */
  private volatile @Nullable URI answering;

  /** The peer that served the last stream of events. */
  private volatile @Nullable URI streaming;

  /**
   * @param endpoints {@code http://host:port} or {@code https://host:port}
   * @param timeout for one call, all attempts together; a long body may take longer, as long as it
   *     goes on
   */
  public HttpApi(
      List<URI> endpoints,
      Duration timeout,
      @Nullable String bearerToken,
      Optional<SSLContext> tls) {
    this(
        Optional.ofNullable(bearerToken).map(token -> () -> token),
        tls.map(context -> () -> context),
        endpoints,
        timeout);
  }

  /** As the constructor, but asks for the token and the TLS context before each request. */
  public static HttpApi withCurrent(
      Optional<Supplier<String>> bearerToken,
      Optional<Supplier<SSLContext>> tls,
      List<URI> endpoints,
      Duration timeout) {
    return new HttpApi(bearerToken, tls, endpoints, timeout);
  }

  private HttpApi(
      Optional<Supplier<String>> bearerToken,
      Optional<Supplier<SSLContext>> tls,
      List<URI> endpoints,
      Duration timeout) {
    this.tls = tls;
    this.endpoints = List.copyOf(endpoints);
    this.timeout = timeout;
    this.bearerToken = bearerToken;
  }

  public static ObjectNode object() {
    return JSON.createObjectNode();
  }

  public static String text(JsonNode node) {
    try {
      return JSON.writeValueAsString(node);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a JSON tree could not be serialized", e);
    }
  }

  public List<URI> endpoints() {
    return endpoints;
  }

  /** A lock's path; the name's own slashes stay. */
  public static String lockPath(String name) {
    return "/v1/locks/" + encodeName(name);
  }

  static String encodeName(String name) {
    return Arrays.stream(name.split("/", -1)).map(HttpApi::encode).collect(Collectors.joining("/"));
  }

  /** One value as it stands in a path or a query. */
  public static String encode(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /**
   * Calls the first peer that serves.
   *
   * @param longest how long the service itself may take to answer, for a call that waits
   * @throws Problem if the service refuses, cannot be reached or leaves the outcome unknown
   */
  public JsonNode call(String method, String path, @Nullable JsonNode body, Duration longest)
      throws InterruptedException {
    return firstAnswer(
        longest,
        !method.equals("GET"),
        (endpoint, left) -> callOne(endpoint, method, path, body, left));
  }

  private interface Question<T, E extends Exception> {
    /**
     * @param longest how long to wait for the peer
     */
    T ask(URI endpoint, Duration longest) throws E, InterruptedException;
  }

  /**
   * Asks each peer in turn, again and again, until one answers for good or the time is over.
   *
   * @param changes whether an attempt without an answer may have taken effect
   */
  private <T, E extends Exception> T firstAnswer(
      Duration longest, boolean changes, Question<T, E> question) throws E, InterruptedException {
    long deadline = System.nanoTime() + timeout.plus(longest).toNanos();
    Problem last =
        new Problem(Problem.Kind.UNAVAILABLE, "the timeout passed before any peer was tried");
    boolean mayHaveTakenEffect = false;
    Duration needed = Duration.ZERO;
    while (true) {
      for (URI endpoint : inTurn()) {
        // An attempt that is cut off leaves the outcome unknown, so none begins that will be.
        if (timeUntil(deadline).compareTo(needed) < 0) {
          throw new Problem(
              mayHaveTakenEffect ? Problem.Kind.OUTCOME_UNKNOWN : Problem.Kind.UNAVAILABLE,
              last.getMessage());
        }
        long begun = System.nanoTime();
        try {
          if (!endpoint.equals(answering)) {
            expectAnyAnswer(endpoint);
            answering = endpoint;
          }
          return question.ask(endpoint, timeUntil(deadline));
        } catch (Problem problem) {
          if (problem.kind() == Problem.Kind.REFUSED) {
            throw mayHaveTakenEffect ? problem.afterUnknownAttempt() : problem;
          }
          answering = null;
          mayHaveTakenEffect |= changes && problem.kind() == Problem.Kind.OUTCOME_UNKNOWN;
          last = problem;
        }
        Duration taken = Duration.ofNanos(System.nanoTime() - begun);
        needed = shorter(timeout, taken.plus(RETRY_DELAY));
      }
      Thread.sleep(RETRY_DELAY.toMillis());
    }
  }

  private List<URI> inTurn() {
    URI first = answering;
    List<URI> inTurn = new ArrayList<>(endpoints);
    Collections.rotate(inTurn, -(inTurn.indexOf(streaming) + 1));
    if (first != null) {
      inTurn.remove(first);
      inTurn.add(0, first);
    }
    return inTurn;
  }

  private static Duration timeUntil(long deadline) {
    return Duration.ofNanos(deadline - System.nanoTime());
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  /** Nothing has taken effect if the peer does not answer: it has seen no request yet. */
  private void expectAnyAnswer(URI endpoint) throws InterruptedException {
    // If all others are silent, the last peer still has time for the request.
    Duration longest = shorter(CONNECT_TIMEOUT, timeout.dividedBy(endpoints.size() + 1L));
    try {
      HttpURLConnection request = request(endpoint, "GET", "/health/live", longest);
      connect(request, endpoint);
      try (InputStream answer = answerOf(request)) {
        answer.readAllBytes(); // so that the next request can use the same connection
      }
    } catch (IOException e) {
      Problem problem = broken(endpoint, e);
      throw problem.kind() == Problem.Kind.REFUSED
          ? problem
          : new Problem(Problem.Kind.UNAVAILABLE, problem.getMessage());
    }
  }

  /** Calls one peer once. */
  public JsonNode callOne(URI endpoint, String method, String path, @Nullable JsonNode body)
      throws InterruptedException {
    return callOne(endpoint, method, path, body, timeout);
  }

  private JsonNode callOne(
      URI endpoint, String method, String path, @Nullable JsonNode body, Duration longest)
      throws InterruptedException {
    HttpURLConnection request;
    try {
      request = request(endpoint, method, path, longest);
    } catch (IOException e) {
      throw new Problem(Problem.Kind.REFUSED, "the request cannot be sent: " + e.getMessage());
    }
    byte[] content = body == null ? new byte[0] : text(body).getBytes(StandardCharsets.UTF_8);
    if (body != null) {
      request.setRequestProperty("content-type", "application/json");
      request.setDoOutput(true);
      // Otherwise a request on a broken connection would be sent again, unseen.
      request.setFixedLengthStreamingMode(content.length);
    }
    connect(request, endpoint);
    try {
      if (body != null) {
        request.getOutputStream().write(content);
      }
      try (InputStream answer = answerOf(request)) {
        return answer(request.getResponseCode(), answer.readAllBytes());
      }
    } catch (IOException e) {
      throw broken(endpoint, e);
    }
  }

  /** If the two sides cannot agree on TLS, no request has arrived, and none ever will. */
  private Problem broken(URI endpoint, IOException e) {
    String address = endpoint.getAuthority();
    if (e instanceof SocketTimeoutException) {
      return new Problem(Problem.Kind.OUTCOME_UNKNOWN, address + " did not answer in time");
    }
    String message = String.valueOf(e.getMessage());
    if (message.contains("certificate_required") || message.contains("bad_certificate")) {
      return new Problem(
          Problem.Kind.REFUSED,
          address
              + " requires a trusted client certificate; pass one with --tls-certificate"
              + " FILE and --tls-key FILE");
    }
    if (e instanceof SSLHandshakeException) {
      // A peer port has another CA. The other handshake failures say what is wrong.
      String hint =
          e.getCause() instanceof IOException || message.contains("PKIX path building")
              ? CHECK_PORT
              : "";
      return new Problem(
          Problem.Kind.REFUSED, "no TLS connection to " + address + ": " + message + hint);
    }
    if (endpoint.getScheme().equals("http") && TlsProbe.speaksTls(endpoint)) {
      return new Problem(
          Problem.Kind.REFUSED, address + " uses TLS; pass its CA certificate with --tls-ca FILE");
    }
    return new Problem(Problem.Kind.OUTCOME_UNKNOWN, describe(endpoint, e));
  }

  /** A wrong port is the likely cause, unless the endpoint has just responded in HTTP. */
  private String describe(URI endpoint, IOException e) {
    String address = endpoint.getAuthority();
    if (e instanceof JsonProcessingException) {
      return address + " did not respond with JSON" + CHECK_PORT;
    }
    return endpoint.equals(answering)
        ? "the connection to " + address + " was lost: " + e.getMessage()
        : address + " sent no HTTP response (" + e.getMessage() + ")" + CHECK_PORT;
  }

  /**
   * Reads a page of text from one peer, once.
   *
   * @return nothing if the peer does not answer or has no such page
   */
  public Optional<String> page(URI endpoint, String path) throws InterruptedException {
    try {
      HttpURLConnection request = request(endpoint, "GET", path, timeout);
      try (InputStream answer = answerOf(request)) {
        String text = new String(answer.readAllBytes(), StandardCharsets.UTF_8);
        return request.getResponseCode() == 200 ? Optional.of(text) : Optional.empty();
      }
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Opens a stream of server-sent events at the first peer that serves.
   *
   * @param lastEventId resumes behind this log index
   */
  public InputStream events(String path, Optional<String> lastEventId) throws InterruptedException {
    if (streaming != null) {
      answering = null; // A peer that is cut off ends a stream, but would accept the next one.
    }
    return firstAnswer(
        Duration.ZERO,
        false,
        (endpoint, left) -> {
          try {
            HttpURLConnection request = request(endpoint, "GET", path, EVENTS_SILENCE_MAX);
            request.setRequestProperty("accept", "text/event-stream");
            lastEventId.ifPresent(id -> request.setRequestProperty("last-event-id", id));
            InputStream events = body(request);
            streaming = endpoint;
            return events;
          } catch (IOException e) {
            throw new Problem(
                Problem.Kind.UNAVAILABLE,
                "cannot watch at " + endpoint.getAuthority() + ": " + e.getMessage());
          }
        });
  }

  /**
   * Writes the body of an answer to a file, from the first peer that serves. If the body breaks
   * off, the file is incomplete.
   *
   * @param target overwritten if it exists
   * @throws Problem if the service refuses or cannot be reached
   */
  public void download(String path, Path target) throws InterruptedException, IOException {
    firstAnswer(
        Duration.ZERO,
        false,
        (endpoint, left) -> {
          try (InputStream body = body(request(endpoint, "GET", path, left))) {
            return Files.copy(body, target, StandardCopyOption.REPLACE_EXISTING);
          } catch (FileSystemException disk) {
            throw disk;
          } catch (IOException e) {
            throw new Problem(
                Problem.Kind.UNAVAILABLE,
                "cannot read from " + endpoint.getAuthority() + ": " + e.getMessage());
          }
        });
  }

  /** The body of an answer that is too long for memory, or has no end. */
  private static InputStream body(HttpURLConnection request) throws IOException {
    InputStream body = answerOf(request);
    if (request.getResponseCode() == 200) {
      return body;
    }
    try (body) {
      throw new IOException(
          "unexpected response " + answer(request.getResponseCode(), body.readAllBytes()));
    }
  }

  private HttpURLConnection request(URI endpoint, String method, String path, Duration longest)
      throws IOException, InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    HttpURLConnection request =
        (HttpURLConnection) endpoint.resolve(path).toURL().openConnection(Proxy.NO_PROXY);
    if (request instanceof HttpsURLConnection secured) {
      tls.ifPresent(current -> secured.setSSLSocketFactory(socketsOf(current.get())));
    }
    request.setRequestMethod(method);
    request.setRequestProperty("accept", "application/json; countdown=true, */*");
    request.setInstanceFollowRedirects(false);
    request.setConnectTimeout(millis(shorter(CONNECT_TIMEOUT, longest)));
    request.setReadTimeout(millis(longest));
    bearerToken.ifPresent(
        current -> request.setRequestProperty("authorization", "Bearer " + current.get()));
    return request;
  }

  private SSLSocketFactory socketsOf(SSLContext context) {
    Sockets known = sockets;
    if (known == null || !known.context().equals(context)) {
      known = new Sockets(context, context.getSocketFactory());
      sockets = known;
    }
    return known.factory();
  }

  /** As Java's sockets take it; there 0 means no limit. */
  private static int millis(Duration limit) {
    return (int) Math.max(1, Math.min(Integer.MAX_VALUE, limit.toMillis()));
  }

  private void connect(HttpURLConnection request, URI endpoint) {
    try {
      request.connect();
    } catch (SSLHandshakeException e) {
      throw broken(endpoint, e);
    } catch (SSLException e) {
      throw new Problem(
          Problem.Kind.UNAVAILABLE,
          "no TLS connection to " + endpoint.getAuthority() + ": " + e.getMessage() + CHECK_PORT);
    } catch (IOException e) {
      throw new Problem(Problem.Kind.UNAVAILABLE, "cannot connect to " + endpoint.getAuthority());
    }
  }

  /** The body, of an error too; empty where there is none. */
  private static InputStream answerOf(HttpURLConnection request) throws IOException {
    InputStream body =
        request.getResponseCode() < 400 ? request.getInputStream() : request.getErrorStream();
    return body == null ? InputStream.nullInputStream() : body;
  }

  private static JsonNode answer(int status, byte[] body) throws IOException {
    JsonNode json = body.length == 0 ? object() : JSON.readTree(body);
    // "The lock is busy" is an answer, not a failure. Only that answer has a result and status 409.
    if (status < 300 || json.has("result")) {
      return json;
    }
    throw Problem.of(status, json);
  }
}
