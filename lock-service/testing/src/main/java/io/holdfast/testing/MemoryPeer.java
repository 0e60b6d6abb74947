package io.holdfast.testing;

import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.driver.ProposalCallback;
import io.holdfast.raft.driver.ProposalFailure;
import io.holdfast.raft.driver.RaftNode;
import io.holdfast.raft.driver.RaftNodeSettings;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.sim.ModelDisk;
import io.holdfast.raft.sim.PeerClock;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.SimPeer;
import io.holdfast.raft.sim.SimStorage;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.service.PeerService;
import io.holdfast.service.settings.PeerServiceSettings;
import io.holdfast.service.settings.PeriodSettings;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The one peer of the cluster in memory: the service as it runs in production, on a disk that takes
 * no time.
 */
final class MemoryPeer extends SimPeer {
  static final String ADDRESS = "memory:7070";

  private static final Member SELF = new Member(new PeerId(1), "memory:7800", ADDRESS);

  /** Rare, because there is no other peer; {@link #ATTENDED_MILLIS} covers two of them. */
  private static final long HEARTBEAT_MILLIS = 1_000;

  private static final long ATTENDED_MILLIS = 2 * HEARTBEAT_MILLIS;

  private static final Timing TIMING =
      new Timing(HEARTBEAT_MILLIS, 2 * HEARTBEAT_MILLIS, 3 * HEARTBEAT_MILLIS, 0, 1, 0);

  private static final SnapshotPolicy SNAPSHOTS =
      new SnapshotPolicy(20_000, 16 << 20, 0, 1 << 20, 1);

  private static final PeerServiceSettings SERVICE =
      PeerServiceSettings.DEFAULT
          .withTimes(PeerServiceSettings.Times.DEFAULT.withAttendedStepMillis(ATTENDED_MILLIS))
          .withBatching(PeerServiceSettings.Batching.NONE);

  private final LongSupplier wallMillis;
  private final long overtakePauseMillis;
  private @Nullable PeerService service;
  private @Nullable LockStateMachine machine;
  private @Nullable RaftNode<CommandResult> node;

  MemoryPeer(SimWorld world, LongSupplier wallMillis, long overtakePauseMillis) {
    super(world, noNetwork(world), Watcher.NONE, parts(world));
    this.wallMillis = wallMillis;
    this.overtakePauseMillis = overtakePauseMillis;
  }

  private static PeerNetwork noNetwork(SimWorld world) {
    return new PeerNetwork(
        world,
        1,
        new PeerNetwork.Conditions(0, 0, 0, 0, 0, true, false),
        new PeerNetwork.Watcher() {
          @Override
          public void leaving(PeerId from, PeerId to, Message message) {}

          @Override
          public void arrived(PeerId from, PeerId to, Message message) {}
        });
  }

  private static Parts parts(SimWorld world) {
    RaftNodeSettings settings =
        RaftNodeSettings.defaults(SELF.id(), Configuration.ofVoters(List.of(SELF)))
            .withTiming(TIMING)
            .withSnapshots(SNAPSHOTS);
    return new Parts(
        SELF, settings, new ModelDisk(world), new SimStorage.Health(0, 0), new PeerClock(0, 0));
  }

  @Override
  protected long wakeNanos() {
    return 0;
  }

  @Override
  protected Program install(Machine on) {
    LockStateMachine locks = new LockStateMachine();
    machine = locks;
    PeerService serving =
        new PeerService(
            id(),
            SERVICE
                .withTimes(SERVICE.times().withOvertakePauseMillis(overtakePauseMillis))
                .withPeriods(PeriodSettings.byClock(wallMillis)),
            locks,
            on.random());
    RaftNode<CommandResult> joined = on.node(locks, serving.listener());
    serving.bind(joined);
    service = serving;
    node = joined;
    return new Program(joined, serving);
  }

  /** Whether it leads, and its newest feature level is in force. */
  boolean serves() {
    LockStateMachine known = machine;
    return isReadyLeader() && known != null && known.level() == CommandCodec.LEVEL_MAX;
  }

  PeerService service() {
    if (service == null) {
      throw new IllegalStateException("the peer was never started");
    }
    return service;
  }

  /** Ends a session like a leader that got no keep-alive for its whole TTL. */
  void expire(long session) {
    RaftNode<CommandResult> leading = node;
    if (leading == null) {
      throw new IllegalStateException("the peer was never started");
    }
    long term = leading.status().term();
    leading.execute(
        () ->
            leading.propose(
                CommandCodec.encode(
                    new Command.ExpireSessions(term, List.of(session)), wallMillis.getAsLong()),
                new ProposalCallback<>() {
                  @Override
                  public void applied(EntryId id, CommandResult result) {}

                  @Override
                  public void failed(ProposalFailure why) {
                    throw new IllegalStateException("session " + session + " stays: " + why);
                  }
                }));
  }
}
