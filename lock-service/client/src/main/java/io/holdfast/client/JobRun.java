package io.holdfast.client;

import io.holdfast.api.Run;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * One attempt to run a job. Its start and end are by the leader's clock.
 *
 * @param period when its period begins; empty for a holder that named none, such as a run by hand
 * @param zone of the calendar that named the period; empty if there was none
 * @param attempt its number within the period, from 1; 0 without a period
 * @param token its fencing token; 0 without the permission to read the lock
 * @param client how its client describes itself, by default with process and host; empty without
 *     that permission, like the owner
 * @param endedAt empty while it runs
 */
public record JobRun(
    Optional<Instant> period,
    String zone,
    int attempt,
    long token,
    String client,
    String owner,
    Optional<Instant> startedAt,
    Optional<Instant> endedAt,
    Outcome outcome) {
  /** What became of an attempt. */
  public enum Outcome {
    /** Its holder still has the lock. */
    RUNNING,
    /** Its holder recorded a success. */
    SUCCEEDED,
    /** Its holder released the lock without a success. */
    FAILED,
    /** Its holder did none of the work, so it does not count as an attempt. */
    GIVEN_BACK,
    /** Its hold ended without a release: with its session, by its longest time, or by force. */
    LOST
  }

  static JobRun of(Run run) {
    return new JobRun(
        instant(run.periodMillis()),
        run.zone(),
        run.attempt(),
        run.token(),
        run.client(),
        run.owner(),
        instant(run.startedMillis()),
        instant(run.endedMillis()),
        switch (run.outcome()) {
          case RUNNING -> Outcome.RUNNING;
          case SUCCEEDED -> Outcome.SUCCEEDED;
          case FAILED -> Outcome.FAILED;
          case GIVEN_BACK -> Outcome.GIVEN_BACK;
          case LOST -> Outcome.LOST;
        });
  }

  static Optional<Instant> instant(long millis) {
    return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }

  /** Who, when and with what outcome, for people. */
  @Override
  public String toString() {
    String who = client.isEmpty() ? owner : client;
    return period
            .map(it -> "attempt " + attempt + " of period " + it)
            .orElse("a run without a period")
        + (who.isEmpty() ? "" : " by " + who)
        + ": "
        + outcome.name().toLowerCase(Locale.ROOT).replace('_', ' ')
        + endedAt.map(it -> " at " + it).or(() -> startedAt.map(it -> " since " + it)).orElse("");
  }
}
