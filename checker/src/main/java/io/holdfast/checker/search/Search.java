package io.holdfast.checker.search;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.BuiltIn;
import io.holdfast.checker.model.Hindsight;
import io.holdfast.checker.model.Lookahead;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A depth-first search for an order of the operations of one partition (Wing and Gong, "Testing and
 * Verifying Concurrent Objects", 1993), which remembers the configurations it has been in (Lowe,
 * "Testing for linearizability", 2017).
 *
 * <p>From a configuration it tries, in the order of their invocations, the required operations
 * invoked before the first completion that is still open, then the optional ones. Read-only
 * operations are not tried. They are placed as soon as they fit: they change nothing, so every
 * order that has them later is also an order with them here. If several optional operations are
 * {@link Twins}, only the earliest open one is tried. An optional operation that changes nothing is
 * never tried, and neither is an operation that would undo the optional one just before it.
 *
 * <p>If the model has cells that are overwritten, {@link Covering} skips most orders of the writes.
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

  /** Testing this many readers takes about as long as a step. */
  private static final int READERS_PER_STEP = 64;

  /** Until a refutation needs them all, presumed twins are compared at this rate. */
  private static final int COMPARISONS_PER_STEP = 1;

  private static final int RELAXED_STEPS_PER_STEP = 4;

  private final Problem<S> problem;
  private final Transitions<S> transitions;
  private final Twins<S> twins;
  private Visited visited;

  /** Present once presumed twins have differed. */
  private @Nullable Relaxation<S> relaxation;

  private final MemoryBudget budget;
  private final int requiredEnd;
  private final int optionalEnd;
  private final int[] next;
  private final int[] previous;
  private final boolean[] placed;

  /** Both are present if the model has cells. */
  private final @Nullable Overwrites<S> overwrites;

  private final @Nullable Covering<S> covering;

  /**
   * Two sets of slots, of {@link #maskWords} each. The first has the operations that are no longer
   * owed: placed or covered. The second has those among them that are spent: placed, although they
   * might have been useful later.
   */
  private final long[] mask;

  private final int maskWords;
  private final long[] optionalPlaced;
  private int optionalCount;

  /** The next optional operation that {@link #dropUseless} looks at. */
  private int sifted;

  /** Operations placed so far, in order: the order being built. */
  private final Trail trail;

  /** Place in {@link Problem#byReturn} of the first required operation not placed. */
  private int first;

  private int state;

  /** How many of {@link Problem#byLastChance} are placed, at least; all before the next one. */
  private int chances;

  /** The spent slots, then the optional operations placed that might have been placed later. */
  private final long[] spent;

  private int depth = -1;
  private int[] frameTrail = new int[32];
  private int[] frameFirst = new int[32];
  private int[] frameState = new int[32];
  private int[] frameCursor = new int[32];
  private int[] frameChances = new int[32];
  private int[] frameCovered = new int[32];
  private long[] frameMask;

  private final Trail best;
  private int bestFirst = -1;
  private int bestWorth;

  /** How many operations the best order and the trail have in common at their beginning. */
  private int bestShared;

  private long steps;
  private long reservedBytes;

  Search(Problem<S> problem, Transitions<S> transitions, MemoryBudget budget) {
    this(problem, transitions, budget, true);
  }

  /** Without {@code usesCells}, it treats the model as one that has none. */
  Search(Problem<S> problem, Transitions<S> transitions, MemoryBudget budget, boolean usesCells) {
    this.problem = problem;
    this.transitions = transitions;
    this.budget = budget;
    int size = problem.source.length;
    maskWords = Math.max(1, (problem.slots + 63) >>> 6);
    reserve(140L * size + 512L * maskWords + 1024);
    Footprints<S> footprints = usesCells ? problem.operations.footprints : null;
    overwrites = footprints == null ? null : new Overwrites<>(problem, footprints, transitions);
    requiredEnd = size;
    optionalEnd = size + 1;
    next = new int[size + 2];
    previous = new int[size + 2];
    placed = new boolean[size];
    covering = overwrites == null ? null : new Covering<>(problem, overwrites, next);
    mask = new long[overwrites == null ? maskWords : 2 * maskWords];
    frameMask = new long[32 * mask.length];
    optionalPlaced = new long[(size - problem.required + 63) >>> 6];
    spent = new long[mask.length - maskWords + optionalPlaced.length];
    trail = new Trail(size);
    best = new Trail(size);
    link(requiredEnd, 0, problem.required);
    link(optionalEnd, problem.required, size);
    sifted = problem.required;
    visited = new Visited(maskWords, budget);
    boolean presumes = covering == null && !(problem.operations.model instanceof BuiltIn);
    twins = new Twins<>(problem, transitions, presumes, this::reserve);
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
      if (!dropUseless(until)) {
        return Progress.UNFINISHED;
      }
      placeReadOnly();
      if (first == problem.required) {
        return Progress.FOUND;
      }
      coverInvisible();
      isNew();
      push();
    }
    if (twins.splitIfUnlike(COMPARISONS_PER_STEP * steps)) {
      restart();
    }
    if (relaxation != null && relaxation.blocks(bestFirst, RELAXED_STEPS_PER_STEP * stepsMax)) {
      return Progress.REFUTED;
    }
    while (steps < until) {
      int candidate = nextCandidate();
      if (candidate < 0) {
        noteDeadEnd();
        if (depth > 0) {
          depth--;
          restore();
        } else if (twins.splitIfUnlike(Long.MAX_VALUE)) {
          restart();
        } else {
          return Progress.REFUTED;
        }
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
      coverInvisible();
      if (!isTooLate() && !(looksAhead(candidate) && isHopeless()) && isNew()) {
        push();
      } else {
        restore();
      }
    }
    return Progress.UNFINISHED;
  }

  private void restart() {
    if (relaxation == null) {
      relaxation = new Relaxation<>(problem, transitions);
    }
    depth = 0;
    restore();
    frameCursor[0] = START;
    visited.releaseMemory();
    visited = new Visited(maskWords, budget);
    isNew();
  }

  /**
   * Drops the optional operations that nobody observes. Each may take a pass over the history, so
   * this counts as steps.
   *
   * @return whether it finished before the search had done so many steps
   */
  private boolean dropUseless(long until) {
    Footprints<S> footprints = problem.operations.footprints;
    if (footprints == null || overwrites == null) {
      return true;
    }
    for (; sifted < requiredEnd && steps < until; sifted++) {
      long before = footprints.readersTested();
      if (overwrites.isUseless(sifted)) {
        unlink(sifted);
      }
      steps += (footprints.readersTested() - before) / READERS_PER_STEP;
    }
    return sifted == requiredEnd;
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
    int slotWords = mask.length - maskWords;
    System.arraycopy(mask, maskWords, spent, 0, slotWords);
    System.arraycopy(optionalPlaced, 0, spent, slotWords, optionalPlaced.length);
    if (problem.operations.hindsight != null && optionalCount > 0) {
      long progress = progress();
      for (int word = 0; word < optionalPlaced.length; word++) {
        for (long bits = optionalPlaced[word]; bits != 0; bits &= bits - 1) {
          int operation = problem.required + (word << 6) + Long.numberOfTrailingZeros(bits);
          if (isOver(operation, progress)) {
            spent[slotWords + word] ^= Long.lowestOneBit(bits);
          }
        }
      }
    }
    return visited.add(first, state, mask, 0, spent);
  }

  /** Places the candidate, unless it does not fit or need not be placed. */
  private boolean take(int candidate) {
    if (candidate == requiredEnd) {
      int returning = problem.byReturn[first];
      place(returning, covering == null ? Trail.NO_EFFECT : covering.moment(returning));
      state = overwrites == null ? state : overwrites.leaveOut(state, returning);
      return true;
    }
    if (covering != null && !covering.isNeeded(candidate, problem.byReturn[first], bound())) {
      return false;
    }
    int target = apply(state, candidate);
    if (target == Transitions.REFUSED
        || (problem.doubtful[candidate] && isPointless(candidate, target))
        || undoesLastStep(candidate, target)
        || (covering != null && covering.hasEarlierTwin(candidate, state, target, bound()))) {
      return false;
    }
    if (!coverHiddenBy(candidate) && target == state && !isOwed(candidate)) {
      return false;
    }
    place(candidate, trail.next());
    state = target;
    return true;
  }

  private int apply(int from, int operation) {
    return overwrites == null
        ? transitions.apply(from, problem.operations, problem.source[operation])
        : overwrites.apply(from, operation);
  }

  /** Whether the operation must still take effect. */
  private boolean isOwed(int operation) {
    return covering == null ? !problem.doubtful[operation] : covering.isOwed(operation);
  }

  /** Whether the candidate, taken instead of the last step, achieves as much as both together. */
  private boolean undoesLastStep(int candidate, int target) {
    if (depth == 0
        || frameFirst[depth - 1] != first
        || frameTrail[depth - 1] != trail.length() - 1
        || !isDispensable(trail.last(), candidate)) {
      return false;
    }
    for (int at = frameCovered[depth - 1]; covering != null && at < covering.count(); at++) {
      if (covering.covered(at) != candidate && !isDispensable(covering.covered(at), candidate)) {
        return false;
      }
    }
    return apply(frameState[depth - 1], candidate) == target;
  }

  private boolean isDispensable(int operation, int following) {
    return problem.doubtful[operation]
        || (overwrites != null && overwrites.hides(following, operation));
  }

  /** Covers the open operations that this one would hide; whether there were any. */
  private boolean coverHiddenBy(int update) {
    if (covering == null) {
      return false;
    }
    int before = covering.count();
    covering.coverHiddenBy(update, bound(), trail.justBeforeNext());
    markCovered(covering, before);
    return covering.count() > before;
  }

  private void coverInvisible() {
    if (covering != null) {
      int before = covering.count();
      covering.coverInvisible(state, bound(), trail.now());
      markCovered(covering, before);
    }
  }

  private void markCovered(Covering<S> all, int from) {
    for (int at = from; at < all.count(); at++) {
      int slot = problem.slot[all.covered(at)];
      mask[slot >>> 6] |= 1L << slot;
    }
  }

  long steps() {
    return steps;
  }

  /** The order built so far: after {@link Progress#FOUND}, the witness. Ids of the history. */
  int[] order() {
    return ids(trail.order());
  }

  /** The longest order found before a dead end. */
  int[] bestOrder() {
    return ids(best.order());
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
        place(operation, trail.next());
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
        && (lookahead.onlyReadsTell() || candidate == requiredEnd || problem.doubtful[candidate]);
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
        && !anyLeadsBackBefore(requiredEnd, observer)
        && !anyLeadsBackBefore(optionalEnd, observer);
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

  private boolean anyLeadsBackBefore(int end, int observer) {
    int operation = next[end];
    while (operation != end && problem.invokedAt[operation] < problem.returnedAt[observer]) {
      if (problem.leadsBack(operation)
          && (overwrites == null || overwrites.names(observer, operation))) {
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
      if (mayLeaveOut()) {
        frameCursor[depth] = requiredEnd;
        return requiredEnd;
      }
    }
    if (cursor < problem.required || cursor == requiredEnd) {
      cursor = optionalEnd;
    }
    int candidate = next[cursor];
    while (candidate != optionalEnd && problem.invokedAt[candidate] < bound) {
      int twin = twins.before(candidate);
      if (twin < 0 || placed[twin]) {
        twins.tried(candidate, state, bound);
        frameCursor[depth] = candidate;
        return candidate;
      }
      candidate = next[candidate];
    }
    return -1;
  }

  /** An operation that was not owed before the last step has been left out there already. */
  private boolean mayLeaveOut() {
    int returning = problem.byReturn[first];
    if (isOwed(returning)) {
      return false;
    }
    if (covering == null || depth == 0 || frameFirst[depth - 1] != first) {
      return true;
    }
    for (int at = frameCovered[depth - 1]; at < covering.count(); at++) {
      if (covering.covered(at) == returning) {
        return true;
      }
    }
    return false;
  }

  private void unlink(int operation) {
    next[previous[operation]] = next[operation];
    previous[next[operation]] = previous[operation];
  }

  private void place(int operation, int moment) {
    unlink(operation);
    placed[operation] = true;
    trail.add(operation, moment);
    if (operation >= problem.required) {
      int bit = operation - problem.required;
      optionalPlaced[bit >>> 6] |= 1L << bit;
      optionalCount++;
      return;
    }
    int slot = problem.slot[operation];
    if (overwrites == null || !problem.doubtful[operation]) {
      mask[slot >>> 6] |= 1L << slot;
    }
    if (overwrites != null && !overwrites.isUseless(operation) && !problem.readOnly[operation]) {
      mask[maskWords + (slot >>> 6)] |= 1L << slot;
    }
    while (first < problem.required && placed[problem.byReturn[first]]) {
      int returned = problem.slot[problem.byReturn[first]];
      for (int word = returned >>> 6; word < mask.length; word += maskWords) {
        mask[word] &= ~(1L << returned);
      }
      first++;
    }
  }

  private void push() {
    depth++;
    if (depth == frameTrail.length) {
      growFrames();
    }
    frameTrail[depth] = trail.length();
    frameCovered[depth] = covering == null ? 0 : covering.count();
    frameFirst[depth] = first;
    frameState[depth] = state;
    frameCursor[depth] = START;
    frameChances[depth] = chances;
    System.arraycopy(mask, 0, frameMask, depth * mask.length, mask.length);
  }

  /** Takes back everything placed after the current frame was pushed. */
  private void restore() {
    int length = frameTrail[depth];
    if (covering != null) {
      covering.restore(frameCovered[depth]);
    }
    while (trail.length() > length) {
      int operation = trail.removeLast();
      placed[operation] = false;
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
    int worth = trail.length() - 2 * optionalCount;
    if (first > bestFirst || (first == bestFirst && worth > bestWorth)) {
      bestWorth = worth;
      best.copy(trail, bestShared);
      bestShared = trail.length();
      bestFirst = first;
    }
  }

  private void growFrames() {
    int length = 2 * frameTrail.length;
    reserve(24L * frameTrail.length + 8L * frameMask.length);
    frameTrail = Arrays.copyOf(frameTrail, length);
    frameFirst = Arrays.copyOf(frameFirst, length);
    frameState = Arrays.copyOf(frameState, length);
    frameCursor = Arrays.copyOf(frameCursor, length);
    frameChances = Arrays.copyOf(frameChances, length);
    frameCovered = Arrays.copyOf(frameCovered, length);
    frameMask = Arrays.copyOf(frameMask, 2 * frameMask.length);
  }

  private void reserve(long bytes) {
    budget.reserve(bytes);
    reservedBytes += bytes;
  }
}
