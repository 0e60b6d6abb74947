package io.holdfast.chaos.holdfast.containers;

import java.util.concurrent.locks.LockSupport;

/**
 * Runs inside a peer's container and checks that the wall clock has moved and that the JVM's timed
 * waits still take their time. Some libraries that move the clock make every timed wait return at
 * once, which would be another fault than the one we want. Prints the wall clock in milliseconds,
 * the milliseconds that a wait of 200 ms took, and those that it took by the monotonic clock.
 */
final class ClockCheck {
  private static final long WAIT_NANOS = 200_000_000;

  private ClockCheck() {}

  /**
   * Checks once.
   *
   * @param args none
   */
  public static void main(String[] args) {
    long wall = System.currentTimeMillis();
    long monotonic = System.nanoTime();
    LockSupport.parkNanos(WAIT_NANOS);
    System.out.println(
        System.currentTimeMillis()
            + " "
            + (System.currentTimeMillis() - wall)
            + " "
            + (System.nanoTime() - monotonic) / 1_000_000);
  }
}
