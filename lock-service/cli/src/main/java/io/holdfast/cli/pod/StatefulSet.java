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
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * What the API server of Kubernetes knows about the set of this pod: how many pods are wanted, and
 * whether a cluster was founded in it. The latter stands in a config map, because all disks
 * together may be lost, and fencing tokens must not begin again unnoticed.
 */
public final class StatefulSet {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient http;
  private final URI server;
  private final Path token;
  private final String namespace;
  private final String name;

  /**
   * @param server address of the API server
   * @param tls whom to trust there, if it is secured
   * @param token file with the token of the pod's service account, which Kubernetes renews
   */
  public StatefulSet(
      URI server, Optional<SSLContext> tls, Path token, String namespace, String name) {
    HttpClient.Builder client = HttpClient.newBuilder().connectTimeout(TIMEOUT);
    tls.ifPresent(client::sslContext);
    this.http = client.build();
    this.server = server;
    this.token = token;
    this.namespace = namespace;
    this.name = name;
  }

  String founded() {
    return name + "-founded";
  }

  /**
   * How many pods the set shall have; 0 also when it was deleted.
   *
   * @throws IOException if the server does not tell
   */
  int replicas() throws IOException, InterruptedException {
    HttpResponse<String> answer = ask("apis/apps/v1", "statefulsets/" + name, Optional.empty());
    if (answer.statusCode() == 404) {
      return 0;
    }
    JsonNode set =
        answer.statusCode() == 200 ? JSON.readTree(answer.body()) : MissingNode.getInstance();
    if (!set.at("/spec/replicas").isInt()) {
      throw unexpected(answer);
    }
    return set.at("/metadata/deletionTimestamp").isMissingNode()
        ? set.at("/spec/replicas").asInt()
        : 0;
  }

  boolean isFounded() throws IOException, InterruptedException {
    HttpResponse<String> map = ask("api/v1", "configmaps/" + founded(), Optional.empty());
    if (map.statusCode() != 200 && map.statusCode() != 404) {
      throw unexpected(map);
    }
    return map.statusCode() == 200;
  }

  void noteFounded() throws IOException, InterruptedException {
    ObjectNode map = HttpApi.object();
    map.put("apiVersion", "v1").put("kind", "ConfigMap");
    map.putObject("metadata").put("name", founded());
    map.putObject("data")
        .put(
            "why",
            "A cluster was bootstrapped here. Without this marker, pods that have all"
                + " lost their disks bootstrap a new one.");
    HttpResponse<String> answer = ask("api/v1", "configmaps", Optional.of(HttpApi.text(map)));
    if (answer.statusCode() != 201 && answer.statusCode() != 409) {
      throw unexpected(answer);
    }
  }

  private HttpResponse<String> ask(String group, String path, Optional<String> body)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(
                server.resolve("/" + group + "/namespaces/" + namespace + "/" + path))
            .timeout(TIMEOUT)
            .header(
                "authorization",
                "Bearer " + Files.readString(token, StandardCharsets.UTF_8).strip());
    body.ifPresent(
        text ->
            request.header("content-type", "application/json").POST(BodyPublishers.ofString(text)));
    return http.send(request.build(), BodyHandlers.ofString());
  }

  private static IOException unexpected(HttpResponse<String> answer) {
    return new IOException(
        "the API server responded to "
            + answer.request().uri()
            + " with "
            + answer.statusCode()
            + ": "
            + answer.body());
  }
}
