package io.holdfast.chaos.sim.clients;

import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.checks.Observers;
import io.holdfast.chaos.sim.checks.Observers.Seen;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.sim.SimWorld;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Watches from arbitrary indexes, at one peer after the other. It must see every event from that
 * index on, unless the peer reports that events were lost. The production client always asks from
 * an event that it has seen already, and would not notice if only that one were missing.
 */
final class WatchProbe {
  private static final int PAUSE_MILLIS_MAX = 700;
  private static final int BACK_EVENTS_MAX = 30;

  private final SimWorld world;
  private final Cluster cluster;
  private final RandomGenerator random;
  private final List<Seen> happened;

  WatchProbe(SimWorld world, Cluster cluster, Observers observers) {
    this.world = world;
    this.cluster = cluster;
    this.random = world.random().of("watch-probe", 0);
    this.happened = observers.happened();
  }

  void start() {
    world.afterMillis(random.nextInt(PAUSE_MILLIS_MAX), this::watch);
  }

  private void watch() {
    if (cluster.isHealing()) {
      return;
    }
    ServicePeer peer = cluster.peers().get(random.nextInt(cluster.peers().size()));
    int first = happened.size() - 1 - random.nextInt(BACK_EVENTS_MAX);
    long lasts = 1L + random.nextInt(PAUSE_MILLIS_MAX);
    if (peer.isUp() && first >= 0) {
      Look look = new Look(happened.get(first).index());
      Request request = new Request.Watch(null, Observers.WATCHED, look.from);
      int life = peer.lives();
      DirectClient client = new DirectClient("", look::event);
      if (client.send(peer, request, look::reply)) {
        world.afterMillis(
            lasts,
            () -> {
              if (peer.isUp() && peer.lives() == life) {
                peer.service().closed(client);
              }
            });
      }
    }
    world.afterMillis(lasts, this::watch);
  }

  /** One connection with one watch. */
  private final class Look {
    private final long from;
    private final Set<Seen> seen = new HashSet<>();
    private boolean complete = true;
    private long last;
    private int checked;

    private Look(long from) {
      this.from = from;
      this.last = from;
      while (checked < happened.size() && happened.get(checked).index() < from) {
        checked++;
      }
    }

    private void reply(Reply reply) {
      complete &= reply instanceof Reply.Watching watching && !watching.reread();
    }

    private void event(Event event) {
      complete &= !(event instanceof Event.WatchReset);
      if (complete && event instanceof Event.LockChanged change) {
        see(change);
      }
    }

    private void see(Event.LockChanged change) {
      if (change.index() > last) {
        last = change.index();
        checkSeenBefore(last);
      }
      boolean granted = change.change() == Event.Change.GRANTED;
      seen.add(new Seen(change.index(), change.lock(), change.token(), granted));
    }

    /** All events before this entry have arrived, because events come in order. */
    private void checkSeenBefore(long index) {
      while (checked < happened.size() && happened.get(checked).index() < index) {
        Seen one = happened.get(checked++);
        if (!seen.contains(one)) {
          world.violate(
              "watch", "a watch from entry " + from + " was at " + index + " without " + one);
        }
      }
      if (!seen.isEmpty()) {
        world.coverage().mark("watch: from an index of the past");
      }
    }
  }
}
