package io.holdfast.cli;

import static io.holdfast.fixtures.Waits.TIMEOUT;
import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Holder;
import io.holdfast.api.LockMode;
import io.holdfast.api.Reply;
import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Problem;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What commands say while they wait, and leave when they give up. No session expires here. */
@EnabledOnOs(OS.LINUX)
@Timeout(180)
@Tag("slow")
class GivingUpTest {
  private static final Duration TTL = Duration.ofHours(1);
  private static final String ACQUIRE = "acquire --ttl=1h --wait=1h";
  private static final String ADVICE = "\nTo clean up, run: holdfast ";

  @TempDir private static Path data;
  private static LocalCluster cluster;
  private static AdminClient admin;

  private final String lock = "it's " + UUID.randomUUID();
  private final List<CommandProcess> started = new ArrayList<>();

  @TempDir private Path folder;
  private long holder;
  private long given;

  @BeforeAll
  static void startAPeer() throws Exception {
    cluster =
        new LocalCluster(
            ClusterPlan.onFreePorts("test", data, 1), List.of("-XX:TieredStopAtLevel=1"));
    cluster.startAll();
    cluster.awaitReady(TIMEOUT);
    admin = AdminClient.plain(cluster.plan().clientAddresses(), TIMEOUT);
  }

  @AfterAll
  static void stopIt() {
    cluster.close();
  }

  @BeforeEach
  void takeTheLock() throws InterruptedException {
    holder = admin.openSession(TTL, "the first pipeline").session();
    given = admin.openSession(TTL, "a script").session();
    admin.acquire(request(lock, holder, 0));
    admin.acquire(request(lock + "/other", given, 0));
  }

  @AfterEach
  void endTheCommands() {
    started.forEach(CommandProcess::close);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TERM", "INT", "HUP"})
  void aSignalledAcquireClosesItsSessionWithoutAWord(String signal) throws Exception {
    CommandProcess command = waiting(ACQUIRE);
    long session = state().waiters().get(0).session();

    command.signal(signal);

    assertThat(command.awaitExit()).isGreaterThan(128);
    assertThat(command.output()).isEmpty();
    assertThatThrownBy(() -> admin.keepAlive(session)).hasMessageContaining("session-expired");
  }

  @Test
  void inAGivenSessionOnlyItsOwnRequestEnds() throws Exception {
    CommandProcess other = waiting(ACQUIRE + " --owner=other --session=" + given);
    CommandProcess command = waiting(ACQUIRE + " --session=" + given);

    command.signal("TERM");

    command.awaitExit();
    assertThat(command.output()).isEmpty();
    assertThat(state().waiters()).singleElement().matches(it -> it.owner().equals("other"));
    admin.closeSession(holder);
    assertThat(other.awaitExit()).isZero();
    assertThat(holdersOf(lock + "/other")).containsExactly(given);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGrantThatCannotBePrintedIsReleased(boolean inGivenSession) throws Exception {
    admin.closeSession(holder);

    Process command =
        CommandProcess.builder(line(ACQUIRE + (inGivenSession ? " --session=" + given : "")))
            .redirectOutput(new File("/dev/full"))
            .start();

    assertThat(command.getErrorStream()).asString(StandardCharsets.UTF_8).contains("is given up");
    assertThat(command.waitFor()).isEqualTo(ExitCodes.REFUSED);
    assertThat(holdersOf(lock)).isEmpty();
    assertThat(holdersOf(lock + "/other")).containsExactly(given);
  }

  @Test
  void aWithdrawalThatOvertakesItsAcquireWinsAndMayBeRepeated() throws Exception {
    AdminClient.Acquire late = request(lock, given, -1);

    admin.withdraw(lock, given, "main", late.requestId());
    admin.withdraw(lock, given, "main", late.requestId());

    assertThatThrownBy(() -> admin.acquire(late)).isInstanceOf(Problem.class);
    assertThat(state().waiting()).isZero();
  }

  @Test
  void commandsThatGiveUpInAnOutageSayHowToCleanUp() throws Exception {
    List<CommandProcess> signalled =
        List.of(
            waiting(ACQUIRE),
            waiting(ACQUIRE + " --session=" + given),
            waiting("lock --ttl=1h", "true"));
    List<CommandProcess> timedOut =
        List.of(
            waiting("acquire --ttl=1h --wait=15s --timeout=3s"),
            waiting("acquire --wait=15s --timeout=3s --session=" + given));
    long peer = cluster.alive().get(0).pid();
    ClusterTest.signal("STOP", peer);
    try {
      for (CommandProcess command : signalled) {
        command.signal("TERM");
      }
      for (CommandProcess command : signalled) {
        assertThat(command.awaitExit()).isEqualTo(143);
      }
      for (CommandProcess command : timedOut) {
        assertThat(command.awaitExit()).isEqualTo(ExitCodes.OUTCOME_UNKNOWN);
      }
    } finally {
      // A resumed peer would still read the withdrawals from its sockets.
      cluster.killAll();
      cluster.startAll();
      cluster.awaitReady(TIMEOUT);
    }
    admin.closeSession(holder);
    assertThat(holdersOf(lock)).hasSize(1);

    for (CommandProcess command : started) {
      assertThat(command.output()).containsOnlyOnce(ADVICE);
      assertThat(
              runInAShell(command.output().split(ADVICE, -1)[1].lines().findFirst().orElseThrow()))
          .isZero();
    }

    assertThat(state().waiting()).isZero();
    assertThat(holdersOf(lock)).isEmpty();
    assertThat(holdersOf(lock + "/other")).containsExactly(given);
  }

  @Test
  void aWaitNamesTheHolderButCronGetsNoMail() throws Exception {
    Map<String, String> nested = Map.of("HOLDFAST_SESSION", Long.toString(holder));
    Map<String, String> inAnotherJob = Map.of("HOLDFAST_SESSION", Long.toString(given));
    Map<String, String> terminal = Map.of("JAVA_TOOL_OPTIONS", "-Dholdfast.terminal=true");
    List<CommandProcess> silent =
        List.of(waiting("lock", "true"), waiting(ACQUIRE), waiting(inAnotherJob, "lock", "true"));
    List<CommandProcess> enclosed =
        List.of(
            waiting(nested, "lock", "true"),
            waiting(nested, "once --every=1h --wait=1h", "true"),
            waiting(nested, ACQUIRE + " --session=" + holder));
    List<CommandProcess> asked =
        List.of(waiting("lock --show-holder", "true"), waiting(terminal, ACQUIRE));

    String notice =
        "holdfast: waiting for %s, held by session %d (the first pipeline), owner main, token 1"
            .formatted(lock, holder);
    enclosed.forEach(it -> it.awaitOutput(notice + ", which encloses this command\n"));
    asked.forEach(it -> it.awaitOutput(notice + "\n"));
    for (CommandProcess command : silent) {
      assertThat(command.output()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"--ttl=forever", "--timeout=forever --ttl=10s"})
  void anImpossibleTimeIsExplained(String option) throws Exception {
    RunningCommand command = new RunningCommand(line("acquire " + option));

    assertThat(command.awaitExit()).isEqualTo(ExitCodes.USAGE);
    assertThat(command.output()).contains(option.substring(0, option.indexOf('=')));
  }

  private static AdminClient.Acquire request(String lock, long session, long waitMillis) {
    return new AdminClient.Acquire(
        lock, session, UUID.randomUUID(), "main", waitMillis, LockMode.EXCLUSIVE, 0);
  }

  private List<String> line(String commandAndOptions, String... job) {
    List<String> line = new ArrayList<>(List.of(commandAndOptions.split(" ")));
    line.addAll(List.of("-e", cluster.plan().clientAddresses().get(0), lock));
    line.addAll(List.of(job));
    return line;
  }

  private CommandProcess waiting(String commandAndOptions, String... job) throws Exception {
    return waiting(Map.of(), commandAndOptions, job);
  }

  private CommandProcess waiting(
      Map<String, String> variables, String commandAndOptions, String... job) throws Exception {
    CommandProcess command = new CommandProcess(folder, variables, line(commandAndOptions, job));
    started.add(command);
    await("its place in the queue").until(() -> state().waiting() == started.size());
    return command;
  }

  /** The shell splits the words, and the command runs in this process. */
  private static int runInAShell(String arguments) throws IOException {
    Process shell = new ProcessBuilder("sh", "-c", "printf '%s\\n' " + arguments).start();
    return Main.commandLine().execute(shell.inputReader().lines().toArray(String[]::new));
  }

  private Reply.LockState state() throws InterruptedException {
    return admin.lock(lock).reply();
  }

  private static List<Long> holdersOf(String name) throws InterruptedException {
    return admin.lock(name).reply().holders().stream().map(Holder::session).toList();
  }
}
