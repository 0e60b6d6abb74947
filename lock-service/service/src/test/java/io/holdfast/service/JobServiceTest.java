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
import io.holdfast.api.FencingToken;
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
import io.holdfast.api.RunOutcome;
import io.holdfast.api.Skip;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.PeriodClaim;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Retry delays, repairs, filters and the states that depend on how a job names its periods. */
class JobServiceTest {
  private static final String NIGHTLY = "0 3 * * *";

  private final JobCluster on = new JobCluster();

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
          case "every" ->
              new PeriodRequest(
                  MONDAY, new PeriodCalendar(HOUR, 0, ZONE), 0, 0, null, JobOptions.NONE);
          default -> new PeriodRequest(MONDAY, null, 0, 0, null, JobOptions.NONE);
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
  @CsvSource({"true, false, false", "true, true, true", "false, false, true"})
  void anImmediateGrantCountsUnlessItsCallerOwesAConfirmation(
      boolean confirmsEveryStart, boolean confirms, boolean counts) {
    PeriodRequest atMostOnce =
        new PeriodRequest(MONDAY, null, 0, 1, null, JobOptions.NONE)
            .with(new JobOptions(0, 0, "", true, confirmsEveryStart));
    Request acquire = on.acquire("job", atMostOnce);
    Reply.Granted grant = on.client.call(Reply.Granted.class, acquire);
    assertThat(grant.attempt())
        .isEqualTo(new Attempt(MONDAY, 1, confirms || !counts))
        .as("a retry")
        .isEqualTo(on.client.call(Reply.Granted.class, acquire).attempt());
    if (confirms) {
      on.client.call(Reply.Started.class, new Request.Start(on.session, "job", grant.token()));
    }
    on.client.call(Reply.class, new Request.ForceRelease("job", null, 0, true));

    assertThat(on.client.call(Reply.class, on.acquire("job", atMostOnce)))
        .isInstanceOf(counts ? Reply.Skipped.class : Reply.Granted.class);
  }

  @Test
  void aJobWithoutADueTimeIsNeverLateAndMissesAPeriodAtItsEnd() {
    long midnight = MONDAY + 21 * HOUR;
    on.now = midnight - HOUR;
    Reply.Granted run =
        on.begin(
            "job",
            new PeriodRequest(
                on.now, new PeriodCalendar(DAY, 0, ZONE), 0, 0, null, JobOptions.NONE));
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
            new PeriodRequest(MONDAY, null, MONDAY + 3 * DAY, 0, null, JobOptions.NONE)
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
  void anOverdueRecordOfLevelEightHasMissedAPeriodOnlyByACalendar() {
    PeriodRequest daily =
        new PeriodRequest(
            MONDAY, new PeriodCalendar(DAY, 3 * HOUR, ZONE), 0, 0, null, JobOptions.NONE);
    PeriodRequest named = new PeriodRequest(MONDAY, null, MONDAY + DAY, 0, null, JobOptions.NONE);
    Map.of(daily, JobState.MISSED, named, JobState.LATE)
        .forEach(
            (period, state) -> {
              JobCluster old = afterLevelEight(MONDAY, period, List.of());
              old.now += 2 * DAY - 1;
              assertThat(old.status().state()).isEqualTo(JobState.OK);
              old.now++;
              assertThat(old.status().state()).isEqualTo(state);
            });
  }

  @Test
  void aFridayRunOfLevelEightMayLastUntilMonday() {
    long friday = MONDAY + 4 * DAY;
    PeriodRequest weekend =
        new PeriodRequest(friday, null, friday + 3 * DAY, 0, null, JobOptions.NONE);
    JobCluster old =
        afterLevelEight(
            friday,
            new PeriodRequest(friday - DAY, null, friday, 0, null, JobOptions.NONE),
            List.of(ServiceCluster.storedAcquire(3, "job", PeriodClaim.of(weekend))));
    old.now = friday + 2 * DAY;
    assertThat(old.status().state()).isEqualTo(JobState.RUNNING);
  }

  /** Peers with a log of level 8, in which a period succeeded and then these commands ran. */
  private static JobCluster afterLevelEight(
      long wallMillis, PeriodRequest succeeded, List<Command> then) {
    Stream<Command> run =
        Stream.of(
            new Command.OpenSession("old", HOUR, "test", "", ""),
            new Command.Activate(Feature.PERIODS.level()),
            ServiceCluster.storedAcquire(1, "job", PeriodClaim.of(succeeded)),
            new Command.Release(
                new io.holdfast.locks.command.Request(
                    ServiceCluster.FIRST_STORED_INDEX, RequestId.of(2), 0),
                LockName.of("job"),
                "main",
                new FencingToken(1),
                0,
                RunOutcome.SUCCEEDED,
                null,
                false,
                false));
    return new JobCluster(
        Stream.concat(run, then.stream())
            .map(it -> CommandCodec.encode(it, it instanceof Command.OpenSession ? 0 : wallMillis))
            .toList());
  }
}
