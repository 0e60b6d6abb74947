package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.client.AccessDeniedException;
import io.holdfast.client.ElectionListener;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Leader;
import io.holdfast.client.Lease;
import io.holdfast.client.LockChange;
import io.holdfast.client.WatchListener;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.sim.RaftInvariants;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Watches and observed elections: each event once, in the order of the log, none missing and none
 * made up; leaders with growing tokens, each with the value it published.
 */
public final class Observers implements Ledger.Listener, ServicePeer.Listener, ClientNetwork.Tap {
  public static final String ELECTION = "election";
  public static final String WATCHED = "lock-";

  /** Makes a snapshot so large that its transfer takes several chunks. */
  private static final int PADDING_MAX = 4_000;

  /** A reset follows its cause within this time. */
  private static final long RESET_NANOS_MAX = 1_000_000_000;

  private final SimWorld world;
  private final Ledger ledger;
  private final RaftInvariants invariants;
  private final Calm calm;
  private final String padding;

  /** Whether one turn may bring more events than a peer keeps for its watches. */
  private final boolean hasBursts;

  private final Set<Seen> truth = new HashSet<>();
  private final List<Seen> truthInOrder = new ArrayList<>();
  private final List<Watching> watches = new ArrayList<>();
  private final List<Observing> observations = new ArrayList<>();

  /** Each client's latest request for a watch. */
  private final Map<ClientHost, ClientNetwork.Exchange> asked = new HashMap<>();

  /** When each peer last installed a snapshot, which skips events. */
  private final Map<ServicePeer, Long> restoredNanos = new HashMap<>();

  /** The beginning or the end of a hold of a watched lock. */
  public record Seen(long index, String lock, long token, boolean granted) {}

  Observers(SimWorld world, Cluster cluster, Plan plan, Calm calm) {
    this.hasBursts = plan.hasLargeState();
    this.ledger = cluster.ledger();
    this.invariants = cluster.invariants();
    this.calm = calm;
    this.world = world;
    boolean large = SeededRandom.chance(world.random().of("padding", 0), 0.5);
    this.padding = large ? " ".repeat(PADDING_MAX) : "";
  }

  /** What watches must show, in order; it grows with the log. */
  public List<Seen> happened() {
    return truthInOrder;
  }

  @Override
  public void sent(ClientNetwork.Exchange exchange) {
    if (exchange.request() instanceof Request.Watch) {
      asked.put(exchange.client(), exchange);
    }
  }

  @Override
  public void restored(ServicePeer peer, EntryId last) {
    restoredNanos.put(peer, world.now());
  }

  /** A watch that has been quiet may resume at a peer whose window has passed its position. */
  private boolean mayHaveGap(ClientHost host, long sinceNanos) {
    ClientNetwork.Exchange request = asked.get(host);
    return request != null
        && Math.max(request.sentNanos(), restoredNanos.getOrDefault(request.peer(), 0L))
            > sinceNanos;
  }

  /** Two of the clients watch. */
  void begin(ClientHost host) {
    if (host.number() == 0) {
      watch(host);
    } else if (host.number() == 1) {
      Observing observing = new Observing(host);
      observations.add(observing);
      var unused = host.client().election(ELECTION).observe(observing);
    }
  }

  private void watch(ClientHost host) {
    Watching watching = new Watching(host);
    watches.add(watching);
    var unused = host.client().watch(WATCHED, watching);
  }

  /** A watch covers all that is applied after its first confirmation. */
  @Override
  public void answered(ClientNetwork.Exchange exchange, Reply reply) {
    for (Watching watching : watches) {
      if (watching.host == exchange.client()
          && reply instanceof Reply.Watching
          && watching.from == Long.MAX_VALUE) {
        watching.from = ledger.appliedIndex();
      }
    }
  }

  /** The value that a leader publishes: it names its token. */
  public String publishes(Lease lease) {
    return value(lease.token());
  }

  private String value(long token) {
    return "token " + token + padding;
  }

  @Override
  public void began(Ledger.Stake stake, Ledger.Entry entry) {
    note(stake, entry.index(), true);
  }

  @Override
  public void ended(Ledger.Stake stake, Ledger.Entry entry) {
    note(stake, entry.index(), false);
  }

  @Override
  public void delayEnded(Ledger.Stake delay, Ledger.Entry entry) {
    note(delay, entry.index(), false);
  }

  private void note(Ledger.Stake stake, long index, boolean granted) {
    if (stake.isHold() && stake.lock.value().startsWith(WATCHED)) {
      Seen seen = new Seen(index, stake.lock.value(), stake.token, granted);
      truth.add(seen);
      truthInOrder.add(seen);
    }
  }

  /** Events that a living client has not seen yet; empty once the run is at rest. */
  public Optional<String> missing() {
    return watches.stream()
        .filter(watching -> !watching.host.isDead())
        .flatMap(watching -> watching.missing(Long.MAX_VALUE).stream())
        .findFirst()
        .or(() -> observations.stream().flatMap(it -> it.outdated().stream()).findFirst());
  }

  private void checkRefusal(ClientHost host, HoldfastException why) {
    if (why instanceof AccessDeniedException && host.access().wasEverRefused()) {
      world.coverage().exempt("watch: ended by refused credentials");
    } else if (!host.isClosed()) {
      world.violate("watch", "a watch of " + host.name() + " ends with " + why);
    }
  }

  private final class Watching implements WatchListener {
    private final ClientHost host;
    private final Set<Seen> seen = new HashSet<>();
    private long from = Long.MAX_VALUE;
    private long last;

    private Watching(ClientHost host) {
      this.host = host;
    }

    @Override
    public void changed(LockChange change) {
      if (change.index() < last) {
        world.violate("watch", host.name() + " saw " + change + " after index " + last);
      }
      missing(change.index()).ifPresent(gap -> world.violate("watch", gap + ", but of " + change));
      last = change.index();
      from = Math.min(from, change.index());
      boolean granted = change.type() == LockChange.Type.GRANTED;
      boolean freed =
          change.type() == LockChange.Type.RELEASED
              || change.type() == LockChange.Type.EXPIRED
              || change.type() == LockChange.Type.FORCED;
      if (granted || freed) {
        Seen event = new Seen(change.index(), change.lock(), change.token(), granted);
        world.mix(event.index() * 2 + (granted ? 1 : 0));
        if (!seen.add(event)) {
          world.violate("watch", host.name() + " saw twice: " + change);
        } else if (!truth.contains(event)) {
          world.violate("watch", host.name() + " saw an event that did not happen: " + change);
        }
      }
    }

    @Override
    public void reset(long index) {
      world.coverage().mark("watch: events lost and told so");
      boolean invented = index > invariants.committed();
      long causeNanos = world.now() - RESET_NANOS_MAX;
      if (invented
          || (!hasBursts && !mayHaveGap(host, causeNanos) && calm.isSteady(host, causeNanos))) {
        world.violate("watch", host.name() + " is reset to index " + index + " without cause");
      }
      world
          .coverage()
          .exempt("watch: events skipped by a reset, in a fault, burst, move or snapshot");
      seen.clear();
      last = index;
      from = index + 1;
    }

    @Override
    public void refused(HoldfastException why) {
      watches.remove(this);
      checkRefusal(host, why);
      if (!host.isClosed()) {
        world.afterMillis(500, () -> host.execute(() -> watch(host)));
      }
    }

    private Optional<String> missing(long belowIndex) {
      if (from == Long.MAX_VALUE && belowIndex == Long.MAX_VALUE) {
        return Optional.of("no peer has confirmed the watch of " + host.name());
      }
      return truthInOrder.stream()
          .filter(happened -> happened.index() < belowIndex)
          .filter(happened -> happened.index() > from && !seen.contains(happened))
          .findFirst()
          .map(happened -> host.name() + " was never notified of " + happened);
    }
  }

  private final class Observing implements ElectionListener {
    private final ClientHost host;
    private long last;

    private boolean namesLeader;

    private Observing(ClientHost host) {
      this.host = host;
    }

    /** At rest there is no leader. */
    private Optional<String> outdated() {
      return namesLeader && !host.isDead()
          ? Optional.of(host.name() + " still names the leader with token " + last)
          : Optional.empty();
    }

    @Override
    public void refused(HoldfastException why) {
      namesLeader = false;
      checkRefusal(host, why);
    }

    @Override
    public void leader(Optional<Leader> told) {
      namesLeader = told.isPresent();
      if (told.isEmpty()) {
        return;
      }
      Leader leader = told.get();
      world.mix(leader.token());
      if (ledger.hold(ELECTION, leader.token()).isEmpty()) {
        world.violate("election", host.name() + " saw " + leader + ", which the log never elected");
      }
      if (leader.token() < last) {
        world.violate("election", host.name() + " saw leader " + leader + " after token " + last);
      }
      last = leader.token();
      if (leader.value().isPresent() && !leader.value().get().equals(value(leader.token()))) {
        world.violate("election", host.name() + " saw " + leader + " with another leader's value");
      }
    }
  }
}
