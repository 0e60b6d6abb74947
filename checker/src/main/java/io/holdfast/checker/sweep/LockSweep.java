package io.holdfast.checker.sweep;

import io.holdfast.checker.explain.Cause;
import io.holdfast.checker.explain.Causes;
import io.holdfast.checker.explain.Finding;
import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.FencedLock;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.search.MemoryBudget;
import io.holdfast.checker.time.Deadline;
import io.holdfast.checker.verdict.Conclusion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Decides the history of one lock by following its returns in time, in small pieces. One sweep can
 * only find a witness, the others can only refute; they take turns. Used by one thread at a time.
 *
 * @param <S> type of the model's states
 */
public final class LockSweep<S> {
  private static final long BYTES_PER_OPERATION = 200;
  private static final long BYTES_PER_STEP = 200;

  private final Model<S> model;
  private final History history;
  private final MemoryBudget budget;
  private final Requests requests;
  private final WitnessSweep<S> witness;
  private final List<RefutingSweep<S>> refuters = new ArrayList<>();

  /** Sweeps over the history with less of its past, which get one short try. */
  private final List<RefutingSweep<S>> localRefuters = new ArrayList<>();

  /** Whether the sweeps follow a more tolerant model, whose witness proves nothing. */
  private final boolean onlyRefutes;

  private boolean hasRefuters;
  private @Nullable Request accused;
  private long steps;

  /** Steps that the witness sweep took beyond its narrowest frontier. */
  private long widenedSteps;

  private long reservedBytes;

  @SuppressWarnings("unchecked")
  private LockSweep(
      Model<S> model, LockKind kind, History history, List<Operation> all, MemoryBudget budget) {
    onlyRefutes = model instanceof FencedLock && model.name().equals(FencedLock.dense().name());
    this.model = onlyRefutes ? (Model<S>) FencedLock.increasing() : model;
    this.history = history;
    this.budget = budget;
    requests = new Requests(kind, all);
    witness = new WitnessSweep<>(this.model, requests);
  }

  /** A sweep over the operations with these ids; empty if it does not apply to them. */
  public static <S> Optional<LockSweep<S>> of(
      Model<S> model, History history, int[] ids, MemoryBudget budget) {
    LockKind kind = LockKind.of(model, history, ids).orElse(null);
    if (kind == null || kind == LockKind.LEASED) {
      return Optional.empty();
    }
    List<Operation> all =
        Arrays.stream(ids)
            .mapToObj(history::operation)
            .filter(it -> Replay.counts(model, it))
            .toList();
    if (mostOpen(all) > Advance.OPEN_MAX) {
      return Optional.empty();
    }
    return Optional.of(new LockSweep<>(model, kind, history, all, budget));
  }

  private static int mostOpen(List<Operation> operations) {
    PriorityQueue<Integer> returns = new PriorityQueue<>();
    int most = 0;
    for (Operation operation : operations) {
      if (!operation.isPending()) {
        returns.add(operation.returnedAt());
        while (returns.element() < operation.invokedAt()) {
          returns.remove();
        }
        most = Math.max(most, returns.size());
      }
    }
    return most;
  }

  /**
   * Goes on for about this many steps.
   *
   * @return the conclusion; {@link Conclusion#UNKNOWN} if it cannot reach one; empty when there is
   *     more to do
   */
  public Optional<Conclusion> run(long stepsMax) {
    long until = steps + stepsMax;
    while (accused == null && !witness.isComplete()) {
      if (steps >= until) {
        return Optional.empty();
      }
      Deadline.poll();
      if (!takeTurn()) {
        return Optional.of(Conclusion.UNKNOWN);
      }
    }
    return Optional.of(
        accused != null ? Conclusion.INVALID : onlyRefutes ? Conclusion.UNKNOWN : Conclusion.VALID);
  }

  /** Advances one of the sweeps; false if none can go on. */
  private boolean takeTurn() {
    boolean witnessCan = !witness.hasGivenUp() && reserve(witness.effort());
    RefutingSweep<S> refuter = nextLocalRefuter();
    if (refuter != null && witnessCan && isOftenStuck() && refuter.steps() > witness.stuckSteps()) {
      refuter = null;
    }
    if (refuter == null && (!witnessCan || witness.failures() > 2)) {
      refuter = nextRefuter();
      refuter =
          witnessCan && refuter != null && refuter.steps() > widenedSteps / 2 ? null : refuter;
    }
    if (refuter != null) {
      steps += refuter.advance();
      accused = refuter.hasRefuted() ? refuter.next() : null;
      return true;
    }
    if (witnessCan) {
      int failures = witness.failures();
      long taken = witness.advance();
      steps += taken;
      widenedSteps += failures > 0 ? taken : 0;
      if (witness.failures() > Math.max(1, failures)) {
        suspect();
      }
    }
    return witnessCan;
  }

  /** Whether the witness sweep gets stuck in valid histories too, and must not wait for long. */
  private boolean isOftenStuck() {
    return requests.kind == LockKind.SHARED && requests.hasTokens();
  }

  /** Where the witness sweep stays stuck, the latest operations probably contradict each other. */
  private void suspect() {
    int back = witness.furthest().returned() - (1 << (2 * witness.failures() - 1));
    int position = back < 0 ? 0 : requests.byReturn.get(back).operation().returnedAt();
    if (requests.kind == LockKind.SHARED && witness.failures() == 2) {
      refuteFrom(stuckAt().invokedAt());
    }
    refuteFrom(position);
  }

  private void refuteFrom(int position) {
    Requests recent = new Requests(requests.kind, Loosening.from(requests, position));
    localRefuters.addAll(RefutingSweep.allOf(model, recent));
  }

  private @Nullable RefutingSweep<S> nextLocalRefuter() {
    long stepsMax = 100L * requests.byReturn.size() + witness.effort().stepsMax();
    localRefuters.removeIf(
        it ->
            witness.failures() == 0
                || !it.isFirstBefore(stuckAt().returnedAt())
                || it.steps() > stepsMax
                || !reserve(it.effort()));
    if (isOftenStuck()) {
      return localRefuters.stream()
          .min(Comparator.comparingLong(RefutingSweep::steps))
          .orElse(null);
    }
    return localRefuters.isEmpty() ? null : localRefuters.get(0);
  }

  private Operation stuckAt() {
    return requests.byReturn.get(witness.furthest().returned()).operation();
  }

  private @Nullable RefutingSweep<S> nextRefuter() {
    if (!hasRefuters) {
      hasRefuters = true;
      refuters.addAll(RefutingSweep.allOf(model, requests));
    }
    refuters.removeIf(refuter -> refuter.hasGivenUp() || !reserve(refuter.effort()));
    RefutingSweep<S> least = null;
    for (RefutingSweep<S> refuter : refuters) {
      least = least == null || refuter.steps() < least.steps() ? refuter : least;
    }
    return least;
  }

  private boolean reserve(Effort effort) {
    long needed =
        BYTES_PER_OPERATION * requests.operations.size() + BYTES_PER_STEP * effort.stepsMax();
    if (needed > reservedBytes) {
      if (!budget.tryReserve(needed - reservedBytes)) {
        return false;
      }
      reservedBytes = needed;
    }
    return true;
  }

  /** Steps done so far. */
  public long steps() {
    return steps;
  }

  /** Gives back its share of the memory budget. */
  public void releaseMemory() {
    budget.release(reservedBytes);
    reservedBytes = 0;
  }

  /** The longest order found: after a valid conclusion, the witness. */
  public Replay.Route route() {
    Configuration<S> best = witness.furthest().configurations().get(0);
    Map<Integer, Object> choices = best.choices();
    boolean hasTokens = requests.hasTokens();
    return new Replay.Route(
        best.order(),
        (id, state) ->
            (hasTokens ? state : LockStates.withoutTokens(state)).equals(choices.get(id)));
  }

  /** An order of a beginning of the history, as far as one narrow pass comes. */
  public Replay.Route goodPrefix() {
    while (!onlyRefutes && !witness.isComplete() && witness.failures() < 2) {
      Deadline.poll();
      steps += witness.advance();
    }
    return onlyRefutes ? new Replay.Route(new int[0], Replay.Guide.NONE) : route();
  }

  /** After an invalid conclusion: the operation that cannot be placed, and why. */
  public Finding finding() {
    Operation stuck = history.operation(Objects.requireNonNull(accused).operation().id());
    Replay.Route route = route();
    Operation blamed = stuck;
    Cause cause = Cause.NO_ORDER;
    if (stuckAt().id() == stuck.id()) {
      Replay<S> replay = Replay.of(model, history, route);
      int[] ids = requests.operations.stream().mapToInt(Operation::id).toArray();
      Request skipped = witness.skipped();
      if (replay.apply(stuck).isPresent()) {
        cause = Causes.after(model, history, ids, route, stuck.id()).orElse(cause);
      } else if (skipped != null) {
        blamed = skipped.operation();
        cause =
            replay
                .refusal(blamed)
                .map(why -> new Cause(why.violation(), why.reason(), stuck.id(), -1))
                .orElse(cause);
      }
    }
    // Tokens that later answers prove take part in the refutation.
    int end = requests.hasTokens() ? Operation.NEVER - 1 : stuck.returnedAt();
    int[] core =
        requests.operations.stream()
            .filter(it -> !it.isPending() && it.invokedAt() <= end)
            .mapToInt(Operation::id)
            .toArray();
    return new Finding(cause, blamed.id(), core, false);
  }
}
