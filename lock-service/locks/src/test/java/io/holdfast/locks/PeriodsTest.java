package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Attempt;
import io.holdfast.api.Feature;
import io.holdfast.api.FencingToken;
import io.holdfast.api.JobRecord;
import io.holdfast.api.Run;
import io.holdfast.api.RunOutcome;
import io.holdfast.api.Skip;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.PeriodClaim;
import io.holdfast.locks.command.Request;
import io.holdfast.raft.EntryId;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PeriodsTest {
  private static final LockName JOB = LockName.of("job");

  private final Machine on = at(Feature.PERIODS.level());

  private static Machine at(int level) {
    Machine machine = new Machine();
    machine.apply(new Command.Activate(level));
    return machine;
  }

  static Command.Acquire ask(Request request, LockName lock, long waitMillis, PeriodClaim period) {
    return new Command.Acquire(
        request,
        lock,
        "main",
        AcquireMode.exclusive(),
        waitMillis,
        0,
        null,
        false,
        List.of(),
        period);
  }

  private Command.Acquire ask(long session, long period) {
    return ask(
        on.next(session), JOB, Command.WAIT_FOR_EVER, new PeriodClaim(period, period + 2, "", 0));
  }

  private Command.Release end(long session, LockName lock, long token, RunOutcome outcome) {
    return new Command.Release(
        on.next(session), lock, "main", new FencingToken(token), 0, outcome, null, false, false);
  }

  private long succeed(long period) {
    long session = on.open();
    CommandResult.Granted granted = (CommandResult.Granted) on.apply(ask(session, period));
    on.apply(end(session, JOB, granted.token().value(), RunOutcome.SUCCEEDED));
    return session;
  }

  private Skip skipOf(Command.Acquire acquire) {
    CommandResult answer =
        on.machine
            .sessions()
            .answer(acquire.request().session(), acquire.request().id())
            .orElseThrow();
    return ((CommandResult.Skipped) answer).skip();
  }

  private Skip refusal(long period) {
    Command.Acquire late = ask(on.open(), period);
    on.apply(late);
    return skipOf(late);
  }

  private JobRecord record() {
    return on.machine.jobs().list("", "", 1).get(0).record();
  }

  @Test
  void everyStandbyIsDoneInTheEntryOfTheSuccessEvenBehindAnotherRequest() {
    long first = on.open();
    long byHand = on.open();
    Command.Acquire standby = ask(on.open(), 10);
    on.apply(ask(first, 10));
    on.lock(byHand, "job");
    on.apply(standby);

    on.apply(end(first, JOB, 1, RunOutcome.SUCCEEDED));

    assertThat(skipOf(standby)).isEqualTo(new Skip(Skip.Reason.DONE, 10, record().lastSuccess()));
    assertThat(on.holders("job")).containsExactly(byHand);
  }

  @Test
  void runsAreDatedByTheirEntriesAlsoAfterAnExpiry() {
    long first = on.open();
    long second = on.open();
    dated(ask(first, 10), 1_000);
    dated(ask(second, 10), 2_000);
    dated(new Command.ExpireSessions(on.term, List.of(first)), 3_000);
    dated(end(second, JOB, 2, RunOutcome.SUCCEEDED), 4_000);

    assertThat(record().lastSuccess())
        .isEqualTo(new Run(10, "", 2, 2, "test", "main", 3_000, 4_000, RunOutcome.SUCCEEDED));
  }

  private CommandResult dated(Command command, long wallMillis) {
    byte[] bytes = CommandCodec.encode(command, wallMillis);
    assertThat(CommandCodec.decode(bytes)).isEqualTo(command);
    return on.machine.apply(new EntryId(on.term, ++on.index), bytes);
  }

  @Test
  void belowItsLevelNoCommandOfPeriodsRuns() {
    Machine old = at(Feature.OVERTAKING.level());
    long session = old.open();

    assertThat(old.apply(ask(session, 10))).isInstanceOf(CommandResult.Malformed.class);
    assertThat(old.apply(new Command.ResetJob("n", JOB)))
        .isInstanceOf(CommandResult.Malformed.class);
    assertThat(
            old.machine.apply(new EntryId(1, 9), CommandCodec.encode(new Command.Forget(JOB), 1)))
        .isInstanceOf(CommandResult.Malformed.class);
  }

  @Test
  void aRetryGetsItsAnswerAndAnotherPeriodOrOutcomeUnderItsIdDoesNot() {
    long session = on.open();
    Command.Acquire first = ask(session, 10);
    CommandResult granted = on.apply(first);
    Command.Release failed = end(session, JOB, 1, RunOutcome.FAILED);
    on.apply(failed);

    assertThat(((CommandResult.Granted) granted).attempt()).isEqualTo(new Attempt(10, 1, false));
    assertThat(on.apply(first)).isEqualTo(new CommandResult.Repeated(granted));
    assertThat(on.apply(ask(first.request(), JOB, 0, new PeriodClaim(11, 0, "", 0))))
        .isInstanceOf(CommandResult.RequestIdReused.class);
    assertThat(
            on.apply(
                new Command.Release(
                    failed.request(),
                    JOB,
                    "main",
                    failed.token(),
                    0,
                    RunOutcome.SUCCEEDED,
                    null,
                    false,
                    false)))
        .isInstanceOf(CommandResult.RequestIdReused.class);
  }

  @Test
  void aRecordIsNeverEvictedAndANewJobIsRefusedInstead() {
    long session = succeed(10);
    on.limit(Limit.LOCKS, 1);

    assertThat(on.lock(session, "other")).isInstanceOf(CommandResult.LimitExceeded.class);
    assertThat(refusal(10).reason()).isEqualTo(Skip.Reason.DONE);
  }

  @Test
  void recordsFillTheStateUpToItsLimitAndAllOfThemStay() {
    on.limit(Limit.STATE_BYTES, Limit.STATE_BYTES.min());
    long session = on.open();
    int jobs = 0;
    while (run(session, LockName.of("jobs/" + jobs)) instanceof CommandResult.Released) {
      jobs++;
    }

    on.machine.checkInvariants();
    assertThat(on.machine.jobs().count()).isEqualTo(jobs).isBetween(500, 2_000);
    assertThat(on.machine.capacity().counts().bytes()).isLessThanOrEqualTo(Limit.STATE_BYTES.min());
  }

  /** Without the check of invariants, which takes linear time. */
  private CommandResult run(long session, LockName lock) {
    long period = 1_780_362_000_000L;
    Request request = new Request(session, io.holdfast.api.RequestId.of(on.index), on.index);
    PeriodClaim claim = new PeriodClaim(period, period + 172_800_000, "Europe/Berlin", 0);
    CommandResult result = dated(ask(request, lock, 0, claim), period + 40);
    return result instanceof CommandResult.Granted granted
        ? dated(
            new Command.Release(
                Request.of(session, on.index),
                lock,
                "main",
                granted.token(),
                0,
                RunOutcome.SUCCEEDED,
                null,
                false,
                false),
            period + 900)
        : result;
  }

  /** The manual quotes both sizes. */
  @Tag("slow")
  @Test
  void aHundredThousandRecordsSurviveASnapshot() {
    int jobs = 100_000;
    on.apply(TestCommands.open("host", 10_000, "12345@worker-17.example.com", ""));
    long session = on.index;
    for (int job = 0; job < jobs; job++) {
      run(session, LockName.of("jobs/report-" + (100_000 + job)));
      on.machine.drainEvents();
    }
    byte[] snapshot = Snapshots.bytes(on.machine);

    LockStateMachine restored = Snapshots.restore(snapshot);

    assertThat(restored.jobs().count()).isEqualTo(jobs);
    assertThat(restored.jobs().list("", "jobs/report-150000", 9))
        .isEqualTo(on.machine.jobs().list("", "jobs/report-150000", 9));
    assertThat(restored.stateDigest()).isEqualTo(on.machine.stateDigest());
    assertThat(snapshot.length / jobs).isBetween(100, 120);
    assertThat(restored.capacity().counts().bytes() / jobs).isBetween(950L, 1_050L);
  }

  @Test
  void onlyAResetReopensAPeriodAndItTakesEffectOnce() {
    succeed(10);
    JobRecord before = record();
    assertThat(on.apply(new Command.Forget(JOB))).isEqualTo(new CommandResult.HasJob(JOB));

    assertThat(on.apply(new Command.ResetJob("n", JOB)))
        .isEqualTo(new CommandResult.JobReset(JOB, before));
    succeed(10);
    on.apply(new Command.ResetJob("n", JOB));

    assertThat(refusal(10).reason()).isEqualTo(Skip.Reason.DONE);
    assertThat(Snapshots.restore(Snapshots.bytes(on.machine)).stateDigest())
        .isEqualTo(on.machine.stateDigest());
  }

  @Test
  void aRunningPeriodIsNotReset() {
    on.apply(ask(on.open(), 10));

    assertThat(on.apply(new Command.ResetJob("n", JOB))).isInstanceOf(CommandResult.InUse.class);
  }

  @Test
  void aJobIsOverdueWhenThePeriodAfterItsLastSuccessHasEnded() {
    long session = succeed(10);
    on.apply(ask(session, 11));
    on.apply(end(session, JOB, 2, RunOutcome.FAILED));
    assertThat(on.machine.jobs().overdue(11)).isZero();
    assertThat(on.machine.jobs().overdue(12)).isOne();

    succeed(12);

    assertThat(on.machine.jobs().overdue(13)).isZero();
  }

  @Test
  void aKeptLockNamesItsClientAfterTheSessionAndASnapshot() {
    long session = on.open();
    on.lock(session, "job");
    on.apply(
        new Command.Release(
            on.next(session), JOB, "o", new FencingToken(1), 1_000, null, null, false, false));
    on.close(session);

    LockStateMachine restored = Snapshots.restore(Snapshots.bytes(on.machine));

    assertThat(restored.locks().keptBy(new HoldRef(JOB, new FencingToken(1)))).isEqualTo("test");
  }
}
