package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.RunningJava;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LossReason;
import io.holdfast.server.security.Principals;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** What an operator does to a peer that runs, from outside its process. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("slow")
class OperatedPeerTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir private Path folder;
  private final HttpClient http = HttpClient.newHttpClient();
  private String address = "";

  @Test
  void sessionsEndSecretsAreReplacedAndTheTrailTellsOfIt() throws Exception {
    Path principals = folder.resolve("principals.json");
    Path trail = folder.resolve("audit.jsonl");
    Path rotated = folder.resolve("audit.1.jsonl");
    Files.writeString(principals, principals("worker", "ops"));
    ClusterPlan plan =
        ClusterPlan.onFreePorts("operated", folder.resolve("data"), 1)
            .with(
                List.of(
                    "auth.enabled = true",
                    "auth.principals-file = " + principals,
                    "audit.file = " + trail));
    address = plan.clientAddresses().get(0);
    Process peer = start(plan);
    try {
      awaitReady(peer);
      try (HoldfastClient worker =
          HoldfastClient.builder().endpoints(address).bearerToken("worker").build()) {
        CompletableFuture<LossReason> lost = new CompletableFuture<>();
        Lease unused = worker.lock("jobs/1").acquire(PATIENCE).onLost(lost::complete);
        assertThat(endSessionsOf("worker")).contains("ended 1 session(s)");
        assertThat(lost.get()).isEqualTo(LossReason.SESSION_ENDED);
      }
      awaitLine(trail, "endSessions", "\"principal\":\"ops\"", "1 sessions of worker");

      Files.move(trail, rotated);
      hangUp(peer);
      while (!Files.exists(trail)) {
        assertThat(status("worker")).isEqualTo(200);
      }

      Files.writeString(principals, principals("ops"));
      hangUp(peer);
      while (status("worker") != 401) {
        assertThat(peer.isAlive()).isTrue();
      }
      assertThat(status("ops")).isEqualTo(200);
      awaitLine(trail, "unauthorized", "\"from\":\"127.0.0.1:");
    } finally {
      peer.destroyForcibly().waitFor();
    }
  }

  @Test
  void aFailedPeerExitsAlthoughNobodyReadsItsLog() throws Exception {
    ClusterPlan plan =
        ClusterPlan.onFreePorts("unread", folder.resolve("data"), 1)
            .with(List.of("data.heal = true", "data.scrub-interval-millis = 50"));
    address = plan.clientAddresses().get(0);
    Path data = plan.peer(1).dataDirectory();
    List<String> filling = List.of("sh", "-c", "head -c 2000000 /dev/zero & exec \"$@\"", "sh");
    Process peer = command(plan, filling).start();
    try {
      awaitReady(peer);
      assertExitsWithAFailure(command(plan, filling).start()); // Its ports and data are in use.

      Files.createDirectory(data.resolve("seg-00000002.db")); // in the way of the repair
      Files.delete(data.resolve("seg-00000001.db"));
      assertExitsWithAFailure(peer);
    } finally {
      peer.destroyForcibly().waitFor();
    }
  }

  private static void assertExitsWithAFailure(Process peer) throws InterruptedException {
    try {
      assertThat(peer.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).as("it exits").isTrue();
      assertThat(peer.exitValue()).isEqualTo(ExitCodes.REFUSED);
    } finally {
      peer.destroyForcibly().waitFor();
    }
  }

  /** Under nohup HUP is ignored, children inherit that, and a JVM then installs no handler. */
  private Process start(ClusterPlan plan) throws IOException, InterruptedException {
    List<String> line = new ArrayList<>();
    if (succeeds("kill -s HUP $$")) {
      assumeTrue(succeeds("env --default-signal=HUP true"), "SIGHUP (build without nohup)");
      line.addAll(List.of("env", "--default-signal=HUP"));
    }
    return command(plan, line).redirectOutput(folder.resolve("peer.log").toFile()).start();
  }

  private ProcessBuilder command(ClusterPlan plan, List<String> wrapper) throws IOException {
    List<String> line = new ArrayList<>(wrapper);
    Path file = folder.resolve("holdfast.properties");
    Files.writeString(file, plan.configurationOf(plan.peer(1)));
    line.addAll(List.of(RunningJava.program(), "-XX:TieredStopAtLevel=1"));
    // As the launcher does. Java 24 and later would block on a warning if the pipe is full.
    line.add("--enable-native-access=ALL-UNNAMED");
    line.add("-Dsun.misc.unsafe.memory.access=allow");
    line.addAll(RunningJava.classOptions());
    line.addAll(List.of(Main.class.getName(), "server", "--config=" + file, "--stop-with-parent"));
    ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("HOLDFAST_"));
    builder.environment().put(ClusterPlan.AUTO_INIT, "true");
    return builder;
  }

  private void awaitReady(Process peer) throws InterruptedException {
    HttpApi api = new HttpApi(List.of(), PATIENCE, null, Optional.empty());
    while (api.page(URI.create("http://" + address), "/health/ready").isEmpty()) {
      assertThat(peer.waitFor(20, TimeUnit.MILLISECONDS))
          .as(() -> contentOf(folder.resolve("peer.log").toFile()))
          .isFalse();
    }
  }

  private static boolean succeeds(String script) throws IOException, InterruptedException {
    return new ProcessBuilder("sh", "-c", script).start().waitFor() == 0;
  }

  private String endSessionsOf(String principal) throws IOException {
    Path token = Files.writeString(folder.resolve("token"), "ops");
    StringWriter out = new StringWriter();
    CommandLine command = Main.commandLine().setOut(new PrintWriter(out, true));
    assertThat(
            command.execute(
                "end-sessions",
                "--principal=" + principal,
                "--endpoints=" + address,
                "--auth-token-file=" + token))
        .isEqualTo(ExitCodes.OK);
    return out.toString();
  }

  private static void hangUp(Process peer) throws IOException, InterruptedException {
    assertThat(succeeds("kill -s HUP " + peer.pid())).isTrue();
  }

  /** The trail is written by a thread of its own; each look asks the peer something meanwhile. */
  private void awaitLine(Path trail, String event, String... parts) throws Exception {
    while (!Files.exists(trail)
        || Files.readAllLines(trail).stream()
            .filter(line -> line.contains(event))
            .noneMatch(line -> List.of(parts).stream().allMatch(line::contains))) {
      assertThat(status("ops")).isEqualTo(200);
    }
  }

  private int status(String token) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + address + "/v1/cluster"))
            .header("Authorization", "Bearer " + token)
            .build();
    return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  /** The name is the token; "ops" is an administrator, all others may acquire. */
  private static String principals(String... names) {
    StringBuilder text = new StringBuilder();
    for (String name : names) {
      text.append(text.isEmpty() ? "" : ",")
          .append(
              "{\"name\":\"%s\",\"tokenSha256\":[\"%s\"],".formatted(name, Principals.hash(name)))
          .append(
              "\"permissions\":[{\"prefix\":\"\",\"allow\":[\"%s\"]}]}"
                  .formatted(name.equals("ops") ? "admin" : "acquire"));
    }
    return "{\"principals\":[" + text + "]}";
  }
}
