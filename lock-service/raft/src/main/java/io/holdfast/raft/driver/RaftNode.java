package io.holdfast.raft.driver;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.core.Outbound;
import io.holdfast.raft.core.RaftCore;
import io.holdfast.raft.core.Ready;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.membership.MembershipChange;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Message.ApplicationMessage;
import io.holdfast.raft.message.Sender;
import io.holdfast.raft.spi.LinkState;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.raft.spi.StateMachine;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.raft.spi.Transport;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One peer: the pure core, joined with storage, transport and state machine in one event loop that
 * a thread or a simulator turns. Except for {@link #execute} and {@link #onWork}, only the thread
 * that runs the loop calls these methods, in a turn.
 *
 * @param <R> the result of a command
 */
public final class RaftNode<R> implements EventLoop {
  /** Passes over the core's output in one turn; callbacks may bring about more each time. */
  private static final int PASSES_MAX = 4;

  /** How often the loop checks on a snapshot that waits for the disk. */
  private static final long SNAPSHOT_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final RaftNodeSettings settings;
  private final LogStorage storage;
  private final Transport transport;
  private final StateMachine<R> machine;
  private final RandomGenerator random;
  private final NodeListener<R> listener;
  private final Mailbox mailbox;
  private @Nullable NodeParts<R> joined;
  private @Nullable Quarantine quarantine;
  private long nowNanos;
  private long nextWakeNanos;
  private boolean hasTurned;
  private long stallNanos;
  private boolean closing;
  private long closeDeadlineNanos;
  private boolean handsOver;
  private boolean quiet;
  private boolean closed;
  private BooleanSupplier turnIsLong = () -> false;

  public RaftNode(
      RaftNodeSettings settings,
      LogStorage storage,
      Transport transport,
      StateMachine<R> machine,
      RandomGenerator random,
      NodeListener<R> listener) {
    this.settings = settings;
    this.storage = storage;
    this.transport = transport;
    this.machine = machine;
    this.random = random;
    this.listener = listener;
    this.mailbox = new Mailbox(settings.limits());
  }

  /**
   * Recovers storage (blocks) and starts the transport. A stored snapshot is put into the state
   * machine by the turns that follow, before anything is applied.
   *
   * @throws StorageException if the stored data is damaged or foreign
   */
  public void start(long startNanos) {
    LogStorage.Recovered recovered = storage.recover();
    if (recovered.predecessor().orElse(null) instanceof LogStorage.Predecessor.InPlace damaged) {
      quarantine = new Quarantine(damaged.clusters());
    }
    RaftCore core = new RaftCore(settings.core(), recovered, random, startNanos);
    SnapshotPolicy policy = settings.snapshots();
    Requests<R> requests = new Requests<>(core);
    SnapshotTaker taker = new SnapshotTaker(core, storage, machine, policy);
    SnapshotSender sender = new SnapshotSender(core, storage, transport, policy, settings.timing());
    joined =
        new NodeParts<>(
            core,
            requests,
            new Applier<>(core, machine, requests, taker, listener),
            taker,
            sender,
            new CatchUpReports(core, sender, listener),
            new SnapshotReceiver(core, storage),
            new SnapshotRestorer(core, storage, machine, policy.chunkBytes()),
            new Initializer(core, storage, settings),
            new SilenceWatch(core, transport, settings.timing(), startNanos),
            new Announcements<>(core, listener, startNanos));
    nowNanos = startNanos;
    nextWakeNanos = startNanos;
    NodeParts<R> parts = joined();
    storage.start(
        new StorageAnswers<>(mailbox, parts, this::restored, cause -> degrade(parts, cause)));
    transport.start(new Arrivals());
    transport.configured(core.configurationAt(Long.MAX_VALUE));
    transport.connect(core.contacts());
  }

  /**
   * Empties the mailbox, lets time pass, emits what must be sent, stored, applied. Never blocks.
   */
  @Override
  public void turn(long turnNanos) {
    if (closed) {
      return;
    }
    NodeParts<R> parts = joined();
    try {
      noteStall(turnNanos);
      nowNanos = turnNanos;
      parts.core().observeTime(turnNanos);
      if (!hasTurned) {
        hasTurned = true;
        parts.core().portOpened(transport.handshakeNanosMax());
      }
      openLetters(parts);
      boolean isDegraded = parts.core().degradedReason().isPresent();
      if (isDegraded || quarantine != null) {
        if (!isDegraded && quarantine != null && quarantine.isConfirmed()) {
          emit(parts); // the new store's first batch
        }
        nextWakeNanos =
            mailbox.hasTasks() ? nowNanos : nowNanos + settings.timing().heartbeatNanos();
        quiet |= closing;
        return;
      }
      parts.core().ignoredAsCopyBy(transport.ignoredAsCopyBy(parts.core().sender().store()));
      parts.core().tick();
      parts.initializer().tick();
      parts.announcements().tick(turnNanos);
      parts.silence().check(turnNanos);
      parts.sender().tick(turnNanos);
      parts.catchUps().tick(turnNanos);
      parts.receiver().check();
      boolean more = emit(parts);
      if (parts.applier().applySlice(settings.limits().applySliceEntriesMax(), turnIsLong)) {
        parts.announcements().noteReady(turnNanos);
        more = true;
      }
      parts.restorer().pump();
      Optional<SnapshotDescriptor> prepared = parts.restorer().prepare();
      if (prepared.isPresent()) {
        restored(prepared.get());
        more = true;
      }
      parts.taker().pump();
      for (int pass = 1; more && pass < PASSES_MAX; pass++) {
        more = emit(parts);
      }
      nextWakeNanos = more || mailbox.hasTasks() ? nowNanos : wakeTime(parts);
      if (closing) {
        advanceClose(parts.core());
      }
    } catch (RuntimeException broken) {
      degrade(parts, broken);
    }
  }

  private NodeParts<R> joined() {
    NodeParts<R> parts = joined;
    if (parts == null) {
      throw new IllegalStateException("the node of " + settings.self() + " is not started");
    }
    return parts;
  }

  /**
   * If the loop runs more than a heartbeat later than it asked for, this process stood still, and
   * the cluster may have moved on.
   */
  private void noteStall(long turnNanos) {
    if (turnNanos - nextWakeNanos > settings.timing().heartbeatNanos()) {
      long gap = turnNanos - nowNanos;
      stallNanos += gap;
      listener.stalled(gap);
    }
  }

  private long wakeTime(NodeParts<R> parts) {
    RaftCore core = parts.core();
    if (core.applicableIndex() > core.appliedIndex() || parts.restorer().isPreparing()) {
      return nowNanos;
    }
    long wake = nowNanos + settings.timing().heartbeatNanos();
    if (core.degradedReason().isEmpty() && core.nextDeadlineNanos() - wake < 0) {
      wake = core.nextDeadlineNanos();
    }
    if (parts.taker().isUnderWay() && nowNanos + SNAPSHOT_POLL_NANOS - wake < 0) {
      wake = nowNanos + SNAPSHOT_POLL_NANOS;
    }
    return wake;
  }

  /**
   * Takes everything but tasks, then at least one task, and more until the turn has become long.
   */
  private void openLetters(NodeParts<R> parts) {
    List<Mailbox.@Nullable Letter> letters = mailbox.drain();
    boolean served = false;
    for (int at = 0; at < letters.size(); at++) {
      Mailbox.Letter letter = letters.get(at);
      if (letter instanceof Mailbox.Letter.Task) {
        if (served && turnIsLong.getAsBoolean()) {
          mailbox.putBack(letters.subList(at, letters.size()));
          return;
        }
        served = true;
      }
      if (letter != null) {
        openGuarded(parts, letter);
      }
    }
  }

  /**
   * If a letter fails, this peer stops taking part. It still runs the tasks behind it, because it
   * accepted them.
   */
  private void openGuarded(NodeParts<R> parts, Mailbox.Letter letter) {
    try {
      open(parts, letter);
    } catch (RuntimeException broken) {
      degrade(parts, broken);
    }
  }

  private void open(NodeParts<R> parts, Mailbox.Letter letter) {
    if (letter instanceof Mailbox.Letter.Received received) {
      if (quarantine != null) {
        receiveInQuarantine(parts.core(), quarantine, received.from(), received.message());
        return;
      }
      if (parts.core().isForeign(received.from())) {
        String danger = parts.announcements().foreign(received.from().peer());
        if (danger != null) {
          degrade(parts, new IllegalStateException(danger));
        }
        return;
      }
      if (received.message() instanceof ApplicationMessage periodic
          && listener.isPeriodic(periodic.payload())) {
        listener.applicationMessage(received.from().peer(), periodic.payload());
        return;
      }
      parts.silence().heard(received.from().peer(), received.message(), nowNanos);
      if (received.message() instanceof ApplicationMessage application) {
        parts.core().servesClients(received.from().peer());
        listener.applicationMessage(received.from().peer(), application.payload());
      } else {
        parts.core().step(received.from(), received.message());
      }
    } else if (letter instanceof Mailbox.Letter.Durable durable) {
      quarantine = null;
      parts.core().durable(durable.batchNumber());
    } else if (letter instanceof Mailbox.Letter.StorageAnswer answer) {
      answer.answer().run();
    } else if (letter instanceof Mailbox.Letter.Disconnected disconnected) {
      disconnected(parts, disconnected.peer());
    } else if (letter instanceof Mailbox.Letter.Progressed progressed && quarantine == null) {
      parts.silence().progressed(progressed.peer(), nowNanos);
      parts.core().linkProgressed(progressed.peer());
    } else if (letter instanceof Mailbox.Letter.Task task) {
      task.task().run();
    }
  }

  private void disconnected(NodeParts<R> parts, PeerId peer) {
    boolean wasLeader = peer.equals(parts.core().leader().orElse(null));
    parts.core().peerDisconnected(peer);
    if (wasLeader) {
      emit(parts); // now, or the remaining tasks of this turn would still send to that leader
      listener.leaderDisconnected(peer);
    }
  }

  private void receiveInQuarantine(RaftCore core, Quarantine state, Sender from, Message message) {
    if (message instanceof ApplicationMessage application) {
      listener.applicationMessage(from.peer(), application.payload());
    } else if (Quarantine.bringsAddresses(message)) {
      core.step(from, message);
      transport.connect(core.contacts());
    } else if (state.isFromOwnLeader(from, message) && !state.isConfirmed()) {
      listener.leaderHeardInQuarantine(from.peer(), message.term());
    }
  }

  /** Whether this peer does not participate because its damaged store is still in place. */
  public boolean isInQuarantine() {
    return quarantine != null;
  }

  /**
   * Sets the damaged store aside and rejoins with an empty one. Call it only when a leader named by
   * {@link NodeListener#leaderHeardInQuarantine} has since confirmed that it has a quorum.
   */
  public void heal() {
    if (quarantine != null) {
      quarantine.confirm();
    }
  }

  /**
   * Takes a snapshot as soon as the present log is applied, and keeps no entry before it. Storage
   * then needs none of the files that it holds now.
   */
  public void compactLog() {
    joined().taker().compactUpTo(joined().core().lastEntry().index());
  }

  /**
   * Acts on what the core wants done.
   *
   * @return whether there may be more to do, because callbacks ran or the core got new input
   */
  private boolean emit(NodeParts<R> parts) {
    Ready ready = parts.core().takeReady();
    if (ready.configurationChanged()) {
      transport.configured(parts.core().configurationAt(Long.MAX_VALUE));
      transport.connect(parts.core().contacts());
    }
    for (Outbound outbound : ready.messages()) {
      transport.send(parts.core().sender(), outbound.receivers(), outbound.message());
    }
    if (ready.batch() != null) {
      storage.persist(ready.batch());
    }
    for (LogStorage.Fetch fetch : ready.fetches()) {
      storage.fetch(fetch);
    }
    if (ready.roleChanged()) {
      roleChanged(parts);
    }
    for (Ready.SnapshotNeed need : ready.snapshotsToSend()) {
      parts.sender().begin(need);
    }
    for (Ready.ReceivedReply reply : ready.snapshotReplies()) {
      parts.sender().onReply(reply);
    }
    for (Ready.ReceivedChunk chunk : ready.snapshotChunks()) {
      parts.receiver().onChunk(chunk);
    }
    if (parts.core().role() != Role.LEADER) {
      parts.sender().stop(); // after the loops above: they act on wishes of the time before
    }
    parts.requests().answerReads(ready);
    parts.requests().endTransferWhenOver();
    parts.announcements().noteReady(nowNanos);
    return ready.roleChanged()
        || !ready.snapshotChunks().isEmpty()
        || !ready.reads().isEmpty()
        || !ready.failedReads().isEmpty();
  }

  private void roleChanged(NodeParts<R> parts) {
    RaftCore core = parts.core();
    if (core.leader().isPresent()) {
      transport.connect(core.contacts()); // without a former leader that removed itself
    }
    parts.requests().roleChanged();
    listener.roleChanged(core.role(), core.currentTerm(), core.leader());
  }

  /** When {@link #turn} must be called at the latest if nothing arrives. */
  @Override
  public long nextWakeNanos() {
    return nextWakeNanos;
  }

  /**
   * Runs a task on the loop. Any thread.
   *
   * @return false when the mailbox is full or the node is closed: the task will not run
   */
  public boolean execute(Runnable task) {
    return mailbox.offerTask(task);
  }

  /**
   * Whether the last turn finished all tasks that had arrived when it began. If more arrive than
   * one turn takes, this stays false until a later turn finishes them. Only then may the caller
   * conclude that a client was silent.
   */
  public boolean isHeardOut() {
    return mailbox.isSettled();
  }

  /**
   * Sets what a turn asks between two requests or entries: whether it has taken so long that the
   * rest must wait for the next one. Without it the counts in {@link NodeLimits} are the only
   * bounds. Before the first turn.
   */
  public void endTurnsWhen(BooleanSupplier isLong) {
    turnIsLong = isLong;
  }

  /** Whether the turn under way is long, as {@link #endTurnsWhen} says. On the loop. */
  public boolean isTurnLong() {
    return turnIsLong.getAsBoolean();
  }

  /** Sets what is called (by any thread) when the mailbox turns non-empty. Any thread. */
  @Override
  public void onWork(Runnable wakeUp) {
    mailbox.onWork(wakeUp);
  }

  /**
   * Proposes a command. The callback may be called before this method returns when the proposal is
   * refused.
   *
   * @param command owned by the node from now on; at most {@link NodeLimits#commandBytesMax} bytes
   * @throws IllegalArgumentException if the command is longer
   */
  public void propose(byte[] command, ProposalCallback<R> callback) {
    if (command.length > settings.limits().commandBytesMax()) {
      throw new IllegalArgumentException(
          "a command of "
              + command.length
              + " bytes exceeds commandBytesMax "
              + settings.limits().commandBytesMax());
    }
    if (closing || closed) {
      callback.failed(new ProposalFailure.Busy(settings.self() + " is closing"));
      return;
    }
    joined().requests().propose(command, callback);
  }

  /**
   * Confirms that this peer leads: the callback hears {@code confirmed} when a majority followed it
   * in a round begun after this call and the state machine is as new as the log was at this call.
   */
  public void readIndex(ReadCallback callback) {
    if (closed) {
      callback.failed(new ProposalFailure.Busy(settings.self() + " is closed"));
      return;
    }
    joined().requests().readIndex(callback);
  }

  /** Sends bytes of the layer above; they may be lost like any message. */
  public void sendApplication(PeerId to, byte[] payload) {
    if (!closed) {
      transport.send(joined().core().sender(), List.of(to), new ApplicationMessage(payload));
    }
  }

  /** Hands leadership to another voter (thesis §3.10). A later call replaces an earlier one. */
  public void transferLeadership(PeerId to, TransferCallback callback) {
    joined().requests().transferLeadership(to, callback);
  }

  /**
   * Changes the members (Raft paper §6). One change at a time; the callback may be called before
   * this method returns when it is refused.
   */
  public void changeMembership(MembershipChange change, MembershipCallback callback) {
    if (closing || closed) {
      callback.failed(new ProposalFailure.Busy(settings.self() + " is closing"));
      return;
    }
    joined().requests().changeMembership(change, callback);
  }

  /**
   * Bootstraps a cluster with the {@linkplain BootstrapPolicy initial snapshot}, if all of these
   * members report within a few election timeouts that they are empty. The callback may be called
   * before this method returns.
   *
   * @param members this peer among them
   */
  public void initialize(Configuration members, Consumer<InitOutcome> callback) {
    if (closing || closed) {
      callback.accept(new InitOutcome.Unavailable(settings.self() + " is closing"));
      return;
    }
    joined().initializer().request(members, callback);
  }

  public NodeStatus status() {
    NodeParts<R> parts = joined();
    long foreignMessages = parts.announcements().foreignMessages();
    return NodeStatus.of(
        parts.core(), nowNanos, stallNanos, mailbox.droppedMessages(), foreignMessages);
  }

  /** Whether this peer is behind a snapshot that it was sent and could not store. */
  public boolean lacksRejectedSnapshot() {
    return joined().receiver().lacksRejected();
  }

  /** The core, for tests and checks. Only the owner of the loop may use it. */
  public RaftCore core() {
    return joined().core();
  }

  /**
   * Begins a graceful stop: no more proposals, and a leader hands leadership to the peer that is
   * most up to date and stays until that peer can serve, for one election timeout at most. Keep
   * turning until {@link #isClosed()}, then {@link #close()}.
   */
  public void beginClose() {
    if (closing || closed) {
      return;
    }
    closing = true;
    closeDeadlineNanos = nowNanos + settings.timing().electionTimeoutMaxNanos();
    RaftCore core = joined().core();
    core.successor().ifPresent(core::transferLeadership);
    handsOver = core.transferTarget().isPresent();
  }

  private void advanceClose(RaftCore core) {
    boolean handedOver =
        core.role() == Role.LEADER
            ? core.transferTarget().isEmpty()
            : !handsOver || hasServingLeader(core);
    boolean settled = !joined().requests().hasProposals() && handedOver;
    if (settled || nowNanos - closeDeadlineNanos >= 0) {
      quiet = true;
    }
  }

  /** Until then the successor may need this peer's vote, and its copy of the term's first entry. */
  private static boolean hasServingLeader(RaftCore core) {
    return core.leader().isPresent() && core.termAt(core.commitIndex()) == core.currentTerm();
  }

  /** Whether the node is closed, or its graceful stop is complete. */
  public boolean isClosed() {
    return quiet || closed;
  }

  /**
   * Stops at once: fails what is pending, closes transport and storage (blocks until what was
   * handed to storage is written). May be called without {@link #beginClose}.
   */
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    mailbox.close().forEach(Runnable::run);
    NodeParts<R> parts = joined;
    if (parts != null) {
      parts.taker().abort();
      parts.receiver().abandon();
      parts.initializer().abort(settings.self() + " is closed");
      parts.requests().failAll(settings.self() + " is closed");
    }
    transport.close();
    storage.close();
  }

  private void degrade(NodeParts<R> parts, RuntimeException cause) {
    nextWakeNanos = nowNanos + settings.timing().heartbeatNanos();
    if (parts.core().degradedReason().isPresent()) {
      return;
    }
    String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
    parts.core().degrade(reason);
    parts.sender().stop();
    parts.taker().abort();
    parts.initializer().abort(reason);
    parts.requests().failAll(reason);
    parts.core().takeReady();
    listener.roleChanged(Role.FOLLOWER, parts.core().currentTerm(), Optional.empty());
    listener.degraded(reason);
  }

  private void restored(SnapshotDescriptor snapshot) {
    joined().taker().restored();
    listener.restored(snapshot.last());
  }

  /** See {@link Transport#linkTo}. */
  public LinkState linkTo(PeerId peer) {
    return transport.linkTo(peer);
  }

  /** Hands what the transport brings to the loop. */
  private final class Arrivals implements Transport.Listener {
    @Override
    public void received(Sender from, Message message) {
      mailbox.received(from, message);
    }

    @Override
    public void progressed(PeerId peer) {
      mailbox.progressed(peer);
    }

    @Override
    public void disconnected(PeerId peer) {
      mailbox.disconnected(peer);
    }
  }

  /** The position of the last applied entry; {@link EntryId#NONE} when there is none. */
  public EntryId lastApplied() {
    RaftCore core = joined().core();
    long term = core.termAt(core.appliedIndex());
    return term < 0 ? EntryId.NONE : new EntryId(term, core.appliedIndex());
  }
}
