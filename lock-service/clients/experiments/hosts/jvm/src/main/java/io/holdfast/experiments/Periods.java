package io.holdfast.experiments;

import io.holdfast.client.Lease;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** The job and the requests of {@code periods/table.py}. */
interface Periods {
  /** Ends a job in the mode {@code die}. */
  final class Died extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /** Asks for the period, and returns the outcome. */
  String start(Instant period, Instant now, String mode) throws InterruptedException;

  /** Tries the lock with a keep-for, and returns whether it was free. */
  boolean keep() throws InterruptedException;

  static void job(Lease lease, String mode) {
    long period = lease.period().orElseThrow().getEpochSecond();
    Protocol.say("run " + period + " " + lease.attempt());
    boolean isFirst = lease.attempt() == 1;
    try {
      Thread.sleep(isFirst && mode.equals("hang") ? Duration.ofHours(1).toMillis() : 100);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return;
    }
    if (isFirst && mode.equals("die")) {
      throw new Died();
    }
    Protocol.say("end " + period + " " + lease.attempt());
  }

  /** A shutdown interrupts the jobs, waits for them, and then closes the application. */
  default void serve(Runnable close) {
    ExecutorService jobs = Executors.newCachedThreadPool();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(jobs, close)));
    Protocol.serve(
        jobs,
        Map.of(
            "start", words -> Protocol.say(outcome(words) + " " + words.get(0)),
            "keep", words -> Protocol.say(keep() ? "kept" : "busy")));
  }

  private static void stop(ExecutorService jobs, Runnable close) {
    jobs.shutdownNow();
    try {
      jobs.awaitTermination(1, TimeUnit.HOURS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    close.run();
  }

  private String outcome(List<String> words) throws InterruptedException {
    try {
      return start(instant(words.get(0)), instant(words.get(1)), words.get(2));
    } catch (Died died) {
      return "failed";
    }
  }

  private static Instant instant(String seconds) {
    return Instant.ofEpochSecond(Long.parseLong(seconds));
  }
}
