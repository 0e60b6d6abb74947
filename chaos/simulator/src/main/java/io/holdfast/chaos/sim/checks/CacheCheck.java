package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Event;
import io.holdfast.api.Grant;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.Ledger.Entry;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.Lease;
import io.holdfast.locks.command.Command;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compares the leases of caching threads with each other, with the log and with what their clients
 * were told. A <em>reuse</em> is a lease of a hold that has had one before.
 */
public final class CacheCheck implements Ledger.Listener, ClientNetwork.Tap {
  /** The names of the locks that are checked begin so. */
  static final String PREFIX = "cached-";

  /** A holder has its recall by this many keep-alives at a peer that has applied the wait. */
  private static final int KEEP_ALIVES_MAX = 2;

  /** A cache of this size never evicts one of the simulator's locks. */
  private static final int LOCKS_MAX = 100;

  private final SimWorld world;
  private final Ledger ledger;
  private final ClockBounds clocks;
  private final SessionCheck sessions;
  private final Calm calm;

  /** The last use of each lock by each client, by the name of both. */
  private final Map<List<String>, Use> lastUses = new HashMap<>();

  /** Acquires and leases that have not ended, oldest first. */
  private final List<Use> open = new ArrayList<>();

  private final Set<Grant> leased = new HashSet<>();
  private final Map<String, Long> lastExclusiveTokens = new HashMap<>();

  /** When a client's core first acted on the recall or the revocation of a hold. */
  private final Map<Grant, Long> recalledNanos = new HashMap<>();

  private final Map<Grant, Long> revokedNanos = new HashMap<>();

  /** Cached holds that a request waits for, and whose recall has not arrived. */
  private final Map<Stake, Unheard> unheard = new LinkedHashMap<>();

  /** Per lock, a cached hold that only one acquire has asked for, so its client must keep it. */
  private final Map<String, Grant> undisputed = new HashMap<>();

  private long reuses;

  /** One acquire, and its lease. */
  public static final class Use {
    public record Terms(String lock, boolean shared, boolean cached) {
      /** The owner is the client, because a hold is reused only under the same owner. */
      public DistributedLock at(ClientHost host) {
        DistributedLock named = host.client().lock(lock).owner(host.name());
        DistributedLock inMode = shared ? named.shared() : named;
        return cached ? inMode.cached() : inMode;
      }

      boolean excludes(Terms other) {
        return lock.equals(other.lock) && !(shared && other.shared);
      }
    }

    final ClientHost host;
    public final Terms terms;
    private @Nullable Lease lease;

    /** By its client's clock, which stands still during a suspend. */
    private long endedNanos;

    /** Whether its lock was in use, held or awaited when it asked, or since. */
    private boolean contended;

    private Use(ClientHost host, Terms terms) {
      this.host = host;
      this.terms = terms;
    }

    private boolean isFor(Stake stake) {
      return terms.lock().equals(stake.lock.value());
    }

    private boolean trusts(Stake hold) {
      return lease != null
          && lease.token() == hold.token
          && terms.lock().equals(hold.lock.value())
          && lease.isValid()
          && !host.isDead();
    }

    @Override
    public String toString() {
      return host.name() + " with " + terms + (lease == null ? "" : " and token " + lease.token());
    }
  }

  private static final class Unheard {
    private final long index;
    private final long sinceNanos;
    private int keepAlives;

    private Unheard(long index, long sinceNanos) {
      this.index = index;
      this.sinceNanos = sinceNanos;
    }
  }

  CacheCheck(SimWorld world, Ledger ledger, ClockBounds clocks, SessionCheck sessions, Calm calm) {
    this.sessions = sessions;
    this.calm = calm;
    this.world = world;
    this.ledger = ledger;
    this.clocks = clocks;
  }

  public long reuses() {
    return reuses;
  }

  public Use asks(ClientHost host, Use.Terms terms) {
    Use use = new Use(host, terms);
    open.removeIf(it -> it.host.isDead());
    use.contended = ledger.open().stream().anyMatch(it -> it.lock.value().equals(terms.lock()));
    for (Use other : open) {
      if (other.host == host && other.terms.lock().equals(terms.lock())) {
        other.contended = true;
        use.contended = true;
      }
    }
    open.add(use);
    undisputed.remove(terms.lock());
    world.note(host.name(), () -> "asks for " + terms);
    return use;
  }

  /** The acquire has failed, or its lease is about to be released. */
  public void ended(Use use) {
    open.remove(use);
    use.endedNanos = use.host.nanoTime();
    lastUses.put(List.of(use.host.name(), use.terms.lock()), use);
    world.note(use.host.name(), () -> "is done as " + use);
  }

  /** The lock was not granted within the time to wait. */
  public void checkWasBusy(Use use) {
    if (!use.contended) {
      world.violate("history", use + " is refused, but its lock was free throughout");
    }
  }

  /** An unused hold may stay in the cache until a request waits for it or its idle time is over. */
  boolean isUnwanted(Stake stake) {
    Use last = lastUses.get(List.of(stake.asked.owner(), stake.lock.value()));
    if (last == null) {
      return false;
    }
    for (Use use : open) {
      if (use.host.number() == last.host.number()
          && use.terms.lock().equals(stake.lock.value())
          && (use.lease == null
              ? !leased.contains(grantOf(stake))
              : use.lease.token() == stake.token)) {
        return false;
      }
    }
    return !stake.cached
        || isWanted(stake)
        || last.host.nanoTime() - last.endedNanos > last.host.cacheIdleTime().toNanos();
  }

  public void leased(Use use, Lease lease) {
    use.lease = lease;
    world.mix(lease.token());
    world.note(use.host.name(), () -> "got " + lease);
    Stake hold = ledger.hold(use.terms.lock(), lease.token()).orElse(null);
    if (hold == null
        || hold.session.id() != lease.session()
        || hold.mode.lockMode().isAlone() == use.terms.shared()) {
      world.violate("cached-token", use + " has a lease that the log did not grant to it");
      return;
    }
    sessions.leased(lease, hold);
    if (!leased.add(grantOf(hold))) {
      reuses++;
      checkReuse(use, hold);
    }
    if (hold.end == null) {
      checkToken(use, hold);
    } else {
      checkDistrusted(use, hold, Objects.requireNonNullElse(hold.freedBy(), hold.end));
    }
    for (Use other : open) {
      if (other != use && !use.terms.shared() && other.trusts(hold)) {
        world.violate("cached-lease", use + " begins beside " + other);
      }
    }
  }

  private static Grant grantOf(Stake hold) {
    return new Grant(hold.lock.value(), hold.token);
  }

  private void checkToken(Use use, Stake hold) {
    long last = lastExclusiveTokens.getOrDefault(use.terms.lock(), 0L);
    if (hold.token < last) {
      world.violate("cached-token", use + " begins after an exclusive lease with token " + last);
    } else if (!use.terms.shared()) {
      lastExclusiveTokens.put(use.terms.lock(), hold.token);
    }
  }

  /** A lease may begin just before an event and reach its thread after it, at the same instant. */
  private void checkReuse(Use use, Stake hold) {
    world.coverage().mark(use.terms.shared() ? "cached: shared reuse" : "cached: exclusive reuse");
    if (!use.terms.cached() || !hold.cached) {
      world.violate("cached-token", use + " reuses a hold that is not cached");
    }
    if (recalledNanos.getOrDefault(grantOf(hold), Long.MAX_VALUE) < world.now()) {
      world.violate("cached-recall", use + " begins after its client got the recall");
    }
    if (revokedNanos.getOrDefault(grantOf(hold), Long.MAX_VALUE) < world.now()) {
      world.violate("cached-lease", use + " begins after its client learned that the hold ended");
    }
    if (sessions.isAtRisk(hold.session.id())) {
      world.violate("cached-alarm", use + " begins while its session is at risk");
    }
    for (Use earlier : open.subList(0, open.indexOf(use))) {
      if (earlier.host == use.host && earlier.terms.cached() && earlier.terms.excludes(use.terms)) {
        // Its callback may be in the queue already.
        use.host.execute(() -> checkServed(earlier, use));
      }
    }
  }

  private void checkServed(Use earlier, Use later) {
    if (earlier.lease == null && open.contains(earlier)) {
      world.violate("cached-order", later + " overtakes " + earlier);
    }
  }

  @Override
  public void delayEnded(Stake delay, Entry entry) {
    open.forEach(use -> checkDistrusted(use, delay, entry));
  }

  /** Only an administrator can end a hold before its client has given it up. */
  private void checkDistrusted(Use use, Stake hold, Entry end) {
    Command cause = end.command();
    if (!use.trusts(hold)) {
      return;
    }
    if (cause instanceof Command.ForceRelease || cause instanceof Command.CloseSession) {
      world.coverage().mark("cached: revoked while in use");
      world.coverage().exempt("lease: valid until the revocation arrives");
    } else if (clocks.areExact() || cause instanceof Command.Release) {
      world.violate("cached-lease", use + " is valid, though " + cause + " has ended its hold");
    } else {
      world.coverage().exempt("lease: valid beyond its hold, with wrong clocks");
    }
  }

  @Override
  public void began(Stake stake, Entry entry) {
    if (!stake.isHold() && stake.asked.waitMillis() == 0 && !isCached(stake)) {
      world.violate("cached-recall", stake + " is a try, and no cached hold is in its way");
    }
    if (!mayBeCached(stake)) {
      return;
    }
    world.note("log", () -> entry.index() + " begins " + stake);
    open.forEach(use -> use.contended |= use.isFor(stake));
    boolean waited = !Ledger.Asked.by(entry.command()).equals(Optional.of(stake.asked));
    if (stake.cached && !waited && open.stream().filter(it -> it.isFor(stake)).count() == 1) {
      undisputed.put(stake.lock.value(), grantOf(stake));
    } else {
      undisputed.remove(stake.lock.value());
    }
    if (!stake.isHold()) {
      for (Stake hold : ledger.open()) {
        if (hold.cached
            && hold.lock.equals(stake.lock)
            && !recalledNanos.containsKey(grantOf(hold))) {
          unheard.putIfAbsent(hold, new Unheard(entry.index(), world.now()));
        }
      }
    } else if (stake.cached && isWanted(stake)) {
      world.violate("cached-recall", stake + " is cached although a request waits");
    }
  }

  private static boolean mayBeCached(Stake stake) {
    String lock = stake.lock.value();
    return lock.startsWith(PREFIX);
  }

  private boolean isCached(Stake wait) {
    return ledger.open().stream().anyMatch(it -> it.cached && it.lock.equals(wait.lock));
  }

  private boolean isWanted(Stake hold) {
    return ledger.open().stream().anyMatch(it -> !it.isHold() && it.lock.equals(hold.lock));
  }

  @Override
  public void ended(Stake stake, Entry entry) {
    if (mayBeCached(stake)) {
      world.note("log", () -> entry.index() + " ends " + stake + ": " + entry.command());
      unheard.keySet().removeIf(hold -> hold == stake || !isWanted(hold));
      open.forEach(use -> checkDistrusted(use, stake, entry));
    }
  }

  /** Without a fault, an open client releases an undisputed hold only after its idle time. */
  @Override
  public void sent(ClientNetwork.Exchange exchange) {
    if (!(exchange.request() instanceof Request.Release release)) {
      return;
    }
    Grant grant = new Grant(release.lock(), release.token());
    if (!undisputed.remove(release.lock(), grant) || !leased.contains(grant)) {
      return;
    }
    ClientHost host = exchange.client();
    Stake hold = ledger.hold(release.lock(), release.token()).orElseThrow();
    if (hold.end == null
        && !host.isClosed()
        && host.cachedLocksMax() >= LOCKS_MAX
        && world.now() - hold.beganNanos < host.cacheIdleTime().toNanos() / 2
        && calm.isSteady(host, hold.beganNanos)
        && !sessions.wasAtRisk(hold.session.id())) {
      world.violate("cached-hand-over", host.name() + " releases " + hold + " without cause");
    }
  }

  @Override
  public void pushed(Event event) {
    if (event instanceof Event.Recall recall) {
      Grant grant = new Grant(recall.lock(), recall.token());
      world.coverage().mark(leased.contains(grant) ? "cached: recall" : "cached: early recall");
      recalledNanos.putIfAbsent(grant, world.now());
      unheard.keySet().removeIf(hold -> grantOf(hold).equals(grant));
    } else if (event instanceof Event.Revoked revoked) {
      revokedNanos.putIfAbsent(new Grant(revoked.lock(), revoked.token()), world.now());
    }
  }

  @Override
  public void answered(ClientNetwork.Exchange exchange, Reply reply) {
    if (reply instanceof Reply.Granted granted && !granted.cached()) {
      undisputed.remove(granted.lock());
    }
    if (!(exchange.request() instanceof Request.KeepAlive keepAlive)
        || !(reply instanceof Reply.KeptAlive)) {
      return;
    }
    unheard.forEach(
        (hold, recall) -> {
          if (hold.session.id() != keepAlive.session()
              || exchange.sentNanos() <= recall.sinceNanos) {
            return;
          }
          if (exchange.peerIndex() < recall.index) {
            world.coverage().exempt("cached-recall: keep-alive at a peer behind the wait");
          } else if (exchange.attaching() && !calm.isSteady(exchange.client(), recall.sinceNanos)) {
            world.coverage().exempt("cached-recall: keep-alive during an attach, in a fault");
          } else if (++recall.keepAlives >= KEEP_ALIVES_MAX) {
            world.violate(
                "cached-recall",
                "%s is not recalled after %d keep-alives at a peer that had applied the wait at %d"
                    .formatted(hold, KEEP_ALIVES_MAX, recall.index));
          }
        });
  }
}
