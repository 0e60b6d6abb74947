package io.holdfast.server.gateway;

import io.holdfast.server.gateway.access.AuditLog;
import io.holdfast.server.gateway.access.GatewayException;
import io.holdfast.server.gateway.access.GatewaySettings;
import io.holdfast.server.gateway.connection.Admission;
import io.holdfast.server.gateway.connection.AdmittingTransport;
import io.holdfast.server.gateway.connection.ClientLog;
import io.holdfast.server.gateway.connection.GatewayMetrics;
import io.holdfast.server.gateway.connection.GatewayParts;
import io.holdfast.server.gateway.connection.Handshakes;
import io.holdfast.server.gateway.connection.Monitors;
import io.holdfast.server.gateway.connection.OpenConnections;
import io.holdfast.server.gateway.http.MetricsText;
import io.holdfast.server.gateway.tls.HandshakeEngine;
import io.holdfast.server.gateway.tls.PortSecrets;
import io.holdfast.server.gateway.tls.ServerOptions;
import io.holdfast.service.PeerPort;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.ServerSSLOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The open client port of one peer. */
public final class Gateway implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.gateway");
  private static final long START_SECONDS_MAX = 60;
  private static final long CLOSE_SECONDS_MAX = 30;
  private static final long DRAIN_POLL_MILLIS = 10;

  private final GatewayParts parts;
  private final Vertx vertx;
  private final Handshakes handshakes;
  private final List<GatewayLoop> loops = new ArrayList<>();
  private final Object reloading = new Object();
  private volatile @Nullable PortSecrets secrets;
  private boolean closed;

  private Gateway(GatewayParts parts) {
    this.parts = parts;
    this.handshakes = parts.handshakes();
    VertxOptions options =
        new VertxOptions()
            .setEventLoopPoolSize(parts.settings().eventLoops())
            .setWorkerPoolSize(1)
            .setInternalBlockingPoolSize(2)
            .setFileSystemOptions(
                new FileSystemOptions()
                    .setFileCachingEnabled(false)
                    .setClassPathResolvingEnabled(false));
    this.vertx = Vertx.builder().with(options).withTransport(new AdmittingTransport(parts)).build();
  }

  /**
   * Opens the port. Blocks until it is open.
   *
   * @param metricsPage the text of /metrics; empty where metrics are switched off
   */
  public static Gateway open(
      GatewaySettings settings, PeerPort peer, Optional<MetricsText> metricsPage)
      throws GatewayException {
    OpenConnections connections = new OpenConnections(settings.bounds());
    Admission admission = new Admission(settings.bounds());
    GatewayParts parts =
        new GatewayParts(
            settings,
            peer,
            connections,
            admission,
            new Monitors(),
            new Handshakes(settings.eventLoops()),
            settings.gatekeeper(),
            new GatewayMetrics(connections, admission),
            new ClientLog(),
            new AuditLog());
    PortSecrets secrets =
        settings.tls().isPresent() ? PortSecrets.read(settings.tls().get()) : null;
    HttpServerOptions options = ServerOptions.of(settings, secrets);
    Gateway gateway = new Gateway(parts);
    try {
      if (secrets != null) {
        gateway.secrets = secrets;
        options.setSslEngineOptions(new HandshakeEngine(gateway.handshakes));
        parts.metrics().setCertificateExpirySeconds(secrets.expirySeconds());
      }
      for (int i = 0; i < settings.eventLoops(); i++) {
        GatewayLoop loop = new GatewayLoop(parts, options, metricsPage);
        await(gateway.vertx.deployVerticle((Deployable) loop), START_SECONDS_MAX);
        gateway.loops.add(loop);
        // Where the system chose the port, the other loops share it.
        options.setPort(loop.port());
      }
    } catch (ExecutionException | TimeoutException e) {
      gateway.abort();
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new GatewayException(
          "the client port "
              + settings.host()
              + ":"
              + settings.port()
              + " cannot be opened: "
              + cause.getMessage()
              + "; see client.bind-host, cluster.peers and tls.*",
          cause);
    }
    LOG.info(
        "serving clients on {}:{}{}",
        options.getHost(),
        gateway.port(),
        settings.tls().isPresent() ? " with TLS" : "");
    return gateway;
  }

  /**
   * Decides when a thread that brought requests runs the peer's loop. An event loop of the gateway
   * does so after it has read all its connections, so that all these requests share a turn.
   */
  public static void visit(Runnable visit) {
    Context loop = Vertx.currentContext();
    if (loop != null && loop.isEventLoopContext()) {
      loop.runOnContext(unused -> visit.run());
    } else {
      visit.run();
    }
  }

  /**
   * Reads certificate, key and authorities again, for new connections. Does nothing without TLS.
   * Blocks for a moment.
   *
   * @throws GatewayException if the key or the CAs cannot be used; their old content stays in force
   */
  public void reloadCertificates() throws GatewayException {
    synchronized (reloading) {
      PortSecrets former = secrets;
      if (former == null) {
        return;
      }
      List<String> refusals = new ArrayList<>();
      PortSecrets next = former.renewed(parts.settings().tls().orElseThrow(), refusals);
      if (!next.key().equals(former.key()) || !next.trust().equals(former.trust())) {
        use(ServerOptions.secrets(parts.settings(), next));
      }
      secrets = next;
      parts.metrics().setCertificateExpirySeconds(next.expirySeconds());
      if (!refusals.isEmpty()) {
        throw new GatewayException(
            "cannot load the files of tls.*: " + String.join("; ", refusals));
      }
    }
  }

  private void use(ServerSSLOptions next) throws GatewayException {
    try {
      for (GatewayLoop loop : loops) {
        await(
            loop.onLoop(() -> loop.reloadCertificates(next)).compose(updating -> updating),
            START_SECONDS_MAX);
      }
    } catch (ExecutionException | TimeoutException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new GatewayException("cannot load the files of tls.*: " + cause.getMessage(), cause);
    }
  }

  /** Why handshakes will fail with the certificate that is in use. */
  public Optional<String> certificateFlaw() {
    return Optional.ofNullable(secrets).flatMap(PortSecrets::flaw);
  }

  /** The port that is open. */
  public int port() {
    return loops.get(0).port();
  }

  public GatewayMetrics metrics() {
    return parts.metrics();
  }

  /**
   * Takes no new requests, tells clients to go elsewhere, and says on /health/ready that it stops.
   * It still answers what it accepted. Blocks for a moment.
   */
  public void beginStop() {
    try {
      for (GatewayLoop loop : loops) {
        await(
            loop.onLoop(
                () -> {
                  loop.beginStop();
                  return true;
                }),
            CLOSE_SECONDS_MAX);
      }
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("could not notify clients of the shutdown", e);
    }
  }

  /**
   * Stops gracefully: takes no new requests, waits for the answers to accepted ones, at most for
   * the configured time, and closes. Blocks. Does nothing the second time.
   */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    beginStop();
    try {
      drain();
      for (GatewayLoop loop : loops) {
        await(loop.onLoop(loop::close).compose(closing -> closing), CLOSE_SECONDS_MAX);
      }
      await(vertx.close(), CLOSE_SECONDS_MAX);
      handshakes.close();
      LOG.info("the client port is closed");
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("the client port was not closed cleanly", e);
      abort();
    }
  }

  private void abort() {
    vertx.close();
    handshakes.close();
  }

  private void drain() throws ExecutionException, TimeoutException {
    CompletableFuture<Void> drained = new CompletableFuture<>();
    long deadline = System.nanoTime() + parts.settings().timeouts().drainMillis() * 1_000_000L;
    checkDrained(drained, deadline);
    try {
      drained.get(CLOSE_SECONDS_MAX + parts.settings().timeouts().drainMillis(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      // An interrupt means: close the port without waiting for clients.
      Thread.currentThread().interrupt();
    }
  }

  private void checkDrained(CompletableFuture<Void> drained, long deadlineNanos) {
    List<Future<Boolean>> answers = new ArrayList<>();
    loops.forEach(loop -> answers.add(loop.onLoop(loop::isDrained)));
    Future.all(answers)
        .onComplete(
            unused -> {
              boolean all =
                  answers.stream().allMatch(answer -> Boolean.TRUE.equals(answer.result()));
              if (all || System.nanoTime() - deadlineNanos >= 0) {
                drained.complete(null);
              } else {
                vertx.setTimer(DRAIN_POLL_MILLIS, again -> checkDrained(drained, deadlineNanos));
              }
            });
  }

  private static <T> T await(Future<T> future, long secondsMax)
      throws ExecutionException, TimeoutException {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return future.toCompletionStage().toCompletableFuture().get(secondsMax, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
