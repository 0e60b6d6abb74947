package io.holdfast.checker.sweep;

import static io.holdfast.checker.history.LockValue.NONE;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.LockState;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.SharedHolds;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.sweep.Configuration.Trail;
import io.holdfast.checker.sweep.Request.Role;
import io.holdfast.checker.sweep.Requests.Client;
import io.holdfast.checker.sweep.Requests.Pool;
import io.holdfast.checker.time.Deadline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Moves a frontier past the next return. Each configuration is extended, by open operations and the
 * unanswered ones that they need, until the returning operation is placed, and no further.
 */
final class Advance<S> {
  /** Slots are bits of a long. */
  static final int OPEN_MAX = Long.SIZE;

  final Requests requests;
  final Effort effort;
  final Request returning;

  /** Position of the return. */
  final int now;

  private final Model<S> model;
  private final Frontier<S> from;
  private final List<@Nullable Request> open;
  private final int invoked;
  private final int returningSlot;
  private final Configurations<S> reached;
  private final Configurations<S> seen;
  private final Deque<Configuration<S>> queue = new ArrayDeque<>();
  private long steps;
  private @Nullable Request skipped;

  Advance(Model<S> model, Requests requests, Frontier<S> from, Effort effort) {
    this.model = model;
    this.requests = requests;
    this.from = from;
    this.effort = effort;
    returning = requests.byReturn.get(from.returned());
    now = returning.operation().returnedAt();
    open = new ArrayList<>(from.open());
    int next = from.invoked();
    while (next < requests.answered.size()
        && requests.answered.get(next).operation().invokedAt() < now) {
      int vacant = open.indexOf(null);
      if (vacant < 0) {
        open.add(requests.answered.get(next++));
      } else {
        open.set(vacant, requests.answered.get(next++));
      }
    }
    invoked = next;
    int slot = 0;
    while (!isReturning(open.get(slot))) {
      slot++;
    }
    returningSlot = slot;
    reached = new Configurations<>(effort);
    seen = new Configurations<>(effort);
  }

  private boolean isReturning(@Nullable Request request) {
    return request != null && request.operation().returnedAt() == now;
  }

  /** The next frontier; it lacks configurations if this is {@linkplain #isCutShort cut short}. */
  Frontier<S> run() {
    from.configurations().forEach(configuration -> offer(observe(configuration)));
    Enablers<S> enablers = new Enablers<>(this);
    Deque<Configuration<S>> detours = new ArrayDeque<>();
    while (!(queue.isEmpty() && detours.isEmpty()) && !isCutShort()) {
      if (queue.isEmpty()) {
        placeOthers(enablers, detours.remove());
        continue;
      }
      // Late, any order that gets through is better than none.
      boolean dives = followsTokens() && reached.isEmpty() && steps > effort.stepsMax() / 2;
      Configuration<S> configuration = dives ? queue.removeLast() : queue.remove();
      boolean fits = enablers.place(configuration, returning, returningSlot);
      if (fits && goesFirst(configuration)) {
        continue;
      }
      if (!followsTokens() || !(fits || placeNeeded(enablers, configuration))) {
        placeOthers(enablers, configuration);
      } else if (fits || !effort.isGreedy()) {
        detours.add(configuration);
      }
    }
    open.set(returningSlot, null);
    if (!effort.isGreedy() && !isCutShort()) {
      dropReachable();
    }
    return new Frontier<>(from.returned() + 1, invoked, open, reached.best(effort.width()));
  }

  private void placeOthers(Enablers<S> enablers, Configuration<S> configuration) {
    for (int slot = 0; slot < open.size(); slot++) {
      Request request = open.get(slot);
      if (request != null
          && slot != returningSlot
          && !configuration.has(slot)
          && !canWait(configuration, request)) {
        enablers.place(configuration, request, slot);
      }
    }
  }

  /**
   * Whether it takes the way that tokens show before all others. Shared holds commute, so their
   * orders would otherwise use up the steps before any reaches the returning operation.
   */
  private boolean followsTokens() {
    return !effort.refutes() && requests.kind == LockKind.SHARED && requests.hasTokens();
  }

  /** Places an open operation that the returning one plainly waits for; whether one fits. */
  private boolean placeNeeded(Enablers<S> enablers, Configuration<S> configuration) {
    Request grant = returning;
    int grantSlot = returningSlot;
    for (int slot = 0; slot < open.size(); slot++) {
      Request other = open.get(slot);
      if (other != null
          && other.role() == Role.GRANT
          && !configuration.has(slot)
          && other.token() != NONE
          && other.token() <= grant.token()) {
        grant = other;
        grantSlot = slot;
      }
    }
    if (grantSlot != returningSlot && enablers.place(configuration, grant, grantSlot)) {
      return true;
    }
    for (int slot = 0; grant.role() == Role.GRANT && slot < open.size(); slot++) {
      Request other = open.get(slot);
      if (other != null
          && other.role() == Role.END
          && !configuration.has(slot)
          && other.token() != NONE
          && other.token() < grant.token()
          && enablers.place(configuration, other, slot)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Drops what another configuration can still reach, by an open operation or an unanswered end.
   */
  private void dropReachable() {
    for (Configuration<S> source : reached.best(Effort.UNLIMITED)) {
      S state = source.state();
      for (int slot = 0; slot < open.size(); slot++) {
        Request request = open.get(slot);
        if (request != null && !request.isReadOnly() && !source.has(slot)) {
          for (S after : step(state, request)) {
            reached.dropDominatedBy(observe(placed(source, request, slot, after)));
          }
        }
      }
      for (LockState.Holder holder : LockStates.holders(state)) {
        for (Pool pool : requests.client(holder.process()).ends) {
          int member = pool.mayEnd(state) ? nextOf(pool, source) : -1;
          for (S after : member < 0 ? List.<S>of() : step(state, pool.sample())) {
            reached.dropDominatedBy(observe(spent(source, pool, member, after)));
          }
        }
      }
    }
  }

  long steps() {
    return steps;
  }

  boolean isCutShort() {
    return steps > effort.stepsMax() * (followsTokens() && reached.isEmpty() ? 2 : 1);
  }

  /** A request whose token the returning operation left behind in some order. */
  @Nullable Request skipped() {
    return skipped;
  }

  /** Takes a configuration in which one more open operation is placed. */
  void offer(Configuration<S> configuration) {
    steps++;
    if (configuration.has(returningSlot)) {
      reached.add(configuration.without(returningSlot));
      return;
    }
    Configuration<S> added = seen.add(configuration);
    if (added != null) {
      queue.add(added);
    }
  }

  /** Whether nothing is lost by trying no other operation before the returning one, which fits. */
  private boolean goesFirst(Configuration<S> configuration) {
    boolean endsKnownHold =
        returning.role() == Role.END
            && requests.kind != LockKind.REENTRANT_FENCED
            && (returning.token() == NONE
                ? !requests.hasTokens() && returning.subject() != NONE
                : returning.token() <= LockStates.lastToken(configuration.state()));
    boolean observersWait = false;
    boolean interferes = false;
    for (int slot = 0; slot < open.size(); slot++) {
      Request other = open.get(slot);
      if (other != null && slot != returningSlot && !configuration.has(slot)) {
        observersWait |= other.isReadOnly() && other.role() != Role.BUSY;
        interferes |= other.mayShareHoldWith(returning);
      }
    }
    return (endsKnownHold && !interferes) || (effort.isGreedy() && !observersWait);
  }

  /** Whether nothing is lost by not trying the request before the returning one. */
  private boolean canWait(Configuration<S> configuration, Request request) {
    if (request.role() == Role.BUSY) {
      // It will fit next to the returning operation, where another process holds.
      boolean showsHold = !returning.isReadOnly() || returning.role() == Role.HELD;
      return showsHold && returning.subject() != NONE && returning.subject() != request.subject();
    }
    if (request.role() != Role.GRANT || requests.hasTokens()) {
      return false;
    }
    if (effort.isGreedy() && returning.role() == Role.GRANT) {
      return true;
    }
    for (int slot = 0; slot < open.size(); slot++) {
      Request other = open.get(slot);
      if (other != null && !configuration.has(slot) && other.role() != Role.GRANT) {
        boolean mayEndIt = other.subject() == NONE || other.subject() == request.subject();
        if (other.isReadOnly() || mayEndIt) {
          return false;
        }
      }
    }
    return !hasUnansweredEnd(configuration, requests.client(request.subject()))
        && !hasUnansweredEnd(configuration, requests.anyone);
  }

  private boolean hasUnansweredEnd(Configuration<S> configuration, Client client) {
    for (Pool pool : client.ends) {
      if (nextOf(pool, configuration) >= 0) {
        return true;
      }
    }
    return false;
  }

  /** Number of the pool's first member that is invoked and not spent; -1 if there is none. */
  int nextOf(Pool pool, Configuration<S> configuration) {
    int used = configuration.spent().run(pool.firstBit, pool.members.size());
    return used < pool.members.size() && pool.members.get(used).operation().invokedAt() < now
        ? used
        : -1;
  }

  /** The states to which the request may lead; none if it does not fit. */
  List<S> step(S state, Request request) {
    steps++;
    Deadline.tick();
    Step<S> step = model.step(state, request.operation());
    List<S> after =
        step instanceof Step.To<S> to
            ? List.of(to.state())
            : step instanceof Step.ToAny<S> any ? any.states() : List.of();
    return requests.kind == LockKind.SHARED && !requests.hasTokens() && request.role() == Role.GRANT
        ? after.stream().map(LockStates::withoutTokens).toList()
        : after;
  }

  /** Whether the step rules out a hold that an operation yet to be placed needs. */
  boolean losesHold(S before, Request request, S after) {
    return lacksProvenHold(
            after, request, LockStates.lastToken(before), LockStates.lastToken(after))
        || endsNeededHold(before, request, after);
  }

  private boolean endsNeededHold(S before, Request request, S after) {
    if (request.role() != Role.END
        || !requests.hasTokens()
        || !(before instanceof SharedHolds lock)) {
      return false;
    }
    for (SharedHolds.Hold hold : lock.holds()) {
      if (hold.least() < hold.most()) {
        long most = Math.min(hold.most(), LockStates.lastToken(after));
        if (lacksProvenHold(after, request, hold.least() - 1, most)) {
          return true;
        }
      } else if (request.token() == NONE) {
        Request proof = requests.lastProofs.get(hold.least());
        if (proof != null
            && (proof.role() == Role.END || proof.operation().invokedAt() > now)
            && !LockStates.mayHold(after, hold.least(), NONE)) {
          skipped = skipped == null && isReturning(request) ? proof : skipped;
          return true;
        }
      }
    }
    return false;
  }

  /** Whether the proven tokens above the one and up to the other cannot each have a hold. */
  private boolean lacksProvenHold(S after, Request request, long above, long upTo) {
    long[] proven = requests.provenTokens;
    int at = above < upTo ? Requests.firstAbove(proven, above) : proven.length;
    int place = -1;
    for (; at < proven.length && proven[at] <= upTo; at++) {
      if (proven[at] == request.token()) {
        continue;
      }
      Request proof = requests.proofs.get(at);
      place = LockStates.placeOf(after, proven[at], proof.subject(), place + 1);
      if (place < 0) {
        skipped = skipped == null && isReturning(request) ? proof : skipped;
        return true;
      }
    }
    return false;
  }

  /** The configuration with the open request in this slot placed. */
  Configuration<S> placed(Configuration<S> before, Request request, int slot, S state) {
    long bit = 1L << slot;
    return new Configuration<>(
        state,
        before.changes() | (request.isReadOnly() ? 0 : bit),
        before.observations() | (request.isReadOnly() ? bit : 0),
        before.spent(),
        before.cost() + costOfExpiry(before.state(), request, state),
        trail(before, request, state));
  }

  /** The configuration with this member of the pool spent. */
  Configuration<S> spent(Configuration<S> before, Pool pool, int member, S state) {
    return new Configuration<>(
        state,
        before.changes(),
        before.observations(),
        before.spent().with(pool.firstBit + member),
        before.cost()
            + (effort.refutes() ? 1 : cost(pool, member, before.state()))
            + costOfExpiry(before.state(), pool.sample(), state),
        trail(before, pool.members.get(member), state));
  }

  /** An expiry of any hold is best used on one that nothing else will end. */
  private int costOfExpiry(S before, Request request, S after) {
    return effort.refutes()
            || request.role() != Role.END
            || request.subject() != NONE
            || request.token() != NONE
        ? 0
        : worth(before) - worth(after);
  }

  private int worth(S state) {
    int worth = 0;
    for (LockState.Holder holder : LockStates.holders(state)) {
      Client client = requests.client(holder.process());
      worth += client.ends.isEmpty() ? (client.finishedAt > now ? 64 : 0) : 16;
    }
    return worth;
  }

  /** How likely the request is to be missed later; below 0 if it is likely to be needed now. */
  private int cost(Pool pool, int member, S state) {
    Request request = pool.sample();
    Client client = requests.client(request.subject());
    if (request.subject() == NONE) {
      return 32;
    }
    if (request.role() == Role.END && (request.token() != NONE || client.finishedAt < now)) {
      return 0;
    }
    if (request.role() == Role.GRANT
        && requests.hasTokens()
        && requests.nextClaim(client, now, state) != Operation.NEVER) {
      return -1;
    }
    int spare = 0;
    while (spare < 3
        && member + spare + 1 < pool.members.size()
        && pool.members.get(member + spare + 1).operation().invokedAt() < now) {
      spare++;
    }
    return 1 << (3 - spare);
  }

  private @Nullable Trail trail(Configuration<S> before, Request request, S after) {
    boolean choosesHold = request.role() == Role.END && request.token() == NONE;
    return effort.refutes()
        ? null
        : new Trail(request.operation().id(), choosesHold ? after : null, before.trail());
  }

  /** Places the open read-only operations that fit without narrowing the state. */
  Configuration<S> observe(Configuration<S> configuration) {
    Configuration<S> result = configuration;
    S state = configuration.state();
    for (int slot = 0; slot < open.size(); slot++) {
      Request request = open.get(slot);
      if (request != null
          && request.isReadOnly()
          && !result.has(slot)
          && step(state, request).contains(state)) {
        result = placed(result, request, slot, state);
      }
    }
    return result;
  }
}
