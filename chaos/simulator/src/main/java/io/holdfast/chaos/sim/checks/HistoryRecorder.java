package io.holdfast.chaos.sim.checks;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Holder;
import io.holdfast.api.LockMode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.LockValue;
import io.holdfast.client.Lease;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.LockName;
import io.holdfast.raft.sim.SimWorld;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records the requests of clients and their answers, one history for each lock. If a hold ends
 * without its client (the session expired, or the grant came too late and was released), the
 * recorder closes it when the log ends it, so that the models need not guess. It does the same with
 * requests that were never answered.
 */
public final class HistoryRecorder implements Ledger.Listener, ClientNetwork.Tap {
  private final SimWorld world;
  private final List<String> locks;
  private final boolean leasesAreExact;
  private final boolean dense;
  private final Map<String, HistoryBuilder> builders = new TreeMap<>();
  private final Map<String, HistoryBuilder> leased = new TreeMap<>();
  private final Map<String, StateHistory> states = new TreeMap<>();
  private final Map<Long, Long> readsAsked = new HashMap<>();
  private final Map<String, Attempt> byOwner = new LinkedHashMap<>();
  private final Map<Abandoned, Long> abandoned = new HashMap<>();
  private final Map<String, Set<Attempt>> holding = new HashMap<>();
  private long nextProcess;
  private long operations;

  /** Grants in a session that its client had lost. They end with that session. */
  private record Abandoned(String owner, long session) {}

  /**
   * @param leasesAreExact whether clocks run right, so that no client may trust its lease when the
   *     log grants the lock to another
   * @param dense whether no lock is forgotten, so that tokens follow each other without gaps
   */
  HistoryRecorder(SimWorld world, List<String> locks, boolean leasesAreExact, boolean dense) {
    this.locks = locks;
    this.world = world;
    this.leasesAreExact = leasesAreExact;
    this.dense = dense;
  }

  /**
   * The history in which the log ends no hold that its client believed in: one that is not given
   * back lasts as long as its lease.
   */
  private HistoryBuilder leased(String lock) {
    return leased.computeIfAbsent(lock, none -> new HistoryBuilder());
  }

  private void note(String lock, Consumer<HistoryBuilder> what) {
    what.accept(builder(lock));
    what.accept(leased(lock));
  }

  private StateHistory state(String lock) {
    return states.computeIfAbsent(lock, none -> new StateHistory());
  }

  private static boolean isExclusive(String lock) {
    return lock.startsWith("lock-");
  }

  private String model(String lock) {
    if (lock.startsWith("rw-")) {
      return "rw-lock";
    }
    return lock.startsWith("sem-") ? "semaphore" : dense ? "dense-fenced-lock" : "fenced-lock";
  }

  public HistoryBuilder builder(String lock) {
    return builders.computeIfAbsent(lock, none -> new HistoryBuilder());
  }

  /**
   * The run is over: a request without an answer that the log never granted was not done. If it
   * stayed open it could be anywhere, and a search cannot try a few dozen of those.
   */
  public void close() {
    for (Attempt attempt : byOwner.values()) {
      if (attempt.state == Attempt.State.ASKING && !attempt.granted) {
        world.coverage().exempt("linearizability: unanswered acquire taken as not done");
        note(attempt.lock, it -> it.notDone(attempt.process, world.now()));
      }
    }
  }

  /** The histories, each by the name that {@link Judge#name} makes of lock and model. */
  public Map<String, History> histories() {
    Map<String, History> histories = new TreeMap<>();
    builders.forEach(
        (lock, builder) -> histories.put(Judge.name(lock, model(lock)), builder.build()));
    builders.keySet().stream()
        .filter(HistoryRecorder::isExclusive)
        .forEach(
            lock -> {
              histories.put(Judge.name(lock, "register:0"), state(lock).build(lock));
              if (leasesAreExact) {
                histories.put(Judge.name(lock, "leased-lock"), leased(lock).build());
              }
            });
    return histories;
  }

  public boolean areLeasesExact() {
    return leasesAreExact;
  }

  boolean isUnwanted(Ledger.Stake stake) {
    Attempt attempt = byOwner.get(stake.asked.owner());
    return attempt != null && attempt.unwanted;
  }

  public long operations() {
    return operations;
  }

  long newProcess() {
    return nextProcess++;
  }

  private void mix(long process, int kind) {
    world.mix(process * 16 + kind);
  }

  /** A client sends a request for a lock. */
  public Attempt asks(ClientHost host, AcquireWish wish) {
    String lock = wish.lock();
    Attempt attempt = new Attempt(newProcess(), wish, host, world.now());
    byOwner.put(attempt.owner(), attempt);
    note(lock, it -> invoke(it, attempt));
    operations++;
    mix(attempt.process, 1);
    world.note(
        host.name(), () -> "requests " + lock + " " + wish.mode() + " as " + attempt.owner());
    return attempt;
  }

  /**
   * A request for a lock leaves its client. If its session is lost while it waits, the client
   * repeats it in the next session, and a grant in the old session is a hold without a user. If the
   * service has forgotten its answer, the client releases a possible grant and asks again in the
   * same session.
   */
  void sent(String owner, long session) {
    Attempt attempt = byOwner.get(owner);
    if (attempt == null) {
      return;
    }
    boolean gaveBack = attempt.answerForgotten && attempt.freed;
    attempt.answerForgotten = false;
    if (attempt.session == session && !gaveBack) {
      return;
    }
    if (attempt.session == session) {
      world.coverage().exempt("history: second grant after request-too-old");
    }
    long former = attempt.session;
    attempt.session = session;
    if (former != 0 && attempt.granted) {
      world
          .coverage()
          .mark(
              former == session
                  ? "client: asks again after releasing a forgotten grant"
                  : "client: asks again in its next session for what the last one holds");
      long process = attempt.process;
      if (!attempt.freed) {
        note(attempt.lock, it -> it.ok(process, LockValue.token(attempt.token), world.now()));
        abandoned.put(new Abandoned(owner, former), process);
      }
      attempt.process = newProcess();
      attempt.state = Attempt.State.ASKING;
      attempt.granted = false;
      attempt.freed = false;
      note(attempt.lock, it -> invoke(it, attempt));
    }
  }

  @Override
  public void answered(ClientNetwork.Exchange exchange, Reply reply) {
    if (exchange.request() instanceof Request.Acquire acquire
        && reply instanceof Reply.Failed failed
        && failed.error() == ErrorCode.REQUEST_TOO_OLD) {
      Attempt attempt = byOwner.get(acquire.owner());
      if (attempt != null) {
        attempt.answerForgotten = true;
      }
    }
  }

  private void invoke(HistoryBuilder history, Attempt attempt) {
    String function = attempt.wish.observes() ? "tryAcquire" : "acquire";
    history.invoke(attempt.process, function, attempt.lock, asked(attempt.wish), world.now());
  }

  private static @Nullable LockValue asked(AcquireWish wish) {
    return switch (wish.mode()) {
      case EXCLUSIVE -> wish.rw() ? LockValue.mode("exclusive") : null;
      case SHARED -> LockValue.mode("shared");
      case SEMAPHORE ->
          new LockValue(
              LockValue.NONE, LockValue.NONE, LockValue.NONE, null, wish.permits(), wish.limit());
    };
  }

  /** Its client has the lock. */
  public void acquired(Attempt attempt, Lease lease) {
    mix(attempt.process, 2);
    world.note(attempt.host.name(), () -> attempt.owner() + " got " + lease);
    if (attempt.state == Attempt.State.ASKING) {
      attempt.state = Attempt.State.HELD;
      attempt.lease = lease;
      holding.computeIfAbsent(attempt.lock, none -> new LinkedHashSet<>()).add(attempt);
      builder(attempt.lock).ok(attempt.process, LockValue.token(lease.token()), world.now());
      long endNanos = world.now() + Math.max(0, lease.remaining().toNanos());
      long ttlMillis = (endNanos - attempt.askedNanos) / 1_000_000;
      leased(attempt.lock)
          .ok(attempt.process, LockValue.lease(lease.token(), ttlMillis), world.now());
    }
    if (!attempt.granted) {
      world.violate(
          "history", attempt.owner() + " has " + attempt.lock + ", which the log did not grant");
    }
  }

  /** Its client was told that it does not have the lock. */
  public void refused(Attempt attempt) {
    refused(attempt, it -> it.fail(attempt.process, null, world.now()));
  }

  /** The same at a limit, which does not say whether the lock was free. */
  public void refusedAtLimit(Attempt attempt) {
    refused(attempt, it -> it.notDone(attempt.process, world.now()));
  }

  private void refused(Attempt attempt, Consumer<HistoryBuilder> result) {
    mix(attempt.process, 3);
    attempt.unwanted = true;
    world.note(attempt.host.name(), () -> attempt.owner() + " is refused");
    if (attempt.state != Attempt.State.ASKING) {
      return;
    }
    if (attempt.granted) {
      world.violate(
          "history", attempt.owner() + " was refused " + attempt.lock + ", which it holds");
    }
    attempt.state = Attempt.State.REFUSED;
    note(attempt.lock, result);
  }

  /** The client does not know the outcome. The operation stays open until the log shows it. */
  public void unknown(Attempt attempt) {
    mix(attempt.process, 4);
    attempt.unwanted = true;
    world.note(attempt.host.name(), () -> attempt.owner() + " has an unknown outcome");
    world.coverage().mark("client: acquire of unknown outcome");
  }

  public void releases(Attempt attempt) {
    mix(attempt.process, 5);
    world.note(attempt.host.name(), () -> attempt.owner() + " releases " + attempt.lock);
    attempt.giveBack(world.now());
    if (attempt.state == Attempt.State.HELD) {
      attempt.state = Attempt.State.RELEASING;
      long token = attempt.lease == null ? LockValue.NONE : attempt.lease.token();
      LockValue held = value(attempt, token);
      note(
          attempt.lock,
          it -> it.invoke(attempt.process, "release", attempt.lock, held, world.now()));
      operations++;
    }
  }

  private static LockValue value(Attempt attempt, long token) {
    return attempt.mode == LockMode.SEMAPHORE
        ? LockValue.permits(attempt.permits)
        : LockValue.token(token);
  }

  /** Its client was told that the lock is released. */
  public void released(Attempt attempt) {
    mix(attempt.process, 6);
    if (!attempt.freed) {
      world.violate(
          "history", attempt.owner() + " released " + attempt.lock + ", but the log did not");
    }
    endRelease(attempt);
  }

  /**
   * Its client was told that it has lost the lock, or got no answer. The operation stays open until
   * the log ends the hold.
   */
  public void releaseFailed(Attempt attempt) {
    mix(attempt.process, 7);
    world.note(attempt.host.name(), () -> attempt.owner() + " could not release in time");
    world.coverage().mark("client: release failed");
    forget(attempt);
    if (attempt.freed) {
      endRelease(attempt);
    }
  }

  private void endRelease(Attempt attempt) {
    forget(attempt);
    if (attempt.state == Attempt.State.RELEASING) {
      attempt.state = Attempt.State.OVER;
      note(attempt.lock, it -> it.ok(attempt.process, null, world.now()));
    }
  }

  private void forget(Attempt attempt) {
    Set<Attempt> ofLock = holding.get(attempt.lock);
    if (ofLock != null) {
      ofLock.remove(attempt);
    }
  }

  /** A resize began; the caller ends the operation of that process in {@link #builder}. */
  public long resizes(String lock, int limit) {
    long process = newProcess();
    long none = LockValue.NONE;
    LockValue value = new LockValue(none, none, none, null, none, limit);
    builder(lock).invoke(process, "resize", lock, value, world.now());
    operations++;
    mix(process, 11);
    return process;
  }

  /** A read of the holder of an exclusive lock began. */
  public long reads(String lock) {
    long process = newProcess();
    note(lock, it -> it.invoke(process, "read", lock, null, world.now()));
    readsAsked.put(process, world.now());
    operations++;
    mix(process, 8);
    return process;
  }

  public void read(long process, String lock, long token) {
    mix(process, 9);
    note(lock, it -> it.ok(process, LockValue.token(token), world.now()));
    state(lock).read(token, readsAsked.getOrDefault(process, 0L), world.now());
  }

  public void readFailed(long process, String lock) {
    mix(process, 10);
    note(lock, it -> it.info(process, world.now()));
  }

  @Override
  public void began(Ledger.Stake stake, Ledger.Entry entry) {
    if (locks.contains(stake.lock.value())) {
      stake.holder().ifPresent(holder -> granted(stake.lock, holder, entry.index()));
    }
  }

  @Override
  public void ended(Ledger.Stake stake, Ledger.Entry entry) {
    if (locks.contains(stake.lock.value())) {
      boolean byRelease =
          entry.command() instanceof Command.Release it && it.lock().equals(stake.lock);
      stake.holder().ifPresent(holder -> freed(stake.lock, holder, entry.index(), byRelease));
    }
  }

  private void granted(LockName lock, Holder holder, long index) {
    Attempt attempt = byOwner.get(holder.owner());
    if (attempt == null) {
      world.violate(
          "history", "the log grants " + lock + " to an unknown owner, " + holder.owner());
      return;
    }
    world.note("log", () -> index + " grants " + lock + " to " + holder.owner());
    if (attempt.session != holder.session()) {
      grantedToLostSession(attempt, holder);
      return;
    }
    if (attempt.granted) {
      world.violate("history", "the log grants " + lock + " to " + holder.owner() + " again");
    }
    if (attempt.state == Attempt.State.REFUSED) {
      world.violate(
          "history", "the log grants " + lock + " to " + holder.owner() + ", which was refused");
    }
    attempt.granted = true;
    attempt.token = holder.token().value();
    state(attempt.lock).wrote(holder.token().value(), attempt.askedNanos, world.now());
    if (leasesAreExact) {
      checkLeases(attempt);
    }
  }

  private void grantedToLostSession(Attempt attempt, Holder holder) {
    world.coverage().exempt("history: grant to a session that its client has left");
    long process = newProcess();
    abandoned.put(new Abandoned(holder.owner(), holder.session()), process);
    long token = holder.token().value();
    note(
        attempt.lock,
        it -> {
          it.invoke(process, "acquire", attempt.lock, asked(attempt.wish), world.now());
          it.ok(process, LockValue.token(token), world.now());
        });
    state(attempt.lock).wrote(token, attempt.askedNanos, world.now());
    if (leasesAreExact) {
      checkLeases(attempt);
    }
  }

  /** When the log grants a lock, no client that the grant excludes may trust its own lease. */
  private void checkLeases(Attempt granted) {
    if (granted.mode == LockMode.SEMAPHORE) {
      return;
    }
    for (Attempt other : holding.getOrDefault(granted.lock, Set.of())) {
      boolean excludes = granted.mode == LockMode.EXCLUSIVE || other.mode == LockMode.EXCLUSIVE;
      if (excludes && other != granted && other.isBelieved()) {
        world.violate(
            "lease",
            "%s is granted to %s while the lease of %s is still valid for %s"
                .formatted(granted.lock, granted.owner(), other.owner(), remaining(other)));
      }
    }
  }

  private static String remaining(Attempt attempt) {
    return attempt.lease == null ? "0 ms" : attempt.lease.remaining().toMillis() + " ms";
  }

  private void freed(LockName lock, Holder holder, long index, boolean byRelease) {
    Attempt attempt = byOwner.get(holder.owner());
    if (attempt == null) {
      return;
    }
    world.note("log", () -> index + " ends the hold of " + lock + " by " + holder.owner());
    Long former = abandoned.remove(new Abandoned(holder.owner(), holder.session()));
    if (former != null) {
      state(attempt.lock).wrote(0, world.now(), world.now());
      note(attempt.lock, it -> end(it, former, attempt, holder.token().value()));
      return;
    }
    attempt.freed = true;
    long since = byRelease ? Math.min(attempt.givenBackNanos, world.now()) : world.now();
    state(attempt.lock).wrote(0, since, world.now());
    if (!leasesAreExact && attempt.isBelieved()) {
      world.coverage().exempt("lease: valid beyond its hold, with wrong clocks");
    } else if (attempt.isBelieved()) {
      world.violate(
          "lease",
          "the log ends the hold of %s by %s, whose lease is still valid for %s"
              .formatted(lock, attempt.owner(), remaining(attempt)));
    }
    long token = holder.token().value();
    switch (attempt.state) {
      case ASKING -> {
        world.coverage().mark("client: hold ended before its client heard of it");
        note(
            attempt.lock,
            it -> {
              it.ok(attempt.process, LockValue.token(token), world.now());
              end(it, attempt.process, attempt, token);
            });
        attempt.state = Attempt.State.OVER;
      }
      case HELD -> {
        world.coverage().mark("lease: ended by the log");
        forgetLater(attempt);
        end(builder(attempt.lock), attempt.process, attempt, token);
        if (attempt.host.isClosed()) {
          end(leased(attempt.lock), attempt.process, attempt, token); // closing is a release
        }
        attempt.state = Attempt.State.OVER;
      }
      case RELEASING -> {
        if (!byRelease) {
          endRelease(attempt);
        }
      }
      case REFUSED, OVER -> {
        // It was reported already.
      }
    }
  }

  /** Its client may still trust the lease; the next grant shows whether that is wrong. */
  private void forgetLater(Attempt attempt) {
    world.afterMillis(10_000, () -> forget(attempt));
  }

  private void end(HistoryBuilder history, long process, Attempt attempt, long token) {
    history.invoke(process, "release", attempt.lock, value(attempt, token), world.now());
    history.ok(process, null, world.now());
  }
}
