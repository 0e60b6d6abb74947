package io.holdfast.checker.sweep;

import static io.holdfast.checker.history.LockValue.NONE;
import static io.holdfast.checker.history.LockValue.tokenOf;

import io.holdfast.checker.explain.Finding;
import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Semaphore;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.sweep.Request.Role;
import io.holdfast.checker.verdict.Violation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds, in one pass, grants of a lock that contradict each other whatever the unanswered requests
 * did: more holds certainly in force than the lock allows, or a token that does not grow.
 *
 * @param <S> type of the model's states
 */
public final class Contradictions<S> {
  /** Forgetting a hold can only hide a contradiction. */
  private static final int HOLDS_MAX = 32;

  private record Told(long process, long token) {}

  private final Model<S> model;
  private final LockKind kind;
  private final PriorityQueue<Request> openGrants =
      new PriorityQueue<>(Comparator.comparingInt(it -> it.operation().returnedAt()));

  /** Grants that have returned and that nothing invoked so far can have ended. */
  private final List<Request> inForce = new ArrayList<>();

  /** By process, or {@code NONE} for all: the latest return of an end without a token. */
  private final Map<Long, Integer> endsUntil = new HashMap<>();

  private final Set<Long> endedTokens = new HashSet<>();
  private final Set<Long> withUnansweredGrant = new HashSet<>();
  private final Set<Told> told = new HashSet<>();
  private final Set<Told> repeated = new HashSet<>();

  /** The returned grant with the greatest token. */
  private @Nullable Request greatest;

  /** For each open grant, by id: what {@link #greatest} was at its invocation. */
  private final Map<Integer, Request> predecessors = new HashMap<>();

  private Contradictions(Model<S> model, LockKind kind) {
    this.model = model;
    this.kind = kind;
  }

  /** The first plain contradiction among these operations; empty proves nothing. */
  public static <S> Optional<Finding> find(Model<S> model, History history, int[] ids) {
    return LockKind.of(model, history, ids)
        .flatMap(
            kind ->
                new Contradictions<>(model, kind)
                    .pass(history, ids)
                    .or(() -> NeededPermits.find(model, history, ids)));
  }

  private Optional<Finding> pass(History history, int[] ids) {
    long limit = NONE;
    for (int id : ids) {
      Operation operation = history.operation(id);
      Optional<Finding> found = returnsBefore(operation.invokedAt());
      if (found.isPresent()) {
        return found;
      }
      if (!Replay.counts(model, operation)) {
        continue;
      }
      Request request = Request.of(kind, operation);
      if (request.role() == Role.END) {
        endInvoked(request);
      } else if (request.role() == Role.GRANT) {
        if (limit != NONE && limit != limitOf(operation)) {
          return Optional.empty();
        }
        limit = limitOf(operation);
        grantInvoked(request);
      }
    }
    return returnsBefore(Operation.NEVER);
  }

  /** The limit that a grant would set if it were the first; 0 if it sets none. */
  private long limitOf(Operation grant) {
    return model.initial() instanceof Semaphore.State state
            && state.limit() == 0
            && grant.input() instanceof LockValue lock
        ? lock.limit()
        : 0;
  }

  private void endInvoked(Request end) {
    if (end.token() != NONE) {
      endedTokens.add(end.token());
      // A grant that was not told its token may have any.
      inForce.removeIf(hold -> hold.token() == end.token() || hold.token() == NONE);
    } else {
      endsUntil.merge(end.subject(), end.operation().returnedAt(), Math::max);
      inForce.removeIf(hold -> end.subject() == NONE || end.subject() == hold.subject());
    }
  }

  private void grantInvoked(Request grant) {
    if (grant.operation().isPending()) {
      withUnansweredGrant.add(grant.subject());
      return;
    }
    Told answer = answer(grant);
    if (answer.token() != NONE && !told.add(answer)) {
      repeated.add(answer);
    }
    if (greatest != null && grant.token() != NONE && grant.token() <= greatest.token()) {
      predecessors.put(grant.operation().id(), greatest);
    }
    if (kind.ordersTokens() && grant.token() == NONE) {
      // Like an unanswered one, it may have got a token that is told only later.
      withUnansweredGrant.add(grant.subject());
    }
    openGrants.add(grant);
  }

  private static Told answer(Request grant) {
    return new Told(grant.subject(), tokenOf(grant.operation().output()));
  }

  private Optional<Finding> returnsBefore(int position) {
    while (!openGrants.isEmpty() && openGrants.element().operation().returnedAt() < position) {
      Request grant = openGrants.remove();
      Request predecessor = predecessors.remove(grant.operation().id());
      if (repeated.contains(answer(grant))) {
        continue;
      }
      if (predecessor != null && !withUnansweredGrant.contains(grant.subject())) {
        return Optional.of(regression(predecessor, grant));
      }
      if (grant.token() != NONE && (greatest == null || grant.token() > greatest.token())) {
        greatest = grant;
      }
      Optional<Finding> found = isInForce(grant) ? overlap(grant) : Optional.empty();
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  private boolean isInForce(Request grant) {
    int invokedAt = grant.operation().invokedAt();
    return kind != LockKind.LEASED
        && endsUntil.getOrDefault(grant.subject(), -1) < invokedAt
        && endsUntil.getOrDefault(NONE, -1) < invokedAt
        && (grant.token() == NONE ? endedTokens.isEmpty() : !endedTokens.contains(grant.token()));
  }

  /** Asks the model whether it allows all holds in force at once. */
  private Optional<Finding> overlap(Request grant) {
    if (inForce.size() == HOLDS_MAX) {
      inForce.remove(0);
    }
    inForce.add(grant);
    if (inForce.size() == 1) {
      return Optional.empty();
    }
    Replay<S> replay = new Replay<>(model);
    for (Request hold : inForce) {
      Optional<Step.Refused<S>> refused = replay.apply(hold.operation());
      if (refused.isPresent()) {
        Violation violation = refused.get().violation();
        if (violation == Violation.DOUBLE_GRANT || violation == Violation.TOO_MANY_PERMITS) {
          int decisive = inForce.get(Math.max(0, inForce.indexOf(hold) - 1)).operation().id();
          int[] core = inForce.stream().mapToInt(it -> it.operation().id()).sorted().toArray();
          int accused = hold.operation().id();
          return Optional.of(
              new Finding(
                  violation,
                  refused.get().reason(),
                  accused,
                  decisive == accused ? -1 : decisive,
                  core));
        }
      }
    }
    return Optional.empty();
  }

  private static Finding regression(Request before, Request grant) {
    int decisive = before.operation().id();
    int accused = grant.operation().id();
    return new Finding(
        grant.token() == before.token() ? Violation.TOKEN_REUSE : Violation.TOKEN_REGRESSION,
        "it got token " + grant.token() + " after token " + before.token() + " was granted",
        accused,
        decisive,
        IntStream.of(decisive, accused).toArray());
  }
}
