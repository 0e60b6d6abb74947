package io.holdfast.server;

import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.BootstrapMode;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigKeys;
import io.holdfast.server.gateway.Gateway;
import io.holdfast.server.gateway.access.AuditLog;
import io.holdfast.server.gateway.access.Gatekeeper;
import io.holdfast.server.gateway.access.GatewayException;
import io.holdfast.server.gateway.access.GatewaySettings;
import io.holdfast.server.gateway.http.MetricsText;
import io.holdfast.server.log.Logging;
import io.holdfast.server.metrics.ServerMetrics;
import io.holdfast.server.peer.Cleanup;
import io.holdfast.server.peer.Peer;
import io.holdfast.server.security.CurrentPrincipals;
import io.holdfast.server.security.PrincipalsException;
import io.holdfast.server.transport.LinkFilter;
import io.holdfast.service.admission.PeerState;
import io.holdfast.service.settings.Traces;
import java.security.SecureRandom;
import java.time.zone.ZoneRulesProvider;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One running peer and its client port. All methods may be called by any thread.
 *
 * <p>A stop closes the peer first: it answers what it had accepted and sends its clients elsewhere,
 * and the gateway still has to deliver that.
 */
public final class HoldfastServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.server");

  private final Peer peer;
  private final Gateway gateway;
  private final MetricsPage metrics;
  private final CompletableFuture<String> failure;
  private final Secrets secrets;
  private final Upkeep upkeep;
  private final Optional<PeerSpans> spans;

  private HoldfastServer(
      Peer peer,
      Gateway gateway,
      MetricsPage metrics,
      CompletableFuture<String> failure,
      Secrets secrets,
      Upkeep upkeep,
      Optional<PeerSpans> spans) {
    this.peer = peer;
    this.gateway = gateway;
    this.metrics = metrics;
    this.failure = failure;
    this.secrets = secrets;
    this.upkeep = upkeep;
    this.spans = spans;
  }

  /**
   * Recovers the stored state, joins the other peers and opens the client port. Blocks until it is
   * open. There may be no leader yet: an empty peer waits for {@code holdfast init}, unless {@code
   * cluster.auto-init} is set.
   *
   * @throws io.holdfast.raft.spi.StorageException if the data directory is damaged, foreign or in
   *     use; nothing in it was changed
   * @throws GatewayException if the client port cannot be opened
   * @throws PrincipalsException if the file of principals cannot be used
   */
  public static HoldfastServer start(Config config) throws GatewayException, PrincipalsException {
    return start(config, LinkFilter.NONE);
  }

  /**
   * As {@link #start(Config)}, for tests that cut the peer's network.
   *
   * @param filter decides which messages between peers are lost
   */
  public static HoldfastServer start(Config config, LinkFilter filter)
      throws GatewayException, PrincipalsException {
    return start(config, filter, true, BootstrapMode.ON_REQUEST);
  }

  /**
   * As {@link #start(Config)}, for a caller that knows whether the cluster is new: without {@code
   * cluster.join}, empty peers bootstrap it by themselves, with tokens from the clock.
   */
  public static HoldfastServer startBootstrapping(Config config)
      throws GatewayException, PrincipalsException {
    return start(config, LinkFilter.NONE, true, BootstrapMode.FROM_SNAPSHOT);
  }

  /**
   * As {@link #start(Config)}, in a JVM that belongs to an application: the peer leaves its heap
   * and its logging alone.
   */
  public static HoldfastServer startEmbedded(Config config)
      throws GatewayException, PrincipalsException {
    return start(config, LinkFilter.NONE, false, BootstrapMode.ON_REQUEST);
  }

  /**
   * As {@link #startEmbedded}, for a single node on free ports. It bootstraps by itself, because no
   * operator knows its address.
   */
  public static HoldfastServer startEmbeddedSingleNode(Config config)
      throws GatewayException, PrincipalsException {
    return start(config, LinkFilter.NONE, false, BootstrapMode.FROM_SNAPSHOT);
  }

  private static HoldfastServer start(
      Config config, LinkFilter filter, boolean ownsProcess, BootstrapMode bootstrap)
      throws GatewayException, PrincipalsException {
    LOG.info("holdfast {} on Java {}, {}", Version.current(), Runtime.version(), Version.details());
    LOG.info("time zone rules: version {}", ZoneRulesProvider.getVersions("UTC").lastKey());
    config.warnings().forEach(LOG::warn);
    OpenDoors.in(config).forEach(LOG::warn);
    Lz4Files.loadAndDelete();
    SupersededStore.refuse(config);
    Optional<CurrentPrincipals> principals =
        config.get(ConfigKeys.AUTH_ENABLED)
            ? Optional.of(
                new CurrentPrincipals(config.find(ConfigKeys.AUTH_PRINCIPALS_FILE).orElseThrow()))
            : Optional.empty();
    Gatekeeper gatekeeper = new Gatekeeper(principals);
    CompletableFuture<String> failure = new CompletableFuture<>();
    Optional<PeerSpans> spans =
        config
            .find(ConfigKeys.TRACES_ENDPOINT)
            .map(endpoint -> PeerSpans.to(endpoint, "peer-" + config.get(ConfigKeys.PEER_ID)));
    if (ownsProcess) {
      config.find(ConfigKeys.TRACES_ENDPOINT).ifPresent(PeerSpans::takeOverExporterLog);
    }
    Peer peer;
    try {
      peer =
          Peer.start(
              new PeerConfiguration(config)
                  .settings(
                      new SecureRandom().nextLong(),
                      filter,
                      gatekeeper,
                      spans.<Traces>map(Function.identity()).orElse(Traces.NONE),
                      bootstrap),
              Gateway::visit,
              broken -> failure.complete("the event loop failed: " + broken));
    } catch (RuntimeException e) {
      spans.ifPresent(PeerSpans::close);
      throw e;
    }
    peer.identify(Version.build());
    if (config.get(ConfigKeys.DATA_HEAL)) {
      var unused =
          peer.storageHealth()
              .failedByDamage()
              .thenAccept(damage -> failure.complete(damage + "; a restart heals this peer"));
    }
    var unusedStage = peer.storageHealth().restartDue().thenAccept(failure::complete);
    CompletableFuture<Gateway> opened = new CompletableFuture<>();
    CompletableFuture<Secrets> watched = new CompletableFuture<>();
    MetricsPage metrics =
        new MetricsPage(() -> metrics(config, peer, opened.join(), watched.join()));
    try {
      Optional<MetricsText> page =
          config.get(ConfigKeys.METRICS_ENABLED) ? Optional.of(metrics::text) : Optional.empty();
      Gateway gateway =
          Gateway.open(GatewaySettings.from(config, gatekeeper, ownsProcess), peer, page);
      opened.complete(gateway);
      Runnable reopenAudit = ownsProcess ? () -> Logging.reopenAudit(AuditLog.LOGGER) : () -> {};
      Secrets secrets = new Secrets(config, principals, gateway, peer, reopenAudit);
      watched.complete(secrets);
      Upkeep upkeep =
          new Upkeep(
              secrets, new Shortages(config, ownsProcess), peer, gateway.metrics(), ownsProcess);
      return new HoldfastServer(peer, gateway, metrics, failure, secrets, upkeep, spans);
    } catch (GatewayException | RuntimeException | Error e) {
      opened.completeExceptionally(e);
      watched.completeExceptionally(e);
      Cleanup.run(peer::close, metrics::close, () -> spans.ifPresent(PeerSpans::close));
      throw e;
    }
  }

  private static ServerMetrics metrics(Config config, Peer peer, Gateway gateway, Secrets secrets) {
    PeerId self = new PeerId(config.get(ConfigKeys.PEER_ID));
    ServerMetrics metrics = new ServerMetrics(self.toString(), Version.current(), Version.commit());
    metrics.bindPeer(peer.metrics(), () -> peer.state().ready());
    metrics.bindGateway(gateway.metrics());
    metrics.bindTransport(peer::transportMetrics);
    metrics.bindStorage(
        peer::storageCommits, peer.storageCommitTimes(), config.get(ConfigKeys.DATA_DIR));
    metrics.bindStorageHealth(peer.storageHealth());
    metrics.bindSecrets(secrets.failing());
    metrics.bindLog();
    return metrics;
  }

  /**
   * Reads principals, certificates and authorities again, and opens the audit file anew. If a file
   * cannot be used, the log says why and its old content stays in force. Blocks for a moment.
   */
  public void reload() {
    secrets.reload();
  }

  /**
   * For tests of clients: refuses new sessions, acquires, values and watches as in a shortage of
   * disk or memory, until this is called again or a real shortage begins or ends.
   *
   * @param shortage what clients are told is short; empty to serve again
   */
  public void refuseGrowth(Optional<String> shortage) {
    peer.refuseGrowth(shortage);
  }

  /** Whether the peer's event loop still turns. Blocks for that long at most. */
  public boolean responds(long millisMax) throws InterruptedException {
    return peer.responds(millisMax);
  }

  /** Whether the peer serves, as {@code /health/ready} reports it. */
  public PeerState state() {
    return peer.state();
  }

  /** The port on which clients are served. */
  public int clientPort() {
    return gateway.port();
  }

  /**
   * Completes, with the reason, when a fault of its own forces the peer to restart. A failed
   * storage does not complete it: that peer stays up, takes no part and says why. The exceptions
   * are a read error, and damaged data with {@code data.heal}.
   */
  public CompletableFuture<String> failure() {
    return failure;
  }

  /**
   * Stops gracefully: hands leadership over, tells clients to go elsewhere, answers what was
   * accepted and closes the files. Blocks. Does nothing the second time.
   */
  @Override
  public void close() {
    Cleanup.run(
        upkeep::close,
        () -> peer.leave(gateway::beginStop),
        peer::close,
        gateway::close,
        metrics::close,
        () -> spans.ifPresent(PeerSpans::close));
  }
}
