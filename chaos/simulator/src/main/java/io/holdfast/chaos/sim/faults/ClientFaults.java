package io.holdfast.chaos.sim.faults;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.checks.Checks;
import io.holdfast.chaos.sim.checks.LeaseCheck;
import io.holdfast.chaos.sim.checks.ShareCheck;
import io.holdfast.chaos.sim.clients.Clients;
import io.holdfast.chaos.sim.clients.OneShotCalls;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.Ledger.Entry;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.Limit;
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
  private final Plan plan;
  private final Clients clients;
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

  ClientFaults(SimWorld world, Cluster cluster, Plan plan, Checks checks, Clients clients) {
    this.plan = plan;
    this.clients = clients;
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
      long session = stake.session.id();
      administrator.insist(new Request.CloseSession(session, true, session % 3 == 0), reply -> {});
    } else {
      forceRelease(stake.lock.value(), choices);
    }
  }

  void forceRelease(String lock, Random choices) {
    Request force =
        new Request.ForceRelease(lock, RequestId.of("force-" + ++lastId), 0, lastId % 3 == 0);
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

  /**
   * Gives a client a link that lasts into the liveness phase: slow, jittery, or without one peer. A
   * quarter of them are too slow to keep a session.
   */
  void degradeLink(Random choices) {
    long tolerableNanos = Math.max(MILLI, plan.tolerableDelayNanos());
    long maxNanos =
        switch (choices.nextInt(4)) {
          case 0 -> SeededRandom.between(choices, tolerableNanos, ttlNanos / 2);
          case 1 -> SeededRandom.between(choices, MILLI, tolerableNanos);
          default -> tolerableNanos;
        };
    long minNanos = choices.nextBoolean() ? maxNanos / 20 : maxNanos * 9 / 10;
    ServicePeer unreachable = choices.nextInt(3) == 0 ? leaderOrAny(choices) : null;
    cluster
        .clientNetwork()
        .degrade(
            choices.nextInt(plan.clients()),
            new ClientNetwork.Link(minNanos, maxNanos, unreachable));
  }

  private ServicePeer leaderOrAny(Random choices) {
    ServicePeer any = cluster.peers().get(choices.nextInt(cluster.peers().size()));
    return choices.nextBoolean() ? cluster.leader().orElse(any) : any;
  }

  /**
   * One peer or all refuse a client's token, mostly for less than its session lives. Then the token
   * is accepted again, or the application renews it. A gateway closes the connections of a
   * principal that has changed.
   */
  void refuseCredentials(Random choices, long lastsNanos) {
    if (choices.nextInt(3) == 0 && restrictHolder(choices)) {
      return;
    }
    ClientHost host = clients.host(choices.nextInt(plan.clients()));
    ServicePeer only = choices.nextInt(3) == 0 ? leaderOrAny(choices) : null;
    host.access().withdraw(peer -> only == null || peer == only);
    cluster.clientNetwork().reset(host.number());
    Runnable renew = () -> host.client().renewBearerToken(host.access().issue());
    Runnable end = choices.nextBoolean() ? host.access()::restore : () -> host.execute(renew);
    world.after(choices.nextInt(4) == 0 ? lastsNanos : choices.nextLong(ttlNanos / 2), end);
  }

  /**
   * A holder loses the {@code read} permission, and its hold while it reconnects. Peers with few
   * retained responses cannot serve such a client fully.
   */
  private boolean restrictHolder(Random choices) {
    List<Stake> holds =
        cluster.ledger().open().stream()
            .filter(
                it -> it.cached || (it.isHold() && !it.isKept() && leases.claimOf(it).isPresent()))
            .toList();
    if (holds.isEmpty() || cluster.tenancy().limits().containsKey(Limit.CACHED_ANSWERS)) {
      return false;
    }
    Stake hold = holds.get(choices.nextInt(holds.size()));
    ClientHost host =
        leases
            .claimOf(hold)
            .map(it -> it.host)
            .orElseGet(() -> clients.host(ClientHost.numberOf(hold.asked.owner())));
    world.coverage().mark("client: revoked without the permission to read");
    host.access().restrict();
    cluster.clientNetwork().reset(host.number());
    cluster.clientNetwork().silence(host.number(), choices.nextLong(ttlNanos / 4));
    forceRelease(hold.lock.value(), choices);
    world.after(2 * ttlNanos, host.access()::restore);
    return true;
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
