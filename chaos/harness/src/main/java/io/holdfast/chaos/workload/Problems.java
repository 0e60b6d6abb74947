package io.holdfast.chaos.workload;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Errors that a workload saw and that are no operations of the history. For any thread. */
public final class Problems {
  private static final int KEPT_MAX = 100;

  private final List<Problem> kept = new ArrayList<>();

  /** None yet. */
  public Problems() {}

  /**
   * One problem.
   *
   * @param workload the workload that saw it
   * @param sentence what is wrong, for people
   * @param peer the peer that it concerns, or null
   * @param lock the lock that could not be acquired, or null. Reports date such a problem at the
   *     end of that lock's last lease
   */
  public record Problem(
      String workload,
      long timeNanos,
      String sentence,
      @Nullable String peer,
      @Nullable String lock) {

    /** A problem of no particular peer. */
    public Problem(String workload, long timeNanos, String sentence) {
      this(workload, timeNanos, sentence, null, null);
    }
  }

  /** Adds one. Only the first hundred are kept. */
  public synchronized void add(Problem problem) {
    if (kept.size() < KEPT_MAX) {
      kept.add(problem);
    }
  }

  public synchronized List<Problem> all() {
    return List.copyOf(kept);
  }
}
