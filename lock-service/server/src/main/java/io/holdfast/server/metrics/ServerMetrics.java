package io.holdfast.server.metrics;

import io.holdfast.raft.PeerId;
import io.holdfast.server.gateway.connection.GatewayCounter;
import io.holdfast.server.gateway.connection.GatewayMetrics;
import io.holdfast.server.log.LogLosses;
import io.holdfast.server.storage.StorageHealth;
import io.holdfast.server.transport.TransportMetrics;
import io.holdfast.service.metrics.PeerCounter;
import io.holdfast.service.metrics.PeerGauge;
import io.holdfast.service.metrics.PeerMetrics;
import io.holdfast.service.metrics.PeerTimer;
import io.holdfast.service.metrics.TimeHistogram;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.search.Search;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.Unit;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * The registry of a peer's metrics. The parts of the peer count, each on its own thread; the
 * registry reads them when /metrics is asked for.
 */
public final class ServerMetrics implements AutoCloseable {
  /** Every name begins with this. */
  static final String PREFIX = "holdfast_";

  static final String READY = "1 while this peer is ready, as reported by /health/ready";
  static final String COMMIT_TIMES = "Time from the first write of a batch until it is durable";
  static final String DISK_FREE = "Free space available to this peer on the disk of data.dir";
  static final String DISK_SIZE = "Size of the disk of data.dir";
  static final String DAMAGED = "1 while this peer has stored data that it knows to be damaged";
  static final String HEALINGS = "Damaged stores that were set aside and replaced by an empty one";
  static final String REPAIRS = "Times that damaged files were replaced from memory";
  static final String SCRUBS = "Completed rereads of the stored files";
  static final String CONNECTIONS_USED =
      "Use of the connection limit, or of the fullest share of it if that is higher";
  static final String CLIENT_CERTIFICATE =
      "Unix time at which a certificate or CA of the client port expires; 0 without TLS";
  static final String PEER_CERTIFICATE =
      "Unix time at which a certificate or CA of the peer port expires; 0 without TLS";
  static final String SECRETS =
      "1 while a file of these keys is refused, or the certificate in use fails its check";
  static final String LINES_DROPPED = "Lines that the main log could not queue or write";
  static final String AUDIT_FAILURES =
      "Failures to open the audit file, or to queue or write an audit record";
  static final String AUDIT_FILE = "1 while the audit file cannot be opened or written";
  static final String BUILD_INFO =
      "Always 1; the labels give the Holdfast and Java versions and the commit of the build";

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics garbageCollection = new JvmGcMetrics();
  private final String peer;
  private Runnable beforeScrape = () -> {};
  private Set<PeerId> linked = Set.of();
  private Predicate<String> scraperMayRead = lock -> false;

  /** Keeps the sources of the counters: the registry itself refers to them only weakly. */
  private final List<Object> sources = new ArrayList<>();

  /**
   * A registry with the metrics of the process.
   *
   * @param peer label of everything in it
   * @param version of this program
   * @param commit of its sources
   */
  public ServerMetrics(String peer, String version, String commit) {
    this.peer = peer;
    registry.config().commonTags("peer", peer);
    garbageCollection.bindTo(registry);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ClassLoaderMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    Gauge.builder("holdfast.build.info", () -> 1)
        .tags("version", version, "commit", commit, "java", Runtime.version().toString())
        .description(BUILD_INFO)
        .register(registry);
  }

  /**
   * Adds what the request handling counts.
   *
   * @param ready whether the peer serves now
   */
  public void bindPeer(PeerMetrics metrics, BooleanSupplier ready) {
    measure("peer.ready", READY, () -> ready.getAsBoolean() ? 1 : 0);
    for (PeerCounter counter : PeerCounter.values()) {
      count("peer." + counter.metricName(), counter.description(), () -> metrics.count(counter));
    }
    for (PeerGauge gauge : PeerGauge.values()) {
      measure(
          "peer." + gauge.metricName(),
          gauge.description(),
          () -> metrics.gauge(gauge) * gauge.scale());
    }
    for (PeerTimer timer : PeerTimer.values()) {
      time("peer." + timer.metricName(), timer.description(), metrics.times(timer));
    }
    registry
        .getPrometheusRegistry()
        .register(() -> JobTroubleGauge.of(peer, metrics.jobTrouble(), scraperMayRead));
    registry
        .getPrometheusRegistry()
        .register(() -> SilentVoterGauge.of(peer, metrics.silentVoters()));
  }

  /** Adds what the client port counts. */
  public void bindGateway(GatewayMetrics metrics) {
    for (GatewayCounter counter : GatewayCounter.values()) {
      count("gateway." + counter.metricName(), counter.description(), () -> metrics.count(counter));
    }
    measure("gateway.connections", "Client connections open now", metrics::connections);
    measure(
        "gateway.connections.used.percent",
        CONNECTIONS_USED,
        () -> metrics.connectionsInUse().orFuller(metrics.largestShareOfConnections()).percent());
    measure(
        "gateway.connections.waiting",
        "New connections that wait for admission",
        metrics::connectionsWaiting);
    measure(
        "gateway.requests.in.flight",
        "Requests accepted and not yet answered",
        metrics::requestsInFlight);
    measure(
        "gateway.certificate.expiry.seconds",
        CLIENT_CERTIFICATE,
        metrics::certificateExpirySeconds);
  }

  /** Adds what the transport counts, for the peers that it talks to when it is asked. */
  public void bindTransport(Supplier<TransportMetrics> metrics) {
    beforeScrape = () -> followLinks(metrics);
    registry.getPrometheusRegistry().register(() -> DuplicateGauge.of(peer, metrics.get()));
    measure(
        "transport.certificate.expiry.seconds",
        PEER_CERTIFICATE,
        () -> metrics.get().certificateExpirySeconds());
    for (TransportMeter meter : TransportMeter.values()) {
      if (!meter.isPerPeer()) {
        register(meter, Tags.empty(), metrics, meter::of);
      }
    }
  }

  private void followLinks(Supplier<TransportMetrics> metrics) {
    Set<PeerId> others = metrics.get().peers().keySet();
    if (others.equals(linked)) {
      return;
    }
    linked = others;
    Search.in(registry).tagKeys("to").meters().forEach(registry::remove);
    for (TransportMeter meter : TransportMeter.values()) {
      if (meter.isPerPeer()) {
        for (PeerId other : others) {
          register(
              meter,
              Tags.of("to", other.toString()),
              metrics,
              snapshot -> ofLink(meter, snapshot, other));
        }
      }
    }
  }

  /** Adds what the storage counts. */
  public void bindStorage(LongSupplier commits, TimeHistogram times, Path directory) {
    count("storage.commits", "Batches made durable, one synchronous write each", commits);
    time("storage.commit", COMMIT_TIMES, times);
    File disk = directory.toFile();
    measure("storage.disk.free.bytes", DISK_FREE, disk::getUsableSpace);
    measure("storage.disk.size.bytes", DISK_SIZE, disk::getTotalSpace);
  }

  /** Adds the damage that the storage has found and repaired. */
  public void bindStorageHealth(StorageHealth health) {
    measure("storage.damaged", DAMAGED, () -> health.isDamaged() ? 1 : 0);
    count("storage.healings", HEALINGS, health::healings);
    count("storage.repairs", REPAIRS, health::repairs);
    count("storage.scrubs", SCRUBS, health::scrubs);
  }

  /** Adds whether the files of each group of keys have a problem. */
  public void bindSecrets(Map<String, BooleanSupplier> failing) {
    failing.forEach(
        (keys, isFailing) ->
            Gauge.builder("holdfast.secrets.failing", () -> isFailing.getAsBoolean() ? 1 : 0)
                .tag("keys", keys)
                .description(SECRETS)
                .register(registry));
  }

  /** Adds what the log of this process could not deliver. */
  public void bindLog() {
    count("log.lines.dropped", LINES_DROPPED, LogLosses::droppedLines);
    count("audit.failures", AUDIT_FAILURES, LogLosses::auditFailures);
    measure("audit.file.failing", AUDIT_FILE, () -> LogLosses.isAuditFileFailing() ? 1 : 0);
  }

  /** The text of /metrics, without names of locks. One thread at a time. */
  public String scrape() {
    return scrape(lock -> false);
  }

  /** The text of /metrics for a scraper that may read these locks. One thread at a time. */
  public String scrape(Predicate<String> mayRead) {
    scraperMayRead = mayRead;
    beforeScrape.run();
    return registry.scrape();
  }

  @Override
  public void close() {
    garbageCollection.close();
    registry.close();
  }

  private static double ofLink(TransportMeter meter, TransportMetrics snapshot, PeerId other) {
    Map<PeerId, TransportMetrics.Peer> peers = snapshot.peers();
    TransportMetrics.Peer link = peers.get(other);
    return link == null ? 0 : meter.of(link);
  }

  private void register(
      TransportMeter meter,
      Tags tags,
      Supplier<TransportMetrics> metrics,
      ToDoubleFunction<TransportMetrics> read) {
    String name = "holdfast.transport." + meter.metricName().replace('_', '.');
    if (meter.isGauge()) {
      Gauge.builder(name, metrics, supplier -> read.applyAsDouble(supplier.get()))
          .tags(tags)
          .description(meter.description())
          .strongReference(true)
          .register(registry);
    } else {
      FunctionCounter.builder(name, metrics, supplier -> read.applyAsDouble(supplier.get()))
          .tags(tags)
          .description(meter.description())
          .register(registry);
    }
  }

  private void count(String name, String description, LongSupplier value) {
    sources.add(value);
    FunctionCounter.builder("holdfast." + name, value, LongSupplier::getAsLong)
        .description(description)
        .register(registry);
  }

  /** The library's own histograms record under a lock; ours are recorded by one thread each. */
  private void time(String name, String description, TimeHistogram times) {
    MetricMetadata family =
        new MetricMetadata(PREFIX + name.replace('.', '_') + "_seconds", description, Unit.SECONDS);
    Labels labels = Labels.of("peer", peer);
    double[] bounds = Arrays.copyOf(times.boundsSeconds(), times.boundsSeconds().length + 1);
    bounds[bounds.length - 1] = Double.POSITIVE_INFINITY;
    registry
        .getPrometheusRegistry()
        .register(
            () ->
                new HistogramSnapshot(
                    family,
                    List.of(
                        new HistogramDataPointSnapshot(
                            ClassicHistogramBuckets.of(bounds, times.counts()),
                            times.sumSeconds(),
                            labels,
                            Exemplars.EMPTY,
                            0))));
  }

  private void measure(String name, String description, DoubleSupplier value) {
    Gauge.builder("holdfast." + name, value, DoubleSupplier::getAsDouble)
        .description(description)
        .strongReference(true)
        .register(registry);
  }
}
