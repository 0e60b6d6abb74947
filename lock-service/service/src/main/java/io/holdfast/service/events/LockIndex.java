package io.holdfast.service.events;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the window's events of a lock or a prefix without reading the others.
 *
 * <p>Consecutive events form a run, which lists them in the order of their locks. The events of a
 * {@link Selection} are neighbours there, so binary search finds them. That takes two bytes for an
 * event however many names there are, and no choice of names makes it slow. Only the newest run
 * keeps its names; those of older runs are read from the window.
 */
final class LockIndex {
  /** What a search returns if there is no such event. */
  static final long NONE = -1;

  /** A full window has this many runs, unless they would be too long. */
  private static final int RUNS = 16;

  private static final int RUN_EVENTS_MAX = 4_096;

  /** Noting so many matches costs as much as reading one name. */
  private static final int MATCHES_PER_STEP = 128;

  private final LongFunction<String> lockOf;
  private final int runEvents;

  /** The oldest first, without gaps. Each has an event from {@link #firstNumber} on. */
  private final List<Run> runs = new ArrayList<>();

  /** The locks of the newest run, by offset. */
  private final String[] newestLocks;

  private long firstNumber;
  private long nextNumber;

  /**
   * @param lockOf reads the lock of an event that was added and not removed
   */
  LockIndex(int eventsMax, LongFunction<String> lockOf) {
    this.lockOf = lockOf;
    this.runEvents = Math.max(1, Math.min(RUN_EVENTS_MAX, eventsMax / RUNS));
    this.newestLocks = new String[runEvents];
  }

  private final class Run {
    /** The number of the event with the offset 0. */
    private final long base;

    /** The first {@link #size} are the offsets of its events, in the order of their locks. */
    private final char[] sorted = new char[runEvents];

    private int size;

    /** No offset below this one is listed any more. */
    private int purged;

    private Run(long base) {
      this.base = base;
    }

    private long end() {
      return Math.min(nextNumber, base + runEvents);
    }

    private String lockAt(int place) {
      return end() == nextNumber ? newestLocks[sorted[place]] : lockOf.apply(base + sorted[place]);
    }

    /** The first place from {@code low} on whose lock is not among those that come first. */
    private int placeAfter(int low, Predicate<String> comesFirst) {
      int high = size;
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (comesFirst.test(lockAt(middle))) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    /** Every commit comes here, so it stops at the first event of the same lock. */
    private void add(int offset, String lock) {
      newestLocks[offset] = lock;
      int place = 0;
      int high = size;
      while (place < high) {
        int middle = (place + high) >>> 1;
        int order = newestLocks[sorted[middle]].compareTo(lock);
        if (order <= 0) {
          place = middle + 1;
        }
        if (order >= 0) {
          high = middle;
        }
      }
      System.arraycopy(sorted, place, sorted, place + 1, size++ - place);
      sorted[place] = (char) offset;
    }

    /** Unlists the removed events, whose locks a search could not read. */
    private void purge() {
      if (base + purged < firstNumber) {
        purged = (int) (firstNumber - base);
        int kept = 0;
        for (int place = 0; place < size; place++) {
          if (sorted[place] >= purged) {
            sorted[kept++] = sorted[place];
          }
        }
        size = kept;
      }
    }
  }

  /** Adds the next event. Numbers have gaps only where all earlier events were removed. */
  void add(long number, String lock) {
    if (runs.isEmpty() || number == runs.get(runs.size() - 1).base + runEvents) {
      runs.add(new Run(number));
    }
    nextNumber = number + 1;
    Run newest = runs.get(runs.size() - 1);
    newest.add((int) (number - newest.base), lock);
  }

  void removeBefore(long number) {
    firstNumber = number;
    while (!runs.isEmpty() && runs.get(0).end() <= number) {
      runs.remove(0);
    }
  }

  Search search(Selection selection) {
    return new Search(selection);
  }

  /** Walks over the events of a selection. It is valid until an event is added or removed. */
  final class Search {
    private final Selection selection;

    /** The run that was searched last, and the offsets of the selection's events in it. */
    private @Nullable Run searched;

    private final BitSet matches = new BitSet(0);
    private int steps;

    private Search(Selection selection) {
      this.selection = selection;
    }

    /** The work so far, in names read. */
    int steps() {
      return steps;
    }

    /** The number of the selection's first event from this number on, or {@link #NONE}. */
    long next(long from) {
      long number = Math.max(from, firstNumber);
      while (number < nextNumber) {
        Run run = searchAt(number);
        int offset = matches.nextSetBit((int) (number - run.base));
        if (offset >= 0) {
          return run.base + offset;
        }
        number = run.end();
      }
      return NONE;
    }

    /** The number of the selection's last event below this number, or {@link #NONE}. */
    long previous(long below) {
      long number = Math.min(below, nextNumber) - 1;
      while (number >= firstNumber) {
        Run run = searchAt(number);
        int offset = matches.previousSetBit((int) (number - run.base));
        if (offset >= 0) {
          return run.base + offset;
        }
        number = run.base - 1;
      }
      return NONE;
    }

    private Run searchAt(long number) {
      Run run = runs.get((int) ((number - runs.get(0).base) / runEvents));
      if (run != searched) {
        searched = run;
        run.purge();
        int low = run.placeAfter(0, lock -> read(lock).compareTo(selection.name()) < 0);
        boolean isAbsent = low == run.size || !selection.contains(read(run.lockAt(low)));
        int high = isAbsent ? low : run.placeAfter(low, lock -> selection.contains(read(lock)));
        matches.clear();
        for (int place = low; place < high; place++) {
          matches.set(run.sorted[place]);
        }
        steps += (high - low) / MATCHES_PER_STEP;
      }
      return run;
    }

    private String read(String lock) {
      steps++;
      return lock;
    }
  }
}
