package io.holdfast.chaos.sim.checks;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.Ledger.Entry;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Tenancy;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockName;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Counts what each account and session has, and checks that shares and limits are neither exceeded
 * nor refused without cause.
 */
public final class ShareCheck implements Ledger.Listener, ClientNetwork.Tap {
  private static final List<Limit> SHARED =
      List.of(Limit.SESSIONS, Limit.LOCKS, Limit.WAITERS_PER_LOCK, Limit.HOLDERS_PER_LOCK);

  private final SimWorld world;
  private final Cluster cluster;
  private final Tenancy tenancy;
  private final Ledger ledger;

  /** What each account had after each entry that changed it. */
  private final Map<String, List<Usage>> pasts = new HashMap<>();

  private final Map<Long, String> accounts = new HashMap<>();

  /** The nonce of the request that opened each session. */
  private final Map<Long, String> nonces = new HashMap<>();

  /** For each request, the oldest state by which a leader may have decided it. */
  private final Map<String, Long> askedAtIndex = new HashMap<>();

  /** The same for its latest attempt. */
  private final Map<String, Long> retriedAtIndex = new HashMap<>();

  /** By session, the number below which its client has declared that it will retry no request. */
  private final Map<Long, Long> acknowledgedBelow = new HashMap<>();

  private final List<String> touched = new ArrayList<>();
  private boolean configured;
  private long settingsIndex;

  /** Later entries were admitted by a leader that had applied the limits. */
  private long boundAfterIndex = Long.MAX_VALUE;

  /** What an account has from an entry on. */
  private record Usage(long index, List<Ledger.Session> sessions, List<Stake> stakes) {
    private long count(Predicate<Stake> which) {
      return stakes.stream().filter(which).count();
    }

    private long locks(Predicate<Stake> which) {
      return stakes.stream().filter(which).map(it -> it.lock).distinct().count();
    }
  }

  ShareCheck(SimWorld world, Cluster cluster, Tenancy tenancy, Ledger ledger) {
    this.world = world;
    this.cluster = cluster;
    this.tenancy = tenancy;
    this.ledger = ledger;
  }

  private long share(Limit limit) {
    return Math.max(1, tenancy.limit(limit) * tenancy.sharePercent() / 100);
  }

  private boolean hasShares() {
    return tenancy.sharePercent() < 100;
  }

  /** Whether one more lock would be more than the share of a client's account. */
  public boolean isAtShare(int client) {
    return hasShares()
        && usage(tenancy.account(client), 0).locks(any -> true) >= share(Limit.LOCKS);
  }

  private Usage usage(String account, long index) {
    return new Usage(
        index,
        ledger.livingSessions().stream().filter(it -> it.account().equals(account)).toList(),
        ledger.open().stream().filter(it -> it.session.account().equals(account)).toList());
  }

  /** A leader admits requests by the settings that it has applied, not by those in its log. */
  void tick() {
    if (configured && boundAfterIndex == Long.MAX_VALUE) {
      cluster
          .leader()
          .filter(leader -> leader.core().appliedIndex() >= settingsIndex)
          .ifPresent(leader -> boundAfterIndex = leader.core().lastEntry().index());
    }
  }

  @Override
  public void began(Stake stake, Entry entry) {
    touched.add(stake.session.account());
  }

  @Override
  public void ended(Stake stake, Entry entry) {
    touched.add(stake.session.account());
  }

  @Override
  public void delayEnded(Stake delay, Entry entry) {
    touched.add(delay.session.account());
  }

  @Override
  public void applied(Entry entry) {
    Command command = entry.command();
    if (command instanceof Command.Configure) {
      configured = true;
      settingsIndex = entry.index();
      boundAfterIndex = Long.MAX_VALUE;
    }
    Ledger.Asked.by(command).ifPresent(asked -> checkAcquire(asked, entry));
    if (command instanceof Command.OpenSession opening
        && entry.result() instanceof CommandResult.SessionOpened opened
        && opened.session() == entry.index()) {
      checkOpening(opening, entry);
    }
    if (command instanceof Command.CloseSession || command instanceof Command.ExpireSessions) {
      accounts.forEach(
          (session, account) -> {
            if (Ledger.endsSession(entry, session)) {
              touched.add(account);
            }
          });
    }
    if (hasShares()) {
      for (String account : touched) {
        pasts
            .computeIfAbsent(account, none -> new ArrayList<>())
            .add(usage(account, entry.index()));
      }
    }
    touched.clear();
  }

  /** Whether the service must recognise a request as the one that got this hold or wait. */
  private boolean isOwn(Stake stake, long session, @Nullable RequestId id) {
    return stake.session.id() == session && stake.asked.id().equals(id);
  }

  /** The service drops such a response, although a delayed attempt may still arrive. */
  private boolean isAcknowledged(Stake stake) {
    return stake.isHold()
        && stake.asked.id() instanceof RequestId.Sequence it
        && it.number() < acknowledgedBelow.getOrDefault(stake.session.id(), 0L);
  }

  private void checkOpening(Command.OpenSession opening, Entry entry) {
    int client = ClientHost.numberOf(opening.metadata());
    if (client < 0) {
      return;
    }
    String account = tenancy.account(client);
    accounts.put(entry.index(), account);
    nonces.put(entry.index(), opening.nonce());
    touched.add(account);
    if (entry.index() <= boundAfterIndex) {
      world.coverage().exempt("shares: admitted before the limits were applied");
      return;
    }
    String told = tenancy.principals() ? opening.principal() : opening.address();
    if (!told.equals(account)) {
      world.violate("shares", opening + " is not counted for " + account);
    }
    if (hasShares()) {
      requireWithin(
          usage(account, 0).sessions().size(), share(Limit.SESSIONS), Limit.SESSIONS, entry);
    }
  }

  private void checkAcquire(Ledger.Asked asked, Entry entry) {
    if (!configured || !cluster.ledger().follows(asked.items().get(0).lock())) {
      return;
    }
    List<Stake> ofSession =
        ledger.open().stream()
            .filter(it -> it.session.id() == asked.session() && !it.isKept())
            .toList();
    if (entry.result() instanceof CommandResult.LimitExceeded refusal) {
      List<Stake> others =
          ofSession.stream().filter(it -> !isOwn(it, asked.session(), asked.id())).toList();
      requireCause(refusal, Limit.HOLDS_PER_SESSION, others.size() + asked.items().size());
      requireCause(refusal, Limit.WAITS_PER_SESSION, waits(others) + 1);
    }
    List<Stake> added = ofSession.stream().filter(it -> it.index == entry.index()).toList();
    if (added.isEmpty()) {
      return;
    }
    requireWithin(ofSession.size(), Limit.HOLDS_PER_SESSION, entry);
    if (!added.get(0).isHold()) {
      requireWithin(waits(ofSession), Limit.WAITS_PER_SESSION, entry);
    }
    String account = added.get(0).session.account();
    if (hasShares() && !account.isEmpty() && entry.index() > boundAfterIndex) {
      Usage usage = usage(account, 0);
      added.forEach(stake -> checkShares(stake, usage, entry));
    } else if (hasShares()) {
      world
          .coverage()
          .exempt(
              account.isEmpty()
                  ? "shares: session without an account"
                  : "shares: admitted before the limits were applied");
    }
  }

  private static long waits(List<Stake> stakes) {
    return stakes.stream().filter(it -> !it.isHold()).map(it -> it.index).distinct().count();
  }

  /** A kept lock is left out: it counts for no account on a peer that restored a snapshot. */
  private void checkShares(Stake added, Usage usage, Entry entry) {
    long ofLock = usage.count(it -> it.lock.equals(added.lock));
    if (ofLock == 1) {
      requireWithin(usage.locks(it -> !it.isKept()), share(Limit.LOCKS), Limit.LOCKS, entry);
    }
    if (!added.isHold()) {
      long places = usage.count(it -> it.lock.equals(added.lock) && !it.isHold());
      requireWithin(places, share(Limit.WAITERS_PER_LOCK), Limit.WAITERS_PER_LOCK, entry);
    }
    if (!added.mode.lockMode().isAlone()) {
      long holds = usage.count(it -> it.lock.equals(added.lock) && !it.isKept());
      requireWithin(holds, share(Limit.HOLDERS_PER_LOCK), Limit.HOLDERS_PER_LOCK, entry);
    }
  }

  private void requireWithin(long has, Limit limit, Entry entry) {
    requireWithin(has, tenancy.limit(limit), limit, entry);
  }

  private void requireWithin(long has, long allowed, Limit limit, Entry entry) {
    if (has > allowed) {
      world.violate(
          "shares",
          "%s gives its client %d of %s, where %d are allowed"
              .formatted(entry.command(), has, limit.field(), allowed));
    }
  }

  private void requireCause(CommandResult.LimitExceeded refusal, Limit limit, long wouldHave) {
    if (refusal.field().equals(limit.field())) {
      world.coverage().mark("limit: " + limit.field() + " refused");
      if (wouldHave <= tenancy.limit(limit)) {
        world.violate("shares", refusal + " for a session that would have " + wouldHave);
      }
    }
  }

  private static String identity(Request request) {
    return request instanceof Request.OpenSession opening
        ? opening.nonce()
        : request.session() + "/" + request.requestId();
  }

  @Override
  public void sent(ClientNetwork.Exchange exchange) {
    Request request = exchange.request();
    acknowledgedBelow.merge(request.session(), Responses.acknowledgedBy(request), Math::max);
    if (hasShares() && request.op().isGrowing()) {
      long oldest = cluster.ledger().appliedIndex();
      for (ServicePeer peer : cluster.peers()) {
        if (peer.isReadyLeader()) {
          oldest = Math.min(oldest, peer.core().appliedIndex());
        }
      }
      askedAtIndex.putIfAbsent(identity(request), oldest);
      retriedAtIndex.put(identity(request), oldest);
    }
  }

  /** A refusal needs a state, since the first attempt, in which the request did not fit. */
  @Override
  public void answered(ClientNetwork.Exchange exchange, Reply reply) {
    if (!hasShares()
        || !(reply instanceof Reply.Failed failed && failed.error() == ErrorCode.LIMIT_EXCEEDED)) {
      return;
    }
    Request request = exchange.request();
    String account = tenancy.account(exchange.client().number());
    for (Limit limit : SHARED) {
      if (limit.field().equals(failed.field())) {
        world.coverage().mark("share: " + limit.field() + " refused");
        if (hadCause(account, request, limit, retriedAtIndex)) {
          continue;
        }
        if (hadCause(account, request, limit, askedAtIndex)) {
          world.coverage().exempt("shares: refusal of an earlier attempt");
        } else {
          world.violate(
              "shares", account + " was within its share, and got " + failed + " for " + request);
        }
      }
    }
  }

  private boolean hadCause(String account, Request request, Limit limit, Map<String, Long> since) {
    long fromIndex = since.getOrDefault(identity(request), 0L);
    List<Usage> past = pasts.getOrDefault(account, List.of());
    for (int at = past.size() - 1; at >= 0; at--) {
      if (wouldHave(past.get(at), request, limit) > share(limit)) {
        return true;
      }
      if (past.get(at).index() <= fromIndex) {
        break;
      }
    }
    return false;
  }

  /** What an earlier attempt of the request got is no cause to refuse it. */
  private long wouldHave(Usage usage, Request request, Limit limit) {
    if (limit == Limit.SESSIONS) {
      String nonce = identity(request);
      return usage.sessions().stream().filter(it -> !nonce.equals(nonces.get(it.id()))).count() + 1;
    }
    String single = request.lock();
    List<LockName> locks =
        (single == null ? request.locks() : List.of(single)).stream().map(LockName::of).toList();
    if (limit == Limit.LOCKS) {
      return usage.locks(it -> !locks.contains(it.lock)) + locks.size();
    }
    Predicate<Stake> counts =
        it ->
            (limit == Limit.HOLDERS_PER_LOCK || !it.isHold())
                && (!isOwn(it, request.session(), request.requestId()) || isAcknowledged(it));
    return locks.stream()
        .mapToLong(lock -> 1 + usage.count(counts.and(it -> it.lock.equals(lock))))
        .max()
        .orElse(0);
  }
}
