package io.holdfast.checker.search;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.Hindsight;
import io.holdfast.checker.model.Lookahead;
import java.util.Arrays;
import java.util.Objects;

/**
 * A depth-first search for an order of the operations of one partition (Wing and Gong, "Testing and
 * Verifying Concurrent Objects", 1993), which remembers the configurations it has been in (Lowe,
 * "Testing for linearizability", 2017).
 *
 * <p>From a configuration it tries, in the order of their invocations, the required operations
 * invoked before the first completion that is still open, then the optional ones. Read-only
 * operations are not tried. They are placed as soon as they fit: they change nothing, so every
 * order that has them later is also an order with them here. If several optional operations are
 * alike, only the earliest open one is tried. An optional operation that changes nothing is never
 * tried.
 *
 * <p>A search can run in small pieces, so that many partitions share the time. Not thread-safe.
 *
 * @param <S> type of the model's states
 */
final class Search<S> {
  /** How a run ended. */
  enum Progress {
    /** There is an order. */
    FOUND,
    /** There is none. */
    REFUTED,
    /** The steps of this run are used up; run again to go on. */
    UNFINISHED
  }

  private static final int START = -1;

  private final Problem<S> problem;
  private final Transitions<S> transitions;
  private final Visited visited;
  private final MemoryBudget budget;
  private final int requiredEnd;
  private final int optionalEnd;
  private final int[] next;
  private final int[] previous;
  private final boolean[] placed;

  /** Whether the operation was placed without an effect. */
  private final boolean[] leftOut;

  private final long[] mask;
  private final long[] optionalPlaced;
  private int optionalCount;

  /** Operations placed so far, in order: the order being built. */
  private final int[] trail;

  private int trailLength;

  /** Place in {@link Problem#byReturn} of the first required operation not placed. */
  private int first;

  private int state;

  /** How many of {@link Problem#byLastChance} are placed, at least; all before the next one. */
  private int chances;

  /** Optional operations placed that might have been placed later as well. */
  private final long[] optionalSpent;

  private int depth = -1;
  private int[] frameTrail = new int[32];
  private int[] frameFirst = new int[32];
  private int[] frameState = new int[32];
  private int[] frameCursor = new int[32];
  private int[] frameChances = new int[32];
  private long[] frameMask;

  private final int[] best;
  private int bestLength;
  private int bestFirst = -1;
  private int bestWorth;

  /** How many operations the best order and the trail have in common at their beginning. */
  private int bestShared;

  private long steps;
  private long reservedBytes;

  Search(Problem<S> problem, Transitions<S> transitions, MemoryBudget budget) {
    this.problem = problem;
    this.transitions = transitions;
    this.budget = budget;
    int size = problem.source.length;
    int maskWords = Math.max(1, (problem.slots + 63) >>> 6);
    reserve(120L * size + 256L * maskWords + 1024);
    requiredEnd = size;
    optionalEnd = size + 1;
    next = new int[size + 2];
    previous = new int[size + 2];
    placed = new boolean[size];
    leftOut = new boolean[size];
    mask = new long[maskWords];
    frameMask = new long[32 * maskWords];
    optionalPlaced = new long[(size - problem.required + 63) >>> 6];
    optionalSpent = new long[optionalPlaced.length];
    trail = new int[size];
    best = new int[size];
    link(requiredEnd, 0, problem.required);
    link(optionalEnd, problem.required, size);
    visited = new Visited(maskWords, budget);
  }

  private void link(int end, int from, int to) {
    int last = end;
    for (int i = from; i < to; i++) {
      next[last] = i;
      previous[i] = last;
      last = i;
    }
    next[last] = end;
    previous[end] = last;
  }

  /** Goes on for about this many steps. */
  Progress run(long stepsMax) {
    long until = steps + stepsMax;
    if (depth < 0) {
      placeReadOnly();
      if (first == problem.required) {
        return Progress.FOUND;
      }
      isNew();
      push();
    }
    while (steps < until) {
      int candidate = nextCandidate();
      if (candidate < 0) {
        noteDeadEnd();
        if (depth == 0) {
          return Progress.REFUTED;
        }
        depth--;
        restore();
        continue;
      }
      steps++;
      if (!take(candidate)) {
        continue;
      }
      placeReadOnly();
      if (first == problem.required) {
        return Progress.FOUND;
      }
      if (!isTooLate() && !(looksAhead(candidate) && isHopeless()) && isNew()) {
        push();
      } else {
        restore();
      }
    }
    return Progress.UNFINISHED;
  }

  /** Whether a required operation that is not placed can fit no more. */
  private boolean isTooLate() {
    while (chances < problem.byLastChance.length && placed[problem.byLastChance[chances]]) {
      chances++;
    }
    if (chances == problem.byLastChance.length) {
      return false;
    }
    long progress = progress();
    for (int at = chances; at < problem.byLastChance.length; at++) {
      int operation = problem.byLastChance[at];
      if (problem.lastChance(operation) >= progress) {
        return false;
      }
      if (!placed[operation] && isOver(operation, progress)) {
        return true;
      }
    }
    return false;
  }

  private long progress() {
    return transitions.progress(Objects.requireNonNull(problem.operations.hindsight), state);
  }

  /** Whether the operation can fit no more, whatever comes next. */
  private boolean isOver(int operation, long progress) {
    Hindsight<S> hindsight = Objects.requireNonNull(problem.operations.hindsight);
    return problem.lastChance(operation) < progress
        && !transitions.mayFitLate(hindsight, state, problem.told(operation));
  }

  /**
   * Whether the search was in no configuration that can do as much. An optional operation that can
   * fit no more makes no difference.
   */
  private boolean isNew() {
    if (problem.operations.hindsight == null || optionalCount == 0) {
      return visited.add(first, state, mask, 0, optionalPlaced);
    }
    long progress = progress();
    for (int word = 0; word < optionalPlaced.length; word++) {
      long bits = optionalPlaced[word];
      optionalSpent[word] = bits;
      while (bits != 0) {
        long bit = Long.lowestOneBit(bits);
        int operation = problem.required + (word << 6) + Long.numberOfTrailingZeros(bit);
        if (isOver(operation, progress)) {
          optionalSpent[word] ^= bit;
        }
        bits ^= bit;
      }
    }
    return visited.add(first, state, mask, 0, optionalSpent);
  }

  /** Places the candidate, unless it does not fit or need not be placed. */
  private boolean take(int candidate) {
    if (candidate == requiredEnd) {
      int returning = problem.byReturn[first];
      leftOut[returning] = true;
      place(returning);
      return true;
    }
    int target = transitions.apply(state, problem.operations, problem.source[candidate]);
    boolean isIdle =
        problem.doubtful[candidate] && (target == state || isPointless(candidate, target));
    if (target == Transitions.REFUSED || isIdle) {
      return false;
    }
    place(candidate);
    state = target;
    return true;
  }

  long steps() {
    return steps;
  }

  /** The order built so far: after {@link Progress#FOUND}, the witness. Ids of the history. */
  int[] order() {
    return ids(Arrays.stream(trail, 0, trailLength).filter(i -> !leftOut[i]).toArray());
  }

  /** The longest order found before a dead end. */
  int[] bestOrder() {
    return ids(Arrays.copyOf(best, bestLength));
  }

  private int id(int operation) {
    return problem.told(operation).id();
  }

  /** Whether some order got stuck. */
  boolean hasDeadEnd() {
    return bestFirst >= 0;
  }

  /** Id of the operation at which the best order got stuck; only after a dead end. */
  int accused() {
    int at = bestFirst;
    while (problem.operations.isInferred(problem.source[problem.byReturn[at]])) {
      at++;
    }
    return id(problem.byReturn[at]);
  }

  void releaseMemory() {
    budget.release(reservedBytes);
    reservedBytes = 0;
    visited.releaseMemory();
  }

  private int[] ids(int[] operations) {
    return Arrays.stream(operations).map(this::id).toArray();
  }

  /** Position before which an operation must be invoked to come next. */
  private int bound() {
    return first < problem.required ? problem.returnedAt[problem.byReturn[first]] : Operation.NEVER;
  }

  private void placeReadOnly() {
    int operation = next[requiredEnd];
    while (operation != requiredEnd && problem.invokedAt[operation] < bound()) {
      int following = next[operation];
      if (problem.readOnly[operation]
          && transitions.apply(state, problem.operations, problem.source[operation]) == state) {
        steps++;
        place(operation);
      }
      operation = following;
    }
  }

  /**
   * Whether to look ahead after this operation. If the state shows in more than reads, the search
   * does not judge a certain operation by what follows. It then stops at the operation to blame.
   */
  private boolean looksAhead(int candidate) {
    Lookahead<S> lookahead = problem.operations.lookahead;
    return lookahead != null
        && (problem.operations.onlyReadsTell
            || candidate == requiredEnd
            || problem.doubtful[candidate]);
  }

  /** Whether the next observation to return is out of reach, as far as the model can tell. */
  private boolean isHopeless() {
    Lookahead<S> lookahead = Objects.requireNonNull(problem.operations.lookahead);
    int at = first;
    while (at < problem.required
        && (placed[problem.byReturn[at]] || !problem.readOnly[problem.byReturn[at]])) {
      at++;
    }
    if (at == problem.required) {
      return false;
    }
    int observer = problem.byReturn[at];
    return !transitions.isWithinReach(lookahead, state, problem.told(observer))
        && !anyLeadsBackBefore(requiredEnd, problem.returnedAt[observer])
        && !anyLeadsBackBefore(optionalEnd, problem.returnedAt[observer]);
  }

  /**
   * Whether an optional operation makes every observation that may come next impossible. The search
   * then leaves it out: a reset can follow without it.
   */
  private boolean isPointless(int candidate, int target) {
    Lookahead<S> lookahead = problem.operations.lookahead;
    if (lookahead == null || !problem.operations.onlyReadsTell || problem.isReset(candidate)) {
      return false;
    }
    int end = Operation.NEVER;
    for (int at = first; at < problem.required && end == Operation.NEVER; at++) {
      int returning = problem.byReturn[at];
      end = placed[returning] || !problem.readOnly[returning] ? end : problem.returnedAt[returning];
    }
    int operation = next[requiredEnd];
    while (operation != requiredEnd && problem.invokedAt[operation] < end) {
      if (problem.readOnly[operation]
          && transitions.isWithinReach(lookahead, target, problem.told(operation))) {
        return false;
      }
      operation = next[operation];
    }
    return true;
  }

  private boolean anyLeadsBackBefore(int end, int position) {
    int operation = next[end];
    while (operation != end && problem.invokedAt[operation] < position) {
      if (problem.leadsBack(operation)) {
        return true;
      }
      operation = next[operation];
    }
    return false;
  }

  /** The next to be tried; {@link #requiredEnd} to leave out the one that returns; -1 for none. */
  private int nextCandidate() {
    int bound = bound();
    int cursor = frameCursor[depth];
    if (cursor < problem.required) {
      int candidate = next[cursor == START ? requiredEnd : cursor];
      if (candidate != requiredEnd && problem.invokedAt[candidate] < bound) {
        frameCursor[depth] = candidate;
        return candidate;
      }
      if (problem.doubtful[problem.byReturn[first]]) {
        frameCursor[depth] = requiredEnd;
        return requiredEnd;
      }
    }
    if (cursor < problem.required || cursor == requiredEnd) {
      cursor = optionalEnd;
    }
    int candidate = next[cursor];
    while (candidate != optionalEnd && problem.invokedAt[candidate] < bound) {
      int twin = problem.twinBefore[candidate];
      if (twin < 0 || placed[twin]) {
        frameCursor[depth] = candidate;
        return candidate;
      }
      candidate = next[candidate];
    }
    return -1;
  }

  private void place(int operation) {
    next[previous[operation]] = next[operation];
    previous[next[operation]] = previous[operation];
    placed[operation] = true;
    trail[trailLength++] = operation;
    if (operation >= problem.required) {
      int bit = operation - problem.required;
      optionalPlaced[bit >>> 6] |= 1L << bit;
      optionalCount++;
      return;
    }
    mask[problem.slot[operation] >>> 6] |= 1L << problem.slot[operation];
    while (first < problem.required && placed[problem.byReturn[first]]) {
      int returned = problem.slot[problem.byReturn[first]];
      mask[returned >>> 6] &= ~(1L << returned);
      first++;
    }
  }

  private void push() {
    depth++;
    if (depth == frameTrail.length) {
      growFrames();
    }
    frameTrail[depth] = trailLength;
    frameFirst[depth] = first;
    frameState[depth] = state;
    frameCursor[depth] = START;
    frameChances[depth] = chances;
    System.arraycopy(mask, 0, frameMask, depth * mask.length, mask.length);
  }

  /** Takes back everything placed after the current frame was pushed. */
  private void restore() {
    int length = frameTrail[depth];
    while (trailLength > length) {
      int operation = trail[--trailLength];
      placed[operation] = false;
      leftOut[operation] = false;
      next[previous[operation]] = operation;
      previous[next[operation]] = operation;
      if (operation >= problem.required) {
        int bit = operation - problem.required;
        optionalPlaced[bit >>> 6] &= ~(1L << bit);
        optionalCount--;
      }
    }
    bestShared = Math.min(bestShared, length);
    first = frameFirst[depth];
    state = frameState[depth];
    chances = frameChances[depth];
    System.arraycopy(frameMask, depth * mask.length, mask, 0, mask.length);
  }

  /**
   * If several orders get equally far, the best one places the most required operations and uses
   * the fewest operations with an unknown outcome.
   */
  private void noteDeadEnd() {
    int worth = trailLength - 2 * optionalCount;
    if (first > bestFirst || (first == bestFirst && worth > bestWorth)) {
      bestWorth = worth;
      System.arraycopy(trail, bestShared, best, bestShared, trailLength - bestShared);
      bestShared = trailLength;
      bestLength = trailLength;
      bestFirst = first;
    }
  }

  private void growFrames() {
    int length = 2 * frameTrail.length;
    reserve(20L * frameTrail.length + 8L * frameMask.length);
    frameTrail = Arrays.copyOf(frameTrail, length);
    frameFirst = Arrays.copyOf(frameFirst, length);
    frameState = Arrays.copyOf(frameState, length);
    frameCursor = Arrays.copyOf(frameCursor, length);
    frameChances = Arrays.copyOf(frameChances, length);
    frameMask = Arrays.copyOf(frameMask, 2 * frameMask.length);
  }

  private void reserve(long bytes) {
    budget.reserve(bytes);
    reservedBytes += bytes;
  }
}
