package io.holdfast.cli;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.bench.Load;
import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import io.holdfast.server.Version;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Real peer processes, killed as crashes kill them. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
public class ClusterTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final double PAIRS_PER_SECOND = 200;

  @TempDir private static Path folder;
  private static LocalCluster cluster;

  @BeforeAll
  static void startThreePeers() throws Exception {
    cluster =
        new LocalCluster(
            ClusterPlan.onFreePorts("test", folder, 3), List.of("-XX:TieredStopAtLevel=1"));
    cluster.startAll();
    cluster.awaitReady(PATIENCE);
  }

  @AfterAll
  static void stopThem() {
    cluster.close();
  }

  @Test
  void killOfAnyPeerReachesNoCallerAndNoLockIsHeldTwice() throws Exception {
    Load load = new Load(plan(8, 8, "kill-one/"), clients(Duration.ofSeconds(20)));
    CompletableFuture<Load.Outcome> running = run(load);
    for (int peer = 1; peer <= 3; peer++) {
      awaitGrants(load, 3);
      cluster.peer(peer).orElseThrow().kill();
      awaitGrants(load, 3);
      cluster.start(peer).awaitReady(PATIENCE);
    }
    load.finish();
    Load.Outcome outcome = running.get(3, TimeUnit.MINUTES);
    assertThat(outcome.firstError()).isEmpty();
    assertThat(outcome.firstViolation()).isEmpty();
    assertThat(outcome.pairs()).isPositive();
  }

  @Test
  void killOfAllPeersLosesNoGrantNoTokenAndNoSession() throws Exception {
    try (HoldfastClient holder = clients(Duration.ofSeconds(60)).get()) {
      List<Lease> held = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        held.add(holder.lock("kept/" + i).acquire(PATIENCE));
      }
      Load load = new Load(plan(8, 4, "kill-all/"), clients(Duration.ofSeconds(60)));
      CompletableFuture<Load.Outcome> running = run(load);
      awaitGrants(load, 20);
      cluster.killAll();
      Map<String, Long> acknowledged = load.holds().newestTokens();
      cluster.startAll();
      cluster.awaitReady(PATIENCE);

      for (Lease lease : held) {
        assertThat(holder.check(lease.lock(), lease.token())).as(lease.lock()).isTrue();
        assertThat(lease.isValid()).as(lease.lock()).isTrue();
      }
      for (Map.Entry<String, Long> grant : acknowledged.entrySet()) {
        assertThat(holder.reads().lock(grant.getKey()).token())
            .as(grant.getKey())
            .isGreaterThanOrEqualTo(grant.getValue());
      }
      awaitGrants(load, 3);
      load.finish();
      Load.Outcome outcome = running.get(3, TimeUnit.MINUTES);
      assertThat(outcome.firstError()).isEmpty();
      assertThat(outcome.firstViolation()).isEmpty();
      held.forEach(Lease::release);
    }
  }

  @Test
  void lockCommandHandsConsecutiveTokensToTheCommandsItRuns() throws Exception {
    Path tokens = folder.resolve("tokens");
    for (int i = 0; i < 2; i++) {
      assertThat(run("lock", "jobs/twice", "--", "sh", "-c", append("$HOLDFAST_TOKEN", tokens)))
          .isEqualTo(0);
    }
    List<Long> seen = Files.readAllLines(tokens).stream().map(Long::valueOf).toList();
    assertThat(seen).hasSize(2);
    assertThat(seen.get(1)).isEqualTo(seen.get(0) + 1);
  }

  @Test
  void twoLockCommandsAtOnceRunOneAfterTheOther() throws Exception {
    Path journal = folder.resolve("journal");
    String job = append("in", journal) + "; " + append("out", journal);
    CompletableFuture<Integer> first = runAsync("lock", "jobs/once", "--", "sh", "-c", job);
    CompletableFuture<Integer> second = runAsync("lock", "jobs/once", "--", "sh", "-c", job);
    assertThat(first.get(60, TimeUnit.SECONDS)).isEqualTo(0);
    assertThat(second.get(60, TimeUnit.SECONDS)).isEqualTo(0);
    assertThat(Files.readAllLines(journal)).containsExactly("in", "out", "in", "out");
  }

  @Test
  void peersLogWhatTheyDo() throws Exception {
    assertThat(cluster.plan().peers())
        .allSatisfy(
            peer ->
                assertThat(Files.readString(peer.logFile()))
                    .contains(" peer-" + peer.id() + " ", "this peer is ready"));
  }

  @Test
  void lockCommandReturnsTheExitCodeOfItsCommand() {
    assertThat(run("lock", "jobs/exit", "--", "sh", "-c", "exit 7")).isEqualTo(7);
    assertThat(run("lock", "jobs/exit", "--", "no-such-program-anywhere"))
        .isEqualTo(ExitCodes.COMMAND_NOT_STARTED);
  }

  @Test
  void lockCommandPassesArgumentsOnAsTheyAre() throws Exception {
    Path body = Files.writeString(folder.resolve("body"), "a b");
    Path seen = folder.resolve("arguments");
    assertThat(
            run(
                "lock",
                "jobs/as-is",
                "--",
                "sh",
                "-c",
                append("$*", seen),
                "sh",
                "@" + body,
                "@@",
                "--",
                "-h"))
        .isZero();
    assertThat(seen).hasContent("@" + body + " @@ -- -h");
  }

  @Test
  void lockCommandGivesUpAfterItsWait() throws Exception {
    try (HoldfastClient other = clients(Duration.ofSeconds(10)).get()) {
      Lease held = other.lock("jobs/busy").acquire(PATIENCE);
      assertThat(run("lock", "jobs/busy", "--wait", "200ms", "--", "true"))
          .isEqualTo(ExitCodes.LOCK_NOT_GRANTED);
      held.release();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRevokedLockIsFreeWhenItsCommandHasEndedAndNotBefore(boolean endsSession) throws Exception {
    String lock = "jobs/revoked-" + endsSession;
    Path session = folder.resolve("session-" + endsSession);
    Path done = folder.resolve("done-" + endsSession);
    String job =
        "trap '' TERM; echo $HOLDFAST_SESSION >$0.new; mv $0.new $0; until [ -e $1 ]; do sleep 0.1; done";
    CompletableFuture<Integer> running =
        runAsync(
            "lock",
            lock,
            "--ttl=10m",
            "--grace=2m",
            "--",
            "sh",
            "-c",
            job,
            session.toString(),
            done.toString());
    await("the command starts").until(() -> Files.exists(session));

    StringWriter out = new StringWriter();
    String revoke =
        endsSession
            ? "end-sessions " + Files.readString(session).strip()
            : "force-release --yes " + lock;
    assertThat(run(out, revoke.split(" "))).isEqualTo(0);

    assertThat(out.toString()).contains("granted in at most 12 min", "--now");
    assertThat(run(out, "locks", lock)).isEqualTo(0);
    assertThat(out.toString()).contains("revoked from");
    Files.createFile(done);
    assertThat(running.get(60, TimeUnit.SECONDS)).isEqualTo(ExitCodes.LEASE_LOST);
    assertThat(run("lock", lock, "--wait=20s", "--", "true")).isEqualTo(0);
  }

  @Test
  void forcedReleaseOfAnAddedLockEndsTheCommandAndFreesBothLocksOnlyThen() throws Exception {
    Path session = folder.resolve("adding-session");
    Path terminated = folder.resolve("adding-terminated");
    Path done = folder.resolve("adding-done");
    String job =
        "trap ': >$1' TERM; echo $HOLDFAST_SESSION >$0.new; mv $0.new $0; until [ -e $2 ]; do sleep 0.1; done";
    CompletableFuture<Integer> running =
        runAsync(
            "lock",
            "jobs/adding",
            "--ttl=10m",
            "--grace=2m",
            "--",
            "sh",
            "-c",
            job,
            session.toString(),
            terminated.toString(),
            done.toString());
    try {
      await("the command starts").until(() -> Files.exists(session));
      String id = Files.readString(session).strip();
      assertThat(run("acquire", "jobs/added", "--session", id)).isEqualTo(0);

      assertThat(run("force-release", "--yes", "jobs/added")).isEqualTo(0);

      await("the command gets SIGTERM").until(() -> Files.exists(terminated));
      for (String lock : List.of("jobs/adding", "jobs/added")) {
        assertThat(run("lock", lock, "--wait=0s", "--", "true"))
            .isEqualTo(ExitCodes.LOCK_NOT_GRANTED);
      }
    } finally {
      Files.createFile(done);
    }
    assertThat(running.get(60, TimeUnit.SECONDS)).isEqualTo(ExitCodes.LEASE_LOST);
    for (String lock : List.of("jobs/adding", "jobs/added")) {
      assertThat(run("lock", lock, "--wait=20s", "--", "true")).isEqualTo(0);
    }
  }

  @Test
  void forcedReleaseEndsTheCommandThatRunsUnderTheLock() throws Exception {
    Path started = folder.resolve("started");
    CompletableFuture<Integer> running =
        runAsync("lock", "jobs/forced", "--", "sh", "-c", append("x", started) + "; sleep 120");
    await("the command starts").until(() -> Files.exists(started));
    assertThat(run("force-release", "jobs/forced", "--yes", "--reason", "stuck & gone"))
        .isEqualTo(0);
    await("the reason is in the audit trail")
        .until(
            () -> {
              StringBuilder logs = new StringBuilder();
              for (ClusterPlan.PeerPlan peer : cluster.plan().peers()) {
                logs.append(Files.readString(peer.logFile()));
              }
              return logs.toString().contains("stuck & gone");
            });
    assertThat(running.get(60, TimeUnit.SECONDS)).isEqualTo(ExitCodes.LEASE_LOST);
  }

  @ParameterizedTest
  @EnumSource
  @EnabledOnOs(OS.LINUX)
  void jobIsGoneBeforeTheLockOfItsSilentWrapperIsFree(Silencing signal) throws Exception {
    String lock = "jobs/" + signal;
    Path pids = folder.resolve("pids-" + signal);
    // A child in another group that ignores SIGTERM, and a command that drops its environment.
    String job =
        "(trap '' TERM; "
            + append("$(exec sh -c 'echo $PPID')", pids)
            + "; exec setsid sh -c 'sleep 300; sleep 300') & "
            + append("$$", pids)
            + "; exec env -i sleep 300";
    ProcessBuilder command = process("lock", "--ttl=4s", "--grace=3s", lock, "--", "sh", "-c", job);
    command.command().add(0, "setsid");
    Process wrapper = command.inheritIO().start();
    long target = signal.toGroup ? -wrapper.pid() : wrapper.pid();
    try (HoldfastClient other = clients(Duration.ofSeconds(20)).get()) {
      await("the command starts")
          .until(() -> Files.exists(pids) && Files.readAllLines(pids).size() >= 2);
      if (signal == Silencing.KILL_WITHIN_GRACE || signal == Silencing.STOP_WITHIN_GRACE) {
        signal("TERM", target);
        await("a process ends")
            .until(() -> !Files.readAllLines(pids).stream().allMatch(ClusterTest::runs));
      }
      signal(signal.sent, target);
      other.lock(lock).acquire(PATIENCE);
      assertThat(Files.readAllLines(pids)).noneMatch(ClusterTest::runs);
      signal("CONT", target);
      assertThat(wrapper.waitFor()).isEqualTo(signal.exitCode);
    } finally {
      wrapper.destroyForcibly();
    }
  }

  /** Interpreted, the wrapper is still busy with the start when the signal comes. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void wrapperThatIsEndedAsItsJobStartsWaitsForTheJobAndReleases() throws Exception {
    Path cleaned = folder.resolve("cleaned");
    String job = "trap 'touch \"$0\"; exit' TERM; kill $PPID; sleep 300 & wait";
    ProcessBuilder command =
        process("lock", "--ttl=1m", "jobs/early", "--", "sh", "-c", job, cleaned.toString());
    command.command().addAll(1, List.of("-Xint", "-Xshare:off"));

    assertThat(command.inheritIO().start().waitFor()).isEqualTo(Silencing.TERM.exitCode);

    assertThat(cleaned).exists();
    assertThat(run("acquire", "jobs/early", "--ttl=10s")).isZero();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void wrapperThatIsEndedInTheQueueLeavesItWithoutAWord() throws Exception {
    String lock = "jobs/queued";
    try (HoldfastClient other = clients(Duration.ofSeconds(20)).get()) {
      other.lock(lock).acquire(PATIENCE);
      Process wrapper = process("lock", "--ttl=1m", lock, "--", "true").start();
      while (other.reads().lock(lock).waiters().isEmpty()) {
        assertThat(wrapper.isAlive()).isTrue();
      }

      signal("TERM", wrapper.pid());

      assertThat(wrapper.waitFor()).isEqualTo(Silencing.TERM.exitCode);
      assertThat(other.reads().lock(lock).waiters()).isEmpty();
      assertThat(wrapper.errorReader().lines()).noneMatch(line -> line.contains("holdfast"));
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void whatACommandLeavesInTheBackgroundEndsWithItUnlessItDroppedTheMarks() throws Exception {
    Path left = folder.resolve("left");
    Path daemon = folder.resolve("daemon");
    String job =
        "sleep 300 & "
            + append("$!", left)
            + "; prlimit --locks=unlimited env -u HOLDFAST_JOB sh -c \"$0\"";
    String start = "sleep 300 >/dev/null 2>&1 & " + append("$!", daemon);
    assertThat(run("lock", "jobs/left", "--children-wait=0s", "--", "sh", "-c", job, start))
        .isZero();
    assertThat(runs(Files.readString(left).strip())).isFalse();
    String stays = Files.readString(daemon).strip();
    assertThat(runs(stays)).isTrue();
    signal("KILL", Long.parseLong(stays));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void interruptedBenchPrintsWhatItMeasured() throws Exception {
    ProcessBuilder command = process("bench", "--seconds=300", "--warm-up=100ms", "--json");
    // Java leaves a signal alone that is ignored from the start, as for a build in the background.
    command.command().addAll(0, List.of("env", "--default-signal=INT"));
    Process bench = command.start();
    try (BufferedReader progress = bench.errorReader()) {
      while (!progress.readLine().endsWith("pairs/s")) {
        // Its first second is not over.
      }
      signal("INT", bench.pid());

      assertThat(bench.inputReader().readLine()).contains("\"pairsPerSecond\"");
      assertThat(bench.waitFor()).isZero();
    }
  }

  private enum Silencing {
    TERM("TERM", false, 128 + 15),
    KILL("KILL", false, 128 + 9),
    KILL_WITHIN_GRACE("KILL", false, 128 + 9),
    KILL_GROUP("KILL", true, 128 + 9),
    STOP("STOP", false, ExitCodes.LEASE_LOST),
    STOP_WITHIN_GRACE("STOP", false, 128 + 15),
    STOP_GROUP("STOP", true, ExitCodes.LEASE_LOST);

    private final String sent;
    private final boolean toGroup;
    private final int exitCode;

    Silencing(String sent, boolean toGroup, int exitCode) {
      this.sent = sent;
      this.toGroup = toGroup;
      this.exitCode = exitCode;
    }
  }

  public static void signal(String name, long target) throws Exception {
    new ProcessBuilder("sh", "-c", "kill -s " + name + " -- " + target).start().waitFor();
  }

  /** A command in a process of its own. */
  private static ProcessBuilder process(String command, String... arguments) {
    List<String> line = CommandProcess.program();
    line.add(command);
    line.add("--endpoints=" + String.join(",", cluster.plan().clientAddresses()));
    line.addAll(List.of(arguments));
    return new ProcessBuilder(line);
  }

  /** A process that has ended may still be listed, until its parent asks for its exit code. */
  public static boolean runs(String pid) {
    try {
      String stat = Files.readString(Path.of("/proc", pid, "stat"));
      return stat.charAt(stat.lastIndexOf(')') + 2) != 'Z';
    } catch (IOException gone) {
      return false;
    }
  }

  @Test
  void acquireRenewAndReleaseWorkByHand() {
    StringWriter out = new StringWriter();
    assertThat(run(out, "acquire", "orders/42", "--ttl", "30s", "--json")).isEqualTo(0);
    String session = number(out.toString(), "session");
    String token = number(out.toString(), "token");
    assertThat(run("acquire", "orders/42", "--ttl=10s")).isEqualTo(ExitCodes.REFUSED);
    assertThat(run("renew", "--session", session)).isEqualTo(0);
    assertThat(run("release", "orders/42", "--session", session, "--token", "999"))
        .isEqualTo(ExitCodes.REFUSED);
    assertThat(
            run("release", "orders/42", "--session", session, "--token", token, "--close-session"))
        .isEqualTo(0);
    assertThat(run("renew", "--session", session)).isEqualTo(ExitCodes.REFUSED);
  }

  @Test
  void acquireSaysHowToReleaseTheLock() {
    StringWriter said = new StringWriter();
    assertThat(run(said, "acquire", "orders/43", "--ttl", "30s", "--wait", "5s")).isEqualTo(0);
    String command = said.toString().split("release it with: holdfast ")[1].strip();
    assertThat(Main.commandLine().execute(command.split(" "))).isEqualTo(0);
  }

  @Test
  void statusOfAnyOnePeerShowsEveryMember() {
    for (String address : cluster.plan().clientAddresses()) {
      StringWriter status = new StringWriter();
      CommandLine commandLine = Main.commandLine().setOut(new PrintWriter(status, true));
      assertThat(commandLine.execute("status", "--endpoints=" + address)).isEqualTo(0);
      assertThat(status.toString())
          .containsPattern("peer-1 .* ready\n")
          .containsPattern("peer-2 .* ready\n")
          .containsPattern("peer-3 .* ready\n")
          .contains("leader: peer-")
          .containsPattern(
              "build of peer-3: +version \\S+ +commit " + Version.commit().substring(0, 7))
          .doesNotContain("?");
    }
  }

  @Test
  void listsNameWhatIsHeld() throws Exception {
    try (HoldfastClient client = clients(Duration.ofSeconds(10)).get()) {
      Lease lease = client.lock("listed/a").acquire(PATIENCE);
      CompletableFuture<Lease> waiting = client.lock("listed/a").owner("import").acquireAsync();
      Queues.await(client, "listed/a", 1);
      StringWriter locks = new StringWriter();
      assertThat(run(locks, "locks")).isEqualTo(0);
      assertThat(locks.toString()).containsPattern("listed/a +lock +1 +1 +1");
      StringWriter users = new StringWriter();
      assertThat(run(users, "locks", "listed/")).isEqualTo(0);
      assertThat(users.toString())
          .containsPattern("held by +\\d+ s +1 +" + lease.session() + " +" + lease.owner())
          .containsPattern("wanted by +\\d+ s +- +" + lease.session() + " +import +pid ");
      waiting.cancel(false);
      StringWriter sessions = new StringWriter();
      assertThat(run(sessions, "sessions", "--json")).isEqualTo(0);
      assertThat(sessions.toString()).contains("\"session\":" + lease.session());
      lease.release();
    }
  }

  @Test
  void commandsSayThatALockIsCached() throws Exception {
    try (HoldfastClient client = clients(Duration.ofSeconds(10)).get();
        Lease lease = client.lock("reused/a").cached().acquire(PATIENCE)) {
      StringWriter out = new StringWriter();
      assertThat(run(out, "locks")).isEqualTo(0);
      assertThat(run(out, "locks", "reused/")).isEqualTo(0);
      assertThat(run(out, "acquire", "reused/a", "--ttl=10s")).isEqualTo(ExitCodes.REFUSED);
      assertThat(out.toString())
          .containsPattern("reused/a +lock\\(cached\\) +1 +1 +0")
          .containsPattern("cached by +\\d+ s +1 +" + lease.session())
          .contains("cached by session " + lease.session());
    }
  }

  @Test
  void locksAcquiredTogetherAreHeldTogetherAndInNoOrderDeadlock() throws Exception {
    try (HoldfastClient one = clients(Duration.ofSeconds(20)).get();
        HoldfastClient two = clients(Duration.ofSeconds(20)).get()) {
      LeaseGroup first = one.acquireAll("all/a", "all/b", "all/c");
      CompletableFuture<LeaseGroup> second = two.acquireAllAsync("all/c", "all/b");
      assertThat(two.locks("all/b", "all/d").tryAcquire(Duration.ZERO)).isEmpty();
      assertThat(two.check("all/d", 1)).as("nothing is held of it").isFalse();
      assertThat(second).isNotDone();
      first.release();
      assertThat(second.get(60, TimeUnit.SECONDS).lease("all/b").token())
          .isEqualTo(first.lease("all/b").token() + 1);
      second.join().close();
      CompletableFuture<?>[] both = new CompletableFuture<?>[40];
      for (int i = 0; i < both.length; i++) {
        HoldfastClient client = i % 2 == 0 ? one : two;
        both[i] =
            (i % 2 == 0
                    ? client.acquireAllAsync("all/a", "all/b")
                    : client.acquireAllAsync("all/b", "all/a"))
                .thenCompose(LeaseGroup::releaseAsync);
      }
      CompletableFuture.allOf(both).get(60, TimeUnit.SECONDS);
    }
  }

  @Test
  void watchPrintsWhatHappensToALock() throws Exception {
    StringWriter events = new StringWriter();
    CompletableFuture<Integer> watching =
        CompletableFuture.supplyAsync(() -> run(events, "watch", "watched/", "--count", "2"));
    try (HoldfastClient client = clients(Duration.ofSeconds(10)).get()) {
      long deadline = System.nanoTime() + PATIENCE.toNanos();
      while (!watching.isDone()) {
        client.lock("watched/a").acquire(PATIENCE).release();
        assertThat(System.nanoTime()).isLessThan(deadline);
      }
    }
    assertThat(watching.get()).isEqualTo(0);
    assertThat(events.toString()).contains("watched/a");
  }

  /** Leaves processor time to the peers that start meanwhile. */
  private static Load.Plan plan(int callers, int locks, String prefix) {
    return new Load.Plan(
        callers,
        4,
        locks,
        prefix,
        Duration.ofMillis(100),
        Duration.ofMinutes(4),
        OptionalDouble.of(PAIRS_PER_SECOND),
        0);
  }

  private static Supplier<HoldfastClient> clients(Duration ttl) {
    return () ->
        HoldfastClient.builder()
            .endpoints(cluster.plan().clientAddresses().toArray(new String[0]))
            .sessionTtl(ttl)
            .requestTimeout(PATIENCE)
            .listener(new ClientListener() {})
            .build();
  }

  private static CompletableFuture<Load.Outcome> run(Load load) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return load.run(rate -> {});
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
        },
        task -> new Thread(task, "load").start());
  }

  /** Waits until every lock of the load has been granted so many times more. */
  private static void awaitGrants(Load load, long more) {
    Map<String, Long> first =
        await("a grant").until(() -> load.holds().newestTokens(), tokens -> !tokens.isEmpty());
    first.forEach(
        (lock, token) ->
            await(more + " grants of " + lock)
                .until(() -> load.holds().newestTokens().getOrDefault(lock, 0L) >= token + more));
  }

  private static String append(String text, Path file) {
    return "echo " + text + " >> '" + file + "'";
  }

  private static String number(String json, String field) {
    return json.replaceAll("(?s).*\"" + field + "\":(\\d+).*", "$1");
  }

  private static CompletableFuture<Integer> runAsync(String... arguments) {
    return CompletableFuture.supplyAsync(
        () -> run(arguments), task -> new Thread(task, "command").start());
  }

  @Test
  void invisibleCharactersAreEscapedInTextAndJson() throws Exception {
    String name = "masked/a\u202Eb\u2028c";
    assertThat(run("acquire", name, "--ttl=10s")).isEqualTo(0);
    for (String line :
        List.of("locks", "locks masked/", "top masked/ --once", "locks masked/ --json")) {
      StringWriter out = new StringWriter();
      assertThat(run(out, line.split(" "))).isEqualTo(0);
      assertThat(out.toString())
          .as(line)
          .contains("masked/a\\u202eb\\u2028c")
          .doesNotContain("\u202E", "\u2028");
    }
  }

  private static int run(String... arguments) {
    return run(new StringWriter(), arguments);
  }

  private static int run(StringWriter out, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add(1, "--endpoints=" + String.join(",", cluster.plan().clientAddresses()));
    CommandLine commandLine = Main.commandLine();
    commandLine.setOut(new PrintWriter(out, true));
    return commandLine.execute(all.toArray(new String[0]));
  }
}
