package io.holdfast.checker.sweep;

import static io.holdfast.checker.history.LockValue.NONE;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Semaphore;
import io.holdfast.checker.sweep.Request.Role;
import java.util.List;

/**
 * Follows a frontier that covers every real order, and perhaps more. If it becomes empty, the
 * history is invalid. If it reaches the end, it starts again and merges less. It never accepts.
 */
final class RefutingSweep<S> {
  private static final long FIRST_STEPS_MAX = 4096;
  private static final long STEPS_MAX = 1L << 22;
  private static final int VARIANTS_MAX = 1024;

  private final Model<S> model;
  private final Requests requests;
  private final boolean earlyGrants;
  private Frontier<S> frontier;
  private int variants = 1;
  private long stepsMax = FIRST_STEPS_MAX;
  private long steps;
  private boolean refuted;

  /**
   * Starts at the beginning.
   *
   * @param earlyGrants whether tokens may be too close for an unanswered grant to come later
   */
  private RefutingSweep(Model<S> model, Requests requests, boolean earlyGrants) {
    this.model = model;
    this.requests = requests;
    this.earlyGrants = earlyGrants;
    frontier = Frontier.start(model.initial());
  }

  /** One for each form of the history in which {@link Enablers} loses no order. */
  static <S> List<RefutingSweep<S>> allOf(Model<S> model, Requests requests) {
    LockKind kind = requests.kind;
    if (model.initial() instanceof Semaphore.State initial) {
      // Of different limits the first grant sets one, so that even one without a use has an effect.
      return initial.limit() == 0 && hasDifferentLimits(requests.operations)
          ? List.of()
          : Loosening.splitPermits(requests.operations)
              .map(split -> List.of(new RefutingSweep<>(model, new Requests(kind, split), false)))
              .orElse(List.of());
    }
    if (kind != LockKind.SHARED || !requests.hasTokens()) {
      return List.of(new RefutingSweep<>(model, requests, false));
    }
    if (requests.answered.stream().anyMatch(it -> it.role() == Role.GRANT && it.token() == NONE)) {
      return List.of();
    }
    Requests spread =
        new Requests(kind, Loosening.spreadTokens(requests.operations, requests.tokens));
    return List.of(
        new RefutingSweep<>(model, spread, false), new RefutingSweep<>(model, requests, true));
  }

  private static boolean hasDifferentLimits(List<Operation> operations) {
    return operations.stream()
            .filter(it -> it.function().endsWith("cquire"))
            .map(it -> it.input() instanceof LockValue lock ? lock.limit() : NONE)
            .distinct()
            .count()
        > 1;
  }

  boolean hasRefuted() {
    return refuted;
  }

  boolean hasGivenUp() {
    return variants > VARIANTS_MAX || stepsMax > STEPS_MAX || requests.byReturn.isEmpty();
  }

  /** Whether its first, coarsest pass has yet to pass this position. */
  boolean isFirstBefore(int position) {
    return variants == 1 && !hasGivenUp() && next().operation().returnedAt() <= position;
  }

  /** The operation that returns next; after a refutation the one that cannot be placed. */
  Request next() {
    return requests.byReturn.get(frontier.returned());
  }

  Effort effort() {
    return Effort.toRefute(variants, earlyGrants, stepsMax);
  }

  long steps() {
    return steps;
  }

  /** Tries to pass one return; the steps that took. */
  long advance() {
    Advance<S> advance = new Advance<>(model, requests, frontier, effort());
    Frontier<S> next = advance.run();
    if (advance.isCutShort()) {
      stepsMax *= 4;
    } else if (next.configurations().isEmpty()) {
      refuted = true;
    } else if (next.returned() == requests.byReturn.size()) {
      variants *= 4;
      frontier = Frontier.start(model.initial());
    } else {
      frontier = next;
    }
    steps += advance.steps();
    return advance.steps();
  }
}
