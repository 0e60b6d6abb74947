package io.holdfast.client;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks that may block, so that none waits behind another. A thread starts its successor
 * before it runs a task while others are queued, and ends when the queue is empty. So many quick
 * tasks share a few threads, and no thread is ever idle.
 */
final class OnDemandThreads implements Executor {
  private final ThreadFactory factory;
  private final int threadsMax;
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private int threads;

  /** Whether a thread was started that has not looked at the queue yet. */
  private boolean starting;

  /**
   * @param threadsMax this many tasks can block before another must wait
   */
  OnDemandThreads(ThreadFactory factory, int threadsMax) {
    this.factory = factory;
    this.threadsMax = threadsMax;
  }

  /** The task must not throw. */
  @Override
  public synchronized void execute(Runnable task) {
    startThread();
    tasks.add(task);
  }

  private void startThread() {
    if (!starting && threads < threadsMax) {
      factory.newThread(this::work).start();
      starting = true;
      threads++;
    }
  }

  private void work() {
    for (Runnable task = next(true); task != null; task = next(false)) {
      task.run();
      boolean unused = Thread.interrupted(); // One task's interrupt is not meant for the next.
    }
  }

  private synchronized @Nullable Runnable next(boolean first) {
    starting &= !first;
    Runnable task = tasks.poll();
    if (task == null) {
      threads--;
    } else if (!tasks.isEmpty()) {
      try {
        startThread();
      } catch (OutOfMemoryError noThread) {
        // The threads that exist run the rest.
      }
    }
    return task;
  }
}
