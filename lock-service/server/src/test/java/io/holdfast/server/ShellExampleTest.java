package io.holdfast.server;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.cli.cluster.Ports;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigSources;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** HTTP clients of a real peer: docs/examples/shell/curl.sh, and a long poll without a session. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ShellExampleTest {
  /** Its child ignores SIGTERM and keeps the output open until it is killed. */
  private static final String STUBBORN_JOB =
      "(trap '' TERM; echo token $HOLDFAST_TOKEN; sleep 600; echo finished) & wait";

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<Process> scripts = new ArrayList<>();
  private HoldfastServer server;
  private String address;
  private boolean closed;

  private void startServer(Path folder, int clientPort) throws Exception {
    List<String> flags =
        List.of(
            "cluster.auto-init=true",
            "cluster.peers=1=127.0.0.1:" + Ports.reserve() + ":" + clientPort,
            "peer.id=1",
            "data.dir=" + folder);
    server =
        HoldfastServer.start(Config.load(new ConfigSources(Optional.empty(), Map.of(), flags)));
    closed = false;
    address = "127.0.0.1:" + server.clientPort();
    // Until the peer leads and holdMillis shows that the feature level is in force.
    JsonNode answer;
    do {
      answer = call("POST", "locks/taken/acquire", "{\"ttlMillis\":600000,\"holdMillis\":600000}");
    } while (answer.has("error"));
  }

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    startServer(folder, Ports.reserve());
  }

  @AfterEach
  void stop() {
    scripts.forEach(Process::destroy);
    closeServer();
  }

  private void closeServer() {
    if (!closed) {
      closed = true;
      server.close();
    }
  }

  private JsonNode call(String method, String path, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + address + "/v1/" + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    return new ObjectMapper()
        .readTree(http.send(request, HttpResponse.BodyHandlers.ofString()).body());
  }

  private Process script(String lock, String job) throws IOException {
    assumeTrue(hasCurl(), "curl (apt install curl)");
    assumeTrue(OS.LINUX.isCurrentOs(), "setsid (Linux)");
    ProcessBuilder builder =
        new ProcessBuilder(
            "setsid",
            "sh",
            "-c",
            DocumentedPage.read("examples/shell/curl.sh"),
            "curl.sh",
            address,
            lock,
            "sh",
            "-c",
            job);
    builder.environment().put("HOLDFAST_STEP_SECONDS", "2");
    Process script = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
    scripts.add(script);
    return script;
  }

  private static boolean hasCurl() throws IOException {
    return new ProcessBuilder("sh", "-c", "command -v curl").start().getInputStream().read() >= 0;
  }

  private static BufferedReader output(Process script) {
    return script.inputReader(StandardCharsets.UTF_8);
  }

  private Process running(String lock) throws IOException {
    Process script = script(lock, STUBBORN_JOB);
    assertThat(output(script).readLine()).isEqualTo("token 1");
    return script;
  }

  private static void assertStopsItsJob(Process script, Executable loss) throws Throwable {
    List<ProcessHandle> started = script.descendants().toList();
    loss.execute();
    assertThat(script.waitFor()).isEqualTo(76);
    awaitEnd(started);
  }

  @Test
  void theJobGetsItsTokenAndInputAndDecidesTheExitCode() throws Exception {
    Process script = script("job", "read word; echo $word $HOLDFAST_TOKEN; exit 3");
    script.getOutputStream().write("hello\n".getBytes(StandardCharsets.UTF_8));
    script.getOutputStream().close();
    assertThat(output(script).readLine()).isEqualTo("hello 1");
    assertThat(script.waitFor()).isEqualTo(3);
    assertThat(call("GET", "locks/job", "").path("holders")).isEmpty();
    assertThat(script("taken", "exit 0").waitFor()).isEqualTo(22);
  }

  @Test
  void aForcedReleaseStopsTheJob() throws Throwable {
    Process script = running("job");
    assertStopsItsJob(script, () -> call("POST", "locks/job/force-release", "{}"));
  }

  @Test
  void theEndOfItsSessionStopsTheJob() throws Throwable {
    Process script = running("job");
    long session = call("GET", "locks/job", "").at("/holders/0/session").asLong();
    assertStopsItsJob(script, () -> call("DELETE", "sessions/" + session, ""));
  }

  @Test
  void anUnreachableServiceStopsTheJob() throws Throwable {
    assertStopsItsJob(running("job"), this::closeServer);
  }

  @Test
  void anotherClusterWithASessionOfTheSameNumberStopsTheJob(@TempDir Path empty) throws Throwable {
    Process script = running("job");
    long session = call("GET", "locks/job", "").at("/holders/0/session").asLong();
    int port = server.clientPort();
    assertStopsItsJob(
        script,
        () -> {
          signal("STOP", -script.pid());
          closeServer();
          startServer(empty, port);
          long opened;
          do {
            opened = call("POST", "sessions", "{\"ttlMillis\":600000}").path("session").asLong();
          } while (opened < session);
          signal("CONT", -script.pid());
        });
  }

  @Test
  void theJobEndsWhenTheWholeScriptIsKilled() throws Exception {
    Process script = running("job");
    List<ProcessHandle> started = script.descendants().toList();
    signal("KILL", -script.pid());
    awaitEnd(started);
  }

  @Test
  void aChildThatTheJobLeavesBehindEndsWithIt() throws Exception {
    Process script = script("job", "sleep 600 & echo $!; read word");
    ProcessHandle child = ProcessHandle.of(Long.parseLong(output(script).readLine())).orElseThrow();
    script.getOutputStream().close();
    script.waitFor();
    awaitEnd(List.of(child));
  }

  private static void signal(String name, long target) throws Exception {
    assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + target).start().waitFor())
        .isZero();
  }

  /** A killed process has no command line any more, even before it is reaped. */
  private static void awaitEnd(List<ProcessHandle> processes) {
    assertThat(processes).isNotEmpty();
    await("the commands end")
        .until(
            () ->
                processes.stream()
                    .noneMatch(one -> one.info().commandLine().orElse("").contains("sleep 600")));
  }

  @Test
  void aLongPollOutlastsTheTtlOfTheSessionThatItOpened() throws Exception {
    JsonNode answer =
        call("POST", "locks/taken/acquire", "{\"ttlMillis\":2000,\"waitMillis\":3000}");
    assertThat(answer.path("result").asText()).as(answer.toString()).isEqualTo("busy");
  }
}
