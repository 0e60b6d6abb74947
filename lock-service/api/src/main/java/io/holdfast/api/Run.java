package io.holdfast.api;

/**
 * One attempt to run a job. Instants are milliseconds since the epoch; its start and end come from
 * the leader's clock, and decide nothing.
 *
 * @param periodMillis when its period begins; 0 for a holder that named no period
 * @param zone of the calendar that named the period; empty if there was none
 * @param attempt its number within the period, from 1; 0 without a period
 * @param token its fencing token; 0 if the reader may not know
 * @param client how its client describes itself, shortened; empty if the reader may not know, like
 *     the owner
 * @param startedMillis when it was granted; 0 if that is unknown
 * @param endedMillis when it ended; 0 while it runs, or if that is unknown
 */
public record Run(
    long periodMillis,
    String zone,
    int attempt,
    long token,
    String client,
    String owner,
    long startedMillis,
    long endedMillis,
    RunOutcome outcome) {
  /** The same run after its end. */
  public Run ended(RunOutcome how, long millis) {
    return new Run(periodMillis, zone, attempt, token, client, owner, startedMillis, millis, how);
  }

  /** The same run without what tells its holder. */
  public Run anonymous() {
    return new Run(periodMillis, zone, attempt, 0, "", "", startedMillis, endedMillis, outcome);
  }
}
