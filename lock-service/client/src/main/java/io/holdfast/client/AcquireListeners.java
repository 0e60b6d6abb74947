package io.holdfast.client;

import io.holdfast.client.internal.ClientLog;
import java.lang.System.Logger.Level;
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
