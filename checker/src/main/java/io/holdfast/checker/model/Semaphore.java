package io.holdfast.checker.model;

import static io.holdfast.checker.history.LockValue.NONE;
import static io.holdfast.checker.history.LockValue.tokenOf;
import static io.holdfast.checker.model.KnownLock.fields;
import static io.holdfast.checker.model.KnownLock.toAnyOf;
import static io.holdfast.checker.vocabulary.Declaration.operation;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.verdict.Violation;
import io.holdfast.checker.vocabulary.Form;
import io.holdfast.checker.vocabulary.Returns;
import io.holdfast.checker.vocabulary.Vocabulary;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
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
public final class Semaphore extends BuiltIn<Semaphore.State>
    implements KnownLock<Semaphore.State> {
  private static final Form PERMITS = new Form("\"permits\" of at least 1", it -> permits(it) > 0);
  private static final Form LIMIT =
      new Form("a \"limit\" of at least 1", it -> fields(it).limit() > 0);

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
    super("semaphore", declare(limit));
    if (limit < 0) {
      throw new IllegalArgumentException("limit " + limit + "; expected at least 0");
    }
    this.limit = limit;
  }

  private static Vocabulary declare(long limit) {
    Form limited =
        new Form(
            "a \"limit\" in the value, or the limit with the model, as semaphore:3",
            it -> limit > 0 || fields(it).limit() > 0);
    String[] asked = limit > 0 ? new String[] {"permits"} : new String[] {"permits", "limit"};
    return new Vocabulary(
        Set.of("permits", "limit"),
        operation("acquire", Returns.GRANT).asking(asked).telling("token").taking(PERMITS, limited),
        operation("tryAcquire", Returns.GRANT)
            .asking(asked)
            .telling("token")
            .taking(PERMITS, limited)
            .conditional(),
        operation("release", Returns.HOLD).asking("permits").taking(PERMITS).conditional(),
        operation("expire", Returns.NOTHING)
            .asking("owner", "permits")
            .taking(Mutex.HOLDER, PERMITS),
        operation("resize", Returns.NOTHING).asking("limit").taking(LIMIT));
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

  private Step<State> grant(State state, Operation operation) {
    Share own = state.of(operation.process());
    long token = tokenOf(operation.output());
    if (token != NONE && token == own.token()) {
      return Step.to(state);
    }
    long inForce = limitInForce(state, operation);
    long permits = permits(operation.input());
    return state.used() + permits <= inForce
        ? Step.to(
            state.with(inForce, new Share(operation.process(), own.permits() + permits, token)))
        : Step.refused(Violation.TOO_MANY_PERMITS, () -> describeState(state));
  }

  private Step<State> busy(State state, Operation operation) {
    return state.shares().isEmpty() && permits(operation.input()) <= limitInForce(state, operation)
        ? Step.refused(
            Violation.BUSY_WHILE_FREE, () -> "it was refused although no permit was held")
        : Step.to(state);
  }

  private Step<State> release(State state, Operation operation) {
    Share own = state.of(operation.process());
    long left = own.permits() - permits(operation.input());
    return left >= 0
        ? Step.to(state.with(state.limit(), new Share(own.process(), left, own.token())))
        : Step.refused(Violation.RELEASE_BY_NON_HOLDER, () -> describeState(state));
  }

  private Step<State> expire(State state, Operation operation) {
    long owner = LockHindsight.expired(operation);
    List<State> after = new ArrayList<>();
    for (Share share : state.shares()) {
      long left = namesPermits(operation) ? share.permits() - permits(operation.input()) : 0;
      if (left >= 0 && (owner == NONE || owner == share.process())) {
        after.add(state.with(state.limit(), new Share(share.process(), left, share.token())));
      }
    }
    return toAnyOf(
        after,
        Violation.RELEASE_BY_NON_HOLDER,
        () -> "the service ended it while " + describeState(state));
  }

  private static boolean namesPermits(Operation operation) {
    return fields(operation.input()).permits() != NONE;
  }

  /** An {@code expire} of any one holder tells all holders apart. */
  @Override
  public List<Operation> withoutNames(List<Operation> operations) {
    return operations.stream()
            .anyMatch(it -> LockHindsight.isExpiry(it) && LockHindsight.expired(it) == NONE)
        ? operations
        : KnownLock.super.withoutNames(operations);
  }

  private Step<State> refusedRelease(State state, Operation operation) {
    return state.of(operation.process()).permits() >= permits(operation.input())
        ? Step.refused(
            Violation.RELEASE_REFUSED, () -> "it was refused although " + describeState(state))
        : Step.to(state);
  }

  private static long limitInForce(State state, Operation operation) {
    return state.limit() == 0 ? limit(operation) : state.limit();
  }

  @Override
  public List<Operation> informed(List<Operation> operations, IntPredicate certain) {
    return LockHindsight.withReleases(operations, certain, it -> permits(it.input()));
  }

  @Override
  public Object signature(Operation operation) {
    if (LockHindsight.isExpiry(operation)) {
      return List.of(
          LockHindsight.expired(operation), namesPermits(operation), permits(operation.input()));
    }
    if (isResize(operation)) {
      return List.of(operation.outcome() == Outcome.FAIL, limit(operation));
    }
    return Arrays.asList(
        operation.process(),
        operation.function().equals("release"),
        operation.outcome() == Outcome.FAIL,
        permits(operation.input()),
        limit(operation),
        tokenOf(operation.output()));
  }

  @Override
  public String describe(Operation operation) {
    if (LockHindsight.isExpiry(operation)) {
      return super.describe(operation);
    }
    if (isResize(operation)) {
      return "resize to " + limit(operation) + Texts.ending(operation);
    }
    long permits = permits(operation.input());
    String noun = permits == 1 ? " permit" : " permits";
    return operation.function() + " of " + permits + noun + Texts.ending(operation);
  }

  @Override
  public String describeState(State state) {

    String shares =
        state.shares().stream()
            .map(share -> "process " + share.process() + " has " + share.permits())
            .collect(Collectors.joining(", "));
    return "%s of %s permits are held%s"
        .formatted(state.used(), state.limit(), shares.isEmpty() ? "" : ": " + shares);
  }

  private static long permits(@Nullable Object input) {
    long permits = input instanceof Long bare ? bare : fields(input).permits();
    return permits == NONE ? 1 : permits;
  }

  private static long limit(Operation operation) {
    return Math.max(0, fields(operation.input()).limit());
  }
}
