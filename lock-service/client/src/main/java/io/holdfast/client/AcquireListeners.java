package io.holdfast.client;

import io.holdfast.api.Limits;
import io.holdfast.client.internal.acquiring.Acquisition.Wish;
import io.holdfast.client.internal.common.ClientLog;
import io.holdfast.client.internal.session.SessionCore;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;

/** See {@link HoldfastClient#addAcquireListener}. Safe for use by many threads. */
final class AcquireListeners {
  private final Set<Consumer<Lease>> listeners = new CopyOnWriteArraySet<>();

  void add(Consumer<Lease> listener) {
    listeners.add(listener);
  }

  void remove(Consumer<Lease> listener) {
    listeners.remove(listener);
  }

  /** Shares the leases that the listeners keep for the calling thread, as far as they fit. */
  List<Lease> reuse(DistributedLock.Context context, Wish wish) {
    if (listeners.isEmpty() || wish.period() != null || wish.terms().mode().limit() != 0) {
      return List.of();
    }
    Duration wait =
        wish.waitMillis() == Limits.WAIT_FOR_EVER
            ? ChronoUnit.FOREVER.getDuration()
            : Duration.ofMillis(wish.waitMillis());
    SessionCore session = context.session();
    List<Lease> shares = new ArrayList<>();
    for (String lock : wish.locks()) {
      try {
        listeners.stream()
            .filter(AcquireListener.class::isInstance)
            .flatMap(listener -> ((AcquireListener) listener).reusable(lock, wait).stream())
            .filter(kept -> kept.calls().equals(context.calls()))
            // A caller may rely on the end of its own session for the release.
            .filter(kept -> session == null || session.id() == kept.session())
            .findFirst()
            .ifPresent(kept -> shares.add(kept.share()));
      } catch (RuntimeException notShared) {
        ClientLog.log(Level.DEBUG, "lock '" + lock + "' is acquired again", notShared);
      }
    }
    return shares;
  }

  /** See {@link AcquireListener#beforeAcquire}. */
  void beforeAcquire(Wish wish) {
    for (Consumer<Lease> listener : listeners) {
      if (listener instanceof AcquireListener framework) {
        HoldMode mode = HoldMode.of(wish.terms().mode().lockMode());
        wish.locks().forEach(lock -> framework.beforeAcquire(lock, mode));
      }
    }
  }

  /** On the thread that has waited for the leases. */
  void acquired(List<Lease> leases) {
    for (Consumer<Lease> listener : listeners) {
      try {
        leases.forEach(listener);
      } catch (Throwable thrown) { // The caller must get its leases, or nobody releases them.
        ClientLog.log(Level.WARNING, "an acquire listener threw an exception", thrown);
      }
    }
  }
}
