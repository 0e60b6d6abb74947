package io.holdfast.cli;

import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a signal does to {@code holdfast lock}, at whatever moment it comes: first the job ends, if
 * there is one, then the session with its lock or its place in the queue. After the signal no job
 * starts, and the methods here do not return: the process is about to end with the signal's code.
 */
final class OrderlyExit {
  /** If the service is away for longer, the session ends with its TTL. */
  private static final long CLOSE_SECONDS_MAX = 3;

  private final Thread hook;

  // All guarded by this.
  private Consumer<Job> afterJob = ended -> {};
  private @Nullable Job job;
  private boolean signalled;

  OrderlyExit(HoldfastClient client, Runnable report) {
    hook = new Thread(() -> leave(client, report), "end-command");
  }

  synchronized void install() throws InterruptedException {
    changeHooks(() -> Runtime.getRuntime().addShutdownHook(hook));
  }

  synchronized void remove() throws InterruptedException {
    changeHooks(() -> Runtime.getRuntime().removeShutdownHook(hook));
  }

  private void changeHooks(Runnable change) throws InterruptedException {
    try {
      change.run();
    } catch (IllegalStateException alreadyExiting) {
      signalled = true;
    }
    stayIfSignalled();
  }

  /**
   * As {@link Job#start}.
   *
   * @param afterSignal runs once a signal has ended the job, before the session ends
   */
  synchronized Job start(
      List<String> command,
      Map<String, String> variables,
      Job.Terms terms,
      Consumer<Job> afterSignal)
      throws IOException, InterruptedException {
    stayIfSignalled();
    job = Job.start(command, variables, terms);
    afterJob = afterSignal;
    return job;
  }

  /** So that the caller does not report as a failure what the signal has caused. */
  synchronized void stayIfSignalled() throws InterruptedException {
    while (signalled) {
      wait();
    }
  }

  private synchronized void leave(HoldfastClient client, Runnable report) {
    signalled = true;
    try {
      if (job != null) {
        job.end();
        afterJob.accept(job);
      }
      report.run();
      client.closeAsync().completeOnTimeout(null, CLOSE_SECONDS_MAX, TimeUnit.SECONDS).join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The job may still run, so the lock stays.
    }
  }
}
