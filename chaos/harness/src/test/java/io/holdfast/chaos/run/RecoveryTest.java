package io.holdfast.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.run.Recovery.Failure;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** On a clock that the test advances by a second between checks. */
class RecoveryTest {
  private long nowMillis = 1_000;
  private final Set<Integer> stuck = new HashSet<>();
  private boolean starts = true;
  private final FakeCluster cluster =
      new FakeCluster(3) {
        @Override
        public boolean isReady(int peer) {
          return super.isReady(peer) && !stuck.contains(peer);
        }

        @Override
        public void start(int peer) {
          if (!starts) {
            throw new IllegalStateException("no such unit");
          }
          super.start(peer);
        }
      };
  private final FakeGrants grants = new FakeGrants(() -> nowMillis);
  private final Recovery recovery = grants.recovery(cluster);

  @BeforeEach
  void grantOnce() {
    grants.lastMillis = 0;
  }

  private Optional<Failure> pass(long seconds) throws InterruptedException {
    for (long passed = 0; passed < seconds; passed++) {
      nowMillis += 1_000;
      Optional<Failure> failure = recovery.check();
      if (failure.isPresent()) {
        return failure;
      }
    }
    return Optional.empty();
  }

  private void fault(Scope scope, long seconds) throws InterruptedException {
    recovery.faultBegan();
    assertThat(pass(seconds)).isEmpty();
    recovery.faultEnded(scope);
  }

  @Test
  void failedFaultExcusesNoDeathAfterTheClusterHasRecovered() throws Exception {
    recovery.faultBegan();
    recovery.faultMayRemain("partition");
    recovery.faultEnded(Scope.LINKS);
    assertThat(pass(8)).isEmpty();
    assertThat(recovery.isRecovered()).isTrue();

    stuck.addAll(cluster.peers());
    fault(Scope.MACHINE, 1);

    assertThat(pass(200).orElseThrow().violation()).isPresent();
  }

  @Test
  void deadClusterFailsOneLimitAfterItsFaultWhateverPhaseBeginsMeanwhile() throws Exception {
    grants.serves = false;
    stuck.addAll(cluster.peers());
    fault(Scope.MACHINE, 300);
    long ended = nowMillis;
    assertThat(pass(100)).isEmpty();
    recovery.demand();

    Finding late = pass(100).orElseThrow().violation().orElseThrow();

    assertThat(List.of(late.fromMillis(), late.atMillis())).containsExactly(ended, ended + 121_000);
    assertThat(late.text())
        .contains("no lock was granted for 121.0 s", "peers [1, 2, 3] were not ready");
  }

  @Test
  void peerThatStaysUnreadyIsNamedAlthoughTheOthersServe() throws Exception {
    stuck.add(2);
    fault(Scope.LINKS, 5);

    Finding late = pass(200).orElseThrow().violation().orElseThrow();

    assertThat(late.peer()).isEqualTo("2");
    assertThat(late.text()).doesNotContain("no lock");
  }

  @Test
  void serviceThatStopsGrantingAfterItsRecoveryFailsToo() throws Exception {
    fault(Scope.MACHINE, 5);
    assertThat(pass(600)).as("only the probe gets locks").isEmpty();
    assertThat(recovery.isRecovered()).isTrue();
    grants.serves = false;

    assertThat(pass(200).orElseThrow().violation().orElseThrow().fromMillis())
        .isEqualTo(grants.lastMillis);
  }

  @Test
  void serviceThatDiesBeforeTheFirstFaultFailsWithoutOne() throws Exception {
    recovery.demandGrants();
    assertThat(pass(30)).isEmpty();
    assertThat(recovery.isRecovered()).isTrue();
    grants.serves = false;

    Finding late = pass(200).orElseThrow().violation().orElseThrow();

    assertThat(late.atMillis() - grants.lastMillis).isEqualTo(121_000);
    assertThat(recovery.isRecovered()).as("no fault may begin").isFalse();
  }

  @Test
  void serviceThatAlwaysRecoversJustInTimeNeverFails() throws Exception {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 300; round++) {
      stuck.add(1 + random.nextInt(3));
      grants.serves = random.nextBoolean();
      fault(
          List.of(Scope.values()).get(random.nextInt(Scope.values().length)), random.nextInt(200));
      assertThat(pass(random.nextInt(120))).isEmpty();
      if (random.nextBoolean()) {
        stuck.clear();
        grants.serves = true;
        assertThat(pass(7 + random.nextInt(300))).isEmpty();
        assertThat(recovery.isRecovered()).isTrue();
        recovery.demand();
        assertThat(pass(1)).isEmpty();
      }
    }
  }

  @Test
  void clusterWhoseOwnerTakesItDownOwesNothingBeforeTheHealing() throws Exception {
    grants.serves = false;
    stuck.addAll(cluster.peers());
    fault(Scope.CLIENTS, 5);
    assertThat(pass(600)).isEmpty();

    recovery.demand();

    assertThat(pass(120)).isEmpty();
    assertThat(pass(1)).isPresent();
  }

  @Test
  void suspendedMachineIsNoOutageButSlowChecksDoNotDeferTheVerdictForEver() throws Exception {
    fault(Scope.MACHINE, 5);
    grants.serves = false;
    nowMillis += 600_000;
    assertThat(pass(20)).isEmpty();
    grants.serves = true;
    assertThat(pass(20)).isEmpty();

    grants.serves = false;
    nowMillis += 100_000;
    assertThat(pass(1)).isEmpty();
    nowMillis += 100_000;
    assertThat(pass(1)).isPresent();
  }

  @Test
  void serviceThatNeverGrantedOwesNoGrant() throws Exception {
    grants.lastMillis = -1;
    grants.serves = false;
    fault(Scope.MACHINE, 5);

    assertThat(pass(600)).isEmpty();
  }

  @Test
  void peerThatIsDownBetweenFaultsHasExitedAndIsStartedIfNoSupervisorDoes() throws Exception {
    recovery.exits().follow(cluster, recovery::demand);
    recovery.faultBegan();
    cluster.kill(1);
    assertThat(pass(60)).isEmpty();
    assertThat(cluster.isReady(1)).as("during a fault").isFalse();
    recovery.faultEnded(Scope.MACHINE);
    assertThat(pass(10)).isEmpty();
    assertThat(recovery.exits().violations()).as("the fault left it down").isEmpty();

    cluster.kill(2);
    assertThat(pass(4)).isEmpty();
    assertThat(cluster.isReady(2)).isFalse();
    assertThat(pass(4)).isEmpty();

    assertThat(recovery.isRecovered()).isTrue();
    assertThat(recovery.exits().violations()).map(Finding::peer).containsExactly("2");
    assertThat(recovery.restarts().orElseThrow().value()).contains("[1, 2]");
  }

  @Test
  void peerThatAFaultLeftPausedIsResumed() throws Exception {
    recovery.faultBegan();
    cluster.pause(2);
    assertThat(pass(60)).isEmpty();
    assertThat(cluster.isReady(2)).as("during a fault").isFalse();
    recovery.faultEnded(Scope.MACHINE);

    assertThat(pass(200)).isEmpty();
    assertThat(recovery.isRecovered()).isTrue();
  }

  @Test
  void peerThatTheHarnessCannotStartIsNoViolation() throws Exception {
    starts = false;
    cluster.kill(3);
    fault(Scope.MACHINE, 5);

    assertThat(pass(200))
        .contains(new Failure("peer 3 could not be started: no such unit", Optional.empty()));
  }
}
