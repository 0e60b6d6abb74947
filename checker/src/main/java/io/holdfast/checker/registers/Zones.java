package io.holdfast.checker.registers;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.time.Deadline;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides a history of reads and writes in O(n log n), if no value that was read has two writes
 * (Gibbons and Korach, "Testing Shared Memories", 1997). {@code checker/proofs/registers.md} proves
 * it.
 *
 * <p>A write and the reads of its value form a cluster, and are adjacent in every linearization.
 * The zone of a cluster lies between its first return and its last invocation. If any order of the
 * clusters works, that of the beginnings of their zones does.
 */
public final class Zones {
  private static final int NEVER = Operation.NEVER;
  private static final int NONE = -1;

  /** The cluster of the initial value, whose write precedes all events. */
  private static final int INITIAL = 0;

  /** Marks a value with several writes. */
  private static final int AMBIGUOUS = -2;

  private final History history;

  /** Id of the write of each cluster, ascending. */
  private final int[] writes;

  /** Ids of the answered reads, ascending. */
  private final int[] reads;

  /** The cluster of each read; {@link #NONE} if nobody wrote its value. */
  private final int[] clusterOf;

  private Zones(History history, int[] writes, int[] reads, int[] clusterOf) {
    this.history = history;
    this.writes = writes;
    this.reads = reads;
    this.clusterOf = clusterOf;
  }

  /**
   * The decision.
   *
   * @param order a linearization of all operations, or of those before the conflict
   * @param conflict at most six operations that contradict each other, ascending; empty if none do
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared, and too large to copy
  public record Result(int[] order, int[] conflict) {}

  /**
   * Decides the operations with these ids; empty if one is neither {@code read} nor {@code write},
   * or if a read does not identify its write.
   */
  public static Optional<Result> decide(History history, int[] ids, @Nullable Object initial) {
    int read = history.functions().indexOf("read");
    int write = history.functions().indexOf("write");
    int[] writes = new int[ids.length + 1];
    int[] reads = new int[ids.length];
    int writeCount = INITIAL + 1;
    int readCount = 0;
    writes[INITIAL] = NONE;
    for (int id : ids) {
      Outcome outcome = history.outcome(id);
      int function = history.functionId(id);
      if (function == read && outcome == Outcome.OK) {
        reads[readCount++] = id;
      } else if (function == write && (outcome == Outcome.OK || outcome == Outcome.UNKNOWN)) {
        writes[writeCount++] = id;
      } else if (function != read && function != write && outcome != Outcome.NOT_DONE) {
        return Optional.empty();
      }
    }
    Map<@Nullable Object, Integer> clusters = new HashMap<>(2 * writeCount);
    clusters.put(initial, INITIAL);
    for (int cluster = INITIAL + 1; cluster < writeCount; cluster++) {
      Deadline.tick();
      Object value = history.operation(writes[cluster]).input();
      if (clusters.put(value, cluster) != null) {
        clusters.put(value, AMBIGUOUS);
      }
    }
    int[] clusterOf = new int[readCount];
    for (int i = 0; i < readCount; i++) {
      Deadline.tick();
      Integer cluster = clusters.get(history.operation(reads[i]).output());
      clusterOf[i] = cluster == null ? NONE : cluster;
      if (clusterOf[i] == AMBIGUOUS) {
        return Optional.empty();
      }
    }
    writes = Arrays.copyOf(writes, writeCount);
    return Optional.of(
        new Zones(history, writes, Arrays.copyOf(reads, readCount), clusterOf).decide());
  }

  /** The beginnings of a linearizable history are linearizable, so bisection finds the first. */
  private Result decide() {
    Prefix invalid = new Prefix(NEVER - 1);
    if (invalid.isValid()) {
      return new Result(invalid.order(), new int[0]);
    }
    Prefix valid = new Prefix(NONE);
    // A conflict is usually the first one, so every other try ends just before it.
    for (boolean bisects = false; valid.end < invalid.conflictAt - 1; bisects = !bisects) {
      Prefix tried =
          new Prefix(bisects ? (valid.end + invalid.conflictAt) >>> 1 : invalid.conflictAt - 1);
      if (tried.isValid()) {
        valid = tried;
      } else {
        invalid = tried;
      }
    }
    // A read that is wrong by itself is explained by what the register held instead.
    int context = invalid.isOneRead ? valid.lastWrite() : NONE;
    IntStream conflict = IntStream.concat(Arrays.stream(invalid.conflict), IntStream.of(context));
    return new Result(
        valid.order(), conflict.filter(id -> id != NONE).sorted().distinct().toArray());
  }

  /** The history up to a position. Operations that return later count as unanswered. */
  private final class Prefix {
    private final int end;

    /** By cluster: the position of its first return, and the operation that returns there. */
    private final int[] firstReturn = new int[writes.length];

    private final int[] firstToReturn = new int[writes.length];

    /** By cluster: the operation that was invoked last. */
    private final int[] lastInvoked = writes.clone();

    /** The clusters that took effect, in the order of their zones. */
    private int[] sorted = new int[0];

    private int[] conflict = new int[0];

    /** A position up to which the history contains the conflict. */
    private int conflictAt = NEVER;

    private boolean isOneRead;

    Prefix(int end) {
      Deadline.poll();
      this.end = end;
      firstReturn[INITIAL] = NONE;
      firstToReturn[INITIAL] = NONE;
      for (int cluster = INITIAL + 1; cluster < writes.length; cluster++) {
        firstReturn[cluster] = history.returnedAt(writes[cluster]);
        firstToReturn[cluster] = writes[cluster];
      }
      for (int i = 0; i < reads.length; i++) {
        if (history.returnedAt(reads[i]) <= end) {
          join(reads[i], clusterOf[i]);
        }
      }
      if (isValid()) {
        sort();
        findOverlap();
      }
    }

    boolean isValid() {
      return conflictAt == NEVER;
    }

    private void join(int read, int cluster) {
      int returnedAt = history.returnedAt(read);
      if (cluster == NONE || returnedAt < invokedAt(writes[cluster])) {
        if (returnedAt < conflictAt) {
          conflict = new int[] {read};
          conflictAt = returnedAt;
          isOneRead = true;
        }
        return;
      }
      lastInvoked[cluster] = Math.max(lastInvoked[cluster], read);
      if (returnedAt < firstReturn[cluster]) {
        firstReturn[cluster] = returnedAt;
        firstToReturn[cluster] = read;
      }
    }

    /** A write that is neither answered nor read is left out. */
    private void sort() {
      long[] keys = new long[writes.length];
      int count = 0;
      for (int cluster = 0; cluster < writes.length; cluster++) {
        if (firstReturn[cluster] <= end) {
          long begins = Math.min(firstReturn[cluster], invokedAt(lastInvoked[cluster]));
          keys[count++] = (begins << 32) | cluster;
        }
      }
      Arrays.sort(keys, 0, count);
      sorted = new int[count];
      Arrays.setAll(sorted, place -> (int) keys[place]);
    }

    /** Finds two clusters of which each must precede the other. */
    private void findOverlap() {
      int latest = INITIAL;
      for (int place = 1; place < sorted.length; place++) {
        int cluster = sorted[place];
        if (firstReturn[cluster] < invokedAt(lastInvoked[latest])) {
          conflict = IntStream.concat(bounds(latest), bounds(cluster)).toArray();
          conflictAt =
              Arrays.stream(conflict)
                  .filter(id -> id != NONE)
                  .map(history::returnedAt)
                  .filter(position -> position <= end)
                  .max()
                  .orElseThrow();
          return;
        }
        latest = lastInvoked[cluster] > lastInvoked[latest] ? cluster : latest;
      }
    }

    private IntStream bounds(int cluster) {
      return IntStream.of(writes[cluster], firstToReturn[cluster], lastInvoked[cluster]);
    }

    int lastWrite() {
      return writes[sorted[sorted.length - 1]];
    }

    /** Each write, followed by its reads in the order of their invocations. */
    int[] order() {
      int[] readsOf = new int[writes.length];
      int count = sorted.length - 1;
      for (int i = 0; i < reads.length; i++) {
        if (history.returnedAt(reads[i]) <= end) {
          readsOf[clusterOf[i]]++;
          count++;
        }
      }
      int[] order = new int[count];
      int[] nextPlace = new int[writes.length];
      int place = 0;
      for (int cluster : sorted) {
        if (cluster != INITIAL) {
          order[place++] = writes[cluster];
        }
        nextPlace[cluster] = place;
        place += readsOf[cluster];
      }
      for (int i = 0; i < reads.length; i++) {
        if (history.returnedAt(reads[i]) <= end) {
          order[nextPlace[clusterOf[i]]++] = reads[i];
        }
      }
      return order;
    }
  }

  private int invokedAt(int id) {
    return id == NONE ? NONE : history.invokedAt(id);
  }
}
