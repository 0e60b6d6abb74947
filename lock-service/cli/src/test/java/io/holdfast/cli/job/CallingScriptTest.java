package io.holdfast.cli.job;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.ClusterTest;
import io.holdfast.cli.CommandProcess;
import io.holdfast.client.Lease;
import io.holdfast.client.LockInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A bash script at a terminal goes on after Ctrl-C unless its command has died of SIGINT. */
@EnabledOnOs(OS.LINUX)
@Timeout(120)
@Tag("slow")
@SuppressWarnings("NullAway.Init") // JUnit sets the fields
class CallingScriptTest {
  private static final int CTRL_C = 3;
  private static final String NEXT_STEP = "next step after";

  /** The wrapper has finished the start of the job when it prints this. */
  private static final String READY = "sleep 0.3; echo ready $PPID; ";

  @TempDir private static Path data;
  private static OnePeer peer;

  private final String lock = UUID.randomUUID().toString();

  @TempDir private Path folder;
  private Process terminal;

  @BeforeAll
  static void startAPeer() throws Exception {
    peer = OnePeer.start(data);
  }

  @AfterAll
  static void stopIt() {
    peer.close();
  }

  @AfterEach
  void closeTheTerminal() {
    terminal.descendants().forEach(ProcessHandle::destroyForcibly);
    terminal.destroyForcibly();
  }

  @ParameterizedTest
  @CsvSource({
    "lock,                               exec sleep 600",
    "once --every=1h --retry-delay=1s,   exec sleep 600",
    "lock --grace=1h,                    sleep 600 & wait"
  })
  void ctrlCThatEndsTheJobEndsTheScript(String command, String job) throws Exception {
    start(command, READY + job);
    await("the job").until(() -> screen().contains("ready"));

    typeCtrlC();

    assertThat(finalScreen()).doesNotContain(NEXT_STEP);
    assertThat(peer.rival().reads().lock(lock).holders())
        .allMatch(LockInfo.Holder::kept); // for --retry-delay
  }

  @Test
  void ctrlCEndsTheWaitForChildren() throws Exception {
    start(
        "lock --grace=1h",
        "(while [ -e /proc/$$ ]; do :; done; sleep 2; " + READY + "sleep 600) &");
    await("the child").until(() -> screen().contains("ready"));

    typeCtrlC();

    assertThat(finalScreen()).doesNotContain(NEXT_STEP);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aJobThatHandlesCtrlCDecidesTheExitCode(int exitCode) throws Exception {
    start("lock", "trap 'exit " + exitCode + "' INT; " + READY + "while :; do sleep 0.05; done");
    await("the job").until(() -> screen().contains("ready"));

    typeCtrlC();

    assertThat(finalScreen()).contains(NEXT_STEP + " " + exitCode);
  }

  @Test
  void exitCode130WithoutCtrlCIsPassedOn() throws Exception {
    start("lock", "exit 130");
    assertThat(finalScreen()).contains(NEXT_STEP + " 130");
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock", "once --every=1h", "acquire --wait=1h"})
  void ctrlCInTheQueueEndsTheScript(String command) throws Exception {
    Lease held = peer.rival().lock(lock).acquire();
    start(command, "true");
    await("a waiter").until(() -> !peer.rival().reads().lock(lock).waiters().isEmpty());

    typeCtrlC();

    assertThat(finalScreen()).doesNotContain(NEXT_STEP);
    assertThat(peer.rival().reads().lock(lock).waiters()).isEmpty();
    held.release();
  }

  /** Bash says "Terminated" only of a death by the signal, and not of exit code 143. */
  @Test
  void theWrapperDiesOfSigtermAfterItsJobHasStoppedCleanly() throws Exception {
    start("lock", "trap 'exit 0' TERM; " + READY + "while :; do sleep 0.05; done 2>/dev/null");
    await("the job").until(() -> screen().contains("\n"));

    ClusterTest.signal("TERM", Long.parseLong(screen().replace("ready", "").strip()));

    assertThat(finalScreen()).contains("Terminated", NEXT_STEP + " 143");
    assertThat(peer.rival().lock(lock).tryAcquire()).isPresent();
  }

  private void start(String command, String job) throws IOException {
    String line =
        "'%s' %s --ttl=1h -e %s %s %s; echo %s $?"
            .formatted(
                String.join("' '", CommandProcess.program()),
                command,
                peer.endpoint(),
                lock,
                command.startsWith("acquire") ? "" : "-- sh -c \"$JOB\"",
                NEXT_STEP);
    // The build may run in the background, where INT is ignored.
    ProcessBuilder builder =
        new ProcessBuilder(
            "env",
            "--default-signal",
            "SHELL=/bin/bash",
            "LC_ALL=C",
            "script",
            "-qc",
            line,
            "/dev/null");
    builder.environment().put("JOB", job);
    terminal = builder.redirectOutput(folder.resolve("screen").toFile()).start();
  }

  private void typeCtrlC() throws IOException {
    terminal.getOutputStream().write(CTRL_C);
    terminal.getOutputStream().flush();
  }

  private String screen() throws IOException {
    return Files.readString(folder.resolve("screen"));
  }

  private String finalScreen() throws Exception {
    terminal.waitFor();
    return screen();
  }
}
