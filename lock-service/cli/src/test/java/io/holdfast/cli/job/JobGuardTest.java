package io.holdfast.cli.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.ClusterTest;
import io.holdfast.cli.text.Durations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lease and grace are longer than a test may take, so nothing here ends because time passes. */
@EnabledOnOs(OS.LINUX)
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class JobGuardTest {
  private static final Duration LONG = Duration.ofMinutes(4);
  private static final String CHILD = " sh -c 'echo $$; exec sleep 300'";
  private static final int BY_SIGTERM = 143;
  private static final int BY_SIGKILL = 137;

  private JobGuard guard;
  private Process command;

  @BeforeEach
  void startGuard() throws IOException {
    guard =
        new JobGuard(
            new Job.Terms(new JobDeadlines(LONG, Duration.ZERO, () -> LONG), Durations.FOREVER));
  }

  @AfterEach
  void killWhatIsLeft() {
    guard.tell("until 0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "perl -e '$0 = q(worker); $| = 1; print qq($$\\n); sleep 300'",
        "env -i" + CHILD,
        "prlimit --locks=unlimited" + CHILD,
        "prlimit --locks=${HOLDFAST_JOB%?????????}123456789 env -i" + CHILD // of an inner job
      })
  void anOrphanThatLostOneMarkIsEnded(String child) throws Exception {
    String orphan = firstLineOf("(setsid " + child + " &); exec sleep 300");

    guard.endAfter(Duration.ZERO);

    assertThat(ClusterTest.runs(orphan)).isFalse();
  }

  /**
   * The orphan has only its variable, and replaces itself for 0.1 s, which a single look misses.
   */
  @ParameterizedTest
  @ValueSource(strings = {"%s &", "exec %s"})
  void anOrphanThatForksOrExecsDuringALookIsEnded(String replace, @TempDir Path folder)
      throws Exception {
    String held = folder.resolve("held").toString();
    String hop =
        "read -r now _ </proc/uptime; now=${now%.*}${now#*.}; end=${1:-$((now + 10))};"
            + " [ $now -lt $end ] || exec sleep 300; "
            + replace.formatted("sh -c \"$0\" \"$0\" $end");
    firstLineOf(
        "exec 9>%s; flock 9; hop='%s'; prlimit --locks=unlimited sh -c \"$hop\" \"$hop\" & echo"
            .formatted(held, hop));
    command.waitFor();

    guard.endAfter(Duration.ZERO);

    assertThat(new ProcessBuilder("flock", "-n", held, "true").start().waitFor()).isZero();
  }

  /** As under {@code su -}. The wrapper is killed in the grace, when the parents are gone. */
  @Test
  void aDescendantWithoutMarksIsEndedAlsoAfterItsParents() throws Exception {
    String login = "prlimit --locks=unlimited env -i sh -c '(trap \"\" TERM; exec \"$@\"); :' sh";
    String descendant = firstLineOf(login + CHILD + "; :");
    guard.tell("end");
    assertThat(command.waitFor()).isEqualTo(BY_SIGTERM);
    assertThat(ClusterTest.runs(descendant)).isTrue();

    guard.tell("until 0\ngone");
    guard.endAfter(Duration.ZERO);

    assertThat(ClusterTest.runs(descendant)).isFalse();
  }

  @Test
  void aProcessThatOnlyMentionsTheJobIsLeftAlone() throws Exception {
    ProcessBuilder other = new ProcessBuilder("sleep", "300");
    other.environment().put("NOTE", firstLineOf("echo $HOLDFAST_JOB"));
    Process bystander = other.start();

    guard.endAfter(Duration.ZERO);

    assertThat(bystander.destroyForcibly().waitFor()).isEqualTo(BY_SIGKILL);
  }

  @Test
  void aScriptMayRunProgramsToCleanUp() throws Exception {
    firstLineOf("trap 'sleep 1 && exit 7' TERM;" + CHILD + " & wait");

    guard.endAfter(Duration.ZERO);

    assertThat(command.waitFor()).isEqualTo(7);
  }

  @Test
  void theGraceOfAJobWhoseWrapperIsGoneEndsWithTheLease() throws Exception {
    firstLineOf("trap '' TERM; exec" + CHILD);

    guard.tell("until 0\ngone");

    assertThat(command.waitFor()).isEqualTo(BY_SIGKILL);
  }

  @Test
  void aGuardThatIsKilledIsReplaced() throws Exception {
    String job = firstLineOf("echo $HOLDFAST_JOB; exec sleep 300");
    Future<Integer> watching = watch();
    ProcessHandle killed = awaitGuardOf(job);
    killed.destroyForcibly();
    killed.onExit().join();
    assertThat(awaitGuardOf(job)).isNotEqualTo(killed);

    guard.tell("gone");

    assertThat(watching.get()).isEqualTo(BY_SIGTERM);
  }

  @Test
  void aGuardThatIsStoppedIsContinued() throws Exception {
    stop(awaitGuardOf(firstLineOf("echo $HOLDFAST_JOB; exec sleep 300")));
    Future<Integer> watching = watch();

    guard.tell("gone");

    assertThat(watching.get()).isEqualTo(BY_SIGTERM);
  }

  @Test
  void aJobEndsAlthoughTheChildrenOfItsGuardAreStoppedInTheGrace() throws Exception {
    ProcessHandle script =
        awaitGuardOf(
            firstLineOf(
                "trap 'echo told; read _; exit 7' TERM; echo $HOLDFAST_JOB; sleep 300 & wait"));
    guard.tell("end");
    assertThat(command.inputReader(UTF_8).readLine()).isEqualTo("told");
    for (ProcessHandle child : script.children().toList()) {
      stop(child);
    }
    command.getOutputStream().close();

    guard.endAfter(Duration.ZERO);

    assertThat(command.waitFor()).isEqualTo(7);
  }

  private Future<Integer> watch() {
    FutureTask<Integer> watching =
        new FutureTask<>(
            () -> {
              guard.prolongWhile(command);
              return command.waitFor();
            });
    new Thread(watching).start();
    return watching;
  }

  private static void stop(ProcessHandle process) throws IOException, InterruptedException {
    assertThat(new ProcessBuilder("sh", "-c", "kill -STOP " + process.pid()).start().waitFor())
        .isZero();
  }

  private String firstLineOf(String script) throws IOException {
    command = guard.start(new ProcessBuilder("sh", "-c", script));
    return command.inputReader(UTF_8).readLine();
  }

  private static ProcessHandle awaitGuardOf(String job) {
    Optional<ProcessHandle> found = Optional.empty();
    while (found.isEmpty() && !Thread.interrupted()) {
      found = ProcessHandle.current().children().filter(it -> mentions(it, job)).findAny();
    }
    return found.orElseThrow();
  }

  private static boolean mentions(ProcessHandle process, String text) {
    try {
      return Files.readString(Path.of("/proc/" + process.pid() + "/cmdline")).contains(text);
    } catch (IOException gone) {
      return false;
    }
  }
}
