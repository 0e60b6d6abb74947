package io.holdfast.chaos.sim.clients;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Event;
import io.holdfast.api.Limits;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.sim.SimWorld;
import java.util.function.Consumer;

/**
 * Waits for a lock at one peer and never leaves it, as behind a load balancer. The lock is released
 * just after a fault of that peer begins. Within a bound the waiter must hear of its grant, or its
 * keep-alives must fail, so that its session expires one TTL later.
 */
public final class UnheardGrantProbe {
  /** The service's 5 s, and a margin for slow clocks. */
  private static final long UNHEARD_MILLIS_MAX = 6_000;

  private static final long MILLI = 1_000_000;
  private static final long TTL_MILLIS = 5_000;
  private static final long KEEP_ALIVE_MILLIS = 250;

  /** After this time the fault begins even if other faults kept the waiter from queueing. */
  private static final long PREPARE_MILLIS_MAX = 2_000;

  private final SimWorld world;
  private final Cluster cluster;
  private final ServicePeer peer;
  private final int peerLife;
  private final String lock;
  private final Runnable fault;
  private final DirectClient client = new DirectClient("", this::event);
  private long holder;
  private long token;
  private long waiter;
  private long releasedNanos = Long.MAX_VALUE;
  private boolean faultBegun;
  private boolean told;

  public UnheardGrantProbe(
      SimWorld world, Cluster cluster, ServicePeer peer, String lock, Runnable fault) {
    this.world = world;
    this.cluster = cluster;
    this.peer = peer;
    this.peerLife = peer.lives();
    this.lock = lock;
    this.fault = fault;
  }

  public void start() {
    world.afterMillis(PREPARE_MILLIS_MAX, this::beginFault);
    ask(opening("holder"), Reply.SessionOpened.class, opened -> hold(opened.session()));
  }

  private void hold(long session) {
    holder = session;
    ask(
        acquire(holder, 0),
        Reply.Granted.class,
        granted -> {
          token = granted.token();
          ask(opening("waiter"), Reply.SessionOpened.class, opened -> queue(opened.session()));
        });
  }

  private void queue(long session) {
    waiter = session;
    ask(acquire(waiter, Limits.WAIT_FOR_EVER), Reply.Queued.class, queued -> release());
  }

  private void release() {
    beginFault();
    ask(
        new Request.Release(holder, RequestId.of(2), lock, "main", token),
        Reply.Released.class,
        released -> releasedNanos = world.now());
    keepAlive();
  }

  private void beginFault() {
    if (!faultBegun) {
      faultBegun = true;
      fault.run();
    }
  }

  private void keepAlive() {
    if (told) {
      return;
    }
    long unheardMillis = (world.now() - releasedNanos) / MILLI;
    ask(
        new Request.KeepAlive(waiter),
        Reply.class,
        reply -> {
          if (!told && unheardMillis > UNHEARD_MILLIS_MAX) {
            judge(reply, unheardMillis);
          }
        });
    cluster.later(KEEP_ALIVE_MILLIS * MILLI, this::keepAlive);
  }

  private void judge(Reply reply, long unheardMillis) {
    if (reply instanceof Reply.KeptAlive) {
      world.violate(
          "unheard",
          "%s renews session %d and has not notified it for %d ms that it holds %s"
              .formatted(peer.id(), waiter, unheardMillis, lock));
    } else {
      world.coverage().mark("probe: session with an unheard grant not renewed");
    }
  }

  private Request opening(String role) {
    return new Request.OpenSession(lock + "-" + role, TTL_MILLIS, "");
  }

  private Request acquire(long session, long waitMillis) {
    return new Request.Acquire(
        session, 0, RequestId.of(1), lock, "main", AcquireMode.exclusive(), waitMillis);
  }

  /** Continues only after the expected kind of reply. */
  private <R extends Reply> void ask(Request request, Class<R> expected, Consumer<R> then) {
    if (!cluster.isHealing() && peer.lives() == peerLife) {
      // The next step may crash the peer, so it runs outside the peer's turn.
      client.send(
          peer,
          request,
          reply ->
              world.after(
                  0,
                  () -> {
                    if (expected.isInstance(reply)) {
                      then.accept(expected.cast(reply));
                    }
                  }));
    }
  }

  private void event(Event event) {
    told |= event instanceof Event.Granted || event instanceof Event.WaitEnded;
  }
}
