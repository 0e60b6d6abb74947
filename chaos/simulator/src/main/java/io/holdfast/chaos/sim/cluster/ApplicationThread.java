package io.holdfast.chaos.sim.cluster;

import java.util.concurrent.Semaphore;

/**
 * A thread for the blocking calls of a simulated application. It runs only while the thread that
 * resumed it waits, so the run stays deterministic.
 */
final class ApplicationThread extends Thread {
  private final Semaphore resumed = new Semaphore(0);
  private final Semaphore suspended = new Semaphore(0);
  private final Runnable body;
  private boolean exiting;

  ApplicationThread(Runnable body) {
    super("simulated-application");
    this.body = body;
    setDaemon(true);
  }

  @Override
  public void run() {
    resumed.acquireUninterruptibly();
    try {
      body.run();
    } finally {
      suspended.release();
    }
  }

  /** Lets the thread run until it blocks or ends. */
  void proceed() {
    resumed.release();
    suspended.acquireUninterruptibly();
  }

  /** Blocks this thread until {@link #proceed}. Throws if its process has ended. */
  void block() {
    if (!exiting) {
      suspended.release();
      resumed.acquireUninterruptibly();
    }
    if (exiting) {
      throw new IllegalStateException("the simulated process has ended");
    }
  }

  /** Unwinds a blocked thread. */
  void unwind() {
    exiting = true;
    proceed();
  }
}
