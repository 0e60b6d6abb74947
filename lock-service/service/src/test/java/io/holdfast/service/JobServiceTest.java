package io.holdfast.service;

import static io.holdfast.service.JobCluster.DAY;
import static io.holdfast.service.JobCluster.HOUR;
import static io.holdfast.service.JobCluster.MINUTE;
import static io.holdfast.service.JobCluster.MONDAY;
import static io.holdfast.service.JobCluster.ZONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Attempt;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Feature;
import io.holdfast.api.JobFilter;
import io.holdfast.api.JobOptions;
import io.holdfast.api.JobRow;
import io.holdfast.api.JobScan;
import io.holdfast.api.JobState;
import io.holdfast.api.PeriodCalendar;
import io.holdfast.api.PeriodEntry;
import io.holdfast.api.PeriodOutcome;
import io.holdfast.api.PeriodRequest;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.api.Skip;
import io.holdfast.service.call.Commands;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Retry delays, repairs, filters and the states that depend on how a job names its periods. */
class JobServiceTest {
  private static final String NIGHTLY = "0 3 * * *";

  private final JobCluster on = new JobCluster(Feature.JOB_HISTORY);

  private List<PeriodOutcome> outcomes() {
    return on.status().periods().stream().map(it -> it.entry().outcome()).toList();
  }

  @Test
  void aStandbyIsGrantedAfterTheRetryDelayAndConfirms() {
    PeriodRequest period = on.cron(NIGHTLY).with(new JobOptions(5_000, 0, "", true));
    Reply.Granted first = on.begin("job", period);
    on.client.call(Reply.Queued.class, on.acquire("job", period));
    on.now += MINUTE;
    on.end(first, 24);
    on.cluster.world.runUntil(() -> false, 4_800);
    assertThat(on.status().state()).isEqualTo(JobState.RETRYING);
    assertThat(on.status().periods().get(0).entry())
        .isEqualTo(new PeriodEntry(MONDAY, MONDAY + DAY, PeriodOutcome.FAILED, 1, MINUTE, 24));

    Event.Granted second = on.client.awaitEvent(Event.Granted.class);
    assertThat(second.attempt()).isEqualTo(new Attempt(MONDAY, 2, true));
    on.client.call(Reply.Started.class, new Request.Start(on.session, "job", second.token()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"cron", "every", "period"})
  void aFailedPeriodIsLateFromItsGraceUntilItSucceeds(String naming) {
    PeriodRequest period =
        switch (naming) {
          case "cron" -> on.cron(NIGHTLY);
          case "every" -> new PeriodRequest(MONDAY, new PeriodCalendar(HOUR, 0, ZONE), 0, 0);
          default -> new PeriodRequest(MONDAY, null, 0, 0);
        };
    on.end(on.begin("job", period), 1);
    Reply.Granted retry = on.begin("job", period.with(JobOptions.NONE.withRetryDelay(5_000)));
    on.now += 5 * MINUTE - 1;
    assertThat(on.status().state()).isEqualTo(JobState.RUNNING);
    on.now++;
    assertThat(on.status().state()).isEqualTo(JobState.LATE);

    Request standby = on.acquire("job", period);
    on.client.call(Reply.Queued.class, standby);
    on.end(retry, 1);
    assertThat(on.status().state()).isEqualTo(JobState.LATE);
    assertThat(on.status().dueMillis()).isEqualTo(naming.equals("cron") ? MONDAY + 24 * HOUR : 0);
    assertThat(on.status().lateMillis()).isEqualTo(MONDAY + 5 * MINUTE);
    on.client.awaitEvent(Event.Granted.class);
    assertThat(on.status().state()).isEqualTo(JobState.LATE);
    on.end(on.client.call(Reply.Granted.class, standby), 0);
    assertThat(on.status().state()).isEqualTo(JobState.OK);
  }

  @ParameterizedTest
  @CsvSource({
    "EVERY_START_CONFIRMED, true,  false, false",
    "EVERY_START_CONFIRMED, true,  true,  true",
    "EVERY_START_CONFIRMED, false, false, true",
    "CONFIRMED_STARTS,      true,  false, true"
  })
  void anImmediateGrantCountsUnlessItsCallerOwesAConfirmation(
      Feature newest, boolean confirmsEveryStart, boolean confirms, boolean counts) {
    JobCluster peers = new JobCluster(newest);
    PeriodRequest atMostOnce =
        new PeriodRequest(MONDAY, null, 0, 1)
            .with(new JobOptions(0, 0, "", true, confirmsEveryStart));
    Request acquire = peers.acquire("job", atMostOnce);
    Reply.Granted grant = peers.client.call(Reply.Granted.class, acquire);
    assertThat(grant.attempt())
        .isEqualTo(new Attempt(MONDAY, 1, confirms || !counts))
        .as("a retry through an older peer")
        .isEqualTo(peers.client.call(Reply.Granted.class, acquire.withPeriodFor(9)).attempt());
    if (confirms) {
      peers.client.call(
          Reply.Started.class, new Request.Start(peers.session, "job", grant.token()));
    }
    peers.client.call(Reply.class, new Request.ForceRelease("job", null));

    assertThat(peers.client.call(Reply.class, peers.acquire("job", atMostOnce)))
        .isInstanceOf(counts ? Reply.Skipped.class : Reply.Granted.class);
  }

  @Test
  void aJobWithoutADueTimeIsNeverLateAndMissesAPeriodAtItsEnd() {
    long midnight = MONDAY + 21 * HOUR;
    on.now = midnight - HOUR;
    Reply.Granted run =
        on.begin("job", new PeriodRequest(on.now, new PeriodCalendar(DAY, 0, ZONE), 0, 0));
    on.now = midnight + HOUR;
    assertThat(on.status().state()).isEqualTo(JobState.RUNNING);
    on.end(run, 0);
    on.now = midnight + DAY - 1;
    assertThat(on.status().state()).isEqualTo(JobState.OK);
    on.now++;
    assertThat(on.status().state()).isEqualTo(JobState.MISSED);
    assertThat(on.status().schedule()).isEqualTo("every 1d");
  }

  @Test
  void aSchedulersNextTimeAndTheJobsOwnGraceDecideWhenItIsLate() {
    on.end(
        on.begin(
            "job",
            new PeriodRequest(MONDAY, null, MONDAY + 3 * DAY, 0)
                .with(JobOptions.NONE.withLateAfter(HOUR))),
        0);
    on.now = MONDAY + 3 * DAY + HOUR - 1;
    assertThat(on.status().state()).isEqualTo(JobState.OK);
    on.now++;
    assertThat(on.status().state()).isEqualTo(JobState.LATE);

    on.client.call(Reply.JobRepaired.class, new Request.RepairJob("job", 0, null));
    on.now += 3 * DAY;
    on.client.call(Reply.JobRepaired.class, new Request.RepairJob("job", MONDAY + 6 * DAY, null));
    assertThat(
            on.list("", 1, new JobFilter(JobFilter.ALL, "", false))
                .jobs()
                .get(0)
                .job()
                .overdueMillis())
        .isEqualTo(MONDAY + 12 * DAY);
  }

  @Test
  void aScheduleThatMovesToALaterHourMissesNothing() {
    on.end(on.begin("job", on.cron(NIGHTLY)), 0);
    on.now += DAY + HOUR;
    on.end(on.begin("job", on.cron("0 4 * * *")), 0);
    assertThat(outcomes()).containsExactly(PeriodOutcome.SUCCEEDED, PeriodOutcome.SUCCEEDED);
  }

  @Test
  void repairsGoFromTheNewestBadPeriodBackAndSpareARunThatIsNotLate() {
    on.end(on.begin("job", on.cron(NIGHTLY)), 1);
    on.now += 4 * DAY;
    Request repair = new Request.RepairJob("job", 0, null);
    Request retried = repair.identified(RequestId.of("r"), 0);
    assertThat(on.client.call(Reply.JobRepaired.class, repair).periodMillis())
        .isEqualTo(MONDAY + DAY);
    on.client.call(Reply.JobRepaired.class, retried);
    assertThat(on.client.call(Reply.JobRepaired.class, retried))
        .isEqualTo(new Reply.JobRepaired("job", MONDAY, true));
    assertThat(on.client.call(Reply.Failed.class, repair).error()).isEqualTo(ErrorCode.NOT_FOUND);
    assertThat(outcomes())
        .containsExactly(PeriodOutcome.REPAIRED, PeriodOutcome.REPAIRED, PeriodOutcome.PENDING);

    on.client.call(Reply.Failed.class, new Request.RepairJob("job", on.now + DAY, null));
    on.now += HOUR;
    on.client.call(Reply.JobRepaired.class, new Request.RepairJob("job", on.now, null));
    assertThat(on.status().state()).isEqualTo(JobState.OK);
    assertThat(
            on.client
                .call(Reply.Skipped.class, on.acquire("job", on.cron(NIGHTLY)))
                .skip()
                .reason())
        .isEqualTo(Skip.Reason.DONE);
  }

  @Test
  void aRepairDuringTheRetryOfALatePeriodLeavesOlderPeriodsAlone() {
    on.end(on.begin("job", on.cron(NIGHTLY)), 1);
    on.now += DAY + HOUR;
    on.end(on.begin("job", on.cron(NIGHTLY)), 1);
    on.begin("job", on.cron(NIGHTLY));

    Request repair = new Request.RepairJob("job", 0, null);
    assertThat(on.client.call(Reply.Failed.class, repair).error()).isEqualTo(ErrorCode.IN_USE);
    assertThat(outcomes()).containsExactly(PeriodOutcome.FAILED, PeriodOutcome.RUNNING);
  }

  @Test
  void aFilterPagesItsRowsAndCountsBeyondThem() {
    for (String name : List.of("a/Mail", "b/mail", "c/mail", "d/backup")) {
      on.end(on.begin(name, on.cron(NIGHTLY)), name.startsWith("b") ? 0 : 1);
    }
    JobFilter filter = new JobFilter(JobFilter.TROUBLE, "MAIL", true);
    JobScan scan = Objects.requireNonNull(on.list("", 1, filter).scan());
    assertThat(scan.counts()).containsEntry(JobState.FAILING, 2).containsEntry(JobState.OK, 1);
    Reply.JobPage rest = on.list(scan.after(), 1, filter);
    assertThat(rest.jobs()).extracting(JobRow::lock).containsExactly("c/mail");
    assertThat(rest.more()).isFalse();
  }

  @Test
  void levelEightServesCronAndRefusesOnlyWhatItCannotKeep() {
    JobCluster old = new JobCluster(Feature.PERIODS);
    old.end(old.begin("job", old.cron(NIGHTLY)), 1);
    Request delayed = old.acquire("job", old.cron(NIGHTLY).with(JobOptions.NONE.withRetryDelay(1)));
    assertThat(old.client.call(Reply.Failed.class, delayed).message()).contains("feature level 9");
    assertThat(old.client.call(Reply.Failed.class, new Request.RetireJobs("j", "", null)).message())
        .contains("upgrade all peers");
  }

  @Test
  void anOverdueRecordOfLevelEightHasMissedAPeriodOnlyByACalendar() {
    PeriodRequest daily = new PeriodRequest(MONDAY, new PeriodCalendar(DAY, 3 * HOUR, ZONE), 0, 0);
    PeriodRequest named = new PeriodRequest(MONDAY, null, MONDAY + DAY, 0);
    Map.of(daily, JobState.MISSED, named, JobState.LATE)
        .forEach(
            (period, state) -> {
              JobCluster old = new JobCluster(Feature.PERIODS);
              old.end(old.begin("job", period), 0);
              old.now += 2 * DAY - 1;
              assertThat(old.status().state()).isEqualTo(JobState.OK);
              old.now++;
              assertThat(old.status().state()).isEqualTo(state);
            });
  }

  @Test
  void aFridayRunOfLevelEightMayLastUntilMonday() {
    JobCluster old = new JobCluster(Feature.PERIODS);
    long friday = MONDAY + 4 * DAY;
    old.now = friday;
    old.end(old.begin("job", new PeriodRequest(friday - DAY, null, friday, 0)), 0);
    old.begin("job", new PeriodRequest(friday, null, friday + 3 * DAY, 0));
    old.now += 2 * DAY;
    assertThat(old.status().state()).isEqualTo(JobState.RUNNING);
  }

  @Test
  void aRequestForAnOlderLeaderLosesOnlyTheFieldsAboveItsLevel() {
    Request plain = on.acquire("job", on.cron(NIGHTLY));
    Request full = plain.with("thread", null);
    assertThat(Commands.forLevel(full, 9)).isEqualTo(full);
    assertThat(Commands.forLevel(full, 1)).isEqualTo(full.withPeriodFor(8)).isNotEqualTo(full);
    assertThat(Commands.forLevel(full, 0)).isEqualTo(plain.withPeriodFor(8));
  }
}
