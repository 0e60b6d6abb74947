package io.holdfast.server.backup;

import io.holdfast.api.Feature;
import io.holdfast.api.Limits;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.TimedHold;
import io.holdfast.locks.view.MachineCounts;
import io.holdfast.locks.view.SessionView;
import io.holdfast.locks.view.WaitView;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.driver.BootstrapPolicy.InitialSnapshot;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.raft.spi.StateMachine;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.storage.MapDbLogStorage;
import io.holdfast.server.storage.StorageSettings;
import io.holdfast.service.backup.BackupException;
import io.holdfast.service.backup.BackupHeader;
import io.holdfast.service.backup.BackupReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the data directory of one peer of a new cluster from a backup. The others start with empty
 * directories: the restored peer founds the cluster with them, and they get the state from it.
 *
 * <p>What the old cluster did after the backup is lost, and so is what another cluster did that was
 * restored from the same backup. No client may be harmed by either:
 *
 * <ul>
 *   <li>Fencing tokens and the log's index, which is where the ids of sessions come from, go on at
 *       2^20 for each second since 1970. So a restored cluster begins higher than every earlier
 *       cluster ever came, unless that granted a million locks a second. (If the backup is higher
 *       still, the clock is wrong, and they go on 2^32 above the backup.) See
 *       docs/spec/Restores.tla.
 *   <li>Every session ends, and with it every hold and wait. The backup cannot know which of them
 *       ended later and who holds their locks since; a client that renews its session but has long
 *       forgotten a lock would keep that lock for ever. Locks that were kept after their release
 *       are freed too. Only a state below {@link Feature#RECORDED_TIMERS} keeps them, as it does
 *       when its own version restores it.
 * </ul>
 *
 * <p>The restored state has at least the minimum feature level.
 */
public final class BackupRestore {
  /** How far tokens and log indexes move on if the clock is wrong. */
  public static final long RAISE = 1L << 32;

  private static final int BITS_PER_SECOND = 20;

  private static final int SESSIONS_AT_ONCE = 1_000;
  private static final int CHUNK_BYTES = 256 << 10;
  private static final int BACKLOG_BYTES_MAX = 8 << 20;

  private final LockStateMachine machine;
  private final long leaseMillisMax;
  private EntryId last;
  private int sessionsEnded;
  private int locksKept;
  private long tokenFloor;

  private BackupRestore(BackupReader.Backup backup, EntryId begin) {
    this.machine = backup.machine();
    this.leaseMillisMax = backup.leaseMillisMax();
    this.last = begin;
  }

  /**
   * The result of a restore.
   *
   * @param last the new cluster's log begins after this entry
   * @param tokenFloor every token granted from now on is higher
   * @param leaseMillisMax see {@link BackupReader.Backup#leaseMillisMax}
   * @param locksKept locks that stay taken until their {@code keepFor} has passed again
   */
  public record Outcome(
      EntryId last, int sessionsEnded, long tokenFloor, long leaseMillisMax, int locksKept) {}

  /**
   * Writes the directory, and reads it back. Blocks. What root writes is given to the owner of the
   * directory or, if that is missing, of its nearest parent.
   *
   * @param target its directory must be missing or empty
   * @param members of the new cluster, the peer of the target among them
   * @param now the time of this restore
   * @throws BackupException if the directory holds anything, the cluster is the backup's own, the
   *     backup is damaged, or the directory cannot be written; then delete what was begun in it
   */
  public static Outcome restore(
      Path file, StorageSettings target, Configuration members, Instant now)
      throws BackupException {
    requireUsable(target, members);
    BackupReader.Backup backup = BackupFile.read(file);
    if (backup.header().clusterId().equals(target.identity().clusterId())) {
      throw new BackupException(
          "the backup is of cluster \""
              + backup.header().clusterId()
              + "\" itself; give the restored cluster a different cluster id, so that"
              + " peers of the old cluster cannot connect to it");
    }
    return store(prepare(backup, now), target, members);
  }

  /**
   * As {@link #restore}, with an empty state in place of a backup. Tokens and indexes come from the
   * clock alone, so nothing reveals a clock that is behind.
   */
  public static Outcome withoutBackup(StorageSettings target, Configuration members, Instant now)
      throws BackupException {
    requireUsable(target, members);
    return store(prepareEmpty(members, now), target, members);
  }

  /**
   * The state of {@link #withoutBackup}, for a running peer that bootstraps a cluster. Its token
   * floor equals its index.
   */
  public static InitialSnapshot initialSnapshot(Configuration members, Instant now) {
    try {
      BackupRestore empty = prepareEmpty(members, now);
      empty.raiseTokenFloor(empty.last.index() + 1 - empty.tokenFloor);
      return new InitialSnapshot(empty.last, empty.beginSnapshot());
    } catch (BackupException e) {
      throw new IllegalStateException("the clock reads " + now + ", and " + e.getMessage(), e);
    }
  }

  private static BackupRestore prepareEmpty(Configuration members, Instant now)
      throws BackupException {
    BackupHeader header = new BackupHeader("", EntryId.NONE, members);
    return prepare(new BackupReader.Backup(header, new LockStateMachine(), 0), now);
  }

  private static void requireUsable(StorageSettings target, Configuration members)
      throws BackupException {
    requireEmpty(target.directory());
    PeerId self = target.identity().peerId();
    if (!members.isVoter(self)) {
      throw new BackupException(
          self
              + " is not among the members "
              + members.members().keySet()
              + "; add it to the list");
    }
  }

  private static Outcome store(BackupRestore restore, StorageSettings target, Configuration members)
      throws BackupException {
    try {
      DirectoryOwner owner = DirectoryOwner.of(target.directory());
      restore.write(target, members);
      owner.takeOver();
    } catch (StorageException | IOException e) {
      throw new BackupException(
          "restoring into "
              + target.directory()
              + " failed: "
              + e.getMessage()
              + ". Next step: delete the directory and restore again",
          e);
    }
    return restore.outcome();
  }

  private static void requireEmpty(Path directory) throws BackupException {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> content = Files.list(directory)) {
      // The root of a new file system has lost+found.
      Optional<Path> entry = content.filter(it -> !it.endsWith("lost+found")).findAny();
      if (entry.isPresent()) {
        throw new BackupException(
            "data directory "
                + directory
                + " is not empty ("
                + entry.get().getFileName()
                + "); a restore never overwrites files, so use a new directory");
      }
    } catch (IOException e) {
      throw new BackupException("data directory " + directory + " cannot be read: " + e, e);
    }
  }

  /**
   * Turns the backup's state into the first state of a new cluster, with the commands that a log
   * would hold. Touches no file.
   *
   * @param backup its machine is changed
   * @param now the time of this restore
   * @throws BackupException if the result is not a sound state without sessions and their holds
   */
  public static BackupRestore prepare(BackupReader.Backup backup, Instant now)
      throws BackupException {
    long byClock =
        (now.getEpochSecond() << BITS_PER_SECOND)
            + ((long) now.getNano() << BITS_PER_SECOND) / TimeUnit.SECONDS.toNanos(1);
    EntryId from = backup.header().last();
    if (from.index() > Long.MAX_VALUE - 2 * RAISE) {
      throw new BackupException("the backup's index " + from.index() + " cannot be raised");
    }
    long index = from.index() < byClock ? byClock : from.index() + RAISE;
    BackupRestore restore = new BackupRestore(backup, new EntryId(Math.max(1, from.term()), index));
    restore.endSessions();
    restore.endKeptHolds();
    restore.apply(new Command.Activate(Limits.FEATURE_LEVEL_MIN));
    restore.raiseTokens(byClock);
    restore.requireFree();
    return restore;
  }

  /** Each command has an index of its own: idle locks are ordered by the index that freed them. */
  private CommandResult apply(Command command) {
    last = new EntryId(last.term(), last.index() + 1);
    CommandResult result = machine.apply(last, command);
    machine.drainEvents();
    return result;
  }

  /**
   * Sessions end in batches, so a standby of a later batch would be granted a period that it never
   * runs. The newest wait goes first, so that no cancellation lets another through.
   */
  private void cancelWaits() {
    record Queued(long at, Command.CancelWait cancel) {}
    List<Queued> waits = new ArrayList<>();
    List<SessionView> page = machine.sessions().list(0, SESSIONS_AT_ONCE);
    while (!page.isEmpty()) {
      for (SessionView session : page) {
        for (WaitView wait : machine.sessions().waits(session.id())) {
          waits.add(
              new Queued(
                  wait.queuedAt(),
                  new Command.CancelWait(
                      session.id(), wait.request(), Command.CancelReason.CANCELLED)));
        }
      }
      page = machine.sessions().list(page.get(page.size() - 1).id(), SESSIONS_AT_ONCE);
    }
    waits.sort(Comparator.comparingLong(Queued::at).reversed());
    waits.forEach(wait -> apply(wait.cancel()));
  }

  private void endSessions() {
    if (Feature.PERIODS.isIn(machine.level())) {
      cancelWaits();
    }
    List<Long> sessions = someSessions();
    while (!sessions.isEmpty()) {
      apply(new Command.ExpireSessions(last.term(), sessions));
      sessionsEnded += sessions.size();
      sessions = someSessions();
    }
  }

  private List<Long> someSessions() {
    return machine.sessions().list(0, SESSIONS_AT_ONCE).stream().map(SessionView::id).toList();
  }

  /** After the sessions, so that no waiter is left to be granted these locks. */
  private void endKeptHolds() {
    List<HoldRef> kept = machine.timers().timedHolds().stream().map(TimedHold::hold).toList();
    if (!Feature.RECORDED_TIMERS.isIn(machine.level())) {
      locksKept = kept.size();
      return;
    }
    for (int from = 0; from < kept.size(); from += Command.EndHolds.HOLDS_MAX) {
      int to = Math.min(kept.size(), from + Command.EndHolds.HOLDS_MAX);
      apply(new Command.EndHolds(last.term(), kept.subList(from, to)));
    }
  }

  private void raiseTokens(long byClock) throws BackupException {
    raiseTokenFloor(1);
    long wanted = tokenFloor < byClock ? byClock : tokenFloor + RAISE;
    while (tokenFloor < wanted) {
      raiseTokenFloor(Math.min(wanted - tokenFloor, Command.RaiseTokenFloor.BY_MAX));
    }
  }

  private void raiseTokenFloor(long by) throws BackupException {
    CommandResult result = apply(new Command.RaiseTokenFloor(by));
    if (!(result instanceof CommandResult.TokenFloorRaised raised)) {
      throw new BackupException("the token floor cannot be raised by " + by + ": " + result);
    }
    tokenFloor = raised.tokenFloor();
  }

  private void requireFree() throws BackupException {
    try {
      machine.checkInvariants();
    } catch (IllegalStateException broken) {
      throw new BackupException("the backup cannot be restored: " + broken.getMessage(), broken);
    }
    MachineCounts counts = machine.capacity().counts();
    if (counts.sessions() > 0 || counts.holds() > locksKept) {
      throw new BackupException("the backup cannot be restored: locks remain held, " + counts);
    }
  }

  /** What the restore did. */
  public Outcome outcome() {
    return new Outcome(last, sessionsEnded, tokenFloor, leaseMillisMax, locksKept);
  }

  /** The first thing to store: the snapshot, whose bytes come from {@link #beginSnapshot}. */
  public SnapshotDescriptor.Draft snapshot(Configuration members) {
    return new SnapshotDescriptor.Draft(last, members.withFounding(Configuration.RESTORED), last);
  }

  /** The restored state. */
  public StateMachine.SnapshotView beginSnapshot() {
    return machine.beginSnapshot();
  }

  /**
   * The second thing to store: an empty log that follows the snapshot.
   *
   * @param store the identity of the new data directory; random and positive
   */
  public LogStorage.Batch firstBatch(long store) {
    return new LogStorage.Batch(1, new HardState(last.term(), null, store), last, 0, List.of());
  }

  /**
   * Proves that a backup can be restored: restores it in memory, encodes the result, and loads that
   * as a starting peer does.
   *
   * @param backup its machine is left with the restored state
   * @throws BackupException if a step fails
   */
  public static void rehearse(BackupReader.Backup backup, Instant now) throws BackupException {
    BackupRestore restore = prepare(backup, now);
    List<byte[]> chunks = new ArrayList<>();
    try (StateMachine.SnapshotView view = restore.beginSnapshot()) {
      byte @Nullable [] chunk = view.nextChunk(CHUNK_BYTES);
      while (chunk != null) {
        chunks.add(chunk);
        chunk = view.nextChunk(CHUNK_BYTES);
      }
    }
    MachineCounts written = restore.machine.capacity().counts();
    try {
      // The heap need not hold two states: an empty one takes the place of the first.
      try (StateMachine.SnapshotView empty = new LockStateMachine().beginSnapshot()) {
        restore.load(List.of(Objects.requireNonNull(empty.nextChunk(CHUNK_BYTES))));
      }
      restore.load(chunks);
    } catch (IllegalArgumentException | IllegalStateException refused) {
      throw new BackupException(
          "the backup cannot be restored: a peer would refuse it: " + refused.getMessage(),
          refused);
    }
    restore.requireFree();
    if (!restore.machine.capacity().counts().equals(written)) {
      throw new BackupException(
          "the backup cannot be restored: "
              + written
              + " loads as "
              + restore.machine.capacity().counts());
    }
  }

  private void load(List<byte[]> chunks) {
    StateMachine.Restore loading = machine.beginRestore();
    chunks.forEach(loading::accept);
    loading.finish();
  }

  private void write(StorageSettings target, Configuration members) throws BackupException {
    try (MapDbLogStorage storage = MapDbLogStorage.open(target)) {
      storage.recover();
      Written written = new Written();
      storage.start(written);
      LogStorage.SnapshotWriter writer = storage.writeSnapshot(snapshot(members));
      try (StateMachine.SnapshotView view = beginSnapshot()) {
        byte @Nullable [] chunk = view.nextChunk(CHUNK_BYTES);
        while (chunk != null) {
          writer.write(chunk);
          written.awaitRoom(writer, BACKLOG_BYTES_MAX);
          chunk = view.nextChunk(CHUNK_BYTES);
        }
      }
      writer.finish(null);
      written.awaitSnapshot();
      storage.persist(firstBatch(new SecureRandom().nextLong(1, Long.MAX_VALUE)));
      written.awaitBatch();
    }
    if (!MapDbLogStorage.inspect(target).head().equals(last)) {
      throw new BackupException(
          target.directory() + " failed verification; delete it, check the disk and restore again");
    }
  }
}
