package io.holdfast.service;

import io.holdfast.fixtures.Steps;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.raft.Member;
import io.holdfast.raft.driver.EventLoop;
import io.holdfast.raft.driver.RaftNode;
import io.holdfast.raft.driver.RaftNodeSettings;
import io.holdfast.raft.sim.ModelDisk;
import io.holdfast.raft.sim.PeerClock;
import io.holdfast.raft.sim.SimPeer;
import io.holdfast.raft.sim.SimStorage;
import io.holdfast.service.settings.PeerServiceSettings;
import org.jspecify.annotations.Nullable;

/** One peer that can be crashed, restarted and paused. */
public final class ServicePeer extends SimPeer {
  final ModelDisk disk;

  private final ServiceWorld world;
  private final PeerServiceSettings serviceSettings;
  private @Nullable RaftNode<CommandResult> node;
  private @Nullable PeerService service;
  private @Nullable LockStateMachine machine;

  /** Stays 0 unless the classes count their {@link Steps}. */
  long longestTurnSteps;

  ServicePeer(
      ServiceWorld world,
      Member member,
      RaftNodeSettings nodeSettings,
      PeerServiceSettings serviceSettings) {
    this(world, member, nodeSettings, serviceSettings, new ModelDisk(world.simulated()));
  }

  private ServicePeer(
      ServiceWorld world,
      Member member,
      RaftNodeSettings nodeSettings,
      PeerServiceSettings serviceSettings,
      ModelDisk disk) {
    super(
        world.simulated(),
        world.network(),
        world.invariants(),
        new Parts(
            member,
            nodeSettings,
            disk,
            new SimStorage.Health(100_000, 1_000_000),
            new PeerClock(0, 0)));
    this.world = world;
    this.disk = disk;
    this.serviceSettings = serviceSettings;
    world.invariants().add(this);
  }

  @Override
  protected Program install(Machine on) {
    LockStateMachine locks = new LockStateMachine();
    PeerService serving = new PeerService(id(), serviceSettings, locks, on.random());
    RaftNode<CommandResult> joined = on.node(locks, serving.listener());
    serving.bind(joined);
    node = joined;
    service = serving;
    machine = locks;
    return new Program(joined, new CountedLoop(serving));
  }

  private final class CountedLoop implements EventLoop {
    private final EventLoop loop;

    CountedLoop(EventLoop loop) {
      this.loop = loop;
    }

    @Override
    public void turn(long nowNanos) {
      long before = Steps.count;
      loop.turn(nowNanos);
      longestTurnSteps = Math.max(longestTurnSteps, Steps.count - before);
    }

    @Override
    public long nextWakeNanos() {
      return loop.nextWakeNanos();
    }

    @Override
    public void onWork(Runnable wakeUp) {
      loop.onWork(wakeUp);
    }
  }

  /** What is sent is taken nearly at once, so that a test can count turns. */
  @Override
  protected long wakeNanos() {
    return 1_000;
  }

  public void pauseMillis(long millis) {
    pauseUntil(world.now() + millis * 1_000_000);
  }

  @Override
  public RaftNode<CommandResult> node() {
    return running(node);
  }

  public PeerService service() {
    return running(service);
  }

  public LockStateMachine machine() {
    return running(machine);
  }

  private <T> T running(@Nullable T part) {
    if (part == null || !isUp()) {
      throw new IllegalStateException(id() + " is down");
    }
    return part;
  }
}
