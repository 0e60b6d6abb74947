package io.holdfast.locks;

import io.holdfast.api.Limits;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.Request;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the time limit that ends a deadlock. It changes nothing, and no command depends on it.
 *
 * <p>The shortest limit in the reported cycle is not enough. A request that is only queued between
 * two members is part of that cycle, but they still wait for each other after it has timed out.
 */
final class CycleWait {
  private CycleWait() {}

  /** See {@link LockQueries#cycleWaitMillis}. */
  static long millis(State state, Command refused) {
    AcquireRequest acquire = null;
    if (refused instanceof Command.Acquire one) {
      List<Command.Item> items = List.of(new Command.Item(one.lock(), one.mode()));
      acquire = asked(state, one.request(), one.actor(), items, one.using());
    } else if (refused instanceof Command.AcquireAll all) {
      acquire = asked(state, all.request(), all.actor(), all.items(), all.using());
    }
    if (acquire == null || isStuck(state, acquire, Limits.WAIT_MILLIS_MAX)) {
      return Command.WAIT_FOR_EVER;
    }
    long tooShort = 0;
    long enough = Limits.WAIT_MILLIS_MAX;
    while (enough - tooShort > 1) {
      long middle = (tooShort + enough) / 2;
      if (isStuck(state, acquire, middle)) {
        tooShort = middle;
      } else {
        enough = middle;
      }
    }
    return enough;
  }

  private static @Nullable AcquireRequest asked(
      State state,
      Request request,
      @Nullable String actor,
      List<Command.Item> items,
      List<HoldRef> using) {
    SessionRecord session = state.sessions.get(request.session());
    if (session == null) {
      return null;
    }
    Requester requester = new Requester(session, "", actor);
    return new AcquireRequest(
        requester, items, true, Command.WAIT_FOR_EVER, 0, 0, false, using, null);
  }

  private static boolean isStuck(State state, AcquireRequest acquire, long timedOutMillis) {
    @Nullable LockRecord[] locks = new @Nullable LockRecord[acquire.size()];
    for (int at = 0; at < locks.length; at++) {
      locks[at] = state.locks.get(acquire.lock(at));
    }
    return new DeadlockSearch(state.rules, timedOutMillis).refusal(acquire, locks) != null;
  }
}
