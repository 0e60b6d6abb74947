package io.holdfast.cli.pod;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.http.HttpApi;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * What the API server of Kubernetes knows about the set of this pod: how many pods are wanted,
 * which restore is requested, and which cluster was last bootstrapped in it. The last is in a
 * config map, because all disks together may be lost, and fencing tokens must not begin again
 * unnoticed.
 */
public final class StatefulSet {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final String RESTORE = "holdfast.io/restore";

  private static final ObjectMapper JSON = new ObjectMapper();

  private final Optional<Supplier<SSLContext>> tls;
  private final URI server;
  private final Path token;
  private final String namespace;
  private final String name;
  private @Nullable HttpClient http;

  /** A response that a retry would not change, such as those after 'helm uninstall'. */
  static final class Refusal extends IOException {
    private static final long serialVersionUID = 1L;

    Refusal(String message) {
      super(message);
    }
  }

  /**
   * @param server address of the API server
   * @param tls whom to trust there, if it is secured
   * @param token file with the token of the pod's service account, which Kubernetes renews
   */
  public StatefulSet(
      URI server, Optional<SSLContext> tls, Path token, String namespace, String name) {
    this(tls.map(context -> () -> context), server, token, namespace, name);
  }

  /** As the constructor, but asks for the TLS context before each request. */
  public static StatefulSet withCurrent(
      URI server, Optional<Supplier<SSLContext>> tls, Path token, String namespace, String name) {
    return new StatefulSet(tls, server, token, namespace, name);
  }

  private StatefulSet(
      Optional<Supplier<SSLContext>> tls, URI server, Path token, String namespace, String name) {
    this.tls = tls;
    this.server = server;
    this.token = token;
    this.namespace = namespace;
    this.name = name;
  }

  /** Leaves a server that responds, but is busy: a new connection may lead to another one. */
  synchronized void reconnect() {
    http = null;
  }

  private synchronized HttpClient http() {
    Optional<SSLContext> trust = tls.map(Supplier::get);
    if (http == null || (trust.isPresent() && !trust.get().equals(http.sslContext()))) {
      // With HTTP/1.1, any I/O error or timeout closes the connection. With HTTP/2 a timeout
      // cancels only its stream, and Linux keeps a silent connection for 13 minutes or more.
      // A new client for each error would do too, but keeps its threads until it is collected.
      HttpClient.Builder client =
          HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT);
      trust.ifPresent(client::sslContext);
      http = client.build();
    }
    return http;
  }

  private String founded() {
    return name + "-founded";
  }

  /**
   * @throws IOException if the server does not tell
   */
  Situation situation() throws IOException, InterruptedException {
    JsonNode set = get("apis/apps/v1", "statefulsets/" + name);
    JsonNode marker = get("api/v1", "configmaps/" + founded());
    JsonNode annotations = set.at("/metadata/annotations");
    try {
      Restore requested =
          annotations.has(RESTORE)
              ? new Restore(
                  Long.parseLong(annotations.path(RESTORE).asText()),
                  Restore.Source.valueOf(
                      annotations.path(RESTORE + "-from").asText().toUpperCase(Locale.ROOT)),
                  Integer.parseInt(annotations.path(RESTORE + "-pod").asText()))
              : Restore.NONE;
      OptionalLong founded =
          marker.isMissingNode()
              ? OptionalLong.empty()
              : OptionalLong.of(Long.parseLong(marker.at("/data/restore").asText("0")));
      return new Situation(replicasOf(set), requested, founded);
    } catch (IllegalArgumentException invalid) {
      throw new IOException(
          "the annotations %s* or the config map %s are invalid: %s"
              .formatted(RESTORE, founded(), invalid.getMessage()),
          invalid);
    }
  }

  /** How many pods the set shall have; 0 also when it was deleted. */
  int replicas() throws IOException, InterruptedException {
    return replicasOf(get("apis/apps/v1", "statefulsets/" + name));
  }

  private int replicasOf(JsonNode set) throws IOException {
    if (set.isMissingNode() || !set.at("/metadata/deletionTimestamp").isMissingNode()) {
      return 0;
    }
    if (!set.at("/spec/replicas").isInt()) {
      throw new IOException("the API server reports no replicas for the StatefulSet " + name);
    }
    return set.at("/spec/replicas").asInt();
  }

  /**
   * Records that a cluster was bootstrapped.
   *
   * @param restore the restore that began it; 0 for the first
   */
  void noteFounded(long restore) throws IOException, InterruptedException {
    ObjectNode map = HttpApi.object();
    map.put("apiVersion", "v1").put("kind", "ConfigMap");
    map.putObject("metadata").put("name", founded());
    map.putObject("data")
        .put("restore", Long.toString(restore))
        .put(
            "why",
            "A cluster was bootstrapped here. Without this marker, pods that have all"
                + " lost their disks bootstrap a new one.");
    HttpResponse<String> answer = ask("POST", "api/v1", "configmaps", Optional.of(map));
    if (answer.statusCode() == 409 && restore > 0) {
      answer = ask("PATCH", "api/v1", "configmaps/" + founded(), Optional.of(map));
      if (answer.statusCode() != 200) {
        throw unexpected(answer);
      }
    } else if (answer.statusCode() != 201 && answer.statusCode() != 409) {
      throw unexpected(answer);
    }
  }

  /** The missing node if there is no such object. */
  private JsonNode get(String group, String path) throws IOException, InterruptedException {
    HttpResponse<String> answer = ask("GET", group, path, Optional.empty());
    if (answer.statusCode() == 404) {
      return MissingNode.getInstance();
    }
    JsonNode object =
        answer.statusCode() == 200 ? JSON.readTree(answer.body()) : MissingNode.getInstance();
    if (!object.isObject()) {
      throw unexpected(answer);
    }
    return object;
  }

  private HttpResponse<String> ask(
      String method, String group, String path, Optional<JsonNode> body)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(
                server.resolve("/" + group + "/namespaces/" + namespace + "/" + path))
            .timeout(TIMEOUT)
            .header(
                "authorization",
                "Bearer " + Files.readString(token, StandardCharsets.UTF_8).strip());
    String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
    body.ifPresent(
        json ->
            request
                .header("content-type", type)
                .method(method, BodyPublishers.ofString(HttpApi.text(json))));
    try {
      return send(request.build());
    } catch (SSLHandshakeException e) {
      throw new IOException(
          "the TLS handshake with %s failed: %s. The API server's certificate must name %s, and be signed by a CA in the service account's ca.crt"
              .formatted(server, e.getMessage(), server.getHost()),
          e);
    }
  }

  /** A request's own timeout ends with the headers, and a connection can fall silent after them. */
  private HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
    Future<HttpResponse<String>> response = http().sendAsync(request, BodyHandlers.ofString());
    try {
      return response.get(2 * TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException silent) {
      throw new HttpTimeoutException("the response to " + request.uri() + " timed out");
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed);
    } finally {
      response.cancel(true); // Closes the connection, unless the response is complete.
    }
  }

  private static IOException unexpected(HttpResponse<String> answer) {
    String text =
        "the API server responded to "
            + answer.request().uri()
            + " with "
            + answer.statusCode()
            + ": "
            + answer.body();
    boolean isPassing = answer.statusCode() == 429 || answer.statusCode() >= 500;
    return isPassing ? new IOException(text) : new Refusal(text);
  }
}
