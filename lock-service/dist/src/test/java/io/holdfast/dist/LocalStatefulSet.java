package io.holdfast.dist;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.holdfast.cli.cluster.Folders;
import io.holdfast.cli.cluster.RunningJava;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.cli.http.Problem;
import io.holdfast.fixtures.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Pods as processes that live by the rules of a StatefulSet: each has a name and a disk that stay,
 * and a new address whenever it starts; pods start and end in parallel, the highest numbers go
 * first; one that ends is started again. It also answers what the pods ask the API server.
 */
final class LocalStatefulSet implements AutoCloseable {
  private static final String NAME = "holdfast";
  private static final String NAMESPACE = "test";
  private static final String SERVICE = "peers";
  private static final long GRACE_SECONDS = 120;

  private final Path folder;
  private final HttpServer api;
  private final SortedMap<Integer, Process> pods = new TreeMap<>();
  private final Map<Integer, String> addresses = new TreeMap<>();
  private final AtomicInteger replicas = new AtomicInteger();
  private volatile String annotations = "{}";

  /** The config map; empty while there is none. */
  private volatile String marker = "";

  /** Keeps sets of several test runs on one machine apart. */
  private final int network = ThreadLocalRandom.current().nextInt(1, 255);

  private int nextAddress = 1;
  private final AtomicInteger refusalsLeft = new AtomicInteger();
  private volatile @Nullable String token;

  LocalStatefulSet(Path folder) throws IOException {
    this.folder = folder;
    Files.writeString(Files.createDirectories(folder.resolve("account")).resolve("token"), "pod");
    api = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    api.createContext("/", this::answer);
    api.start();
  }

  private void answer(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    boolean creates = exchange.getRequestMethod().equals("POST");
    String sent = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    int status = 404;
    String body = "{\"kind\":\"Status\",\"code\":404}";
    if (refusalsLeft.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
      status = 429;
    } else if (path.equals("/apis/apps/v1/namespaces/" + NAMESPACE + "/statefulsets/" + NAME)) {
      status = 200;
      body =
          "{\"metadata\":{\"annotations\":%s},\"spec\":{\"replicas\":%d},\"status\":{\"replicas\":0}}"
              .formatted(annotations, replicas.get());
    } else if (path.equals("/api/v1/namespaces/" + NAMESPACE + "/configmaps") && creates) {
      status = marker.isEmpty() ? 201 : 409;
      marker = marker.isEmpty() ? sent : marker;
    } else if (path.endsWith("/configmaps/" + NAME + "-founded") && !marker.isEmpty()) {
      status = 200;
      marker = exchange.getRequestMethod().equals("PATCH") ? sent : marker;
      body = marker;
    }
    try (exchange) {
      byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(status, bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  /** The API server is too busy for so many requests. */
  void refuseNext(int requests) {
    refusalsLeft.set(requests);
  }

  /** Updates the mounted secret, as the kubelet does. Running pods keep their environment. */
  void setToken(String current) throws IOException, InterruptedException {
    token = current;
    String hash = Hashing.sha256().hashString(current, StandardCharsets.UTF_8).toString();
    Files.writeString(folder.resolve("token"), current);
    Files.writeString(
        folder.resolve("principals.json"),
        """
        {"principals": [{"name": "operator", "tokenSha256": ["%s"],
          "permissions": [{"prefix": "", "allow": ["acquire", "read", "admin"]}]}]}"""
            .formatted(hash));
    for (Process pod : pods.values()) {
      SmallDisk.run("sh", "-c", "kill -HUP " + pod.pid());
    }
  }

  /** As {@code kubectl scale} does. Waits until the pods that go have ended. */
  void scale(int wanted) throws IOException, InterruptedException {
    replicas.set(wanted);
    List<Integer> going = pods.keySet().stream().filter(ordinal -> ordinal >= wanted).toList();
    end(going);
    List<Integer> coming = new ArrayList<>();
    for (int ordinal = 0; ordinal < wanted; ordinal++) {
      if (!pods.containsKey(ordinal)) {
        coming.add(ordinal);
      }
    }
    start(coming);
  }

  private void end(List<Integer> ordinals) throws InterruptedException {
    ordinals.forEach(ordinal -> pods.get(ordinal).destroy());
    for (int ordinal : ordinals) {
      Process pod = pods.remove(ordinal);
      if (!pod.waitFor(GRACE_SECONDS, TimeUnit.SECONDS)) {
        pod.destroyForcibly().waitFor();
        throw new IllegalStateException("pod " + ordinal + " did not end in time; " + log(ordinal));
      }
    }
  }

  /** All pods end at once without a word, and come back elsewhere. */
  void replaceAll() throws IOException, InterruptedException {
    List<Integer> all = List.copyOf(pods.keySet());
    for (int ordinal : all) {
      pods.remove(ordinal).destroyForcibly().waitFor();
    }
    start(all);
  }

  /** As the chart's values {@code restore.*} do. */
  void requestRestore(int number, String from, int pod) {
    annotations =
        HttpApi.text(
            HttpApi.object()
                .put("holdfast.io/restore", Integer.toString(number))
                .put("holdfast.io/restore-from", from)
                .put("holdfast.io/restore-pod", Integer.toString(pod)));
  }

  /** As an upgrade without {@code --reuse-values} does. */
  void dropRestoreValues() {
    annotations = "{}";
  }

  void saveBackup(Path file) throws IOException, InterruptedException {
    new AdminClient(service()).downloadBackup(file);
  }

  /** These pods lose their disks at the same time. */
  void loseNodes(List<Integer> ordinals) throws IOException, InterruptedException {
    for (int ordinal : ordinals) {
      pods.remove(ordinal).destroyForcibly().waitFor();
      loseDisk(ordinal);
    }
    start(ordinals);
  }

  /** A node is gone with the disk of its pod, which comes back on another one. */
  void loseNode(int ordinal) throws IOException, InterruptedException {
    loseNodes(List.of(ordinal));
  }

  void loseDisk(int ordinal) throws IOException {
    Folders.delete(disk(ordinal));
  }

  Path disk(int ordinal) {
    return folder.resolve("disk-" + ordinal);
  }

  private void start(List<Integer> ordinals) throws IOException {
    for (int ordinal : ordinals) {
      addresses.put(ordinal, "127.77." + network + "." + nextAddress++);
    }
    Path names = folder.resolve("hosts");
    Files.writeString(
        folder.resolve("hosts.new"),
        addresses.entrySet().stream()
            .map(pod -> pod.getValue() + " " + host(pod.getKey()) + "\n")
            .collect(Collectors.joining("", "127.0.0.1 localhost\n", "")));
    Files.move(folder.resolve("hosts.new"), names, StandardCopyOption.ATOMIC_MOVE);
    for (int ordinal : ordinals) {
      String address = addresses.get(ordinal);
      List<String> command = new ArrayList<>(List.of(RunningJava.program()));
      command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m"));
      command.add("-Djdk.net.hosts.file=" + names);
      command.addAll(RunningJava.classOptions());
      command.addAll(
          List.of(
              "io.holdfast.cli.Main",
              "pod",
              "--name=" + NAME + "-" + ordinal,
              "--namespace=" + NAMESPACE,
              "--service=" + SERVICE,
              "--data=" + disk(ordinal),
              "--api=http://127.0.0.1:" + api.getAddress().getPort(),
              "--account=" + folder.resolve("account"),
              "--set=peer.bind-host=" + address,
              "--set=client.bind-host=" + address));
      ProcessBuilder pod =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(
                  ProcessBuilder.Redirect.appendTo(folder.resolve("log-" + ordinal).toFile()));
      pod.environment().keySet().removeIf(name -> name.startsWith("HOLDFAST_"));
      if (token != null) {
        pod.environment()
            .putAll(
                Map.of(
                    "HOLDFAST_AUTH_ENABLED",
                    "true",
                    "HOLDFAST_AUTH_PRINCIPALS_FILE",
                    folder.resolve("principals.json").toString(),
                    "HOLDFAST_BEARER_TOKEN",
                    token,
                    "DEFAULT_HOLDFAST_BEARER_TOKEN_FILE",
                    folder.resolve("token").toString()));
      }
      pods.put(ordinal, pod.start());
    }
  }

  private static String host(int ordinal) {
    return NAME + "-" + ordinal + "." + SERVICE + "." + NAMESPACE + ".svc";
  }

  String log(int ordinal) {
    try {
      return "log of pod " + ordinal + ":\n" + Files.readString(folder.resolve("log-" + ordinal));
    } catch (IOException e) {
      return "the log of pod " + ordinal + " cannot be read: " + e;
    }
  }

  /** Asks the pods that run. */
  HttpApi service() {
    return new HttpApi(
        pods.keySet().stream()
            .map(ordinal -> URI.create("http://" + addresses.get(ordinal) + ":7070"))
            .toList(),
        Waits.TIMEOUT,
        token,
        Optional.empty());
  }

  JsonNode call(String path, String field, long value) throws InterruptedException {
    ObjectNode body = HttpApi.object();
    body.put(field, value);
    return service().call("POST", path, body, Duration.ZERO);
  }

  /** Waits until a pod has noted the cluster that began with this restore; 0 for the first. */
  void awaitFounded(int restore) {
    await("a pod notes the cluster")
        .untilAsserted(
            () ->
                assertThat(new ObjectMapper().readTree(marker).at("/data/restore").asInt(-1))
                    .as(() -> pods.keySet().stream().map(this::log).collect(Collectors.joining()))
                    .isEqualTo(restore));
  }

  void awaitReady() {
    AdminClient admin = new AdminClient(service());
    for (URI pod : admin.endpoints()) {
      await(pod + " is ready").until(admin.at(pod)::isReady);
    }
  }

  private JsonNode members() throws InterruptedException {
    try {
      return service().call("GET", "/v1/members", null, Duration.ZERO);
    } catch (Problem problem) {
      throw new IllegalStateException(problem.getMessage() + "; " + log(0), problem);
    }
  }

  /** The numbers of the voters, as soon as there are so many and no other member. */
  List<Integer> voters(int count) {
    List<Integer> voters = new ArrayList<>();
    await(count + " voters")
        .pollInterval(Duration.ofMillis(50))
        .untilAsserted(
            () -> {
              JsonNode members = members();
              voters.clear();
              for (JsonNode member : members.path("members")) {
                if (member.path("role").asText().equals("voter")) {
                  voters.add(Integer.parseInt(member.path("peer").asText().replace("peer-", "")));
                }
              }
              assertThat(voters)
                  .as(() -> members + "; " + log(count - 1))
                  .hasSize(count)
                  .hasSameSizeAs(members.path("members"));
            });
    return voters;
  }

  @Override
  public void close() throws InterruptedException {
    for (Process pod : pods.values()) {
      pod.destroyForcibly().waitFor();
    }
    api.stop(0);
  }
}
