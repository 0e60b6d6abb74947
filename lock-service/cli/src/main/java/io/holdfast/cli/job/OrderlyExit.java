package io.holdfast.cli.job;

import io.holdfast.cli.common.CleanUp;
import io.holdfast.cli.common.StopSignals;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What a signal does to {@code holdfast lock}, at whatever moment it comes: first the job ends, if
 * there is one, then the session with its lock or its place in the queue. After the signal no job
 * starts, and the methods here do not return: the process is about to die of it.
 */
final class OrderlyExit {
  /** How long the JVM may take to start the hook for a signal that it has received. */
  private static final Duration DISPATCH_MAX = Duration.ofSeconds(2);

  private static final long DISPATCH_POLL_MILLIS = 10;

  private final Runnable hook;
  private final Runnable afterClose;

  // All guarded by this.
  private Stop stop = Job::end;
  private @Nullable Job job;
  private boolean signalled;

  /** Ends a job after a signal. */
  interface Stop {
    void apply(Job job) throws InterruptedException;
  }

  /**
   * @param report runs after a signal, when the job is gone
   * @param afterClose runs on every exit, when the client has had its time to close
   */
  OrderlyExit(HoldfastClient client, Runnable report, Runnable afterClose) {
    this.hook = () -> leave(client, report);
    this.afterClose = afterClose;
  }

  synchronized void install() throws InterruptedException {
    signalled |= !StopSignals.add(hook);
    stayIfSignalled();
  }

  /** Call it when the client is closed. */
  synchronized void remove() throws InterruptedException {
    stayIfSignalled();
    afterClose.run();
    signalled |= !StopSignals.remove(hook);
    stayIfSignalled();
  }

  /**
   * As {@link Job#start}.
   *
   * @param afterSignal ends the job, before the session ends
   */
  synchronized Job start(
      List<String> command, Map<String, String> variables, Job.Terms terms, Stop afterSignal)
      throws IOException, InterruptedException {
    stayIfSignalled();
    job = Job.start(command, variables, terms);
    stop = afterSignal;
    return job;
  }

  /** So that the caller does not report as a failure what the signal has caused. */
  synchronized void stayIfSignalled() throws InterruptedException {
    while (signalled) {
      wait();
    }
  }

  /** As {@link #stayIfSignalled}, but first waits for a signal that is known to be on its way. */
  synchronized void stayIfSignalledWhile(BooleanSupplier isOnItsWay) throws InterruptedException {
    long deadline = System.nanoTime() + DISPATCH_MAX.toNanos();
    while (!signalled && isOnItsWay.getAsBoolean() && System.nanoTime() - deadline < 0) {
      wait(DISPATCH_POLL_MILLIS);
    }
    stayIfSignalled();
  }

  private synchronized void leave(HoldfastClient client, Runnable report) {
    signalled = true;
    try {
      if (job != null) {
        stop.apply(job);
      }
      report.run();
      CleanUp.attempt(client::close);
      afterClose.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The job may still run, so the lock stays.
    }
  }
}
