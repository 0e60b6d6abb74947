package io.holdfast.chaos.sim.clients;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.raft.sim.SimWorld;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A caller that starts longest holds, kept locks and bounded waits of up to two minutes, and leaves
 * their end to the service. They span many records of the elapsed time, and several leaders.
 */
public final class LongTimers {
  private static final String HELD = "long-held";
  private static final String KEPT = "long-kept";
  private static final long TTL_MILLIS = 20_000;
  private static final long TIMER_MILLIS_MIN = 10_000;
  private static final long TIMER_MILLIS_MAX = 120_000;
  private static final long STEP_NANOS = 5_000_000_000L;

  private final Cluster cluster;
  private final RandomGenerator random;
  private final OneShotCalls calls;
  private long lastId;

  public LongTimers(SimWorld world, Cluster cluster) {
    this.cluster = cluster;
    this.random = world.random().of("long-timers", 0);
    this.calls = new OneShotCalls(world, cluster, "", random);
    cluster.ledger().follow(HELD);
    cluster.ledger().follow(KEPT);
  }

  /** Opens a session, and another when that one has ended. */
  public void start() {
    calls.insist(
        new Request.OpenSession("long-timers-" + ++lastId, TTL_MILLIS, "long-timers"),
        reply -> {
          if (reply instanceof Reply.SessionOpened opened) {
            step(opened.session());
          } else {
            cluster.later(STEP_NANOS, this::start);
          }
        });
  }

  private void step(long session) {
    calls.insist(
        new Request.KeepAlive(session),
        reply -> {
          if (reply instanceof Reply.KeptAlive) {
            startTimer(session);
            cluster.later(STEP_NANOS, () -> step(session));
          } else {
            start();
          }
        });
  }

  private void startTimer(long session) {
    long millis = random.nextLong(TIMER_MILLIS_MIN, TIMER_MILLIS_MAX);
    if (stakes(HELD) < 2) {
      // The second one waits for the first, and is granted or times out.
      acquire(session, HELD, millis, random.nextLong(TIMER_MILLIS_MIN, TIMER_MILLIS_MAX), it -> {});
    } else if (stakes(KEPT) == 0) {
      acquire(session, KEPT, 0, millis, release -> calls.insist(release, reply -> {}));
    }
  }

  private long stakes(String lock) {
    return cluster.ledger().open().stream().filter(it -> it.lock.value().equals(lock)).count();
  }

  /**
   * @param then gets the release that would keep the lock for as long as its longest hold
   */
  private void acquire(
      long session, String lock, long waitMillis, long holdMillis, Consumer<Request> then) {
    RequestId id = RequestId.of(++lastId);
    String owner = "long-" + lastId;
    calls.insist(
        new Request.Acquire(
            session,
            0,
            id,
            0,
            lock,
            owner,
            AcquireMode.exclusive(),
            waitMillis,
            holdMillis,
            null,
            null),
        reply -> {
          if (reply instanceof Reply.Granted granted) {
            then.accept(
                new Request.Release(
                    session, RequestId.of(++lastId), 0, lock, owner, granted.token(), holdMillis));
          }
        });
  }
}
