package io.holdfast.chaos.sim.clients;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.raft.sim.SimWorld;
import java.util.random.RandomGenerator;

/**
 * A client that makes the state large: it opens many sessions that outlive the run, and takes a
 * lock in each. Together they fill more than two snapshot chunks of production size.
 */
public final class Ballast {
  /** Released at once, and kept for longer than any run. */
  static final String KEPT_LOCK = lock(0);

  private static final int SESSIONS = 1_100;
  private static final int IN_FLIGHT = 100;
  private static final long LASTS_MILLIS = 600_000;
  private static final String METADATA = "ballast".repeat(70);
  private static final String OWNER = "ballast";

  private final OneShotCalls calls;
  private int begun;

  public Ballast(SimWorld world, Cluster cluster, RandomGenerator random) {
    calls = new OneShotCalls(world, cluster, "", random);
  }

  private static String lock(int number) {
    return "ballast/" + number;
  }

  public void start() {
    for (int i = 0; i < IN_FLIGHT; i++) {
      openNext();
    }
  }

  private void openNext() {
    if (begun == SESSIONS) {
      return;
    }
    String lock = lock(begun++);
    calls.insistWithBackoff(
        new Request.OpenSession(lock, LASTS_MILLIS, METADATA),
        reply -> {
          if (reply instanceof Reply.SessionOpened opened) {
            acquire(opened.session(), lock);
          } else {
            openNext();
          }
        });
  }

  private void acquire(long session, String lock) {
    calls.insistWithBackoff(
        new Request.Acquire(session, 0, RequestId.of(1), lock, OWNER, AcquireMode.exclusive(), 0),
        reply -> {
          if (lock.equals(KEPT_LOCK) && reply instanceof Reply.Granted granted) {
            calls.insistWithBackoff(
                new Request.Release(
                    session, RequestId.of(2), 0, lock, OWNER, granted.token(), LASTS_MILLIS),
                released -> openNext());
          } else {
            openNext();
          }
        });
  }
}
