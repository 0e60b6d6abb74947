package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Attempt;
import io.holdfast.api.Feature;
import io.holdfast.api.JobTiming;
import io.holdfast.api.PeriodEntry;
import io.holdfast.api.PeriodOutcome;
import io.holdfast.api.RunOutcome;
import io.holdfast.api.Skip;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockEvent.RequestRef;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.PeriodClaim;
import io.holdfast.locks.view.JobView;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.spi.StateMachine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Random commands of all kinds, of which half the exclusive acquires name a period. They are judged
 * by a model that remembers every period, where the machine remembers two runs.
 */
class GeneratedPeriodsTest {
  private static final RunOutcome[] REPORTED = {
    RunOutcome.SUCCEEDED, RunOutcome.FAILED, RunOutcome.GIVEN_BACK, null
  };

  /** Everything that has happened to the periods of one lock. */
  private static final class History {
    final TreeMap<Long, Integer> attempts = new TreeMap<>();
    final Set<Long> successes = new HashSet<>();
    long running;
    boolean unconfirmed;

    boolean mayGrant(PeriodClaim claim) {
      long period = claim.periodMillis();
      return !successes.contains(period) && attempts.higherKey(period) == null && !isUsedUp(claim);
    }

    boolean isUsedUp(PeriodClaim claim) {
      return claim.maxAttempts() > 0
          && running != claim.periodMillis()
          && attempts.getOrDefault(claim.periodMillis(), 0) >= claim.maxAttempts();
    }
  }

  private final Map<LockName, History> histories = new HashMap<>();
  private final Map<RequestRef, Command.Acquire> waiting = new HashMap<>();
  private final Map<Command, Command> withPeriods = new HashMap<>();
  private final TreeMap<String, Integer> seen = new TreeMap<>();
  private final List<Command> starts = new ArrayList<>();
  private LockStateMachine machine = new LockStateMachine();

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2})
  void aPeriodIsGrantedExactlyWhenItsWholeHistoryAllowsIt(long seed) {
    Random random = new Random(seed);
    RandomCommands commands = new RandomCommands(seed, 1);
    StateMachine.SnapshotView view = machine.beginSnapshot();
    byte[] atView = Snapshots.bytes(machine);
    for (long index = 1; index < 30_000; index++) {
      long now = index;
      Command drawn =
          starts.isEmpty() || random.nextInt(20) > 0 ? commands.next(machine, 1) : starts.remove(0);
      Command command = withPeriods.computeIfAbsent(drawn, it -> withPeriod(it, now, random));
      boolean dated = Feature.PERIODS.isIn(machine.level());
      CommandResult result =
          machine.apply(new EntryId(1, index), CommandCodec.encode(command, dated ? index : 0));
      if (result instanceof CommandResult.SessionOpened opened) {
        commands.opened(opened.session());
      }
      judge(command, result);
      machine.checkInvariants();
      if (index % 10 == 0) {
        machine.jobs().list("", "", 100).forEach(this::compareHistory);
      }
      if (random.nextInt(100) == 0) {
        assertThat(Snapshots.rest(view, 1_024)).isEqualTo(atView);
        atView = Snapshots.bytes(machine);
        machine = Snapshots.restore(atView);
        view = machine.beginSnapshot();
      }
    }
    assertThat(seen)
        .containsKeys(
            "granted",
            "retried",
            "standby DONE",
            "standby SUPERSEDED",
            "DONE",
            "SUPERSEDED",
            "RUNNING",
            "used up",
            "confirmed",
            "unheard",
            "gap");
  }

  private static Command withPeriod(Command command, long index, Random random) {
    if (command instanceof Command.Acquire it
        && it.mode().lockMode().isAlone()
        && random.nextInt(4) > 0) {
      long period = 1 + index / 300 + random.nextInt(2);
      JobTiming timing = JobTiming.UNKNOWN.endingAt(period + 1, period + 2);
      PeriodClaim.Terms terms =
          new PeriodClaim.Terms(
              timing, 500L * random.nextInt(2), random.nextBoolean(), index % 3 == 0, 0);
      PeriodClaim claim =
          new PeriodClaim(
              period, period + 2, "UTC", random.nextInt(3), index < 5_000 ? null : terms);
      return new Command.Acquire(
          it.request(),
          it.lock(),
          it.owner(),
          it.mode(),
          it.waitMillis(),
          it.holdMillis(),
          it.actor(),
          false,
          it.using(),
          claim);
    }
    if (command instanceof Command.Release it) {
      RunOutcome outcome = REPORTED[random.nextInt(REPORTED.length)];
      return new Command.Release(
          it.request(),
          it.lock(),
          it.owner(),
          it.token(),
          it.keepMillis(),
          outcome,
          null,
          false,
          false);
    }
    return command;
  }

  private History history(LockName lock) {
    return histories.computeIfAbsent(lock, unknown -> new History());
  }

  private void judge(Command command, CommandResult result) {
    if (command instanceof Command.Start start && result instanceof CommandResult.Started) {
      history(start.lock()).unconfirmed = false;
      seen.merge("confirmed", 1, Integer::sum);
    }
    List<LockEvent> events = new ArrayList<>(machine.drainEvents());
    if (command instanceof Command.Acquire) {
      // A later period first ends a retry delay.
      int freed = events.stream().map(LockEvent.Freed.class::isInstance).toList().indexOf(true);
      follow(events.subList(0, freed + 1));
      events = events.subList(freed + 1, events.size());
    }
    if (command instanceof Command.Release release && result instanceof CommandResult.Released) {
      ended(history(release.lock()), release.outcome());
    }
    if (command instanceof Command.Acquire acquire && acquire.period() != null) {
      if (result instanceof CommandResult.Queued) {
        waiting.putIfAbsent(
            new RequestRef(acquire.request().session(), acquire.request().id()), acquire);
      } else if (result instanceof CommandResult.Granted granted) {
        granted(acquire, granted, false);
      } else if (result instanceof CommandResult.Skipped skipped) {
        skipped("", acquire, skipped.skip());
      }
    }
    follow(events);
    waiting
        .values()
        .forEach(
            it -> assertThat(history(it.lock()).mayGrant(it.period())).as("%s waits", it).isTrue());
  }

  private void follow(List<LockEvent> events) {
    Map<Command.Acquire, Skip> skips = new HashMap<>();
    for (LockEvent event : events) {
      if (event instanceof LockEvent.Freed freed) {
        ended(history(freed.lock()), RunOutcome.LOST);
      } else if (event instanceof LockEvent.WaitGranted granted
          && waiting.containsKey(granted.request())) {
        granted(waiting.remove(granted.request()), (CommandResult.Granted) granted.answer(), true);
      } else if (event instanceof LockEvent.WaitEnded end && waiting.containsKey(end.request())) {
        Command.Acquire standby = waiting.remove(end.request());
        if (end.skip() != null && end.skip().reason() == Skip.Reason.SUPERSEDED) {
          skips.put(
              standby, end.skip()); // Its event comes before that of the later period's grant.
        } else if (end.skip() != null) {
          skipped("standby ", standby, end.skip());
        }
      }
    }
    skips.forEach((standby, skip) -> skipped("standby ", standby, skip));
  }

  private void compareHistory(JobView job) {
    History history = history(job.lock().name());
    assertThat(job.periods())
        .last()
        .extracting(PeriodEntry::periodMillis)
        .isEqualTo(history.attempts.lastKey());
    for (PeriodEntry entry : job.periods()) {
      long period = entry.periodMillis();
      int attempts = history.attempts.getOrDefault(period, 0);
      PeriodOutcome undone = attempts == 0 ? PeriodOutcome.MISSED : PeriodOutcome.FAILED;
      PeriodOutcome ended = history.successes.contains(period) ? PeriodOutcome.SUCCEEDED : undone;
      assertThat(entry.outcome())
          .isEqualTo(history.running == period ? PeriodOutcome.RUNNING : ended);
      assertThat(entry.attempts()).isEqualTo(attempts);
      if (!history.attempts.containsKey(period)) {
        assertThat(entry.endMillis()).isEqualTo(history.attempts.higherKey(period));
        seen.merge("gap", 1, Integer::sum);
      }
    }
  }

  private void granted(Command.Acquire acquire, CommandResult.Granted grant, boolean waited) {
    Attempt attempt = grant.attempt();
    History history = history(acquire.lock());
    assertThat(history.running).isZero();
    assertThat(history.mayGrant(acquire.period())).as("%s is granted", acquire).isTrue();
    history.running = acquire.period().periodMillis();
    PeriodClaim.Terms terms = acquire.period().termsOrNone();
    history.unconfirmed = terms.confirmsEveryStart() || (waited && terms.confirmsStart());
    if (history.unconfirmed) {
      starts.add(new Command.Start(acquire.request().session(), grant.lock(), grant.token()));
    }
    assertThat(attempt)
        .isEqualTo(
            new Attempt(
                history.running,
                history.attempts.merge(history.running, 1, Integer::sum),
                history.unconfirmed));
    seen.merge(attempt.number() == 1 ? "granted" : "retried", 1, Integer::sum);
  }

  private void ended(History history, RunOutcome outcome) {
    if (history.running != 0
        && history.unconfirmed
        && (outcome == null || outcome == RunOutcome.LOST)) {
      outcome = RunOutcome.GIVEN_BACK;
      seen.merge("unheard", 1, Integer::sum);
    }
    if (history.running != 0 && outcome == RunOutcome.SUCCEEDED) {
      assertThat(history.successes.add(history.running)).isTrue();
    } else if (history.running != 0 && outcome == RunOutcome.GIVEN_BACK) {
      history.attempts.merge(history.running, -1, Integer::sum);
    }
    history.running = 0;
  }

  private void skipped(String who, Command.Acquire acquire, Skip skip) {
    History history = history(acquire.lock());
    PeriodClaim claim = acquire.period();
    boolean isTrue =
        switch (skip.reason()) {
          case RUNNING -> history.mayGrant(claim);
          case DONE ->
              skip.run().outcome() == RunOutcome.SUCCEEDED
                  ? history.successes.contains(claim.periodMillis())
                  : history.isUsedUp(claim);
          case SUPERSEDED ->
              skip.run().periodMillis() > claim.periodMillis()
                  && history.attempts.containsKey(skip.run().periodMillis());
        };
    assertThat(isTrue).as("%s is told %s", acquire, skip).isTrue();
    boolean isUsedUp =
        skip.reason() == Skip.Reason.DONE && skip.run().outcome() != RunOutcome.SUCCEEDED;
    seen.merge(isUsedUp ? "used up" : who + skip.reason(), 1, Integer::sum);
  }
}
