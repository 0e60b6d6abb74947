package io.holdfast.server.metrics;

/** Writes docs/generated/metrics.md from the catalog. */
final class MetricsPage {
  private static final String HEAD =
      """
      # Metrics

      This page lists every metric of a peer. It is generated from the server's catalog.

      A peer serves its metrics at `/metrics` on the client port, in the Prometheus text format,
      unless `metrics.enabled` is false. With `auth.enabled` any principal may read them. Every metric
      has the label `peer`. There are also the usual metrics of a Java process, whose names begin with
      `jvm_`, `process_` and `system_`.

      [Monitoring](../monitoring.md) has the alerts and the dashboard that use them.

      Counters leave out the log that a peer replays or fetches at its start. After that every peer
      applies every grant and release, so count these on the leader alone:

      ```
      sum(rate(holdfast_peer_grants_total[5m]) * on (instance) holdfast_peer_leader)
      ```

      | metric | type | labels | meaning |
      |---|---|---|---|
      """;

  private MetricsPage() {}

  /** The whole page. */
  static String write() {
    StringBuilder page = new StringBuilder(HEAD);
    for (MeterCatalog.Family family : MeterCatalog.families()) {
      page.append("| `").append(family.name()).append("` | ").append(family.type());
      page.append(" | ").append(family.labels()).append(" | ").append(family.meaning());
      page.append(" |\n");
    }
    return page.toString();
  }
}
