package io.holdfast.checker.model;

import static io.holdfast.checker.history.LockValue.NONE;
import static io.holdfast.checker.history.LockValue.tokenOf;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.verdict.Violation;
import io.holdfast.checker.vocabulary.Returns;
import io.holdfast.checker.vocabulary.Vocabulary;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A semaphore: {@code acquire} and {@code tryAcquire} take permits (1 if the value does not say),
 * {@code release} gives back some of those the process has. A {@code tryAcquire} that failed found
 * permits taken: of a fair semaphore it may be refused beside free ones, since it waits behind a
 * request for more. A {@code release} that failed found the process with fewer than it would give
 * back. Tokens only show whether an answer repeats the latest grant of a process. {@code expire}
 * takes all permits, or as many as it names, from one holder. {@code resize} sets the limit and
 * takes no permit away.
 */
public final class Semaphore implements TriedLock<Semaphore.State>, KnownLock<Semaphore.State> {
  private static final Vocabulary VOCABULARY =
      WITHOUT_TOKENS.with("resize", Returns.NOTHING).needing("permits", "limit");

  /**
   * The permits of one process.
   *
   * @param process who
   * @param permits how many, at least 1
   * @param token token of its latest grant, {@link LockValue#NONE} when it was not told
   */
  public record Share(long process, long permits, long token) {}

  /**
   * The semaphore at one point.
   *
   * @param limit all permits there are; 0 until the first request names it
   * @param shares the permits of each process
   */
  public record State(long limit, List<Share> shares) implements LockState {
    @Override
    public List<Holder> holders() {
      List<Holder> holders = new ArrayList<>(shares.size());
      shares.forEach(share -> holders.add(new Holder(share.process(), share.permits())));
      return holders;
    }

    private long used() {
      long sum = 0;
      for (Share share : shares) {
        sum += share.permits();
      }
      return sum;
    }

    private Share of(long process) {
      for (Share share : shares) {
        if (share.process() == process) {
          return share;
        }
      }
      return new Share(process, 0, NONE);
    }

    private State with(long limitInForce, Share share) {
      List<Share> all = new ArrayList<>(shares);
      all.removeIf(other -> other.process() == share.process());
      if (share.permits() > 0) {
        all.add(share);
        all.sort(Comparator.comparingLong(Share::process));
      }
      return new State(limitInForce, List.copyOf(all));
    }
  }

  private final long limit;

  /**
   * Makes the model.
   *
   * @param limit all permits there are; 0 if the requests of the history name it in their {@code
   *     limit}
   */
  public Semaphore(long limit) {
    if (limit < 0) {
      throw new IllegalArgumentException("limit " + limit + "; expected at least 0");
    }
    this.limit = limit;
  }

  @Override
  public Vocabulary vocabulary() {
    return VOCABULARY;
  }

  @Override
  public String name() {
    return "semaphore";
  }

  @Override
  public State initial() {
    return new State(limit, List.of());
  }

  @Override
  public Step<State> step(State state, Operation operation) {
    boolean failed = operation.outcome() == Outcome.FAIL;
    if (LockHindsight.isExpiry(operation)) {
      return expire(state, operation);
    }
    if (isResize(operation)) {
      return Step.to(failed ? state : new State(limit(operation), state.shares()));
    }
    if (operation.function().equals("release")) {
      return failed ? refusedRelease(state, operation) : release(state, operation);
    }
    return failed ? busy(state, operation) : grant(state, operation);
  }

  private static boolean isResize(Operation operation) {
    return operation.function().equals("resize");
  }

  private static Step<State> grant(State state, Operation operation) {
    Share own = state.of(operation.process());
    long token = tokenOf(operation.output());
    if (token != NONE && token == own.token()) {
      return Step.to(state);
    }
    long inForce = limitInForce(state, operation);
    long permits = permits(operation);
    return state.used() + permits <= inForce
        ? Step.to(
            state.with(inForce, new Share(operation.process(), own.permits() + permits, token)))
        : Step.refused(Violation.TOO_MANY_PERMITS, () -> describe(state));
  }

  private static Step<State> busy(State state, Operation operation) {
    return state.shares().isEmpty() && permits(operation) <= limitInForce(state, operation)
        ? Step.refused(
            Violation.BUSY_WHILE_FREE, () -> "it was refused although no permit was held")
        : Step.to(state);
  }

  private static Step<State> release(State state, Operation operation) {
    Share own = state.of(operation.process());
    long left = own.permits() - permits(operation);
    return left >= 0
        ? Step.to(state.with(state.limit(), new Share(own.process(), left, own.token())))
        : Step.refused(Violation.RELEASE_BY_NON_HOLDER, () -> describe(state));
  }

  private static Step<State> expire(State state, Operation operation) {
    long owner = LockHindsight.expired(operation);
    List<State> after = new ArrayList<>();
    for (Share share : state.shares()) {
      long left = namesPermits(operation) ? share.permits() - permits(operation) : 0;
      if (left >= 0 && (owner == NONE || owner == share.process())) {
        after.add(state.with(state.limit(), new Share(share.process(), left, share.token())));
      }
    }
    return after.isEmpty()
        ? Step.refused(
            Violation.RELEASE_BY_NON_HOLDER, () -> "the service ended it while " + describe(state))
        : Step.toAny(after);
  }

  private static boolean namesPermits(Operation operation) {
    return operation.input() instanceof LockValue lock && lock.permits() != NONE;
  }

  /** An {@code expire} of any one holder tells all holders apart. */
  @Override
  public List<Operation> withoutNames(List<Operation> operations) {
    return operations.stream()
            .anyMatch(it -> LockHindsight.isExpiry(it) && LockHindsight.expired(it) == NONE)
        ? operations
        : KnownLock.super.withoutNames(operations);
  }

  private static Step<State> refusedRelease(State state, Operation operation) {
    return state.of(operation.process()).permits() >= permits(operation)
        ? Step.refused(
            Violation.RELEASE_REFUSED, () -> "it was refused although " + describe(state))
        : Step.to(state);
  }

  private static long limitInForce(State state, Operation operation) {
    return state.limit() == 0 ? limit(operation) : state.limit();
  }

  @Override
  public List<Operation> informed(List<Operation> operations, IntPredicate certain) {
    return LockHindsight.withReleases(operations, certain, Semaphore::permits);
  }

  @Override
  public Object signature(Operation operation) {
    if (LockHindsight.isExpiry(operation)) {
      return List.of(LockHindsight.expired(operation), namesPermits(operation), permits(operation));
    }
    if (isResize(operation)) {
      return List.of(operation.outcome() == Outcome.FAIL, limit(operation));
    }
    return Arrays.asList(
        operation.process(),
        operation.function().equals("release"),
        operation.outcome() == Outcome.FAIL,
        permits(operation),
        limit(operation),
        tokenOf(operation.output()));
  }

  /** A token tells whether an answer repeats a grant, so it is not ignored. */
  @Override
  public boolean ignoresOutput(Operation operation) {
    return LockHindsight.isGrant(operation)
        ? Vocabulary.namesOtherHold(operation)
        : VOCABULARY.ignores(operation);
  }

  @Override
  public @Nullable String problem(Operation operation) {
    if (isResize(operation)) {
      return limit(operation) > 0
          ? null
          : Problems.badInput(operation, "a \"limit\" of at least 1");
    }
    String unknown = TriedLock.super.problem(operation);
    if (unknown != null) {
      return unknown;
    }
    if (permits(operation) < 1) {
      return Problems.badInput(operation, "\"permits\" of at least 1");
    }
    boolean known = limit > 0 || limit(operation) > 0 || !LockHindsight.isGrant(operation);
    return known
        ? null
        : Problems.badInput(
            operation, "a \"limit\" in the value, or the limit with the model, as semaphore:3");
  }

  @Override
  public String describe(Operation operation) {
    if (LockHindsight.isExpiry(operation)) {
      return TriedLock.super.describe(operation);
    }
    if (isResize(operation)) {
      return "resize to " + limit(operation) + Problems.ending(operation);
    }
    long permits = permits(operation);
    String noun = permits == 1 ? " permit" : " permits";
    return operation.function() + " of " + permits + noun + Problems.ending(operation);
  }

  @Override
  public String describeState(State state) {
    return describe(state);
  }

  private static String describe(State state) {
    String shares =
        state.shares().stream()
            .map(share -> "process " + share.process() + " has " + share.permits())
            .collect(Collectors.joining(", "));
    return "%s of %s permits are held%s"
        .formatted(state.used(), state.limit(), shares.isEmpty() ? "" : ": " + shares);
  }

  private static long permits(Operation operation) {
    if (operation.input() instanceof LockValue lock && lock.permits() != NONE) {
      return lock.permits();
    }
    return operation.input() instanceof Long number ? number : 1;
  }

  private static long limit(Operation operation) {
    return operation.input() instanceof LockValue lock && lock.limit() != NONE ? lock.limit() : 0;
  }
}
