package io.holdfast.chaos.judge;

import static io.holdfast.chaos.judge.VirtualService.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.hold.HoldTrials;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.WorkloadContext;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import java.io.Writer;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HoldTrialsTest {
  private final VirtualService service = new VirtualService(1);
  private final Recorder recorder = new Recorder(Writer.nullWriter(), service::nowNanos);

  /** What was not seen to work in a run of 10 s; empty if everything was. */
  private String unproven() {

    HoldTrials trials =
        new HoldTrials(
            new WorkloadContext(
                service, recorder, Load.DEFAULT, HoldTrials.PREFIX, new Problems()));
    trials.start();
    service.pass(10 * SECOND);
    CompletableFuture<Void> end = trials.finish();
    service.runUntil(end::isDone);
    return trials.unprovenWhy().orElse("");
  }

  @Test
  void libraryThatNeverRenewsIsNotAskedTo() {
    assertThat(unproven()).isEmpty();
  }

  @Test
  void serviceWithoutLeasesPasses() {
    service.capabilities = Set.of(Capability.TOKENS);
    assertThat(unproven()).isEmpty();
  }

  @Test
  void failingReleasesAreNamed() {
    service.failsReleases = true;
    assertThat(unproven()).startsWith("no release was seen to work: the release failed");
  }

  @Test
  void grantAfterTheLeaseDoesNotShowThatAReleaseWorks() {
    service.ignoresReleases = true;
    assertThat(unproven()).contains("a rival did not get the released lock in time");
  }

  @Test
  void lockThatAFaultFreesDoesNotShowThatAReleaseWorks() {
    service.ignoresReleases = true;
    service.after(
        SECOND,
        () -> {
          recorder.mark("nemesis", "client-kill-start", null);
          service.forgetHolds();
          recorder.mark("nemesis", "client-kill-stop", null);
        });
    assertThat(unproven()).startsWith("no release was seen to work");
  }

  @Test
  void failingRenewalsAreNamed() {
    service.declaresRenewals = true;
    assertThat(unproven()).contains("no hold outlived its TTL: the holder lost its lease");
  }

  @Test
  void rivalExposesRenewalsThatOnlyTheDriverBelievesIn() {
    service.declaresRenewals = true;
    service.renews = true;
    service.ignoresRenewals = true;
    assertThat(unproven()).contains("a rival got the lock");
  }

  @Test
  void correctServiceWithAMinimumTtlPassesAfterAnOutageOfTheWholeRun() {
    service.declaresRenewals = true;
    service.renews = true;
    service.grants = asked -> Math.max(asked, 10 * SECOND);
    service.outageIn(0, 10 * SECOND);
    assertThat(unproven()).isEmpty();
  }

  @Test
  void callThatHangsSpoilsOnlyItsTrial() {
    service.hangsOnce = HoldTrials.PREFIX + 1;
    assertThat(unproven()).isEmpty();
  }
}
