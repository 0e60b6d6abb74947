package io.holdfast.checker.explain;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.verdict.Violation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Finds the operation of unknown outcome that a reason rests on: without its effect, every answered
 * change would still be legal, but the reason would be different. A search picks any operation that
 * fits, so this replaces it by the latest one that does.
 *
 * @param <S> type of the model's states
 */
final class Inference<S> {
  /** Only so many operations at the end of an order are left out or replaced. */
  private static final int RECENT_MAX = 256;

  private static final int CANDIDATES_MAX = 64;

  /** In a changed order, the route's guide no longer limits the number of possible states. */
  private static final int STATES_MAX = 256;

  /**
   * A cause, and the order to show with it.
   *
   * @param inferred id of the operation of unknown outcome that the cause rests on, or -1
   */
  record Account(Cause cause, Replay.Route route, int inferred) {}

  private final Model<S> model;
  private final History history;
  private final int[] ids;
  private final Operation accused;

  /**
   * @param ids all operations of the partition
   */
  Inference(Model<S> model, History history, int[] ids, int accused) {
    this.model = model;
    this.history = history;
    this.ids = ids;
    this.accused = history.operation(accused);
  }

  /**
   * The same violation with as little inference as possible.
   *
   * @param mayReorder false if the model is of a part of the object, and cannot judge an order
   */
  Account account(Cause cause, Replay.Route route, boolean mayReorder) {
    int inferred = restsOn(cause, route);
    if (inferred < 0) {
      return new Account(cause, route, isUnknown(cause.decisive()) ? cause.decisive() : -1);
    }
    return withoutInference(cause, route, inferred)
        .map(seen -> new Account(seen, route, -1))
        .or(() -> mayReorder ? withLatest(cause, route, inferred) : Optional.empty())
        .orElse(new Account(cause, route, inferred));
  }

  private int restsOn(Cause cause, Replay.Route route) {
    int[] order = route.order();
    int from = Math.max(0, order.length - RECENT_MAX);
    int[] recent = Arrays.copyOfRange(order, from, order.length);
    if (Arrays.stream(recent).noneMatch(this::isUnknown)) {
      return -1;
    }
    Replay<S> start = replay(route, from);
    Predicate<Operation> mayFail = it -> it.outcome() == Outcome.UNKNOWN || model.isReadOnly(it);
    Predicate<Reached<S>> hasReason =
        it ->
            it.replay()
                .refusal(accused)
                .filter(no -> no.reason().equals(cause.reason()))
                .isPresent();
    if (follow(start, route, recent, mayFail).filter(hasReason).isEmpty()) {
      return -1;
    }
    for (int place = recent.length - 1; place >= 0; place--) {
      int id = recent[place];
      if (isUnknown(id)
          && follow(start, route, without(recent, id), mayFail)
              .filter(hasReason.negate())
              .isPresent()) {
        return id;
      }
    }
    return -1;
  }

  /** Tokens only grow, so a token that contradicts the answered grants needs no other grant. */
  private Optional<Cause> withoutInference(Cause cause, Replay.Route route, int inferred) {
    if (!isAboutTokens(cause)) {
      return Optional.empty();
    }
    Replay.Route rest = route.with(without(route.order(), inferred));
    return Causes.after(model, history, ids, rest, accused.id())
        .filter(Inference::isAboutTokens)
        .flatMap(
            other -> {
              int next = restsOn(other, rest);
              return next < 0 ? Optional.of(other) : withoutInference(other, rest, next);
            })
        .filter(seen -> !isUnknown(seen.decisive()));
  }

  private static boolean isAboutTokens(Cause cause) {
    return cause.violation() == Violation.TOKEN_REGRESSION
        || cause.violation() == Violation.TOKEN_REUSE;
  }

  private Optional<Account> withLatest(Cause cause, Replay.Route route, int inferred) {
    int[] order = route.order();
    int place =
        IntStream.range(0, order.length).filter(at -> order[at] == inferred).max().orElseThrow();
    Replay<S> start = replay(route, place);
    int[] rest = Arrays.copyOfRange(order, place + 1, order.length);
    for (int candidate : laterCandidates(order, history.operation(inferred))) {
      Optional<Account> account =
          follow(start, route, inserted(rest, candidate), it -> it.outcome() == Outcome.UNKNOWN)
              .map(it -> IntStream.concat(Arrays.stream(order, 0, place), it.legal()).toArray())
              .map(route::with)
              .flatMap(
                  changed ->
                      Causes.after(model, history, ids, changed, accused.id())
                          .filter(it -> it.violation() == cause.violation())
                          .filter(it -> restsOn(it, changed) == candidate)
                          .map(it -> new Account(it, changed, candidate)));
      if (account.isPresent()) {
        return account;
      }
    }
    return Optional.empty();
  }

  /** The same request of unknown outcome, invoked later but in time for the order; latest first. */
  private List<Integer> laterCandidates(int[] order, Operation inferred) {
    BitSet placed = new BitSet();
    Arrays.stream(order).forEach(placed::set);
    int end =
        Arrays.stream(ids)
            .filter(id -> !placed.get(id) && Replay.counts(model, history.operation(id)))
            .map(history::returnedAt)
            .min()
            .orElse(Operation.NEVER);
    List<Integer> candidates = new ArrayList<>();
    for (int at = ids.length - 1; ids[at] > inferred.id(); at--) {
      int id = ids[at];
      if (isUnknown(id)
          && !placed.get(id)
          && history.invokedAt(id) < end
          && candidates.size() < CANDIDATES_MAX) {
        Operation other = history.operation(id);
        if (other.function().equals(inferred.function())
            && Objects.equals(other.input(), inferred.input())) {
          candidates.add(id);
        }
      }
    }
    return candidates;
  }

  /** With the operation at the first place that real time allows. */
  private int[] inserted(int[] order, int id) {
    int place = order.length;
    while (place > 0 && history.returnedAt(order[place - 1]) > history.invokedAt(id)) {
      place--;
    }
    return IntStream.concat(
            IntStream.concat(Arrays.stream(order, 0, place), IntStream.of(id)),
            Arrays.stream(order, place, order.length))
        .toArray();
  }

  private static int[] without(int[] order, int id) {
    return Arrays.stream(order).filter(it -> it != id).toArray();
  }

  /** The state after the first operations of the route. */
  private Replay<S> replay(Replay.Route route, int length) {
    int[] first = Arrays.stream(route.order(), 0, length).filter(this::counts).toArray();
    return Replay.of(model, history, route.with(first));
  }

  /** The state after some operations, and those of them that were legal. */
  private record Reached<S>(Replay<S> replay, IntStream legal) {}

  /** Empty if an operation is illegal that must not be. */
  private Optional<Reached<S>> follow(
      Replay<S> start, Replay.Route route, int[] order, Predicate<Operation> mayFail) {
    Replay<S> replay = start.copy();
    IntStream.Builder legal = IntStream.builder();
    for (int id : order) {
      Operation operation = history.operation(id);
      if (!counts(id) || replay.apply(operation, route).isEmpty()) {
        legal.add(id);
      } else if (!mayFail.test(operation)) {
        return Optional.empty();
      }
      if (replay.stateCount() > STATES_MAX) {
        return Optional.empty();
      }
    }
    return Optional.of(new Reached<>(replay, legal.build()));
  }

  private boolean counts(int id) {
    return Replay.counts(model, history.operation(id));
  }

  private boolean isUnknown(int id) {
    return id >= 0 && history.outcome(id) == Outcome.UNKNOWN;
  }
}
