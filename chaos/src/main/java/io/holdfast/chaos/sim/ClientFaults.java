package io.holdfast.chaos.sim;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.Ledger.Entry;
import io.holdfast.chaos.sim.Ledger.Stake;
import io.holdfast.locks.Command;
import io.holdfast.locks.CommandResult;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The faults that are aimed at holds, grants and single requests. */
final class ClientFaults implements Ledger.Listener, ClientNetwork.Tap {
  private static final long MILLI = 1_000_000;

  private final SimWorld world;
  private final Cluster cluster;
  private final LeaseCheck leases;
  private final ShareCheck shares;
  private final OneShotCalls administrator;
  private final long ttlNanos;
  private final Set<String> forced = new HashSet<>();
  private final List<Delayed> delayed = new ArrayList<>();
  private @Nullable Random grantAmbush;
  private @Nullable Random waitAmbush;
  private int requestsToDelay;
  private long delayNanos;
  private long lastId;

  /** An attempt that is still in the network after its connection broke. */
  private static final class Delayed {
    private final ClientNetwork.Exchange attempt;
    private final Runnable arrival;
    private boolean refused;

    private Delayed(ClientNetwork.Exchange attempt, Runnable arrival) {
      this.attempt = attempt;
      this.arrival = arrival;
    }
  }

  ClientFaults(SimWorld world, Cluster cluster, Plan plan, ClientSide.Parts parts) {
    this.world = world;
    this.cluster = cluster;
    this.leases = parts.leases();
    this.shares = parts.shares();
    this.ttlNanos = plan.client().ttlMillis() * MILLI;
    String principal = parts.tenancy().principals() ? Tenancy.ADMINISTRATOR : "";
    this.administrator =
        new OneShotCalls(world, cluster, principal, world.random().of("administrator", 0));
  }

  /** An administrator takes a lock from its holders, or ends the session of a holder or waiter. */
  void revoke(Random choices) {
    List<Stake> stakes =
        cluster.truth().ledger().open().stream()
            .filter(stake -> leases.claimOf(stake).isPresent())
            .toList();
    if (!stakes.isEmpty()) {
      revoke(stakes.get(choices.nextInt(stakes.size())), choices);
    }
  }

  private void revoke(Stake stake, Random choices) {
    if (choices.nextInt(4) == 0) {
      administrator.insist(new Request.CloseSession(stake.session.id()), reply -> {});
    } else {
      forceRelease(stake.lock.value(), choices);
    }
  }

  private void forceRelease(String lock, Random choices) {
    Request force = new Request.ForceRelease(lock, RequestId.of("force-" + ++lastId));
    long againNanos = choices.nextLong(ttlNanos);
    administrator.insist(
        force,
        first ->
            cluster.later(
                againNanos, () -> administrator.insist(force, again -> compare(first, again))));
  }

  private void compare(Reply first, Reply again) {
    if (!(first instanceof Reply.ForceReleased one
        && again instanceof Reply.ForceReleased other
        && one.released() == other.released())) {
      world.violate("retry", "a forced release got " + first + ", and its retry " + again);
    }
  }

  /** Waits for a grant or a wait, and keeps the news of the grant from its client. */
  void hideGrant(Random choices) {
    if (choices.nextInt(3) == 0) {
      waitAmbush = choices;
    } else {
      grantAmbush = choices;
    }
  }

  @Override
  public void began(Stake stake, Entry entry) {
    Claim claim = leases.claimOf(stake).orElse(null);
    Random choices = stake.isHold() ? grantAmbush : waitAmbush;
    if (claim == null || choices == null) {
      return;
    }
    if (stake.isHold()) {
      grantAmbush = null;
      cluster.later(0, () -> cutOff(claim.host, stake, choices));
    } else if (stake.asked.holdMillis() > 0 && stake.asked.waitMillis() > 0) {
      cluster
          .clientNetwork()
          .peerOf(claim.host.number())
          .filter(peer -> !peer.isReadyLeader())
          .ifPresent(
              follower -> {
                waitAmbush = null;
                cluster.later(10 * MILLI, () -> grantBehind(follower, claim, stake, choices));
              });
    }
  }

  /** The client is away for less than its session lives, and may lose the hold meanwhile. */
  private void cutOff(ClientHost host, Stake hold, Random choices) {
    world.coverage().mark("client: cut off at its grant");
    cluster.clientNetwork().reset(host.number());
    cluster.clientNetwork().silence(host.number(), choices.nextLong(ttlNanos / 2));
    if (choices.nextInt(3) != 0) {
      revoke(hold, choices);
    }
  }

  /**
   * The waiter's follower applies nothing while an administrator frees the lock. The waiter learns
   * of its grant more than a TTL late, when the disk is back or from another peer.
   */
  private void grantBehind(ServicePeer follower, Claim waiter, Stake wait, Random choices) {
    world.coverage().mark("client: waits at a follower whose disk hangs");
    long stallNanos = ttlNanos + choices.nextLong(waiter.terms.holdMillis() * MILLI * 3 / 2);
    follower.health().stallUntil(world.now() + stallNanos);
    forceRelease(wait.lock.value(), choices);
    if (choices.nextBoolean()) {
      cluster.later(stallNanos - MILLI, () -> cluster.clientNetwork().reset(waiter.host.number()));
    }
  }

  /** Lets the retries of the next acquires and releases overtake their first attempts. */
  void delayRequests(Random choices, long lastsNanos) {
    requestsToDelay = 1 + choices.nextInt(2);
    delayNanos = lastsNanos;
  }

  /** Where shares are tight it waits for an acquire that will be refused. */
  @Override
  public void sent(ClientNetwork.Exchange exchange) {
    Request request = exchange.request();
    if (requestsToDelay == 0 || request.requestId() == null || cluster.isHealing()) {
      return;
    }
    boolean refusable = request.op().isGrowing() && shares.isAtShare(exchange.client().number());
    boolean isRetry = delayed.stream().anyMatch(it -> isSame(it.attempt.request(), request));
    if (!isRetry && (refusable || ++lastId % 8 == 0)) {
      requestsToDelay--;
      Delayed attempt = new Delayed(exchange, cluster.clientNetwork().strand(exchange));
      delayed.add(attempt);
      world.after(delayNanos, () -> arrive(attempt));
    }
  }

  private static boolean isSame(Request one, Request other) {
    RequestId id = one.requestId();
    return one.session() == other.session() && id != null && id.equals(other.requestId());
  }

  @Override
  public void answered(ClientNetwork.Exchange exchange, Reply reply) {
    for (Delayed attempt : delayed) {
      if (isSame(attempt.attempt.request(), exchange.request())) {
        world.coverage().mark("client: attempt overtaken by its retry");
        attempt.refused |= reply instanceof Reply.Failed failed && !failed.error().retryable();
      }
    }
  }

  /** An attempt whose retry was refused arrives as soon as it would be admitted. */
  @Override
  public void applied(Entry entry) {
    if (entry.command() instanceof Command.ForceRelease force
        && entry.result() instanceof CommandResult.ForceReleased
        && !forced.add(force.nonce())) {
      world.violate("retry", force + " takes effect again");
    }
    for (Delayed attempt : delayed) {
      if (attempt.refused && !shares.isAtShare(attempt.attempt.client().number())) {
        world.after(0, () -> arrive(attempt));
      }
    }
  }

  private void arrive(Delayed attempt) {
    if (delayed.remove(attempt)) {
      if (attempt.refused) {
        world.coverage().mark("client: attempt arrives after its retry was refused");
      }
      attempt.arrival.run();
    }
  }

  /** Hands leadership on, again and again, for longer than a timed hold lasts. */
  void elections(Random choices) {
    long lastsNanos = SeededRandom.between(choices, ttlNanos, 3 * ttlNanos);
    for (long at = 0; at < lastsNanos; at += SeededRandom.between(choices, 300, 1_000) * MILLI) {
      cluster.later(at, () -> cluster.transferLeadership(choices));
    }
  }
}
