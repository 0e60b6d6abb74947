package io.holdfast.chaos.sim.checks;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Grant;
import io.holdfast.api.Holder;
import io.holdfast.api.LockMode;
import io.holdfast.api.LockRow;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.Waiter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The holds, queues and cycles of {@link ProtocolModel}, as plain lists. */
final class LockModel {
  /**
   * An acquire of one lock or of a set.
   *
   * @param names in ascending order
   * @param index of its entry
   */
  record Ask(Request request, String owner, List<String> names, AcquireMode mode, long index) {
    long session() {
      return request.session();
    }

    /** An acquire that names no waiter is a thread of its own. */
    String thread() {
      return request.waiter() == null ? "#" + index : session() + "/" + request.waiter();
    }
  }

  record Hold(Ask ask, Grant grant, long index, boolean kept, boolean revoked) {
    Holder asHolder(Lock lock) {
      FencingToken token = new FencingToken(grant.token());
      return new Holder(
          ask.session(),
          ask.owner(),
          token,
          lock.inForce(ask.mode()),
          index,
          kept,
          0,
          "",
          false,
          0,
          revoked);
    }
  }

  /** A name. It remembers its last token even while the service has no such lock. */
  final class Lock {
    final String name;
    final List<Hold> holds = new ArrayList<>();
    boolean exists;
    boolean resized;
    int limit;
    long token;
    @Nullable String value;

    private Lock(String name) {
      this.name = name;
    }

    List<Ask> queue() {
      return waits.stream().filter(wait -> wait.names().contains(name)).toList();
    }

    boolean isIdle() {
      return holds.isEmpty() && queue().isEmpty();
    }

    /** Whether neither a holder nor an earlier wait is in the way. */
    boolean admits(Ask ask) {
      List<Ask> queue = queue();
      return (queue.isEmpty() || queue.get(0).equals(ask)) && fits(ask.mode(), holds);
    }

    /** Whether only multi-locks are in the way. */
    boolean letsOvertake(Ask wait) {
      return queue().stream().noneMatch(it -> mustPrecede(it, wait)) && fits(wait.mode(), holds);
    }

    private boolean fits(AcquireMode mode, List<Hold> others) {
      Stream<AcquireMode> modes = others.stream().map(it -> it.ask().mode());
      return switch (mode.lockMode()) {
        case EXCLUSIVE -> others.isEmpty();
        case SHARED -> modes.allMatch(it -> it.lockMode() == LockMode.SHARED);
        case SEMAPHORE -> modes.mapToInt(AcquireMode::permits).sum() + mode.permits() <= limit;
      };
    }

    void forget() {
      exists = false;
      resized = false;
      limit = 0;
    }

    /** A hold that a resize has left above the limit shows its permits as the limit. */
    AcquireMode inForce(AcquireMode mode) {
      int permits = mode.permits();
      return limit == 0 ? mode : AcquireMode.semaphore(Math.max(limit, permits), permits);
    }

    List<Holder> holders() {
      return holds.stream().map(hold -> hold.asHolder(this)).toList();
    }

    List<Waiter> waiters() {
      return queue().stream().map(this::waiter).toList();
    }

    Waiter waiter(Ask wait) {
      return new Waiter(wait.session(), wait.owner(), inForce(wait.mode()), wait.index());
    }

    Reply.LockState state() {
      List<Waiter> waiters = waiters();
      return new Reply.LockState(
          name, limit, exists ? token : 0, holders(), waiters, waiters.size(), value, 0);
    }

    LockRow row() {
      List<Waiter> queue = waiters();
      Holder holder = holds.isEmpty() ? null : holds.get(0).asHolder(this);
      Waiter waiter = queue.isEmpty() ? null : queue.get(0);
      return new LockRow(name, limit, token, holds.size(), queue.size(), holder, waiter);
    }
  }

  /** All waits, oldest first. */
  final List<Ask> waits = new ArrayList<>();

  private final Map<String, Lock> locks = new TreeMap<>();

  LockModel(List<String> names) {
    names.forEach(name -> locks.put(name, new Lock(name)));
  }

  Collection<Lock> all() {
    return locks.values();
  }

  boolean has(String name) {
    return locks.containsKey(name);
  }

  /** No session of the model holds a lock outside it, so such a lock counts as free. */
  Lock get(String name) {
    Lock lock = locks.get(name);
    return lock == null ? new Lock(name) : lock;
  }

  List<Lock> of(Ask ask) {
    return ask.names().stream().map(this::get).toList();
  }

  /** In a queue that both are in. */
  private boolean mustPrecede(Ask ahead, Ask other) {
    boolean canBeOvertaken = ahead.names().size() > 1;
    return ahead.index() < other.index() && !canBeOvertaken;
  }

  /** The holds of a session, without those that are only kept. */
  List<Hold> holdsOf(long session) {
    return all().stream()
        .flatMap(lock -> lock.holds.stream())
        .filter(hold -> hold.ask().session() == session && !hold.kept())
        .toList();
  }

  List<Ask> waitsOf(long session) {
    return waits.stream().filter(wait -> wait.session() == session).toList();
  }

  Optional<Hold> hold(Grant grant) {
    return get(grant.lock()).holds.stream().filter(it -> it.grant().equals(grant)).findFirst();
  }

  boolean isCurrent(Grant grant) {
    return hold(grant).filter(it -> !it.kept()).isPresent();
  }

  Reply grant(Ask ask, long index) {
    List<Grant> grants = new ArrayList<>();
    for (Lock lock : of(ask)) {
      Grant grant = new Grant(lock.name, ++lock.token);
      lock.holds.add(new Hold(ask, grant, index, false, false));
      grants.add(grant);
    }
    return ask.request() instanceof Request.AcquireAll
        ? new Reply.GrantedAll(grants, ask.session(), index)
        : new Reply.Granted(grants.get(0).lock(), grants.get(0).token(), ask.session(), index);
  }

  /** Ends a hold and its value. With {@code keeps}, the lock stays taken. */
  void end(Hold hold, boolean keeps) {
    end(hold, keeps, false);
  }

  /** Ends a hold for an administrator, and keeps the lock taken. */
  void delay(Hold hold) {
    end(hold, true, true);
  }

  /** Frees the locks that a session's revoked holds keep. Returns whether there were any. */
  boolean endDelays(long session, Predicate<Grant> which) {
    boolean freed = false;
    for (Lock lock : all()) {
      freed |=
          lock.holds.removeIf(
              it -> it.revoked() && it.ask().session() == session && which.test(it.grant()));
    }
    return freed;
  }

  private void end(Hold hold, boolean keeps, boolean revoked) {
    Lock lock = get(hold.grant().lock());
    lock.value = null;
    if (keeps) {
      Hold kept = new Hold(hold.ask(), hold.grant(), hold.index(), true, revoked);
      lock.holds.set(lock.holds.indexOf(hold), kept);
    } else {
      lock.holds.remove(hold);
    }
  }

  /** Grants every wait that nothing blocks. One pass is enough: none waits for a later one. */
  void handOver(long index, BiConsumer<Ask, Reply> granted) {
    for (Ask wait : List.copyOf(waits)) {
      if (of(wait).stream().allMatch(lock -> lock.admits(wait))) {
        waits.remove(wait);
        granted.accept(wait, grant(wait, index));
      }
    }
  }

  /** Whether the thread of a wait depends on itself, through threads that can never go on. */
  boolean isOnCycle(Ask wait) {
    Set<String> stuck = new HashSet<>(waits.stream().map(Ask::thread).toList());
    for (int pass = stuck.size(); pass > 0; pass--) {
      waits.stream()
          .map(Ask::thread)
          .filter(thread -> blockers(thread, stuck).isEmpty())
          .toList()
          .forEach(stuck::remove);
    }
    List<String> reached = blockers(wait.thread(), stuck);
    for (int at = 0; at < reached.size(); at++) {
      blockers(reached.get(at), stuck).stream()
          .filter(thread -> !reached.contains(thread))
          .forEach(reached::add);
    }
    return reached.contains(wait.thread());
  }

  /** Those of the stuck threads that wait ahead of this one, or whose holds leave it no room. */
  private List<String> blockers(String thread, Set<String> stuck) {
    List<String> blockers = new ArrayList<>();
    for (Ask wait : waits.stream().filter(it -> it.thread().equals(thread)).toList()) {
      for (Lock lock : of(wait)) {
        lock.queue().stream()
            .filter(ahead -> mustPrecede(ahead, wait) && stuck.contains(ahead.thread()))
            .forEach(ahead -> blockers.add(ahead.thread()));
        List<Hold> lasting =
            lock.holds.stream()
                .filter(hold -> !hold.kept() && stuck.contains(hold.ask().thread()))
                .toList();
        if (!lock.fits(wait.mode(), lasting)) {
          lasting.forEach(hold -> blockers.add(hold.ask().thread()));
        }
      }
    }
    return blockers;
  }
}
