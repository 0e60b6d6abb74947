package io.holdfast.chaos.sim.checks;

import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Entrance;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Lease;
import io.holdfast.client.LockChange;
import io.holdfast.client.WatchListener;
import io.holdfast.raft.sim.EventQueue;
import io.holdfast.raft.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * While only one peer has failed, a client loses no session and no lease, none of its calls fails,
 * and it is notified of grants in time. There is no exemption.
 */
public final class FailoverCheck implements Ledger.Listener {
  /** The lock that clients wait for and watch. */
  public static final String CONTENDED = "contended";

  private static final String CHECK = "failover";

  /** A new client with time to spare gives this to a failed peer and an unreachable member. */
  private static final long DETOUR_MILLIS = 2_500;

  private final SimWorld world;
  private final Ledger ledger;
  private final Entrance entrance;
  private final long boundMillis;
  private final Set<Object> pending = new LinkedHashSet<>();

  /** By the owner of the request. */
  private final Map<String, Due> waits = new HashMap<>();

  private final List<Watcher> watchers = new ArrayList<>();
  private final Set<String> clientsWithSession = new HashSet<>();
  private long leases;

  /**
   * @param boundMillis for a waiter's request to reach the log, and for a grant to reach clients
   */
  public FailoverCheck(SimWorld world, Cluster cluster, long boundMillis) {
    this.world = world;
    this.ledger = cluster.ledger();
    this.entrance = cluster.clientNetwork().entrance();
    this.boundMillis = boundMillis;
    ledger.follow(CONTENDED);
  }

  /** Something that must happen within the bound. */
  private final class Due {
    private final String what;
    private final LongSupplier millisMax;
    private long allowedMillis;
    private EventQueue.Planned deadline;

    private Due(String what) {
      this(what, () -> boundMillis);
    }

    /**
     * @param millisMax may grow meanwhile
     */
    private Due(String what, LongSupplier millisMax) {
      this.what = what;
      this.millisMax = millisMax;
      this.allowedMillis = millisMax.getAsLong();
      this.deadline = world.afterMillis(allowedMillis, this::expire);
      pending.add(this);
    }

    private void expire() {
      long moreMillis = millisMax.getAsLong() - allowedMillis;
      if (moreMillis == 0) {
        violate("not within " + allowedMillis + " ms: " + what);
      } else {
        world.coverage().mark("failover: new client passed to the failed peer again");
        allowedMillis += moreMillis;
        deadline = world.afterMillis(moreMillis, this::expire);
      }
    }

    private void met() {
      deadline.cancel();
      pending.remove(this);
    }

    @Override
    public String toString() {
      return what;
    }
  }

  private record Call(ClientHost host, String what, CompletableFuture<?> result) {
    @Override
    public String toString() {
      return "the " + what + " of " + host.name();
    }
  }

  public void violate(String message) {
    world.violate(CHECK, message);
  }

  /** The calls and notifications that are outstanding. */
  public Set<Object> pending() {
    return pending;
  }

  public long leases() {
    return leases;
  }

  /** The listener of a client. */
  public ClientListener listener(String client) {
    return new ClientListener() {
      @Override
      public void disconnected(String address, String reason) {
        world.note(client, () -> "lost its connection to " + address + ": " + reason);
      }

      @Override
      public void sessionOpened(long session, Duration ttl) {
        clientsWithSession.add(client);
      }

      @Override
      public void sessionAtRisk(long session) {
        world.coverage().mark("failover: session at risk");
      }

      @Override
      public void sessionLost(long session, String reason) {
        violate(client + " loses session " + session + ": " + reason);
      }
    };
  }

  /** Requires a call to succeed, and then passes its result on. */
  public <T> void succeeds(
      ClientHost host, String what, CompletableFuture<T> result, Consumer<T> then) {
    Call call = new Call(host, what, result);
    world.note(host.name(), () -> "begins its " + what);
    pending.add(call);
    var unused =
        result.whenComplete(
            (value, failure) -> {
              pending.remove(call);
              if (failure == null) {
                // As a task, because a future would hide an exception.
                host.execute(() -> then.accept(value));
              } else {
                violate(call + " fails: " + failure);
              }
            });
  }

  /** An application has got a lease, which it must not lose. */
  public void leased(ClientHost host, Lease lease) {
    leases++;
    lease.onLost(reason -> violate(host.name() + " loses " + lease + ": " + reason));
    Due notification = waits.remove(lease.owner());
    if (notification != null) {
      notification.met();
    }
  }

  /** A client begins to wait for {@link #CONTENDED}, under an owner of this request alone. */
  public void waits(ClientHost host, String owner) {
    long detourMillis = clientsWithSession.contains(host.name()) ? 0 : DETOUR_MILLIS;
    LongSupplier millisMax =
        () -> boundMillis + detourMillis * Math.max(0, entrance.timesPassedToFailed(host) - 1);
    waits.put(owner, new Due("the request of " + owner + " reaches the log", millisMax));
  }

  /** The listener of a watch of {@link #CONTENDED} that begins at {@link #nextIndex}. */
  public WatchListener watcher(ClientHost host) {
    Watcher watcher = new Watcher(host);
    watchers.add(watcher);
    return watcher;
  }

  public long nextIndex() {
    return ledger.appliedIndex() + 1;
  }

  @Override
  public void began(Ledger.Stake stake, Ledger.Entry entry) {
    String owner = stake.asked.owner();
    Due logged = waits.remove(owner);
    if (logged != null) {
      logged.met();
    }
    if (stake.isHold()) {
      String grant = " is notified of the grant in entry " + entry.index();
      waits.put(owner, new Due("the waiter " + owner + grant));
      for (Watcher watcher : watchers) {
        watcher.grants.put(entry.index(), new Due("the watch of " + watcher.host.name() + grant));
      }
    }
  }

  private final class Watcher implements WatchListener {
    private final ClientHost host;
    private final SortedMap<Long, Due> grants = new TreeMap<>();

    private Watcher(ClientHost host) {
      this.host = host;
    }

    @Override
    public void changed(LockChange change) {
      Due grant = change.type() == LockChange.Type.GRANTED ? grants.remove(change.index()) : null;
      if (grant != null) {
        grant.met();
      }
    }

    /** The application reads the lock again, and so learns of the grants that it has missed. */
    @Override
    public void reset(long index) {
      world.coverage().mark("failover: watch reset");
      SortedMap<Long, Due> missed = grants.headMap(index + 1);
      missed.values().forEach(Due::met);
      missed.clear();
    }

    @Override
    public void refused(HoldfastException why) {
      violate("the watch of " + host.name() + " ends: " + why);
    }
  }
}
