package io.holdfast.client.testing;

import io.holdfast.client.internal.manual.ManualLoop;
import io.holdfast.client.spi.ClientRuntime;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * A runtime whose time stands still until a test moves it. Tasks run on the thread that brings
 * them, one at a time, so a test with one thread is the same every time. Several clients may share
 * it. Safe for use by many threads.
 */
public final class ManualRuntime implements ClientRuntime {
  private final ManualLoop loop;

  /** Time zero; the seed draws all that is random. */
  public ManualRuntime(long seed) {
    this.loop = new ManualLoop(seed);
  }

  @Override
  public long nanoTime() {
    return loop.nanoTime();
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(task);
  }

  /** Runs code of the application after the task at hand, outside of all tasks, in order. */
  public Executor callbacks() {
    return loop.callbacks();
  }

  @Override
  public Cancellable schedule(long delayNanos, Runnable task) {
    return loop.schedule(delayNanos, task);
  }

  @Override
  public RandomGenerator random() {
    return loop.random();
  }

  /** Lets time pass; what falls due on the way happens at its time and in order. */
  public void advance(Duration time) {
    loop.advance(time);
  }

  /**
   * Lets time pass while nothing runs, as when the whole process is stopped; what fell due waits.
   */
  public void stall(Duration time) {
    loop.stall(time);
  }

  @Override
  public void close() {
    loop.close();
  }
}
