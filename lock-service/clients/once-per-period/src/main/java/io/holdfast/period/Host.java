package io.holdfast.period;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.client.Lease;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.time.Instant;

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

  static void job(Lease lease, String mode) throws InterruptedException {
    long period = lease.period().orElseThrow().getEpochSecond();
    System.out.println("run " + period + " " + lease.attempt());
    boolean isFirst = lease.attempt() == 1;
    Thread.sleep(isFirst && mode.equals("hang") ? Duration.ofHours(1).toMillis() : 100);
    if (isFirst && mode.equals("die")) {
      throw new Died();
    }
  }

  default void serve() {
    System.out.println("ready");
    new BufferedReader(new InputStreamReader(System.in, UTF_8))
        .lines()
        .map(line -> new Thread(() -> System.out.println(answer(line.split(" ", -1)))))
        .forEach(Thread::start);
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
