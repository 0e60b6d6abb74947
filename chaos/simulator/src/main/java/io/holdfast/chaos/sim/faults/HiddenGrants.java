package io.holdfast.chaos.sim.faults;

import io.holdfast.chaos.sim.checks.Claim;
import io.holdfast.chaos.sim.checks.LeaseCheck;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.LateNews;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.Ledger.Entry;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.raft.sim.SimWorld;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * The fault {@code hidden-grant}: a client hears of its grant late, and may have lost it by then.
 */
final class HiddenGrants implements Ledger.Listener {
  private static final long MILLI = 1_000_000;

  /** So many grants are reported late for one fault. */
  private static final int LATE_REPORTS = 4;

  private final SimWorld world;
  private final Cluster cluster;
  private final LeaseCheck leases;
  private final ClientFaults administrator;
  private final long ttlNanos;
  private @Nullable Random grantAmbush;
  private @Nullable Random newsAmbush;
  private @Nullable Random waitAmbush;
  private int reportsLeft;
  private int cachedLeft;

  HiddenGrants(
      SimWorld world, Cluster cluster, Plan plan, LeaseCheck leases, ClientFaults administrator) {
    this.world = world;
    this.cluster = cluster;
    this.leases = leases;
    this.administrator = administrator;
    this.ttlNanos = plan.client().ttlMillis() * MILLI;
  }

  /** Waits for a grant or a wait, and keeps the news of the grant from its client. */
  void hide(Random choices) {
    switch (choices.nextInt(4)) {
      case 0 -> waitAmbush = choices;
      case 1 -> grantAmbush = choices;
      default -> {
        newsAmbush = choices;
        reportsLeft = LATE_REPORTS;
        cachedLeft = LATE_REPORTS;
      }
    }
  }

  @Override
  public void began(Stake stake, Entry entry) {
    if (stake.cached && newsAmbush != null && cachedLeft > 0 && !cluster.isHealing()) {
      // A recall may overtake the grant meanwhile.
      cachedLeft--;
      int client = ClientHost.numberOf(stake.asked.owner());
      long lateNanos = newsAmbush.nextLong(ttlNanos / 2);
      cluster.clientNetwork().lateNews().begin(client, LateNews.Kind.GRANTS, lateNanos);
    }
    Claim claim = leases.claimOf(stake).orElse(null);
    if (claim == null || cluster.isHealing()) {
      return;
    }
    if (stake.isHold()) {
      granted(claim, stake, entry);
    } else if (stake.asked.holdMillis() > 0 && stake.asked.waitMillis() > 0) {
      queued(claim, stake);
    }
  }

  private void granted(Claim claim, Stake hold, Entry entry) {
    Random away = grantAmbush;
    Random late = newsAmbush;
    if (away != null) {
      grantAmbush = null;
      cluster.later(0, () -> keepAway(claim.host, hold, away));
    } else if (late != null && reportsLeft > 0) {
      boolean waited = !Ledger.Asked.by(entry.command()).equals(Optional.of(hold.asked));
      reportLate(claim, hold, waited ? LateNews.Kind.EVENTS : LateNews.Kind.GRANTS, late);
    }
  }

  private void queued(Claim claim, Stake wait) {
    Random choices = waitAmbush;
    Optional<ServicePeer> follower =
        cluster.clientNetwork().peerOf(claim.host.number()).filter(peer -> !peer.isReadyLeader());
    if (choices != null && follower.isPresent()) {
      waitAmbush = null;
      cluster.later(10 * MILLI, () -> grantBehind(follower.get(), claim, wait, choices));
    }
  }

  /**
   * The client renews its session while the news of its grant is late, but not so late that it
   * gives up. Meanwhile the hold is revoked. Or it is a longest hold, and all disks hang until the
   * next keep-alive, so that the grant is the last entry that the leader has applied.
   */
  private void reportLate(Claim claim, Stake hold, LateNews.Kind kind, Random choices) {
    int client = claim.host.number();
    LateNews news = cluster.clientNetwork().lateNews();
    long waitNanos = claim.askedNanos + claim.terms.waitMillis() * MILLI - world.now();
    if (news.isLagging(client) || waitNanos < ttlNanos * 2 / 3) {
      return;
    }
    reportsLeft--;
    world.coverage().mark("client: grant reported late");
    long lateNanos = choices.nextLong(ttlNanos / 2, Math.min(waitNanos, ttlNanos * 3 / 2));
    news.begin(client, kind, lateNanos);
    if (hold.asked.holdMillis() == 0) {
      cluster.later(choices.nextLong(lateNanos / 2), () -> administrator.revoke(hold, choices));
      return;
    }
    for (ServicePeer peer : cluster.peers()) {
      peer.health().stallAtLeastUntil(world.now() + ttlNanos * 2 / 5);
    }
  }

  /** The client is away for less than its session lives, and may lose the hold meanwhile. */
  private void keepAway(ClientHost host, Stake hold, Random choices) {
    if (hold.asked.holdMillis() > 0 && choices.nextBoolean()) {
      world.coverage().mark("client: paused at its grant");
      host.pauseUntil(world.now() + ttlNanos / 2 + choices.nextLong(ttlNanos / 4));
      return;
    }
    world.coverage().mark("client: cut off at its grant");
    cluster.clientNetwork().reset(host.number());
    cluster.clientNetwork().silence(host.number(), choices.nextLong(ttlNanos / 2));
    if (choices.nextInt(3) != 0) {
      administrator.revoke(hold, choices);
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
    administrator.forceRelease(wait.lock.value(), choices);
    if (choices.nextBoolean()) {
      cluster.later(stallNanos - MILLI, () -> cluster.clientNetwork().reset(waiter.host.number()));
    }
  }
}
