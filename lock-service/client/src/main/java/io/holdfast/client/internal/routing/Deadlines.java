package io.holdfast.client.internal.routing;

import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import java.util.LinkedHashSet;
import java.util.Set;

/** Timers at which a caller gives up. The {@link Search} hurries as one of them approaches. */
final class Deadlines {
  private final ClientRuntime runtime;
  private final Runnable onNew;
  private final Set<Deadline> pending = new LinkedHashSet<>();

  Deadlines(ClientRuntime runtime, Runnable onNew) {
    this.runtime = runtime;
    this.onNew = onNew;
  }

  private final class Deadline implements Cancellable {
    private final long atNanos;
    private final Cancellable timer;

    Deadline(long delayNanos, Runnable task) {
      atNanos = runtime.nanoTime() + delayNanos;
      timer =
          runtime.schedule(
              delayNanos,
              () -> {
                pending.remove(this);
                task.run();
              });
    }

    @Override
    public void cancel() {
      pending.remove(this);
      timer.cancel();
    }
  }

  Cancellable schedule(long delayNanos, Runnable task) {
    Deadline deadline = new Deadline(delayNanos, task);
    pending.add(deadline);
    onNew.run();
    return deadline;
  }

  /** The time until the first one, or {@link Call#NO_DEADLINE}. */
  long nanosLeft(long nowNanos) {
    return pending.stream().mapToLong(it -> it.atNanos - nowNanos).min().orElse(Call.NO_DEADLINE);
  }
}
