package io.holdfast.server;

import io.holdfast.api.Limits;
import io.holdfast.server.gateway.connection.GatewayMetrics;
import io.holdfast.server.peer.Peer;
import io.holdfast.service.metrics.PeerGauge;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks once a second whether something the peer needs runs short, and whether a file of secrets
 * has changed, and whether the event loop turns, and has the end of the log made durable. Each has
 * its own thread, because the checks may wait for a disk.
 */
final class Upkeep implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.server");
  private static final long INTERVAL_MILLIS = 1_000;

  private final ScheduledExecutorService thread =
      Executors.newScheduledThreadPool(
          4,
          task -> {
            Thread upkeep = new Thread(task, "holdfast-upkeep");
            upkeep.setDaemon(true);
            return upkeep;
          });
  private final Shortages shortages;
  private final Peer peer;
  private final GatewayMetrics gateway;
  private final LimitWarnings limits = new LimitWarnings(LOG::warn);
  private final JobCapacityWarning jobCapacity = new JobCapacityWarning();
  private final StallWarning stalls = new StallWarning();
  private Optional<String> shortage = Optional.empty();
  private long loggedLevel = -1;

  Upkeep(
      Secrets secrets,
      Shortages shortages,
      Peer peer,
      GatewayMetrics gateway,
      boolean ownsProcess) {
    this.shortages = shortages;
    this.peer = peer;
    this.gateway = gateway;
    repeat("check of resources", this::look, INTERVAL_MILLIS);
    repeat("check of secrets", secrets::reloadIfChanged, INTERVAL_MILLIS);
    repeat("fsync of the log's end", peer::syncLogEnd, 0);
    if (ownsProcess) { // An embedded peer's liveness is its application's.
      repeat("check of the event loop", peer::checkLoop, INTERVAL_MILLIS);
    }
  }

  private void repeat(String what, Runnable task, long firstMillis) {
    Runnable logged =
        () -> {
          try {
            task.run();
          } catch (RuntimeException | Error e) {
            LOG.error("the periodic {} failed", what, e); // If thrown, it would end the task.
          }
        };
    var unused =
        thread.scheduleWithFixedDelay(logged, firstMillis, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void look() {
    Optional<String> found = shortages.find();
    if (!found.equals(shortage)) {
      found.ifPresentOrElse(
          what ->
              LOG.error(
                  "{}; until then this peer leads only if no healthier peer can, and"
                      + " refuses new sessions, acquires and values",
                  what),
          () -> LOG.info("the resource shortage is over"));
      shortage = found;
      peer.refuseGrowth(found);
    }
    peer.checkFiles();
    logFeatureLevel();
    logLimits();
    jobCapacity.at(peer.metrics().gauge(PeerGauge.JOBS_CAPACITY_PERCENT)).ifPresent(LOG::warn);
    peer.metrics().stall().flatMap(it -> stalls.about(it, System.nanoTime())).ifPresent(LOG::warn);
  }

  private void logLimits() {
    long now = System.nanoTime();
    peer.metrics().limitRefusals().forEach(refusals -> limits.refused(refusals, now));
    limits.used(peer.metrics().fullestLimit(), peer.metrics().fullestShare(), now);
    limits.used(gateway.connectionsInUse(), gateway.largestShareOfConnections(), now);
  }

  /** A peer that is not ready may still be replaying earlier levels. */
  private void logFeatureLevel() {
    long level = peer.metrics().gauge(PeerGauge.FEATURE_LEVEL);
    if (peer.state().ready() && level != loggedLevel) {
      loggedLevel = level;
      LOG.info("feature level {} is in force; this peer supports {}", level, Limits.FEATURE_LEVEL);
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
