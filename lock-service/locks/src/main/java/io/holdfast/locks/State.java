package io.holdfast.locks;

import io.holdfast.api.Event;
import io.holdfast.api.Feature;
import io.holdfast.api.FencingToken;
import io.holdfast.api.LostHold;
import io.holdfast.api.RequestId;
import io.holdfast.api.SessionEnd;
import io.holdfast.locks.Answers.Answer;
import io.holdfast.locks.SessionRecord.NonceKey;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LimitsInForce;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.LockValue;
import io.holdfast.locks.command.ShortText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The whole replicated state. Call {@link #change} before the first change of a lock or a session,
 * so that open snapshot views keep its old state.
 */
final class State {
  /** At most this many idle locks are forgotten for one new lock, after the bound was lowered. */
  static final int FORGET_PER_LOCK_MAX = 16;

  /** Evictions that a command makes beyond its own need, so that a lowered limit is reached. */
  private static final int EXTRA_EVICTIONS = 4;

  private static final Comparator<LockRecord> BY_NAME = Comparator.comparing(lock -> lock.name);

  final SessionTable sessions = new SessionTable();
  final LockTable locks = new LockTable();
  final JobTable jobs = new JobTable();
  final EndedSessions ended = new EndedSessions();
  final AdminAnswers adminAnswers = new AdminAnswers();
  final ResponseMemory responses = new ResponseMemory();
  final RecordedTime time = new RecordedTime();
  final OpenViews views = new OpenViews();

  /** For texts that outlive their command: owners of holds and waits, principals of sessions. */
  final SharedTexts texts = new SharedTexts();

  /** Live sessions by nonce; never iterated. */
  final Map<NonceKey, SessionRecord> byNonce = new LinkedHashMap<>();

  LimitsInForce limits = LimitsInForce.DEFAULTS;

  /** See {@link MachineSizes#stateBytesMax}. */
  long bytesCeiling = Limit.STATE_BYTES.max();

  /** Those of the {@link Command.Activate feature level} in force. */
  Rules rules = Rules.at(0);

  /** Holds that end by themselves. */
  final TreeSet<Hold> timed = new TreeSet<>(HoldsByAge.ORDER);

  /** The {@linkplain Hold#revoked revoked} holds, by the session that had them; never iterated. */
  private final Map<Long, Set<Hold>> revoked = new LinkedHashMap<>();

  final HoldsByAge holdsByAge = new HoldsByAge();

  /** Locks with a queue, by the time since when they have one. Other peers may differ. */
  final Set<LockRecord> awaited = new LinkedHashSet<>();

  /** The waits that {@linkplain Wait#canBeOvertaken can be overtaken}, by their places. */
  final TreeMap<Long, Wait> multiLocks = new TreeMap<>();

  /** By client; never iterated. */
  final Map<String, Account> accounts = new LinkedHashMap<>();

  /** {@link Weight} of locks, jobs, sessions, holds, waits and remembered answers. */
  long bytes;

  /** A new lock's tokens start above it. */
  long tokenFloor;

  /**
   * The next token of every lock is above it, also of remembered locks. It is raised when a backup
   * is restored.
   */
  long raisedFloor;

  /** The greatest token granted so far of all locks. */
  long tokenMax;

  final LargestCount mostHolders = new LargestCount();
  final LargestCount longestQueue = new LargestCount();

  int holdCount;
  int cachedCount;
  int waitCount;

  private final List<LockRecord> changing = new ArrayList<>();

  void change(LockRecord lock) {
    if (!lock.changing) {
      lock.changing = true;
      changing.add(lock);
      views.beforeChange(lock);
    }
  }

  void change(SessionRecord session) {
    if (!session.isKeeper()) {
      views.beforeChange(session);
    }
  }

  int level() {
    return rules.level();
  }

  /**
   * Ends the step of one command: locks that are idle now are the most recently used idle ones, in
   * the order of names where one command freed several.
   */
  void finishStep() {
    if (changing.size() > 1) {
      changing.sort(BY_NAME);
    }
    for (LockRecord lock : changing) {
      lock.changing = false;
      if (!lock.forgotten) {
        locks.unlinkIdle(lock);
        if (lock.isEvictable()) {
          locks.linkIdle(lock);
        }
      }
    }
    changing.clear();
  }

  CommandResult.@Nullable LimitExceeded over(Limit limit, long value) {
    return value > limits.get(limit) ? refusal(limit, value) : null;
  }

  /**
   * Remembers an answer. Below {@link Feature#RESPONSE_EVICTION}, older answers of the same session
   * make room if the state is at its bound.
   */
  void remember(SessionRecord session, RequestId request, Answer answer) {
    long before = session.answers.bytes();
    Predicate<HoldRef> isHeld = rules.retains() ? heldBy(session) : null;
    session.answers.put(request, answer, limits, isHeld);
    if (!rules.evictsResponses() && bytes + session.answers.bytes() - before > bytesMax()) {
      session.answers.shrink(before, isHeld);
    }
    weighMemory(session, session.answers.bytes() - before);
  }

  long bytesMax() {
    return Math.min(bytesCeiling, limits.get(Limit.STATE_BYTES));
  }

  /** The size of the whole state. */
  long totalBytes() {
    return rules.evictsResponses() ? bytes + responses.textBytes() : bytes;
  }

  /** The bytes for which new work can be refused. */
  long chargedBytes() {
    return rules.evictsResponses() ? bytes - responses.bytes() : bytes;
  }

  /** The same of one client. */
  long chargedBytes(Account account) {
    return rules.evictsResponses() ? account.bytes - account.finishedBytes : account.bytes;
  }

  /** Brings the state back to its limit, with work in proportion to what a command has added. */
  void evictResponses(long addedBytes) {
    long max = bytesMax();
    long left = EXTRA_EVICTIONS + Math.max(0, addedBytes) / Weight.ofForgottenKeys(1);
    for (; totalBytes() > max && left > 0 && rules.evictsResponses(); left--) {
      SessionRecord victim = responses.victim(max);
      if (victim == null) {
        return;
      }
      change(victim);
      long before = victim.answers.bytes();
      victim.answers.evictSpare(heldBy(victim));
      weighMemory(victim, victim.answers.bytes() - before);
    }
  }

  /**
   * The last defence of the heap. Each session keeps a minimum that its retries depend on, and only
   * these minimums can take the state to twice its limit.
   */
  CommandResult.@Nullable LimitExceeded refusalOfMoreMinimums() {
    long max = bytesMax();
    return rules.evictsResponses()
            && totalBytes() - responses.spareBytes() > 2 * max
            && chargedBytes() <= max
        ? refusal(Limit.STATE_BYTES, totalBytes())
        : null;
  }

  private Predicate<HoldRef> heldBy(SessionRecord session) {
    return ref -> {
      LockRecord lock = locks.get(ref.lock());
      Hold hold = lock == null ? null : lock.holdOf(ref.token());
      return hold != null && hold.session == session;
    };
  }

  private void holdEnded(SessionRecord session, Hold hold) {
    long before = session.answers.bytes();
    session.answers.holdEnded(hold, heldBy(session));
    weighMemory(session, session.answers.bytes() - before);
  }

  /** Notes a hold that ended without a release by its holder, whose session lives on. */
  void noteLost(Hold hold, Event.Revocation reason) {
    SessionRecord session = hold.session;
    if (rules.retains() && !session.isKeeper()) {
      long before = Weight.of(session);
      session.lost = session.lost.with(new LostHold(hold.lock.name.value(), hold.token, reason));
      weighMemory(session, Weight.of(session) - before);
    }
  }

  /** The holder has released a hold that it had lost, so it needs no further report. */
  void forgetLost(SessionRecord session, LockName lock, FencingToken token) {
    long before = Weight.of(session);
    session.lost = session.lost.without(lock, token);
    weighMemory(session, Weight.of(session) - before);
  }

  void acknowledge(SessionRecord session, long mark) {
    long before = session.answers.bytes();
    session.answers.acknowledge(mark);
    weighMemory(session, session.answers.bytes() - before);
  }

  CommandResult.LimitExceeded refusal(Limit limit, long value) {
    long max = limit == Limit.STATE_BYTES ? bytesMax() : limits.get(limit);
    return new CommandResult.LimitExceeded(limit.field(), value, max);
  }

  /** The answer to a command of a session that does not live. */
  CommandResult absent(long session) {
    EndedSessions.Ended end = ended.get(session);
    return end == null
        ? new CommandResult.UnknownSession(session)
        : new CommandResult.SessionExpired(session, end.reason());
  }

  /**
   * @param address as in {@link Command.OpenSession}
   */
  void addSession(SessionRecord session, String address) {
    session.settledForView = views.newest();
    sessions.add(session);
    byNonce.put(session.nonce, session);
    String client = address.isEmpty() ? session.nonce.principal() : address;
    if (!client.isEmpty()) {
      session.account = accounts.computeIfAbsent(client, Account::new);
      session.account.sessions++;
    }
    weighMemory(session, Weight.of(session) + session.answers.bytes());
  }

  void removeSession(SessionRecord session, SessionEnd reason) {
    change(session);
    sessions.remove(session.id);
    byNonce.remove(session.nonce);
    responses.remove(session);
    weigh(session, -Weight.of(session) - session.answers.bytes());
    if (session.account != null) {
      session.account.sessions--;
      forgetIfUnused(session.account);
    }
    ended.add(
        new EndedSessions.Ended(session.id, session.nonce, reason),
        limits.get(Limit.ENDED_SESSIONS));
  }

  LockRecord addLock(LockName name, int semaphoreLimit) {
    LockRecord lock = new LockRecord(name, semaphoreLimit, tokenFloor);
    lock.settledForView = views.newest();
    locks.add(lock);
    bytes += Weight.of(lock);
    return lock;
  }

  void removeLock(LockRecord lock) {
    change(lock);
    tokenFloor = Math.max(tokenFloor, lock.lastToken);
    locks.remove(lock);
    bytes -= Weight.of(lock);
  }

  void setJob(LockRecord lock, @Nullable Job job) {
    bytes += Weight.of(job) - Weight.of(lock.job);
    jobs.put(lock, job);
  }

  /** The number of idle locks to forget to make room for this many new ones. */
  int locksToForget(int newLocks) {
    long above = (long) locks.size() + newLocks - limits.get(Limit.LOCKS);
    return (int) Math.max(0, Math.min(above, (long) newLocks * FORGET_PER_LOCK_MAX));
  }

  /** A part of the state that a session answers for grows, or shrinks. */
  private void weigh(SessionRecord session, long more) {
    bytes += more;
    if (session.account != null) {
      session.account.bytes += more;
    }
  }

  private void weighMemory(SessionRecord session, long more) {
    weigh(session, more);
    responses.update(session);
  }

  private void count(SessionRecord session, LockRecord lock, int holds, int places) {
    holdCount += holds;
    if (session.account != null) {
      session.account.count(lock, holds, places);
      forgetIfUnused(session.account);
    }
  }

  private void forgetIfUnused(Account account) {
    if (account.isUnused()) {
      accounts.remove(account.client);
    }
  }

  private void countCached(Hold hold, int more) {
    if (hold.cached) {
      hold.lock.cachedCount += more;
      cachedCount += more;
    }
  }

  void link(Hold hold) {
    countCached(hold, 1);
    hold.lock.addHold(hold);
    mostHolders.changed(hold.lock.holdCount, 1);
    hold.session.addHold(hold);
    holdsByAge.add(hold);
    count(hold.session, hold.lock, 1, 0);
    weigh(hold.session, Weight.of(hold));
    if (hold.endsAfterMillis > 0) {
      timed.add(hold);
    }
    if (hold.revoked) {
      markRevoked(hold);
    }
  }

  void unlink(Hold hold) {
    countCached(hold, -1);
    hold.lock.removeHold(hold);
    mostHolders.changed(hold.lock.holdCount, -1);
    hold.session.removeHold(hold);
    holdsByAge.remove(hold);
    weigh(hold.session, -Weight.of(hold));
    count(hold.session, hold.lock, -1, 0);
    if (hold.endsAfterMillis > 0) {
      timed.remove(hold);
    }
    if (hold.revoked) {
      revoked.computeIfPresent(
          hold.session.id, (id, holds) -> holds.remove(hold) && holds.isEmpty() ? null : holds);
    }
    holdEnded(hold.session, hold);
  }

  /** Moves the hold from its session, which may end, to a keeper. */
  void keep(Hold hold, long millis) {
    hold.session.removeHold(hold);
    publish(hold, null);
    long before = Weight.of(hold);
    String client = rules.namesHolderOfKeptLock() ? ShortText.of(hold.session.metadata) : "";
    SessionRecord keeper = SessionRecord.keeper(hold.session.id, client);
    keeper.account = hold.session.account;
    SessionRecord holder = hold.session;
    hold.session = keeper;
    weigh(keeper, Weight.of(hold) - before);
    holdEnded(holder, hold);
    hold.actor = null;
    countCached(hold, -1);
    hold.cached = false;
    hold.endsAfterMillis = millis;
    hold.start = time.start();
    hold.session.addHold(hold);
    timed.add(hold);
  }

  void markRevoked(Hold kept) {
    kept.revoked = true;
    revoked.computeIfAbsent(kept.session.id, id -> new TreeSet<>(HoldsByAge.ORDER)).add(kept);
  }

  /** The revoked holds of a session, which may have ended; the oldest first. */
  List<Hold> revokedOf(long session) {
    return List.copyOf(revoked.getOrDefault(session, Set.of()));
  }

  void publish(Hold hold, @Nullable LockValue value) {
    weigh(hold.session, Weight.of(value) - Weight.of(hold.value));
    hold.value = value;
  }

  void link(Wait wait) {
    for (QueueEntry entry : wait.entries) {
      entry.lock.addWaiter(entry);
      longestQueue.changed(entry.lock.waiterCount, 1);
      if (entry.lock.waiterCount == 1) {
        awaited.add(entry.lock);
      }
      count(wait.requester.session(), entry.lock, 0, 1);
    }
    wait.requester.session().addWait(wait);
    if (wait.canBeOvertaken()) {
      multiLocks.put(wait.queuedAt, wait);
    }
    waitCount++;
    weigh(wait.requester.session(), Weight.of(wait));
  }

  void unlink(Wait wait) {
    for (QueueEntry entry : wait.entries) {
      entry.lock.removeWaiter(entry);
      longestQueue.changed(entry.lock.waiterCount, -1);
      if (entry.lock.waiterCount == 0) {
        awaited.remove(entry.lock);
      }
      count(wait.requester.session(), entry.lock, 0, -1);
    }
    wait.requester.session().removeWait(wait);
    if (wait.entries.length > 1) {
      multiLocks.remove(wait.queuedAt);
    }
    waitCount--;
    weigh(wait.requester.session(), -Weight.of(wait));
  }
}
