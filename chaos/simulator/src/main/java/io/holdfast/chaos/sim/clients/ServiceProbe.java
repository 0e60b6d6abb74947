package io.holdfast.chaos.sim.clients;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens a session, reads a lock and closes the session at each peer. The Java client would leave a
 * peer that does not serve, and so hide it.
 */
public final class ServiceProbe {
  private static final long TTL_MILLIS = 3_000;
  private static final long RETRY_MILLIS = 100;

  private final SimWorld world;
  private final Map<ServicePeer, Visit> visits = new HashMap<>();

  public ServiceProbe(SimWorld world) {
    this.world = world;
  }

  /** Why these peers do not serve yet. The first call that finds a peer ready starts its client. */
  public List<String> obstacles(Collection<ServicePeer> peers) {
    List<String> obstacles = new ArrayList<>();
    for (ServicePeer peer : peers) {
      String obstacle;
      if (!peer.isUp()) {
        obstacle = "is down";
      } else if (!peer.service().state().ready()) {
        obstacle = "is not ready: it " + peer.service().state().detail();
      } else {
        obstacle = visits.computeIfAbsent(peer, it -> new Visit(it).begin()).obstacle;
      }
      if (obstacle != null) {
        obstacles.add(peer.id() + " " + obstacle);
      }
    }
    return obstacles;
  }

  private final class Visit {
    private final ServicePeer peer;
    private final DirectClient client = new DirectClient("");
    private @Nullable String obstacle;

    private Visit(ServicePeer peer) {
      this.peer = peer;
    }

    private Visit begin() {
      String name = "service-" + peer.id().value() + "-" + world.now();
      ask(new Request.OpenSession(name, TTL_MILLIS, name), this::read);
      return this;
    }

    private void read(Reply opened) {
      if (opened instanceof Reply.SessionOpened it) {
        ask(new Request.GetLock("service", false), state -> close(it.session()));
      } else {
        begin();
      }
    }

    private void close(long session) {
      ask(
          new Request.CloseSession(session),
          closed -> {
            world.coverage().mark("liveness: peer serves after the faults");
            obstacle = null;
          });
    }

    /** Repeats the request until it is served. Only a majority can say that a session expired. */
    private void ask(Request request, Consumer<Reply> then) {
      obstacle = "does not answer " + request;
      Runnable retry = () -> world.afterMillis(RETRY_MILLIS, () -> ask(request, then));
      Consumer<Reply> answered =
          reply -> {
            if (reply instanceof Reply.Failed it && it.error() != ErrorCode.SESSION_EXPIRED) {
              obstacle = "answers " + request + " with " + reply;
              retry.run();
            } else {
              world.after(0, () -> then.accept(reply));
            }
          };
      if (!client.send(peer, request, answered)) {
        retry.run();
      }
    }
  }
}
