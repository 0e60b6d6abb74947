package io.holdfast.service.metrics;

import java.util.List;

/**
 * The durations that a peer measures. The names are those of the metrics without prefix and unit.
 */
public enum PeerTimer {
  REQUEST(
      "request",
      "Time from a client's request to its response; for a request that waits"
          + " for a lock, to the response with its queue position",
      0.001,
      0.0025,
      0.005,
      0.01,
      0.025,
      0.05,
      0.1,
      0.25,
      0.5,
      1.0,
      2.5,
      5.0,
      15.0),
  LOCK_WAIT(
      "lock.wait",
      "Time from joining a lock's queue to the grant; measured by the leader",
      0.01,
      0.1,
      1.0,
      10.0,
      60.0,
      600.0,
      3600.0),
  LOCK_HOLD(
      "lock.hold",
      "Time from a grant to its release, up to 0.1 s too short; measured by the leader",
      0.1,
      1.0,
      10.0,
      60.0,
      600.0,
      3600.0,
      36000.0),
  COMMIT(
      "commit",
      "Time from proposing a client's change until it is applied; measured by the leader",
      0.001,
      0.0025,
      0.005,
      0.01,
      0.025,
      0.05,
      0.1,
      0.25,
      0.5,
      1.0,
      5.0);

  private final String metricName;
  private final String description;

  @SuppressWarnings("ImmutableEnumChecker") // List.of gives a list that cannot be changed.
  private final List<Double> boundsSeconds;

  PeerTimer(String metricName, String description, Double... boundsSeconds) {
    this.metricName = metricName;
    this.description = description;
    this.boundsSeconds = List.of(boundsSeconds);
  }

  /** Lower case, words separated by dots. */
  public String metricName() {
    return metricName;
  }

  public String description() {
    return description;
  }

  TimeHistogram histogram() {
    return new TimeHistogram(boundsSeconds.stream().mapToDouble(Double::doubleValue).toArray());
  }
}
