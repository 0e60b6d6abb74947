package io.holdfast.service.metrics;

/**
 * The values that a peer measures after each turn. The names are those of the metrics without
 * prefix.
 */
public enum PeerGauge {
  TERM("term", "Current term"),
  IS_LEADER("leader", "1 while this peer is the leader and ready, otherwise 0"),
  COMMIT_INDEX("commit.index", "Log index known to be committed"),
  APPLIED_INDEX("applied.index", "Log index applied"),
  FEATURE_LEVEL("feature.level", "Feature level in force, as far as this peer has applied the log"),
  FEATURE_LEVEL_SUPPORTED(
      "feature.level.supported", "Highest feature level that this peer supports"),
  SESSIONS("sessions", "Sessions in the replicated state"),
  SESSIONS_WATCHED("sessions.watched", "Sessions whose TTL this peer tracks as leader"),
  LOCKS("locks", "Locks in the replicated state"),
  JOBS("jobs", "Locks with a record of periods"),
  JOBS_OVERDUE(
      "jobs.overdue", "Jobs for which a whole period has ended without a success (at most 20,000)"),
  HOLDS_CACHED("holds.cached", "Holds that their clients keep between uses"),
  STATE_BYTES("state.bytes", "Estimated heap use of the replicated state (errs high)"),
  WAITS_WATCHED("waits.watched", "Waits whose timeout this peer tracks as leader"),
  WAITERS("waiters", "Waits whose result this peer will push to a client"),
  WATCHES("watches", "Watches of this peer's clients"),
  CALLS("calls", "Requests in flight from this peer's clients"),
  CALLS_HELD("calls.held", "Requests waiting for a leader"),
  CALLS_FORWARDED("calls.forwarded", "Forwarded requests waiting for the leader's response"),
  STALLED_MILLIS("stalled.seconds", "Time credited to sessions because the event loop stalled"),
  TERMS_REFUSED(
      "terms.refused", "Messages from other peers refused because their term is implausibly high"),
  DEGRADED("degraded", "1 when this peer has stopped participating and must be restarted"),
  CONTENDED_HOLD_MILLIS(
      "contended.hold.seconds",
      "Age of the oldest hold that has waiters, except leaders and periods (a lower bound)"),
  JOBS_CAPACITY_PERCENT(
      "jobs.capacity.used.percent",
      "How much of their capacity the records of jobs use; new jobs are refused from 100"),
  LIMIT_USED_PERCENT("limit.used.percent", "Use of the fullest limit, without what can be evicted"),
  SHARE_USED_PERCENT("share.used.percent", "Use of the fullest share that a client has of a limit");

  private final String metricName;
  private final String description;

  PeerGauge(String metricName, String description) {
    this.metricName = metricName;
    this.description = description;
  }

  /** Lower case, words separated by dots. */
  public String metricName() {
    return metricName;
  }

  /** What one unit of the measured value is in the unit of the metric. */
  public double scale() {
    return this == STALLED_MILLIS || this == CONTENDED_HOLD_MILLIS ? 1e-3 : 1;
  }

  public String description() {
    return description;
  }
}
