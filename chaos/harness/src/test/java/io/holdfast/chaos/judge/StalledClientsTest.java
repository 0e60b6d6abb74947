package io.holdfast.chaos.judge;

import static io.holdfast.chaos.judge.VirtualService.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.judge.KeyLocks.Bug;
import io.holdfast.chaos.report.RunFact;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.WorkloadContext;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import io.holdfast.chaos.workload.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The real workloads and their reports, for lock libraries without tokens. */
class StalledClientsTest extends WrittenRun {
  private static final long SEEDS = Long.getLong("holdfast.stalls.seeds", 2);
  private static final long MILLISECOND = SECOND / 1_000;

  private VirtualService service = new VirtualService(1);
  private Set<Capability> capabilities = Set.of(Capability.LEASES, Capability.CLIENT_FAULTS);
  private Load load = Load.DEFAULT;

  @ParameterizedTest
  @CsvSource({
    "SPLIT_ACQUIRE, races, in-acquire, stalled after 1 round trip of its acquire",
    "SPLIT_TAKEOVER, former-holders, in-takeover, of its acquire of the expired lock",
    "SPLIT_RENEWAL, former-holders, in-hold, of its traffic as the holder",
    "SPLIT_RELEASE, former-holders, in-release, stalled after 1 round trip of its release",
    "RELEASE_BY_OWN_CLOCK, former-holders, in-release, stalled before the first request",
    "BLIND_RELEASE, former-holders, [01], called release after it had lost the lock",
    "RENEWAL_RETAKES, former-holders, [01], claimed its hold again"
  })
  void sceneFindsItsBugAndTheReportNamesTheCause(Bug bug, String name, String lock, String cause)
      throws IOException {
    for (long seed = 0; seed < SEEDS; seed++) {
      use(bug, seed, MILLISECOND);
      play(name, 20);
      keepOnly("paused." + lock);

      assertThat(judged().reasons()).first().asString().contains("is invalid", cause);
      for (String page : List.of("report.html", "judged/" + name + ".html")) {
        assertThat(Files.readString(root.resolve(page)))
            .contains("Also on this lock", cause)
            .doesNotContain("token ", "Tokens", "s keepAlive");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"races, 1", "former-holders, 1", "races, 300", "former-holders, 300"})
  void correctLibraryIsValidAtAnySpeed(String name, long latencyMillis) throws IOException {
    for (long seed = 0; seed < SEEDS; seed++) {
      use(Bug.NONE, seed, latencyMillis * MILLISECOND);
      play(name, 20);

      assertThat(judged().reasons()).isEmpty();
      assertThat(text.toString()).contains("stalled after 1 round trip");
    }
  }

  @ParameterizedTest
  @CsvSource({"NONE, valid", "SPLIT_ACQUIRE, invalid"})
  void withoutLeasesNoHoldOutlastsTheTtl(Bug bug, String verdict) throws IOException {
    capabilities = Set.of(Capability.CLIENT_FAULTS);
    load = new Load(load.clients(), load.rate(), Duration.ofSeconds(1), load.requestTimeout());
    use(bug, 1, 10 * MILLISECOND);
    play("races", 20);
    keepOnly("paused.in-acquire");

    assertThat(judged().conclusion()).isEqualTo(verdict);
  }

  @Test
  void playedScenesAreNotListedAndAClaimIsNoRenewal() throws IOException {
    use(Bug.NONE, 1, MILLISECOND);
    play("former-holders", 20);

    assertThat(judged().notTested()).isEmpty();
    assertThat(root.resolve("judged/former-holders.html"))
        .content()
        .contains("client still relied on the lock");
  }

  @Test
  void scenesThatTheRunCutShortAreNotTested() throws IOException {
    use(Bug.NONE, 1, MILLISECOND);
    play("former-holders", 1);

    RunRecord run = judged();
    assertThat(run.conclusion()).isEqualTo("valid");
    assertThat(run.notTested())
        .map(Fact::name)
        .containsExactly(
            "scene revived hold",
            "scene stalled takeover",
            "scene stalled hold",
            "scene stalled release");
  }

  @Test
  void clientsThatCannotStallAreNotTested() throws IOException {
    play("races", 5);

    RunRecord run = judged();
    assertThat(run.conclusion()).isEqualTo("valid");
    assertThat(run.notTested()).map(Fact::name).containsExactly("scene stalled calls");
  }

  private void use(Bug bug, long seed, long latencyNanos) {
    service = new VirtualService(seed);
    service.clients = new KeyLocks(service, bug, latencyNanos)::client;
  }

  private void play(String name, long seconds) throws IOException {
    workload = name;
    facts = List.of(new Fact(RunRecord.COUNTING, "any"), RunFact.NO_HOLDS.of("a test"));
    service.capabilities = capabilities;
    RunFolder.writeJson(
        root.resolve("system.json"),
        new Subject.Stored("keys", List.copyOf(service.capabilities), null));
    text.getBuffer().setLength(0);
    Problems problems = new Problems();
    Recorder timed = new Recorder(text, service::nowNanos);
    var context = new WorkloadContext(service, timed, load, name + "/", problems);
    Workload.Running running = Workloads.with(List.of()).named(name).orElseThrow().start(context);
    service.pass(seconds * SECOND);
    service.runUntil(running.drain()::isDone);
    service.runUntil(running.finish()::isDone);
    assertThat(problems.all()).isEmpty();
  }

  /** Another scene may find the same bug, and the check stops at the first lock. */
  private void keepOnly(String lock) {
    String kept =
        text.toString()
            .lines()
            .filter(it -> it.matches(".*" + lock + ".*"))
            .collect(Collectors.joining("\n"));
    text.getBuffer().setLength(0);
    text.write(kept);
  }
}
