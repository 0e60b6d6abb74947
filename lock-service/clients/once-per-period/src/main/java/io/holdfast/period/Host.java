package io.holdfast.period;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.client.Lease;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** The protocol of a host, which {@code experiment.py} describes. */
interface Host {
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
    System.out.println("run " + period + " " + lease.attempt());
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
    System.out.println("end " + period + " " + lease.attempt());
  }

  /** A shutdown interrupts the jobs, waits for them, and then closes the application. */
  default void serve(Runnable close) {
    ExecutorService jobs = Executors.newCachedThreadPool();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(jobs, close)));
    System.out.println("ready");
    new BufferedReader(new InputStreamReader(System.in, UTF_8))
        .lines()
        .forEach(line -> jobs.execute(() -> System.out.println(answer(line.split(" ", -1)))));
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

  private String answer(String[] words) {
    try {
      if (words[0].equals("keep")) {
        return keep() ? "kept" : "busy";
      }
      return start(instant(words[1]), instant(words[2]), words[3]) + " " + words[1];
    } catch (Died died) {
      return "failed " + words[1];
    } catch (InterruptedException | RuntimeException e) {
      return "error " + String.join(" ", words) + " " + e;
    }
  }

  private static Instant instant(String seconds) {
    return Instant.ofEpochSecond(Long.parseLong(seconds));
  }
}
