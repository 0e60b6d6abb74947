package io.holdfast.server.storage;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One thread that runs tasks in order and cannot be interrupted: an interrupt during file I/O would
 * close the channel under MapDB. After a task threw, the rest are dropped.
 */
final class SerialWorker {
  /** Far more than the layers above keep under way. If it is reached, something is broken. */
  private static final int TASKS_MAX = 1 << 20;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Queue<Task> tasks = new ArrayDeque<>();
  private final Consumer<Throwable> onFailure;
  private final Thread thread;
  private boolean closing;
  private boolean failed;

  /** A task that may fail. A failure is final for the storage. */
  interface Task {
    void run() throws Exception;
  }

  SerialWorker(String threadName, Consumer<Throwable> onFailure) {
    this.onFailure = onFailure;
    this.thread = new Thread(this::work, threadName);
    thread.setDaemon(true);
    thread.start();
  }

  void execute(Task task) {
    lock.lock();
    try {
      if (closing || failed) {
        return;
      }
      if (tasks.size() >= TASKS_MAX) {
        throw new IllegalStateException(
            "more than " + TASKS_MAX + " storage requests are waiting for " + thread.getName());
      }
      tasks.add(task);
      changed.signal();
    } finally {
      lock.unlock();
    }
  }

  private void work() {
    boolean goesOn = true;
    while (goesOn) {
      goesOn = runNext();
    }
  }

  /** Apart from the loop, whose variable would keep the buffers of a task until the next comes. */
  private boolean runNext() {
    Task task = next();
    if (task == null) {
      return false;
    }
    try {
      task.run();
      return true;
    } catch (Throwable e) {
      discard();
      onFailure.accept(e);
      return false;
    }
  }

  private @Nullable Task next() {
    lock.lock();
    try {
      while (tasks.isEmpty() && !closing && !failed) {
        changed.awaitUninterruptibly();
      }
      return failed ? null : tasks.poll();
    } finally {
      lock.unlock();
    }
  }

  /** Drops tasks that have not begun, and accepts no more. Any thread; does not wait. */
  void discard() {
    lock.lock();
    try {
      failed = true;
      tasks.clear();
      changed.signal();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Runs the waiting tasks, then ends the thread and waits for its end. An interrupt meanwhile is
   * kept for later.
   */
  void close() {
    lock.lock();
    try {
      closing = true;
      changed.signal();
    } finally {
      lock.unlock();
    }
    boolean interrupted = false;
    while (thread.isAlive() && Thread.currentThread() != thread) {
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
