package io.holdfast.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.PeerId;
import io.holdfast.server.DocumentedPage;
import io.holdfast.server.gateway.GatewayMetricsFixture;
import io.holdfast.server.gateway.connection.GatewayMetrics;
import io.holdfast.server.storage.StorageHealth;
import io.holdfast.server.transport.TransportMetrics;
import io.holdfast.service.metrics.PeerMetrics;
import io.holdfast.service.metrics.TimeHistogram;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ServerMetricsTest {
  private static final PeerId OTHER = new PeerId(2);

  @Test
  void theMetricsPageIsCurrent() {
    DocumentedPage.assertCurrent("generated/metrics.md", MetricsPage.write());
  }

  @Test
  void whatIsServedIsWhatIsDocumentedAndNothingElse() {
    try (ServerMetrics metrics = full()) {
      Map<String, String> served =
          metrics
              .scrape()
              .lines()
              .filter(line -> line.startsWith("# TYPE "))
              .map(line -> line.split(" "))
              .collect(Collectors.toMap(words -> words[2], words -> words[3]));
      Map<String, String> documented =
          MeterCatalog.families().stream()
              .collect(Collectors.toMap(MeterCatalog.Family::name, MeterCatalog.Family::type));
      Set<String> ofTheProcess = Set.of("jvm", "process", "system");
      served.keySet().removeIf(name -> ofTheProcess.contains(name.substring(0, name.indexOf('_'))));
      documented.remove(SilentVoterGauge.NAME); // No voter is silent here.
      assertThat(served).isEqualTo(documented);
    }
  }

  @Test
  void aSilentVoterHasASeriesThatNamesIt() {
    assertThat(SilentVoterGauge.of("peer-1", List.of(OTHER)).getDataPoints())
        .singleElement()
        .satisfies(
            series -> {
              assertThat(series.getLabels().get("voter")).isEqualTo("peer-2");
              assertThat(series.getValue()).isEqualTo(1);
            });
  }

  @Test
  void everySampleNamesThePeerAndALinkTheOtherOne() {
    try (ServerMetrics metrics = full()) {
      List<String> samples =
          metrics.scrape().lines().filter(line -> !line.startsWith("#")).toList();
      assertThat(samples).allMatch(line -> line.contains("peer=\"peer-1\""));
      assertThat(samples)
          .contains("holdfast_transport_sent_frames_total{peer=\"peer-1\",to=\"peer-2\"} 11.0")
          .contains("holdfast_storage_commits_total{peer=\"peer-1\"} 5.0")
          .contains("holdfast_storage_commit_seconds_bucket{peer=\"peer-1\",le=\"0.001\"} 1")
          .contains("holdfast_storage_commit_seconds_bucket{peer=\"peer-1\",le=\"0.1\"} 2")
          .contains("holdfast_storage_commit_seconds_bucket{peer=\"peer-1\",le=\"+Inf\"} 3")
          .contains("holdfast_storage_commit_seconds_sum{peer=\"peer-1\"} 2.031")
          .anyMatch(
              line ->
                  line.matches("holdfast_build_info.*commit=\"c0ffee\".*version=\"1.2.3\".* 1"));
    }
  }

  @Test
  void countersGoOnAfterACollection() {
    try (ServerMetrics metrics = new ServerMetrics("peer-1", "1.2.3", "c0ffee")) {
      AtomicLong commits = new AtomicLong(5);
      metrics.bindStorage(commits::get, new TimeHistogram(1), Path.of("."));
      metrics.bindStorageHealth(new StorageHealth());
      WeakReference<Object> collected = new WeakReference<>(new Object());
      while (collected.get() != null) {
        System.gc();
      }
      commits.set(6);
      assertThat(metrics.scrape()).contains("holdfast_storage_commits_total{peer=\"peer-1\"} 6.0");
    }
  }

  @Test
  void theSeriesOfTheTransportFollowTheMembers() {
    try (ServerMetrics metrics = new ServerMetrics("peer-1", "1.2.3", "c0ffee")) {
      AtomicReference<PeerId> other = new AtomicReference<>(OTHER);
      metrics.bindTransport(() -> linkedTo(other.get()));
      assertThat(metrics.scrape()).contains("to=\"peer-2\"} 11.0");
      other.set(new PeerId(4));
      assertThat(metrics.scrape()).contains("to=\"peer-4\"} 11.0").doesNotContain("peer-2");
    }
  }

  @Test
  void aDuplicateIsNamedWithBothAddresses() {
    try (ServerMetrics metrics = new ServerMetrics("peer-1", "1.2.3", "c0ffee")) {
      Map<PeerId, TransportMetrics.Duplicate> found =
          Map.of(OTHER, new TransportMetrics.Duplicate("a:1", "b", true));
      metrics.bindTransport(
          () ->
              new TransportMetrics(linkedTo(OTHER).peers(), Map.of(), 0, 0, 0, 0, 0, 0, 0, found));
      assertThat(metrics.scrape())
          .contains(
              "duplicate{address=\"a:1\",other_address=\"b\",peer=\"peer-1\",to=\"peer-2\"} 1");
    }
  }

  private static TransportMetrics linkedTo(PeerId other) {
    TransportMetrics.Peer link =
        new TransportMetrics.Peer(
            new TransportMetrics.Sent(11, 12, 13),
            new TransportMetrics.Dropped(1, 2, 3, 4),
            new TransportMetrics.Received(21, 22),
            new TransportMetrics.Connections(1, 0, 0),
            9,
            -1);
    return new TransportMetrics(Map.of(other, link), Map.of(), 0, 0, 0, 0, 0, 0, 0, Map.of());
  }

  private static ServerMetrics full() {
    ServerMetrics metrics = new ServerMetrics("peer-1", "1.2.3", "c0ffee");
    metrics.bindPeer(new PeerMetrics(), () -> true);
    GatewayMetrics gateway = GatewayMetricsFixture.fresh();
    metrics.bindGateway(gateway);
    metrics.bindTransport(() -> linkedTo(OTHER));
    TimeHistogram commits = new TimeHistogram(0.001, 0.1);
    commits.record(1_000_000);
    commits.record(30_000_000);
    commits.record(2_000_000_000);
    metrics.bindStorage(() -> 5, commits, Path.of("."));
    metrics.bindStorageHealth(new StorageHealth());
    metrics.bindSecrets(Map.of("tls", () -> true));
    metrics.bindLog();
    return metrics;
  }
}
