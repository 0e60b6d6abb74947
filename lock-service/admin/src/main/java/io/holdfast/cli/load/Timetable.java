package io.holdfast.cli.load;

import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * When the pairs of one {@link Loop} are due, in nanoseconds since its start. In an open loop that
 * does not depend on the system's responses. Latency counts from the due time, so a stall shows in
 * every pair that it delays (no coordinated omission).
 */
public interface Timetable {
  /** A closed loop: a caller's next pair is due when its last one has ended. */
  Timetable CLOSED = (caller, nowNanos) -> nowNanos;

  /** Takes a caller's next due time. Different callers may call this at once. */
  long nextNanos(int caller, long nowNanos);

  /** An open loop whose pairs are spread evenly, and which the callers take in turn. */
  static Timetable even(double pairsPerSecond, int callers) {
    long[] taken = new long[callers];
    return (caller, nowNanos) -> evenNanos(taken[caller]++ * callers + caller, pairsPerSecond);
  }

  /**
   * The due time of a pair of {@link #even}. Pairs are spread only over the ticks of a clock: to
   * wake a thread for each of 8,000 pairs a second takes a third of a processor from the peers that
   * are measured. A pair is due at the tick before its exact time, so the ticks add nothing to its
   * latency.
   *
   * @param pair counts the pairs of all callers, from 0
   */
  static long evenNanos(long pair, double pairsPerSecond) {
    long exactNanos = (long) (pair * 1e9 / pairsPerSecond);
    return exactNanos - exactNanos % TimeUnit.MICROSECONDS.toNanos(500);
  }

  /**
   * An open loop whose pairs are due at random times (a Poisson process), the same in every run.
   * Any free caller takes the next.
   *
   * @param lead before which no pair is due
   */
  static Timetable poisson(double pairsPerSecond, Duration lead) {
    return new Timetable() {
      private final Random random = new Random(1);
      private long lastNanos = lead.toNanos();

      @Override
      public synchronized long nextNanos(int caller, long nowNanos) {
        lastNanos += (long) (random.nextExponential() * (1e9 / pairsPerSecond));
        return lastNanos;
      }
    };
  }
}
