package io.holdfast.checker.sweep;

import static io.holdfast.checker.history.LockValue.NONE;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.LockState.Holder;
import io.holdfast.checker.sweep.Request.Role;
import io.holdfast.checker.sweep.Requests.Client;
import io.holdfast.checker.sweep.Requests.Pool;
import io.holdfast.checker.time.Deadline;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Places an answered operation after each sequence of unanswered ones that cannot as well follow
 * it. All other unanswered operations stay available, since they never return.
 */
final class Enablers<S> {
  /** A configuration on the way to the operation, and the unanswered grants used on that way. */
  private record Partial<S>(Configuration<S> configuration, int grants) {}

  private record Twins(int type, long amount) {}

  /** A search for a witness assumes that this many unused tokens are enough for all grants. */
  private static final long WIDE_GAP = 8;

  private final Advance<S> advance;
  private final Requests requests;
  private final LockKind kind;
  private final Deque<Partial<S>> queue = new ArrayDeque<>();
  private @Nullable Configurations<S> seen;

  Enablers(Advance<S> advance) {
    this.advance = advance;
    requests = advance.requests;
    kind = requests.kind;
  }

  /** Offers every configuration that has the open request placed last; whether it fits at once. */
  boolean place(Configuration<S> start, Request request, int slot) {
    long last = LockStates.lastToken(start.state());
    if (awaitsOpenGrant(start.state(), request)) {
      return false;
    }
    boolean fitsAtOnce = false;
    boolean atStart = true;
    seen = null;
    queue.clear();
    queue.add(new Partial<>(start, 0));
    while (!queue.isEmpty() && !advance.isCutShort()) {
      Deadline.tick();
      Partial<S> partial = queue.remove();
      Configuration<S> before = partial.configuration();
      if (before.has(slot)) {
        advance.offer(before);
        continue;
      }
      List<S> after = advance.step(before.state(), request);
      for (S state : after) {
        if (!advance.losesHold(before.state(), request, state)) {
          fitsAtOnce |= atStart;
          advance.offer(advance.observe(advance.placed(before, request, slot, state)));
        }
      }
      atStart = false;
      extend(partial, request, !after.isEmpty(), last);
    }
    return fitsAtOnce;
  }

  /** Whether an answered grant that is open must come first, by its token. */
  private boolean awaitsOpenGrant(S state, Request request) {
    if (request.token() == NONE
        || request.role() == Role.NOT_HELD
        || requests.kind == LockKind.REENTRANT_FENCED) {
      return false;
    }
    long upTo = request.role() == Role.GRANT ? request.token() - 1 : request.token();
    long[] proven = requests.provenTokens;
    int at = Requests.firstAbove(proven, LockStates.lastToken(state));
    for (; at < proven.length && proven[at] <= upTo; at++) {
      Request proof = requests.proofs.get(at);
      if (proof.role() == Role.GRANT
          && proof.operation().invokedAt() < advance.now
          && !LockStates.mayHold(state, proven[at], proof.subject())) {
        return true;
      }
    }
    return false;
  }

  private void extend(Partial<S> partial, Request request, boolean fits, long last) {
    switch (request.role()) {
      case FREE -> makeRoom(partial);
      case NOT_HELD -> endHoldsOf(partial, request.subject(), false);
      case BUSY -> {
        if (partial.grants() == 0) {
          if (LockStates.holders(partial.configuration().state()).isEmpty()) {
            grantToAny(partial, false);
          } else {
            makeRoom(partial);
          }
        }
      }
      case GRANT -> beforeGrant(partial, request, fits, last);
      case END, HELD -> beforeUseOfHold(partial, request, fits, last);
    }
  }

  private void beforeGrant(Partial<S> partial, Request request, boolean fits, long last) {
    if (request.token() != NONE && !isFresh(partial, request)) {
      return;
    }
    if (!fits) {
      makeRoom(partial);
    } else if (kind == LockKind.SEMAPHORE || kind == LockKind.REENTRANT_FENCED) {
      // Afterwards these ends would take the new grant too, or no longer match the token.
      endHoldsOf(partial, request.subject(), kind == LockKind.SEMAPHORE);
    } else if (request.isShared() && partial.grants() < earlierGrants(request, last)) {
      grantEarlier(partial, request);
    }
  }

  private void beforeUseOfHold(Partial<S> partial, Request request, boolean fits, long last) {
    boolean fresh = isFresh(partial, request);
    long substitutes = substitutes(request);
    if (request.token() != NONE && !fresh && !(fits && substitutes > 0)) {
      return;
    }
    int earlier = earlierGrants(request, last);
    long grantsMax = substitutes + (request.token() > last ? 1 : 0);
    if (fits && (grantsMax == 0 || partial.grants() >= grantsMax + earlier)) {
      return;
    }
    boolean hasEnough =
        kind == LockKind.SHARED
            && fits
            && !advance.effort.refutes()
            && partial.grants() >= grantsMax;
    boolean blocked =
        !hasEnough
            && (request.subject() == NONE
                ? grantToAny(partial, false)
                : grantTo(partial, requests.client(request.subject()), false));
    if (blocked
        ? !fits || fresh || kind == LockKind.SEMAPHORE
        : fresh && kind == LockKind.REENTRANT_FENCED) {
      makeRoom(partial);
    }
    if (request.subject() != NONE && partial.grants() < earlier) {
      grantEarlier(partial, request);
    }
  }

  /** Whether the request is about a token that an unanswered grant could still get. */
  private boolean isFresh(Partial<S> partial, Request request) {
    return request.token() > LockStates.lastToken(partial.configuration().state());
  }

  /** How many unanswered grants an end that fits may undo instead, so that another hold stays. */
  private long substitutes(Request request) {
    if (request.role() != Role.END) {
      return 0;
    }
    boolean ofAnyone = request.subject() == NONE;
    return switch (kind) {
      case SEMAPHORE -> ofAnyone ? Math.min(request.permits(), Effort.UNLIMITED) : 0;
      case SHARED -> request.token() == NONE && (ofAnyone || requests.hasTokens()) ? 1 : 0;
      case REENTRANT_FENCED -> 1;
      case ANONYMOUS, OWNED, FENCED, LEASED -> 0;
    };
  }

  /** How many unanswered shared grants may need a smaller token than the request's hold. */
  private int earlierGrants(Request request, long last) {
    if (kind != LockKind.SHARED || !requests.hasTokens()) {
      return 0;
    }
    if (request.token() == NONE) {
      return request.role() == Role.HELD ? Effort.UNLIMITED : advance.effort.earlyGrants();
    }
    boolean fitLater = !advance.effort.refutes() && requests.gapAfter(request.token()) > WIDE_GAP;
    return requests.tokensBetween(last, request.token())
        + (fitLater ? 0 : advance.effort.earlyGrants());
  }

  /** Tries the shared grants that would get a smaller token than the request's hold. */
  private void grantEarlier(Partial<S> partial, Request request) {
    long last = LockStates.lastToken(partial.configuration().state());
    if (request.token() != NONE && request.token() <= last + 1) {
      return;
    }
    boolean isForced = request.token() != NONE && requests.tokensBetween(last, request.token()) > 0;
    boolean fitsLater = requests.gapAfter(Math.max(last, request.token())) > WIDE_GAP;
    if (!isForced
        && (advance.effort.refutes()
            ? advance.effort.earlyGrants() == 0 && request.role() != Role.HELD
            : fitsLater)) {
      return;
    }
    if (isForced || advance.effort.claimants() == Effort.UNLIMITED) {
      grantToAny(partial, true);
    } else {
      grantToClaimants(partial);
    }
  }

  /** A heuristic: tries only the clients that will need a hold soonest. */
  private void grantToClaimants(Partial<S> partial) {
    Configuration<S> configuration = partial.configuration();
    NavigableMap<Integer, Client> byClaim = new TreeMap<>();
    for (Client client : requests.granters) {
      int claim = requests.nextClaim(client, advance.now, configuration.state());
      if (claim != Operation.NEVER
          && client.grants.stream()
              .anyMatch(it -> it.sample().isShared() && advance.nextOf(it, configuration) >= 0)) {
        byClaim.put(claim, client);
      }
    }
    byClaim.values().stream()
        .limit(advance.effort.claimants())
        .forEach(client -> grantTo(partial, client, true));
  }

  /** Tries the ends that bring a grant closer. Unless permits are counted, all holds must end. */
  private void makeRoom(Partial<S> partial) {
    Configuration<S> configuration = partial.configuration();
    List<Holder> holders = LockStates.holders(configuration.state());
    if (holders.isEmpty()) {
      return;
    }
    if (kind != LockKind.SEMAPHORE) {
      endHoldsOf(partial, holders.get(0).process(), false);
      return;
    }
    Set<Twins> tried = new HashSet<>();
    for (Holder holder : holders) {
      Client client = requests.client(holder.process());
      if (!isInterchangeable(client, configuration)
          || tried.add(new Twins(client.type, holder.amount()))) {
        end(partial, client, false);
        if (needsTopUp(client, holder, configuration)) {
          grantTo(partial, client, false);
        }
      }
    }
    end(partial, requests.anyone, false);
  }

  /** Whether the holder has an unanswered release of more permits than it has. */
  private boolean needsTopUp(Client client, Holder holder, Configuration<S> configuration) {
    for (Pool pool : client.ends) {
      if (pool.sample().permits() > holder.amount() && advance.nextOf(pool, configuration) >= 0) {
        return true;
      }
    }
    return false;
  }

  private void endHoldsOf(Partial<S> partial, long process, boolean onlyAllPermits) {
    Client client = requests.client(process);
    if ((client.ends.isEmpty() && requests.anyone.ends.isEmpty())
        || !LockStates.holds(LockStates.holders(partial.configuration().state()), process)) {
      return;
    }
    end(partial, client, onlyAllPermits);
    end(partial, requests.anyone, onlyAllPermits);
  }

  private void end(Partial<S> partial, Client client, boolean onlyAllPermits) {
    for (Pool pool : client.ends) {
      Request end = pool.sample();
      if (end.operation().invokedAt() > advance.now) {
        return;
      }
      if (pool.mayEnd(partial.configuration().state()) && (!onlyAllPermits || end.takesAll())) {
        spend(partial, pool);
      }
    }
  }

  /** Tries the unanswered grants of all processes; whether one of them does not fit. */
  private boolean grantToAny(Partial<S> partial, boolean onlyShared) {
    Configuration<S> configuration = partial.configuration();
    if (requests.granters.isEmpty()) {
      return false;
    }
    List<Holder> holders = LockStates.holders(configuration.state());
    BitSet tried = new BitSet(requests.types);
    boolean blocked = false;
    for (Client client : requests.granters) {
      if (client.grants.get(0).sample().operation().invokedAt() > advance.now) {
        break;
      }
      if (isInterchangeable(client, configuration) && !LockStates.holds(holders, client.process)) {
        if (tried.get(client.type)) {
          continue;
        }
        tried.set(client.type);
      }
      blocked |= grantTo(partial, client, onlyShared);
    }
    return blocked;
  }

  private boolean grantTo(Partial<S> partial, Client client, boolean onlyShared) {
    if (client.grants.isEmpty() || isNextTokenTaken(partial.configuration().state(), client)) {
      return false;
    }
    boolean blocked = false;
    for (Pool pool : client.grants) {
      if (!onlyShared || pool.sample().isShared()) {
        blocked |= !spend(partial, pool);
      }
    }
    return blocked;
  }

  /**
   * Whether the very next token belongs to an answered grant that is open or of another process.
   */
  private boolean isNextTokenTaken(S state, Client client) {
    long next = LockStates.lastToken(state) + 1;
    int at = Arrays.binarySearch(requests.provenTokens, next);
    if (at < 0 || requests.kind == LockKind.REENTRANT_FENCED) {
      return false;
    }
    Request proof = requests.proofs.get(at);
    return proof.role() == Role.GRANT
        && (proof.operation().invokedAt() < advance.now || proof.subject() != client.process)
        && !LockStates.mayHold(state, next, proof.subject());
  }

  /** Whether nothing tells the client from another one of its type that holds as much. */
  private boolean isInterchangeable(Client client, Configuration<S> configuration) {
    return client.finishedAt < advance.now && client.isUntouched(configuration.spent());
  }

  /** Uses the pool's next request; false if there is one and it cannot change the state. */
  private boolean spend(Partial<S> partial, Pool pool) {
    Configuration<S> before = partial.configuration();
    int member = advance.nextOf(pool, before);
    if (member < 0) {
      return true;
    }
    Request request = pool.members.get(member);
    int grants = partial.grants() + (request.role() == Role.GRANT ? 1 : 0);
    boolean changes = false;
    for (S state : advance.step(before.state(), request)) {
      if (!state.equals(before.state())) {
        changes = true;
        if (!advance.losesHold(before.state(), request, state)) {
          enqueue(advance.observe(advance.spent(before, pool, member, state)), grants);
        }
      }
    }
    return changes;
  }

  private void enqueue(Configuration<S> configuration, int grants) {
    if (seen == null) {
      seen = new Configurations<>(advance.effort.withoutMerging());
    }
    // One that dominates has spent no more grants on the way, so it may go on at least as far.
    if (seen.add(configuration) != null) {
      queue.add(new Partial<>(configuration, grants));
    }
  }
}
