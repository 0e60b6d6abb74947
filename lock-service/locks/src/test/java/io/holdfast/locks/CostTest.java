package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.FencingToken;
import io.holdfast.api.RequestId;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.Request;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * No command costs more than a stated number of steps, whatever came before it. The expensive
 * inputs are searched for: a scenario is a list of what clients do and how often, and the search
 * keeps every change that makes some command dearer.
 */
@Tag("slow")
class CostTest {
  /** Steps of one command for each thing that happens by it. */
  private static final long STEPS_MAX = 1_000;

  /** The same of a request that has to wait, and is looked at for deadlocks. */
  private static final long STEPS_OF_A_WAIT_MAX = 20_000;

  private static final long STEPS_OF_A_ROW_MAX = 60;

  /** Enough for a command that looks at all that came before to exceed either bound. */
  private static final int COMMANDS_MAX = 4_000;

  private static final int ROUNDS = 60;

  /** What clients can do that leaves something behind. */
  private enum Habit {
    OPEN_SESSIONS,
    TAKE_LOCKS,
    SHARE_ONE_LOCK,
    WAIT_IN_A_CHAIN,
    WAIT_FOR_THE_SHARED_LOCK,
    WAIT_FOR_MANY_IN_ONE_SESSION,
    WAIT_FOR_SEVERAL_AT_ONCE,
    ASK_AGAIN,
    GIVE_BACK
  }

  /**
   * @param actors how many actors wait in each session; 0 for none
   */
  private record Phase(Habit habit, int count, int actors) {}

  private static final Phase ALONE = new Phase(Habit.SHARE_ONE_LOCK, 1, 0);

  private record Finding(long steps, boolean waits, Command command) {}

  @Test
  @Tag("nightly")
  void noCommandCostsMoreThanItsBoundWhateverCameBefore() {
    for (boolean waits : new boolean[] {false, true}) {
      Random random = new Random(1);
      List<Phase> worst = new ArrayList<>();
      Finding dearest = new Finding(0, waits, new Command.CloseSession(1));
      for (int round = 0; round < ROUNDS; round++) {
        List<Phase> candidate = changed(worst, random);
        Finding found = new Run(waits).dearest(candidate);
        if (found.steps() >= dearest.steps()) {
          worst = candidate;
          dearest = found;
        }
      }
      assertThat(dearest.steps())
          .as("%s after %s", dearest.command(), worst)
          .isLessThan(waits ? STEPS_OF_A_WAIT_MAX : STEPS_MAX);
    }
  }

  @Test
  void aListCostsByItsRowsHoweverManyHoldEachLock() {
    Run run = new Run(false);
    run.dearest(List.of(new Phase(Habit.OPEN_SESSIONS, 99, 0)));
    for (int lock = 0; lock < 50; lock++) {
      for (int holder = 0; holder < 100; holder++) {
        run.acquire(run.session(holder), "x" + lock, AcquireMode.shared(), ALONE, false);
      }
    }
    assertThat(run.machine.list(50)).isBetween(50L, 50 * STEPS_OF_A_ROW_MAX);
  }

  private static List<Phase> changed(List<Phase> phases, Random random) {
    List<Phase> changed = new ArrayList<>(phases);
    if (changed.size() > 1 && random.nextInt(4) == 0) {
      changed.remove(random.nextInt(changed.size()));
    }
    Habit habit = Habit.values()[random.nextInt(Habit.values().length)];
    Phase phase = new Phase(habit, 1 << random.nextInt(12), random.nextInt(3));
    if (changed.isEmpty() || random.nextInt(3) > 0) {
      changed.add(random.nextInt(changed.size() + 1), phase);
    } else {
      changed.set(random.nextInt(changed.size()), phase);
    }
    return changed;
  }

  /** One scenario on a machine of its own. */
  private static final class Run {
    private final boolean waits;
    private final StepCounter machine = new StepCounter();
    private final List<Long> sessions = new ArrayList<>();
    private final List<Finding> found = new ArrayList<>();
    private final List<Command> waiting = new ArrayList<>();
    private int commands;
    private int taken;
    private int given;

    Run(boolean waits) {
      this.waits = waits;
      machine.apply(new Command.Activate(CommandCodec.LEVEL_MAX));
      open();
    }

    Finding dearest(List<Phase> phases) {
      for (Phase phase : phases) {
        for (int at = 0; at < phase.count() && commands < COMMANDS_MAX; at++) {
          act(phase, at);
        }
      }
      return found.stream()
          .filter(finding -> finding.waits() == waits)
          .max(Comparator.comparingLong(Finding::steps))
          .orElse(new Finding(0, waits, new Command.CloseSession(1)));
    }

    private void act(Phase phase, int at) {
      AcquireMode alone = AcquireMode.exclusive();
      switch (phase.habit()) {
        case OPEN_SESSIONS -> open();
        case TAKE_LOCKS -> acquire(session(taken), name(taken++), alone, phase, false);
        case SHARE_ONE_LOCK -> acquire(session(at), "shared", AcquireMode.shared(), phase, false);
        case WAIT_IN_A_CHAIN -> acquire(session(at + 1), name(at), alone, phase, true);
        case WAIT_FOR_THE_SHARED_LOCK -> acquire(session(at), "shared", alone, phase, true);
        case WAIT_FOR_MANY_IN_ONE_SESSION -> acquire(session(0), name(at), alone, phase, true);
        case WAIT_FOR_SEVERAL_AT_ONCE -> acquireAll(session(at), at, phase);
        case ASK_AGAIN -> {
          if (!waiting.isEmpty()) {
            // Its answer may be forgotten by now; then it is looked at for deadlocks once more.
            apply(waiting.get(waiting.size() - 1 - at % waiting.size()), true);
          }
        }
        case GIVE_BACK ->
            apply(
                TestCommands.release(
                    request(session(given)), LockName.of(name(given++)), "o", new FencingToken(1)),
                false);
      }
    }

    private void open() {
      apply(TestCommands.open(name(sessions.size()), 60_000, "", ""), false);
      sessions.add(machine.index());
    }

    private long session(int number) {
      return sessions.get(number % sessions.size());
    }

    /** Texts that all have the same {@code String.hashCode}. */
    private static String name(int number) {
      StringBuilder name = new StringBuilder(32);
      for (int bit = 0; bit < 16; bit++) {
        name.append((number >> bit & 1) == 0 ? "Aa" : "BB");
      }
      return name.toString();
    }

    private Request request(long session) {
      return new Request(session, RequestId.of(name(commands)), 0);
    }

    private static @Nullable String actor(Phase phase, long session) {
      return phase.actors() == 0 ? null : "actor" + session % phase.actors();
    }

    private void acquire(
        long session, String lock, AcquireMode mode, Phase phase, boolean mayWait) {
      apply(
          TestCommands.acquire(
              request(session),
              LockName.of(lock),
              "o",
              mode,
              mayWait ? Command.WAIT_FOR_EVER : Command.NO_WAIT,
              0,
              actor(phase, session)),
          mayWait);
    }

    private void acquireAll(long session, int first, Phase phase) {
      List<Command.Item> items = new ArrayList<>();
      for (int at = 0; at < 8; at++) {
        items.add(new Command.Item(LockName.of(name(first + at)), AcquireMode.exclusive()));
      }
      apply(
          new Command.AcquireAll(
              request(session),
              "o",
              items,
              Command.WAIT_FOR_EVER,
              0,
              actor(phase, session),
              List.of()),
          true);
    }

    private void apply(Command command, boolean mayWait) {
      commands++;
      long steps = machine.apply(command);
      found.add(new Finding(steps / (1 + machine.events()), mayWait, command));
      if (mayWait) {
        waiting.add(command);
      }
    }
  }
}
