package io.holdfast.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Cell;
import io.holdfast.chaos.report.RunRecord.Exposure;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.run.HtmlPages;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cells of the table of promises. */
class PromisesTest extends WrittenRun {
  @Test
  void tableSaysHeldOnlyOfWhatWasTriedAcrossThatFault() throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    answer("1", 10);
    hold("2", 11, 3);
    answer("2", 20);
    unsupported = List.of(new Fact("delay", "no netem"));

    RunRecord run = judged(around("kill", "1", 5, 9), around("pause", "2", 12, 19));

    assertThat(cell(run, "exclusion", "kill"))
        .startsWith("held")
        .contains("fault-holds/1.1/held")
        .endsWith("judged/fault-holds.html");
    assertThat(cell(run, "exclusion", "pause")).startsWith("not tested: the hold could not span");
    assertThat(cell(run, "tokens", "pause")).startsWith("held");
    assertThat(cell(run, "reads", "kill")).startsWith("not tested: no read succeeded");
    assertThat(cell(run, "shared", "kill")).contains("needs the workload shared-exclusive");
    assertThat(cell(run, "tokens", "delay")).startsWith("not tested: no netem");
    assertThat(new RunFolder(root).read().promises()).isEqualTo(run.promises());
    assertThat(root.resolve("report.html"))
        .content()
        .contains(
            "judged/fault-holds.html#key=fault-holds%2F1.1%2Fheld",
            "<dt>leases</dt><dd>No other client");
  }

  @Test
  void tablePutsAViolationUnderItsPromiseAndItsFaultOrUnderNoFault() throws IOException {
    hold("1", 4, 120);
    answer("1", 10);
    hold("2", 11, 120);
    millis.set(20_000);
    probe("2");
    recorder.invoke(3, "tryAcquire", "fault-holds/2.1/held", null).ok(Value.lease(++token, 3_000));
    grants(22_000, 22_100);
    token--;
    grants(22_100, 22_200);

    RunRecord run = judged(around("pause", "1", 5, 9), around("kill", "2", 12, 19));

    assertThat(cell(run, "exclusion", "kill")).startsWith("broken").endsWith("#violation-1");
    assertThat(cell(run, "exclusion", "pause")).startsWith("held");
    assertThat(cell(run, "tokens", "kill")).startsWith("held");
    assertThat(cell(run, "tokens", "no fault"))
        .startsWith("broken")
        .contains("3.1 s after the end of kill");
    assertThat(root.resolve("report.html"))
        .content()
        .contains("href=\"#violation-1\"", "id=\"violation-1\"");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tokenRegressionBelongsToTheFaultBetweenTheGrants(boolean releasesLate) throws IOException {
    millis.set(4_000);
    recorder.invoke(1, "acquire", LOCK, null).ok(Value.lease(1_217, 120_000));
    millis.set(releasesLate ? 10_000 : 4_100);
    recorder.invoke(1, "release", LOCK, Value.token(1_217)).ok(null);
    grants(11_000, 11_100);

    RunRecord run = judged(fault("kill", 5, 9));

    assertThat(cell(run, "tokens", "kill")).startsWith("broken");
    assertThat(cell(run, "tokens", Cell.NO_FAULT)).doesNotStartWith("broken");
  }

  @Test
  void tokenRegressionDoesNotBelongToFaultsAfterWhichTokensStillRose() throws IOException {
    token = 1_000;
    grants(0, 1_000);
    grants(6_000, 7_000);
    token = 0;
    grants(13_000, 14_000);

    RunRecord run = judged(fault("pause", 2, 5), fault("kill", 9, 12));

    assertThat(cell(run, "tokens", "kill")).startsWith("broken");
    assertThat(cell(run, "tokens", "pause")).doesNotStartWith("broken");
  }

  @Test
  void noPromiseHeldWhileCallsThatCouldBreakItWentUnchecked() throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    answer("1", 10);
    token--;
    grants(10_500, 10_600);
    token = 0;
    grants(10_600, 11_000);
    token = 1_000;
    hold("2", 11, 120);
    grants(13_000, 14_000);
    answer("2", 20);

    RunRecord run = judged(around("pause", "1", 5, 9), around("kill", "2", 12, 19));

    assertThat(cell(run, "exclusion", "pause")).startsWith("held");
    assertThat(cell(run, "exclusion", "kill"))
        .startsWith("not tested: calls of fenced-lock went unchecked");
    assertThat(Assessment.again(new RunFolder(root), new HtmlPages()).promises())
        .isEqualTo(run.promises());
  }

  @Test
  void leasesHaveNotHeldAfterALockGotStuck() throws IOException {
    recorder.invoke(5, "acquire", LOCK + "-stuck", null).ok(Value.lease(++token, 3_000));
    for (long at = 0; at < 40_000; at += 1_000) {
      grants(at, at + 1_000);
      recorder.invoke(4, "acquire", LOCK + "-stuck", null).fail("NotInTime");
    }
    hold("1", 44, 120);
    hold("1-lease.1", 44, 3);
    answer("1", 50);
    recorder
        .invoke(3, "tryAcquire", "fault-holds/1-lease.1.1/held", null)
        .ok(Value.lease(++token, 3_000));

    RunRecord run = judged(around("kill", "1", 45, 49));

    assertThat(cell(run, "exclusion", "kill")).startsWith("held");
    assertThat(cell(run, "leases", "kill")).startsWith("not tested: a lock was stuck by then");
  }

  @Test
  void twoHoldersComeFirstWithEveryCallOnTheirLock() throws IOException {
    String lock = "fault-holds/1.1/held";
    recorder.invoke(1, "tryAcquire", LOCK, null).fail();
    grants(100, 1_000);
    hold("1", 4, 120);
    for (int at = 5_000; at < 9_000; at += 10) {
      millis.set(at);
      recorder.invoke(4, "acquire", lock, null).fail(at == 7_000 ? "cancelled" : "NotInTime");
    }
    millis.set(10_000);
    recorder.invoke(3, "tryAcquire", lock, null).ok(Value.lease(++token, 3_000));

    RunRecord run = judged(around("kill", "1", 5, 9));

    assertThat(run.reasons().get(0)).contains("grant before expiry");
    assertThat(run.reasons().get(1)).contains("busy while free");
    assertThat(root.resolve("report.html"))
        .content()
        .containsSubsequence(
            "1. " + lock,
            "<b>granted",
            "more refusals",
            "failed: cancelled",
            "<b>granted",
            "2. " + LOCK);
  }

  @Test
  void earlyGrantShowsUntilWhenTheLeaseWasClaimed() throws IOException {
    hold("1", 4, 120);
    millis.set(10_000);
    recorder.invoke(3, "tryAcquire", "fault-holds/1.1/held", null).ok(Value.lease(++token, 3_000));

    judged(around("kill", "1", 5, 9));

    assertThat(root.resolve("report.html"))
        .content()
        .containsOnlyOnce("with a lease until 124.0 s");
  }

  @Test
  void holdThatEndedAtACapOfTheTtlIsNoViolationAndTestsNothing() throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    millis.set(10_000);
    probe("1");
    recorder.invoke(3, "tryAcquire", "fault-holds/1.1/held", null).ok(Value.lease(++token, 3_000));
    assertThat(judged(around("kill", "1", 5, 9)).conclusion()).isEqualTo("invalid");

    recorder.mark("harness", "ttl-capped", "fault-holds/1.1/held");
    RunRecord run = judged(around("kill", "1", 5, 9));

    assertThat(run.conclusion()).isEqualTo("valid");
    assertThat(cell(run, "exclusion", "kill")).startsWith("not tested").contains("caps the TTL");
  }

  @Test
  void errorThatSaysNothingOfTheLockIsNoRefusal() throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    millis.set(10_000);
    probe("1");
    recorder.invoke(3, "tryAcquire", "fault-holds/1.1/held", null).fail("unsupported");

    assertThat(cell(judged(around("kill", "1", 5, 9)), "exclusion", "kill"))
        .startsWith("not tested");
  }

  @Test
  void lossOfAHoldBelongsToItsFaultAlthoughTheHolderClaimedItAgainAfterwards() throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    millis.set(10_000);
    recorder
        .invoke(2, "keepAlive", "fault-holds/1.1/held", Value.token(token))
        .ok(Value.lease(token, 114_000));
    millis.set(11_000);
    probe("1");
    recorder.invoke(3, "tryAcquire", "fault-holds/1.1/held", null).ok(Value.lease(++token, 3_000));

    RunRecord run = judged(around("kill", "1", 5, 9));

    assertThat(cell(run, "leases", "kill")).startsWith("broken");
    assertThat(cell(run, "leases", Cell.NO_FAULT)).doesNotStartWith("broken");
  }

  @Test
  void longLeaseShowsExclusionButNotThatLeasesHeld() throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    answer("1", 10);

    RunRecord run = judged(around("kill", "1", 5, 9));

    assertThat(cell(run, "exclusion", "kill")).startsWith("held");
    assertThat(cell(run, "leases", "kill")).startsWith("not tested: no holder with the ordinary");

    facts = List.of(facts.get(0));
    RunRecord earlier = judged(around("kill", "1", 5, 9));
    assertThat(cell(earlier, "leases", "kill")).startsWith("held");
    assertThat(run.judged()).map(RunRecord.Judged::workload).contains(StuckLocks.NAME);
    assertThat(earlier.judged()).map(RunRecord.Judged::workload).doesNotContain(StuckLocks.NAME);
  }

  @Test
  void newRunThatLosesItsRecordOfExitsGainsNoCell() throws IOException {
    grants(0, 1_000);
    hold("1", 4, 120);
    answer("1", 10);
    facts = List.of(facts.get(0));
    Exposure hold = new Exposure("1", null, null);

    RunRecord run =
        judged(
            new Fault(
                "kill", 1, 5_000, 9_000, "kill", "seen", null, 0, 0, null, hold, null, "spaced"));

    assertThat(cell(run, "leases", "kill")).startsWith("not tested: no holder with the ordinary");
  }

  /** A lease from 4 s to 7 s, which its holder claims again at 5.1 s and at 6.2 s. */
  @ParameterizedTest
  @CsvSource({
    "6, 800, 'not tested: it ended before the lease was renewed or expired'",
    "6, 850, 'not tested: it ended before the lease was renewed or expired'",
    "6, 2900, 'not tested: it ended before the lease was renewed or expired'",
    "6, 2500, 'held: the lease of fault-holds/1-lease.1.1/held was renewed during the kill'",
    "9, 800, 'held: the lease of fault-holds/1-lease.1.1/held expired during the kill'"
  })
  void leasesHeldOnlyIfAnOrdinaryLeaseWasRenewedOrExpiredDuringTheFault(
      long stopSeconds, long lastClaimMillis, String cell) throws IOException {
    String lock = "fault-holds/1-lease.1.1/held";
    grants(0, 1_000);
    hold("1", 4, 120);
    hold("1-lease.1", 4, 3);
    millis.set(5_100);
    recorder.invoke(2, "keepAlive", lock, Value.token(token)).ok(Value.lease(token, 1_900));
    millis.set(6_200);
    recorder
        .invoke(2, "keepAlive", lock, Value.token(token))
        .ok(Value.lease(token, lastClaimMillis));
    answer("1", stopSeconds + 1);
    assertThat(cell(judged(around("kill", "1", 5, stopSeconds)), "leases", "kill"))
        .startsWith("not tested: the service did not answer");
    millis.addAndGet(3_000);
    recorder.invoke(3, "tryAcquire", lock, null).ok(Value.lease(++token, 3_000));

    assertThat(cell(judged(around("kill", "1", 5, stopSeconds)), "leases", "kill"))
        .startsWith(cell);
  }
}
