package io.holdfast.client;

import io.holdfast.api.Skip;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a request for a period. A job cannot produce one, so a skip is never confused with
 * the job's own failure. {@link #toString} is a sentence for a log.
 */
public final class PeriodResult {
  /** Whether the period was granted, and why not. */
  public enum Status {
    /** This caller got the period. */
    GRANTED,
    /** The lock stayed taken for the whole wait: for this period, for another or for none. */
    RUNNING,
    /** The period has succeeded, or has used up its attempts; the {@link #run} says which. */
    DONE,
    /** A later period was granted, so this one never will be. */
    SUPERSEDED
  }

  private final String lock;
  private final Status status;
  private final Instant period;
  private final @Nullable Lease lease;
  private final @Nullable JobRun run;

  PeriodResult(Lease lease) {
    this.lock = lease.lock();
    this.status = Status.GRANTED;
    this.period = lease.period().orElseThrow();
    this.lease = lease;
    this.run = null;
  }

  PeriodResult(String lock, Skip skip) {
    this.lock = lock;
    this.status =
        switch (skip.reason()) {
          case RUNNING -> Status.RUNNING;
          case DONE -> Status.DONE;
          case SUPERSEDED -> Status.SUPERSEDED;
        };
    this.period = Instant.ofEpochMilli(skip.periodMillis());
    this.lease = null;
    this.run = skip.run() == null ? null : JobRun.of(skip.run());
  }

  /** Which of the four answers it is. */
  public Status status() {
    return status;
  }

  /** Whether this caller got the period. After {@link PeriodLock#run}, whether the work ran. */
  public boolean granted() {
    return status == Status.GRANTED;
  }

  /** The beginning of the period that was asked for. */
  public Instant period() {
    return period;
  }

  /**
   * The lease of a granted period. After {@link PeriodLock#run} it is released.
   *
   * @throws IllegalStateException if the period was not granted
   */
  public Lease lease() {
    if (lease == null) {
      throw new IllegalStateException("there is no lease: " + this);
    }
    return lease;
  }

  /**
   * The run that is the reason for a skip. Empty after a grant, and if the lock is taken but the
   * service has not named its holder.
   */
  public Optional<JobRun> run() {
    return Optional.ofNullable(run);
  }

  @Override
  public String toString() {
    String what =
        switch (status) {
          case GRANTED -> "granted, attempt " + lease().attempt();
          case RUNNING -> "running elsewhere";
          case DONE -> "done";
          case SUPERSEDED -> "superseded";
        };
    return "period "
        + period
        + " of '"
        + lock
        + "' is "
        + what
        + (run == null ? "" : " (" + run + ")");
  }
}
