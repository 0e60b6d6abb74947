package io.holdfast.chaos.sim.clients;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.checks.HistoryRecorder;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.Ledger.Entry;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.chaos.sim.plan.Tenancy;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.view.LockView;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.util.random.RandomGenerator;

/**
 * An administrator who resizes the semaphore of the recorded threads, which keep naming its first
 * limit. Resizes come at random times and when a wait begins, and are part of the semaphore's
 * history.
 */
final class ResizeProbe implements Ledger.Listener {
  static final String SEMAPHORE = "sem-0";
  static final int CLIENTS_LIMIT = 3;

  private static final LockName NAME = LockName.of(SEMAPHORE);
  private static final int LIMIT_MAX = 5;
  private static final double RUNS = 0.6;

  private final SimWorld world;
  private final Cluster cluster;
  private final HistoryRecorder recorder;
  private final RandomGenerator random;
  private final OneShotCalls calls;
  private final boolean active;
  private int limit = CLIENTS_LIMIT;
  private boolean resized;
  private boolean inFlight;

  ResizeProbe(SimWorld world, Cluster cluster, Tenancy tenancy, HistoryRecorder recorder) {
    this.recorder = recorder;
    this.world = world;
    this.cluster = cluster;
    this.random = world.random().of("resize-probe", 0);
    this.calls = new OneShotCalls(world, cluster, tenancy.administrator(), random);
    this.active = SeededRandom.chance(random, RUNS);
  }

  /** A restored cluster must begin with the limit of its backup. */
  void restoredFrom(LockStateMachine backup) {
    limit = backup.locks().find(NAME).map(LockView::semaphoreLimit).orElse(CLIENTS_LIMIT);
    resized = limit != CLIENTS_LIMIT;
    if (resized) {
      world.coverage().mark("resize: limit restored from a backup");
      history().ok(recorder.resizes(SEMAPHORE, limit), null, world.now());
    }
  }

  void start() {
    if (active) {
      cluster.later(
          SeededRandom.between(random, 300, 2_500) * 1_000_000,
          () -> {
            resize(1 + random.nextInt(LIMIT_MAX));
            start();
          });
    }
  }

  private HistoryBuilder history() {
    return recorder.builder(SEMAPHORE);
  }

  /** Few stay open in the history: one is in flight. */
  private void resize(int newLimit) {
    if (inFlight || cluster.isHealing()) {
      return;
    }
    inFlight = true;
    // Not counted: a restored cluster remembers the ids of the old one.
    RequestId id = RequestId.of("resize-" + random.nextLong());
    Request.Resize request = new Request.Resize(SEMAPHORE, newLimit, id);
    long process = recorder.resizes(SEMAPHORE, request.limit());
    calls.insist(request, reply -> answered(request, process, reply));
  }

  private void answered(Request.Resize request, long process, Reply reply) {
    inFlight = false;
    if (reply instanceof Reply.Resized) {
      history().ok(process, null, world.now());
    } else if (reply instanceof Reply.Failed failed && failed.error() == ErrorCode.LIMIT_EXCEEDED) {
      history().notDone(process, world.now());
    } else {
      world.violate("resize", request + " gets " + reply);
    }
  }

  @Override
  public void began(Stake stake, Entry entry) {
    if (active && stake.lock.equals(NAME) && !stake.isHold() && random.nextBoolean()) {
      boolean belowTheWait = stake.mode.permits() > 1 && random.nextBoolean();
      int newLimit = belowTheWait ? stake.mode.permits() - 1 : 1 + random.nextInt(LIMIT_MAX);
      cluster.later(random.nextInt(5_000_000), () -> resize(newLimit));
    }
  }

  @Override
  public void applied(Entry entry) {
    if (entry.result() instanceof CommandResult.Resized result && result.lock().equals(NAME)) {
      if (result.previousLimit() != limit && (resized || result.previousLimit() != 0)) {
        world.violate("resize", "the limit was " + limit + ", and the log says " + result);
      }
      limit = result.limit();
      resized = true;
    }
  }
}
