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
import io.holdfast.checker.vocabulary.Declaration;
import io.holdfast.checker.vocabulary.Form;
import io.holdfast.checker.vocabulary.Returns;
import io.holdfast.checker.vocabulary.Vocabulary;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A lock whose grants carry fencing tokens, each greater than all before, or, if dense, the one
 * before plus 1. The first token may be any, since a history may begin in the middle of a lock's
 * life.
 *
 * <p>A holder that is told its own token again hears of the same grant, as after a retry; only if
 * the lock is reentrant must it release once more. A {@code tryAcquire} that failed found the lock
 * held, by another process if it is reentrant; a {@code release} or {@code keepAlive} that failed
 * found this process without that token; an {@code acquire} that failed observed nothing. {@code
 * expire} is the service's own end of a hold.
 *
 * <p>With leases a hold may also end unseen, but not before its TTL has passed since the invocation
 * of the last request that was acknowledged for it, the acquire or a {@code keepAlive}.
 *
 * <p>A grant of unknown outcome has an unknown token. The state then keeps the least and the
 * greatest that it can be.
 */
public final class FencedLock extends BuiltIn<FencedLock.State>
    implements KnownLock<FencedLock.State>, ForcedOrderModel {
  private static final Form GRANTED =
      new Form("{\"token\": n} with n of at least 1", it -> tokenOf(it) > 0);
  private static final Form HELD =
      new Form(GRANTED.expected() + ", or no value", it -> it == null || tokenOf(it) > 0);
  private static final Form TTL =
      new Form(
          "a \"ttl\" from 0 to " + LockRules.TTL_MILLIS_MAX,
          it -> LockRules.isTtl(fields(it).ttlMillis()));
  private static final Form SEEN =
      new Form("{\"token\": n}, with 0 when the lock is free", it -> tokenOf(it) >= 0);
  static final Declaration READ =
      operation("read", Returns.READ).withoutArgument().telling("token", "owner").giving(SEEN);

  /** If the end of a lease is unknown, it may end at any time. */
  private static final long NO_TIME = Long.MIN_VALUE;

  /**
   * The lock at one point.
   *
   * @param releases how many releases make it free, 0 when it is
   * @param holder process that holds it, 0 when it is free
   * @param last the last token granted, or the least it can be; the holder's while it is held
   * @param most the greatest it can be
   * @param leaseEndNanos when the hold may first end by itself
   * @param ttlMillis length of the lease, {@link LockValue#NONE} when unknown
   * @param clockNanos operations that returned before this time can take effect no more
   */
  public record State(
      int releases,
      long holder,
      long last,
      long most,
      long leaseEndNanos,
      long ttlMillis,
      long clockNanos)
      implements LockState {
    @Override
    public List<Holder> holders() {
      return held() ? List.of(new Holder(holder, releases)) : List.of();
    }

    @Override
    public long lastToken() {
      return last;
    }

    @Override
    public int placeOf(long token, long process, int from) {
      boolean mayHave = token != NONE && matches(token);
      return from == 0 && held() && mayHave && (process == NONE || process == holder) ? 0 : -1;
    }

    private boolean held() {
      return releases > 0;
    }

    private boolean by(long process) {
      return held() && holder == process && process != LockHindsight.STRANGER;
    }

    /** Whether the hold can have this token. */
    private boolean matches(long token) {
      return token == NONE || (last <= token && token <= most);
    }

    private boolean isKnown() {
      return last == most;
    }

    private State known(long token) {
      return token == NONE ? this : between(token, token);
    }

    private State between(long least, long greatest) {
      return new State(releases, holder, least, greatest, leaseEndNanos, ttlMillis, clockNanos);
    }

    private State leased(long endNanos, long newTtlMillis) {
      return new State(
          releases,
          holder,
          last,
          most,
          Math.max(leaseEndNanos, endNanos),
          newTtlMillis == NONE ? ttlMillis : newTtlMillis,
          clockNanos);
    }

    private State withReleases(int number) {
      return new State(number, holder, last, most, leaseEndNanos, ttlMillis, clockNanos);
    }
  }

  private record Signature(
      long process,
      char kind,
      Outcome outcome,
      long token,
      long owner,
      long ttlMillis,
      long invokedNanos,
      long deadlineNanos) {}

  private final LockRules rules;
  private final boolean reentrant;
  private final LockWording wording;

  private FencedLock(String name, LockRules rules, boolean reentrant) {
    this(name, rules, reentrant, LockWording.AS_RECORDED);
  }

  private FencedLock(String name, LockRules rules, boolean reentrant, LockWording wording) {
    super(name, declare(rules));
    this.rules = rules;
    this.reentrant = reentrant;
    this.wording = wording;
  }

  private static Vocabulary declare(LockRules rules) {
    String[] ttl = rules.leases() ? new String[] {"ttl"} : new String[0];
    String[] lease = rules.leases() ? new String[] {"token", "ttl"} : new String[] {"token"};
    return new Vocabulary(
        Set.of(lease),
        operation("acquire", Returns.GRANT).asking(ttl).telling(lease).giving(GRANTED, TTL),
        operation("tryAcquire", Returns.GRANT)
            .asking(ttl)
            .telling(lease)
            .giving(GRANTED, TTL)
            .conditional(),
        operation("release", Returns.HOLD).asking("token").taking(HELD).conditional(),
        READ,
        operation("keepAlive", Returns.HOLD).asking(lease).telling(ttl).giving(TTL).conditional(),
        operation("expire", Returns.NOTHING).asking("token").taking(HELD));
  }

  /** Each token is greater than all before. */
  public static FencedLock increasing() {
    return new FencedLock("fenced-lock", new LockRules(true, false, false, 0), false);
  }

  /** Each token is the one before plus 1. */
  public static FencedLock dense() {
    return new FencedLock("dense-fenced-lock", new LockRules(true, true, false, 0), false);
  }

  /** Tokens increase, but its holder may take it again under the same one. */
  public static FencedLock reentrant() {
    return new FencedLock("reentrant-fenced-lock", new LockRules(true, false, false, 0), true);
  }

  /**
   * Tokens increase, and a hold may end when its lease has run out.
   *
   * @param tolerance part of the TTL by which a lease may end early, for clocks that do not run
   *     alike; from 0 to 1
   */
  public static FencedLock leased(double tolerance) {
    if (!(tolerance >= 0 && tolerance <= 1)) {
      throw new IllegalArgumentException(
          "lease tolerance " + tolerance + "; expected a number from 0 to 1");
    }
    return new FencedLock("leased-lock", new LockRules(true, false, true, tolerance), false);
  }

  /** The same lock in other words. */
  public FencedLock worded(LockWording other) {
    return new FencedLock(name(), rules, reentrant, other);
  }

  /** Whether an explanation may name tokens. */
  public boolean showsTokens() {
    return wording.showsTokens();
  }

  /** The form of a {@linkplain #leased leased} lock in which the process identifies a hold. */
  public BuiltIn<?> withoutTokens() {
    if (!rules.leases()) {
      throw new IllegalStateException("model " + name() + " has no form without tokens");
    }
    return new LeasedMutex(rules.leaseTolerance());
  }

  @Override
  public @Nullable LockRules forcedOrder() {
    return reentrant ? null : rules;
  }

  @Override
  public State initial() {
    return new State(0, 0, 0, rules.dense() ? Long.MAX_VALUE : 0, NO_TIME, NONE, NO_TIME);
  }

  @Override
  public Step<State> step(State state, Operation operation) {
    if (operation.deadlineNanos() < state.clockNanos()) {
      return Step.refused(
          Violation.GRANT_BEFORE_EXPIRY,
          () -> "it returned before the expiry of a lease that other operations saw as ended");
    }
    boolean failed = operation.outcome() == Outcome.FAIL;
    return switch (operation.function()) {
      case "release" -> failed ? refusedRelease(state, operation) : release(state, operation);
      case "read" -> read(state, operation);
      case "keepAlive" -> failed ? refusedRelease(state, operation) : keepAlive(state, operation);
      case "expire" -> expire(state, operation);
      default -> failed ? busy(state, operation) : grant(state, operation);
    };
  }

  private Step<State> grant(State state, Operation operation) {
    if (!state.held()) {
      return fresh(state, operation);
    }
    long token = tokenOf(operation.output());
    boolean again = state.by(operation.process()) && state.matches(token);
    boolean anew = mayEnd(state, operation);
    if (again) {
      State told = renewed(state.known(token), operation);
      State same = reentrant ? told.withReleases(state.releases() + 1) : told;
      if (anew
          && !(state.isKnown() && token != NONE)
          && fresh(ended(state), operation) instanceof Step.To<State> other) {
        return Step.toAny(List.of(same, other.state()));
      }
      return Step.to(same);
    }
    if (anew) {
      return fresh(ended(state), operation);
    }
    boolean early = rules.leases() && token > state.last();
    return Step.refused(
        early ? Violation.GRANT_BEFORE_EXPIRY : Violation.DOUBLE_GRANT,
        () -> describeState(state) + (early ? ", whose lease had not expired" : ""));
  }

  /** A grant of a lock that is free. */
  private Step<State> fresh(State state, Operation operation) {
    long token = tokenOf(operation.output());
    if (token == NONE) {
      boolean follows = rules.dense() && state.most() < Long.MAX_VALUE;
      long most = follows ? state.most() + 1 : Long.MAX_VALUE;
      return Step.to(held(state, operation, state.last() + 1, most));
    }
    if (token <= state.last() && !showsTokens()) {
      return Step.refused(Violation.DOUBLE_GRANT, () -> "a later grant had already taken effect");
    }
    if (token <= state.last()) {
      boolean same = token == state.last();
      return Step.refused(
          same ? Violation.TOKEN_REUSE : Violation.TOKEN_REGRESSION,
          () -> "it got token " + token + " after token " + state.last() + " was granted");
    }
    if (rules.dense() && token - 1 > state.most()) {
      return Step.refused(
          Violation.TOKEN_GAP,
          () ->
              "it got token "
                  + token
                  + " although the token after "
                  + state.last()
                  + " was expected");
    }
    return Step.to(held(state, operation, token, token));
  }

  private State held(State free, Operation operation, long least, long most) {
    State state = new State(1, operation.process(), least, most, NO_TIME, NONE, free.clockNanos());
    return renewed(state, operation);
  }

  /** The hold after a request for it was acknowledged. */
  private State renewed(State state, Operation operation) {
    if (!rules.leases() || operation.outcome() != Outcome.OK) {
      return state;
    }
    long ttl = fields(operation.output()).ttlMillis();
    long inForce = ttl == NONE ? state.ttlMillis() : ttl;
    return inForce == NONE
        ? state
        : state.leased(operation.invokedNanos() + rules.leaseNanos(inForce), ttl);
  }

  private boolean mayEnd(State state, Operation operation) {
    return rules.leases() && state.held() && operation.deadlineNanos() >= state.leaseEndNanos();
  }

  private State ended(State state) {
    long clock = Math.max(state.clockNanos(), state.leaseEndNanos());
    return free(state, clock);
  }

  private State free(State held, long clockNanos) {
    long most = rules.dense() ? held.most() : held.last();
    return new State(0, 0, held.last(), most, NO_TIME, NONE, clockNanos);
  }

  private Step<State> release(State state, Operation operation) {
    long token = tokenOf(operation.input());
    if (!state.by(operation.process()) || !state.matches(token)) {
      return Step.refused(Violation.RELEASE_BY_NON_HOLDER, () -> describeState(state));
    }
    State known = state.known(token);
    return Step.to(
        state.releases() > 1
            ? known.withReleases(state.releases() - 1)
            : free(known, state.clockNanos()));
  }

  private Step<State> refusedRelease(State state, Operation operation) {
    long token = tokenOf(operation.input());
    if (!state.by(operation.process()) || !state.matches(token)) {
      return Step.to(state);
    }
    List<State> possible = new ArrayList<>();
    if (mayEnd(state, operation)) {
      possible.add(ended(state));
    }
    if (token != NONE && state.last() < token) {
      possible.add(state.between(state.last(), token - 1));
    }
    if (token != NONE && state.most() > token) {
      possible.add(state.between(token + 1, state.most()));
    }
    return toAnyOf(
        possible,
        Violation.RELEASE_REFUSED,
        () -> "it was refused although " + describeState(state));
  }

  private Step<State> busy(State state, Operation operation) {
    return state.held() && !(reentrant && state.by(operation.process()))
        ? Step.to(state)
        : Step.refused(
            Violation.BUSY_WHILE_FREE, () -> "it was refused while " + describeState(state));
  }

  private Step<State> read(State state, Operation operation) {
    long token = tokenOf(operation.output());
    if (token == 0) {
      if (!state.held()) {
        return Step.to(state);
      }
      return mayEnd(state, operation)
          ? Step.to(ended(state))
          : Step.refused(
              Violation.STALE_READ,
              () -> "it read that the lock is free while " + describeState(state));
    }
    long owner = fields(operation.output()).owner();
    boolean fits =
        state.held() && state.matches(token) && (owner == NONE || owner == state.holder());
    return fits
        ? Step.to(state.known(token))
        : Step.refused(
            Violation.STALE_READ,
            () ->
                "it read token "
                    + token
                    + (owner == NONE ? "" : " of process " + owner)
                    + " while "
                    + describeState(state));
  }

  private Step<State> keepAlive(State state, Operation operation) {
    long token = tokenOf(operation.input());
    if (!state.by(operation.process()) || !state.matches(token)) {
      return Step.refused(
          Violation.RENEWAL_AFTER_END, () -> "it was acknowledged while " + describeState(state));
    }
    return Step.to(renewed(state.known(token), operation));
  }

  private Step<State> expire(State state, Operation operation) {
    long token = tokenOf(operation.input());
    if (!state.held() || !state.matches(token)) {
      return Step.refused(
          Violation.RELEASE_BY_NON_HOLDER,
          () -> "the service ended it while " + describeState(state));
    }
    if (!rules.leases()) {
      State known = state.known(token);
      return Step.to(free(known, state.clockNanos()));
    }
    return mayEnd(state, operation)
        ? Step.to(ended(state.known(token)))
        : Step.refused(
            Violation.GRANT_BEFORE_EXPIRY,
            () ->
                "the service ended it before the lease had expired, while " + describeState(state));
  }

  @Override
  public long progress(State state) {
    return LockHindsight.progress(state.last(), state.held());
  }

  @Override
  public long[] lastChances(List<Operation> operations) {
    return LockHindsight.lastChances(operations, false);
  }

  @Override
  public boolean isReadOnly(Operation operation) {
    return super.isReadOnly(operation)
        || (operation.function().equals("keepAlive") && !rules.leases());
  }

  /** Only a renewal that was acknowledged extends a lease. */
  @Override
  public boolean isRelevant(Operation operation) {
    return super.isRelevant(operation)
        && !(operation.function().equals("keepAlive") && operation.outcome() == Outcome.UNKNOWN);
  }

  @Override
  public Object signature(Operation operation) {
    char kind =
        switch (operation.function()) {
          case "release" -> 'r';
          case "read" -> 'g';
          case "keepAlive" -> 'k';
          case "expire" -> 'e';
          default -> 'a';
        };
    long token = tokenOf(kind == 'a' || kind == 'g' ? operation.output() : operation.input());
    boolean anyone = kind == 'g' || kind == 'e';
    return new Signature(
        anyone ? 0 : operation.process(),
        kind,
        operation.outcome(),
        token,
        fields(operation.output()).owner(),
        fields(operation.output()).ttlMillis(),
        rules.leases() && operation.outcome() == Outcome.OK ? operation.invokedNanos() : 0,
        rules.leases() ? operation.deadlineNanos() : 0);
  }

  @Override
  public String describe(Operation operation) {
    return wording.describe(operation);
  }

  @Override
  public String describeState(State state) {
    if (state.releases() == 0) {
      return "the lock is free"
          + (wording.showsTokens() && state.last() != 0 ? " after token " + state.last() : "");
    }
    String token = state.last() == state.most() ? " with token " : " with a token of at least ";
    return "process "
        + state.holder()
        + " holds the lock"
        + (wording.showsTokens() ? token + state.last() : "");
  }
}
