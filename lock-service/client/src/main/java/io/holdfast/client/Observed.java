package io.holdfast.client;

import io.holdfast.client.LockObserver.Outcome;
import io.holdfast.client.internal.acquiring.Acquisition.Wish;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.ClientLog;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.session.Holding;
import io.holdfast.client.internal.session.LeaseCore;
import java.lang.System.Logger.Level;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tells the application's observer, if there is one, how an acquire ends. */
final class Observed {
  private static final Observed BY_NOBODY = new Observed(null);

  /**
   * Null without an observer, and when the acquire has ended. Used inside the core, or before it.
   */
  private LockObserver.@Nullable Acquire acquire;

  private final @Nullable String traceparent;

  private Observed(LockObserver.@Nullable Acquire acquire) {
    this.acquire = acquire;
    this.traceparent = acquire == null ? null : acquire.traceparent();
  }

  /** The trace that the peers take part in, or null. */
  @Nullable String traceparent() {
    return traceparent;
  }

  /** On the thread of the application. */
  static Observed begin(@Nullable LockObserver observer, Wish wish) {
    if (observer == null) {
      return BY_NOBODY;
    }
    try {
      HoldMode mode = HoldMode.of(wish.terms().mode().lockMode());
      return new Observed(observer.acquiring(wish.locks(), mode));
    } catch (RuntimeException thrown) {
      report(thrown);
      return BY_NOBODY;
    }
  }

  /** A completion that tells the observer first. */
  Completion<List<? extends Holding>> before(Completion<List<? extends Holding>> next) {
    if (acquire == null) {
      return next;
    }
    return new Completion<>() {
      @Override
      public void succeeded(List<? extends Holding> leases) {
        granted(leases);
        next.succeeded(leases);
      }

      @Override
      public void failed(CallFailure failure) {
        ended(Outcome.FAILED);
        next.failed(failure);
      }
    };
  }

  void granted(List<? extends Holding> leases) {
    LockObserver.Acquire told = acquire;
    ended(leases.isEmpty() ? Outcome.TIMED_OUT : Outcome.GRANTED);
    if (told != null) {
      for (Holding lease : leases) {
        safely(
            () -> {
              LockObserver.Hold hold = told.held(lease.lock(), lease.token());
              lease.onEnd(() -> safely(() -> ended(hold, lease.loss())));
            });
      }
    }
  }

  private static void ended(LockObserver.Hold hold, LeaseCore.@Nullable Loss loss) {
    if (loss == null) {
      hold.released();
    } else {
      hold.lost(LossReason.of(loss));
    }
  }

  /** The application does not want the locks any more. Without effect if the acquire has ended. */
  void withdrawn() {
    ended(Outcome.WITHDRAWN);
  }

  private void ended(Outcome outcome) {
    LockObserver.Acquire told = acquire;
    if (told != null) {
      acquire = null;
      safely(() -> told.ended(outcome));
    }
  }

  private static void safely(Runnable call) {
    try {
      call.run();
    } catch (RuntimeException thrown) {
      report(thrown);
    }
  }

  private static void report(RuntimeException thrown) {
    ClientLog.log(Level.WARNING, "the application's observer threw an exception", thrown);
  }
}
