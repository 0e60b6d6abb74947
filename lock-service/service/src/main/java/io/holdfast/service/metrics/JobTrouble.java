package io.holdfast.service.metrics;

import io.holdfast.api.JobState;
import java.util.List;

/**
 * The jobs that have one kind of trouble. Those of {@link JobState#MISSED} include the ones that
 * are listed under another state, so that the alert for a missed period is not interrupted.
 *
 * @param names the first {@link #NAMES_MAX} of the {@code count} jobs, in order
 */
public record JobTrouble(JobState state, int count, List<String> names) {
  /** Bounds the number of time series and of alerts. */
  public static final int NAMES_MAX = 50;

  /** Copies the list. */
  public JobTrouble {
    names = List.copyOf(names);
  }
}
