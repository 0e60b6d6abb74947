package io.holdfast.chaos.sim.clients;

import io.holdfast.api.Reply;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.plan.Tenancy;
import io.holdfast.client.ClientListener;
import io.holdfast.client.Lease;
import io.holdfast.client.LockChange;
import io.holdfast.client.WatchListener;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.raft.sim.PeerClock;
import io.holdfast.raft.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Java clients that outlive clusters, with their leases, pending calls and watches. They must carry
 * nothing from one cluster to the next, and go on working there.
 */
public final class Survivors {
  /** The longest that any cluster grants, so that a lease can outlast the next one's start. */
  public static final long TTL_MILLIS = Tenancy.TTL_CEILING_MILLIS;

  private static final String CHECK = "succession";
  private static final String PREFIX = "lasting-";
  private static final int LOCKS = 2;
  private static final int CLIENTS = 3;

  /** Above the numbers of a cluster's own clients. */
  private static final int FIRST_CLIENT = 500;

  /** Outside the accounts of the others. */
  private static final int LEAVING_CLIENT = 510;

  private static final int STEP_MILLIS_MAX = 600;

  private final SimWorld world;
  private final List<Survivor> all = new ArrayList<>();

  /** Closes its session as the next cluster takes over, where that id may be a stranger's. */
  private @Nullable Survivor leaving;

  public Survivors(SimWorld world) {
    this.world = world;
  }

  /** Whether the hold is in the session of a survivor, which outlasts the liveness phase. */
  static boolean owns(Ledger.Stake hold) {
    return hold.lock.value().startsWith(PREFIX);
  }

  /** This cluster has the addresses from now on. The clients start with the first one. */
  public void meet(Cluster cluster) {
    for (int i = 0; i < LOCKS; i++) {
      cluster.ledger().follow(PREFIX + i);
    }
    if (all.isEmpty()) {
      for (int i = 0; i < CLIENTS; i++) {
        Survivor survivor = new Survivor(FIRST_CLIENT + i, cluster);
        all.add(survivor);
        survivor.start();
      }
    }
    all.forEach(it -> it.meet(cluster));
    Survivor closing = leaving;
    if (closing != null) {
      closing.meet(cluster);
      var unused = closing.host.closeClient();
    }
  }

  /** They rest during a cluster's liveness phase. Now each must get a lease and an event again. */
  public void resume() {
    for (Survivor survivor : all) {
      survivor.resumed = true;
      survivor.leased = false;
      survivor.notified = false;
    }
    if (!all.isEmpty()) {
      Cluster present = all.get(0).cluster;
      Survivor next = new Survivor(LEAVING_CLIENT, present);
      next.meet(present);
      var unused = next.host.client().newSessionAsync();
      leaving = next;
    }
  }

  /** The clients that still lack a lease or an event. */
  public List<String> unserved() {
    return all.stream()
        .filter(it -> !it.leased || !it.notified)
        .map(it -> it.host.name() + (it.leased ? " with events" : " with a lease"))
        .toList();
  }

  /** The operator has waited as long as the manual asks. */
  public void checkExpired() {
    world.coverage().mark("succession: operator waits for leases");
    for (Survivor survivor : all) {
      survivor
          .trusted()
          .ifPresent(it -> survivor.fail("trusts " + it + " after the operator's wait"));
    }
  }

  private final class Survivor implements WatchListener, ClientNetwork.Tap, Ledger.Listener {
    private final RandomGenerator random;
    private final ClientHost host;

    /** What the present cluster has opened for this client. */
    private final Set<Long> sessions = new HashSet<>();

    private Cluster cluster;
    private @Nullable Lease lease;
    private boolean leaseIsOld;
    private boolean resetDue;
    private boolean resumed;
    private boolean leased;
    private boolean notified;

    private Survivor(int number, Cluster first) {
      cluster = first;
      random = world.random().of("survivor", number);
      Duration ttl = Duration.ofMillis(TTL_MILLIS);
      PeerClock clock = new PeerClock(random.nextInt(1_000_000), 0);
      host =
          new ClientHost(
              world,
              first.clientNetwork(),
              new ClientHost.Settings(number, first.endpoints(), ttl, ttl.multipliedBy(2), clock),
              random,
              new ClientListener() {});
    }

    private void start() {
      var unused = host.client().watch(PREFIX, this);
      next();
    }

    private void meet(Cluster next) {
      resetDue = next != cluster;
      cluster = next;
      resumed = false;
      leaseIsOld = true;
      sessions.clear();
      trusted().ifPresent(it -> world.coverage().mark("succession: lease outlives its cluster"));
      host.meet(next.clientNetwork());
      next.clientNetwork().tap(this);
      next.ledger().listen(this);
    }

    private Optional<Lease> trusted() {
      return Optional.ofNullable(lease).filter(Lease::isValid);
    }

    private void later(long millis, Runnable step) {
      world.afterMillis(millis, () -> host.execute(step));
    }

    private void next() {
      later(1 + random.nextInt(STEP_MILLIS_MAX), this::acquire);
    }

    private void acquire() {
      if (cluster.isHealing() && !resumed) {
        next();
        return;
      }
      var unused =
          host.client()
              .lock(PREFIX + random.nextInt(LOCKS))
              .tryAcquireAsync(Duration.ofMillis(random.nextLong(2 * TTL_MILLIS)))
              .whenComplete(
                  (found, failure) -> {
                    if (found == null || found.isEmpty()) {
                      next();
                    } else {
                      hold(found.get());
                    }
                  });
    }

    /** The last client to be served holds on, so that the cluster ends during its lease. */
    private void hold(Lease got) {
      world.mix(got.token());
      world.note(host.name(), () -> "got " + got);
      if (cluster.ledger().hold(got.lock(), got.token()).isEmpty()) {
        fail("gets " + got + ", which the present cluster did not grant");
      }
      boolean last = resumed && !leased && all.stream().allMatch(it -> it == this || it.leased);
      lease = got;
      leaseIsOld = false;
      leased = true;
      later(
          last ? TTL_MILLIS + STEP_MILLIS_MAX : random.nextInt(STEP_MILLIS_MAX),
          () -> {
            var unused = got.releaseAsync().whenComplete((nothing, failure) -> next());
          });
    }

    @Override
    public void applied(Ledger.Entry entry) {
      if (entry.command() instanceof Command.OpenSession opening
          && entry.result() instanceof CommandResult.SessionOpened opened
          && opening.metadata().equals(host.name())) {
        sessions.add(opened.session());
      }
    }

    @Override
    public void sent(ClientNetwork.Exchange exchange) {
      long session = exchange.isProbe() ? 0 : exchange.request().session();
      if (reachesPresentCluster(exchange) && session != 0 && !sessions.contains(session)) {
        fail("sends " + exchange.request() + " to a cluster in which that is not its session");
      }
    }

    @Override
    public void answered(ClientNetwork.Exchange exchange, Reply reply) {
      if (reachesPresentCluster(exchange) && leaseIsOld && reply instanceof Reply.Watching) {
        trusted().ifPresent(it -> fail("trusts " + it + " while another cluster serves it"));
      }
    }

    private boolean reachesPresentCluster(ClientNetwork.Exchange exchange) {
      return exchange.client() == host && cluster.peers().contains(exchange.peer());
    }

    @Override
    public void changed(LockChange change) {
      notified = true;
      if (resetDue) {
        fail("sees " + change + " of another cluster without a reset of its watch");
      }
    }

    @Override
    public void reset(long index) {
      if (resetDue) {
        world.coverage().mark("succession: watch reset");
      }
      resetDue = false;
    }

    private void fail(String what) {
      world.violate(CHECK, host.name() + " " + what);
    }
  }
}
