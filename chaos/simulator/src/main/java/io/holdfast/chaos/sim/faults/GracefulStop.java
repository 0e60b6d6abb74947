package io.holdfast.chaos.sim.faults;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.locks.command.LockName;
import io.holdfast.raft.sim.SimWorld;
import java.util.Random;
import java.util.function.LongSupplier;

/**
 * Stops a peer in the steps that a server takes on SIGTERM, and starts it again. A request that the
 * peer refuses meanwhile must have no effect.
 */
final class GracefulStop {
  private static final long TIMEOUT_NANOS = 2_000_000_000;
  private static final long TTL_MILLIS = 3_000;
  private static final long POLL_NANOS = 1_000_000;

  /** Time for the last answers to leave, before the connections close. */
  private static final long EXIT_NANOS = 2_000_000;

  private final SimWorld world;
  private final Cluster cluster;
  private final ServicePeer peer;
  private final int life;
  private final LongSupplier downNanos;

  /**
   * @param downNanos how long the peer stays down; called at its exit, which a pause can delay
   */
  GracefulStop(SimWorld world, Cluster cluster, ServicePeer peer, LongSupplier downNanos) {
    this.world = world;
    this.cluster = cluster;
    this.peer = peer;
    this.life = peer.lives();
    this.downNanos = downNanos;
  }

  /** Half of the stops have a timeout so short that requests are still in flight. */
  void begin(Random choices) {
    long timeoutNanos = choices.nextBoolean() ? TIMEOUT_NANOS : choices.nextLong(5 * POLL_NANOS);
    if (peer.isUp() && !peer.isStopping()) {
      world.note(peer.id(), () -> "begins to stop");
      acquireOnce();
      peer.beginStop();
      closeWhenDrained(world.now() + timeoutNanos);
    }
  }

  /** Other clients repeat a refused request, which would hide that it took effect. */
  private void acquireOnce() {
    String lock = "stop-" + peer.id() + "-" + life;
    Request acquire =
        new Request.Acquire(0, TTL_MILLIS, null, lock, "stop", AcquireMode.exclusive(), 0);
    new DirectClient("stop")
        .send(
            peer,
            acquire,
            reply -> {
              if (reply instanceof Reply.Failed failed && failed.error().definite()) {
                world.afterMillis(TTL_MILLIS / 2, () -> checkFree(lock, failed));
              }
            });
  }

  private void checkFree(String lock, Reply.Failed refusal) {
    if (cluster
        .leader()
        .filter(it -> it.machine().locks().isTaken(LockName.of(lock)))
        .isPresent()) {
      world.violate("history", lock + " is held, although its acquire got " + refusal);
    }
  }

  private void closeWhenDrained(long deadlineNanos) {
    boolean drained = peer.service().isReadyToExit();
    if (peer.isPaused() || (!drained && world.now() < deadlineNanos)) {
      inThisLife(POLL_NANOS, () -> closeWhenDrained(deadlineNanos));
      return;
    }
    world.coverage().mark(drained ? "stop: drained" : "stop: timed out");
    peer.pauseUntil(world.now() + 2 * EXIT_NANOS); // the event loop has ended
    peer.node().close();
    peer.service().abandonCalls("the peer stopped");
    inThisLife(
        EXIT_NANOS,
        () -> {
          cluster.crash(peer);
          cluster.later(downNanos.getAsLong(), () -> cluster.restart(peer));
        });
  }

  private void inThisLife(long delayNanos, Runnable step) {
    cluster.later(
        delayNanos,
        () -> {
          if (peer.isUp() && peer.lives() == life) {
            step.run();
          }
        });
  }
}
