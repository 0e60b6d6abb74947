package io.holdfast.cli.job;

import static io.holdfast.cli.ClusterTest.signal;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.ClusterTest;
import io.holdfast.cli.CommandProcess;
import io.holdfast.cli.Main;
import io.holdfast.client.HoldfastClient;
import io.holdfast.fixtures.Waits;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What reaches the job of {@code holdfast lock}: arguments, signals, and its end. */
@EnabledOnOs(OS.LINUX)
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class LockSignalsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Prints its process id, then each signal, until the file {@code $0} exists. */
  private static final String JOB =
      "for s in HUP USR1 USR2 INT; do trap \"echo got $s\" $s; done; echo $$;"
          + " until [ -e \"$0\" ]; do sleep 0.05; done 2>/dev/null; echo finished";

  @TempDir private static Path data;
  private static OnePeer peer;
  private static HoldfastClient rival;

  @TempDir private Path folder;
  private Process wrapper;

  @BeforeAll
  static void startAPeerWithALowTtlCeiling() throws Exception {
    peer = OnePeer.start(data, "session.ttl-max-millis = 6000");
    rival = peer.rival();
  }

  @AfterAll
  static void stopIt() {
    peer.close();
  }

  @AfterEach
  void endTheWrapper() {
    if (wrapper != null) {
      wrapper.destroyForcibly();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"-h", "-V", "--timeout=30s a", "--shared a", "a -- b", "-- -e x"})
  void everythingAfterTheCommandsNameBelongsToTheCommand(String arguments) throws IOException {
    Path seen = folder.resolve("seen");
    Path job = Files.writeString(folder.resolve("job"), "#!/bin/sh\necho \"$*\" >" + seen);
    assertThat(job.toFile().setExecutable(true)).isTrue();
    List<String> line = new ArrayList<>(List.of("lock", "arguments", endpoints(), job.toString()));
    line.addAll(List.of(arguments.split(" ")));

    assertThat(Main.commandLine().execute(line.toArray(String[]::new))).isZero();

    assertThat(seen).hasContent(arguments);
  }

  @Test
  void signalsReachTheJobOnceEachAndTheLockStaysHeld() throws Exception {
    BufferedReader job = start(withDefaultSignals("setsid"), "signals");
    job.readLine();
    for (long target : List.of(wrapper.pid(), -wrapper.pid(), wrapper.pid())) {
      for (String name : List.of("HUP", "USR1", "USR2")) {
        List<ProcessHandle> killed = target < 0 ? witnesses() : List.of();
        signal(name, target);
        assertThat(job.readLine()).isEqualTo("got " + name);
        Waits.await("a witness for the next signal").until(() -> !killed.containsAll(witnesses()));
      }
    }
    assertFinishesUnderTheLock(job, "signals");
  }

  private List<ProcessHandle> witnesses() {
    return wrapper
        .children()
        .filter(it -> it.info().command().orElse("").endsWith("/cat"))
        .toList();
  }

  @Test
  void ctrlCIsLeftToTheJob() throws Exception {
    String line =
        command(List.of("exec"), "terminal").stream()
            .map(word -> "'" + word + "'")
            .collect(Collectors.joining(" "));
    BufferedReader job = start(withDefaultSignals("script", "-qec", line, "/dev/null"));
    job.readLine();
    wrapper.getOutputStream().write(3);
    wrapper.getOutputStream().flush();
    assertThat(job.readLine()).endsWith("got INT");
    assertFinishesUnderTheLock(job, "terminal");
  }

  @Test
  void anIntWithoutATerminalEndsTheJob() throws Exception {
    String job = start(withDefaultSignals("setsid"), "interrupted").readLine();
    signal("INT", wrapper.pid());
    assertThat(wrapper.waitFor()).isEqualTo(128 + 2);
    assertThat(ClusterTest.runs(job)).isFalse();
  }

  @Test
  void theJobOfAStoppedWrapperEndsWithinTheTtlThatTheServiceAllows() throws Exception {
    String job = start(List.of(), "ceiling").readLine();
    signal("STOP", wrapper.pid());
    rival.lock("ceiling").acquire(TIMEOUT).close();
    assertThat(ClusterTest.runs(job)).isFalse();
  }

  private void assertFinishesUnderTheLock(BufferedReader job, String lock) throws Exception {
    assertThat(rival.lock(lock).tryAcquire()).isEmpty();
    Files.createFile(folder.resolve("finish"));
    assertThat(job.lines()).containsExactly("finished");
    assertThat(wrapper.waitFor()).isZero();
  }

  /** The build may run under nohup or in the background, where HUP or INT is ignored. */
  private static List<String> withDefaultSignals(String... command) {
    List<String> line = new ArrayList<>(List.of("env", "--default-signal", "SHELL=/bin/sh"));
    line.addAll(List.of(command));
    return line;
  }

  private static String endpoints() {
    return "--endpoints=" + peer.endpoint();
  }

  private List<String> command(List<String> before, String lock) {
    List<String> line = new ArrayList<>(before);
    line.addAll(CommandProcess.program());
    line.addAll(List.of("lock", endpoints()));
    line.addAll(List.of("--ttl=10m", lock, "sh", "-c", JOB, folder.resolve("finish").toString()));
    return line;
  }

  private BufferedReader start(List<String> before, String lock) throws IOException {
    return start(command(before, lock));
  }

  private BufferedReader start(List<String> line) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().put(JobSignals.SUSPEND_SIGNAL_VARIABLE, "26");
    wrapper = builder.start();
    return wrapper.inputReader(UTF_8);
  }
}
