package io.holdfast.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.hold.Holds;
import io.holdfast.chaos.nemesis.CommonNemeses;
import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Reservations;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.plan.FaultPlan;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.workload.Availability;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
class OverlapTest {
  private final StringWriter history = new StringWriter();
  private final long origin = System.nanoTime();
  private final Recorder recorder = new Recorder(history, this::now);

  private long now() {
    return System.nanoTime() - origin;
  }

  private Recovery recovery() {
    return new FakeGrants(() -> now() / 1_000_000).recovery(new FakeCluster(3));
  }

  private static Nemesis named(String name) {
    return CommonNemeses.all().stream()
        .filter(it -> it.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /**
   * Starts the faults at once, each in its own lane. They fail their verification if they share a
   * peer.
   */
  private List<RunRecord.Fault> together(String... names) throws InterruptedException {
    List<Planned> faults = new ArrayList<>();
    for (String name : names) {
      faults.add(new Planned(name, 0, 100, 7, faults.size()));
    }
    FakeCluster cluster = new FakeCluster(3);
    try (FaultDriver driver =
        new FaultDriver(
            cluster,
            recorder,
            new NoHolds(),
            recovery(),
            this::now,
            Progress.to(line -> {}),
            FaultDriver.RECOVERY_MILLIS_MAX)) {
      driver.start(new FaultPlan(faults), CommonNemeses.all(), false);
      while (!driver.isDone()) {
        Thread.sleep(10);
      }
      assertThat(cluster.peers()).allMatch(cluster::isReady);
      assertThat(driver.made()).hasSize(names.length).allMatch(made -> made.error() == null);
      return driver.made();
    }
  }

  @Test
  void faultsThatNeedTheSamePeersTakeTurns() throws InterruptedException {
    together("kill-all", "pause-all", "kill-majority");

    assertThat(
            history
                .toString()
                .lines()
                .filter(line -> line.contains("\"nemesis\""))
                .map(line -> line.contains("-start")))
        .containsExactly(true, false, true, false, true, false);
  }

  @Test
  void faultsWithEqualSeedsGetDifferentPeers() throws Exception {
    FakeCluster cluster = new FakeCluster(3);
    Reservations reservations = new Reservations(cluster.peers(), true);
    for (int fault = 0; fault < 3; fault++) {
      named("kill").inject(cluster, reservations.reserve(Scope.MACHINE, 7, () -> {}));
    }

    assertThat(cluster.peers()).noneMatch(cluster::isReady);
  }

  @Test
  @Timeout(60)
  void closingEndsALaneThatLostItsInterrupt() throws InterruptedException {
    CountDownLatch injecting = new CountDownLatch(1);
    Nemesis deaf =
        new Nemesis() {
          @Override
          public String name() {
            return "deaf";
          }

          @Override
          public String description() {
            return "Swallows an interrupt, as Testcontainers does.";
          }

          @Override
          public Injection inject(ClusterUnderTest cluster, RandomGenerator choices) {
            injecting.countDown();
            while (!Thread.interrupted()) {
              LockSupport.park();
            }
            throw new IllegalStateException("interrupted");
          }
        };
    FaultPlan plan =
        new FaultPlan(
            List.of(new Planned("deaf", 0, 100, 7, 0), new Planned("deaf", 3_600_000, 100, 7, 0)));
    FaultDriver driver =
        new FaultDriver(
            new FakeCluster(3),
            recorder,
            new NoHolds(),
            recovery(),
            this::now,
            Progress.to(line -> {}),
            FaultDriver.RECOVERY_MILLIS_MAX);
    driver.start(plan, List.of(deaf), false);
    injecting.await();

    driver.close();

    assertThat(driver.isDone()).isTrue();
    assertThat(driver.made()).hasSize(1);
  }

  /** Runs a kill that cannot be verified, and then a pause. */
  private List<RunRecord.Fault> afterAFailedFault(boolean peerReturns) throws InterruptedException {
    Nemesis broken =
        new Nemesis() {
          @Override
          public String name() {
            return "broken";
          }

          @Override
          public String description() {
            return "Fails.";
          }

          @Override
          public Scope scope() {
            return Scope.MACHINE;
          }

          @Override
          public Injection inject(ClusterUnderTest cluster, RandomGenerator choices)
              throws IOException, InterruptedException {
            Injection kill = named("kill").inject(cluster, choices);
            if (peerReturns) {
              kill.heal();
            }
            throw new IOException("the disk is gone");
          }
        };
    FaultPlan plan =
        new FaultPlan(
            List.of(new Planned("broken", 0, 10, 7, 0), new Planned("pause", 20, 10, 7, 0)));
    try (FaultDriver driver =
        new FaultDriver(
            new FakeCluster(3),
            recorder,
            new NoHolds(),
            recovery(),
            this::now,
            Progress.to(line -> {}),
            50)) {
      driver.start(plan, List.of(broken, named("pause")), false);
      while (!driver.isDone()) {
        Thread.sleep(10);
      }
      return driver.made();
    }
  }

  @Test
  void noFaultFollowsOneThatLostAPeer() throws InterruptedException {
    assertThat(afterAFailedFault(false))
        .singleElement()
        .extracting(RunRecord.Fault::error)
        .asString()
        .matches("the disk is gone; peer . did not recover, so no further faults were started");
  }

  @Test
  void faultsContinueAfterAFailedOneWhosePeersRecovered() throws InterruptedException {
    assertThat(afterAFailedFault(true))
        .extracting(RunRecord.Fault::error)
        .containsExactly("the disk is gone", null);
  }

  /** Starts two pauses of one peer each, and returns whether liveness is demanded afterwards. */
  private boolean demandsLivenessAfterTwoFaults(int size) {
    List<Integer> peers = new FakeCluster(size).peers();
    ActiveFaults active = new ActiveFaults(peers, recorder);
    for (int peer = 1; peer <= 2; peer++) {
      ActiveFaults.Entry entry = active.announce(named("pause"), 0);
      active.start(entry, active.changes());
      active.injected(
          entry,
          new Made("paused", true, () -> "seen", () -> {}),
          List.of(peer),
          Set.copyOf(peers.subList(peer - 1, size)));
    }
    String text = history.toString();
    assertThat(text).contains(Availability.SPARED, Availability.IN_DOUBT);
    return text.lastIndexOf(Availability.SPARED) > text.lastIndexOf(Availability.IN_DOUBT);
  }

  @Test
  void livenessIsNotDemandedOfOnePeerOutOfThree() {
    assertThat(demandsLivenessAfterTwoFaults(3)).isFalse();
  }

  @Test
  void livenessIsDemandedOfThreePeersOutOfFive() {
    assertThat(demandsLivenessAfterTwoFaults(5)).isTrue();
  }

  /** Lets every fault begin at once. */
  private static final class NoHolds implements Holds {
    @Override
    public boolean prepare(Optional<String> endsHoldsWhy) {
      return true;
    }

    @Override
    public Optional<Span> join(Optional<String> endsHoldsWhy, boolean late) {
      return Optional.of(new Span("none/", null, () -> {}));
    }

    @Override
    public boolean isSettled() {
      return true;
    }
  }
}
