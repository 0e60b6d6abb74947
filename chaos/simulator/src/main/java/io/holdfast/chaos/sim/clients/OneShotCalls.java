package io.holdfast.chaos.sim.clients;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.sim.SimWorld;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Sends each request over a connection of its own to any peer, as HTTP behind a load balancer. */
public final class OneShotCalls {
  private static final long TIMEOUT_MILLIS = 700;
  private static final long TIMEOUT_MILLIS_MAX = 30_000;
  private static final int RETRY_MILLIS_MAX = 60;

  private final SimWorld world;
  private final Cluster cluster;
  private final String principal;
  private final RandomGenerator random;

  public OneShotCalls(SimWorld world, Cluster cluster, String principal, RandomGenerator random) {
    this.world = world;
    this.cluster = cluster;
    this.principal = principal;
    this.random = random;
  }

  /** Repeats a request until its answer is final, or the faults end. */
  public void insist(Request request, Consumer<Reply> then) {
    insist(request, TIMEOUT_MILLIS, 1, then);
  }

  /**
   * The same for one of many callers. Each unknown outcome doubles its timeout, or their retries
   * would outrun a slow log and leave a backlog of minutes.
   */
  void insistWithBackoff(Request request, Consumer<Reply> then) {
    insist(request, TIMEOUT_MILLIS, 2, then);
  }

  private void insist(Request request, long timeoutMillis, int growth, Consumer<Reply> then) {
    once(
        request,
        timeoutMillis,
        reply -> {
          if (reply instanceof Reply.Failed failed && failed.error().retryable()) {
            long next =
                failed.error().definite()
                    ? timeoutMillis
                    : Math.min(timeoutMillis * growth, TIMEOUT_MILLIS_MAX);
            world.afterMillis(
                1 + random.nextInt(RETRY_MILLIS_MAX), () -> insist(request, next, growth, then));
          } else {
            then.accept(reply);
          }
        });
  }

  /** Sends a request once. Without an answer in time, its outcome is unknown. */
  void once(Request request, Consumer<Reply> then) {
    once(request, TIMEOUT_MILLIS, then);
  }

  private void once(Request request, long timeoutMillis, Consumer<Reply> then) {
    if (cluster.isHealing()) {
      return;
    }
    ServicePeer peer = cluster.peers().get(random.nextInt(cluster.peers().size()));
    AtomicBoolean answered = new AtomicBoolean();
    Consumer<Reply> first =
        reply -> {
          if (!answered.getAndSet(true)) {
            world.note("http", () -> request + " <- " + peer.id() + " " + reply);
            world.after(0, () -> then.accept(reply));
          }
        };
    if (new DirectClient(principal).send(peer, request, first)) {
      world.afterMillis(
          timeoutMillis,
          () -> first.accept(Reply.Failed.of(ErrorCode.OUTCOME_UNKNOWN, "no answer")));
    } else {
      first.accept(Reply.Failed.of(ErrorCode.UNAVAILABLE, "connection refused"));
    }
  }
}
