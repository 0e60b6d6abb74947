package io.holdfast.checker.search;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.Overwriting;
import io.holdfast.checker.model.Overwriting.Footprint;
import io.holdfast.checker.model.Overwriting.Write;
import io.holdfast.checker.time.Deadline;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Who reads and who overwrites each cell of an {@link Overwriting} model. Operations are given by
 * their numbers in {@link Operations}.
 *
 * @param <S> type of the model's states
 */
final class Footprints<S> {
  /** One cell, and the operations on it. */
  static final class Cell {
    private final Timeline answeredReaders = new Timeline();
    private final Timeline pendingReaders = new Timeline();
    private final Timeline overwriters = new Timeline();
  }

  /** A footprint, with its cells looked up. */
  static final class Access {
    final Footprint footprint;
    final Cell[] read;

    /** The cell of each of the footprint's writes. */
    final Cell[] written;

    private Access(Footprint footprint, Cell[] read, Cell[] written) {
      this.footprint = footprint;
      this.read = read;
      this.written = written;
    }

    Write write(int place) {
      return footprint.writes().get(place);
    }

    /** The place of its write of this cell; -1 for none. */
    int placeOf(Cell cell) {
      int place = written.length - 1;
      while (place >= 0 && written[place] != cell) {
        place--;
      }
      return place;
    }
  }

  /** Operations in the order of their invocations. */
  private static final class Timeline {
    private static final int[] EMPTY = {};

    private int[] operations = EMPTY;

    /**
     * An interval tree: the middle place of each range of a bisection has the latest return in that
     * range. Empty until it is first needed.
     */
    private int[] latestReturn = EMPTY;

    private int size;

    void add(int operation) {
      if (size == operations.length) {
        operations = Arrays.copyOf(operations, 2 * size + 1);
      }
      operations[size++] = operation;
    }
  }

  final Overwriting<S> model;

  /** For each unanswered operation that was asked about, which of its writes nobody names. */
  private final boolean[] @Nullable [] neverNamed;

  private final int[] invokedAt;
  private final int[] returnedAt;
  private final Access[] accesses;
  private final Cell whole = new Cell();
  private long readersTested;

  Footprints(Overwriting<S> model, Operations<S> operations) {
    this.model = model;
    invokedAt = operations.invokedAt;
    returnedAt = operations.returnedAt;
    accesses = new Access[operations.size()];
    neverNamed = new boolean[operations.size()][];
    Map<@Nullable Object, Cell> cells = new HashMap<>();
    cells.put(Overwriting.WHOLE, whole);
    Access[] byKind = new Access[operations.kinds];
    for (int i = 0; i < accesses.length; i++) {
      Deadline.tick();
      int kind = operations.kind[i];
      if (byKind[kind] == null) {
        byKind[kind] = access(model.footprint(operations.all[i]), cells);
      }
      accesses[i] = byKind[kind];
      enter(i, accesses[i]);
    }
  }

  private static Access access(Footprint footprint, Map<@Nullable Object, Cell> cells) {
    List<?> reads = footprint.reads();
    List<Write> writes = footprint.writes();
    Access access = new Access(footprint, new Cell[reads.size()], new Cell[writes.size()]);
    for (int i = 0; i < reads.size(); i++) {
      access.read[i] = cells.computeIfAbsent(reads.get(i), name -> new Cell());
    }
    for (int i = 0; i < writes.size(); i++) {
      access.written[i] = cells.computeIfAbsent(writes.get(i).cell(), name -> new Cell());
    }
    return access;
  }

  private void enter(int operation, Access access) {
    boolean isPending = returnedAt[operation] == Operation.NEVER;
    for (Cell cell : access.read) {
      (isPending ? cell.pendingReaders : cell.answeredReaders).add(operation);
    }
    for (int place = 0; place < access.written.length && !isPending; place++) {
      if (!access.write(place).appends()) {
        access.written[place].overwriters.add(operation);
      }
    }
  }

  Access of(int operation) {
    return accesses[operation];
  }

  boolean reads(Access access, Cell cell) {
    for (Cell read : access.read) {
      if (read == cell || read == whole) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether the operation is unanswered and no other one names its write at this place. That takes
   * a pass over the rest of the history, so the answer is kept for all searches.
   */
  boolean isNeverNamed(int operation, int place) {
    if (returnedAt[operation] != Operation.NEVER) {
      return false;
    }
    boolean[] known = neverNamed[operation];
    if (known == null) {
      Access access = accesses[operation];
      known = new boolean[access.written.length];
      for (int i = 0; i < known.length; i++) {
        Write write = access.write(i);
        IntPredicate names = reader -> accesses[reader].footprint.names().test(write);
        known[i] = !anyReader(access.written[i], invokedAt[operation], Operation.NEVER, names);
      }
      neverNamed[operation] = known;
    }
    return known[place];
  }

  /** How many readers {@link #anyReader} has tested so far. */
  long readersTested() {
    return readersTested;
  }

  /**
   * The first return of a certain operation that is invoked later and overwrites the cell.
   *
   * @param horizon the result if there is no such return before it
   */
  int overwrittenBy(Cell cell, int position, int horizon, IntPredicate certain) {
    Timeline writers = cell.overwriters;
    int first = horizon;
    for (int at = firstInvokedAfter(writers, position); at < writers.size; at++) {
      int writer = writers.operations[at];
      if (invokedAt[writer] > first) {
        break;
      }
      if (certain.test(writer)) {
        first = Math.min(first, returnedAt[writer]);
      }
    }
    return first;
  }

  private int firstInvokedAfter(Timeline timeline, int position) {
    int low = 0;
    int high = timeline.size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (invokedAt[timeline.operations[middle]] <= position) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Whether a reader of the cell that is open at some time between the positions passes a test. */
  boolean anyReader(Cell cell, int from, int to, IntPredicate test) {
    return any(cell.answeredReaders, from, to, test)
        || any(cell.pendingReaders, from, to, test)
        || (cell != whole && anyReader(whole, from, to, test));
  }

  private boolean any(Timeline readers, int from, int to, IntPredicate test) {
    if (readers.latestReturn.length < readers.size) {
      readers.latestReturn = new int[readers.size];
      index(readers, 0, readers.size);
    }
    for (int at = nextOpen(readers, 0, from);
        at >= 0 && invokedAt[readers.operations[at]] <= to;
        at = nextOpen(readers, at + 1, from)) {
      Deadline.tick((int) readersTested++ & Integer.MAX_VALUE);
      if (test.test(readers.operations[at])) {
        return true;
      }
    }
    return false;
  }

  private int index(Timeline readers, int low, int high) {
    if (low == high) {
      return -1;
    }
    int middle = (low + high) >>> 1;
    int others = Math.max(index(readers, low, middle), index(readers, middle + 1, high));
    readers.latestReturn[middle] = Math.max(others, returnedAt[readers.operations[middle]]);
    return readers.latestReturn[middle];
  }

  /**
   * The first place from this one on of a reader that did not return before the position, or -1.
   */
  private int nextOpen(Timeline readers, int place, int position) {
    return place < readers.size && returnedAt[readers.operations[place]] >= position
        ? place
        : nextOpen(readers, place, position, 0, readers.size);
  }

  private int nextOpen(Timeline readers, int place, int position, int low, int high) {
    int middle = (low + high) >>> 1;
    if (high <= Math.max(low, place) || readers.latestReturn[middle] < position) {
      return -1;
    }
    int earlier = nextOpen(readers, place, position, low, middle);
    if (earlier >= 0) {
      return earlier;
    }
    return middle >= place && returnedAt[readers.operations[middle]] >= position
        ? middle
        : nextOpen(readers, place, position, middle + 1, high);
  }
}
