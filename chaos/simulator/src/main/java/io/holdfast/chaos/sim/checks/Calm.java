package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a client is owed service. A client is <em>calm</em> while it runs undisturbed and
 * can reach a healthy majority with one leader; any other fault may last, but not begin or end. It
 * is <em>steady</em> once a healthy peer has served it, or it has had the time to find one, or from
 * its start if all peers have long been healthy.
 */
public final class Calm implements ClientNetwork.Tap, Causes {
  private static final long MILLI = 1_000_000;
  private static final long NEVER = Long.MAX_VALUE;

  /** A healthy peer has applied what was in the leader's log this many ticks ago. */
  private static final int LAG_TICKS = 10;

  /** The effects of a fault, such as a retry after a backoff, are over within this time. */
  private static final long SETTLE_NANOS = 1_200 * MILLI;

  private final SimWorld world;
  private final Cluster cluster;
  private final Plan plan;
  private final ClockBounds clocks;
  private final Map<ClientHost, Period> periods = new LinkedHashMap<>();
  private final Deque<Long> lastIndexes = new ArrayDeque<>();
  private long dueIndex;

  /** That of the peers alone, while all are healthy; otherwise null. */
  private @Nullable Period whole;

  /** A change in any of these ends a calm period. */
  private record Conditions(
      List<ServicePeer> usable, long term, long lives, long jumpedNanos, long disturbances) {}

  private static final class Period {
    private final Conditions conditions;
    private final long sinceNanos;
    private long steadyNanos;

    private Period(Conditions conditions, long sinceNanos, long steadyNanos) {
      this.conditions = conditions;
      this.sinceNanos = sinceNanos;
      this.steadyNanos = steadyNanos;
    }
  }

  Calm(SimWorld world, Cluster cluster, Plan plan, ClockBounds clocks) {
    this.world = world;
    this.cluster = cluster;
    this.plan = plan;
    this.clocks = clocks;
  }

  /** Since when the client is steady; the largest long if it is not. */
  long steadySince(ClientHost host) {
    Period period = periods.get(host);
    // A fault may have begun since the last tick.
    return period != null
            && period.steadyNanos <= world.now()
            && period.conditions.equals(conditions(host, healthyMajority()))
        ? period.steadyNanos
        : NEVER;
  }

  /** Whether the client has been steady from that time until now. */
  boolean isSteady(ClientHost host, long sinceNanos) {
    return steadySince(host) <= sinceNanos;
  }

  @Override
  public boolean explain(ClientHost host, long sinceNanos) {
    return !isSteady(host, sinceNanos);
  }

  /** A process that starts long after the last fault has nothing to recover from. */
  void started(ClientHost host) {
    List<ServicePeer> healthy = healthyMajority();
    Conditions now = conditions(host, healthy);
    if (whole != null
        && whole.steadyNanos <= world.now()
        && whole.conditions.equals(conditions(healthy, 0))
        && now != null
        && now.usable.equals(healthy)) {
      periods.put(host, new Period(now, world.now(), world.now()));
    }
  }

  void tick(List<ClientHost> hosts) {
    cluster.leader().ifPresent(leader -> lastIndexes.add(leader.core().lastEntry().index()));
    if (lastIndexes.size() > LAG_TICKS) {
      dueIndex = lastIndexes.remove();
    }
    List<ServicePeer> healthy = healthyMajority();
    if (healthy.size() < plan.identities()) {
      whole = null;
    } else if (whole == null || !whole.conditions.equals(conditions(healthy, 0))) {
      whole = new Period(conditions(healthy, 0), world.now(), world.now() + searchNanos(healthy));
    }
    periods.keySet().retainAll(hosts);
    for (ClientHost host : hosts) {
      Conditions now = conditions(host, healthy);
      Period period = periods.get(host);
      if (now == null) {
        periods.remove(host);
      } else if (period == null || !period.conditions.equals(now)) {
        periods.put(host, new Period(now, world.now(), world.now() + searchNanos(now.usable)));
      }
    }
  }

  /** Null if the client is not calm. */
  private @Nullable Conditions conditions(ClientHost host, List<ServicePeer> healthy) {
    ClientNetwork network = cluster.clientNetwork();
    List<ServicePeer> usable = new ArrayList<>(healthy);
    usable.removeIf(peer -> network.isCut(host.number(), peer));
    if (usable.isEmpty() || !isUndisturbed(host)) {
      return null;
    }
    return conditions(usable, network.disturbances(host.number()));
  }

  private Conditions conditions(List<ServicePeer> usable, long disturbances) {
    long lives = 0;
    for (ServicePeer peer : cluster.peers()) {
      lives += peer.lives();
    }
    long term = usable.isEmpty() ? 0 : usable.get(0).core().currentTerm();
    return new Conditions(usable, term, lives, clocks.jumpedNanos(), disturbances);
  }

  /**
   * Each useless peer may cost a request timeout and a backoff. Clients also know the addresses of
   * former and future peers, each of which refuses the connection and costs a backoff.
   */
  private long searchNanos(List<ServicePeer> usable) {
    int useless = cluster.peers().size() - usable.size();
    int vacant = plan.identities() - cluster.peers().size();
    return (2 + vacant) * SETTLE_NANOS
        + useless * (plan.client().requestTimeoutMillis() * MILLI + SETTLE_NANOS);
  }

  private boolean isUndisturbed(ClientHost host) {
    ClientNetwork network = cluster.clientNetwork();
    return !host.isDead()
        && !host.isPaused()
        && !host.access().isLimited()
        && !network.holdsBack(host.number())
        && network.delayNanosMax(host.number()) <= plan.tolerableDelayNanos();
  }

  /** The healthy peers, if they are a majority with the leader; otherwise none. */
  private List<ServicePeer> healthyMajority() {
    ServicePeer leader = cluster.leader().orElse(null);
    if (leader == null || leader.core().transferTarget().isPresent()) {
      return List.of();
    }
    PeerNetwork links = cluster.network();
    Configuration members = cluster.configuration();
    List<ServicePeer> healthy = new ArrayList<>();
    for (ServicePeer peer : cluster.peers()) {
      if (peer.isUp()
          && !peer.isPaused()
          && !peer.isStopping()
          && !peer.needsRestart()
          && !peer.isDiskFull()
          && peer.health().isWorking(world.now())
          && members.members().containsKey(peer.id())
          && peer.core().currentTerm() == leader.core().currentTerm()
          && peer.core().appliedIndex() >= dueIndex
          && (peer == leader
              || (links.isClear(peer.id(), leader.id())
                  && links.isClear(leader.id(), peer.id())))) {
        healthy.add(peer);
      }
    }
    return healthy.contains(leader) && isMajority(healthy) ? healthy : List.of();
  }

  private boolean isMajority(List<ServicePeer> peers) {
    Configuration members = cluster.configuration();
    long voters = members.members().keySet().stream().filter(members::isVoter).count();
    return !members.isJoint()
        && 2 * peers.stream().filter(it -> members.isVoter(it.id())).count() > voters;
  }

  @Override
  public void answered(ClientNetwork.Exchange exchange, Reply reply) {
    Period period = periods.get(exchange.client());
    if (period != null
        && exchange.request() instanceof Request.KeepAlive
        && reply instanceof Reply.KeptAlive
        && exchange.sentNanos() >= period.sinceNanos + SETTLE_NANOS
        && period.conditions.usable().contains(exchange.peer())) {
      period.steadyNanos = Math.min(period.steadyNanos, exchange.sentNanos());
    }
  }
}
