package io.holdfast.checker.model;

import static io.holdfast.checker.history.LockValue.NONE;
import static io.holdfast.checker.model.KnownLock.fields;
import static io.holdfast.checker.vocabulary.Declaration.operation;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.verdict.Violation;
import io.holdfast.checker.vocabulary.Form;
import io.holdfast.checker.vocabulary.Returns;
import io.holdfast.checker.vocabulary.Vocabulary;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * {@code leased-lock} without fencing tokens: the process identifies a hold. It is an {@link
 * OwnerMutex} whose holds may also end unseen, once their TTL has passed since the invocation of
 * the last request that was acknowledged for them.
 *
 * <p>Mutual exclusion is all that such a lock promises. So a grant without a positive TTL does not
 * expire, and a second grant to the holder needs the end of the first, like any other.
 */
public final class LeasedMutex extends BuiltIn<LeasedMutex.State>
    implements KnownLock<LeasedMutex.State>, ForcedOrderModel {
  private static final long ANY_TIME = Long.MIN_VALUE;
  private static final long NEVER = Long.MAX_VALUE;
  private static final long AT_RELEASE = NEVER - 1;

  private static final Form TTL =
      new Form(
          "a \"ttl\" of at most " + LockRules.TTL_MILLIS_MAX,
          it -> fields(it).ttlMillis() <= LockRules.TTL_MILLIS_MAX);
  private static final Form SEEN =
      new Form(
          "{\"owner\": process}, or {\"token\": 0} when the lock is free",
          it ->
              fields(it).token() == 0
                  || (fields(it).token() == NONE && fields(it).owner() != NONE));

  /**
   * The lock at one point.
   *
   * @param holder process that holds it, {@code NONE} when it is free
   * @param leaseEndNanos when the hold may first end by itself
   * @param ttlMillis length of the lease, {@code NONE} when unknown
   * @param clockNanos operations that returned before this time can take effect no more
   */
  public record State(long holder, long leaseEndNanos, long ttlMillis, long clockNanos) {
    private boolean by(long process) {
      return holder == process && process != LockHindsight.STRANGER;
    }
  }

  private final LockRules rules;

  /** The ids of the grants whose holds are known to last until their release. */
  private final Set<Integer> released;

  LeasedMutex(double tolerance) {
    this(tolerance, Set.of());
  }

  private LeasedMutex(double tolerance, Set<Integer> released) {
    super(
        "leased-lock",
        new Vocabulary(
            Set.of("ttl"),
            operation("acquire", Returns.GRANT).asking("ttl").telling("ttl").giving(TTL),
            operation("tryAcquire", Returns.GRANT)
                .asking("ttl")
                .telling("ttl")
                .giving(TTL)
                .conditional(),
            operation("release", Returns.HOLD).conditional(),
            operation("read", Returns.READ)
                .withoutArgument()
                .telling("token", "owner")
                .giving(SEEN),
            operation("keepAlive", Returns.HOLD)
                .asking("ttl")
                .telling("ttl")
                .giving(TTL)
                .conditional(),
            operation("expire", Returns.NOTHING).asking("owner").taking(Mutex.HOLDER)));
    rules = new LockRules(false, false, true, tolerance);
    this.released = released;
  }

  /**
   * A model that allows the same orders of these operations, but knows that a hold did not expire
   * if a successful release can belong to no other grant. Without this, a search tries every subset
   * of the waiting clients as holders whose leases have already ended.
   */
  public LeasedMutex knowingReleases(History history, int[] ids) {
    Set<Integer> known = new HashSet<>();
    Map<Long, Client> clients = new HashMap<>();
    for (int id : ids) {
      Operation operation = history.operation(id);
      Client client = clients.computeIfAbsent(operation.process(), first -> new Client());
      boolean ok = operation.outcome() == Outcome.OK;
      boolean followsGrants = client.grantsUntil < operation.invokedAt();
      if (LockHindsight.isGrant(operation) && (ok || operation.isPending())) {
        if (operation.invokedAt() < client.releasesUntil) {
          known.remove(client.grant);
        }
        client.grant = followsGrants ? id : -1;
        client.grantsUntil = Math.max(client.grantsUntil, operation.returnedAt());
      } else if (ok && followsGrants && operation.function().equals("release")) {
        known.add(client.grant);
        client.releasesUntil = Math.max(client.releasesUntil, operation.returnedAt());
      }
    }
    return new LeasedMutex(rules.leaseTolerance(), known);
  }

  /** The latest grant of a process, or -1 if that is uncertain, and its latest returns. */
  private static final class Client {
    private int grant = -1;
    private int grantsUntil = -1;
    private int releasesUntil = -1;
  }

  @Override
  public LockRules forcedOrder() {
    return rules;
  }

  @Override
  public State initial() {
    return free(ANY_TIME);
  }

  private static State free(long clockNanos) {
    return new State(NONE, ANY_TIME, NONE, clockNanos);
  }

  @Override
  public Step<State> step(State state, Operation operation) {
    if (operation.deadlineNanos() < state.clockNanos()) {
      return Step.refused(
          Violation.GRANT_BEFORE_EXPIRY,
          () -> "it returned before the expiry of a lease that other operations saw as ended");
    }
    return switch (operation.function()) {
      case "release", "keepAlive" -> byHolder(state, operation);
      case "read" -> read(state, operation);
      case "expire" -> expire(state, operation);
      default -> acquire(state, operation);
    };
  }

  private Step<State> acquire(State state, Operation operation) {
    if (operation.outcome() == Outcome.FAIL) {
      return state.holder() == NONE ? refused(Violation.BUSY_WHILE_FREE, state) : Step.to(state);
    }
    Step<State> ended = ended(state, operation, Violation.DOUBLE_GRANT);
    if (!(ended instanceof Step.To<State> free)) {
      return ended;
    }
    // Nobody relies on a grant that was not acknowledged.
    long end =
        operation.outcome() != Outcome.OK
            ? ANY_TIME
            : released.contains(operation.id()) ? AT_RELEASE : NEVER;
    return Step.to(
        renewed(new State(operation.process(), end, NONE, free.state().clockNanos()), operation));
  }

  private Step<State> byHolder(State state, Operation operation) {
    boolean holds = state.by(operation.process());
    if (operation.outcome() == Outcome.FAIL) {
      return holds ? ended(state, operation, Violation.RELEASE_REFUSED) : Step.to(state);
    }
    boolean releases = operation.function().equals("release");
    if (!holds) {
      return refused(
          releases ? Violation.RELEASE_BY_NON_HOLDER : Violation.RENEWAL_AFTER_END, state);
    }
    return Step.to(releases ? free(state.clockNanos()) : renewed(state, operation));
  }

  private Step<State> read(State state, Operation operation) {
    if (fields(operation.output()).token() == 0) {
      return ended(state, operation, Violation.STALE_READ);
    }
    return state.by(fields(operation.output()).owner())
        ? Step.to(state)
        : refused(Violation.STALE_READ, state);
  }

  private Step<State> expire(State state, Operation operation) {
    long owner = LockHindsight.expired(operation);
    if (owner == NONE ? state.holder() == NONE : !state.by(owner)) {
      return refused(Violation.RELEASE_BY_NON_HOLDER, state);
    }
    return state.leaseEndNanos() == NEVER
        ? Step.to(free(state.clockNanos()))
        : ended(state, operation, Violation.GRANT_BEFORE_EXPIRY);
  }

  private State renewed(State state, Operation operation) {
    long told = fields(operation.output()).ttlMillis();
    long ttl = told == NONE ? state.ttlMillis() : told;
    if (ttl <= 0 || operation.outcome() != Outcome.OK) {
      return state;
    }
    long end = operation.invokedNanos() + rules.leaseNanos(ttl);
    long promised = state.leaseEndNanos() == NEVER ? ANY_TIME : state.leaseEndNanos();
    return new State(state.holder(), Math.max(promised, end), ttl, state.clockNanos());
  }

  /** The free lock, if any hold can have expired before the operation returned. */
  private Step<State> ended(State state, Operation operation, Violation otherwise) {
    if (state.leaseEndNanos() == AT_RELEASE) {
      return Step.refused(otherwise, () -> describeState(state) + " until its successful release");
    }
    if (state.leaseEndNanos() == NEVER) {
      return Step.refused(otherwise, () -> describeState(state) + " without a ttl");
    }
    return operation.deadlineNanos() < state.leaseEndNanos()
        ? Step.refused(otherwise, () -> describeState(state) + ", and its lease had not expired")
        : Step.to(free(Math.max(state.clockNanos(), state.leaseEndNanos())));
  }

  private Step<State> refused(Violation violation, State state) {
    return Step.refused(violation, () -> describeState(state));
  }

  /** Only a renewal that was acknowledged extends a lease. */
  @Override
  public boolean isRelevant(Operation operation) {
    return super.isRelevant(operation)
        && !(operation.function().equals("keepAlive") && operation.outcome() == Outcome.UNKNOWN);
  }

  @Override
  public List<Operation> informed(List<Operation> operations, IntPredicate certain) {
    return LockHindsight.withReleases(operations, certain, operation -> 1);
  }

  @Override
  public Object signature(Operation operation) {
    return List.of(
        LockHindsight.isExpiry(operation) ? LockHindsight.expired(operation) : operation.process(),
        LockHindsight.isGrant(operation) ? "acquire" : operation.function(),
        operation.outcome(),
        fields(operation.output()),
        released.contains(operation.id()),
        operation.outcome() == Outcome.OK ? operation.invokedNanos() : 0,
        operation.deadlineNanos());
  }

  @Override
  public String describe(Operation operation) {
    if (operation.function().equals("read") || LockHindsight.isExpiry(operation)) {
      return super.describe(operation);
    }
    long ttl = operation.outcome() == Outcome.OK ? fields(operation.output()).ttlMillis() : NONE;
    return operation.function()
        + (ttl > 0 ? " got a lease of " + ttl + " ms" : "")
        + Texts.ending(operation);
  }

  @Override
  public String describeState(State state) {
    return state.holder() == NONE
        ? "the lock is free"
        : "process " + state.holder() + " holds the lock";
  }
}
