package io.holdfast.chaos.sim.cluster;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Holder;
import io.holdfast.api.RequestId;
import io.holdfast.api.RunOutcome;
import io.holdfast.api.Waiter;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.PeriodClaim;
import io.holdfast.locks.view.LockView;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The sessions, holds and waits that the log began, with their terms and the entries that ended
 * them. An entry counts from the moment at which the first peer applies it.
 */
public final class Ledger implements ServicePeer.Listener {
  /** An entry of the log. */
  public record Entry(EntryId id, Command command, CommandResult result) {
    public long index() {
      return id.index();
    }
  }

  /** A command that asks for one lock or for several, in one form. */
  public record Asked(
      long session,
      RequestId id,
      String owner,
      List<Command.Item> items,
      long waitMillis,
      long holdMillis,
      @Nullable String actor,
      List<HoldRef> using,
      @Nullable PeriodClaim period) {
    public static Optional<Asked> by(Command command) {
      if (command instanceof Command.Acquire one) {
        List<Command.Item> items = List.of(new Command.Item(one.lock(), one.mode()));
        long session = one.request().session();
        return Optional.of(
            new Asked(
                session,
                one.request().id(),
                one.owner(),
                items,
                one.waitMillis(),
                one.holdMillis(),
                one.actor(),
                one.using(),
                one.period()));
      }
      if (command instanceof Command.AcquireAll all) {
        long session = all.request().session();
        return Optional.of(
            new Asked(
                session,
                all.request().id(),
                all.owner(),
                all.items(),
                all.waitMillis(),
                all.holdMillis(),
                all.actor(),
                all.using(),
                null));
      }
      return Optional.empty();
    }

    public boolean isMultiLock() {
      return items.size() > 1;
    }
  }

  /**
   * A session, living or ended.
   *
   * @param account its principal or address; empty if it has neither
   */
  public record Session(long id, long ttlMillis, String account) {}

  /** A hold of one lock, or a place in its queue. */
  public static final class Stake {
    public final LockName lock;
    public final Asked asked;
    public final AcquireMode mode;
    public final Session session;

    /** The entry that granted or queued it. */
    public final long index;

    /** 0 for a place in the queue. */
    public final long token;

    private final @Nullable Holder holder;

    /** How long the lock stays taken after its release; 0 before that. */
    public long keepMillis;

    /** Whether its client may keep the hold for further leases. */
    public boolean cached;

    /**
     * The entry that confirmed its start; 0 if none is needed, and the maximum while it is owed.
     */
    public long confirmedIndex;

    /** Of a revoked hold: what keeps its lock afterwards. It counts as a kept hold of its own. */
    public @Nullable Stake delay;

    /** Whether it is the {@link #delay} of a hold. */
    public boolean isDelay;

    public long beganNanos;
    public @Nullable Entry end;
    public long endedNanos;

    private Stake(
        LockName lock,
        Asked asked,
        AcquireMode mode,
        Session session,
        long index,
        @Nullable Holder holder) {
      this.lock = lock;
      this.asked = asked;
      this.mode = mode;
      this.session = session;
      this.index = index;
      this.token = holder == null ? 0 : holder.token().value();
      this.holder = holder;
    }

    /** The hold as it was granted; empty for a place in the queue. */
    public Optional<Holder> holder() {
      return Optional.ofNullable(holder);
    }

    public boolean isHold() {
      return token != 0;
    }

    /** Whether an administrator or the closing of its session has ended it. */
    public boolean isRevoked() {
      return end != null
          && (end.command() instanceof Command.ForceRelease
              || end.command() instanceof Command.CloseSession);
    }

    /** The entry that gave its lock to others; null while it is held, kept or delayed. */
    public @Nullable Entry freedBy() {
      return delay == null ? end : delay.end;
    }

    /** Whether it is a period whose attempt counts only from the confirmation of its start. */
    public boolean needsConfirmation() {
      return confirmedIndex != 0;
    }

    /** Whether it is a period from the queue whose start the log has not confirmed. */
    public boolean isUnconfirmed() {
      return confirmedIndex == Long.MAX_VALUE;
    }

    public boolean isKept() {
      return keepMillis > 0;
    }

    @Override
    public String toString() {
      String what =
          isHold() ? "the hold of " + lock + " with token " + token : "the wait for " + lock;
      return what + " by " + asked.owner() + " of session " + session.id();
    }
  }

  /** Learns what an entry did, in this order. */
  public interface Listener {
    default void ended(Stake stake, Entry entry) {}

    default void began(Stake stake, Entry entry) {}

    /** A hold was released, and its lock stays taken. */
    default void kept(Stake hold, Entry entry) {}

    /** A hold has ended by a revocation, and its {@link Stake#delay} begins. */
    default void delayBegan(Stake delay, Entry entry) {}

    default void delayEnded(Stake delay, Entry entry) {}

    /** A lock after the entry, and those of its holders that the entry granted. */
    default void changed(LockView view, List<Holder> granted) {}

    default void applied(Entry entry) {}

    /** The state after the entry; valid during this call only. */
    default void reached(Entry entry, LockStateMachine state) {}
  }

  private record HoldId(String lock, long token) {}

  private final SimWorld world;
  private final List<Listener> listeners = new ArrayList<>();
  private final List<Stake> open = new ArrayList<>();
  private final Map<HoldId, Stake> holds = new HashMap<>();
  private final Map<Long, Session> sessions = new HashMap<>();
  private final List<Session> living = new ArrayList<>();
  private final List<LockName> followed = new ArrayList<>();
  private long appliedIndex;
  private int level;
  private long tokenMax;

  Ledger(SimWorld world) {
    this.world = world;
  }

  public void listen(Listener listener) {
    listeners.add(listener);
  }

  /** Holds and waits are recorded only for the locks that are followed. */
  public void follow(String name) {
    followed.add(LockName.of(name));
  }

  public boolean follows(LockName name) {
    return followed.contains(name);
  }

  public long appliedIndex() {
    return appliedIndex;
  }

  /** The feature level in force after the last entry. */
  public int level() {
    return level;
  }

  /** The highest token that a followed lock was granted with. */
  public long tokenMax() {
    return tokenMax;
  }

  /** One of the holds that have not ended, if there are any. */
  public Optional<Stake> anyHold(RandomGenerator random) {
    List<Stake> held =
        open.stream()
            .filter(Stake::isHold)
            .sorted(
                Comparator.<Stake, LockName>comparing(it -> it.lock)
                    .thenComparingLong(it -> it.token))
            .toList();
    return held.isEmpty() ? Optional.empty() : Optional.of(held.get(random.nextInt(held.size())));
  }

  /** The holds and waits that have not ended, oldest first. */
  public List<Stake> open() {
    return open;
  }

  public List<Session> livingSessions() {
    return living;
  }

  public boolean isLiving(long session) {
    return living.stream().anyMatch(it -> it.id() == session);
  }

  /** A hold, ended or not. */
  public Optional<Stake> hold(String lock, long token) {
    return Optional.ofNullable(holds.get(new HoldId(lock, token)));
  }

  @Override
  public void applied(
      ServicePeer peer, EntryId id, CommandResult result, byte @Nullable [] command) {
    if (id.index() > appliedIndex) {
      appliedIndex = id.index();
      if (level != peer.machine().level()) {
        level = peer.machine().level();
        world.note("log", () -> id.index() + " is at feature level " + level);
      }
      world.mix(id.index() * 31 + id.term());
      if (command != null) {
        record(new Entry(id, CommandCodec.decode(command), result), peer.machine());
      }
    }
  }

  private void record(Entry entry, LockStateMachine machine) {
    if (entry.command() instanceof Command.OpenSession opening
        && entry.result() instanceof CommandResult.SessionOpened opened
        && opened.session() == entry.index()) {
      String account = opening.principal().isEmpty() ? opening.address() : opening.principal();
      Session session = new Session(opened.session(), opened.ttlMillis(), account);
      sessions.put(session.id(), session);
      living.add(session);
    }
    if (entry.result() instanceof CommandResult.SessionClosed
        || entry.result() instanceof CommandResult.SessionsExpired) {
      living.removeIf(session -> endsSession(entry, session.id()));
    }
    for (LockName name : followed) {
      machine
          .locks()
          .find(name)
          .filter(it -> it.changedAt() == entry.index())
          .ifPresent(it -> compare(it, entry));
    }
    tell(it -> it.applied(entry));
    tell(it -> it.reached(entry, machine));
  }

  public static boolean endsSession(Entry entry, long session) {
    return (entry.command() instanceof Command.CloseSession close && close.session() == session)
        || (entry.command() instanceof Command.ExpireSessions expiry
            && expiry.sessions().contains(session));
  }

  private void tell(Consumer<Listener> what) {
    listeners.forEach(what);
  }

  private void compare(LockView view, Entry entry) {
    List<Stake> before = open.stream().filter(stake -> stake.lock.equals(view.name())).toList();
    for (Stake stake : before) {
      if (!stands(stake, view)) {
        end(stake, view, entry);
      }
    }
    List<Stake> endedWaits = new ArrayList<>(before);
    endedWaits.removeIf(it -> it.isHold() || it.end == null);
    List<Holder> granted = new ArrayList<>();
    for (Holder holder : view.holders()) {
      long token = holder.token().value();
      Stake hold = holds.get(new HoldId(view.name().value(), token));
      if (holder.revoked() && hold != null && hold.delay != null && hold.delay.end == null) {
        continue;
      }
      if (hold == null || hold.end != null) {
        granted.add(holder);
        tokenMax = Math.max(tokenMax, token);
        Optional<Asked> waited = takeWaitOf(holder, endedWaits);
        begin(
            view.name(), waited.or(() -> Asked.by(entry.command())), holder.mode(), holder, entry);
      } else if (holder.kept() && !hold.isKept()) {
        keep(hold, entry);
      }
    }
    for (Waiter waiter : view.waiters()) {
      if (waiter.queuedAt() == entry.index()) {
        begin(view.name(), Asked.by(entry.command()), waiter.mode(), null, entry);
      }
    }
    tell(it -> it.changed(view, granted));
  }

  /** An owner can have several waits. Those of one mode are granted in the order of the queue. */
  private static Optional<Asked> takeWaitOf(Holder holder, List<Stake> endedWaits) {
    Optional<Stake> wait =
        endedWaits.stream()
            .filter(it -> it.session.id() == holder.session())
            .filter(it -> it.asked.owner().equals(holder.owner()))
            .filter(it -> it.mode.lockMode() == holder.mode().lockMode())
            .filter(it -> it.mode.permits() == holder.mode().permits())
            .findFirst();
    wait.ifPresent(endedWaits::remove);
    return wait.map(it -> it.asked);
  }

  private void end(Stake stake, LockView view, Entry entry) {
    open.remove(stake);
    stake.end = entry;
    stake.endedNanos = world.now();
    if (stake.isDelay) {
      tell(it -> it.delayEnded(stake, entry));
      return;
    }
    for (Holder holder : view.holders()) {
      if (holder.token().value() == stake.token) {
        Stake delay =
            new Stake(stake.lock, stake.asked, stake.mode, stake.session, stake.index, holder);
        delay.isDelay = true;
        delay.keepMillis = stake.session.ttlMillis();
        delay.beganNanos = world.now();
        stake.delay = delay;
        open.add(delay);
      }
    }
    tell(it -> it.ended(stake, entry));
    Optional.ofNullable(stake.delay).ifPresent(delay -> tell(it -> it.delayBegan(delay, entry)));
  }

  private static boolean stands(Stake stake, LockView view) {
    return stake.isHold()
        ? view.holders().stream()
            .anyMatch(it -> it.token().value() == stake.token && it.revoked() == stake.isDelay)
        : view.waiters().stream().anyMatch(it -> it.queuedAt() == stake.index);
  }

  /**
   * @param holder null for a wait
   */
  private void begin(
      LockName lock,
      Optional<Asked> asked,
      AcquireMode mode,
      @Nullable Holder holder,
      Entry entry) {
    Session session = asked.map(it -> sessions.get(it.session())).orElse(null);
    if (session == null) {
      world.violate("history", entry + " gives " + lock + " a holder or waiter without a request");
      return;
    }
    Stake stake = new Stake(lock, asked.orElseThrow(), mode, session, entry.index(), holder);
    stake.cached = holder != null && holder.cached();
    stake.beganNanos = world.now();
    open.add(stake);
    if (stake.isHold()) {
      holds.put(new HoldId(lock.value(), stake.token), stake);
    }
    tell(it -> it.began(stake, entry));
  }

  private static boolean isFailure(Command.Release release) {
    return release.outcome() == null || release.outcome() == RunOutcome.FAILED;
  }

  private void keep(Stake hold, Entry entry) {
    PeriodClaim.Terms terms = hold.asked.period() == null ? null : hold.asked.period().terms();
    long delayMillis = terms == null ? 0 : terms.retryDelayMillis();
    if (entry.command() instanceof Command.Release release
        && (release.keepMillis() > 0 || (delayMillis > 0 && isFailure(release)))) {
      hold.keepMillis = release.keepMillis() > 0 ? release.keepMillis() : delayMillis;
      tell(it -> it.kept(hold, entry));
    } else {
      world.violate("history", hold + " is kept by " + entry.command());
    }
  }
}
