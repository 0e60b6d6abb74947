package io.holdfast.period;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;

/** The protocol of a host, which {@code experiment.py} describes. */
final class Host {
  /** Runs the job of a period if its lock is free, and returns whether it ran. */
  interface Start {
    boolean runIfFree(String period, boolean keep) throws InterruptedException;
  }

  private Host() {}

  static void job(String period) throws InterruptedException {
    System.out.println("run " + period);
    Thread.sleep(100);
  }

  static void serve(Start start) {
    System.out.println("ready");
    new BufferedReader(new InputStreamReader(System.in, UTF_8))
        .lines()
        .map(line -> line.split(" ", -1))
        .forEach(words -> new Thread(() -> report(start, words[0], words[1])).start());
  }

  private static void report(Start start, String period, String mode) {
    try {
      System.out.println(
          (start.runIfFree(period, mode.equals("keep")) ? "done " : "skip ") + period);
    } catch (InterruptedException | RuntimeException e) {
      System.out.println("error " + period + " " + e);
    }
  }
}
