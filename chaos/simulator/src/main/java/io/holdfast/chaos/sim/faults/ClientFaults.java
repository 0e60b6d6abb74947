package io.holdfast.chaos.sim.faults;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.checks.Checks;
import io.holdfast.chaos.sim.checks.LeaseCheck;
import io.holdfast.chaos.sim.checks.ShareCheck;
import io.holdfast.chaos.sim.clients.OneShotCalls;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.Ledger.Entry;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.locks.Command;
import io.holdfast.locks.CommandResult;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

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

  ClientFaults(SimWorld world, Cluster cluster, Plan plan, Checks checks) {
    this.world = world;
    this.cluster = cluster;
    this.leases = checks.leases();
    this.shares = checks.shares();
    this.ttlNanos = plan.client().ttlMillis() * MILLI;
    String principal = cluster.tenancy().administrator();
    this.administrator =
        new OneShotCalls(world, cluster, principal, world.random().of("administrator", 0));
  }

  /** An administrator takes a lock from its holders, or ends the session of a holder or waiter. */
  void revoke(Random choices) {
    List<Stake> stakes =
        cluster.ledger().open().stream()
            .filter(stake -> stake.cached || leases.claimOf(stake).isPresent())
            .toList();
    if (!stakes.isEmpty()) {
      revoke(stakes.get(choices.nextInt(stakes.size())), choices);
    }
  }

  void revoke(Stake stake, Random choices) {
    if (choices.nextInt(4) == 0) {
      administrator.insist(new Request.CloseSession(stake.session.id()), reply -> {});
    } else {
      forceRelease(stake.lock.value(), choices);
    }
  }

  void forceRelease(String lock, Random choices) {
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
