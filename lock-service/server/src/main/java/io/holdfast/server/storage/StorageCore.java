package io.holdfast.server.storage;

import com.google.common.base.Throwables;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.SnapshotId;
import io.holdfast.raft.spi.LogStorage.Batch;
import io.holdfast.raft.spi.LogStorage.Fetch;
import io.holdfast.raft.spi.LogStorage.Predecessor;
import io.holdfast.raft.spi.LogStorage.Recovered;
import io.holdfast.raft.spi.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Log and snapshots of one peer over one directory: all of the storage except its threads.
 * Deterministic: the same calls over the same disk give the same writes. It may be driven by one
 * thread, as a simulator does, or by up to three, which is what {@link MapDbLogStorage} does: one
 * that commits, one that reads, one that writes snapshots.
 */
public final class StorageCore {
  private static final Logger LOG = LoggerFactory.getLogger(StorageCore.class);

  private final DiskFiles disk;
  private final DiskFiles diskOfLog;
  private final StorageIdentity identity;
  private final StorageHealth health = new StorageHealth();
  private final SegmentedLog log;
  private final SnapshotStore snapshots;
  private final EntryReader entryReader;
  private @Nullable Closeable directoryLock;

  /** Set while a store that was rejected for a read error is in place. */
  private volatile boolean unreadable;

  /** A storage over a directory; nothing is read or written before {@link #recover}. */
  public StorageCore(DiskFiles disk, StorageIdentity identity, StorageLimits limits) {
    this(disk, disk, identity, limits);
  }

  /**
   * @param diskOfLog the same directory as the log uses it
   */
  StorageCore(DiskFiles disk, DiskFiles diskOfLog, StorageIdentity identity, StorageLimits limits) {
    this.disk = disk;
    this.diskOfLog = diskOfLog;
    this.identity = identity;
    this.log = new SegmentedLog(diskOfLog, identity, limits);
    this.snapshots = new SnapshotStore(disk, identity);
    this.entryReader = new EntryReader(diskOfLog, log);
  }

  /**
   * Holds the directory against every other storage until {@link #unlock}.
   *
   * @throws StorageException if it is in use
   */
  public void lock() {
    try {
      directoryLock = disk.lock();
    } catch (IOException e) {
      throw StoreFile.ioFailure(disk.describe(""), "locking", e);
    }
  }

  /** Lets others use the directory; the end of the process does so too. */
  public void unlock() throws IOException {
    if (directoryLock != null) {
      directoryLock.close();
    }
  }

  /** Recovers without healing, and without pauses. */
  public Recovered recover() {
    return recover(false, ReadRetries.WITHOUT_PAUSES);
  }

  /**
   * See {@link io.holdfast.raft.spi.LogStorage#recover()}.
   *
   * @param heals whether a damaged store becomes the {@link Predecessor.InPlace predecessor} of an
   *     empty one, unless this directory was healed too often
   * @throws StorageException that names {@linkplain StorageException#damage damage} only if no
   *     restart can help, so never for a read error
   */
  public Recovered recover(boolean heals, ReadRetries retries) {
    try {
      return heals ? recoverOrQuarantine(retries) : retries.run(this::recoverOnce);
    } catch (StorageException refused) {
      throw StoreFile.isReadError(refused)
          ? new StorageException(String.valueOf(refused.getMessage()), refused)
          : refused;
    }
  }

  private Recovered recoverOnce() {
    try {
      return inspectAndMakeDurable();
    } catch (StorageException e) {
      log.abandon();
      throw e;
    }
  }

  private Recovered inspectAndMakeDurable() {
    try {
      SetAsideFiles.finish(diskOfLog);
    } catch (IOException e) {
      throw StoreFile.ioFailure(disk.describe(""), "setting the damaged files aside", e);
    }
    Recovered found = inspect();
    try {
      log.makeRecoveredDurable();
      log.beginIfNew();
      log.markEnd(); // Raft acknowledges whatever was recovered.
      log.gatherSegments(found.entries());
      deleteTemporaryFiles();
      log.deleteUnneededSegments();
    } catch (IOException e) {
      throw StoreFile.ioFailure(disk.describe(""), "making the recovered data durable", e);
    }
    return found;
  }

  private Recovered recoverOrQuarantine(ReadRetries retries) {
    try {
      return retries.run(this::recoverOnce);
    } catch (StorageException refused) {
      return quarantine(refused);
    }
  }

  private Recovered quarantine(StorageException refused) {
    String damage = refused.damage().orElseThrow(() -> refused);
    SortedSet<String> names = list();
    int healings = SetAsideFiles.healings(names);
    if (healings >= SetAsideFiles.HEALINGS_MAX) {
      throw new StorageException(
          damage
              + ". Stored data is damaged again after "
              + healings
              + " healings, so the disk is probably failing; the data was left unchanged."
              + " Next step: replace the disk and start this peer with an empty data"
              + " directory. To heal on this disk once more, delete its files damaged-*",
          refused,
          damage);
    }
    SortedSet<Long> clusters = Salvage.clusters(disk, identity, names);
    unreadable = StoreFile.isReadError(refused);
    LOG.error(
        "{}. Stored data is damaged. This peer will set it aside and rejoin as soon as a leader"
            + " of its cluster has a quorum without it. Next step: check the disk.{} If there"
            + " are no other peers, or they cannot form a majority, restore a backup",
        damage,
        unreadable
            ? " If the read error passes first, the peer stops so that a restart uses the data."
            : "");
    if (clusters.isEmpty()) {
      LOG.warn(
          "no readable record names the cluster's identity, so this peer will join any cluster"
              + " with its cluster.id that contacts it");
    }
    health.quarantined();
    Predecessor damaged = new Predecessor.InPlace(clusters);
    return new Recovered(
        HardState.INITIAL, EntryId.NONE, List.of(), Optional.empty(), Optional.of(damaged));
  }

  /**
   * Rereads a store that was rejected for a read error, and {@linkplain StorageHealth#restartDue
   * asks for a restart} once that error is gone. Any thread.
   */
  void rereadInQuarantine() {
    // A healing may remove the files meanwhile. It clears the flag first, so that is read again.
    if (unreadable && !meetsIoError() && unreadable) {
      health.needsRestart(
          disk.describe("") + ": the read error has passed; a restart reads the data again");
    }
  }

  /** A volume that is still away may also refuse to list or open its files. */
  private boolean meetsIoError() {
    try {
      Recovered unused = new StorageCore(disk, identity, StorageLimits.DEFAULT).inspect();
      return false;
    } catch (StorageException e) {
      return Throwables.getCausalChain(e).stream().anyMatch(IOException.class::isInstance);
    }
  }

  private void heal() {
    unreadable = false;
    try {
      SetAsideFiles.begin(diskOfLog);
    } catch (IOException e) {
      throw StoreFile.ioFailure(disk.describe(""), "setting the damaged files aside", e);
    }
    Recovered unused = recoverOnce();
    health.healed();
    LOG.warn(
        "the damaged data was set aside as {}; this peer rejoins with an empty store",
        disk.describe("damaged-" + SetAsideFiles.healings(list()) + "-*"));
  }

  private SortedSet<String> list() {
    return StoreFile.guarded(disk.describe(""), "listing", disk::list);
  }

  /** Like {@link #inspect}, but only warns of a lasting read error that can hide no record. */
  Recovered rescue(ReadRetries retries, Consumer<String> warnings) {
    try {
      return retries.run(this::inspect);
    } catch (StorageException refused) {
      if (!StoreFile.isReadError(refused)) {
        throw refused;
      }
      Recovered found = read(false);
      warnings.accept(
          refused.damage().orElse(refused.getMessage())
              + ". All records were read, but a start would reject this directory while the error"
              + " lasts. Next step: check the disk");
      return found;
    }
  }

  /** Reads everything and checks it, and changes nothing. */
  Recovered inspect() {
    return read(true);
  }

  private Recovered read(boolean readsUnusedSpace) {
    SortedSet<String> names = list();
    if (SetAsideFiles.isUnfinished(names)) {
      throw StoreFile.damaged(disk.describe(""), "its files are being set aside", null);
    }
    LogRecovery.RecoveredLog found = log.recover(names, readsUnusedSpace);
    List<EntryId> snapshotNames = FileNames.snapshots(names);
    if (found.newestSegment() == 0 && !snapshotNames.isEmpty()) {
      throw StoreFile.damaged(
          disk.describe(FileNames.snapshot(snapshotNames.get(0))),
          "there is a snapshot but no segment of the log",
          null);
    }
    EntryId head = found.locations().head();
    Optional<SnapshotDescriptor> snapshot = snapshots.recover(names, head);
    Optional<Predecessor> predecessor =
        SetAsideFiles.healings(names) == 0
            ? Optional.empty()
            : Optional.of(new Predecessor.SetAside());
    return new Recovered(found.hardState(), head, found.entries(), snapshot, predecessor);
  }

  /** A summary of what {@link #inspect} found. */
  StorageInspection report() {
    Recovered found = inspect();
    List<Entry> entries = found.entries();
    EntryId last = entries.isEmpty() ? found.head() : entries.get(entries.size() - 1).id();
    try {
      return new StorageInspection(
          found.hardState(), found.head(), last, snapshots.stored(), List.copyOf(disk.list()));
    } catch (IOException e) {
      throw StoreFile.ioFailure(disk.describe(""), "listing", e);
    }
  }

  private void deleteTemporaryFiles() throws IOException {
    boolean deleted = false;
    for (String name : disk.list()) {
      if (FileNames.isTemporary(name)) {
        disk.delete(name);
        deleted = true;
      }
    }
    if (deleted) {
      disk.forceDirectory();
    }
  }

  /**
   * Makes the batches durable, all or none, with one force of the segment (more when the record has
   * no {@link RecordCopies copy}, or a segment starts or must grow first).
   */
  public void commit(List<Batch> batches) {
    if (health.awaitsHealing()) {
      heal();
    }
    for (Batch batch : batches) {
      EntryId head = batch.head();
      if (head != null && head.index() > snapshots.covered().index()) {
        throw new StorageException(
            "batch "
                + batch.number()
                + " moves the head to "
                + head
                + ", but the newest durable snapshot ends at "
                + snapshots.covered()
                + ". It was not stored. Next step: stop this peer and report it; its data"
                + " is intact");
      }
    }
    log.append(batches);
  }

  /**
   * What can wait until a commit is acknowledged: gives up segments that are no longer needed, and
   * prepares a little more of the next one.
   */
  public void tidy() {
    try {
      log.tidy();
    } catch (IOException e) {
      throw StoreFile.ioFailure(disk.describe(""), "removing or preparing a segment", e);
    }
  }

  /** Makes the position of the newest record durable. For the thread that commits. */
  void syncLogEnd() {
    if (!health.awaitsHealing()) {
      log.syncEnd();
    }
  }

  /** See {@link SegmentedLog#beginSegment}. For the thread that commits. */
  public void beginSegment() {
    log.beginSegment();
    tidy();
  }

  /**
   * A reader of this storage's files, for one more thread.
   *
   * @param view of the same directory
   */
  public Scrub scrub(DiskFiles view, ReadRetries retries) {
    return new Scrub(view, identity, log, snapshots, retries);
  }

  StorageHealth health() {
    return health;
  }

  /** Entries for a request; empty when the first of them is no longer stored. */
  public List<Entry> fetch(Fetch request) {
    return entryReader.read(request);
  }

  /** Starts to write a snapshot. */
  public SnapshotFileWriter writeSnapshot(SnapshotDescriptor.Draft draft) {
    return snapshots.begin(draft);
  }

  /** The snapshots stored, newest first. */
  List<SnapshotDescriptor> snapshots() {
    return snapshots.stored();
  }

  /** Bytes of a stored snapshot; null when it is no longer stored. */
  public byte @Nullable [] readSnapshot(SnapshotId id, long offset, int lengthMax) {
    return snapshots.read(id, offset, lengthMax);
  }

  /** Closes what is open for reading. */
  public void closeReaders() {
    entryReader.close();
    snapshots.closeReader();
  }

  /** Closes the log after a last record. */
  public void closeLog() {
    log.close();
  }

  /** Closes the log without writing, after a failure. */
  public void abandonLog() {
    log.abandon();
  }
}
