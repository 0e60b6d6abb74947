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
import io.holdfast.client.Lease;
import io.holdfast.client.LossReason;
import io.holdfast.locks.command.Command;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Compares what the Java client tells a timed thread with the log: no lease is handed out or stays
 * valid whose hold has ended, and none is lost or refused before its time.
 */
public final class LeaseCheck implements Ledger.Listener, ClientNetwork.Tap {
  private static final long MILLI = 1_000_000;

  /** The client counts the rest of a wait, and reads the wall clock, in whole milliseconds. */
  private static final long ROUNDING_MILLIS = 2;

  private final SimWorld world;
  private final Ledger ledger;
  private final ClockBounds clocks;
  private final SessionCheck sessions;
  private final Map<String, Claim> claims = new HashMap<>();

  /** When the request left whose answer first brought a grant; 0 if an event brought it. */
  private final Map<Grant, Long> askedForNanos = new HashMap<>();

  /** When each client last asked for a session. */
  private final Map<ClientHost, Long> openingNanos = new HashMap<>();

  /** Claims that nothing has stood in the way of. */
  private final List<Claim> uncontended = new ArrayList<>();

  private final Set<Report> reported = new HashSet<>();

  /** Holds whose release has left the client. */
  private final Set<Grant> givenBack = new HashSet<>();

  /** A client was told that a hold has ended. */
  private record Report(ClientHost host, String lock, long token) {}

  LeaseCheck(SimWorld world, Ledger ledger, ClockBounds clocks, SessionCheck sessions) {
    this.sessions = sessions;
    this.world = world;
    this.ledger = ledger;
    this.clocks = clocks;
  }

  /** How many grants have reached a Java client, of any workload. */
  public long grants() {
    return askedForNanos.size();
  }

  public Claim asks(ClientHost host, Claim.Terms terms) {
    Claim claim = new Claim("t" + claims.size(), host, terms, clocks.fastestNanos());
    if (terms.holdMillis() > 0) {
      claim.holdEndNanos = host.wallNanos() + terms.holdMillis() * MILLI;
    }
    claims.put(claim.owner, claim);
    uncontended.add(claim);
    ledger.open().forEach(this::noteContention);
    world.note(host.name(), () -> "requests " + claim);
    return claim;
  }

  private void noteContention(Stake stake) {
    uncontended.forEach(it -> it.contended = it.terms.locks().contains(stake.lock.value()));
    uncontended.removeIf(it -> it.contended || it.wantedUntilNanos <= world.now());
  }

  /** The fiber needs none of the claim's locks after that time. */
  public void over(Claim claim, long keepMillis) {
    // If the service refuses to keep the lock, the client keeps it from the refusal on.
    claim.wantedUntilNanos = world.now() + 2 * keepMillis * MILLI;
  }

  boolean isUnwanted(Stake stake) {
    Claim claim = claims.get(stake.asked.owner());
    return claim != null && claim.wantedUntilNanos <= world.now();
  }

  public Optional<Claim> claimOf(Stake stake) {
    return Optional.ofNullable(claims.get(stake.asked.owner()));
  }

  @Override
  public void began(Stake stake, Entry entry) {
    noteContention(stake);
    Claim claim = claimOf(stake).orElse(null);
    if (claim != null && claim.refusedIn == stake.session.id()) {
      world.violate("retry", claim + " was refused, but gets " + stake + " afterwards");
    }
    if (claim == null || !stake.isHold()) {
      return;
    }
    world.note("log", () -> entry.index() + " begins " + stake);
    if (stake.asked.holdMillis() != claim.terms.holdMillis()) {
      world.violate("timed-end", claim + " is granted for " + stake.asked.holdMillis() + " ms");
    }
    for (Stake other : ledger.open()) {
      if (other != stake
          && other.lock.equals(stake.lock)
          && other.session.equals(stake.session)
          && other.asked.owner().equals(claim.owner)) {
        if (isReplaced(claim, other)) {
          world.coverage().exempt("retry: second grant while the first is given back");
        } else {
          world.violate("retry", claim + " has " + stake + " besides " + other);
        }
      }
    }
  }

  /** The client gives back a grant that came too late, and its next acquire may overtake that. */
  private boolean isReplaced(Claim claim, Stake hold) {
    return claim.leases.isEmpty() && givenBack.contains(new Grant(hold.lock.value(), hold.token));
  }

  @Override
  public void sent(ClientNetwork.Exchange exchange) {
    if (exchange.request() instanceof Request.Release release) {
      givenBack.add(new Grant(release.lock(), release.token()));
    } else if (exchange.request() instanceof Request.Acquire one) {
      attempted(one.owner(), exchange);
    } else if (exchange.request() instanceof Request.AcquireAll all) {
      attempted(all.owner(), exchange);
    } else if (exchange.request() instanceof Request.OpenSession) {
      openingNanos.put(exchange.client(), exchange.sentNanos());
    }
  }

  private void attempted(String owner, ClientNetwork.Exchange attempt) {
    Claim claim = claims.get(owner);
    if (claim != null) {
      claim.lastAttempt = attempt;
    }
  }

  /**
   * The fiber is told that a limit is reached. If its client has asked for a new session since the
   * last attempt, the refusal is of that session, and the attempt belongs to a lost one.
   */
  public void refused(Claim claim) {
    ClientNetwork.Exchange last = claim.lastAttempt;
    if (last != null && last.sentNanos() > openingNanos.getOrDefault(claim.host, 0L)) {
      claim.refusedIn = last.request().session();
    } else if (last != null) {
      world.coverage().exempt("retry: refusal of a new session");
    }
  }

  @Override
  public void kept(Stake hold, Entry entry) {
    ended(hold, entry);
  }

  @Override
  public void ended(Stake stake, Entry entry) {
    Claim claim = claimOf(stake).orElse(null);
    if (claim != null && stake.isHold()) {
      world.note("log", () -> entry.index() + " ends " + stake + ": " + entry.command());
      for (Lease lease : claim.leases) {
        if (lease.token() == stake.token && lease.lock().equals(stake.lock.value())) {
          checkDistrusted(claim, lease, entry);
        }
      }
    }
  }

  @Override
  public void delayEnded(Stake delay, Entry entry) {
    ended(delay, entry);
  }

  /** The fiber gets a lease. */
  public void leased(Claim claim, Lease lease) {
    world.mix(lease.token());
    world.note(claim.host.name(), () -> claim.owner + " got " + lease);
    claim.leases.add(lease);
    Stake hold = ledger.hold(lease.lock(), lease.token()).orElse(null);
    if (hold == null || !hold.asked.owner().equals(claim.owner)) {
      world.violate("history", claim + " has " + lease + ", which the log did not grant to it");
      return;
    }
    sessions.leased(lease, hold);
    if (claim.terms.holdMillis() > 0) {
      checkEndsWithin(claim, lease, claim.terms.holdMillis());
      // However late the news is, the client counts from at most half a TTL after the grant.
      long ageMillis = clocks.atLeastNanosSince(hold.beganNanos) / MILLI;
      long endMillis = claim.terms.holdMillis() + hold.session.ttlMillis() / 2 + ROUNDING_MILLIS;
      checkEndsWithin(claim, lease, Math.max(0, endMillis - ageMillis));
      long leftMillis = Math.min(claim.terms.holdMillis(), endMillis - ageMillis);
      claim.holdOverNanos = claim.host.wallNanos() + (leftMillis + ROUNDING_MILLIS) * MILLI;
    }
    Entry end = hold.end;
    if (end == null) {
      return;
    }
    checkNotReported(claim, lease);
    long askedNanos = askedForNanos.getOrDefault(new Grant(lease.lock(), lease.token()), 0L);
    if (lease.isValid() && askedNanos > hold.endedNanos) {
      world.violate(
          "lease",
          "%s gets a valid lease by a request that left %d ms after %s ended %s"
              .formatted(claim, (askedNanos - hold.endedNanos) / MILLI, end.command(), hold));
    }
    checkDistrusted(claim, lease, Objects.requireNonNullElse(hold.freedBy(), end));
  }

  private void checkNotReported(Claim claim, Lease lease) {
    if (lease.isValid() && reported.contains(new Report(claim.host, lease.lock(), lease.token()))) {
      world.violate(
          "lease", claim + " gets " + lease + " after its client was notified that the hold ended");
    }
  }

  /** Only an administrator can end a hold before its client has given it up. */
  private void checkDistrusted(Claim claim, Lease lease, Entry end) {
    if (!lease.isValid() || claim.host.isDead()) {
      return;
    }
    Command cause = end.command();
    if (cause instanceof Command.ForceRelease || cause instanceof Command.CloseSession) {
      world.coverage().exempt("lease: valid until the revocation arrives");
    } else if (clocks.areExact() || cause instanceof Command.Release) {
      world.violate(
          "lease",
          "%s trusts %s for %d ms more, though %s has ended its hold"
              .formatted(claim, lease, lease.remaining().toMillis(), cause));
    } else {
      world.coverage().exempt("lease: valid beyond its hold, with wrong clocks");
    }
  }

  /** The fiber has set the end of a lease. */
  public void endsAfter(Claim claim, Lease lease, long millis) {
    world.coverage().mark("lease: end set by its holder");
    claim.setEndNanos = claim.host.wallNanos() + millis * MILLI;
    long leftMillis = Math.max(0, (claim.holdOverNanos - claim.host.wallNanos()) / MILLI + 1);
    checkEndsWithin(claim, lease, Math.min(millis, leftMillis));
  }

  private void checkEndsWithin(Claim claim, Lease lease, long millis) {
    if (lease.remaining().toNanos() > millis * MILLI) {
      world.violate(
          "timed-end",
          "%s trusts %s for %d ms more, but it must end within %d ms"
              .formatted(claim, lease, lease.remaining().toMillis(), millis));
    }
  }

  /** The fiber is told of a loss. */
  public void lost(Claim claim, Lease lease, LossReason reason) {
    world.note(claim.host.name(), () -> claim.owner + " lost " + lease + ": " + reason);
    world.coverage().mark("lease: lost as " + reason);
    boolean stands =
        ledger.hold(lease.lock(), lease.token()).filter(hold -> hold.end == null).isPresent();
    boolean early =
        claim.host.wallNanos() + ROUNDING_MILLIS * MILLI
            < Math.min(claim.holdEndNanos, claim.setEndNanos);
    boolean groundless =
        switch (reason) {
          case REVOKED -> stands;
          case HOLD_EXPIRED -> stands && early;
          case CLOSED -> !claim.host.isClosed();
          case CLIENT_FAILED -> true;
          case EXPIRED, SESSION_ENDED -> false; // SessionCheck judges the loss of the session.
        };
    if (groundless) {
      world.violate("lease", claim + " loses " + lease + " as " + reason + " without cause");
    }
  }

  /** The fiber is told that the lock was not granted within its time to wait. */
  public void notGranted(Claim claim) {
    long passedMillis = (clocks.fastestNanos() - claim.askedNanos) / MILLI;
    long waitMillis = claim.terms.waitMillis();
    if (waitMillis < 0 || passedMillis + ROUNDING_MILLIS < waitMillis) {
      world.violate("timed-end", claim + " is refused after " + passedMillis + " ms");
    } else if (!claim.contended) {
      world.violate("history", claim + " is refused, but its locks were free throughout");
    }
  }

  /** The fiber is told that its release succeeded. */
  public void released(Claim claim, Lease lease, long keepMillis) {
    Stake hold = ledger.hold(lease.lock(), lease.token()).orElseThrow();
    if (hold.keepMillis != keepMillis || (keepMillis == 0 && hold.end == null)) {
      world.violate(
          "history",
          "%s released %s to be kept for %d ms, but the log did not do that"
              .formatted(claim, lease, keepMillis));
    }
  }

  @Override
  public void pushed(Event event) {
    if (event instanceof Event.Granted granted) {
      askedForNanos.putIfAbsent(new Grant(granted.lock(), granted.token()), 0L);
    } else if (event instanceof Event.GrantedAll granted) {
      granted.grants().forEach(grant -> askedForNanos.putIfAbsent(grant, 0L));
    } else if (event instanceof Event.Revoked revoked) {
      Optional.ofNullable(claims.get(revoked.owner()))
          .ifPresent(it -> reported.add(new Report(it.host, revoked.lock(), revoked.token())));
    }
  }

  @Override
  public void answered(ClientNetwork.Exchange exchange, Reply reply) {
    if (reply instanceof Reply.Granted granted) {
      askedForNanos.putIfAbsent(new Grant(granted.lock(), granted.token()), exchange.sentNanos());
    } else if (reply instanceof Reply.GrantedAll granted) {
      granted.grants().forEach(grant -> askedForNanos.putIfAbsent(grant, exchange.sentNanos()));
    } else if (exchange.request() instanceof Request.Check check) {
      if (reply instanceof Reply.Checked checked && !checked.current()) {
        world.coverage().mark("client: a check finds that its hold has ended");
        reported.add(new Report(exchange.client(), check.lock(), check.token()));
      }
    }
  }
}
