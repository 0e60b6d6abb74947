package io.holdfast.service.metrics;

import java.util.Arrays;

/** How long answers took, in steps of a fifth, so that many of them need little room. */
final class Latencies {
  private static final int BITS = 2;
  private static final int STEPS = 1 << BITS;

  private final int[] counts = new int[Long.SIZE * STEPS];
  private int total;

  void add(long micros) {
    counts[step(Math.max(1, micros))]++;
    total++;
  }

  /** The time within which this part was answered, rounded up to a step; -1 if there was none. */
  long micros(double part) {
    if (total == 0) {
      return -1;
    }
    int step = 0;
    long passed = counts[0];
    while (passed < part * total) {
      step++;
      passed += counts[step];
    }
    return end(step);
  }

  void clear() {
    Arrays.fill(counts, 0);
    total = 0;
  }

  /** The first bits of the number after its highest one tell the step. */
  private static int step(long micros) {
    int doublings = Long.SIZE - 1 - Long.numberOfLeadingZeros(micros);
    long rest = doublings < BITS ? micros << (BITS - doublings) : micros >>> (doublings - BITS);
    return doublings * STEPS + (int) (rest & (STEPS - 1));
  }

  private static long end(int step) {
    int doublings = step / STEPS;
    long rest = STEPS + step % STEPS + 1L;
    return doublings < BITS ? rest >>> (BITS - doublings) : rest << (doublings - BITS);
  }
}
