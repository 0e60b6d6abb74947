package io.holdfast.server.metrics;

import io.holdfast.raft.PeerId;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;

/**
 * Shows a peer that is missing even if Prometheus no longer has a target for it. Each voter has a
 * series of its own, because a count could stay above zero through all the restarts of a rollout.
 */
final class SilentVoterGauge {
  static final String NAME = ServerMetrics.PREFIX + "peer_voter_silent";
  static final String MEANING =
      "1 for each voter that this peer, as leader, has not heard from for 15 s; otherwise absent";

  private SilentVoterGauge() {}

  static GaugeSnapshot of(String peer, List<PeerId> voters) {
    GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(NAME).help(MEANING);
    for (PeerId voter : voters) {
      Labels labels = Labels.of("peer", peer, "voter", voter.toString());
      gauge.dataPoint(GaugeDataPointSnapshot.builder().labels(labels).value(1).build());
    }
    return gauge.build();
  }
}
