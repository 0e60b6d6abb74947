package io.holdfast.raft.driver;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs a node's event loop, one turn at a time. It is the only class of this package that knows
 * threads. If the loop is at rest, a thread that brings work runs it itself, as a visitor: waking
 * another thread would cost more than the turn. Work that arrives during a turn waits for the next
 * one. After a few turns the visitor leaves a busy loop to the loop's own thread, which also runs
 * it when a timer is due.
 *
 * <p>Everything a turn touches belongs to the thread that runs it. {@link #turning} passes the
 * ownership on, and publishes what earlier turns wrote. No thread waits for the loop.
 */
public final class NodeRunner implements AutoCloseable {
  /** A visitor runs at most this many turns. */
  private static final int VISIT_TURNS_MAX = 2;

  /** After this time a turn leaves the rest to the next one. */
  private static final long TURN_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(10);

  private static final long FAR_NANOS = TimeUnit.HOURS.toNanos(1);

  /** Who runs the loop. */
  private enum Turning {
    /** No thread runs it, and no work waits. */
    AT_REST,
    /** A thread runs it. */
    RUNNING,
    /** A thread runs it, and more work has arrived since this turn began. */
    RUNNING_WITH_MORE,
    /** No thread yet; the loop's own thread has been woken to run it. */
    OWN_THREAD_NEXT,
    /** No thread will run it again. */
    CLOSED
  }

  /** Decides when a thread that brought work runs the loop. */
  @FunctionalInterface
  public interface Visits {
    /** As soon as the work is brought. */
    Visits AT_ONCE = Runnable::run;

    /**
     * Runs the visit on this thread, at once or after this thread has brought all its work. If the
     * visit never comes, the loop's next timer makes up for it.
     */
    void pay(Runnable visit);
  }

  /** The clock, and how the loop's own thread starts, sleeps and wakes. Tests replace it. */
  interface Scheduler {
    default long nanoTime() {
      return System.nanoTime();
    }

    default void start(Thread thread) {
      thread.start();
    }

    default void park(long nanos) {
      LockSupport.parkNanos(this, nanos);
    }

    default void unpark(Thread thread) {
      LockSupport.unpark(thread);
    }
  }

  private final EventLoop loop;
  private final Visits visits;
  private final Scheduler scheduler;
  private final Thread thread;
  private final Runnable visit = this::visit;
  private final AtomicReference<Turning> turning = new AtomicReference<>(Turning.OWN_THREAD_NEXT);

  /** When the loop must run at the latest. */
  private volatile long wakeNanos;

  /** Until when the loop's own thread sleeps. */
  private volatile long asleepUntilNanos;

  /** Owned by the thread that turns. */
  private long turnBeganNanos;

  private volatile boolean stopping;

  /**
   * @param loop its node was started before: {@link RaftNode#start} needs no runner
   */
  public NodeRunner(EventLoop loop, String threadName, Visits visits) {
    this(loop, threadName, visits, new Scheduler() {});
  }

  NodeRunner(EventLoop loop, String threadName, Visits visits, Scheduler scheduler) {
    this.loop = loop;
    this.visits = visits;
    this.scheduler = scheduler;
    this.wakeNanos = scheduler.nanoTime();
    this.asleepUntilNanos = wakeNanos;
    this.thread = new Thread(this::run, threadName);
  }

  public void start() {
    loop.onWork(this::workArrived);
    scheduler.start(thread);
  }

  /** Whether the turn under way has taken so long that other peers may wait for its end. */
  public boolean isTurnLong() {
    return scheduler.nanoTime() - turnBeganNanos > TURN_NANOS_MAX;
  }

  private void workArrived() {
    if (!noted()) {
      visits.pay(visit);
    }
  }

  /**
   * Whether another thread will deal with what arrived: a thread that runs the loop now runs it
   * once more.
   */
  private boolean noted() {
    Turning now = turning.get();
    while (now == Turning.RUNNING
        && !turning.compareAndSet(Turning.RUNNING, Turning.RUNNING_WITH_MORE)) {
      now = turning.get();
    }
    return now != Turning.AT_REST;
  }

  private void visit() {
    while (!turning.compareAndSet(Turning.AT_REST, Turning.RUNNING)) {
      if (noted()) {
        return;
      }
    }
    for (int turns = 0; turns < VISIT_TURNS_MAX; turns++) {
      if (!turn()) {
        return;
      }
    }
    turning.set(Turning.OWN_THREAD_NEXT);
    scheduler.unpark(thread);
  }

  /**
   * Runs one turn, if no other thread runs the loop.
   *
   * @return whether another turn is due, which the caller must run
   */
  private boolean turn() {
    turning.set(Turning.RUNNING);
    boolean whole = false;
    try {
      turnBeganNanos = scheduler.nanoTime();
      loop.turn(turnBeganNanos);
      whole = true;
    } finally {
      if (!whole) {
        turning.set(Turning.CLOSED);
        scheduler.unpark(thread); // It may be waiting for this turn in order to close.
      }
    }
    long wake = loop.nextWakeNanos();
    wakeNanos = wake;
    if (wake - scheduler.nanoTime() <= 0
        || !turning.compareAndSet(Turning.RUNNING, Turning.AT_REST)) {
      return true;
    }
    if (wake - asleepUntilNanos < 0) {
      scheduler.unpark(thread);
    }
    return false;
  }

  private void run() {
    boolean goesOn = true;
    while (goesOn) {
      goesOn = turnOrSleep();
    }
  }

  /**
   * One step of the loop's own thread.
   *
   * @return false when the thread ends
   */
  boolean turnOrSleep() {
    if (stopping || turning.get() == Turning.CLOSED) {
      if (isClosed()) {
        return false;
      }
      sleep(scheduler.nanoTime() + FAR_NANOS);
      return true;
    }
    long wake = wakeNanos;
    boolean due = wake - scheduler.nanoTime() <= 0;
    if (begins(Turning.OWN_THREAD_NEXT) || (due && begins(Turning.AT_REST))) {
      boolean more = turn();
      while (more && !stopping) {
        more = turn();
      }
      if (more) {
        turning.set(Turning.AT_REST);
      }
    } else {
      // Another thread is running the loop and will wake this one if a timer needs it.
      sleep(due ? scheduler.nanoTime() + FAR_NANOS : wake);
    }
    return true;
  }

  private boolean begins(Turning before) {
    return turning.compareAndSet(before, Turning.RUNNING);
  }

  private boolean isClosed() {
    return turning.compareAndSet(Turning.AT_REST, Turning.CLOSED)
        || turning.compareAndSet(Turning.OWN_THREAD_NEXT, Turning.CLOSED)
        || turning.get() == Turning.CLOSED;
  }

  /** Sleeps, unless a turn ended meanwhile without knowing until when this thread sleeps. */
  private void sleep(long untilNanos) {
    asleepUntilNanos = untilNanos;
    Turning now = turning.get();
    boolean someoneTurns = now == Turning.RUNNING || now == Turning.RUNNING_WITH_MORE;
    boolean knows = someoneTurns || (now == Turning.AT_REST && wakeNanos - untilNanos >= 0);
    if (knows) {
      scheduler.park(untilNanos - scheduler.nanoTime());
    }
  }

  /**
   * Ends the thread and waits for a turn that is under way. No thread runs the loop afterwards; the
   * node itself stays open.
   */
  @Override
  public void close() {
    stopping = true;
    scheduler.unpark(thread);
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
