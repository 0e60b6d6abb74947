package io.holdfast.server.metrics;

import io.holdfast.server.gateway.connection.GatewayCounter;
import io.holdfast.service.metrics.PeerCounter;
import io.holdfast.service.metrics.PeerGauge;
import io.holdfast.service.metrics.PeerTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The families of metrics with their meaning: what /metrics serves, and what
 * docs/generated/metrics.md lists.
 */
final class MeterCatalog {
  /**
   * One family.
   *
   * @param name as Prometheus has it
   * @param type counter, gauge or histogram
   * @param labels names of its labels beside {@code peer}, separated by commas; may be empty
   */
  record Family(String name, String type, String labels, String meaning) {}

  private MeterCatalog() {}

  static List<Family> families() {
    List<Family> families = new ArrayList<>();
    for (PeerCounter counter : PeerCounter.values()) {
      families.add(counter("peer", counter.metricName(), counter.description()));
    }
    for (PeerGauge gauge : PeerGauge.values()) {
      families.add(gauge("peer", gauge.metricName(), gauge.description()));
    }
    families.add(new Family(JobTroubleGauge.NAME, "gauge", "state, lock", JobTroubleGauge.MEANING));
    families.add(new Family(SilentVoterGauge.NAME, "gauge", "voter", SilentVoterGauge.MEANING));
    families.add(gauge("peer", "ready", ServerMetrics.READY));
    for (PeerTimer timer : PeerTimer.values()) {
      families.add(histogram("peer", timer.metricName(), timer.description()));
    }
    for (GatewayCounter counter : GatewayCounter.values()) {
      families.add(counter("gateway", counter.metricName(), counter.description()));
    }
    families.add(gauge("gateway", "connections", "Client connections open now"));
    families.add(gauge("gateway", "connections.used.percent", ServerMetrics.CONNECTIONS_USED));
    families.add(
        gauge("gateway", "connections.waiting", "New connections that wait for admission"));
    families.add(gauge("gateway", "requests.in.flight", "Requests accepted and not yet answered"));
    families.add(gauge("gateway", "certificate.expiry.seconds", ServerMetrics.CLIENT_CERTIFICATE));
    families.add(gauge("transport", "certificate.expiry.seconds", ServerMetrics.PEER_CERTIFICATE));
    families.add(
        new Family(
            DuplicateGauge.NAME, "gauge", "to, address, other_address", DuplicateGauge.MEANING));
    for (TransportMeter meter : TransportMeter.values()) {
      families.add(
          new Family(
              ServerMetrics.PREFIX
                  + "transport_"
                  + meter.metricName()
                  + (meter.isGauge() ? "" : "_total"),
              meter.isGauge() ? "gauge" : "counter",
              meter.isPerPeer() ? "to" : "",
              meter.description()));
    }
    families.add(counter("storage", "commits", "Batches made durable, one synchronous write each"));
    families.add(histogram("storage", "commit", ServerMetrics.COMMIT_TIMES));
    families.add(gauge("storage", "disk.free.bytes", ServerMetrics.DISK_FREE));
    families.add(gauge("storage", "disk.size.bytes", ServerMetrics.DISK_SIZE));
    families.add(gauge("storage", "damaged", ServerMetrics.DAMAGED));
    families.add(counter("storage", "healings", ServerMetrics.HEALINGS));
    families.add(counter("storage", "repairs", ServerMetrics.REPAIRS));
    families.add(counter("storage", "scrubs", ServerMetrics.SCRUBS));
    families.add(
        new Family(prometheus("secrets", "failing"), "gauge", "keys", ServerMetrics.SECRETS));
    families.add(counter("log", "lines.dropped", ServerMetrics.LINES_DROPPED));
    families.add(counter("audit", "failures", ServerMetrics.AUDIT_FAILURES));
    families.add(gauge("audit", "file.failing", ServerMetrics.AUDIT_FILE));
    families.add(
        new Family(
            ServerMetrics.PREFIX + "build_info",
            "gauge",
            "version, commit, java",
            ServerMetrics.BUILD_INFO));
    return families;
  }

  private static Family histogram(String part, String name, String meaning) {
    return new Family(prometheus(part, name) + "_seconds", "histogram", "", meaning);
  }

  private static Family counter(String part, String name, String meaning) {
    return new Family(prometheus(part, name) + "_total", "counter", "", meaning);
  }

  private static Family gauge(String part, String name, String meaning) {
    return new Family(prometheus(part, name), "gauge", "", meaning);
  }

  private static String prometheus(String part, String name) {
    return (ServerMetrics.PREFIX + part + "_" + name.replace('.', '_')).toLowerCase(Locale.ROOT);
  }
}
