package io.holdfast.testing;

import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.raft.sim.EventQueue;
import io.holdfast.raft.sim.SimWorld;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.random.RandomGenerator;

/**
 * Time and turns for the peer and all its clients. One task runs at a time, on the thread that
 * brought it. Everything that takes no time has happened when that thread returns.
 */
final class Turns implements ClientRuntime {
  private final SimWorld world;
  private final TimeSource time;
  private final long wallAheadMillis;
  private final RandomGenerator random;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition planned = lock.newCondition();
  private final Queue<Runnable> callbacks = new ConcurrentLinkedQueue<>();
  private boolean running;
  private boolean closed;

  /**
   * @param wallAheadMillis how far the wall clock is ahead of that time
   */
  Turns(SimWorld world, TimeSource time, long wallAheadMillis) {
    this.wallAheadMillis = wallAheadMillis;
    this.world = world;
    this.time = time;
    this.random = world.random().of("clients", 0);
  }

  @Override
  public long nanoTime() {
    return time.nanos();
  }

  @Override
  public long wallClockMillis() {
    return wallAheadMillis + time.nanos() / 1_000_000;
  }

  @Override
  public void execute(Runnable task) {
    lock.lock();
    try {
      world.at(time.nanos(), task);
      catchUp();
    } finally {
      lock.unlock();
    }
    runCallbacks();
  }

  /**
   * Runs callbacks of the application in order, on the thread that caused them and outside of all
   * tasks. They may also run within other callbacks, which may wait for them.
   */
  Executor callbacks() {
    return callbacks::add;
  }

  void runCallbacks() {
    if (lock.isHeldByCurrentThread()) {
      return;
    }
    Runnable callback = callbacks.poll();
    while (callback != null) {
      callback.run();
      callback = callbacks.poll();
    }
  }

  /** Runs everything that is due by now. */
  void catchUp() {
    lock.lock();
    try {
      if (!running) {
        running = true;
        try {
          long next = world.nextNanos();
          while (next <= time.nanos() && world.violation().isEmpty()) {
            world.runUntil(time.nanos());
            next = world.nextNanos();
          }
          planned.signalAll();
        } finally {
          running = false;
        }
        world
            .violation()
            .ifPresent(
                broken -> {
                  throw new IllegalStateException("the in-memory service has failed: " + broken);
                });
      }
    } finally {
      lock.unlock();
    }
  }

  /** Moves the clock. Timers run on the way, in order and at their time. */
  void advance(TimeSource.Manual clock, long byNanos) {
    long untilNanos = clock.nanos() + byNanos;
    while (advanceToNext(clock, untilNanos)) {
      runCallbacks();
    }
    runCallbacks();
  }

  /** Moves the clock to the next timer or to the end. Returns false at the end. */
  private boolean advanceToNext(TimeSource.Manual clock, long untilNanos) {
    lock.lock();
    try {
      boolean isMore = world.nextNanos() <= untilNanos;
      clock.set(Math.max(clock.nanos(), isMore ? world.nextNanos() : untilNanos));
      catchUp();
      return isMore;
    } finally {
      lock.unlock();
    }
  }

  /** Runs timers when they are due, until {@link #end}. Needs its own thread. */
  void keepTurning() {
    lock.lock();
    try {
      while (!closed) {
        catchUp();
        long idleNanos = world.nextNanos() - time.nanos();
        if (idleNanos > 0) {
          planned.awaitNanos(idleNanos);
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    } finally {
      lock.unlock();
    }
  }

  void end() {
    lock.lock();
    try {
      closed = true;
      planned.signalAll();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public Cancellable schedule(long delayNanos, Runnable task) {
    EventQueue.Planned timer = world.at(time.nanos() + Math.max(0, delayNanos), task);
    return timer::cancel;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  /** A client was closed; the others go on. */
  @Override
  public void close() {}
}
