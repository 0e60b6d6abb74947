package io.holdfast.server.peer;

import io.holdfast.api.PeerBuild;
import io.holdfast.api.RequestMessage;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LimitsInForce;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.core.RaftCore;
import io.holdfast.raft.driver.EventLoop;
import io.holdfast.raft.driver.ForwardingListener;
import io.holdfast.raft.driver.InitOutcome;
import io.holdfast.raft.driver.NodeRunner;
import io.holdfast.raft.driver.RaftNode;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.history.HoldHistory;
import io.holdfast.server.storage.MapDbLogStorage;
import io.holdfast.server.storage.StorageHealth;
import io.holdfast.server.transport.JGroupsTransport;
import io.holdfast.server.transport.TransportMetrics;
import io.holdfast.service.PeerPort;
import io.holdfast.service.PeerService;
import io.holdfast.service.StateDigest;
import io.holdfast.service.admission.PeerState;
import io.holdfast.service.backup.BackupSink;
import io.holdfast.service.call.ClientChannel;
import io.holdfast.service.events.PastEvents;
import io.holdfast.service.history.HistoryPage;
import io.holdfast.service.history.HistoryQuery;
import io.holdfast.service.metrics.Minute;
import io.holdfast.service.metrics.PeerGauge;
import io.holdfast.service.metrics.PeerMetrics;
import io.holdfast.service.metrics.TimeHistogram;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One peer of a cluster in this process: storage, transport, node, service, and the thread that
 * runs them. All methods may be called by any thread.
 *
 * <p>If the event loop itself fails, which no input should cause, the peer cannot go on. The loop
 * ends, every open request gets an answer, {@link #state} says so, and the given handler is called,
 * so that the process can restart. The data stays as it is.
 */
public final class Peer implements PeerPort, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Peer.class);
  private static final long LONG_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final String HUNG =
      "the event loop has made no turn for " + LoopWatch.CHECKS_MAX + " s";

  private final PeerSettings settings;
  private final LoggedEvents events;
  private final RaftNode<CommandResult> node;
  private final PeerService service;
  private final JGroupsTransport transport;
  private final MapDbLogStorage storage;
  private final HoldHistory history;
  private final NodeRunner runner;
  private final Readiness readiness;
  private final RolloutGate rollout;
  private final Departure departure;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final CountDownLatch settled = new CountDownLatch(1);
  private final LoopWatch watch = new LoopWatch();
  private boolean stopped;

  private Peer(PeerSettings settings, NodeRunner.Visits visits, Consumer<Throwable> onFailure) {
    this.settings = settings;
    LockStateMachine machine = new LockStateMachine();
    SplittableRandom random = new SplittableRandom();
    this.service =
        new PeerService(settings.node().self(), settings.service(), machine, random.split());
    this.transport = new JGroupsTransport(settings.transport(), settings.node().timing());
    this.storage = MapDbLogStorage.open(settings.storage());
    this.events =
        new LoggedEvents(
            settings.node().self(),
            settings.node().initialConfiguration().members().keySet(),
            settings.node().listed(),
            new ForwardingListener<CommandResult>(service.listener()) {
              @Override
              public void degraded(String reason) {
                super.degraded(reason);
                storage.stopScrubbing();
              }
            });
    this.node =
        new RaftNode<>(settings.node(), storage, transport, machine, random.split(), events);
    service.bind(node);
    this.history = new HoldHistory(settings.storage().directory(), settings.history());
    service.recordHolds(history::record);
    this.readiness =
        new Readiness(
            (client, question) -> service.submit(client, "", List.of(question)),
            () -> node.core().appliedIndex(),
            TimeUnit.MILLISECONDS.toNanos(settings.service().times().answerMillis()));
    this.rollout = new RolloutGate(settings.node().self(), transport::reach);
    this.departure = new Departure(node, service, settings.stopMillisMax());
    this.runner =
        new NodeRunner(new GuardedLoop(onFailure), "holdfast-" + settings.node().self(), visits);
    node.endTurnsWhen(runner::isTurnLong);
  }

  /**
   * Recovers what is stored, and starts to take part. Blocks while it recovers.
   *
   * @param visits decides when a thread that brings work runs the peer's loop
   * @param onFailure told if the loop fails, on the loop's thread, which must not close the peer
   *     itself
   * @throws StorageException if the data directory is in use, damaged or foreign; nothing was
   *     changed
   */
  public static Peer start(
      PeerSettings settings, NodeRunner.Visits visits, Consumer<Throwable> onFailure) {
    Peer peer = new Peer(settings, visits, onFailure);
    try {
      peer.node.start(System.nanoTime());
    } catch (RuntimeException refused) {
      peer.node.close();
      throw refused;
    }
    peer.events.compareMembers(peer.node.status().configuration());
    peer.storage.startScrubbing(() -> peer.node.execute(peer.node::compactLog));
    peer.history.start();
    peer.runner.start();
    LOG.info("{} of cluster {} started", settings.node().self(), peer.clusterId());
    return peer;
  }

  @Override
  public boolean submit(ClientChannel client, String principal, List<RequestMessage> requests) {
    return isRunning() && service.submit(client, principal, requests);
  }

  @Override
  public void opened(ClientChannel client) {
    service.opened(client);
  }

  @Override
  public void closed(ClientChannel client) {
    service.closed(client);
  }

  @Override
  public void resumed(ClientChannel client) {
    service.resumed(client);
  }

  @Override
  public boolean stateDigest(Consumer<StateDigest> taker) {
    return service.stateDigest(taker);
  }

  @Override
  public boolean backup(BackupSink sink) {
    return isRunning() && service.backup(clusterId(), sink);
  }

  @Override
  public boolean initialize(Consumer<InitOutcome> taker) {
    Configuration members = Configuration.ofVoters(settings.node().listed().members());
    return isRunning() && node.execute(() -> node.initialize(members, taker));
  }

  @Override
  public void backupResumed() {
    service.wake();
  }

  /**
   * As {@link PeerService#refuseGrowth}.
   *
   * @param shortage what is short; empty when nothing is any more
   */
  public void refuseGrowth(Optional<String> shortage) {
    service.refuseGrowth(shortage);
  }

  /** Sets the build that this peer reports to clients and to the other members. */
  public void identify(PeerBuild build) {
    service.identify(build);
  }

  /** See {@link MapDbLogStorage#checkFiles}. */
  public void checkFiles() {
    storage.checkFiles();
  }

  /** See {@link MapDbLogStorage#syncLogEnd}. */
  public void syncLogEnd() {
    storage.syncLogEnd();
  }

  /**
   * Reads the certificates for the connections between peers again.
   *
   * @throws IOException if the files cannot be used; the old ones stay in force
   */
  public void reloadCertificates() throws IOException, GeneralSecurityException {
    transport.reloadCertificates();
  }

  /** See {@link JGroupsTransport#certificateFlaw}. */
  public Optional<String> certificateFlaw() throws GeneralSecurityException {
    return transport.certificateFlaw();
  }

  /**
   * If this is called once a second, the peer is not live after 30 s without a turn of its loop. An
   * idle loop turns each second too, for {@link Readiness}. One thread at a time.
   */
  public void checkLoop() {
    if (watch.check()) {
      LOG.error("{}. Next step: take a thread dump, restart the peer and report this", HUNG);
    }
  }

  public PeerMetrics metrics() {
    return service.metrics();
  }

  public TransportMetrics transportMetrics() {
    return transport.metrics();
  }

  /** Batches made durable since the start, one synchronous write each. */
  public long storageCommits() {
    return storage.commits();
  }

  public StorageHealth storageHealth() {
    return storage.health();
  }

  /** How long each of those took. */
  public TimeHistogram storageCommitTimes() {
    return storage.commitTimes();
  }

  /**
   * Whether the event loop takes a turn soon. Blocks until it does, or until the time is over.
   *
   * @return false also for a peer that was stopped
   */
  public boolean responds(long millisMax) throws InterruptedException {
    CountDownLatch turned = new CountDownLatch(1);
    return node.execute(turned::countDown) && turned.await(millisMax, TimeUnit.MILLISECONDS);
  }

  @Override
  public List<String> clientAddresses() {
    return service.clientAddresses();
  }

  @Override
  public Optional<String> clusterIdentity() {
    return service.clusterIdentity();
  }

  @Override
  public long lockCount() {
    return service.metrics().gauge(PeerGauge.LOCKS);
  }

  @Override
  public LimitsInForce limits() {
    return service.limits();
  }

  @Override
  public List<Minute> recentMinutes() {
    return service.recentMinutes();
  }

  @Override
  public boolean pastEvents(String lock, long before, Consumer<PastEvents> taker) {
    return service.pastEvents(lock, before, taker);
  }

  @Override
  public boolean history(HistoryQuery query, Consumer<HistoryPage> taker) {
    return isRunning()
        && history.read(
            query, state().ready(), found -> service.openHolds(query.lock(), found), taker);
  }

  @Override
  public PeerState state() {
    Throwable broken = failure.get();
    if (broken != null) {
      return new PeerState(false, false, "the event loop failed: " + broken);
    }
    return watch.isHung()
        ? new PeerState(false, false, HUNG)
        : readiness.of(System.nanoTime(), ownState());
  }

  @Override
  public boolean knowsLeader() {
    return service.knowsLeader();
  }

  @Override
  public Optional<String> rolloutObstacle() {
    return rollout.obstacle();
  }

  /** On the loop only. */
  private Optional<RolloutGate.View> viewIfReady() {
    if (!state().ready()) {
      return Optional.empty();
    }
    RaftCore core = node.core();
    Configuration committed = core.configurationAt(core.commitIndex()).configuration();
    return core.leader().map(it -> new RolloutGate.View(committed, it, core.sender().store()));
  }

  private PeerState ownState() {
    PeerState state = service.state();
    return state.live() && storage.health().awaitsHealing()
        ? new PeerState(
            true, false, "has damaged data, and heals once a leader has a quorum without it")
        : state;
  }

  /** Whether the loop answers. It also does if the peer takes no part, and says why. */
  private boolean isRunning() {
    return failure.get() == null;
  }

  private String clusterId() {
    return settings.storage().identity().clusterId();
  }

  /**
   * Prepares {@link #close}, and serves meanwhile. Hands leadership over before the clients are
   * sent away, so that each connects only once, to the next leader. Then gives them time to move.
   * Blocks; that time counts towards the limit of the stop.
   */
  public synchronized void leave(Runnable sendClientsAway) {
    boolean serves = !stopped && isRunning();
    if (serves) {
      departure.handOver();
    }
    sendClientsAway.run();
    if (serves) {
      departure.awaitClients();
    }
  }

  /**
   * Stops: takes no more requests, tells clients to go elsewhere, hands leadership over, waits for
   * requests under way, answers what is left with a definite refusal or an unknown outcome, writes
   * what was handed to storage, and closes. Blocks, at most for the time in the settings and what
   * the disk needs. The gateway should be closed after it, so that the last answers still leave.
   */
  @Override
  public synchronized void close() {
    if (stopped) {
      return;
    }
    stopped = true;
    boolean asked =
        failure.get() == null
            && node.execute(
                () -> {
                  service.beginStop();
                  node.beginClose();
                });
    if (asked && !awaitSettled()) {
      LOG.warn(
          "{} is stopping with requests in flight: they did not complete within {} ms",
          settings.node().self(),
          settings.stopMillisMax());
    }
    Cleanup.run(
        runner::close,
        history::close,
        node::close,
        storage::close,
        () -> service.abandonCalls("the peer stopped"));
    LOG.info("{} stopped", settings.node().self());
  }

  private boolean awaitSettled() {
    try {
      return settled.await(departure.remainingNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Runs the service, until it has failed once. */
  private final class GuardedLoop implements EventLoop {
    private final Consumer<Throwable> onFailure;

    /** The configured minimum TTL, if the maximum is inherited and no warning was logged; or 0. */
    private long uncheckedTtlMillisMin;

    private GuardedLoop(Consumer<Throwable> onFailure) {
      this.onFailure = onFailure;
      Map<Limit, Long> configured = settings.service().limits();
      if (!configured.containsKey(Limit.TTL_CEILING_MILLIS)) {
        uncheckedTtlMillisMin = configured.getOrDefault(Limit.TTL_FLOOR_MILLIS, 0L);
      }
    }

    @Override
    public void turn(long nowNanos) {
      watch.turned();
      if (failure.get() != null) {
        return;
      }
      try {
        events.turn(nowNanos);
        service.turn(nowNanos);
        departure.turn();
        readiness.turn(nowNanos, ownState());
        if (rollout.isDue(nowNanos)) {
          rollout.look(nowNanos, viewIfReady());
        }
        noteCappedTtl();
        noteLongTurn(System.nanoTime() - nowNanos);
        if (service.isReadyToExit()) {
          settled.countDown();
        }
      } catch (RuntimeException | Error broken) {
        fail(broken);
      }
    }

    private void noteCappedTtl() {
      long maximum = limits().get(Limit.TTL_CEILING_MILLIS);
      if (uncheckedTtlMillisMin > maximum && state().ready()) {
        LOG.warn(
            "session.ttl-min-millis is {}, but the cluster's maximum TTL is {} ms, which is used as"
                + " the minimum too. Next step: lower that key, or set session.ttl-max-millis",
            uncheckedTtlMillisMin,
            maximum);
        uncheckedTtlMillisMin = 0;
      }
    }

    private void noteLongTurn(long nanos) {
      if (nanos >= LONG_TURN_NANOS) {
        LOG.debug("an event loop iteration took {} ms", TimeUnit.NANOSECONDS.toMillis(nanos));
      }
    }

    private void fail(Throwable broken) {
      failure.set(broken);
      settled.countDown();
      LOG.error(
          "the event loop of {} failed; the peer has stopped participating. Its"
              + " data is unchanged. Next step: restart the peer and report this",
          settings.node().self(),
          broken);
      try {
        service.abandonCalls("the peer failed");
      } catch (RuntimeException | Error worse) {
        LOG.error("pending requests could not be answered", worse);
      }
      onFailure.accept(broken);
    }

    @Override
    public long nextWakeNanos() {
      if (failure.get() != null) {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
      }
      long service = Peer.this.service.nextWakeNanos();
      long look = readiness.nextWakeNanos();
      return service - look < 0 ? service : look;
    }

    @Override
    public void onWork(Runnable wakeUp) {
      service.onWork(wakeUp);
    }
  }
}
