package io.holdfast.chaos.history;

import io.holdfast.checker.history.History;
import java.util.List;

/**
 * A time of the run at which the harness's machine was suspended.
 *
 * @param stoppedClock whether the run's clock stood still meanwhile
 */
public record Suspension(long fromMillis, long toMillis, boolean stoppedClock) {
  private static final String CLOCK_STOPPED = "machine-suspended";
  private static final String CLOCK_RAN = "machine-paused";

  /** Records one that has just ended. */
  public static void mark(Recorder recorder, long fromMillis, boolean stoppedClock) {
    recorder.mark("harness", stoppedClock ? CLOCK_STOPPED : CLOCK_RAN, fromMillis);
  }

  /** Those that a history has recorded. */
  public static List<Suspension> in(History history) {
    return history.marks().stream()
        .filter(it -> it.function().equals(CLOCK_STOPPED) || it.function().equals(CLOCK_RAN))
        .map(
            it ->
                new Suspension(
                    Long.parseLong(it.detail()),
                    it.timeNanos() / 1_000_000,
                    it.function().equals(CLOCK_STOPPED)))
        .toList();
  }

  /** Whether any of it lies between these times. */
  public boolean overlaps(long firstMillis, long lastMillis) {
    return fromMillis <= lastMillis && firstMillis <= toMillis;
  }
}
