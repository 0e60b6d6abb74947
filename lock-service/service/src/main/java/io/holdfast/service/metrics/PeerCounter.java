package io.holdfast.service.metrics;

/** The counters of a peer since its start. The names are those of the metrics without prefix. */
public enum PeerCounter {
  REQUESTS("requests", "Requests received from clients"),
  REQUESTS_FAILED("requests.failed", "Requests answered with a definite error"),
  OUTCOMES_UNKNOWN("outcomes.unknown", "Requests answered with an unknown outcome"),
  FORWARDED("forwarded", "Requests forwarded to the leader"),
  FORWARDED_SERVED("forwarded.served", "Requests served as leader for another peer"),
  FORWARD_FRAMES_REFUSED("forward.frames.refused", "Frames from peers that could not be read"),
  PROPOSALS("proposals", "Commands proposed to the log"),
  READS_LINEARIZABLE("reads.linearizable", "Reads answered after a quorum confirmed the leader"),
  READS_STALE(
      "reads.stale", "Stale reads, served from the peer's local state at the client's request"),
  KEEP_ALIVES("keepalives", "Keep-alives acknowledged"),
  KEEP_ALIVES_REFUSED("keepalives.refused", "Keep-alives refused: the session ended or is ending"),
  GRANTS("grants", "Grants applied"),
  RELEASES("releases", "Releases applied"),
  HOLDS_LOST("holds.lost", "Holds that ended with their session"),
  LOST_HOLDS_UNRECORDED(
      "lost.holds.unrecorded",
      "Expired holds that the audit trail left out, because there were too many"),
  WAITS("waits", "Requests that joined a queue"),
  WAITS_ENDED("waits.ended", "Waits that ended without a grant"),
  SESSIONS_OPENED("sessions.opened", "Sessions opened"),
  SESSIONS_EXPIRED("sessions.expired", "Sessions ended by their TTL"),
  SESSIONS_CLOSED("sessions.closed", "Sessions closed by their clients"),
  FORCED_RELEASES("forced.releases", "Holds revoked by an administrator"),
  RECALLS("recalls", "Recalls of cached holds pushed to clients"),
  EVENTS_PUSHED("events.pushed", "Events pushed to clients"),
  WATCHES_RESET("watches.reset", "Watches that lost events because their client was too slow"),
  FORWARDED_FORBIDDEN("forwarded.forbidden", "Forwarded requests refused for lack of permission"),
  PERIODS_SUPERSEDED(
      "periods.superseded", "Acquires answered as leader that a later period had superseded"),
  PERIODS_AHEAD(
      "periods.ahead", "Acquires refused as leader because their period lay too far ahead"),
  LEADER_CHANGES("leader.changes", "Terms in which this peer has known a leader"),
  SNAPSHOTS_RESTORED("snapshots.restored", "Snapshots installed from another peer"),
  LIMIT_REFUSALS(
      "limit.refusals", "Requests of this peer's clients that a limit or a share refused");

  private final String metricName;
  private final String description;

  PeerCounter(String metricName, String description) {
    this.metricName = metricName;
    this.description = description;
  }

  /** Lower case, words separated by dots. */
  public String metricName() {
    return metricName;
  }

  public String description() {
    return description;
  }
}
