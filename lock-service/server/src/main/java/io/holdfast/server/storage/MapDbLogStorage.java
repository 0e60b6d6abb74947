package io.holdfast.server.storage;

import com.google.common.base.Throwables;
import io.holdfast.raft.Entry;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.SnapshotId;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.service.metrics.TimeHistogram;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Log storage in append-only MapDB files. One thread commits: while a commit runs, further batches
 * gather and become the next record, with one commit for all of them (group commit). A second
 * thread reads, a third writes snapshots, so that neither delays a commit. The first exception on
 * any of them is final: nothing is retried, because after a failed force the disk may hold
 * anything. Only damage that the reader finds is {@linkplain #startScrubbing repaired}.
 */
public final class MapDbLogStorage implements LogStorage {
  private static final Logger LOG = LoggerFactory.getLogger(MapDbLogStorage.class);

  /** Payload bytes that may wait for the disk, in case it has stopped. */
  private static final long WAITING_BYTES_MAX = 1L << 30;

  /** Snapshot bytes that may wait for the disk, in case the caller ignores the backlog. */
  private static final long SNAPSHOT_BACKLOG_BYTES_MAX = 256L << 20;

  /** A start holds each entry twice for a moment, and the rest of the peer needs room too. */
  private static final int HEAP_BYTES_PER_LOG_BYTE = 3;

  private static final int READ_LENGTH_MAX = 1 << 20;

  private static final long PAUSE_WITHOUT_ROOM_MILLIS = 100;

  private final StorageCore core;
  private final PatientDisk diskOfLog;
  private final StorageSettings settings;
  private final ReentrantLock lock = new ReentrantLock();
  private final Queue<Batch> waiting = new ArrayDeque<>();
  private final AtomicBoolean failed = new AtomicBoolean();
  private final AtomicBoolean logEndDue = new AtomicBoolean();

  /** Set while a new segment is due; runs once it is begun. */
  private final AtomicReference<@Nullable Runnable> afterNewSegment = new AtomicReference<>();

  private final AtomicLong commits = new AtomicLong();
  private final TimeHistogram commitTimes =
      new TimeHistogram(0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 5);

  /**
   * Snapshot bytes that wait for the disk. Counted over all writers: those of abandoned transfers
   * stay queued while the disk hangs.
   */
  private final AtomicLong backlogBytes = new AtomicLong();

  /** Snapshots under way. Owned by the snapshot thread. */
  private final Set<SnapshotFileWriter> unfinishedSnapshots = new LinkedHashSet<>();

  /** Owned by the snapshot thread. */
  private boolean lastSnapshotGivenUp;

  private long waitingBytes;
  private boolean commitScheduled;
  private @Nullable Workers workers;
  private volatile @Nullable Scrubber scrubber;
  private boolean closed;

  private record Workers(
      Listener listener, SerialWorker log, SerialWorker reader, SerialWorker snapshots) {}

  private MapDbLogStorage(StorageCore core, PatientDisk diskOfLog, StorageSettings settings) {
    this.core = core;
    this.diskOfLog = diskOfLog;
    this.settings = settings;
  }

  /**
   * Opens a data directory, and creates it where it is missing. Keeps every other process out until
   * {@link #close}.
   *
   * @throws StorageException if the directory is in use or cannot be written to
   */
  public static MapDbLogStorage open(StorageSettings settings) {
    LocalDiskFiles disk = new LocalDiskFiles(settings.directory());
    try {
      disk.createDirectory();
      heapWarning(disk, Runtime.getRuntime().maxMemory()).ifPresent(LOG::warn);
      return over(disk, disk::lacksRoom, settings);
    } catch (IOException e) {
      throw new StorageException(
          "data directory "
              + settings.directory()
              + " cannot be opened: "
              + e
              + ". Next step: check that it exists and is writable by this user",
          e);
    }
  }

  /**
   * Reads and checks everything a stopped peer has stored, and changes nothing. Takes no lock: in
   * the directory of a peer that runs, files may come and go meanwhile.
   *
   * @throws StorageException if the stored data is damaged or foreign
   */
  public static StorageInspection inspect(StorageSettings settings) {
    DiskFiles disk = new LocalDiskFiles(settings.directory());
    return ReadRetries.SLEEPING.run(
        new StorageCore(disk, settings.identity(), settings.limits())::report);
  }

  /** A process that runs out of memory cannot say why, so this is said before the log is read. */
  static Optional<String> heapWarning(DiskFiles disk, long heapBytes) throws IOException {
    long logBytes = 0;
    for (long segment : FileNames.segments(disk.list())) {
      try (DiskFiles.DiskFile file = disk.open(FileNames.segment(segment))) {
        logBytes += file.size();
      } catch (DiskFiles.UnreadableException leftToRecovery) {
        return Optional.empty();
      }
    }
    if (HEAP_BYTES_PER_LOG_BYTE * logBytes <= heapBytes) {
      return Optional.empty();
    }
    return Optional.of(
        "the log takes "
            + (logBytes >> 20)
            + " MB, which is large for a heap of "
            + (heapBytes >> 20)
            + " MB. If startup runs out of memory, start with HOLDFAST_JAVA_OPTS=-Xmx"
            + ((HEAP_BYTES_PER_LOG_BYTE + 1) * (logBytes >> 20))
            + "m");
  }

  static MapDbLogStorage over(
      DiskFiles disk, Predicate<IOException> lacksRoom, StorageSettings settings) {
    PatientDisk diskOfLog = new PatientDisk(disk, lacksRoom, PAUSE_WITHOUT_ROOM_MILLIS);
    StorageCore core = new StorageCore(disk, diskOfLog, settings.identity(), settings.limits());
    core.lock();
    return new MapDbLogStorage(core, diskOfLog, settings);
  }

  @Override
  public Recovered recover() {
    return core.recover(settings.care().heals(), ReadRetries.SLEEPING);
  }

  @Override
  public void start(Listener listener) {
    if (workers != null) {
      throw new IllegalStateException("start was already called");
    }
    workers =
        new Workers(
            listener,
            new SerialWorker("holdfast-storage-log", this::fail),
            new SerialWorker("holdfast-storage-reader", this::fail),
            new SerialWorker("holdfast-storage-snapshots", this::fail));
  }

  private Workers workers() {
    Workers started = workers;
    if (started == null) {
      throw new IllegalStateException("start was not called");
    }
    return started;
  }

  @Override
  public void persist(Batch batch) {
    Workers started = workers();
    boolean tooMuch;
    boolean schedule;
    lock.lock();
    try {
      waiting.add(batch);
      waitingBytes += bytesOf(batch);
      tooMuch = waitingBytes > WAITING_BYTES_MAX;
      schedule = !commitScheduled;
      commitScheduled = true;
    } finally {
      lock.unlock();
    }
    if (tooMuch) {
      fail(
          new StorageException(
              "more than "
                  + WAITING_BYTES_MAX
                  + " bytes are waiting for the disk at batch "
                  + batch.number()
                  + ". Next step: find out why the disk cannot keep up, then restart this peer"));
    } else if (schedule) {
      started.log().execute(this::commitWaiting);
    }
  }

  private void commitWaiting() {
    List<Batch> group = takeGroup();
    while (!group.isEmpty()) {
      long begun = System.nanoTime();
      core.commit(group);
      commitTimes.record(System.nanoTime() - begun);
      commits.incrementAndGet();
      if (failed.get()) {
        return;
      }
      workers().listener().durable(group.get(group.size() - 1).number());
      core.tidy();
      syncLogEndIfDue(); // Under load, this loop never ends.
      group = takeGroup();
    }
  }

  /**
   * Has the end of the log recorded durably soon, between two commits. After that, a start detects
   * the loss of the newest records even if their copies are lost too. Any thread; does not wait.
   */
  public void syncLogEnd() {
    if (logEndDue.compareAndSet(false, true)) {
      workers().log().execute(this::syncLogEndIfDue);
    }
  }

  private void syncLogEndIfDue() {
    if (logEndDue.getAndSet(false)) {
      core.syncLogEnd();
      Runnable next = afterNewSegment.getAndSet(null);
      if (next != null) {
        core.beginSegment();
        next.run();
      }
    }
  }

  /**
   * Starts to reread the files, soon and then at the interval of the settings, and to replace those
   * in which that or any other read finds damage: the log continues in a new segment, and a
   * snapshot retires everything before it.
   *
   * @param compactLog has that snapshot taken; called on the thread that commits, so it must not
   *     wait
   */
  public void startScrubbing(Runnable compactLog) {
    Scrubber.Timing timing = Scrubber.Timing.every(settings.care().scrubIntervalMillis());
    Runnable repair =
        () -> {
          afterNewSegment.set(compactLog);
          syncLogEnd();
        };
    Scrubber.Actions actions = new Scrubber.Actions(repair, core::rereadInQuarantine);
    Scrubber repairs = new Scrubber(settings.directory(), core::scrub, timing, health(), actions);
    repairs.start();
    scrubber = repairs;
  }

  /**
   * For a peer that has stopped participating, and so takes no more snapshots. Damage that awaits
   * its repair is then {@linkplain StorageHealth#failedByDamage final}. Any thread; does not wait.
   */
  public void stopScrubbing() {
    Scrubber repairs = scrubber;
    if (repairs != null) {
      repairs.stop();
    }
    health().repairsEnded();
  }

  /** Logs deleted files, and counts them as damage. Any thread; may wait for the disk. */
  public void checkFiles() {
    Scrubber repairs = scrubber;
    if (repairs != null) {
      repairs.checkPresence();
    }
  }

  public StorageHealth health() {
    return core.health();
  }

  private List<Batch> takeGroup() {
    List<Batch> group = new ArrayList<>();
    long groupBytes = 0;
    lock.lock();
    try {
      Batch next = waiting.peek();
      while (next != null
          && (group.isEmpty()
              || groupBytes + bytesOf(next) <= settings.limits().groupCommitBytesMax())) {
        groupBytes += bytesOf(next);
        group.add(waiting.remove());
        next = waiting.peek();
      }
      waitingBytes -= groupBytes;
      if (group.isEmpty()) {
        commitScheduled = false;
      }
    } finally {
      lock.unlock();
    }
    return group;
  }

  private static long bytesOf(Batch batch) {
    long bytes = 0;
    for (Entry entry : batch.entries()) {
      bytes += entry.payload().length;
    }
    return bytes;
  }

  @Override
  public void fetch(Fetch request) {
    Workers started = workers();
    started
        .reader()
        .execute(
            () -> {
              List<Entry> entries = List.of();
              try {
                entries = core.fetch(request);
              } catch (StorageException e) {
                repairOrThrow(e);
              }
              started.listener().fetched(request.ticket(), entries);
            });
  }

  /** What a reader finds damaged counts as no longer stored, which the repair makes true. */
  private void repairOrThrow(StorageException failure) {
    Scrubber repairs = scrubber;
    if (repairs == null) {
      throw failure;
    }
    repairs.report(failure.damage().orElseThrow(() -> failure));
  }

  @Override
  public void readSnapshot(SnapshotId id, long offset, int lengthMax) {
    if (lengthMax < 1 || lengthMax > READ_LENGTH_MAX || offset < 0) {
      throw new IllegalArgumentException(
          "readSnapshot: offset "
              + offset
              + " must not be negative and lengthMax "
              + lengthMax
              + " must be 1 to "
              + READ_LENGTH_MAX);
    }
    Workers started = workers();
    started
        .reader()
        .execute(
            () -> {
              byte[] bytes = null;
              try {
                bytes = core.readSnapshot(id, offset, lengthMax);
              } catch (StorageException e) {
                repairOrThrow(e);
              }
              started.listener().snapshotRead(id, offset, bytes);
            });
  }

  @Override
  public SnapshotWriter writeSnapshot(SnapshotDescriptor.Draft draft) {
    return new QueuedSnapshotWriter(draft, workers());
  }

  /** Commits since the start. */
  public long commits() {
    return commits.get();
  }

  /** How long each commit took, from its first write until the disk had confirmed the last. */
  public TimeHistogram commitTimes() {
    return commitTimes;
  }

  private void fail(Throwable cause) {
    if (!failed.compareAndSet(false, true)) {
      return;
    }
    Workers started = workers();
    started.log().discard();
    started.reader().discard();
    started.snapshots().discard();
    started
        .listener()
        .failed(
            cause instanceof StorageException known
                ? known
                : new StorageException(
                    "storage failed unexpectedly: "
                        + cause
                        + ". Next step: keep the log output, restart this peer, and report it",
                    cause));
    if (cause instanceof StorageException known) {
      known.damage().ifPresent(health()::failed);
      if (StoreFile.isReadError(known) || health().awaitsHealing()) {
        health().needsRestart(String.valueOf(known.getMessage()));
      }
    }
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    diskOfLog.endWaiting();
    Scrubber repairs = scrubber;
    if (repairs != null) {
      repairs.close();
    }
    Workers started = workers;
    try {
      if (started != null) {
        started.log().close();
        started.snapshots().execute(this::abortUnfinishedSnapshots);
        started.snapshots().close();
        started.reader().close();
      }
      core.closeReaders();
      if (failed.get()) {
        core.abandonLog();
      } else {
        core.closeLog();
      }
    } finally {
      try {
        core.unlock();
      } catch (IOException e) {
        // The lock ends with the process at the latest.
        failed.set(true);
      }
    }
  }

  private void abortUnfinishedSnapshots() throws IOException {
    for (SnapshotFileWriter unfinished : unfinishedSnapshots) {
      unfinished.abort();
    }
    unfinishedSnapshots.clear();
  }

  private final class QueuedSnapshotWriter implements SnapshotWriter {
    private final SnapshotDescriptor.Draft draft;
    private final Workers started;

    /** Owned by the snapshot thread. */
    private @Nullable SnapshotFileWriter file;

    /** Owned by the snapshot thread. */
    private boolean givenUp;

    QueuedSnapshotWriter(SnapshotDescriptor.Draft draft, Workers started) {
      this.draft = draft;
      this.started = started;
    }

    private SnapshotFileWriter file() {
      SnapshotFileWriter begun = file;
      if (begun == null) {
        begun = core.writeSnapshot(draft);
        unfinishedSnapshots.add(begun);
        file = begun;
      }
      return begun;
    }

    @Override
    public void write(byte[] chunk) {
      if (backlogBytes.addAndGet(chunk.length) > SNAPSHOT_BACKLOG_BYTES_MAX) {
        throw new IllegalStateException(
            "more than "
                + SNAPSHOT_BACKLOG_BYTES_MAX
                + " snapshot bytes wait for the disk; write less while backlogBytes is large");
      }
      started
          .snapshots()
          .execute(
              () -> {
                backlogBytes.addAndGet(-chunk.length);
                if (!givenUp) {
                  writeOrGiveUp(chunk);
                }
              });
    }

    private void writeOrGiveUp(byte[] chunk) throws IOException {
      try {
        file().write(chunk);
      } catch (StorageException e) {
        giveUp(e);
      }
    }

    /**
     * A snapshot that cannot be written does no harm: the peer takes another one later, when there
     * may be room again. If it could not be named, the state of the directory is unknown.
     */
    private void giveUp(StorageException failure) throws IOException {
      SnapshotFileWriter begun = file;
      if (begun != null && begun.isWhole()) {
        throw failure;
      }
      givenUp = true;
      String reason = Throwables.getRootCause(failure).toString(); // without the advice to restart
      if (!lastSnapshotGivenUp) {
        LOG.warn("snapshots are skipped until one can be written: {}", reason);
      }
      lastSnapshotGivenUp = true;
      if (begun != null && unfinishedSnapshots.remove(begun)) {
        begun.abort();
      }
      started.listener().snapshotRejected(draft, reason);
    }

    @Override
    public long backlogBytes() {
      return backlogBytes.get();
    }

    @Override
    public void finish(@Nullable SnapshotId expected) {
      started
          .snapshots()
          .execute(
              () -> {
                if (!givenUp) {
                  finishOrGiveUp(expected);
                }
              });
    }

    private void finishOrGiveUp(@Nullable SnapshotId expected) throws IOException {
      SnapshotFileWriter.Outcome outcome;
      try {
        outcome = file().finish(expected);
      } catch (StorageException e) {
        giveUp(e);
        return;
      }
      unfinishedSnapshots.remove(file());
      SnapshotDescriptor saved = outcome.saved();
      String rejection = outcome.rejection();
      if (saved != null) {
        lastSnapshotGivenUp = false;
        started.listener().snapshotSaved(saved);
      } else if (rejection != null) {
        started.listener().snapshotRejected(draft, rejection);
      }
    }

    @Override
    public void abort() {
      started
          .snapshots()
          .execute(
              () -> {
                SnapshotFileWriter begun = file;
                if (begun != null && unfinishedSnapshots.remove(begun)) {
                  begun.abort();
                }
              });
    }
  }
}
