package io.holdfast.locks;

import io.holdfast.api.Feature;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.codec.ResultCodec;
import io.holdfast.locks.codec.UnknownVersionException;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.spi.StateMachine;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sessions and locks as a pure function of the log. One thread owns it; no method blocks. {@link
 * #apply} throws for no bytes but those of a newer version ({@link UnknownVersionException}).
 * Reading goes through the query classes, which see the state after the latest applied command,
 * also after a restore.
 */
public final class LockStateMachine implements StateMachine<CommandResult> {
  private static final int PROBLEM_CHARACTERS_MAX = ResultCodec.PROBLEM_BYTES_MAX / 4;

  private final EventLog events = new EventLog();
  private final MachineSizes sizes;
  private final ApplyStep step;
  private final SessionCommands sessionCommands;
  private final LockCommands lockCommands;
  private final AdminCommands adminCommands;
  private final LockQueries locks;
  private final SessionQueries sessions;
  private final JobQueries jobs;
  private final TimerQueries timers;
  private final CapacityQueries capacity;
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
    locks = new LockQueries(step);
    sessions = new SessionQueries(step);
    jobs = new JobQueries(step);
    timers = new TimerQueries(step);
    capacity = new CapacityQueries(step, sizes);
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
    if (level > state.level() && !(decoded instanceof Command.Activate)) {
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
      case CLOSE_SESSION -> sessionCommands.close((Command.CloseSession) command);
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
   * The events since the last call, oldest first. If more than {@code EventLog.EVENTS_MAX} pile up,
   * one {@link LockEvent.EventsLost} replaces them all. Restoring a snapshot drops them too.
   */
  public List<LockEvent> drainEvents() {
    return events.drain();
  }

  /** The leader's wall clock in the entry that was applied last; 0 if that has none. */
  public long entryWallMillis() {
    return step.wallMillis();
  }

  public LockQueries locks() {
    return locks;
  }

  public SessionQueries sessions() {
    return sessions;
  }

  public JobQueries jobs() {
    return jobs;
  }

  public TimerQueries timers() {
    return timers;
  }

  public CapacityQueries capacity() {
    return capacity;
  }

  /** The waits that can be overtaken at the feature level in force, by their places. */
  NavigableMap<Long, Wait> multiLocks() {
    return state.rules.overtakesMultiLocks() ? state.multiLocks : Collections.emptyNavigableMap();
  }

  @Nullable SessionRecord sessionRecord(long id) {
    return state.sessions.get(id);
  }

  /** The index of the last command. */
  long lastIndex() {
    return step.index();
  }

  /** The feature level in force. */
  public int level() {
    return state.level();
  }

  /**
   * Opening a view is cheap for any size of the state. While it is open, the first change of a lock
   * or session that the view has not read yet costs one encoding. Views stay readable after a
   * restore replaced the state.
   */
  @Override
  public SnapshotView beginSnapshot() {
    return new StateView(state);
  }

  /** Pieces that are damaged, foreign or cut off are reported by finish(). */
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
