package io.holdfast.chaos.history;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Marks each {@link Suspension} of the machine in the history. It has a thread of its own, so that
 * a client which blocks the workloads' loop is not taken for one.
 */
public final class SuspendWatch implements AutoCloseable {
  private static final long TICK_MILLIS = 100;

  /** NTP adjusts the wall clock far less than this between two ticks, unless it steps it. */
  private static final long JUMP_MILLIS_MIN = 500;

  /** A machine that is merely busy delays a thread far less than this. */
  private static final long GAP_MILLIS_MIN = 5_000;

  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "chaos-suspend-watch"));
  private final Recorder recorder;
  private final LongSupplier runMillis;
  private final LongSupplier wallMillis;
  private long lastRunMillis;
  private long lastWallMillis;

  public SuspendWatch(Recorder recorder, LongSupplier runMillis, LongSupplier wallMillis) {
    this.recorder = recorder;
    this.runMillis = runMillis;
    this.wallMillis = wallMillis;
    this.lastRunMillis = runMillis.getAsLong();
    this.lastWallMillis = wallMillis.getAsLong();
  }

  public void start() {
    var unused = timer.scheduleWithFixedDelay(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Reads the run's clock on both sides of the wall clock, so that a delay between is no jump. */
  synchronized void tick() {
    long before = runMillis.getAsLong();
    long wall = wallMillis.getAsLong();
    long gap = runMillis.getAsLong() - lastRunMillis;
    boolean stoppedClock = wall - lastWallMillis - gap >= JUMP_MILLIS_MIN;
    if (stoppedClock || gap >= GAP_MILLIS_MIN) {
      Suspension.mark(recorder, lastRunMillis, stoppedClock);
    }
    lastRunMillis = before;
    lastWallMillis = wall;
  }

  @Override
  public void close() {
    timer.shutdown();
    tick();
  }
}
