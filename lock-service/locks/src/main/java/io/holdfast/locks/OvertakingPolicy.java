package io.holdfast.locks;

import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.LockEvent.RequestRef;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * The leader's choice of requests that {@linkplain Command.Overtake overtake} waiting multi-locks.
 * A request passes at once if its {@link Nesting} is declared. Any other passes when it has to:
 * shortly before a time limit in its queue, or after the pause. See docs/clients.md.
 *
 * <p>Nothing here is replicated: any choice is safe, and a new leader starts afresh.
 */
public final class OvertakingPolicy {
  /** The shortest time for which a multi-lock is protected. */
  public static final long PAUSE_NANOS = 1_000_000_000;

  private static final long MILLI = 1_000_000;
  private static final long MARGIN_NANOS_MAX = 1_000 * MILLI;
  private static final long NEVER = Long.MAX_VALUE;
  private static final int COMMANDS_MAX = 256;

  /** A look at more holds and queue entries than this, or at a slice, delays the next one. */
  private static final int CHEAP_STEPS = 2_000;

  /** Multi-locks that one look follows. With more of them, a pass takes several looks. */
  public static final int SLICE_WAITS_MAX = 1_000;

  private static final long REST_NANOS_PER_STEP = 2_000;

  private final LockStateMachine machine;
  private final long pauseNanos;
  private final int sliceWaitsMax;
  private final ToLongFunction<RequestRef> untilTimeout;

  /** By the places of their multi-locks. */
  private final TreeMap<Long, Turn> turns = new TreeMap<>();

  /** The last place that the current pass has reached; 0 between passes. */
  private long passedUpTo;

  private long lookedAtIndex = -1;
  private long lookedNanos;
  private long restNanos;
  private long untilChangeNanos;

  /**
   * @param pauseMillis 0 or more
   * @param untilTimeout the nanoseconds that are left of a bounded wait
   * @param sliceWaitsMax how many multi-locks one look follows; 1 or more
   */
  public OvertakingPolicy(
      LockStateMachine machine,
      long pauseMillis,
      ToLongFunction<RequestRef> untilTimeout,
      int sliceWaitsMax) {
    this.sliceWaitsMax = sliceWaitsMax;
    this.machine = machine;
    this.pauseNanos = Math.min(pauseMillis, Command.WAIT_MILLIS_MAX) * MILLI;
    this.untilTimeout = untilTimeout;
  }

  /** The time until {@link #takeDue} has work, if no entry is applied meanwhile. */
  public long untilDueNanos(long nowNanos) {
    if (turns.isEmpty()) {
      return machine.multiLocks().isEmpty() ? NEVER : 0;
    }
    boolean isCurrent = passedUpTo == 0 && lookedAtIndex == machine.lastIndex();
    long due = Math.max(restNanos, isCurrent ? untilChangeNanos : 0);
    return due == NEVER ? NEVER : Math.max(0, due - (nowNanos - lookedNanos));
  }

  /** The commands to propose now. Ask again once they are applied or taken back. */
  public List<Command.Overtake> takeDue(long nowNanos) {
    if (untilDueNanos(nowNanos) > 0) {
      return List.of();
    }
    if (passedUpTo == 0 || turns.isEmpty()) {
      passedUpTo = 0;
      lookedAtIndex = machine.lastIndex();
      untilChangeNanos = NEVER;
    } else if (untilChangeNanos != NEVER) {
      untilChangeNanos -= nowNanos - lookedNanos;
    }
    lookedNanos = nowNanos;
    Nesting nesting = new Nesting(machine);
    Set<Wait> candidates = new TreeSet<>(Comparator.comparingLong(wait -> wait.queuedAt));
    for (Wait multi : nextSlice()) {
      turns.computeIfAbsent(multi.queuedAt, unknown -> new Turn()).follow(multi);
      nesting.steps += multi.entries.length;
      for (QueueEntry entry : multi.entries) {
        if (entry.next != null && entry.lock.fits(entry.next.mode)) {
          candidates.add(entry.next.wait);
        }
      }
    }
    Map<LockRecord, Front> fronts = new LinkedHashMap<>();
    List<Command.Overtake> chosen = new ArrayList<>();
    for (Wait wait : candidates) {
      List<QueueEntry> entries = List.of(wait.entries);
      if (chosen.size() < COMMANDS_MAX
          && entries.stream().allMatch(it -> it.lock.fits(it.mode))
          && entries.stream()
              .map(it -> fronts.computeIfAbsent(it.lock, lock -> new Front(lock, nesting)))
              .allMatch(front -> front.letsPass(wait, nesting))) {
        entries.forEach(it -> Objects.requireNonNull(fronts.get(it.lock)).firstImpassable = 0);
        chosen.add(new Command.Overtake(wait.requester.session().id, wait.request));
      }
    }
    boolean isCheap = passedUpTo == 0 && nesting.steps <= CHEAP_STEPS;
    restNanos = isCheap ? 0 : nesting.steps * REST_NANOS_PER_STEP;
    return chosen;
  }

  /** The next multi-locks of the pass. Drops the turns of those between them that have ended. */
  private List<Wait> nextSlice() {
    List<Wait> slice = new ArrayList<>();
    for (int left = sliceWaitsMax; left > 0; left--) {
      long known = Objects.requireNonNullElse(turns.higherKey(passedUpTo), NEVER);
      Map.Entry<Long, Wait> waiting = machine.multiLocks().higherEntry(passedUpTo);
      if (waiting != null && waiting.getKey() <= known) {
        passedUpTo = waiting.getKey();
        slice.add(waiting.getValue());
      } else if (turns.remove(known) != null) {
        passedUpTo = known;
      } else {
        passedUpTo = 0;
        break;
      }
    }
    return slice;
  }

  /** A command was not appended to the log. */
  public void takeBack() {
    lookedAtIndex = -1;
  }

  /** This peer stops leading. */
  public void rest() {
    turns.clear();
  }

  /** Whether that much time is left. If so, the leader looks again after it. */
  private boolean isAhead(long nanos) {
    untilChangeNanos = Math.min(untilChangeNanos, nanos > 0 ? nanos : NEVER);
    return nanos > 0;
  }

  /** A multi-lock is protected at first, and whenever only overtakers keep it waiting. */
  private final class Turn {
    final long beganNanos = lookedNanos;
    long protectedUntilNanos = lookedNanos + PAUSE_NANOS;
    boolean wasLost;
    long firstLostNanos;

    /** The latest grant of its locks when it came first in all their queues; 0 before that. */
    long lastGrantAhead;

    void follow(Wait multi) {
      long oldest = Long.MAX_VALUE;
      long newest = 0;
      for (QueueEntry entry : multi.entries) {
        if (entry.previous != null) {
          return;
        }
        if (entry.lock.firstHold != null && entry.lock.lastHold != null) {
          oldest = Math.min(oldest, entry.lock.firstHold.grantedAt);
          newest = Math.max(newest, entry.lock.lastHold.grantedAt);
        }
      }
      if (lastGrantAhead == 0) {
        lastGrantAhead = newest;
      } else if (oldest > lastGrantAhead) {
        lastGrantAhead = newest;
        firstLostNanos = wasLost ? firstLostNanos : lookedNanos;
        wasLost = true;
        long doubled = Math.max(PAUSE_NANOS, lookedNanos - firstLostNanos);
        protectedUntilNanos = lookedNanos + Math.max(pauseNanos, doubled);
      }
    }
  }

  /** The places of the first waits in a queue that hold up the requests behind them. */
  private final class Front {
    long firstImpassable = NEVER;
    long firstPausing = NEVER;
    long firstProtected = NEVER;
    boolean anyTurnLost;

    Front(LockRecord lock, Nesting nesting) {
      nesting.steps += lock.waiterCount;
      long untilUrgentBehind = NEVER;
      for (QueueEntry it = lock.lastWaiter; it != null; it = it.previous) {
        long margin = Math.min(MARGIN_NANOS_MAX, Math.max(0, it.wait.waitMillis) * MILLI / 4);
        long untilUrgent = untilTimeout.applyAsLong(it.wait.ref()) - margin;
        Turn turn = turns.get(it.wait.queuedAt);
        if (turn == null) {
          firstImpassable = it.wait.queuedAt;
        } else {
          long untilDue = Math.min(untilUrgentBehind, turn.beganNanos + pauseNanos - lookedNanos);
          if (isAhead(Math.min(untilDue, untilUrgent))) {
            firstPausing = it.wait.queuedAt;
          } else if (isAhead(Math.max(untilDue, turn.protectedUntilNanos - lookedNanos))) {
            firstProtected = it.wait.queuedAt;
          }
          anyTurnLost |= turn.wasLost;
        }
        untilUrgentBehind = Math.min(untilUrgentBehind, untilUrgent);
      }
    }

    /** Threads that share a session could pass in turn for ever, but not in the order of names. */
    boolean letsPass(Wait wait, Nesting nesting) {
      return firstImpassable >= wait.queuedAt
          && nesting.mayPass(wait, firstPausing, (inner, outer) -> false)
          && nesting.mayPass(
              wait, firstProtected, (inner, outer) -> !anyTurnLost || inner.compareTo(outer) > 0);
    }
  }
}
