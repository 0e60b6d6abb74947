package io.holdfast.service.leader;

import io.holdfast.api.Request;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockName;
import io.holdfast.service.call.Call;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.settings.Batch;
import java.util.function.Consumer;

/**
 * Acquires of taken locks, deferred for a moment so that they share the next commit. Otherwise each
 * would start its own commit, and the release that the whole queue waits for would come after it.
 * On a busy lock that would be half of all commits and half the time of a hand-over.
 *
 * <p>A deferred acquire is proposed before any later request, so that the log keeps the order of
 * arrival. It is proposed alone if its time is over or its lock became free.
 */
final class DeferredAcquires {

  private final PeerContext context;
  private final BatchWindow<Deferred> deferred;
  private boolean lockFreed;

  /**
   * A deferred request.
   *
   * @param session the session it acts for
   */
  record Deferred(Call call, long session, LockName lock) {}

  DeferredAcquires(PeerContext context) {
    this.context = context;
    this.deferred =
        new BatchWindow<>(
            context.clock(),
            context.settings().batching().acquireMicros(),
            context.sizeOf(Batch.DEFERRED_ACQUIRES));
  }

  /** Defers a request whose lock is taken and that would wait for it; says whether it did. */
  boolean defer(Call call, long session) {
    if (!(call.request() instanceof Request.Acquire acquire)
        || !acquire.mode().lockMode().isAlone()
        || acquire.waitMillis() == 0
        || deferred.isFull()) {
      return false;
    }
    LockName lock = LockName.of(acquire.lock());
    // The release of a cached hold cannot come first: this request causes it.
    if (!context.machine().locks().isTaken(lock) || context.machine().locks().isCached(lock)) {
      return false;
    }
    deferred.add(new Deferred(call, session, lock));
    return true;
  }

  /** Follows the events of the log. */
  void event(LockEvent event) {
    lockFreed |= event instanceof LockEvent.Freed;
  }

  /** Whether the deferred requests have to be proposed now. Once in a turn, at its end. */
  boolean isDue() {
    boolean looks = lockFreed;
    lockFreed = false;
    LockStateMachine machine = context.machine();
    return (looks
            && deferred.items().stream()
                .anyMatch(acquire -> !machine.locks().isTaken(acquire.lock())))
        || untilDueNanos() <= 0;
  }

  long untilDueNanos() {
    return deferred.untilDueNanos();
  }

  /** Gives every deferred request to the taker, in the order of arrival. */
  void drainTo(Consumer<Deferred> taker) {
    deferred.drainTo(taker);
  }
}
