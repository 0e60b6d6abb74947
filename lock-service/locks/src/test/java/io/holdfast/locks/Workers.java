package io.holdfast.locks;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.JobWaiter;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.Request;
import io.holdfast.raft.EntryId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Threads that nest locks, against a machine and its leader's policy, in virtual milliseconds. */
final class Workers {
  /** What the service can know of who nests a hold. */
  enum Identity {
    WAITER,
    OWN_SESSION,
    /** The threads of one client that name no waiter. */
    SHARED_SESSION,
    /** Nothing shows the nesting. */
    SESSION_PER_ACQUIRE,
    /** Nested {@code holdfast lock} commands: a session for each, which names the enclosing one. */
    JOB
  }

  /**
   * Acquires that are made one after the other, each followed by work, and then released.
   *
   * @param steps one lock, or those of a multi-lock
   */
  record Program(List<List<Command.Item>> steps, int workMillisMax) {}

  private record Task(long millis, long number, Runnable action) {}

  private record Held(long session, CommandResult.Granted grant) {}

  static final long PAUSE_MILLIS = 25_000;

  final LockStateMachine machine = new LockStateMachine();
  int deadlocks;
  int overtakes;
  long nowMillis;

  private final OvertakingPolicy policy =
      new OvertakingPolicy(
          machine, PAUSE_MILLIS, unbounded -> Long.MAX_VALUE, OvertakingPolicy.SLICE_WAITS_MAX);
  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::millis).thenComparingLong(Task::number));
  private final Map<LockEvent.RequestRef, Worker> waiting = new LinkedHashMap<>();
  private final Random random;
  private final long sharedSession;
  private long index;
  private long numbers;
  private int overtakesInFlight;

  Workers(Random random, int level) {
    this.random = random;
    apply(new Command.Activate(level));
    sharedSession = open();
  }

  static Command.Item exclusive(String lock) {
    return new Command.Item(LockName.of(lock), AcquireMode.exclusive());
  }

  /** Starts a thread that runs so many programs in a row. */
  Worker start(Identity identity, int runs, Supplier<Program> programs) {
    Worker worker = new Worker(identity, runs, programs);
    after(0, worker::begin);
    return worker;
  }

  /** Returns false if nothing can happen any more, or not within that time. */
  boolean runUntil(BooleanSupplier done, long millisMax) {
    long endMillis = nowMillis + millisMax;
    while (!done.getAsBoolean()) {
      long untilPolicy = overtakesInFlight > 0 ? Long.MAX_VALUE : policy.untilDueNanos(nanos());
      long policyMillis = nowMillis + (untilPolicy == 0 ? 0 : 1 + untilPolicy / 1_000_000);
      long taskMillis = tasks.isEmpty() ? Long.MAX_VALUE : tasks.element().millis();
      if (Math.min(policyMillis, taskMillis) > endMillis) {
        return false;
      }
      nowMillis = Math.min(policyMillis, taskMillis);
      if (policyMillis <= taskMillis) {
        policy.takeDue(nanos()).forEach(this::commitSoon);
      } else {
        tasks.remove().action().run();
      }
    }
    return true;
  }

  private long nanos() {
    return TimeUnit.MILLISECONDS.toNanos(nowMillis);
  }

  private void commitSoon(Command.Overtake overtake) {
    overtakesInFlight++;
    after(
        random.nextInt(3),
        () -> {
          overtakesInFlight--;
          overtakes += grantsIn(apply(overtake)).isEmpty() ? 0 : 1;
        });
  }

  private void after(long millis, Runnable action) {
    tasks.add(new Task(nowMillis + millis, ++numbers, action));
  }

  private long open() {
    apply(TestCommands.open("nonce" + index, 10_000, "test", ""));
    return index;
  }

  private CommandResult apply(Command command) {
    CommandResult result = machine.apply(new EntryId(1, ++index), command);
    for (LockEvent event : machine.drainEvents()) {
      if (event instanceof LockEvent.WaitGranted it) {
        waiting.remove(it.request()).granted(it.request().session(), it.answer());
      }
    }
    return result;
  }

  private static List<CommandResult.Granted> grantsIn(CommandResult result) {
    if (result instanceof CommandResult.GrantedAll all) {
      return all.grants();
    }
    return result instanceof CommandResult.Granted one ? List.of(one) : List.of();
  }

  /** One thread. After a deadlock error it releases what it holds, and goes on. */
  final class Worker {
    private final Identity identity;
    private final Supplier<Program> programs;
    private final String name = "worker-" + ++numbers;
    private final long ownSession = open();
    private final List<Held> holds = new ArrayList<>();
    private Program program = new Program(List.of(), 0);
    private int step;
    private int runsLeft;

    private Worker(Identity identity, int runs, Supplier<Program> programs) {
      this.identity = identity;
      this.runsLeft = runs;
      this.programs = programs;
    }

    boolean isDone() {
      return runsLeft == 0;
    }

    private void begin() {
      program = programs.get();
      step = 0;
      acquire();
    }

    private void acquire() {
      long session =
          switch (identity) {
            case WAITER, SHARED_SESSION -> sharedSession;
            case OWN_SESSION -> ownSession;
            case SESSION_PER_ACQUIRE, JOB -> open();
          };
      Request request = Request.of(session, ++numbers);
      List<Command.Item> items = new ArrayList<>(program.steps().get(step++));
      items.sort(Comparator.comparing(Command.Item::lock));
      CommandResult result =
          apply(
              new Command.AcquireAll(
                  request, name, items, Command.WAIT_FOR_EVER, 0, waiter(), List.of()));
      if (result instanceof CommandResult.Queued) {
        waiting.put(new LockEvent.RequestRef(session, request.id()), this);
      } else if (result instanceof CommandResult.Deadlock) {
        deadlocks++;
        after(1, this::release);
      } else {
        granted(session, result);
      }
    }

    private @Nullable String waiter() {
      if (identity == Identity.JOB) {
        return JobWaiter.within(
            holds.isEmpty() ? null : "" + holds.get(holds.size() - 1).session());
      }
      return identity == Identity.WAITER ? name : null;
    }

    private void granted(long session, CommandResult result) {
      if (grantsIn(result).isEmpty()) {
        throw new AssertionError(name + " gets " + result);
      }
      grantsIn(result).forEach(grant -> holds.add(new Held(session, grant)));
      after(
          1 + random.nextInt(program.workMillisMax()),
          step < program.steps().size() ? this::acquire : this::release);
    }

    /** In any order, with time for others in between. */
    private void release() {
      if (!holds.isEmpty()) {
        Held held = holds.remove(random.nextInt(holds.size()));
        Request request = Request.of(held.session(), ++numbers);
        apply(TestCommands.release(request, held.grant().lock(), name, held.grant().token()));
        if ((identity == Identity.SESSION_PER_ACQUIRE || identity == Identity.JOB)
            && holds.stream().noneMatch(it -> it.session() == held.session())) {
          apply(new Command.CloseSession(held.session()));
        }
        after(random.nextInt(3), this::release);
      } else if (--runsLeft > 0) {
        after(random.nextInt(3), this::begin);
      }
    }
  }
}
