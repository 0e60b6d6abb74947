package io.holdfast.locks;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Holder;
import io.holdfast.api.LockMode;
import io.holdfast.api.RequestId;
import io.holdfast.api.SessionEnd;
import io.holdfast.api.WaitEnd;
import io.holdfast.api.Waiter;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.Command.Item;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.CommandResult.Deadlock;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LimitsInForce;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockEvent.FreeCause;
import io.holdfast.locks.command.LockEvent.RequestRef;
import io.holdfast.locks.command.LockKind;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.LockValue;
import io.holdfast.locks.command.Request;
import io.holdfast.locks.command.TimedHold;
import io.holdfast.locks.view.LockView;
import io.holdfast.locks.view.MachineCounts;
import io.holdfast.locks.view.SessionView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The lock service once more, as plainly as possible: flat lists and linear scans, no indexes, no
 * queues (a queue is the waits sorted by place), no shared code with the machine.
 */
final class ReferenceModel {
  private static final class Session {
    long id;
    long ttlMillis;
    String principal = "";
    String nonce = "";
    String metadata = "";
    long acknowledgedBelow;
    final List<Remembered> answers = new ArrayList<>();
    final List<Remembered> evicted = new ArrayList<>();
  }

  private record Remembered(RequestId id, Command command, CommandResult result) {}

  private record Ended(long id, String principal, String nonce, SessionEnd reason) {}

  private static final class Lock {
    final LockName name;
    int limit;
    boolean resized;
    long lastToken;
    long changedAt;

    Lock(LockName name, int limit, long lastToken) {
      this.name = name;
      this.limit = limit;
      this.lastToken = lastToken;
    }
  }

  private static final class Held {
    final LockName lock;
    final @Nullable String actor;
    Holder holder;
    long endsAfterMillis;
    long timedAt;
    @Nullable LockValue value;

    Held(LockName lock, Holder holder, @Nullable String actor) {
      this.lock = lock;
      this.holder = holder;
      this.actor = actor;
    }

    Who who() {
      return new Who(holder.session(), holder.kept() ? null : actor, null);
    }

    boolean isOfSession(long session) {
      return holder.session() == session && !holder.kept();
    }

    TimedHold timed() {
      return new TimedHold(
          new HoldRef(lock, holder.token()), holder.session(), endsAfterMillis, holder.kept());
    }

    boolean isOf(long session, String owner) {
      return holder.session() == session && holder.owner().equals(owner);
    }
  }

  private record Waiting(
      long session,
      String owner,
      RequestId request,
      List<Item> items,
      boolean all,
      long place,
      Command command,
      @Nullable String actor) {
    Who who() {
      return new Who(session, actor, actor == null ? request : null);
    }

    long holdMillis() {
      return command instanceof Command.Acquire one
          ? one.holdMillis()
          : ((Command.AcquireAll) command).holdMillis();
    }

    long waitMillis() {
      return command instanceof Command.Acquire one
          ? one.waitMillis()
          : ((Command.AcquireAll) command).waitMillis();
    }

    boolean names(LockName lock) {
      return items.stream().anyMatch(item -> item.lock().equals(lock));
    }

    boolean isOf(long otherSession, String otherOwner) {
      return session == otherSession && owner.equals(otherOwner);
    }
  }

  /** An actor, or a request without one. */
  private record Who(long session, @Nullable String actor, @Nullable RequestId request) {}

  private final List<Session> sessions = new ArrayList<>();
  private final List<Ended> ended = new ArrayList<>();
  private final List<Lock> locks = new ArrayList<>();
  private final List<Held> holds = new ArrayList<>();
  private final List<Waiting> waits = new ArrayList<>();
  private final Map<String, CommandResult> adminAnswers = new LinkedHashMap<>();
  private LimitsInForce limits = LimitsInForce.DEFAULTS;
  private final TreeMap<Long, Command.RecordTime> records = new TreeMap<>();
  private final List<String> forgottenNonces = new ArrayList<>();
  private int level;
  private long floor;
  private long raised;
  private long greatest;
  private long index;
  List<LockEvent> events = new ArrayList<>();

  /** The machine's own answer, for the one thing the model does not foretell: a cycle's links. */
  CommandResult apply(long entryIndex, long term, Command command, CommandResult machines) {
    index = entryIndex;
    events = new ArrayList<>();
    if (command instanceof Command.OpenSession open) {
      return open(open);
    } else if (command instanceof Command.CloseSession close) {
      return close(close.session(), close.closing());
    } else if (command instanceof Command.ExpireSessions expire) {
      return expire(expire, term);
    } else if (command instanceof Command.Acquire acquire) {
      List<Item> items = List.of(new Item(acquire.lock(), acquire.mode()));
      return once(
          acquire.request(),
          command,
          () -> acquire(acquire.request(), acquire.owner(), items, false, command, machines));
    } else if (command instanceof Command.AcquireAll all) {
      return once(
          all.request(),
          command,
          () -> acquire(all.request(), all.owner(), all.items(), true, command, machines));
    } else if (command instanceof Command.Release release) {
      endDelays(
          release.request().session(),
          held ->
              release.workEnded()
                  && held.lock.equals(release.lock())
                  && held.holder.token().equals(release.token()));
      return once(release.request(), command, () -> release(release));
    } else if (command instanceof Command.Publish publish) {
      return once(publish.request(), command, () -> publish(publish));
    } else if (command instanceof Command.CancelWait cancel) {
      return cancel(cancel);
    } else if (command instanceof Command.Overtake overtake) {
      return overtake(overtake);
    } else if (command instanceof Command.ForceRelease force) {
      return once(force.nonce(), () -> force(force));
    } else if (command instanceof Command.Resize resize) {
      return once(resize.nonce(), () -> resize(resize.lock(), resize.limit()));
    } else if (command instanceof Command.Forget forget) {
      return forget(forget.lock());
    } else if (command instanceof Command.Configure configure) {
      return configure(configure);
    } else if (command instanceof Command.RaiseTokenFloor raise) {
      raised = Math.max(floor, greatest) + raise.by();
      floor = raised;
      return new CommandResult.TokenFloorRaised(raised);
    } else if (command instanceof Command.Activate activate) {
      level = Math.max(level, activate.level());
      return new CommandResult.Activated(level);
    } else if (command instanceof Command.EndHolds end) {
      return endHolds(end, term);
    } else if (command instanceof Command.RecordTime record) {
      return recordTime(record);
    }
    throw new AssertionError(command);
  }

  /** The same request whatever it acknowledges, and whether or not it may wait. */
  private static String likeness(Command command) {
    return command
        .toString()
        .replaceAll("acknowledgedBelow=\\d+", "")
        .replaceAll("(waitMillis|holdMillis|keepMillis)=-?\\d+", "")
        .replaceAll("(actor|workEnded|maxHold)=\\w+", "");
  }

  private long max(Limit limit) {
    return limits.get(limit);
  }

  private CommandResult exceeded(Limit limit, long value) {
    return new CommandResult.LimitExceeded(limit.field(), value, max(limit));
  }

  private @Nullable Session session(long id) {
    return sessions.stream().filter(session -> session.id == id).findFirst().orElse(null);
  }

  private CommandResult absent(long id) {
    return ended.stream()
        .filter(end -> end.id() == id)
        .findFirst()
        .<CommandResult>map(end -> new CommandResult.SessionExpired(id, end.reason()))
        .orElse(new CommandResult.UnknownSession(id));
  }

  private CommandResult open(Command.OpenSession open) {
    for (Session session : sessions) {
      if (session.nonce.equals(open.nonce()) && session.principal.equals(open.principal())) {
        return new CommandResult.Repeated(
            new CommandResult.SessionOpened(session.id, session.ttlMillis));
      }
    }
    for (Ended end : ended) {
      if (end.nonce().equals(open.nonce()) && end.principal().equals(open.principal())) {
        return new CommandResult.SessionExpired(end.id(), end.reason());
      }
    }
    int metadataBytes = open.metadata().getBytes(StandardCharsets.UTF_8).length;
    if (metadataBytes > max(Limit.METADATA_BYTES)) {
      return exceeded(Limit.METADATA_BYTES, metadataBytes);
    }
    if (sessions.size() + 1 > max(Limit.SESSIONS)) {
      return exceeded(Limit.SESSIONS, sessions.size() + 1);
    }
    Session session = new Session();
    session.id = index;
    session.ttlMillis = Math.min(open.ttlMillis(), max(Limit.TTL_CEILING_MILLIS));
    session.ttlMillis = Math.max(session.ttlMillis, max(Limit.TTL_FLOOR_MILLIS));
    session.nonce = open.nonce();
    session.principal = open.principal();
    session.metadata = open.metadata();
    sessions.add(session);
    events.add(new LockEvent.SessionOpened(index, index, session.ttlMillis));
    return new CommandResult.SessionOpened(index, session.ttlMillis);
  }

  /** Returns whether there were any. */
  private boolean endDelays(long session, Predicate<Held> which) {
    boolean freed = false;
    for (Held held : List.copyOf(holds)) {
      if (held.holder.revoked() && held.holder.session() == session && which.test(held)) {
        free(held, FreeCause.DELAY_ENDED);
        freed = true;
      }
    }
    grantWhatCanBe();
    return freed;
  }

  private CommandResult close(long id, Command.Closing closing) {
    CommandResult result = closeIfOpen(id, closing);
    boolean freed = endDelays(id, held -> closing == Command.Closing.NOW);
    return freed ? new CommandResult.SessionClosed(id) : result;
  }

  private CommandResult closeIfOpen(long id, Command.Closing closing) {
    if (session(id) == null) {
      boolean closedBefore =
          ended.stream().anyMatch(end -> end.id() == id && end.reason() == SessionEnd.CLOSED);
      return closedBefore ? new CommandResult.SessionClosed(id) : absent(id);
    }
    FreeCause cause = closing == Command.Closing.OWN ? FreeCause.CLOSED : FreeCause.SESSION_REVOKED;
    for (Held held : List.copyOf(holds)) {
      if (closing == Command.Closing.DELAYED && held.isOfSession(id)) {
        revoke(held, cause);
      }
    }
    end(List.of(id), SessionEnd.CLOSED, cause);
    return new CommandResult.SessionClosed(id);
  }

  private CommandResult expire(Command.ExpireSessions expire, long term) {
    if (expire.term() != term) {
      return new CommandResult.StaleTerm(expire.term(), term);
    }
    List<Long> live = expire.sessions().stream().filter(id -> session(id) != null).toList();
    end(live, SessionEnd.EXPIRED, FreeCause.EXPIRED);
    return new CommandResult.SessionsExpired(live);
  }

  private void end(List<Long> ids, SessionEnd reason, FreeCause cause) {
    for (long id : ids) {
      for (Waiting wait : List.copyOf(waits)) {
        if (wait.session() == id) {
          endWait(wait, WaitEnd.SESSION_ENDED);
        }
      }
      for (Held held : List.copyOf(holds)) {
        if (held.isOfSession(id)) {
          free(held, cause);
        }
      }
      Session session = java.util.Objects.requireNonNull(session(id));
      sessions.remove(session);
      ended.add(new Ended(id, session.principal, session.nonce, reason));
      while (ended.size() > max(Limit.ENDED_SESSIONS)) {
        ended.remove(0);
      }
      events.add(new LockEvent.SessionEnded(index, id, reason));
    }
    grantWhatCanBe();
  }

  private CommandResult once(Request request, Command command, Supplier<CommandResult> run) {
    Session session = session(request.session());
    if (session == null) {
      return absent(request.session());
    }
    acknowledge(session, request.acknowledgedBelow());
    for (Waiting wait : waits) {
      if (wait.session() == session.id && wait.request().equals(request.id())) {
        return likeness(wait.command()).equals(likeness(command))
            ? new CommandResult.Queued(position(wait))
            : new CommandResult.RequestIdReused(request.id());
      }
    }
    for (Remembered answer : remembered(session)) {
      if (answer.id().equals(request.id())) {
        return likeness(answer.command()).equals(likeness(command)) || isDone(command, answer)
            ? new CommandResult.Repeated(answer.result())
            : new CommandResult.RequestIdReused(request.id());
      }
    }
    if ((request.id() instanceof RequestId.Sequence sequence
            && sequence.number() < session.acknowledgedBelow)
        || session.evicted.stream().anyMatch(old -> old.id().equals(request.id()))) {
      return new CommandResult.RequestTooOld(request.id(), session.acknowledgedBelow);
    }
    CommandResult result = run.get();
    if (!(result instanceof CommandResult.Queued)) {
      remember(session, new Remembered(request.id(), command, result));
    }
    return result;
  }

  /** To give back under another owner is to give back the same, unless owners are keys. */
  private boolean isDone(Command command, Remembered answer) {
    if (level >= 6 && command instanceof Command.Publish it) {
      Held held = heldUnder(it.request(), it.lock(), it.owner(), it.token().value());
      if (held != null && !it.value().equals(held.value)) {
        return false;
      }
    }
    CommandResult done =
        command instanceof Command.Release release
            ? new CommandResult.Released(release.lock(), release.token())
            : command instanceof Command.Publish publish
                ? new CommandResult.Published(publish.lock(), publish.token())
                : null;
    return level > 0 && answer.result().equals(done);
  }

  private static void acknowledge(Session session, long mark) {
    session.acknowledgedBelow = Math.max(session.acknowledgedBelow, mark);
    session.answers.removeIf(
        answer ->
            answer.id() instanceof RequestId.Sequence sequence
                && sequence.number() < session.acknowledgedBelow);
  }

  private void remember(Session session, Remembered answer) {
    if (answer.id() instanceof RequestId.Sequence sequence
        && sequence.number() < session.acknowledgedBelow) {
      evict(session, answer);
      return;
    }
    session.answers.removeIf(old -> old.id().equals(answer.id()));
    session.answers.add(answer);
    if (answer.id() instanceof RequestId.Key) {
      while (count(session, RequestId.Key.class) > max(Limit.CACHED_KEYS)) {
        evict(
            session,
            session.answers.stream()
                .filter(old -> old.id() instanceof RequestId.Key)
                .findFirst()
                .orElseThrow());
      }
    } else {
      while (count(session, RequestId.Sequence.class) > max(Limit.CACHED_ANSWERS)) {
        long lowest = lowestSequence(session);
        evict(
            session,
            session.answers.stream()
                .filter(old -> old.id().equals(RequestId.of(lowest)))
                .findFirst()
                .orElseThrow());
        acknowledge(session, lowest + 1);
      }
    }
  }

  private void evict(Session session, Remembered answer) {
    session.answers.remove(answer);
    if (level >= 4) {
      session.evicted.add(answer);
    }
  }

  /** The answers in the windows, and the evicted grants of holds that last. */
  private List<Remembered> remembered(Session session) {
    List<Remembered> found = new ArrayList<>(session.answers);
    for (Remembered old : session.evicted) {
      List<CommandResult> grants =
          old.result() instanceof CommandResult.GrantedAll all
              ? List.copyOf(all.grants())
              : List.of(old.result());
      if (holds.stream()
          .filter(held -> held.isOfSession(session.id))
          .anyMatch(held -> grants.contains(granted(List.of(held), false)))) {
        found.add(old);
      }
    }
    return found;
  }

  private static long lowestSequence(Session session) {
    return session.answers.stream()
        .filter(old -> old.id() instanceof RequestId.Sequence)
        .mapToLong(old -> ((RequestId.Sequence) old.id()).number())
        .min()
        .orElseThrow();
  }

  private static long count(Session session, Class<?> form) {
    return session.answers.stream().filter(answer -> form.isInstance(answer.id())).count();
  }

  private @Nullable Lock lock(LockName name) {
    return locks.stream().filter(lock -> lock.name.equals(name)).findFirst().orElse(null);
  }

  private List<Held> holders(LockName name) {
    return holds.stream()
        .filter(held -> held.lock.equals(name))
        .sorted(Comparator.comparing(held -> held.holder.token()))
        .toList();
  }

  private List<Holder> shown(LockName name) {
    return holders(name).stream().map(held -> held.holder).limit(16).toList();
  }

  private List<Waiting> queue(LockName name) {
    return waits.stream()
        .filter(wait -> wait.names(name))
        .sorted(Comparator.comparingLong(Waiting::place))
        .toList();
  }

  private int position(Waiting wait) {
    return wait.items().stream()
        .mapToInt(item -> queue(item.lock()).indexOf(wait))
        .max()
        .orElseThrow();
  }

  private boolean fits(Item item) {
    List<Held> present = holders(item.lock());
    if (item.mode().lockMode() == LockMode.SEMAPHORE) {
      int out = present.stream().mapToInt(held -> permits(held.holder.mode())).sum();
      return out + item.mode().permits() <= limitOf(item);
    }
    return item.mode() == AcquireMode.shared()
        ? present.stream().allMatch(held -> held.holder.mode() == AcquireMode.shared())
        : present.isEmpty();
  }

  private static int permits(AcquireMode mode) {
    return mode.permits();
  }

  private int limitOf(Item item) {
    Lock lock = lock(item.lock());
    return lock == null ? item.mode().limit() : lock.limit;
  }

  /** Holders and waiters of a semaphore show its limit, but never less than their permits. */
  private static AcquireMode shown(Lock lock, AcquireMode mode) {
    return AcquireMode.of(mode.lockMode(), Math.max(lock.limit, mode.permits()), mode.permits());
  }

  private static int limitOf(AcquireMode mode) {
    return mode.limit();
  }

  private CommandResult acquire(
      Request request,
      String owner,
      List<Item> items,
      boolean all,
      Command command,
      CommandResult machines) {
    long session = request.session();
    boolean mayWait =
        command instanceof Command.Acquire one
            ? one.mayWait()
            : ((Command.AcquireAll) command).mayWait();
    CommandResult refusal = refusedOutright(owner, items);
    if (refusal != null) {
      return refusal;
    }
    String actor =
        level == 0
            ? owner
            : command instanceof Command.Acquire one
                ? one.actor()
                : ((Command.AcquireAll) command).actor();
    List<Held> mine = new ArrayList<>();
    for (Item item : items) {
      for (Held held : holders(item.lock())) {
        if (level == 0 && held.isOf(session, owner)) {
          if (!held.holder.mode().equals(item.mode())) {
            return new CommandResult.HeldOtherwise(
                held.lock, held.holder.token(), held.holder.mode());
          }
          mine.add(held);
        }
      }
    }
    if (!mine.isEmpty()) {
      return mine.size() == items.size()
          ? granted(mine, all)
          : new CommandResult.PartlyHeld(mine.get(0).lock, mine.get(0).holder.token());
    }
    if (mayWait && level == 0) {
      List<Waiting> earlier = new ArrayList<>();
      for (Item item : items) {
        for (Waiting wait : queue(item.lock())) {
          if (wait.isOf(session, owner) && !earlier.contains(wait)) {
            earlier.add(wait);
          }
        }
      }
      for (Waiting wait : earlier) {
        if (wait.all() == all && wait.items().equals(items)) {
          Waiting kept =
              new Waiting(session, owner, request.id(), items, all, wait.place(), command, actor);
          endWaitInPlace(wait);
          waits.set(waits.indexOf(wait), kept);
          queuedEvents(kept);
          return new CommandResult.Queued(position(kept));
        }
      }
      earlier.forEach(wait -> endWait(wait, WaitEnd.REPLACED));
      grantWhatCanBe();
    }
    Item blocked =
        items.stream()
            .filter(item -> !queue(item.lock()).isEmpty() || !fits(item))
            .findFirst()
            .orElse(null);
    if (blocked == null) {
      CommandResult noRoom = noRoom(session, items);
      if (noRoom != null) {
        return noRoom;
      }
      makeRoom(items);
      Waiting now = new Waiting(session, owner, request.id(), items, all, index, command, actor);
      return granted(items.stream().map(item -> grant(item, now, false)).toList(), all);
    }
    if (!mayWait) {
      LockName name = blocked.lock();
      return new CommandResult.Busy(name, shown(name), holders(name).size(), queue(name).size());
    }
    return enqueue(
        new Waiting(session, owner, request.id(), items, all, index, command, actor), machines);
  }

  private @Nullable CommandResult refusedOutright(String owner, List<Item> items) {
    int ownerBytes = owner.getBytes(StandardCharsets.UTF_8).length;
    if (ownerBytes > max(Limit.OWNER_BYTES)) {
      return exceeded(Limit.OWNER_BYTES, ownerBytes);
    }
    if (items.size() > max(Limit.LOCKS_PER_REQUEST)) {
      return exceeded(Limit.LOCKS_PER_REQUEST, items.size());
    }
    for (Item item : items) {
      if (limitOf(item.mode()) > max(Limit.SEMAPHORE_LIMIT)) {
        return exceeded(Limit.SEMAPHORE_LIMIT, limitOf(item.mode()));
      }
    }
    for (Item item : items) {
      Lock lock = lock(item.lock());
      if (lock != null && (lock.limit > 0) != (limitOf(item.mode()) > 0)) {
        return new CommandResult.KindMismatch(
            lock.name, lock.limit > 0 ? LockKind.SEMAPHORE : LockKind.READ_WRITE);
      }
      if (lock != null
          && (lock.resized
              ? permits(item.mode()) > lock.limit
              : lock.limit != limitOf(item.mode()))) {
        return new CommandResult.LimitMismatch(lock.name, lock.limit, limitOf(item.mode()));
      }
    }
    return null;
  }

  private CommandResult enqueue(Waiting wait, CommandResult machines) {
    long own = waits.stream().filter(other -> other.session() == wait.session()).count();
    if (own + 1 > max(Limit.WAITS_PER_SESSION)) {
      return exceeded(Limit.WAITS_PER_SESSION, own + 1);
    }
    for (Item item : wait.items()) {
      int length = queue(item.lock()).size() + 1;
      if (length > max(Limit.WAITERS_PER_LOCK)) {
        return exceeded(Limit.WAITERS_PER_LOCK, length);
      }
    }
    CommandResult noRoom = noRoom(wait.session(), wait.items());
    if (noRoom != null) {
      return noRoom;
    }
    if (wouldWaitForEver(wait)) {
      if (!(machines instanceof Deadlock deadlock) || !isCycle(deadlock, wait)) {
        throw new AssertionError("a deadlock, but the machine says " + machines);
      }
      return machines;
    }
    makeRoom(wait.items());
    waits.add(wait);
    wait.items().forEach(item -> touch(item.lock()));
    queuedEvents(wait);
    return new CommandResult.Queued(position(wait));
  }

  private void queuedEvents(Waiting wait) {
    RequestRef ref = new RequestRef(wait.session(), wait.request());
    for (Item item : wait.items()) {
      int before = queue(item.lock()).indexOf(wait);
      events.add(
          new LockEvent.Queued(index, ref, wait.owner(), item.lock(), before, wait.waitMillis()));
    }
  }

  private @Nullable CommandResult noRoom(long session, List<Item> items) {
    long wanted =
        holds.stream().filter(held -> held.isOfSession(session)).count()
            + waits.stream()
                .filter(wait -> wait.session() == session)
                .mapToInt(wait -> wait.items().size())
                .sum()
            + items.size();
    if (wanted > max(Limit.HOLDS_PER_SESSION)) {
      return exceeded(Limit.HOLDS_PER_SESSION, wanted);
    }
    int fresh = 0;
    for (Item item : items) {
      if (lock(item.lock()) == null) {
        fresh++;
        continue;
      }
      long sharers = holders(item.lock()).size() + queue(item.lock()).size() + 1L;
      if (item.mode() != AcquireMode.exclusive() && sharers > max(Limit.HOLDERS_PER_LOCK)) {
        return exceeded(Limit.HOLDERS_PER_LOCK, sharers);
      }
    }
    if (toForget(fresh) > idle(items).size()) {
      return exceeded(Limit.LOCKS, locks.size() + fresh);
    }
    return null;
  }

  private long toForget(int fresh) {
    return Math.max(0, Math.min(locks.size() + fresh - max(Limit.LOCKS), 16L * fresh));
  }

  /** Idle locks, least recently used first; not those asked for, not those used in this step. */
  private List<Lock> idle(List<Item> except) {
    return locks.stream()
        .filter(lock -> holders(lock.name).isEmpty() && queue(lock.name).isEmpty())
        .filter(lock -> lock.changedAt < index && !lock.resized)
        .filter(lock -> except.stream().noneMatch(item -> item.lock().equals(lock.name)))
        .sorted(
            Comparator.comparingLong((Lock lock) -> lock.changedAt)
                .thenComparing(lock -> lock.name.value()))
        .toList();
  }

  private void makeRoom(List<Item> items) {
    int fresh = (int) items.stream().filter(item -> lock(item.lock()) == null).count();
    long surplus = toForget(fresh);
    idle(items).stream().limit(surplus).forEach(this::drop);
    for (Item item : items) {
      if (lock(item.lock()) == null) {
        locks.add(new Lock(item.lock(), limitOf(item.mode()), floor));
      }
    }
  }

  private void drop(Lock lock) {
    locks.remove(lock);
    floor = Math.max(floor, lock.lastToken);
    events.add(new LockEvent.LockForgotten(index, lock.name, lock.lastToken));
  }

  private void touch(LockName name) {
    java.util.Objects.requireNonNull(lock(name)).changedAt = index;
  }

  private Held grant(Item item, Waiting wait, boolean waited) {
    RequestRef ref = new RequestRef(wait.session(), wait.request());
    Lock lock = java.util.Objects.requireNonNull(lock(item.lock()));
    lock.lastToken = Math.max(lock.lastToken, raised) + 1;
    greatest = Math.max(greatest, lock.lastToken);
    touch(lock.name);
    FencingToken token = new FencingToken(lock.lastToken);
    Holder holder =
        new Holder(
            ref.session(),
            wait.owner(),
            token,
            shown(lock, item.mode()),
            index,
            false,
            0,
            "",
            false,
            0,
            false);
    Held held = new Held(lock.name, holder, wait.actor());
    held.endsAfterMillis = wait.holdMillis();
    held.timedAt = index;
    holds.add(held);
    events.add(
        new LockEvent.Granted(
            index, ref, held.holder, lock.name, waited, LockEvent.Client.UNKNOWN));
    if (held.endsAfterMillis > 0) {
      events.add(new LockEvent.HoldTimed(index, held.timed()));
    }
    return held;
  }

  private static CommandResult granted(List<Held> held, boolean all) {
    List<CommandResult.Granted> grants =
        held.stream()
            .map(
                one ->
                    new CommandResult.Granted(
                        one.lock, one.holder.token(), one.holder.grantedAt(), null))
            .toList();
    return all ? new CommandResult.GrantedAll(grants) : grants.get(0);
  }

  private void grantWhatCanBe() {
    boolean again = true;
    while (again) {
      again = false;
      for (Waiting wait : waits.stream().sorted(Comparator.comparing(Waiting::place)).toList()) {
        boolean ready =
            wait.items().stream()
                .allMatch(item -> queue(item.lock()).get(0).equals(wait) && fits(item));
        if (ready) {
          grantWaiting(wait);
          again = true;
          break;
        }
      }
    }
  }

  private CommandResult grantWaiting(Waiting wait) {
    waits.remove(wait);
    RequestRef ref = new RequestRef(wait.session(), wait.request());
    List<Held> held = wait.items().stream().map(item -> grant(item, wait, true)).toList();
    CommandResult result = granted(held, wait.all());
    events.add(new LockEvent.WaitGranted(index, ref, result));
    remember(
        java.util.Objects.requireNonNull(session(wait.session())),
        new Remembered(wait.request(), wait.command(), result));
    return result;
  }

  private CommandResult overtake(Command.Overtake overtake) {
    if (session(overtake.session()) == null) {
      return absent(overtake.session());
    }
    for (Waiting wait : List.copyOf(waits)) {
      if (wait.session() == overtake.session() && wait.request().equals(overtake.waiting())) {
        for (Item item : wait.items()) {
          if (!fits(item) || waits.stream().anyMatch(it -> mustPrecede(it, wait, item))) {
            return new CommandResult.Queued(position(wait));
          }
        }
        CommandResult granted = grantWaiting(wait);
        grantWhatCanBe();
        return granted;
      }
    }
    return new CommandResult.NoSuchWait(overtake.waiting());
  }

  private boolean mustPrecede(Waiting before, Waiting wait, Item item) {
    return before.place() < wait.place()
        && before.names(item.lock())
        && (level < 7 || before.items().size() == 1);
  }

  private void free(Held held, FreeCause cause) {
    holds.remove(held);
    touch(held.lock);
    events.add(
        new LockEvent.Freed(
            index,
            held.lock,
            held.holder,
            held.holder.revoked() ? FreeCause.DELAY_ENDED : cause,
            LockEvent.Client.UNKNOWN));
    if (held.value != null) {
      events.add(
          new LockEvent.ValueChanged(index, held.lock, held.holder.token(), Optional.empty()));
    }
  }

  private void endWait(Waiting wait, WaitEnd reason) {
    waits.remove(wait);
    wait.items().forEach(item -> touch(item.lock()));
    tellEnd(wait, reason);
  }

  private void endWaitInPlace(Waiting wait) {
    tellEnd(wait, WaitEnd.REPLACED);
  }

  private void tellEnd(Waiting wait, WaitEnd reason) {
    events.add(
        new LockEvent.WaitEnded(
            index,
            new RequestRef(wait.session(), wait.request()),
            wait.owner(),
            wait.items().stream().map(Item::lock).toList(),
            reason,
            null));
    if (reason != WaitEnd.SESSION_ENDED) {
      remember(
          java.util.Objects.requireNonNull(session(wait.session())),
          new Remembered(
              wait.request(),
              wait.command(),
              new CommandResult.WaitCancelled(wait.request(), reason)));
    }
  }

  private @Nullable Held heldUnder(Request request, LockName lock, String owner, long token) {
    return holders(lock).stream()
        .filter(held -> held.isOfSession(request.session()))
        .filter(held -> level > 0 || held.holder.owner().equals(owner))
        .filter(held -> held.holder.token().value() == token)
        .findFirst()
        .orElse(null);
  }

  private CommandResult release(Command.Release release) {
    LockName name = release.lock();
    Held held = heldUnder(release.request(), name, release.owner(), release.token().value());
    if (held == null) {
      return new CommandResult.NotHolder(name, release.token(), shown(name), holders(name).size());
    }
    if (level >= 4 && release.keepMillis() > 86_400_000) {
      return new CommandResult.LimitExceeded("keepMillis", release.keepMillis(), 86_400_000);
    }
    if (level < 4 && release.keepMillis() > max(Limit.TTL_CEILING_MILLIS)) {
      return exceeded(Limit.TTL_CEILING_MILLIS, release.keepMillis());
    }
    if (release.keepMillis() > 0) {
      keep(held, release.keepMillis(), false, release.maxHold());
    } else {
      free(held, release.maxHold() ? FreeCause.RELEASED_AT_MAX_HOLD : FreeCause.RELEASED);
      grantWhatCanBe();
    }
    return new CommandResult.Released(name, release.token());
  }

  private void revoke(Held held, FreeCause cause) {
    events.add(new LockEvent.Freed(index, held.lock, held.holder, cause, LockEvent.Client.UNKNOWN));
    keep(
        held,
        java.util.Objects.requireNonNull(session(held.holder.session())).ttlMillis,
        true,
        false);
  }

  private void keep(Held held, long millis, boolean revoked, boolean atMaxHold) {
    Holder holder = held.holder;
    held.holder =
        new Holder(
            holder.session(),
            holder.owner(),
            holder.token(),
            holder.mode(),
            holder.grantedAt(),
            true,
            0,
            "",
            false,
            0,
            revoked);
    held.endsAfterMillis = millis;
    held.timedAt = index;
    touch(held.lock);
    if (held.value != null) {
      held.value = null;
      events.add(new LockEvent.ValueChanged(index, held.lock, holder.token(), Optional.empty()));
    }
    events.add(new LockEvent.HoldTimed(index, held.timed(), atMaxHold));
  }

  private CommandResult endHolds(Command.EndHolds end, long term) {
    if (end.term() != term) {
      return new CommandResult.StaleTerm(end.term(), term);
    }
    int count = 0;
    for (Held held : List.copyOf(holds)) {
      if (held.endsAfterMillis > 0
          && !(end.sparesKept() && held.holder.kept())
          && end.holds().contains(new HoldRef(held.lock, held.holder.token()))) {
        free(held, held.holder.kept() ? FreeCause.RELEASED : FreeCause.HOLD_EXPIRED);
        count++;
      }
    }
    grantWhatCanBe();
    return new CommandResult.HoldsEnded(count);
  }

  private CommandResult recordTime(Command.RecordTime record) {
    if (record.previous() == (records.isEmpty() ? 0 : records.lastKey())) {
      records.put(index, record);
    }
    return new CommandResult.TimeRecorded(records.isEmpty() ? 0 : records.lastKey());
  }

  /** What was measured since the first record after the entry was applied. */
  long recordedMillisSince(long entry) {
    List<Command.RecordTime> later = List.copyOf(records.tailMap(entry).values());
    return later.stream().skip(1).mapToLong(Command.RecordTime::millis).sum()
        + later.stream().skip(2).mapToLong(Command.RecordTime::commitMillis).sum();
  }

  long recordedMillis(HoldRef hold) {
    return holds.stream()
        .filter(held -> held.timed().hold().equals(hold))
        .mapToLong(held -> recordedMillisSince(held.timedAt))
        .sum();
  }

  List<TimedHold> timedHolds() {
    return holds.stream().filter(held -> held.endsAfterMillis > 0).map(Held::timed).toList();
  }

  private CommandResult publish(Command.Publish publish) {
    LockName name = publish.lock();
    Held held = heldUnder(publish.request(), name, publish.owner(), publish.token().value());
    if (held == null) {
      return new CommandResult.NotHolder(name, publish.token(), shown(name), holders(name).size());
    }
    if (held.holder.mode() != AcquireMode.exclusive()) {
      return new CommandResult.HeldOtherwise(name, publish.token(), held.holder.mode());
    }
    if (publish.value().size() > max(Limit.VALUE_BYTES)) {
      return exceeded(Limit.VALUE_BYTES, publish.value().size());
    }
    held.value = publish.value();
    events.add(
        new LockEvent.ValueChanged(index, name, publish.token(), Optional.of(publish.value())));
    return new CommandResult.Published(name, publish.token());
  }

  private CommandResult cancel(Command.CancelWait cancel) {
    Session session = session(cancel.session());
    if (session == null) {
      return absent(cancel.session());
    }
    for (Waiting wait : List.copyOf(waits)) {
      if (wait.session() == session.id && wait.request().equals(cancel.waiting())) {
        WaitEnd reason = WaitEnd.valueOf(cancel.reason().name());
        endWait(wait, reason);
        grantWhatCanBe();
        return new CommandResult.WaitCancelled(cancel.waiting(), reason);
      }
    }
    return remembered(session).stream()
        .filter(answer -> answer.id().equals(cancel.waiting()))
        .map(Remembered::result)
        .findFirst()
        .orElse(new CommandResult.NoSuchWait(cancel.waiting()));
  }

  private CommandResult once(String nonce, Supplier<CommandResult> run) {
    CommandResult before = adminAnswers.get(nonce);
    if (before != null) {
      return new CommandResult.Repeated(before);
    }
    if (forgottenNonces.contains(nonce)) {
      return new CommandResult.RequestTooOld(RequestId.of(nonce), 0);
    }
    CommandResult result = run.get();
    adminAnswers.put(nonce, result);
    trimAdminAnswers();
    return result;
  }

  private CommandResult force(Command.ForceRelease force) {
    LockName name = force.lock();
    List<Held> named =
        holders(name).stream()
            .filter(held -> force.token() == null || held.holder.token().equals(force.token()))
            .toList();
    if (force.token() != null && named.isEmpty()) {
      return new CommandResult.NotHolder(name, force.token(), shown(name), holders(name).size());
    }
    List<Held> present =
        named.stream().filter(held -> !(force.delayed() && held.holder.revoked())).toList();
    for (Held held : present) {
      if (force.delayed() && !held.holder.kept()) {
        revoke(held, FreeCause.FORCED);
      } else {
        free(held, FreeCause.FORCED);
      }
    }
    grantWhatCanBe();
    return new CommandResult.ForceReleased(force.lock(), present.size());
  }

  private CommandResult resize(LockName name, int limit) {
    Lock known = lock(name);
    if (known != null && known.limit == 0) {
      return new CommandResult.KindMismatch(name, LockKind.READ_WRITE);
    }
    List<Item> items = List.of(new Item(name, AcquireMode.semaphore(limit, 1)));
    if (known == null && toForget(1) > idle(items).size()) {
      return exceeded(Limit.LOCKS, locks.size() + 1);
    }
    int previous = known == null ? 0 : known.limit;
    makeRoom(items);
    Lock lock = java.util.Objects.requireNonNull(lock(name));
    lock.limit = limit;
    lock.resized = true;
    touch(name);
    for (Held held : holders(name)) {
      Holder was = held.holder;
      held.holder =
          new Holder(
              was.session(),
              was.owner(),
              was.token(),
              shown(lock, was.mode()),
              was.grantedAt(),
              was.kept(),
              0,
              "",
              false,
              0,
              was.revoked());
    }
    int waited = queue(name).size();
    cancel(
        name, wait -> wait.items().stream().anyMatch(item -> permits(item.mode()) > limitOf(item)));
    cancel(name, wait -> limit < previous && hasOtherStakes(wait) && waitsForItself(wait.who()));
    int cancelled = waited - queue(name).size();
    grantWhatCanBe();
    return new CommandResult.Resized(name, limit, previous, cancelled);
  }

  private void cancel(LockName name, Predicate<Waiting> hopeless) {
    List<Waiting> queue = queue(name);
    for (int at = queue.size() - 1; at >= 0; at--) {
      if (hopeless.test(queue.get(at))) {
        endWait(queue.get(at), WaitEnd.CANCELLED);
      }
    }
  }

  private boolean hasOtherStakes(Waiting wait) {
    return wait.items().size() > 1
        || holds.stream().anyMatch(held -> held.who().equals(wait.who()))
        || waits.stream().anyMatch(other -> other != wait && other.who().equals(wait.who()));
  }

  private boolean waitsForItself(Who start) {
    Set<Who> stuck = stuck(waits);
    List<Who> reached = new ArrayList<>(blockers(start, stuck));
    for (int at = 0; at < reached.size(); at++) {
      blockers(reached.get(at), stuck).stream()
          .filter(who -> !reached.contains(who))
          .forEach(reached::add);
    }
    return reached.contains(start);
  }

  /** Those of the stuck that are before it in a queue, or hold what it needs. */
  private Set<Who> blockers(Who who, Set<Who> stuck) {
    Set<Who> found = new LinkedHashSet<>();
    for (Waiting wait : waits.stream().filter(it -> it.who().equals(who)).toList()) {
      for (Item item : wait.items()) {
        waits.stream().filter(it -> mustPrecede(it, wait, item)).forEach(it -> found.add(it.who()));
        if (!canEverFit(item, stuck)) {
          holders(item.lock()).forEach(held -> found.add(held.who()));
        }
      }
    }
    found.retainAll(stuck);
    return found;
  }

  private void trimAdminAnswers() {
    while (adminAnswers.size() > max(Limit.ADMIN_ANSWERS)) {
      String oldest = adminAnswers.keySet().iterator().next();
      adminAnswers.remove(oldest);
      if (level >= 4) {
        forgottenNonces.add(oldest);
      }
    }
  }

  private CommandResult forget(LockName name) {
    Lock lock = lock(name);
    if (lock != null) {
      int held = holders(name).size();
      int waiting = queue(name).size();
      if (held + waiting > 0) {
        return new CommandResult.InUse(name, held, waiting);
      }
      drop(lock);
    }
    return new CommandResult.Forgotten(name, floor);
  }

  private CommandResult configure(Command.Configure configure) {
    LimitsInForce changed = limits;
    for (Command.Setting setting : configure.settings()) {
      changed = changed.with(setting.limit(), setting.value());
    }
    limits = changed;
    while (ended.size() > max(Limit.ENDED_SESSIONS)) {
      ended.remove(0);
    }
    trimAdminAnswers();
    return new CommandResult.Configured(limits);
  }

  private boolean wouldWaitForEver(Waiting fresh) {
    waits.add(fresh);
    boolean closesCycle = waitsForItself(fresh.who());
    waits.remove(fresh);
    return closesCycle;
  }

  private Set<Who> stuck(List<Waiting> all) {
    Set<Who> stuck = new LinkedHashSet<>();
    all.forEach(wait -> stuck.add(wait.who()));
    boolean again = true;
    while (again) {
      again =
          stuck.removeIf(
              who ->
                  all.stream()
                      .filter(wait -> wait.who().equals(who))
                      .allMatch(wait -> canEver(wait, all, stuck)));
    }
    return stuck;
  }

  private boolean canEver(Waiting wait, List<Waiting> all, Set<Who> stuck) {
    for (Item item : wait.items()) {
      for (Waiting before : all) {
        if (mustPrecede(before, wait, item) && stuck.contains(before.who())) {
          return false;
        }
      }
      if (!canEverFit(item, stuck)) {
        return false;
      }
    }
    return true;
  }

  private boolean canEverFit(Item item, Set<Who> stuck) {
    int kept = 0;
    for (Held held : holders(item.lock())) {
      if (!stuck.contains(held.who())) {
        continue;
      }
      kept += permits(held.holder.mode());
      boolean bothShared =
          item.mode() == AcquireMode.shared() && held.holder.mode() == AcquireMode.shared();
      if (item.mode().lockMode() != LockMode.SEMAPHORE && !bothShared) {
        return false;
      }
    }
    return item.mode().lockMode() != LockMode.SEMAPHORE
        || kept + permits(item.mode()) <= limitOf(item);
  }

  /** Whether every link stands before the one that waits for it. */
  private boolean isCycle(Deadlock deadlock, Waiting fresh) {
    List<CommandResult.WaitLink> cycle = deadlock.cycle();
    CommandResult.WaitLink first = cycle.get(0);
    if (first.session() != fresh.session() || !first.owner().equals(fresh.owner())) {
      return false;
    }
    for (int at = 0; at < cycle.size(); at++) {
      CommandResult.WaitLink link = cycle.get(at);
      CommandResult.WaitLink next = cycle.get((at + 1) % cycle.size());
      List<Waiting> queue = new ArrayList<>(queue(link.lock()));
      if (fresh.names(link.lock())) {
        queue.add(fresh);
      }
      boolean waits = queue.stream().anyMatch(wait -> isOf(wait.session(), wait.owner(), link));
      boolean inTheWay =
          queue.stream().anyMatch(wait -> isOf(wait.session(), wait.owner(), next))
              || holders(link.lock()).stream()
                  .anyMatch(held -> isOf(held.holder.session(), held.holder.owner(), next));
      if (!waits || !inTheWay) {
        return false;
      }
    }
    return true;
  }

  /** An actor may hold and wait under several owners; a link names one of them. */
  private boolean isOf(long session, String owner, CommandResult.WaitLink link) {
    return session == link.session() && (level > 0 || owner.equals(link.owner()));
  }

  /** What the state weighs is the machine's own affair. */
  MachineCounts counts(long bytes) {
    long idle =
        locks.stream()
            .filter(lock -> holders(lock.name).isEmpty() && queue(lock.name).isEmpty())
            .filter(lock -> !lock.resized)
            .count();
    return new MachineCounts(
        sessions.size(), locks.size(), (int) idle, holds.size(), waits.size(), floor, bytes);
  }

  List<LockView> lockViews() {
    return locks.stream()
        .sorted(Comparator.comparing(lock -> lock.name.value()))
        .map(this::view)
        .toList();
  }

  private LockView view(Lock lock) {
    List<Held> present = holders(lock.name);
    List<Waiting> queue = queue(lock.name);
    List<Waiter> waiters = new ArrayList<>();
    for (Waiting wait : queue) {
      AcquireMode mode =
          wait.items().stream()
              .filter(item -> item.lock().equals(lock.name))
              .map(Item::mode)
              .findFirst()
              .orElseThrow();
      waiters.add(new Waiter(wait.session(), wait.owner(), shown(lock, mode), wait.place()));
    }
    return new LockView(
        lock.name,
        lock.limit > 0 ? LockKind.SEMAPHORE : LockKind.READ_WRITE,
        lock.limit,
        lock.lastToken,
        present.stream().map(held -> held.holder).toList(),
        present.size(),
        waiters,
        waiters.size(),
        present.stream().map(held -> held.value).filter(value -> value != null).findFirst(),
        lock.changedAt);
  }

  List<SessionView> sessionViews() {
    return sessions.stream()
        .map(
            session ->
                new SessionView(
                    session.id,
                    session.ttlMillis,
                    session.metadata,
                    session.principal,
                    (int) holds.stream().filter(held -> held.isOfSession(session.id)).count(),
                    (int) waits.stream().filter(wait -> wait.session() == session.id).count(),
                    session.acknowledgedBelow))
        .toList();
  }
}
