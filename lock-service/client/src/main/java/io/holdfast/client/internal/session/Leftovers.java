package io.holdfast.client.internal.session;

import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The releases and withdrawals in flight in one session, by waiter. Until one ends, the service may
 * still count its hold or wait, and would report a cycle through it to any client. So a request
 * names no waiter that has a leftover, and first waits for them to end (docs/clients.md).
 */
public final class Leftovers {
  private final ClientRuntime runtime;
  private final Map<String, Integer> counts = new LinkedHashMap<>();
  private final Map<String, List<Wait>> waits = new LinkedHashMap<>();

  Leftovers(ClientRuntime runtime) {
    this.runtime = runtime;
  }

  public void begin(@Nullable String waiter) {
    if (waiter != null) {
      counts.merge(waiter, 1, Integer::sum);
    }
  }

  public void end(@Nullable String waiter) {
    if (waiter != null && counts.merge(waiter, -1, Integer::sum) == 0) {
      counts.remove(waiter);
      if (waits.containsKey(waiter)) {
        // In a task of its own, because a withdrawal that finds a grant goes on as a release.
        runtime.execute(() -> resumeIfSettled(waiter));
      }
    }
  }

  public boolean has(@Nullable String waiter) {
    return waiter != null && counts.containsKey(waiter);
  }

  /** Runs an action when the leftovers of the waiter have ended, or the time or the session has. */
  public Cancellable await(String waiter, long timeoutNanos, Runnable action) {
    Wait wait = new Wait(waiter, action);
    wait.timer = runtime.schedule(timeoutNanos, wait::resume);
    waits.computeIfAbsent(waiter, unused -> new ArrayList<>(1)).add(wait);
    return wait::remove;
  }

  private void resumeIfSettled(String waiter) {
    while (!has(waiter) && waits.containsKey(waiter)) {
      waits.get(waiter).get(0).resume();
    }
  }

  void resumeAll() {
    while (!waits.isEmpty()) {
      waits.values().iterator().next().get(0).resume();
    }
  }

  private final class Wait {
    private final String waiter;
    private final Runnable action;
    private Cancellable timer = () -> {};

    Wait(String waiter, Runnable action) {
      this.waiter = waiter;
      this.action = action;
    }

    void resume() {
      remove();
      action.run();
    }

    void remove() {
      timer.cancel();
      List<Wait> ofWaiter = waits.get(waiter);
      if (ofWaiter != null && ofWaiter.remove(this) && ofWaiter.isEmpty()) {
        waits.remove(waiter);
      }
    }
  }
}
