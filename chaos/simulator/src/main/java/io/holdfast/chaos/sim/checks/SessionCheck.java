package io.holdfast.chaos.sim.checks;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.Ledger.Entry;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.client.Lease;
import io.holdfast.locks.command.Command;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Computes the life of each session of a Java client from the messages on the wire and the clocks
 * of its machine, so it also judges runs with wrong clocks. No lease is valid for longer, no
 * session is given up sooner, and a {@linkplain Calm steady} client keeps its session.
 */
public final class SessionCheck implements Ledger.Listener, ClientNetwork.Tap {
  private static final long MILLI = 1_000_000;

  /** The client reads the wall clock in whole milliseconds. */
  private static final long ROUNDING_NANOS = 2 * MILLI;

  /** A client knows of an administrator's act by this many keep-alives. */
  private static final int KEEP_ALIVES_MAX = 2;

  private final SimWorld world;
  private final Ledger ledger;
  private final Causes causes;
  private final Map<String, ClientNetwork.Exchange> firstOpenings = new HashMap<>();
  private final Map<Long, Life> lives = new HashMap<>();
  private final Map<ClientHost, Set<String>> clusters = new HashMap<>();
  private final List<Trusted> leases = new ArrayList<>();
  private final Set<Stake> everLeased = new HashSet<>();

  private record Trusted(Life life, Lease lease, Stake hold) {}

  private static final class Life {
    private final long ttlNanos;

    /** The last acknowledged keep-alive, or the opening. */
    private ClientNetwork.Exchange renewal;

    /** Leased holds that an administrator has ended, and the keep-alives since. */
    private final Map<Stake, Unheard> revoked = new HashMap<>();

    private boolean closed;
    private boolean closeSent;
    private boolean reportedExpired;
    private boolean renewedLate;

    private Life(long ttlNanos, ClientNetwork.Exchange renewal) {
      this.ttlNanos = ttlNanos;
      this.renewal = renewal;
    }

    private long ageNanos() {
      return renewal.client().nanoTime() - renewal.sentAt().monotonicNanos();
    }

    /** Includes the time for which the machine was suspended. */
    private long trueAgeNanos() {
      return renewal.client().wallNanos() - renewal.sentAt().wallNanos();
    }

    /** The client must give up at 95% of the TTL. */
    private long leftNanos() {
      return ttlNanos - ttlNanos / 20 - ageNanos();
    }
  }

  private static final class Unheard {
    private final long sinceNanos;
    private int keepAlives;

    private Unheard(long sinceNanos) {
      this.sinceNanos = sinceNanos;
    }
  }

  SessionCheck(SimWorld world, Ledger ledger, Causes causes) {
    this.world = world;
    this.ledger = ledger;
    this.causes = causes;
  }

  /**
   * Whether the session's last renewal is at least two thirds of its TTL old. The client need not
   * notice a suspend of up to 5% of the TTL.
   */
  boolean isAtRisk(long session) {
    Life life = lives.get(session);
    return life != null
        && Math.max(life.ageNanos(), life.trueAgeNanos() - life.ttlNanos / 20 - ROUNDING_NANOS)
            >= life.ttlNanos / 3 * 2;
  }

  /** Whether the session is at risk, or ever was. */
  boolean wasAtRisk(long session) {
    Life life = lives.get(session);
    return life == null || life.renewedLate || isAtRisk(session);
  }

  /** Whether the client must have given the session up, and left its holds to expire. */
  boolean hasLapsed(long session) {
    Life life = lives.get(session);
    return life != null && life.leftNanos() <= 0;
  }

  /** Whether the session has expired, in the log or for its client. One that was closed has not. */
  boolean isLost(long session, ClientHost host) {
    Life life = lives.get(session);
    return mayBeGivenUp(session, host) && (life == null || !life.closed);
  }

  /** Whether its client has a cause to give the session up. */
  boolean mayBeGivenUp(long session, ClientHost host) {
    Life life = lives.get(session);
    return hasLapsed(session)
        || !ledger.isLiving(session)
        || (life != null && life.reportedExpired)
        || clusters.getOrDefault(host, Set.of()).size() > 1;
  }

  /** When the last acknowledged keep-alive of a client's session was sent, or its opening. */
  long renewedNanos(long session) {
    return Objects.requireNonNull(lives.get(session)).renewal.sentNanos();
  }

  /** Whether the log has closed the session although its client did not ask for that. */
  boolean isClosedByAdministrator(long session) {
    Life life = lives.get(session);
    return life != null && life.closed && !life.closeSent;
  }

  /** A client's {@code close} has returned. Without a fault, it leaves no hold or wait behind. */
  public void closed(ClientHost host, long beganNanos) {
    for (Stake stake : ledger.open()) {
      Life life = lives.get(stake.session.id());
      if (life != null
          && life.renewal.client() == host
          && !stake.isKept()
          && !mayBeGivenUp(stake.session.id(), host)
          && !causes.explain(host, beganNanos)) {
        world.violate("abandoned", host.name() + " is closed, and leaves " + stake + " behind");
      }
    }
  }

  /** An application gets a lease. */
  void leased(Lease lease, Stake hold) {
    Life life = lives.get(hold.session.id());
    if (life == null) {
      world.violate("session", lease + " belongs to a session that no response has opened");
      return;
    }
    everLeased.add(hold);
    noteIfRevoked(hold);
    Trusted trusted = new Trusted(life, lease, hold);
    leases.add(trusted);
    check(trusted);
  }

  @Override
  public void kept(Stake hold, Entry entry) {
    everLeased.remove(hold);
  }

  @Override
  public void ended(Stake stake, Entry entry) {
    noteIfRevoked(stake);
  }

  /** Whether a Java client opened the session, and not a probe. */
  public boolean isOfClient(long session) {
    return lives.containsKey(session);
  }

  private void noteIfRevoked(Stake hold) {
    Life life = lives.get(hold.session.id());
    if (life != null && hold.isRevoked() && everLeased.contains(hold)) {
      life.revoked.putIfAbsent(hold, new Unheard(world.now()));
    }
  }

  @Override
  public void applied(Entry entry) {
    if (entry.command() instanceof Command.CloseSession close) {
      Life life = lives.get(close.session());
      if (life != null) {
        life.closed = true;
      }
    }
  }

  void tick() {
    leases.removeIf(it -> it.life.renewal.client().isDead() || isOver(it));
    leases.forEach(this::check);
  }

  /** A lease that is invalid after a suspend may become valid again. */
  private boolean isOver(Trusted it) {
    return !it.lease.isValid() && it.hold.end != null;
  }

  private void check(Trusted it) {
    if (!it.lease.isValid()) {
      return;
    }
    Life life = it.life;
    ClientHost host = life.renewal.client();
    long remainingNanos = it.lease.remaining().toNanos();
    if (remainingNanos > life.leftNanos()
        || life.trueAgeNanos() + remainingNanos > life.ttlNanos + ROUNDING_NANOS) {
      world.violate(
          "lease",
          "%s trusts %s for %d ms more, but sent its last acknowledged keep-alive %d ms ago"
              .formatted(
                  host.name(), it.lease, remainingNanos / MILLI, life.trueAgeNanos() / MILLI));
    }
    Unheard unheard = life.revoked.get(it.hold);
    if (unheard != null && unheard.keepAlives >= KEEP_ALIVES_MAX) {
      world.violate(
          "lease",
          "%s trusts %s after %d keep-alives at a peer that had applied its revocation"
              .formatted(host.name(), it.lease, KEEP_ALIVES_MAX));
    }
  }

  /** A client reports the loss of a session. */
  public void lost(long session, String reason) {
    Life life = lives.get(session);
    if (life == null || life.closed) {
      return;
    }
    ClientHost host = life.renewal.client();
    boolean expired = life.reportedExpired || !ledger.isLiving(session);
    if (clusters.getOrDefault(host, Set.of()).size() > 1) {
      world.coverage().exempt("session: lost by a client that met another cluster");
    } else if (!expired && life.leftNanos() > 0) {
      world.violate(
          "session",
          "%s gives up session %d %d ms early: %s"
              .formatted(host.name(), session, life.leftNanos() / MILLI, reason));
    } else if (!causes.explain(host, life.renewal.sentNanos())) {
      world.violate(
          "progress",
          "%s can reach a healthy majority, but loses session %d: %s"
              .formatted(host.name(), session, reason));
    } else {
      world.coverage().exempt("progress: session lost during a fault");
    }
  }

  @Override
  public void discarded(ClientNetwork.Exchange exchange) {
    sent(exchange);
  }

  @Override
  public void sent(ClientNetwork.Exchange exchange) {
    if (exchange.request() instanceof Request.OpenSession opening) {
      firstOpenings.putIfAbsent(opening.nonce(), exchange);
    } else if (exchange.request() instanceof Request.CloseSession close) {
      Life life = lives.get(close.session());
      if (life != null) {
        life.closeSent = true;
      }
    }
  }

  @Override
  public void answered(ClientNetwork.Exchange exchange, Reply reply) {
    Request request = exchange.request();
    if (reply instanceof Reply.Welcome welcome && welcome.cluster() != null) {
      clusters.computeIfAbsent(exchange.client(), none -> new HashSet<>()).add(welcome.cluster());
    } else if (reply instanceof Reply.SessionOpened opened
        && request instanceof Request.OpenSession opening) {
      ClientNetwork.Exchange first = firstOpenings.getOrDefault(opening.nonce(), exchange);
      lives.putIfAbsent(opened.session(), new Life(opened.ttlMillis() * MILLI, first));
    }
    Life life = lives.get(request.session());
    if (life == null) {
      return;
    }
    boolean expired =
        reply instanceof Reply.Failed failed && failed.error() == ErrorCode.SESSION_EXPIRED;
    life.reportedExpired |= expired;
    if (request instanceof Request.KeepAlive && (expired || reply instanceof Reply.KeptAlive)) {
      if (!expired && life.leftNanos() > 0 && exchange.sentNanos() > life.renewal.sentNanos()) {
        life.renewedLate |= isAtRisk(request.session());
        life.renewal = exchange;
      }
      life.revoked.forEach((hold, unheard) -> count(exchange, hold, unheard));
    }
  }

  private void count(ClientNetwork.Exchange keepAlive, Stake hold, Unheard unheard) {
    Entry end = hold.end;
    if (end == null
        || keepAlive.sentNanos() <= unheard.sinceNanos
        || unheard.keepAlives >= KEEP_ALIVES_MAX) {
      return;
    }
    if (keepAlive.peerIndex() < end.index()) {
      world.coverage().exempt("lease: keep-alive at a peer behind the revocation");
    } else {
      unheard.keepAlives++;
    }
  }
}
