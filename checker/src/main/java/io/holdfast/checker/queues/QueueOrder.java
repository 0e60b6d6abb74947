package io.holdfast.checker.queues;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.time.Deadline;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides the history of a first-in, first-out queue in O(n log n), if no element was enqueued
 * twice. {@code checker/proofs/queue-fast-path.md} proves it.
 *
 * <p>Elements enter and leave in the same order. Each has a deadline: it has left before its own
 * dequeue returns, before a dequeue returns that got an element which was enqueued later, and
 * before a dequeue finds the queue empty. If any order of the elements works, that of their
 * deadlines does.
 *
 * <p>A dequeue that found nothing counts as an element that enters and leaves at one moment: the
 * first at which the queue can be empty. A dequeue of unknown outcome takes an element that has to
 * leave and that no dequeue returned, if there is one. An enqueue of unknown outcome took effect if
 * its element was dequeued.
 */
public final class QueueOrder {
  private static final int NEVER = Operation.NEVER;
  private static final int NO_DEQUEUE = -1;

  /** The result. */
  public enum Result {
    /** There is an order. */
    VALID,
    /** There is none. */
    INVALID,
    /** An element was enqueued twice. */
    NEEDS_SEARCH
  }

  /** An element, or a dequeue that found nothing. A moment is the time after an event. */
  private static final class Entry {
    private final @Nullable Object element;

    /** Ids of the operations. */
    private final int enqueue;

    private int dequeue;

    private final int entersFrom;
    private final int entersBefore;
    private int leavesFrom;
    private int leavesBefore = NEVER;

    /** The moment by which it must have left; {@link #NEVER} if it can stay. */
    private int deadline = NEVER;

    /** The element that must leave by then, after this one; or this one. */
    private Entry hurriedBy = this;

    Entry(@Nullable Object element, int enqueue, int entersFrom, int entersBefore) {
      this.element = element;
      this.enqueue = enqueue;
      this.entersFrom = entersFrom;
      this.entersBefore = entersBefore;
      dequeue = NO_DEQUEUE;
    }

    private void leaves(int by, int from, int before) {
      dequeue = by;
      leavesFrom = from;
      leavesBefore = before;
    }

    /** Whether it certainly was in the queue at some moment from this one on, and before that. */
    private boolean isInside(int from, int before) {
      return entersBefore < before && (dequeue == NO_DEQUEUE || leavesFrom > from);
    }
  }

  private final History history;

  /** Positions of this queue's events in the history. */
  private final int[] events;

  private final Map<Object, Entry> elements = new HashMap<>();
  private final List<Entry> entries = new ArrayList<>();
  private final List<Integer> foundNothing = new ArrayList<>();

  /** Dequeues of unknown outcome, in the order of their invocations. */
  private final List<Integer> takers = new ArrayList<>();

  private final Set<Object> contradicting = new HashSet<>();
  private final Result result;

  /** Decides the operations with these ids, ascending, which the model of a queue knows. */
  public QueueOrder(History history, int[] ids) {
    this.history = history;
    events = events(history, ids);
    if (!collect(ids)) {
      result = Result.NEEDS_SEARCH;
    } else {
      result = contradicting.isEmpty() && decide() ? Result.VALID : Result.INVALID;
    }
  }

  /** The result. */
  public Result result() {
    return result;
  }

  /** Elements that show the contradiction alone, whatever else was in the queue. */
  public Set<Object> contradicting() {
    return Set.copyOf(contradicting);
  }

  private static int[] events(History history, int[] ids) {
    return Arrays.stream(ids)
        .flatMap(id -> Arrays.stream(new int[] {history.invokedAt(id), history.returnedAt(id)}))
        .filter(position -> position != NEVER)
        .sorted()
        .toArray();
  }

  private int invoked(int id) {
    return Arrays.binarySearch(events, history.invokedAt(id));
  }

  private int returned(int id) {
    int position = history.returnedAt(id);
    return position == NEVER ? NEVER : Arrays.binarySearch(events, position);
  }

  /** Finds the elements; false when one was enqueued twice. */
  private boolean collect(int[] ids) {
    List<Operation> dequeues = new ArrayList<>();
    for (int id : ids) {
      Deadline.tick();
      Operation operation = history.operation(id);
      boolean failed = operation.outcome() == Outcome.FAIL;
      if (operation.outcome() == Outcome.NOT_DONE) {
        continue;
      }
      if (operation.function().equals("dequeue")) {
        switch (operation.outcome()) {
          case OK -> dequeues.add(operation);
          case FAIL -> foundNothing.add(id);
          default -> takers.add(id);
        }
      } else if (!failed) {
        Object element = Objects.requireNonNull(operation.input());
        Entry entry = new Entry(element, id, invoked(id), returned(id));
        if (elements.put(element, entry) != null) {
          return false;
        }
      }
    }
    dequeues.forEach(this::attach);
    return true;
  }

  private void attach(Operation dequeue) {
    Object element = Objects.requireNonNull(dequeue.output());
    Entry entry = elements.get(element);
    int returned = returned(dequeue.id());
    if (entry == null || entry.dequeue != NO_DEQUEUE || returned < entry.entersFrom) {
      contradicting.add(element);
    } else {
      entry.leaves(dequeue.id(), invoked(dequeue.id()), returned);
    }
  }

  private boolean decide() {
    // An element that no dequeue returned, and that need not have entered, can be left out.
    elements.values().stream()
        .filter(entry -> entry.dequeue != NO_DEQUEUE || entry.entersBefore != NEVER)
        .forEach(entries::add);
    if (!findEmptyMoments()) {
      return false;
    }
    setDeadlines();
    entries.sort(
        Comparator.<Entry>comparingInt(entry -> entry.deadline)
            .thenComparing(entry -> entry.element == null)
            .thenComparingInt(entry -> entry.entersFrom));
    return canLeaveInTime();
  }

  private boolean findEmptyMoments() {
    int[] emptyFrom = emptyFrom();
    for (int id : foundNothing) {
      int moment = emptyFrom[invoked(id)];
      if (moment >= returned(id)) {
        entries.stream()
            .filter(entry -> entry.isInside(invoked(id), returned(id)))
            .forEach(this::contradict);
        return false;
      }
      Entry nothing = new Entry(null, id, moment, moment + 1);
      nothing.leaves(id, moment, moment + 1);
      entries.add(nothing);
    }
    return true;
  }

  /** For each moment the first one from it on at which the queue can be empty. */
  private int[] emptyFrom() {
    int[] inside = new int[events.length + 1];
    int[] untaken = new int[events.length + 1];
    for (Entry entry : entries) {
      Deadline.tick();
      if (entry.dequeue == NO_DEQUEUE) {
        untaken[entry.entersBefore]++;
      } else if (entry.entersBefore < entry.leavesFrom) {
        inside[entry.entersBefore]++;
        inside[entry.leavesFrom]--;
      }
    }
    takers.forEach(id -> untaken[invoked(id)]--);
    for (int moment = 1; moment < events.length; moment++) {
      inside[moment] += inside[moment - 1];
      untaken[moment] += untaken[moment - 1];
    }
    int[] emptyFrom = new int[events.length + 1];
    emptyFrom[events.length] = NEVER;
    for (int moment = events.length - 1; moment >= 0; moment--) {
      boolean canBeEmpty = inside[moment] == 0 && untaken[moment] <= 0;
      emptyFrom[moment] = canBeEmpty ? moment : emptyFrom[moment + 1];
    }
    return emptyFrom;
  }

  private void setDeadlines() {
    // Of all that enter from a moment on, the one that leaves first.
    @Nullable Entry[] first = new Entry[events.length + 1];
    for (Entry entry : entries) {
      Deadline.tick();
      first[entry.entersFrom] = sooner(entry, first[entry.entersFrom]);
    }
    for (int moment = events.length - 1; moment >= 0; moment--) {
      first[moment] = sooner(first[moment + 1], first[moment]);
    }
    for (Entry entry : entries) {
      Deadline.tick();
      Entry next = entry.entersBefore == NEVER ? null : first[entry.entersBefore];
      entry.hurriedBy = Objects.requireNonNull(sooner(next, entry));
      int before = entry.hurriedBy.leavesBefore;
      entry.deadline = before == NEVER ? NEVER : before - 1;
    }
  }

  private static @Nullable Entry sooner(@Nullable Entry one, @Nullable Entry other) {
    if (one == null || other == null) {
      return one == null ? other : one;
    }
    return one.leavesBefore < other.leavesBefore ? one : other;
  }

  private boolean canLeaveInTime() {
    int taken = 0;
    for (Entry entry : entries) {
      Deadline.tick();
      if (entry.deadline == NEVER) {
        break;
      }
      if (entry.dequeue == NO_DEQUEUE) {
        contradict(entry);
        if (taken == takers.size() || invoked(takers.get(taken)) > entry.deadline) {
          return false;
        }
        int taker = takers.get(taken++);
        entry.leaves(taker, invoked(taker), NEVER);
      } else if (entry.leavesFrom > entry.deadline) {
        contradicting.clear();
        contradict(entry);
        return false;
      }
    }
    return true;
  }

  private void contradict(Entry entry) {
    for (Entry each : List.of(entry, entry.hurriedBy)) {
      if (each.element != null) {
        contradicting.add(each.element);
      }
    }
  }

  /** After {@link Result#VALID}: ids of the operations in an order that the queue allows. */
  public int[] order() {
    long[] moves = new long[2 * entries.size()];
    int count = 0;
    int entered = 0;
    int left = 0;
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      entered = Math.max(entered, entry.entersFrom);
      moves[count++] = move(entered, i, false);
      if (entry.element != null && entry.dequeue != NO_DEQUEUE) {
        left = Math.max(left, Math.max(entered, entry.leavesFrom));
        moves[count++] = move(left, i, true);
      }
    }
    Arrays.sort(moves, 0, count);
    return Arrays.stream(moves, 0, count).mapToInt(this::id).toArray();
  }

  /** Moves of the same moment follow the order of the elements; each enters before it leaves. */
  private static long move(int moment, int entry, boolean leaves) {
    return ((long) moment << 32) | ((long) entry << 1) | (leaves ? 1 : 0);
  }

  private int id(long move) {
    Entry entry = entries.get((int) move >>> 1);
    return (move & 1) == 0 ? entry.enqueue : entry.dequeue;
  }
}
