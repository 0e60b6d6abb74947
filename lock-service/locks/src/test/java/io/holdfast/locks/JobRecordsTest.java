package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Attempt;
import io.holdfast.api.Feature;
import io.holdfast.api.JobTiming;
import io.holdfast.api.PeriodEntry;
import io.holdfast.api.PeriodOutcome;
import io.holdfast.api.RunOutcome;
import io.holdfast.api.Skip;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.PeriodClaim;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The records of feature level 9: attempts, delays, histories, repairs and the reserve. */
class JobRecordsTest {
  private static final LockName JOB = LockName.of("job");
  private static final long DAY = 86_400_000;

  private final Machine on = new Machine();

  private void enable(Feature feature) {
    on.apply(new Command.Activate(feature.level()));
  }

  private static PeriodClaim claim(long day, int limit, long delay) {
    long period = (20_000 + day) * DAY;
    JobTiming timing = new JobTiming("0 0 * * *", 0, 0, "", period + DAY, period + 2 * DAY, 0);
    return new PeriodClaim(
        period, period + 2 * DAY, "UTC", limit, new PeriodClaim.Terms(timing, delay, true, 12));
  }

  private static PeriodClaim claim(long day) {
    return claim(day, 0, 0);
  }

  private static PeriodClaim claimOfLevelEight(long day) {
    return new PeriodClaim(claim(day).periodMillis(), 0, "UTC", 0);
  }

  /** A host with a session and one request. */
  private final class Host {
    final long session = on.open();
    final Command.Acquire acquire;

    Host(LockName lock, PeriodClaim claim) {
      acquire = PeriodsTest.ask(on.next(session), lock, Command.WAIT_FOR_EVER, claim);
      on.apply(acquire);
    }

    CommandResult answer() {
      return on.machine.sessions().answer(session, acquire.request().id()).orElseThrow();
    }

    CommandResult.Granted grant() {
      return (CommandResult.Granted) answer();
    }

    Skip.Reason skip() {
      return ((CommandResult.Skipped) answer()).skip().reason();
    }

    CommandResult start() {
      return on.apply(new Command.Start(session, JOB, grant().token()));
    }

    void end(RunOutcome outcome, @Nullable Integer exitCode) {
      on.apply(
          new Command.Release(
              on.next(session),
              acquire.lock(),
              "main",
              grant().token(),
              0,
              outcome,
              exitCode,
              false,
              false));
      on.close(session);
    }
  }

  private List<PeriodEntry> periods(LockName lock) {
    return Snapshots.restore(Snapshots.bytes(on.machine)).jobs().find(lock).orElseThrow().periods();
  }

  private List<PeriodOutcome> outcomes() {
    return periods(JOB).stream().map(PeriodEntry::outcome).toList();
  }

  @Test
  void aStandbyCostsAnAttemptOnlyOnceItHasConfirmed() {
    enable(Feature.CONFIRMED_STARTS);
    Host first = new Host(JOB, claim(1, 2, 0));
    Host dead = new Host(JOB, claim(1, 2, 0));
    Host live = new Host(JOB, claim(1, 2, 0));
    Host last = new Host(JOB, claim(1, 2, 0));
    first.end(RunOutcome.FAILED, 3);
    on.expire(dead.session);
    assertThat(live.grant().attempt()).isEqualTo(new Attempt(claim(1).periodMillis(), 2, true));
    assertThat(live.start()).isEqualTo(new CommandResult.Started(JOB)).isEqualTo(live.start());
    on.expire(live.session);
    assertThat(last.skip()).isEqualTo(Skip.Reason.DONE);
  }

  @Test
  void aGrantThatWasTakenAwayCannotBeConfirmed() {
    enable(Feature.CONFIRMED_STARTS);
    Host first = new Host(JOB, claim(1));
    Host slow = new Host(JOB, claim(1));
    first.end(RunOutcome.FAILED, 3);
    on.apply(new Command.ForceRelease("n", JOB));
    assertThat(slow.start()).isInstanceOf(CommandResult.NotHolder.class);
    assertThat(periods(JOB))
        .containsExactly(
            new PeriodEntry(
                claim(1).periodMillis(), claim(2).periodMillis(), PeriodOutcome.FAILED, 1, 0, 3));
  }

  @Test
  void aRetryDelayHoldsUpOnlyTheNextAttemptOfItsPeriod() {
    enable(Feature.CONFIRMED_STARTS);
    new Host(JOB, claim(1, 2, 500)).end(RunOutcome.FAILED, 1);
    Host standby = new Host(JOB, claim(1, 2, 500));
    assertThat(standby.answer()).isInstanceOf(CommandResult.Queued.class);
    assertThat(on.machine.timers().timedHolds()).hasSize(1);

    Host tomorrow = new Host(JOB, claim(2, 1, 500));
    assertThat(standby.skip()).isEqualTo(Skip.Reason.RUNNING);
    tomorrow.end(RunOutcome.FAILED, 1);
    assertThat(on.machine.locks().isTaken(JOB)).as("after the last attempt").isFalse();
  }

  @Test
  void aLaterPeriodInTheQueueLetsNoStandbySkipTheDelay() {
    enable(Feature.CONFIRMED_STARTS);
    Host first = new Host(JOB, claim(1, 0, 500));
    Host standby = new Host(JOB, claim(1, 0, 500));
    Host tomorrow = new Host(JOB, claim(2));
    first.end(RunOutcome.FAILED, 1);
    assertThat(standby.skip()).isEqualTo(Skip.Reason.RUNNING);
    assertThat(tomorrow.answer()).isInstanceOf(CommandResult.Granted.class);
  }

  @Test
  void aResetDuringARetryDelayGrantsThePeriodToTheStandbys() {
    enable(Feature.CONFIRMED_STARTS);
    Host failing = new Host(JOB, claim(1, 2, 500));
    Host first = new Host(JOB, claim(1, 2, 500));
    Host second = new Host(JOB, claim(1, 2, 500));
    failing.end(RunOutcome.FAILED, 1);
    on.apply(new Command.ResetJob("n", JOB));
    assertThat(first.grant().attempt()).isEqualTo(new Attempt(claim(1).periodMillis(), 1, true));
    assertThat(second.answer()).isInstanceOf(CommandResult.Queued.class);
    first.end(RunOutcome.SUCCEEDED, 0);
    assertThat(second.skip()).isEqualTo(Skip.Reason.DONE);
  }

  @Test
  void noNumberOfSuccessesErasesTheLastBadPeriod() {
    enable(Feature.JOB_HISTORY);
    new Host(JOB, claim(1)).end(RunOutcome.SUCCEEDED, 0);
    for (int day = 400; day < 440; day++) {
      new Host(JOB, claim(day)).end(RunOutcome.SUCCEEDED, 0);
    }
    assertThat(periods(JOB))
        .hasSize(16)
        .startsWith(PeriodEntry.missed(claim(2).periodMillis(), claim(400).periodMillis()));
  }

  private CommandResult repair(String nonce, long day, long lastDay) {
    return on.apply(new Command.RepairJob(nonce, JOB, claim(day).periodMillis(), claim(lastDay)));
  }

  @Test
  void aRepairedPeriodIsDoneAndOnlyABadOneCanBeRepaired() {
    enable(Feature.JOB_HISTORY);
    new Host(JOB, claim(1)).end(RunOutcome.SUCCEEDED, 0);
    Host failing = new Host(JOB, claim(3, 0, 500));
    Host standby = new Host(JOB, claim(3));
    assertThat(repair("a", 3, 3)).isInstanceOf(CommandResult.InUse.class);
    assertThat(repair("b", 1, 1)).isEqualTo(new CommandResult.JobRepaired(JOB, 0));
    repair("c", 2, 2);
    failing.end(RunOutcome.FAILED, 1);
    repair("d", 3, 3);
    assertThat(standby.skip()).isEqualTo(Skip.Reason.DONE);
    assertThat(on.machine.locks().isTaken(JOB)).isFalse();

    repair("e", 4, 9);
    assertThat(new Host(JOB, claim(9)).skip()).isEqualTo(Skip.Reason.DONE);
    new Host(JOB, claim(10)).end(RunOutcome.SUCCEEDED, 0);
    assertThat(outcomes())
        .containsExactly(
            PeriodOutcome.SUCCEEDED,
            PeriodOutcome.REPAIRED,
            PeriodOutcome.REPAIRED,
            PeriodOutcome.REPAIRED,
            PeriodOutcome.SUCCEEDED);
  }

  @Test
  void aRunOfLevelEightEntersTheHistory() {
    enable(Feature.PERIODS);
    new Host(JOB, claimOfLevelEight(1)).end(RunOutcome.SUCCEEDED, null);
    Host running = new Host(JOB, claimOfLevelEight(2));
    enable(Feature.JOB_HISTORY);
    running.end(RunOutcome.FAILED, 1);
    assertThat(new Host(JOB, claim(3)).grant().attempt()).isNotNull();
    assertThat(outcomes())
        .containsExactly(PeriodOutcome.SUCCEEDED, PeriodOutcome.FAILED, PeriodOutcome.RUNNING);
  }

  @Test
  void retiringGoesByPagesAndSparesRunningJobsAndOtherPrefixes() {
    on.checkingEvery(1_000);
    enable(Feature.JOB_HISTORY);
    for (int job = 0; job < 1_200; job++) {
      new Host(name(job), claim(1)).end(RunOutcome.SUCCEEDED, 0);
    }
    new Host(JOB, claim(1)).end(RunOutcome.SUCCEEDED, 0);
    assertThat(new Host(name(0), claim(2)).answer()).isInstanceOf(CommandResult.Granted.class);
    String after = name(999).value();
    assertThat(on.apply(new Command.RetireJobs("a", "c/", "")))
        .isEqualTo(new CommandResult.JobsRetired(999, 1, after));
    assertThat(on.apply(new Command.RetireJobs("b", "c/", after)))
        .isEqualTo(new CommandResult.JobsRetired(200, 0, ""));
    assertThat(Snapshots.restore(Snapshots.bytes(on.machine)).jobs().count()).isEqualTo(2);
  }

  private static LockName name(int job) {
    return LockName.of("c/" + (10_000 + job));
  }

  /** Adds jobs until one is refused, and returns the field of the refusal. */
  private String fill(PeriodClaim claim, RunOutcome outcome) {
    on.checkingEvery(5_000).limit(Limit.STATE_BYTES, 1 << 20);
    while (true) {
      Host host = new Host(name(on.machine.jobs().count()), claim);
      if (host.answer() instanceof CommandResult.LimitExceeded refusal) {
        on.close(host.session);
        return refusal.field();
      }
      host.end(outcome, null);
    }
  }

  private void runAllForWeeks() {
    for (int day = 2; day < 20; day++) {
      for (int job = 0; job < on.machine.jobs().count(); job++) {
        new Host(name(job), claim(day)).end(RunOutcome.SUCCEEDED, 0);
      }
    }
  }

  @Test
  void recordsLeaveAReserveHoweverTheyGrow() {
    enable(Feature.JOB_HISTORY);
    assertThat(fill(claim(1), RunOutcome.FAILED)).isEqualTo("jobs");
    runAllForWeeks();
    for (int lock = 0; lock < 40; lock++) {
      assertThat(on.lock(on.open(), "plain/" + lock)).isInstanceOf(CommandResult.Granted.class);
    }
  }

  @Test
  void everyJobOfAFullStateKeepsRunningAfterTheUpgradeWithAShorterHistory() {
    enable(Feature.PERIODS);
    assertThat(fill(claimOfLevelEight(1), RunOutcome.SUCCEEDED)).isEqualTo("stateBytes");
    long before = on.machine.capacity().counts().bytes();
    enable(Feature.JOB_HISTORY);
    runAllForWeeks();
    assertThat(on.machine.capacity().counts().bytes()).isEqualTo(before);
    assertThat(periods(name(0))).hasSizeBetween(2, 13);
  }
}
