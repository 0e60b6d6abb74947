package io.holdfast.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.cli.cluster.ChildProcess;
import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.ClusterPlan.PeerPlan;
import io.holdfast.cli.cluster.RunningJava;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** A {@code holdfast server} process of any release, reached by HTTP. */
final class Peer extends ChildProcess implements AutoCloseable {
  static final String OWN_CLASS_PATH = System.getProperty("java.class.path");
  static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** No request of these tests may depend on how fast the machine is. */
  private static final List<String> SETTINGS =
      List.of(
          "client.request-timeout-millis = 60000",
          "client.long-poll-millis = 200",
          "client.drain-millis = 200");

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final PeerPlan plan;

  record Answer(int status, String text) {
    JsonNode json() throws IOException {
      return JSON.readTree(text);
    }
  }

  /** Starts a peer that {@link #configure} has prepared. */
  Peer(PeerPlan plan, String classPath) throws IOException {
    this(plan, serverArguments(classPath));
  }

  /**
   * @param arguments those of {@code java}, to which the configuration file is added
   */
  Peer(PeerPlan plan, List<String> arguments) throws IOException {
    super("peer " + plan.id(), command(plan, arguments), plan.logFile(), Logged.ALL);
    this.plan = plan;
  }

  private static List<String> serverArguments(String classPath) {
    List<String> arguments =
        new ArrayList<>(
            classPath.equals(OWN_CLASS_PATH)
                ? RunningJava.classOptions()
                : List.of("-cp", classPath));
    arguments.addAll(List.of("io.holdfast.cli.Main", "server", "--config"));
    return arguments;
  }

  private static ProcessBuilder command(PeerPlan plan, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(RunningJava.program());
    command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(arguments);
    command.add(plan.configurationFile().toString());
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put(ClusterPlan.AUTO_INIT, "true");
    return builder;
  }

  /** Writes the configuration files of a cluster on free ports. */
  static List<PeerPlan> configure(String clusterId, Path folder, int peers, String... settings)
      throws IOException {
    ClusterPlan cluster =
        ClusterPlan.onFreePorts(clusterId, folder, peers).with(SETTINGS).with(List.of(settings));
    for (PeerPlan peer : cluster.peers()) {
      cluster.writeConfiguration(peer);
    }
    return cluster.peers();
  }

  String address() {
    return plan.clientAddress();
  }

  void awaitReady() throws Exception {
    await("it is ready", () -> get("/health/ready").status() == 200);
  }

  /** Transfers leadership to this peer. */
  void lead() throws Exception {
    String name = "peer-" + plan.id();
    await(
        "it leads",
        () -> {
          post("/v1/cluster/transfer", "{'peer':'" + name + "'}");
          return get("/v1/cluster").json().at("/leader/peer").asText().equals(name);
        });
  }

  /** Polls until the condition holds; fails with the peer's log if it ends or time runs out. */
  void await(String what, Callable<Boolean> condition) throws Exception {
    Callable<Boolean> strict =
        () -> {
          try {
            return condition.call();
          } catch (RuntimeException notTransient) {
            throw new AssertionError(what, notTransient); // Exceptions would be retried.
          }
        };
    try {
      await(what, TIMEOUT, strict);
    } catch (IllegalStateException failed) {
      throw new AssertionError(Files.readString(plan.logFile()), failed);
    }
  }

  Answer get(String path) throws IOException, InterruptedException {
    return send(request(path).GET());
  }

  Answer delete(String path) throws IOException, InterruptedException {
    return send(request(path).DELETE());
  }

  /**
   * @param body JSON with single quotes
   */
  Answer post(String path, String body, String... headers)
      throws IOException, InterruptedException {
    return send(
        (headers.length == 0 ? request(path) : request(path).headers(headers))
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(body.replace('\'', '"'))));
  }

  /** Posts {@code fields} to an operation of a lock, for a session. */
  Answer on(String lock, String operation, long session, String fields)
      throws IOException, InterruptedException {
    String body = "{'session':" + session + (fields.isEmpty() ? "" : ",") + fields + "}";
    return post("/v1/locks/" + lock + "/" + operation, body);
  }

  long openSession() throws IOException, InterruptedException {
    return post("/v1/sessions", "{'ttlMillis':86400000,'owner':'tests'}")
        .json()
        .required("session")
        .asLong();
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://" + address() + path)).timeout(TIMEOUT);
  }

  private static Answer send(HttpRequest.Builder request) throws IOException, InterruptedException {
    HttpResponse<String> response = HTTP.send(request.build(), BodyHandlers.ofString());
    return new Answer(response.statusCode(), response.body());
  }

  /** Stops it with SIGTERM. */
  void stop() throws InterruptedException {
    if (!stop(TIMEOUT)) {
      throw new AssertionError("peer " + plan.id() + " does not stop");
    }
  }

  /** Kills it with SIGKILL. */
  @Override
  public void close() {
    try {
      kill();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
