package io.holdfast.service;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.LeaderHint;
import io.holdfast.api.Limits;
import io.holdfast.api.Op;
import io.holdfast.api.PeerBuild;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.LimitsInForce;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockName;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.driver.EventLoop;
import io.holdfast.raft.driver.NodeListener;
import io.holdfast.raft.driver.NodeStatus;
import io.holdfast.raft.driver.RaftNode;
import io.holdfast.service.admission.Admission;
import io.holdfast.service.admission.ClientTurns;
import io.holdfast.service.admission.PeerState;
import io.holdfast.service.admission.PendingCalls;
import io.holdfast.service.backup.BackupSink;
import io.holdfast.service.backup.Backups;
import io.holdfast.service.call.Call;
import io.holdfast.service.call.ClientChannel;
import io.holdfast.service.call.Commands;
import io.holdfast.service.call.Connections;
import io.holdfast.service.call.Queries;
import io.holdfast.service.call.Refusals;
import io.holdfast.service.call.Replies;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.events.ClientEvents;
import io.holdfast.service.events.PastEvents;
import io.holdfast.service.forward.Forwarder;
import io.holdfast.service.forward.HealingProbe;
import io.holdfast.service.forward.PeerBuilds;
import io.holdfast.service.history.HoldFeed;
import io.holdfast.service.leader.LeaderRequests;
import io.holdfast.service.leader.Timers;
import io.holdfast.service.metrics.Minute;
import io.holdfast.service.metrics.PeerCounter;
import io.holdfast.service.metrics.PeerGauge;
import io.holdfast.service.metrics.PeerMetrics;
import io.holdfast.service.metrics.PeerObserver;
import io.holdfast.service.settings.Batch;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One peer as its clients see it. It takes their requests, gets them served by the leader, and
 * reports the events of waits, sessions and watches. It lives on the node's event loop, wraps each
 * of the node's turns, and has no thread, clock or socket of its own.
 *
 * <p>A leader serves a request, and a follower forwards it to the leader. Without a leader the
 * request waits for about two election timeouts and is then refused; see also {@link Admission}. If
 * a request certainly had no effect, the peer may try it again. If its outcome is unknown, the peer
 * never repeats it but tells the client, because only the client knows whether it still wants it.
 */
public final class PeerService implements EventLoop {
  private static final long MEASURE_EVERY_NANOS = 100_000_000L;

  private final PeerContext context;
  private final ClientTurns turns = new ClientTurns();
  private final PendingCalls calls;
  private final LeaderRequests leaderRequests;
  private final Timers timers;
  private final Forwarder forwarder;
  private final HealingProbe healing;
  private final Queries queries;
  private final PeerBuilds builds;
  private final ClientEvents events;
  private final HoldFeed holds;
  private final Backups backups;
  private final Digests digests;
  private final PeerObserver observer;
  private final Connections connections = new Connections();
  private final Admission admission;
  private final AtomicBoolean wakeAsked = new AtomicBoolean();
  private @Nullable LeaderHint toldLeader;
  private volatile long toldFounding;
  private boolean wasMember;
  private long measuredNanos;

  /** The end of the snapshot that this peer started with, or 0; -1 before the first turn. */
  private long storedSnapshotIndex = -1;

  private volatile PeerState state = PeerState.STARTING;
  private volatile boolean knowsLeader;
  private volatile List<String> clientAddresses = List.of();
  private volatile LimitsInForce limits = LimitsInForce.DEFAULTS;

  /**
   * A service without a node; {@link #bind} gives it one.
   *
   * @param self the node's own identity
   * @param machine the state machine of the node
   * @param random for request ids and for the number of this peer's life
   */
  public PeerService(
      PeerId self, PeerServiceSettings settings, LockStateMachine machine, RandomGenerator random) {
    this(self, settings, machine, random, Batch.Sizes.DEFAULT);
  }

  /** The same with smaller batches, which a simulated load can fill. */
  public PeerService(
      PeerId self,
      PeerServiceSettings settings,
      LockStateMachine machine,
      RandomGenerator random,
      Batch.Sizes sizes) {
    this.context = new PeerContext(self, settings, machine, random, sizes);
    this.builds = new PeerBuilds(context);
    this.timers = new Timers(context);
    Replies replies = new Replies(context, timers::keptMillisLeft);
    this.calls = new PendingCalls(context, turns, replies, this::route, this::replied);
    this.queries = new Queries(context.machine(), replies, context::wallMillis);
    this.leaderRequests = new LeaderRequests(context, calls, queries, replies, timers);
    this.forwarder = new Forwarder(context, builds, calls, this::takeInTurn);
    this.calls.bind(forwarder);
    this.healing = new HealingProbe(context);
    this.events = new ClientEvents(context, connections, queries, replies, calls::isAsking);
    this.admission = new Admission(context, calls, events, forwarder);
    this.observer =
        new PeerObserver(context.metrics(), machine, settings, sizes, context::millisSince);
    this.holds = new HoldFeed(context);
    this.digests = new Digests(context);
    this.backups = new Backups(context, (asker, request) -> accept(asker, "", 1, request));
  }

  /** Joins the service with its node, once, before the node is started. */
  public void bind(RaftNode<CommandResult> node) {
    context.bind(node);
  }

  /** Sets the build that this peer reports to clients and to the other members. Any thread. */
  public void identify(PeerBuild build) {
    builds.identify(build);
  }

  /** The listener to give to the node. */
  public NodeListener<CommandResult> listener() {
    return new Listener();
  }

  /** Counters and gauges; any thread may read them. */
  public PeerMetrics metrics() {
    return context.metrics();
  }

  /** Where clients reach the members, as far as this peer knows. Any thread. */
  public List<String> clientAddresses() {
    return clientAddresses;
  }

  /** The identity of the cluster; empty while this peer does not know it. Any thread. */
  public Optional<String> clusterIdentity() {
    return Optional.ofNullable(ClusterView.identity(toldFounding));
  }

  /** The cluster's limits, as far as this peer has applied them. Any thread. */
  public LimitsInForce limits() {
    return limits;
  }

  /** What happened in each minute of the last hour, the newest last. Any thread. */
  public List<Minute> recentMinutes() {
    return observer.recentMinutes();
  }

  /**
   * Finds what happened to a lock lately. Any thread.
   *
   * @param before only events below this log index
   * @param taker is given the events, on the loop
   * @return false when the loop takes no more: the taker will not be called
   */
  public boolean pastEvents(String lock, long before, Consumer<PastEvents> taker) {
    return events.past(lock, before, taker);
  }

  /** See {@link HoldFeed#recordWith}. */
  public void recordHolds(Consumer<HoldFeed.Slice> recorder) {
    holds.recordWith(recorder);
  }

  /**
   * Looks up the holds of a lock for its history. Any thread.
   *
   * @return false when the loop takes no more; otherwise the taker is called on the loop
   */
  public boolean openHolds(LockName lock, Consumer<HoldFeed.OpenHolds> taker) {
    return context.node().execute(() -> taker.accept(holds.openHolds(lock)));
  }

  /** The state of the peer. Any thread. */
  public PeerState state() {
    return state;
  }

  /** See {@link PeerPort#knowsLeader}. Any thread. */
  public boolean knowsLeader() {
    return knowsLeader;
  }

  /**
   * Makes the digest of the replicated state, in slices between turns. Any thread.
   *
   * @param taker is given the digest, on the loop
   * @return false when the loop takes no more: the taker will not be called
   */
  public boolean stateDigest(Consumer<StateDigest> taker) {
    return digests.request(taker);
  }

  /**
   * Makes a backup of the replicated state. Any thread.
   *
   * @param clusterId the id of the cluster
   * @return false when the loop takes no more: nothing will be given to the sink
   */
  public boolean backup(String clusterId, BackupSink sink) {
    return context.node().execute(() -> backups.begin(clusterId, sink));
  }

  /**
   * Passes on the requests of one client. Any thread.
   *
   * @param principal who asks; empty if clients need no credentials
   * @return false when the loop takes no more: nothing was done and nothing will be answered
   */
  public boolean submit(ClientChannel channel, String principal, List<RequestMessage> requests) {
    List<RequestMessage> handedOver = List.copyOf(requests);
    return context
        .node()
        .execute(
            () ->
                handedOver.forEach(
                    message -> takeInTurn(channel, principal, message.id(), message.request())));
  }

  /** A keep-alive takes no turn: a client's own flood of requests must not cost it its session. */
  private void takeInTurn(ClientChannel channel, String principal, long id, Request request) {
    if (request.op() == Op.KEEP_ALIVE) {
      accept(channel, principal, id, request);
      return;
    }
    String client = principal.isEmpty() ? channel.address() : principal;
    if (!turns.take(client, channel, request.op(), () -> accept(channel, principal, id, request))) {
      Call call = received(channel, principal, id, request);
      calls.finish(call, Refusals.notTaken(ErrorCode.OVERLOADED), context.appliedIndex());
    }
  }

  private void takeInTurn(Call forwarded) {
    if (forwarded.request().op() == Op.KEEP_ALIVE || forwarded.client().isEmpty()) {
      takeForwarded(forwarded);
    } else if (!turns.take(
        forwarded.client(), null, forwarded.request().op(), () -> takeForwarded(forwarded))) {
      calls.refuseForwarded(forwarded, ErrorCode.OVERLOADED);
    }
  }

  /**
   * A stream was opened. It learns of changes of leader, and when this peer stops. Never refused.
   * Any thread.
   */
  public void opened(ClientChannel channel) {
    connections.noteOpened(channel);
    wake();
  }

  /**
   * The client is gone. Its requests run on but are not answered; its waits stay in the queue.
   * Never refused, and taken after every request that the client handed over before. Any thread.
   */
  public void closed(ClientChannel channel) {
    connections.noteClosed(channel);
    wake();
  }

  /** A client that was too slow takes events again. Never refused. Any thread. */
  public void resumed(ClientChannel channel) {
    connections.noteResumed(channel);
    wake();
  }

  /**
   * Makes the loop run soon. If the mailbox has no room for the task, a turn is about to come
   * anyway. Any thread.
   */
  public void wake() {
    if (!wakeAsked.getAndSet(true)) {
      context.node().execute(() -> {});
    }
  }

  @Override
  public void turn(long nowNanos) {
    if (storedSnapshotIndex < 0) {
      storedSnapshotIndex = context.node().status().snapshotIndex();
    }
    context.clock().setNow(nowNanos);
    boolean hearsAnew = context.node().isHeardOut();
    leaderRequests.beginTurn(nowNanos, hearsAnew);
    timers.beginTurn();
    wakeAsked.set(false);
    connections.beginTurn(hearsAnew);
    context.node().turn(nowNanos);
    if (context.node().isHeardOut()) {
      connections.endRequests(this::forget);
    }
    endTurn();
  }

  @Override
  public long nextWakeNanos() {
    long now = context.nowNanos();
    if (context.isNodeAsked()
        || backups.isBusy()
        || digests.isBusy()
        || turns.isBehind()
        || connections.hasNotices()
        || timers.needsTurn()) {
      return now;
    }
    long until = Math.min(calls.untilNextWakeNanos(), turns.untilNextWakeNanos());
    until = Math.min(until, events.untilNextWakeNanos());
    if (context.isReady()) {
      until = Math.min(until, leaderRequests.untilNextWakeNanos());
    }
    long node = context.node().nextWakeNanos();
    return until == Long.MAX_VALUE || node - now < until ? node : now + until;
  }

  @Override
  public void onWork(Runnable wakeUp) {
    context.node().onWork(wakeUp);
  }

  /** Takes no more requests and tells every client to go elsewhere. On the loop. */
  public void beginStop() {
    events.reportOmitted();
    if (admission.stop()) {
      events.tellAll(new Event.GoingAway());
      turns.serveAll();
      calls.stopHolding(ErrorCode.UNAVAILABLE);
    }
  }

  /** Whether sessions are attached here, and another peer leads and is reachable. On the loop. */
  public boolean forwardsForSessions() {
    PeerId leader = context.leader();
    return leader != null && !context.isSelf(leader) && state.ready() && events.hasAttachments();
  }

  /** Whether every request that was taken is answered. On the loop. */
  public boolean isDrained() {
    return calls.count() == 0 && turns.count() == 0;
  }

  /**
   * Whether a graceful stop has nothing left to wait for. On the loop.
   *
   * <p>A closed node that still leads, because no peer took over, proposes nothing. Once it has
   * applied its log, waiting would only keep the other peers from electing a leader.
   */
  public boolean isReadyToExit() {
    RaftNode<CommandResult> node = context.node();
    return node.isClosed()
        && (isDrained()
            || (context.isReady()
                && node.core().appliedIndex() >= node.core().lastEntry().index()));
  }

  /** Answers every request that is left: refused, or with an unknown outcome. On the loop. */
  public void abandonCalls(String reason) {
    admission.stop();
    turns.serveAll();
    calls.abandon(reason);
    backups.abandon(reason);
    connections.flush();
  }

  /**
   * While something is short, this peer refuses requests that need more of it if it leads, and
   * hands leadership to a peer that has enough. It passes on what another leader serves. Any
   * thread.
   *
   * @param what is short; empty if nothing is
   */
  public void refuseGrowth(Optional<String> what) {
    admission.refuseGrowth(what);
  }

  /** Who leads, for clients, as far as this peer knows. On the loop. */
  public Optional<LeaderHint> leader() {
    return Optional.ofNullable(context.leaderHint());
  }

  private void endTurn() {
    context.clearNodeAsked();
    beginServingIfDue();
    limits = context.machine().capacity().limits();
    tellLeader();
    admission.endTurn();
    calls.endTurn();
    turns.endTurn(context.node().isTurnLong(), context.nowNanos());
    if (context.isReady() && context.node().isHeardOut()) {
      leaderRequests.endTurn();
    }
    forwarder.endTurn();
    events.endTurn();
    backups.endTurn();
    digests.endTurn();
    Predicate<ClientChannel> leaving = admission.clientsToSendAway();
    if (leaving != null) {
      events.sendAway(leaving);
    }
    connections.flush();
    holds.flush();
    state = admission.state();
    knowsLeader = context.leader() != null;
    if (context.nowNanos() - measuredNanos >= MEASURE_EVERY_NANOS) {
      measuredNanos = context.nowNanos();
      measure();
    }
  }

  /** Until then requests are held, so no command of a client runs by the rules of an old level. */
  private void beginServingIfDue() {
    if (context.isEstablished()
        && !context.isReady()
        && context.machine().level() >= Limits.FEATURE_LEVEL_MIN) {
      context.setReady();
      leaderRequests.lead();
      calls.leadershipChanged();
    }
  }

  private Call received(ClientChannel channel, String principal, long id, Request request) {
    context.metrics().add(PeerCounter.REQUESTS);
    long holdUntil = context.nowNanos() + context.settings().times().holdNanos();
    Request identified = Commands.identified(request, context.random());
    Call call = new Call(new Call.Origin.Client(channel, id), identified, principal, holdUntil);
    call.begin(context.nowNanos()); // One that is answered at once is never tracked.
    return call;
  }

  private void accept(ClientChannel channel, String principal, long id, Request request) {
    Call call = received(channel, principal, id, request);
    Reply answer = admission.shortageFor(request);
    if (answer == null) {
      answer = answerHere(channel, call.client(), request);
    }
    if (answer == null) {
      answer = admission.refusal(channel, call.client(), call.request());
    }
    if (answer == null) {
      calls.track(call);
      route(call);
    } else {
      calls.finish(call, answer, context.appliedIndex());
    }
  }

  /** The answer to a request that needs no leader; null if it needs one. */
  private @Nullable Reply answerHere(ClientChannel channel, String client, Request request) {
    return switch (request.op()) {
      case HELLO -> ClusterView.welcome(context);
      case CLUSTER -> ClusterView.of(context, builds);
      case WATCH ->
          ClusterView.awaitsRestoredCluster(context)
              ? Refusals.notTaken(ErrorCode.NO_LEADER)
              : events.watch(channel, client, (Request.Watch) request);
      case UNWATCH -> events.unwatch(channel, (Request.Unwatch) request);
      default -> {
        if (!request.stale()) {
          yield null;
        }
        context.metrics().add(PeerCounter.READS_STALE);
        yield queries.answer(request, context.appliedIndex());
      }
    };
  }

  private void route(Call call) {
    PeerId leader = context.leader();
    boolean isForwarded = call.origin() instanceof Call.Origin.Peer;
    if (call.isDone()) {
      return;
    }
    if (context.isReady()) {
      leaderRequests.serve(call);
    } else if (leader != null && !context.isSelf(leader) && !isForwarded && !admission.isCutOff()) {
      forward(call, leader);
    } else if (isForwarded && context.role() != Role.LEADER) {
      calls.notTaken(call, ErrorCode.NO_LEADER);
    } else {
      calls.hold(call);
    }
  }

  private void forward(Call call, PeerId leader) {
    Reply.Failed refusal = admission.refusalToForward();
    if (refusal == null) {
      forwarder.forward(call, leader);
    } else {
      calls.finish(call, refusal, context.appliedIndex());
    }
  }

  private void sendClientsAway() {
    events.sendAway(channel -> true);
  }

  private void takeForwarded(Call call) {
    ErrorCode closed = admission.refusalOfForwarded();
    if (closed != null) {
      calls.refuseForwarded(call, closed);
      return;
    }
    // A peer has the whole state anyway, so refusing its reads would protect nothing.
    Reply.Failed refusal =
        call.request().op().isRead()
            ? null
            : context.settings().authority().refusal(call.principal(), call.request());
    if (refusal != null) {
      context.metrics().add(PeerCounter.FORWARDED_FORBIDDEN);
    } else {
      refusal = admission.shortageFor(call.request());
    }
    if (refusal != null) {
      calls.finish(call, refusal, context.appliedIndex());
    } else {
      calls.track(call);
      route(call);
    }
  }

  private void replied(Call call, Call.Origin.Client client, Reply reply, long index) {
    admission.answeredAsOf(index);
    if (reply instanceof Reply.Failed failed && failed.error() == ErrorCode.LIMIT_EXCEEDED) {
      context.metrics().refusedByLimit(call.client(), failed);
    }
    events.answer(call, client, reply, index);
    if (!call.request().op().isRead() && call.request().op() != Op.KEEP_ALIVE) {
      long began = call.holdUntilNanos() - context.settings().times().holdNanos();
      observer.answered(context.nowNanos() - began);
    }
  }

  private void forget(ClientChannel channel) {
    turns.closed(channel, () -> release(channel));
    release(channel);
  }

  /** Drops what would answer the client, or tell it of events. */
  private void release(ClientChannel channel) {
    calls.closed(channel);
    events.closed(channel);
  }

  private void tellLeader() {
    boolean member = context.isMember();
    if (wasMember && !member) {
      sendClientsAway();
    }
    wasMember = member;
    context.findLeaderHint();
    LeaderHint leader = context.leaderHint();
    long founding = context.founding();
    if (!Objects.equals(leader, toldLeader) || founding != toldFounding) {
      toldLeader = leader;
      toldFounding = founding;
      events.tellAll(new Event.LeaderChanged(leader, ClusterView.identity(founding)));
    }
  }

  private void measure() {
    PeerMetrics metrics = context.metrics();
    observer.noteTime(context.nowNanos());
    NodeStatus status = context.node().status();
    clientAddresses =
        status.configuration().members().values().stream().map(Member::clientAddress).toList();
    builds.announceIfDue(status.configuration().members().keySet());
    context.clock().noteApplied(context.appliedIndex());
    observer.measure(status, context.isReady(), context.nowNanos());
    if (context.isEstablished()) {
      leaderRequests.raiseLevel(status.featureLevel());
    }
    leaderRequests.measure();
    tellShortage();
    events.measure();
    observer.sweepLimits(events.fullestLimit(), events.fullestShare());
    metrics.set(PeerGauge.CALLS, calls.count());
    metrics.set(PeerGauge.CALLS_HELD, calls.heldCount());
    metrics.set(PeerGauge.CALLS_FORWARDED, forwarder.underWayCount());
    metrics.set(PeerGauge.DEGRADED, admission.isDegraded() ? 1 : 0);
  }

  private void tellShortage() {
    PeerId leader = context.leader();
    if (leader == null || !admission.isShort()) {
      return;
    }
    if (context.isSelf(leader)) {
      context.node().core().runsShort(leader);
    } else {
      forwarder.tellShortage(leader);
    }
  }

  /** Listens to the node, within its turns. */
  private final class Listener implements NodeListener<CommandResult> {
    /** The last term whose leader is counted as a change. */
    private long countedTerm;

    @Override
    public void applied(EntryId id, CommandResult result) {
      context.setApplied(id.index());
      for (LockEvent event : context.machine().drainEvents()) {
        if (event instanceof LockEvent.EventsLost) {
          lookAgain(id.index());
        } else {
          happened(event, id);
        }
      }
      events.endEntry(result);
    }

    @Override
    public void roleChanged(Role role, long term, Optional<PeerId> leader) {
      boolean wasReady = context.isReady();
      context.setLeadership(role, term, leader.orElse(null));
      if (wasReady && !context.isReady()) {
        leaderRequests.rest();
      }
      if (leader.isPresent() && term > countedTerm) {
        countedTerm = term;
        context.metrics().add(PeerCounter.LEADER_CHANGES);
      }
      forwarder.leadershipChanged();
      calls.leadershipChanged();
    }

    @Override
    public void leaderReady(long term, long nowNanos) {
      context.setEstablished();
      leaderRequests.raiseLevel(context.node().status().featureLevel());
      beginServingIfDue();
    }

    @Override
    public void leaderDisconnected(PeerId leader) {
      calls.leaderDisconnected(leader);
    }

    @Override
    public void membersChanged(Configuration newest) {
      context.renewLeaderHint();
    }

    @Override
    public void applicationMessage(PeerId from, byte[] payload) {
      if (context.node().isInQuarantine()) {
        healing.received(payload);
      } else {
        forwarder.received(from, payload);
      }
    }

    @Override
    public boolean isPeriodic(byte[] payload) {
      return PeerBuilds.isAnnouncement(payload);
    }

    @Override
    public void leaderHeardInQuarantine(PeerId leader, long term) {
      healing.leaderHeard(leader, term);
    }

    @Override
    public void restored(EntryId snapshotLast) {
      if (snapshotLast.index() > storedSnapshotIndex) {
        context.metrics().add(PeerCounter.SNAPSHOTS_RESTORED);
      }
      context.setApplied(snapshotLast.index());
      context.renewLeaderHint();
      context.machine().drainEvents();
      lookAgain(snapshotLast.index());
    }

    @Override
    public void degraded(String reason) {
      admission.degrade(reason);
      backups.abandon("the peer has stopped participating: " + reason);
      calls.stopHolding(ErrorCode.UNAVAILABLE);
      sendClientsAway();
    }

    private void lookAgain(long index) {
      timers.reread();
      events.lookAgain(index);
      holds.skipTo(index);
      calls.tries().reviewAll();
    }

    private void happened(LockEvent event, EntryId entry) {
      if (!context.node().core().isReplayed(entry)) {
        observer.event(event);
      }
      Event.Cause cause = events.record(event, entry);
      timers.event(event);
      if (context.isReady()) {
        leaderRequests.event(event);
      }
      events.tellSessions(event);
      calls.tries().event(event);
      events.tellWatchers(event, cause);
      holds.event(event, cause);
    }
  }
}
