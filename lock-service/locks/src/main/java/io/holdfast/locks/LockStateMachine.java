package io.holdfast.locks;

import io.holdfast.api.Feature;
import io.holdfast.api.FencingToken;
import io.holdfast.api.RequestId;
import io.holdfast.api.SessionEnd;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.spi.StateMachine;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sessions and locks as a pure function of the log. One thread owns it; no method blocks. {@link
 * #apply} throws for no bytes but those of a newer version ({@link UnknownVersionException}).
 * Queries see the state after the latest applied command.
 */
public final class LockStateMachine implements StateMachine<CommandResult> {
  /** Events kept for {@link #drainEvents} at most. */
  public static final int UNDRAINED_EVENTS_MAX = 1 << 20;

  /** Locks or sessions that one query lists at most. */
  public static final int QUERY_MAX = 10_000;

  private static final int PROBLEM_CHARACTERS_MAX = ResultCodec.PROBLEM_BYTES_MAX / 4;

  private final EventLog events = new EventLog();
  private final MachineSizes sizes;
  private final ApplyStep step;
  private final SessionCommands sessionCommands;
  private final LockCommands lockCommands;
  private final AdminCommands adminCommands;
  private State state = new State();

  public LockStateMachine() {
    this(MachineSizes.DEFAULT);
  }

  /** A machine with smaller sizes, which a simulated load can reach. */
  public LockStateMachine(MachineSizes sizes) {
    this.sizes = sizes;
    state.bytesCeiling = sizes.stateBytesMax();
    step = new ApplyStep(state, events);
    sessionCommands = new SessionCommands(step);
    lockCommands = new LockCommands(step);
    adminCommands = new AdminCommands(step);
  }

  @Override
  public CommandResult apply(EntryId id, byte[] command) {
    Command decoded;
    try {
      decoded = CommandCodec.decode(command);
    } catch (IllegalArgumentException malformed) {
      return malformed(String.valueOf(malformed.getMessage()));
    }
    long wallMillis = CommandCodec.wallMillis(command);
    int level =
        wallMillis == 0
            ? CommandCodec.levelOf(decoded)
            : Math.max(CommandCodec.levelOf(decoded), Feature.PERIODS.level());
    if (level > state.level && !(decoded instanceof Command.Activate)) {
      return malformed("the command needs feature level " + level + ", which is not enabled");
    }
    return apply(id, decoded, wallMillis);
  }

  private static CommandResult malformed(String problem) {
    return new CommandResult.Malformed(
        problem.length() <= PROBLEM_CHARACTERS_MAX
            ? problem
            : problem.substring(0, PROBLEM_CHARACTERS_MAX).replaceAll("[\\ud800-\\udfff]", "?"));
  }

  /** Applies a decoded command; the same as applying its encoding. */
  public CommandResult apply(EntryId id, Command command) {
    return apply(id, command, 0);
  }

  private CommandResult apply(EntryId id, Command command, long wallMillis) {
    step.begin(id.index(), wallMillis);
    // With the texts at any level, so that the entry which enables level 10 adds nothing.
    long bytesBefore = state.bytes + state.responses.textBytes();
    CommandResult result = run(id, command);
    state.evictResponses(state.totalBytes() - bytesBefore);
    state.finishStep();
    return result;
  }

  private CommandResult run(EntryId id, Command command) {
    return switch (command.kind()) {
      case OPEN_SESSION -> sessionCommands.open((Command.OpenSession) command);
      case CLOSE_SESSION -> sessionCommands.close(((Command.CloseSession) command).session());
      case EXPIRE_SESSIONS -> sessionCommands.expire((Command.ExpireSessions) command, id.term());
      case ACQUIRE -> lockCommands.acquire((Command.Acquire) command);
      case ACQUIRE_ALL -> lockCommands.acquireAll((Command.AcquireAll) command);
      case RELEASE -> lockCommands.release((Command.Release) command);
      case CANCEL_WAIT -> lockCommands.cancel((Command.CancelWait) command);
      case OVERTAKE -> lockCommands.overtake((Command.Overtake) command);
      case PUBLISH -> lockCommands.publish((Command.Publish) command);
      case FORCE_RELEASE -> lockCommands.forceRelease((Command.ForceRelease) command);
      case RESIZE -> lockCommands.resize((Command.Resize) command);
      case RESET_JOB -> lockCommands.resetJob((Command.ResetJob) command);
      case START -> lockCommands.start((Command.Start) command);
      case REPAIR_JOB -> lockCommands.repairJob((Command.RepairJob) command);
      case RETIRE_JOBS -> lockCommands.retireJobs((Command.RetireJobs) command);
      case FORGET -> lockCommands.forget(((Command.Forget) command).lock());
      case CONFIGURE -> adminCommands.configure((Command.Configure) command);
      case RAISE_TOKEN_FLOOR ->
          adminCommands.raiseTokenFloor(((Command.RaiseTokenFloor) command).by());
      case END_HOLDS -> lockCommands.endHolds((Command.EndHolds) command, id.term());
      case ACTIVATE -> adminCommands.activate(((Command.Activate) command).level());
      case RECORD_TIME -> adminCommands.recordTime((Command.RecordTime) command);
    };
  }

  /**
   * The events since the last call, oldest first. If more than {@link #UNDRAINED_EVENTS_MAX} pile
   * up, one {@link LockEvent.EventsLost} replaces them all. Restoring a snapshot drops them too.
   */
  public List<LockEvent> drainEvents() {
    return events.drain();
  }

  /** The leader's wall clock in the entry that was applied last; 0 if that has none. */
  public long entryWallMillis() {
    return step.wallMillis();
  }

  /** The lock, if it is remembered. */
  public Optional<LockView> lock(LockName name) {
    return Optional.ofNullable(state.locks.get(name)).map(LockRecord::view);
  }

  /**
   * Remembered locks in the order of names.
   *
   * @param prefix what names must begin with; empty for all
   * @param after only names after this one, which need not exist; empty for the beginning
   * @param max 1 to {@link #QUERY_MAX}
   */
  public LockList locks(String prefix, String after, int max) {
    requireMax(max);
    return new LockRanking(state).named(prefix, after, max);
  }

  /**
   * Locks with a queue, the longest queue first.
   *
   * @param prefix as in {@link #locks}, like {@code max}
   */
  public LockList longestQueues(String prefix, int max) {
    requireMax(max);
    return new LockRanking(state).longestQueues(prefix, max);
  }

  /**
   * The log index of the oldest grant that has waiters behind it. Leaders of elections and runs of
   * periods are left out: they are meant to keep their locks while standbys wait.
   */
  public OptionalLong oldestContendedGrant() {
    return new LockRanking(state).oldestContendedGrant();
  }

  /**
   * Held locks, the oldest hold first.
   *
   * @param prefix as in {@link #locks}, like {@code max}
   */
  public LockList longestHeld(String prefix, int max) {
    requireMax(max);
    return new LockRanking(state).longestHeld(prefix, max);
  }

  /**
   * Locks with a record of periods in the order of names, and one more than {@code max} if there
   * are more.
   *
   * @param prefix as in {@link #locks}, like the parameters that follow
   */
  public List<JobView> jobs(String prefix, String after, int max) {
    requireMax(max);
    return new LockRanking(state).jobs(prefix, after, max);
  }

  /** The jobs one by one, in the order of names; valid until the next command. */
  public Iterator<JobHandle> jobHandles(String prefix, String after) {
    return new LockRanking(state).jobHandles(prefix, after).iterator();
  }

  /** The lock, if it has a record of periods. */
  public Optional<JobView> job(LockName name) {
    return Optional.ofNullable(state.locks.get(name))
        .filter(lock -> lock.job != null)
        .map(JobView::of);
  }

  /** How full these records make the space beside a reserve. From 100, new jobs are refused. */
  public long jobCapacityPercent(int reservePercent) {
    return JobCapacity.percentUsed(state, reservePercent);
  }

  /** The number of locks with a record of periods. */
  public int jobCount() {
    return state.jobs.size();
  }

  /** How many of them are overdue at this time, counted up to 20,000. */
  public int overdueJobs(long wallMillis) {
    return state.jobs.overdueAt(wallMillis);
  }

  /** How the client of a kept hold described itself; empty if that is not known. */
  public String keptBy(HoldRef ref) {
    LockRecord lock = state.locks.get(ref.lock());
    Hold hold = lock == null ? null : lock.holdOf(ref.token());
    return hold != null && hold.session.isKeeper() ? hold.session.metadata : "";
  }

  private static void requireMax(int max) {
    if (max < 1 || max > QUERY_MAX) {
      throw new IllegalArgumentException(
          "max is " + max + "; the allowed range is 1 to " + QUERY_MAX);
    }
  }

  /** Whether the token is that of a current holder of the lock. */
  public boolean isCurrent(LockName name, FencingToken token) {
    LockRecord lock = state.locks.get(name);
    Hold hold = lock == null ? null : lock.holdOf(token);
    return hold != null && !hold.session.isKeeper();
  }

  /** Whether this hold exists, is cached and is not recalled. */
  public boolean mayCache(LockName name, FencingToken token) {
    LockRecord lock = state.cachedCount == 0 ? null : state.locks.get(name);
    Hold hold = lock == null ? null : lock.holdOf(token);
    return hold != null && hold.cached && !hold.isRecalled();
  }

  /** Whether the lock has a cached hold. */
  public boolean isCached(LockName name) {
    LockRecord lock = state.cachedCount == 0 ? null : state.locks.get(name);
    return lock != null && lock.cachedCount > 0;
  }

  /** The number of cached holds. */
  public int cachedHolds() {
    return state.cachedCount;
  }

  /** The cached holds of a lock, if a request waits for it. */
  public List<HoldView> recalled(LockName name) {
    LockRecord lock = state.cachedCount == 0 ? null : state.locks.get(name);
    return lock == null || lock.cachedCount == 0
        ? List.of()
        : recalled(lock.firstHold, hold -> hold.nextOfLock);
  }

  /** The cached holds of a session whose locks a request waits for. */
  public List<HoldView> recalledOf(long session) {
    SessionRecord live = state.cachedCount == 0 ? null : state.sessions.get(session);
    return live == null ? List.of() : recalled(live.firstHold, hold -> hold.nextOfSession);
  }

  private static List<HoldView> recalled(
      @Nullable Hold first, Function<Hold, @Nullable Hold> next) {
    List<HoldView> found = new ArrayList<>();
    for (Hold hold = first; hold != null; hold = next.apply(hold)) {
      if (hold.isRecalled()) {
        found.add(new HoldView(hold.lock.name, hold.view()));
      }
    }
    return found;
  }

  /** Whether the request is a try that waits for a recall. */
  public boolean isTrying(long session, RequestId request) {
    SessionRecord live = state.sessions.get(session);
    Wait wait = live == null ? null : live.waitOf(request);
    return wait != null && wait.trying;
  }

  /**
   * For an acquire that was refused as a deadlock: the shortest time limit such that the end of all
   * waits with at most this limit lets it proceed. It is 1 if the cycle has ended since, and {@link
   * Command#WAIT_FOR_EVER} if no limit ends it. Without {@link Feature#OVERTAKING} it is 0, because
   * the cycle may be false.
   */
  public long cycleWaitMillis(Command refused) {
    return Feature.OVERTAKING.isIn(state.level) ? CycleWait.millis(state, refused) : 0;
  }

  /** The waits that can be overtaken at the feature level in force, by their places. */
  NavigableMap<Long, Wait> multiLocks() {
    return Feature.OVERTAKING.isIn(state.level)
        ? state.multiLocks
        : Collections.emptyNavigableMap();
  }

  @Nullable SessionRecord sessionRecord(long id) {
    return state.sessions.get(id);
  }

  /** The index of the last command. */
  long lastIndex() {
    return step.index();
  }

  /** The holds that end by themselves. */
  public List<TimedHold> timedHolds() {
    return state.timed.stream().map(Hold::timed).toList();
  }

  /** The index of the latest {@link Command.RecordTime} that took effect; 0 if there is none. */
  public long timeRecordedAt() {
    return state.time.recordedAt;
  }

  /**
   * How long a timed hold, or the keeping of its lock, had run at least when the entry {@link
   * #timeRecordedAt} was proposed; 0 if nothing is recorded for it.
   */
  public long recordedMillis(HoldRef ref) {
    LockRecord lock = state.locks.get(ref.lock());
    Hold hold = lock == null ? null : lock.holdOf(ref.token());
    return recordedMillis(hold == null ? null : hold.start);
  }

  /** The same for a bounded wait. */
  public long recordedMillis(LockEvent.RequestRef ref) {
    SessionRecord session = state.sessions.get(ref.session());
    Wait wait = session == null ? null : session.waitOf(ref.id());
    return recordedMillis(wait == null ? null : wait.start);
  }

  private long recordedMillis(RecordedTime.@Nullable Start start) {
    return start == null ? 0 : state.time.reading().millisSince(start);
  }

  /** The waits that end by themselves. */
  public Map<LockEvent.RequestRef, WaitView> boundedWaits() {
    Map<LockEvent.RequestRef, WaitView> found = new LinkedHashMap<>();
    scanTimers(hold -> {}, found::put).advance(Long.MAX_VALUE);
    return found;
  }

  /** Begins a scan of {@link #timedHolds} and {@link #boundedWaits}. */
  public Scan scanTimers(
      Consumer<TimedHold> holds, BiConsumer<LockEvent.RequestRef, WaitView> waits) {
    SlicedWork work = new SlicedWork();
    work.follow(
        () -> state.timed.isEmpty() ? null : state.timed.first(),
        hold -> state.timed.higher(hold),
        hold -> 1,
        hold -> holds.accept(hold.timed()));
    work.follow(
        () -> state.sessions.above(0),
        session -> state.sessions.above(session.id),
        session -> 1 + session.waitCount(),
        session ->
            session.waitsByPlace().stream()
                .filter(wait -> wait.waitMillis > 0)
                .forEach(wait -> waits.accept(wait.ref(), wait.view())));
    return work;
  }

  /** {@link #worded(Command, Collection)} for a caller that has no proposal in flight. */
  public Command worded(Command command) {
    return worded(command, List.of());
  }

  /**
   * The command in the form that the log needs now. It differs while a peer of an older version may
   * read the log: one of the first release treats two acquires of one owner as one.
   *
   * @param inFlight the acquires that are proposed and not applied yet, as they were proposed
   */
  public Command worded(Command command, Collection<Command> inFlight) {
    if (command instanceof Command.OpenSession open && !Feature.ADDRESSES.isIn(state.level)) {
      return new Command.OpenSession(
          open.nonce(), open.ttlMillis(), open.metadata(), open.principal());
    }
    return state.isFormer() ? new FormerOwners(step).worded(command, inFlight) : command;
  }

  /** Whether {@link #worded} depends on a hold that does not exist here, or not yet. */
  public boolean missesHoldOf(Command command) {
    return state.isFormer() && new FormerOwners(step).missesHoldOf(command);
  }

  /**
   * The answer to a request that ran before, for cases in which the form of {@link #worded} would
   * not be recognised.
   */
  public Optional<CommandResult> doneBefore(Command command) {
    return state.isFormer()
        ? Optional.ofNullable(new FormerOwners(step).doneBefore(command))
        : Optional.empty();
  }

  /** The answer to the forced release with this nonce, as long as it is remembered. */
  public Optional<CommandResult.ForceReleased> forcedBefore(String nonce) {
    return state.adminAnswers.get(nonce) instanceof CommandResult.ForceReleased answer
        ? Optional.of(answer)
        : Optional.empty();
  }

  /** Whether the session lives, was opened with this nonce, and has no holds and no waits. */
  public boolean isUnused(long session, String nonce) {
    SessionRecord live = state.sessions.get(session);
    return live != null
        && live.holdCount == 0
        && live.waitCount() == 0
        && live.nonce.nonce().equals(nonce);
  }

  /** The feature level in force. */
  public int level() {
    return state.level;
  }

  /** Whether a new exclusive request would have to wait for the lock. */
  public boolean isTaken(LockName name) {
    LockRecord lock = state.locks.get(name);
    return lock != null && !lock.isIdle();
  }

  /** The session, if it lives. */
  public Optional<SessionView> session(long id) {
    return Optional.ofNullable(state.sessions.get(id)).map(SessionRecord::view);
  }

  /** The principal or the address that answers for a live session; empty if none is known. */
  public String clientOf(long session) {
    SessionRecord live = state.sessions.get(session);
    return live == null || live.account == null ? "" : live.account.client;
  }

  /** What the live sessions of a principal or an address have. */
  public Usage usage(String client) {
    Account account = state.accounts.get(client);
    return account == null ? Usage.NOTHING : account.view(state.chargedBytes(account));
  }

  /** What the live sessions of a principal or an address have of one lock. */
  public Usage.OfLock usage(String client, LockName lock) {
    LockRecord found = state.locks.get(lock);
    Account account = state.accounts.get(client);
    return found == null || account == null ? Usage.OfLock.NOTHING : account.view(found);
  }

  /** Begins a scan of how much of the limits is in use. */
  public Scan scanUsage(UsageVisitor visitor) {
    return UsageScan.of(() -> state, visitor);
  }

  /** Whether a session was opened with this nonce, as long as that is remembered. */
  public boolean knowsOpening(String principal, String nonce) {
    SessionRecord.NonceKey key = new SessionRecord.NonceKey(principal, nonce);
    return state.byNonce.get(key) != null || state.ended.get(key) != null;
  }

  /** The result of an opening whose session has ended, as long as that is remembered. */
  public Optional<CommandResult> endOf(Command.OpenSession opening) {
    return Optional.ofNullable(
            state.ended.get(new SessionRecord.NonceKey(opening.principal(), opening.nonce())))
        .map(ended -> new CommandResult.SessionExpired(ended.id(), ended.reason()));
  }

  /** The live session that was opened with this nonce. */
  public Optional<Long> sessionOpenedBy(String principal, String nonce) {
    SessionRecord live = state.byNonce.get(new SessionRecord.NonceKey(principal, nonce));
    return Optional.ofNullable(live).map(session -> session.id);
  }

  /** Why the session ended, while it is remembered; also empty if it lives. */
  public Optional<SessionEnd> sessionEnd(long id) {
    return Optional.ofNullable(state.ended.get(id)).map(EndedSessions.Ended::reason);
  }

  /**
   * Live sessions in the order of ids.
   *
   * @param after only ids above this one
   * @param max 1 to {@link #QUERY_MAX}
   */
  public List<SessionView> sessions(long after, int max) {
    requireMax(max);
    List<SessionView> found = new ArrayList<>();
    SessionRecord session = state.sessions.above(after);
    while (session != null && found.size() < max) {
      found.add(session.view());
      session = state.sessions.above(session.id);
    }
    return found;
  }

  /** What a session holds, by lock name, then owner; empty if it does not live. */
  public List<HoldView> holds(long session) {
    SessionRecord live = state.sessions.get(session);
    return live == null
        ? List.of()
        : live.holdsByLock().stream()
            .map(hold -> new HoldView(hold.lock.name, hold.view()))
            .toList();
  }

  /** What a session holds, the newest grant first; empty if it does not live. */
  public List<HoldView> newestHolds(long session, int max) {
    SessionRecord live = state.sessions.get(session);
    List<HoldView> holds = new ArrayList<>();
    Hold hold = live == null ? null : live.firstHold;
    while (hold != null && holds.size() < max) {
      holds.add(new HoldView(hold.lock.name, hold.view()));
      hold = hold.nextOfSession;
    }
    return holds;
  }

  /** The holds that a live session has lost and not released since. */
  public LostHolds lostHolds(long session) {
    SessionRecord live = state.sessions.get(session);
    return live == null ? LostHolds.NONE : live.lost;
  }

  /** Requests of the session that wait, in the order they were queued. */
  public List<WaitView> waits(long session) {
    SessionRecord live = state.sessions.get(session);
    return live == null ? List.of() : live.waitsByPlace().stream().map(Wait::view).toList();
  }

  /**
   * The answer that a retry of the request would get now: the final one, {@link
   * CommandResult.Queued} while it waits, or empty if the request is unknown.
   */
  public Optional<CommandResult> answer(long session, RequestId request) {
    SessionRecord live = state.sessions.get(session);
    if (live == null) {
      return Optional.empty();
    }
    Wait wait = live.waitOf(request);
    if (wait != null) {
      return Optional.of(new CommandResult.Queued(wait.position()));
    }
    return Optional.ofNullable(live.answers.get(request)).map(Answers.Answer::result);
  }

  public MachineSizes sizes() {
    return sizes;
  }

  /** The limits in force. */
  public LimitsInForce limits() {
    return state.limits;
  }

  /** Totals of the state. */
  public MachineCounts counts() {
    return new MachineCounts(
        state.sessions.size(),
        state.locks.size(),
        state.locks.idleCount(),
        state.holdCount,
        state.waitCount,
        state.tokenFloor,
        state.totalBytes());
  }

  /**
   * {@inheritDoc}
   *
   * <p>Opening a view is cheap for any size of the state. While it is open, the first change of a
   * lock or session that the view has not read yet costs one encoding. Views stay readable after a
   * restore replaced the state.
   */
  @Override
  public SnapshotView beginSnapshot() {
    return new StateView(state);
  }

  /** {@inheritDoc} Pieces that are damaged, foreign or cut off are reported by finish(). */
  @Override
  public Restore beginRestore() {
    return new StateRestore(
        sizes.restoreRecordsMax(),
        restored -> {
          restored.bytesCeiling = sizes.stateBytesMax();
          state = restored;
          step.replaceState(restored);
          events.drain();
        });
  }

  /**
   * SHA-256 of the canonical snapshot, in hexadecimal: equal on peers that applied the same
   * entries.
   */
  public String stateDigest() {
    StateHasher hasher = new StateHasher(this);
    Optional<String> digest = hasher.advance();
    while (digest.isEmpty()) {
      digest = hasher.advance();
    }
    return digest.get();
  }

  /**
   * Checks what must hold after every command: no lock has holders that exclude each other, tokens
   * increase, sessions, holds and queues refer to each other, and no waiter that could be granted
   * waits. Costs time linear in the state.
   *
   * @throws IllegalStateException that names the broken invariant
   */
  public void checkInvariants() {
    new Invariants(state).check();
  }
}
