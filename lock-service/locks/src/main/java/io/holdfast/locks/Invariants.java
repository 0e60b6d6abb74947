package io.holdfast.locks;

import io.holdfast.api.FencingToken;
import io.holdfast.api.Run;
import io.holdfast.api.RunOutcome;
import io.holdfast.locks.command.PeriodClaim;
import io.holdfast.locks.view.Usage;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks the invariants of a state after a command. Takes time linear in its size. */
final class Invariants {
  private record Place(long session, String owner) {}

  private final State state;
  private int locks;
  private int idle;
  private int holds;
  private int entries;
  private int kept;
  private int jobs;
  private int idleListed;
  private int holdsByAge;
  private int sessions;
  private int heldBySessions;
  private int waits;
  private int entriesOfSessions;
  private String previousName = "";
  private @Nullable LockRecord previousIdle;
  private @Nullable Hold previousHold;
  private Iterator<Account> accounts = Collections.emptyIterator();
  private long jobBytes;
  private long bytes;
  private long finishedBytes;
  private long spareUnits;
  private int unranked;
  private final Map<Account, Usage> usages = new LinkedHashMap<>();

  Invariants(State state) {
    this.state = state;
  }

  /**
   * @throws IllegalStateException that names the broken invariant
   */
  void check() {
    SlicedWork work = new SlicedWork();
    addTo(work);
    work.advance(Long.MAX_VALUE);
  }

  /** The same in slices, between which the state must not change. */
  void addTo(SlicedWork work) {
    work.follow(
        () -> state.locks.above(""),
        lock -> state.locks.above(lock.name.value()),
        lock -> 1 + lock.holdCount + lock.waiterCount,
        this::checkLock);
    work.follow(state.locks::oldestIdle, lock -> lock.nextIdle, lock -> 1, this::checkIdle);
    work.follow(state.holdsByAge::oldest, hold -> hold.newer, hold -> 1, this::checkAge);
    work.follow(
        () -> state.sessions.above(0),
        session -> state.sessions.above(session.id),
        session -> 1 + session.holdCount + session.waitCount(),
        this::checkSession);
    work.then(() -> accounts = state.accounts.values().iterator());
    work.drain(() -> accounts.hasNext() ? accounts.next() : null, this::checkAccount);
    work.then(this::checkSessionTotals);
    work.then(this::checkTotals);
  }

  private void checkAccount(Account account) {
    require(
        account.view(account.bytes).equals(usages.remove(account)),
        "the account of ",
        account.client);
  }

  private void checkTotals() {
    require(locks == state.locks.size(), "the sorted names do not match the lock index: ", locks);
    require(holds == state.holdCount, "holds are miscounted: ", holds);
    require(jobs == state.jobs.size(), "jobs are miscounted: ", jobs);
    require(jobBytes == state.jobs.bytes(), "the bytes of jobs are miscounted: ", jobBytes);
    require(idleListed == idle && idle == state.locks.idleCount(), "idle miscounted: ", idleListed);
    require(holdsByAge == holds, "holds by age are miscounted: ", holdsByAge);
    require(
        state.tokenFloor >= state.raisedFloor, "the token floor is too low: ", state.tokenFloor);
    require(
        bytes == state.bytes,
        "the recorded state size differs from the sum of its parts: ",
        state.bytes);
    require(usages.isEmpty(), "clients without an account: ", usages.values());
  }

  private void use(@Nullable Account account, int sessions, int locks, long more) {
    if (account != null) {
      usages.merge(
          account,
          new Usage(sessions, locks, more),
          (had, add) ->
              new Usage(
                  had.sessions() + add.sessions(),
                  had.locks() + add.locks(),
                  had.bytes() + add.bytes()));
    }
  }

  private void checkUsage(LockRecord lock) {
    Map<Account, Usage.OfLock> found = new LinkedHashMap<>();
    for (Hold hold = lock.firstHold; hold != null; hold = hold.nextOfLock) {
      use(found, hold.session.account, 1, 0);
    }
    for (QueueEntry entry = lock.firstWaiter; entry != null; entry = entry.next) {
      use(found, entry.wait.requester.session().account, 0, 1);
    }
    found.forEach(
        (account, usage) -> {
          require(account.view(lock).equals(usage), "wrong client accounting for lock ", lock.name);
          use(account, 0, 1, Weight.of(lock));
        });
  }

  private static void use(
      Map<Account, Usage.OfLock> found, @Nullable Account account, int holds, int places) {
    if (account != null) {
      found.merge(
          account,
          new Usage.OfLock(holds, places),
          (had, add) -> new Usage.OfLock(had.holds() + add.holds(), had.places() + add.places()));
    }
  }

  private void checkLock(LockRecord lock) {
    require(previousName.compareTo(lock.name.value()) < 0, "names are out of order at ", lock.name);
    previousName = lock.name.value();
    locks++;
    bytes += Weight.of(lock);
    require(state.locks.get(lock.name) == lock, "the index is missing lock ", lock.name);
    require(
        !lock.forgotten && !lock.changing, "a command left temporary state on lock ", lock.name);
    checkHolders(lock);
    checkQueue(lock);
    checkUsage(lock);
    if (lock.job != null) {
      checkJob(lock, lock.job);
    }
    require(
        state.awaited.contains(lock) == lock.waiterCount > 0,
        "the set of locks with waiters is inconsistent for ",
        lock.name);
    require(
        lock.inIdleList == lock.isEvictable(),
        "the idle list is inconsistent for lock ",
        lock.name);
    idle += lock.isEvictable() ? 1 : 0;
  }

  private void checkJob(LockRecord lock, Job job) {
    jobs++;
    jobBytes += Weight.keptByJob(lock);
    require(
        !job.unconfirmed() || job.running() != null,
        "an ended attempt is unconfirmed: lock ",
        lock.name);
    bytes += Weight.of(job);
    Run last = job.record().lastAttempt();
    Run success = job.record().lastSuccess();
    require(
        success == null
            || success.equals(last)
            || (success.outcome() == RunOutcome.SUCCEEDED
                && success.periodMillis() < last.periodMillis()),
        "a period was granted after its success, or after a later one: lock ",
        lock.name);
    Hold hold = lock.firstHold;
    require(
        (job.running() != null)
            == (hold != null && hold.token == last.token() && !hold.session.isKeeper()),
        "the running attempt is not the holder of lock ",
        lock.name);
    for (QueueEntry entry = lock.firstWaiter; entry != null; entry = entry.next) {
      PeriodClaim period = entry.wait.period;
      require(
          !RetryDelay.holdsUp(lock, period),
          "a retry delay holds up a later period: lock ",
          lock.name);
      require(
          period == null || job.refusal(period) == null,
          "a waiter cannot be granted its period: lock ",
          lock.name);
    }
  }

  private void checkHolders(LockRecord lock) {
    Set<Place> holders = lock.firstHold == lock.lastHold ? Set.of() : new LinkedHashSet<>();
    int found = 0;
    long token = 0;
    long permits = 0;
    int exclusive = 0;
    Hold previous = null;
    int cached = 0;
    for (Hold hold = lock.firstHold; hold != null; hold = hold.nextOfLock) {
      require(hold.previousOfLock == previous && hold.lock == lock, "holders of ", lock.name);
      require(hold.token > token, "tokens do not increase in lock ", lock.name);
      require(
          hold.session.isKeeper() || state.sessions.get(hold.session.id) == hold.session,
          "an ended session holds lock ",
          lock.name);
      require(
          !state.rules.identifiesByOwner()
              || (previous == null && hold.nextOfLock == null)
              || holders.add(new Place(hold.session.id, hold.owner)),
          "an owner has two holds of lock ",
          lock.name);
      require(
          lock.resized
              ? hold.mode.permits() > 0 && hold.mode.equals(lock.inForce(hold.mode))
              : lock.acceptsLimitOf(hold.mode),
          "a hold's mode does not match the kind of lock: ",
          lock.name);
      require(hold.value == null || hold.mode.lockMode().isAlone(), "a shared value: ", lock.name);
      require(lock.holdOf(new FencingToken(hold.token)) == hold, "a token of lock ", lock.name);
      require(hold.endsAfterMillis > 0 == state.timed.contains(hold), "its end: ", lock.name);
      require(!hold.revoked || hold.session.isKeeper(), "a revoked hold is in use: ", lock.name);
      bytes += Weight.of(hold);
      use(hold.session.account, 0, 0, Weight.of(hold));
      kept += hold.session.isKeeper() ? 1 : 0;
      token = hold.token;
      permits += hold.mode.permits();
      exclusive += hold.mode.lockMode().isAlone() ? 1 : 0;
      cached += hold.cached ? 1 : 0;
      require(
          !hold.cached
              || (hold.actor == null && hold.endsAfterMillis == 0 && lock.semaphoreLimit == 0),
          "a hold that cannot be cached: ",
          lock.name);
      found++;
      previous = hold;
    }
    require(lock.lastHold == previous, "the last holder of ", lock.name);
    require(found == lock.holdCount, "holders are miscounted in lock ", lock.name);
    require(
        exclusive == 0 || lock.holdCount == 1,
        "an exclusively held lock has other holders: ",
        lock.name);
    require(cached == lock.cachedCount, "cached holds are miscounted in lock ", lock.name);
    require(permits == lock.permitsOut, "permits are miscounted in lock ", lock.name);
    require(
        permits <= lock.semaphoreLimit || lock.resized, "too many permits are held of ", lock.name);
    require(token <= lock.lastToken, "the last token is not the greatest of lock ", lock.name);
    require(token <= state.tokenMax, "the recorded maximum token does not match lock ", lock.name);
    holds += lock.holdCount;
  }

  private void checkQueue(LockRecord lock) {
    if (lock.waiterCount == 0 && lock.firstWaiter == null && lock.lastWaiter == null) {
      return;
    }
    Set<Place> waiters = new LinkedHashSet<>();
    int found = 0;
    long queuedAt = 0;
    QueueEntry previous = null;
    for (QueueEntry entry = lock.firstWaiter; entry != null; entry = entry.next) {
      Requester requester = entry.wait.requester;
      require(entry.previous == previous && entry.lock == lock, "the queue of ", lock.name);
      require(entry.wait.queuedAt > queuedAt, "the queue is out of order in lock ", lock.name);
      require(
          requester.session().waitOf(entry.wait.request) == entry.wait,
          "a session has no record of its wait for lock ",
          lock.name);
      require(
          !state.rules.identifiesByOwner()
              || waiters.add(new Place(requester.session().id, requester.owner())),
          "an owner waits twice for lock ",
          lock.name);
      require(
          !state.rules.identifiesByOwner() || lock.holdOf(requester) == null,
          "a holder waits for lock ",
          lock.name);
      require(
          lock.acceptsLimitOf(entry.mode),
          "a wait's mode does not match the kind of lock: ",
          lock.name);
      queuedAt = entry.wait.queuedAt;
      previous = entry;
      found++;
    }
    require(lock.lastWaiter == previous, "the last waiter of ", lock.name);
    require(found == lock.waiterCount, "waiters are miscounted in lock ", lock.name);
    require(
        lock.firstWaiter == null || !ApplyStep.isReady(lock.firstWaiter.wait),
        "a grantable waiter is still queued for lock ",
        lock.name);
    entries += lock.waiterCount;
  }

  private void checkAge(Hold hold) {
    require(
        hold.older == previousHold
            && (previousHold == null || previousHold.grantedAt <= hold.grantedAt),
        "holds out of order at lock ",
        hold.lock.name);
    previousHold = hold;
    holdsByAge++;
  }

  private void checkIdle(LockRecord lock) {
    require(lock.previousIdle == previousIdle, "the idle list at lock ", lock.name);
    require(previousIdle == null || isBefore(previousIdle, lock), "idle out of order: ", lock.name);
    previousIdle = lock;
    idleListed++;
  }

  private static boolean isBefore(LockRecord left, LockRecord right) {
    return left.changedAt < right.changedAt
        || (left.changedAt == right.changedAt && left.name.compareTo(right.name) < 0);
  }

  private void checkSession(SessionRecord session) {
    sessions++;
    bytes += Weight.of(session) + session.answers.bytes();
    use(session.account, 1, 0, Weight.of(session) + session.answers.bytes());
    finishedBytes += ResponseMemory.bytesOf(session);
    spareUnits += session.spareUnits;
    unranked += session.isUnranked ? 1 : 0;
    require(state.responses.isUpToDate(session), "the rank of session ", session.id);
    heldBySessions += checkHolds(session);
    waits += session.waitCount();
    entriesOfSessions += checkWaits(session);
    require(state.byNonce.get(session.nonce) == session, "the nonce of session ", session.id);
    require(
        state.ended.get(session.id) == null,
        "recorded as both ended and open: session ",
        session.id);
    require(state.ended.get(session.nonce) == null, "a nonce used twice: session ", session.id);
  }

  private void checkSessionTotals() {
    require(sessions == state.sessions.size(), "sessions are miscounted: ", sessions);
    require(sessions == state.byNonce.size(), "nonces are miscounted: ", sessions);
    require(
        heldBySessions + kept == holds,
        "sessions and locks disagree on the holds: ",
        heldBySessions);
    require(finishedBytes == state.responses.bytes(), "responses are miscounted: ", finishedBytes);
    require(state.responses.hasTotals(spareUnits, unranked), "ranks are miscounted: ", spareUnits);
    require(waits == state.waitCount, "waits are miscounted: ", waits);
    require(entriesOfSessions == entries, "queues and sessions differ: ", entriesOfSessions);
  }

  private static int checkHolds(SessionRecord session) {
    int found = 0;
    Hold previous = null;
    for (Hold hold = session.firstHold; hold != null; hold = hold.nextOfSession) {
      require(
          hold.session == session && hold.previousOfSession == previous,
          "the holds of session ",
          session.id);
      previous = hold;
      found++;
    }
    require(found == session.holdCount, "holds are miscounted in session ", session.id);
    return found;
  }

  private int checkWaits(SessionRecord session) {
    int found = 0;
    long queuedAt = 0;
    for (Wait wait : session.waitsByPlace()) {
      require(wait.queuedAt > queuedAt, "two waits at the same position in session ", session.id);
      require(
          wait.requester.session() == session && session.waitOf(wait.request) == wait,
          "a wait of another session in session ",
          session.id);
      queuedAt = wait.queuedAt;
      found += wait.entries.length;
      bytes += Weight.of(wait);
      use(session.account, 0, 0, Weight.of(wait));
    }
    require(found == session.entryCount, "queue entries are miscounted in session ", session.id);
    return found;
  }

  private static void require(boolean holds, String broken, @Nullable Object where) {
    if (!holds) {
      throw new IllegalStateException("broken invariant: " + broken + where);
    }
  }
}
