package io.holdfast.client;

import io.holdfast.api.Event;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.watch.WatchCore;
import java.lang.reflect.Method;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the events of a watch to its listener, in order. If too many events wait, the watch
 * pauses, and resumes after the last event when the listener has caught up.
 */
final class WatchDelivery implements WatchCore.Listener {

  private final Calls calls;
  private final WatchListener listener;
  private final Executor lane;
  private final int waitingMax;
  private final AtomicInteger waiting = new AtomicInteger();

  /** Only inside the core. */
  private @Nullable WatchCore watch;

  private volatile boolean suspended;

  WatchDelivery(Calls calls, WatchListener listener) {
    this.calls = calls;
    this.waitingMax = calls.windows().watchEvents();
    this.listener = listener;
    this.lane = calls.callbacks().newLane("the watch listener " + listener.getClass().getName());
  }

  /** Whether a listener has its own {@code refused}, in place of the interface's default. */
  static <L> boolean overridesRefused(L listener, Class<L> type) {
    try {
      Method refused = listener.getClass().getMethod("refused", HoldfastException.class);
      return !refused.getDeclaringClass().equals(type);
    } catch (NoSuchMethodException | LinkageError hiddenFromReflection) {
      return false;
    }
  }

  @Override
  public boolean handlesRefusal() {
    return overridesRefused(listener, WatchListener.class);
  }

  void begin(@Nullable String lock, @Nullable String prefix, long from) {
    calls.inside(() -> watch = calls.core().watch(lock, prefix, from, this));
  }

  void end() {
    calls.inside(
        () -> {
          if (watch != null) {
            calls.core().unwatch(watch);
          }
        });
  }

  @Override
  public void changed(Event.LockChanged change) {
    if (waiting.incrementAndGet() == waitingMax && watch != null) {
      watch.suspend();
      suspended = true;
    }
    lane.execute(
        () -> {
          try {
            listener.changed(LockChange.of(change));
          } finally {
            delivered();
          }
        });
  }

  private void delivered() {
    if (waiting.decrementAndGet() == 0 && suspended) {
      suspended = false;
      calls.inside(
          () -> {
            if (watch != null) {
              watch.resume();
            }
          });
    }
  }

  @Override
  public void reset(long index) {
    lane.execute(() -> listener.reset(index));
  }

  @Override
  public void refused(CallFailure failure) {
    lane.execute(() -> listener.refused(Failures.exception(failure)));
  }
}
