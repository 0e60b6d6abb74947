package io.holdfast.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.OpenOperation;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.report.RunRecord.Fault;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A lease ends at 3 s, and the lock is next granted at 60 s. Other locks are granted throughout.
 */
class SlowGrantTest extends WrittenRun {
  private static final String CRASHED = LOCK + "-crashed";

  @BeforeEach
  void crash() {
    recorder.invoke(2, "acquire", CRASHED, null).ok(Value.lease(1, 3_000));
  }

  @ParameterizedTest
  @CsvSource({"50, false, valid", "50, true, invalid", "4, false, valid"})
  void aWaitThatEndsInAGrantShowsOnlyItsOwnLength(
      long askedSeconds, boolean isRefused, String verdict) throws IOException {
    grants(0, askedSeconds * 1_000);
    OpenOperation waiting = ask(3);
    grants(askedSeconds * 1_000, 55_000);
    if (isRefused) {
      waiting.fail("NotInTime");
      waiting = ask(3);
    }
    grants(55_000, 60_000);

    assertThat(verdictAfter(waiting)).isEqualTo(verdict);
  }

  @ParameterizedTest
  @CsvSource({"10000, valid", "15000, invalid"})
  void aRefusalShowsTheTimeBeforeItAndALaterWaitAddsItsOwn(long refusedMillis, String verdict)
      throws IOException {
    grants(0, 4_000);
    OpenOperation early = ask(3);
    grants(4_000, refusedMillis);
    early.fail("NotInTime");
    grants(refusedMillis, 50_000);
    OpenOperation slow = ask(3);
    grants(50_000, 60_000);

    assertThat(verdictAfter(slow)).isEqualTo(verdict);
  }

  @ParameterizedTest
  @CsvSource({"2, invalid", "7, unknown"})
  void aLockThatIsRefusedWhileEveryGrantIsSlowIsNeitherStuckNorFree(int tookSeconds, String verdict)
      throws IOException {
    grants(0, 3_000);
    Deque<OpenOperation> pending = new ArrayDeque<>();
    for (int second = 3; second < 60; second++) {
      millis.set(second * 1_000L);
      pending.add(recorder.invoke(100 + second, "acquire", LOCK + second, null));
      if (pending.size() > tookSeconds) {
        pending.remove().ok(Value.lease(1, 3_000));
      }
      ask(3).fail("NotInTime");
    }

    assertThat(verdictAfter(ask(3))).isEqualTo(verdict);
  }

  @Test
  void aWaitDoesNotAddToTheTimeInWhichFaultsRestartedTheLease() throws IOException {
    grants(0, 15_000);
    ask(3).fail("NotInTime");
    grants(15_000, 50_000);
    OpenOperation slow = ask(3);
    grants(50_000, 60_000);

    assertThat(verdictAfter(slow, fault("kill", 2, 14))).isEqualTo("valid");
  }

  @Test
  void anAcquireThatHangsSinceAFaultShowsNothing() throws IOException {
    grants(0, 5_000);
    OpenOperation hung = ask(4);
    grants(5_000, 50_000);
    OpenOperation slow = ask(3);
    grants(50_000, 60_000);
    hung.fail("NotInTime");

    assertThat(verdictAfter(slow, fault("partition", 4, 6))).isEqualTo("valid");
  }

  @Test
  void waitsThatFaultsCutOffAddUp() throws IOException {
    grants(0, 4_000);
    OpenOperation first = ask(3);
    grants(4_000, 31_000);
    first.info("connection lost");
    grants(31_000, 33_000);
    OpenOperation second = ask(4);
    grants(33_000, 60_000);

    assertThat(verdictAfter(second, fault("partition", 30, 32))).isEqualTo("invalid");
  }

  @Test
  void oneSlowCallIsListedWithoutAVerdictEvenAfterARefusalThatWasRight() throws IOException {
    grants(0, 2_000);
    ask(4).fail("NotInTime");
    OpenOperation slow = ask(3);
    grants(2_000, 60_000);

    assertThat(verdictAfter(slow)).isEqualTo("valid");
    assertThat(root.resolve("report.html")).content().contains("one client still waited for lock");
  }

  @ParameterizedTest
  @CsvSource({"true, the lock was still refused", "false, 2 clients still waited for it"})
  void aSecondClientThatAsksInVainProvesItStuck(boolean isRefused, String reason)
      throws IOException {
    grants(0, 4_000);
    OpenOperation slow = ask(3);
    grants(4_000, 30_000);
    OpenOperation second = ask(4);
    if (isRefused) {
      second.fail("NotInTime");
    }
    grants(30_000, 60_000);

    assertThat(verdictAfter(slow)).isEqualTo("invalid");
    assertThat(root.resolve("report.html")).content().contains(reason);
  }

  @Test
  void reportOfAStuckLockListsTheCallThatGaveUp() throws IOException {
    millis.set(3_500);
    ask(7).fail("cancelled");
    recorder.invoke(8, "read", CRASHED, null).ok(41);
    for (long at = 4_000; at < 60_000; at += 1_000) {
      grants(at, at + 1_000);
      ask(4).fail("NotInTime");
    }

    assertThat(verdictAfter(ask(3))).isEqualTo("invalid");
    assertThat(root.resolve("report.html"))
        .content()
        .containsSubsequence(
            "All calls on " + CRASHED,
            "granted, with a lease until 3.000 s",
            "failed: cancelled",
            "returned 41",
            "gave up at its timeout");
  }

  private OpenOperation ask(int process) {
    return recorder.invoke(process, "acquire", CRASHED, null);
  }

  private String verdictAfter(OpenOperation granted, Fault... faults) throws IOException {
    granted.ok(Value.lease(2, 3_000));
    grants(60_000, 61_000);
    return judged(faults).judged().stream()
        .filter(it -> it.workload().equals(StuckLocks.NAME))
        .findFirst()
        .orElseThrow()
        .conclusion();
  }
}
