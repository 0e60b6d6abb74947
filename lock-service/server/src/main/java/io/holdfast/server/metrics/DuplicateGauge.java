package io.holdfast.server.metrics;

import io.holdfast.raft.PeerId;
import io.holdfast.server.transport.TransportMetrics;
import io.holdfast.server.transport.TransportMetrics.Duplicate;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;

/** Names the addresses of two processes that have one identity, so that an alert can show them. */
final class DuplicateGauge {
  static final String NAME = ServerMetrics.PREFIX + "transport_duplicate";
  static final String MEANING =
      "1 while two processes have the other peer's identity; the addresses are empty otherwise";

  private DuplicateGauge() {}

  static GaugeSnapshot of(String peer, TransportMetrics transport) {
    GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(NAME).help(MEANING);
    for (PeerId other : transport.peers().keySet()) {
      Duplicate duplicate = transport.duplicates().get(other);
      Labels labels =
          Labels.of("peer", peer, "to", other.toString())
              .add("address", duplicate == null ? "" : duplicate.address())
              .add("other_address", duplicate == null ? "" : duplicate.otherAddress());
      gauge.dataPoint(
          GaugeDataPointSnapshot.builder().labels(labels).value(duplicate == null ? 0 : 1).build());
    }
    return gauge.build();
  }
}
