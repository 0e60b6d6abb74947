package io.holdfast.locks;

import io.holdfast.locks.command.Limit;
import io.holdfast.locks.view.Scan;
import io.holdfast.locks.view.Usage;
import io.holdfast.locks.view.UsageVisitor;
import java.util.function.Supplier;

/** Reports the use of the limits, session by session. */
final class UsageScan {
  private UsageScan() {}

  static Scan of(Supplier<State> current, UsageVisitor visitor) {
    SlicedWork work = new SlicedWork();
    work.follow(
        () -> current.get().sessions.above(0),
        session -> current.get().sessions.above(session.id),
        session -> 1,
        session -> visit(current.get(), session, visitor));
    work.then(() -> visit(current.get(), visitor));
    return work;
  }

  private static void visit(State state, SessionRecord session, UsageVisitor visitor) {
    visitor.session(
        session.id, Limit.HOLDS_PER_SESSION, (long) session.holdCount + session.entryCount);
    visitor.session(session.id, Limit.WAITS_PER_SESSION, session.waitCount());
    Account account = session.account;
    if (account != null) {
      boolean isPrincipal = !session.nonce.principal().isEmpty();
      Usage usage = account.view(state.chargedBytes(account));
      visitor.client(account.client, isPrincipal, Limit.SESSIONS, usage.sessions());
      visitor.client(account.client, isPrincipal, Limit.LOCKS, usage.locks());
      visitor.client(account.client, isPrincipal, Limit.STATE_BYTES, usage.bytes());
      visitor.client(account.client, isPrincipal, Limit.WAITERS_PER_LOCK, account.mostPlaces.get());
      visitor.client(account.client, isPrincipal, Limit.HOLDERS_PER_LOCK, account.mostHolds.get());
    }
  }

  private static void visit(State state, UsageVisitor visitor) {
    visitor.cluster(Limit.SESSIONS, state.sessions.size());
    visitor.cluster(Limit.LOCKS, (long) state.locks.size() - state.locks.idleCount());
    visitor.cluster(Limit.STATE_BYTES, state.chargedBytes() - state.locks.idleBytes());
    visitor.cluster(Limit.WAITERS_PER_LOCK, state.longestQueue.get());
    visitor.cluster(Limit.HOLDERS_PER_LOCK, state.mostHolders.get());
  }
}
