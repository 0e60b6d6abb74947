package io.holdfast.dist;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.cli.cluster.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** A real Prometheus that looks at a cluster twice a second. */
final class Prometheus implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient http = HttpClient.newHttpClient();
  private final Process process;
  private final URI address;

  /**
   * @param scheme http or https
   * @param rules files with alerts
   */
  Prometheus(Path folder, String job, String scheme, List<String> peers, List<Path> rules)
      throws IOException {
    int port = Ports.reserve();
    Path configuration = folder.resolve("prometheus.yaml");
    Files.writeString(
        configuration,
        """
        global: {scrape_interval: 500ms, scrape_timeout: 500ms, evaluation_interval: 500ms}
        rule_files: %s
        scrape_configs:
          - job_name: %s
            scheme: %s
            tls_config: {insecure_skip_verify: true}
            static_configs: [{targets: %s, labels: {namespace: shop}}]
        """
            .formatted(
                JSON.valueToTree(rules.stream().map(Path::toString).toList()),
                job,
                scheme,
                JSON.valueToTree(peers)));
    address = URI.create("http://127.0.0.1:" + port);
    process =
        new ProcessBuilder(
                "prometheus",
                "--config.file=" + configuration,
                "--storage.tsdb.path=" + folder.resolve("series-" + port),
                "--web.listen-address=127.0.0.1:" + port)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("prometheus.log").toFile())
            .start();
  }

  /** The values of a query now; empty also while Prometheus starts. */
  JsonNode query(String expression) throws InterruptedException {
    String question = URLEncoder.encode(expression, StandardCharsets.UTF_8);
    HttpRequest request =
        HttpRequest.newBuilder(address.resolve("/api/v1/query?query=" + question)).build();
    try {
      JsonNode answer = JSON.readTree(http.send(request, BodyHandlers.ofString()).body());
      if (answer.path("status").asText().equals("error")) {
        throw new IllegalArgumentException(expression + ": " + answer.path("error").asText());
      }
      return answer.at("/data/result");
    } catch (IOException starts) {
      if (!process.isAlive()) {
        throw new IllegalStateException("Prometheus ended", starts);
      }
      return JSON.createArrayNode();
    }
  }

  /** The names of the alerts that fire. */
  SortedSet<String> firing() throws InterruptedException {
    SortedSet<String> names = new TreeSet<>();
    for (JsonNode alert : query("ALERTS{alertstate=\"firing\"}")) {
      names.add(alert.at("/metric/alertname").asText());
    }
    return names;
  }

  @Override
  public void close() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }
}
