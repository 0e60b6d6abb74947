package io.holdfast.chaos.sim.clients;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.checks.HistoryRecorder;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.Ledger.Asked;
import io.holdfast.chaos.sim.cluster.Ledger.Entry;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.chaos.sim.plan.Tenancy;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.locks.Command;
import io.holdfast.locks.CommandResult;
import io.holdfast.locks.LockName;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.LockView;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * An administrator who resizes the semaphore of the recorded threads, which keep naming its first
 * limit. Resizes come at random times and when a wait begins, and some are repeated after later
 * ones. After every entry, the semaphore is judged against the limit that the commands set.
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
  private final List<Request.Resize> answered = new ArrayList<>();
  private final Set<String> nonces = new HashSet<>();
  private int limit = CLIENTS_LIMIT;
  private boolean resized;
  private boolean inFlight;
  private boolean triedTooEarly;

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
    limit = backup.lock(NAME).map(LockView::semaphoreLimit).orElse(CLIENTS_LIMIT);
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

  /** Few stay open in the history: one is in flight, and one is sent below the feature level. */
  private void resize(int newLimit) {
    boolean tooEarly = cluster.ledger().level() < Command.RESIZE_LEVEL;
    if (inFlight || cluster.isHealing() || (tooEarly && triedTooEarly)) {
      return;
    }
    inFlight = true;
    triedTooEarly |= tooEarly;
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
      answered.add(request);
      if (random.nextInt(3) == 0) {
        repeat(answered.get(random.nextInt(answered.size())));
      }
    } else if (reply instanceof Reply.Failed failed && failed.error() == ErrorCode.LIMIT_EXCEEDED) {
      history().notDone(process, world.now());
    } else if (reply.equals(request.op().notInForce())) {
      world.coverage().mark("resize: refused below its feature level");
      history().info(process, world.now()); // A delayed earlier attempt may still take effect.
    } else {
      world.violate("resize", request + " gets " + reply);
    }
  }

  /** A leader that was deposed before the level came into force refuses it. */
  private void repeat(Request.Resize request) {
    calls.insist(
        request,
        reply -> {
          world.coverage().mark("resize: repeated");
          if (!reply.repeated() && !reply.equals(request.op().notInForce())) {
            world.violate("resize", request + " was answered, and its retry gets " + reply);
          }
        });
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
  public void ended(Stake stake, Entry entry) {
    if (!(entry.command() instanceof Command.Resize resize)) {
      return;
    }
    if (stake.isHold()) {
      world.violate("resize", resize + " ends " + stake);
    } else if (stake.mode.permits() > resize.limit()) {
      world.coverage().mark("resize: oversized wait cancelled");
    }
  }

  @Override
  public void applied(Entry entry) {
    if (entry.command() instanceof Command.Resize resize
        && entry.result() instanceof CommandResult.Resized result) {
      if (!nonces.add(resize.nonce())) {
        world.violate("resize", resize + " takes effect again");
      }
      if (result.previousLimit() != limit && (resized || result.previousLimit() != 0)) {
        world.violate("resize", "the limit was " + limit + ", and the log says " + result);
      }
      limit = resize.limit();
      resized = true;
    }
    if (entry.result() instanceof CommandResult.LimitMismatch refusal
        && refusal.lock().equals(NAME)) {
      world.coverage().mark("resize: oversized acquire refused");
      if (Asked.by(entry.command()).orElseThrow().items().get(0).mode().permits() <= limit) {
        world.violate(
            "resize", entry.command() + " is within the limit " + limit + ", and refused");
      }
    }
    checkSemaphore(entry);
  }

  private void checkSemaphore(Entry entry) {
    int out = 0;
    boolean granted = false;
    List<Stake> waits = new ArrayList<>();
    for (Stake stake : cluster.ledger().open()) {
      if (stake.lock.equals(NAME) && stake.isHold()) {
        out += stake.mode.permits();
        granted |= stake.index == entry.index();
      } else if (stake.lock.equals(NAME)) {
        waits.add(stake);
      }
    }
    if (entry.result() instanceof CommandResult.Resized && (granted || out > limit)) {
      world
          .coverage()
          .mark(granted ? "resize: waiter granted" : "resize: lowered below the holders");
    }
    if (granted && out > limit) {
      violate(entry, "a grant leaves " + out + " permits held");
    }
    if (!waits.isEmpty() && out + waits.get(0).mode.permits() <= limit) {
      violate(entry, waits.get(0) + " is not granted, with " + out + " permits held");
    }
    for (Stake wait : waits) {
      if (wait.mode.permits() > limit) {
        violate(entry, wait + " can never be granted");
      }
    }
  }

  private void violate(Entry entry, String what) {
    world.violate("resize", "under the limit " + limit + ", after " + entry + ": " + what);
  }
}
