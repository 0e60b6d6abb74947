package io.holdfast.raft.sim;

import io.holdfast.raft.Entry;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.SnapshotId;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.raft.spi.StorageException;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The log storage of one life of a peer under virtual time: group commit, slow and failing writes.
 */
public final class SimStorage implements LogStorage {
  private static final long READ_NANOS_MIN = 20_000;
  private static final long READ_NANOS_MAX = 200_000;

  /** A stall may end earlier than planned. */
  private static final long STALL_LOOK_NANOS = 20_000_000;

  /** The speed and the faults of a disk; lives as long as the disk. */
  public static final class Health {
    private long syncNanosMin;
    private long syncNanosMax;
    private long stalledUntilNanos;
    private boolean failing;
    private Runnable atSnapshot = () -> {};
    private double snapshotsWithoutRoom;

    public Health(long syncNanosMin, long syncNanosMax) {
      this.syncNanosMin = syncNanosMin;
      this.syncNanosMax = syncNanosMax;
    }

    /** From now on a write takes this long. */
    public void syncMillis(long min, long max) {
      syncMicros(min * 1_000, max * 1_000);
    }

    /** As {@link #syncMillis}, for a fast disk. */
    public void syncMicros(long min, long max) {
      syncNanosMin = min * 1_000;
      syncNanosMax = max * 1_000;
    }

    public void stallUntil(long nanos) {
      stalledUntilNanos = nanos;
    }

    /** Like {@link #stallUntil}, but a longer stall goes on. */
    public void stallAtLeastUntil(long nanos) {
      stalledUntilNanos = Math.max(stalledUntilNanos, nanos);
    }

    /** From now on there is no room for this share of the snapshots, 0 to 1. */
    public void refuseSnapshots(double share) {
      snapshotsWithoutRoom = share;
    }

    /** Runs an action once, when this disk next begins to write a snapshot. */
    public void onNextSnapshot(Runnable action) {
      atSnapshot = action;
    }

    /** Every write from now on fails. */
    public void fail(boolean now) {
      failing = now;
    }

    /** Whether writes neither hang nor fail. */
    public boolean isWorking(long nowNanos) {
      return !failing && stalledUntilNanos <= nowNanos;
    }
  }

  /** Gives access to the stored data. */
  public interface Watcher {
    void persisting(Batch batch);
  }

  private final SimWorld world;
  private final DiskBackend backend;
  private final Health health;
  private final RandomGenerator random;
  private final Watcher watcher;
  private final Deque<Batch> unsynced = new ArrayDeque<>();
  private @Nullable Listener listener;
  private @Nullable Writer writing;
  private boolean dead;
  private boolean failed;
  private boolean syncing;
  private long lastNumber;

  public SimStorage(
      SimWorld world, DiskBackend backend, Health health, RandomGenerator random, Watcher watcher) {
    this.world = world;
    this.backend = backend;
    this.health = health;
    this.random = random;
    this.watcher = watcher;
  }

  @Override
  public Recovered recover() {
    return backend.recover();
  }

  @Override
  public void start(Listener newListener) {
    listener = newListener;
  }

  private Listener listener() {
    if (listener == null) {
      throw new IllegalStateException("the storage is not started");
    }
    return listener;
  }

  @Override
  public void persist(Batch batch) {
    if (batch.number() != lastNumber + 1) {
      world.violate("I14", "batch " + batch.number() + " follows " + lastNumber);
    }
    lastNumber = batch.number();
    watcher.persisting(batch);
    unsynced.addLast(batch);
    sync();
  }

  private long writeNanos() {
    return SeededRandom.between(random, health.syncNanosMin, health.syncNanosMax);
  }

  /** Does something when the disk has finished its work, even after a stall. */
  private void whenDone(long delayNanos, Runnable action) {
    world.after(
        delayNanos,
        () -> {
          long stalledNanos = health.stalledUntilNanos - world.now();
          if (dead || stalledNanos <= 0) {
            action.run();
          } else {
            whenDone(Math.min(stalledNanos, STALL_LOOK_NANOS), action);
          }
        });
  }

  /** Group commit: while one sync runs, what is written waits for the next. */
  private void sync() {
    if (syncing || unsynced.isEmpty()) {
      return;
    }
    syncing = true;
    int count = unsynced.size();
    whenDone(writeNanos(), () -> synced(count));
  }

  private void synced(int count) {
    if (dead) {
      return;
    }
    if (health.failing) {
      fail();
      return;
    }
    List<Batch> group = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      group.add(unsynced.removeFirst());
    }
    backend.commit(group);
    syncing = false;
    listener().durable(group.get(count - 1).number());
    sync();
  }

  private void fail() {
    world.coverage().mark("disk: write failed");
    fail(new StorageException("simulated write error"));
  }

  private void fail(StorageException why) {
    dead = true;
    failed = true;
    listener().failed(why);
  }

  private void answer(long delayNanos, Runnable action) {
    whenDone(
        delayNanos,
        () -> {
          if (!dead) {
            action.run();
          }
        });
  }

  private long readNanos() {
    return SeededRandom.between(random, READ_NANOS_MIN, READ_NANOS_MAX);
  }

  @Override
  public void fetch(Fetch request) {
    world.coverage().mark("disk: entries read back for a slow peer");
    answer(
        readNanos(),
        () -> {
          List<Entry> found;
          try {
            found = backend.fetch(request);
          } catch (StorageException damaged) {
            fail(damaged);
            return;
          }
          listener().fetched(request.ticket(), found);
        });
  }

  @Override
  public void readSnapshot(SnapshotId id, long offset, int lengthMax) {
    answer(
        readNanos(),
        () -> listener().snapshotRead(id, offset, backend.readSnapshot(id, offset, lengthMax)));
  }

  @Override
  public SnapshotWriter writeSnapshot(SnapshotDescriptor.Draft draft) {
    health.atSnapshot.run();
    health.atSnapshot = () -> {};
    Writer writer = new Writer(draft);
    writing = writer;
    return writer;
  }

  /** Whether a write failed; the peer may not know yet. */
  boolean hasFailed() {
    return failed;
  }

  /** The process ends at once. */
  void crash(RandomGenerator choices) {
    dead = true;
    if (writing != null) {
      backend.crashInSnapshot(writing.draft, writing.bytes.toByteArray(), writing.ended, choices);
    }
    backend.crash(new ArrayList<>(unsynced), choices);
  }

  @Override
  public void close() {
    if (!dead) {
      dead = true;
      backend.commit(new ArrayList<>(unsynced));
      unsynced.clear();
      backend.close();
    }
  }

  private final class Writer implements SnapshotWriter {
    private final SnapshotDescriptor.Draft draft;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final boolean refused;
    private boolean ended;

    private Writer(SnapshotDescriptor.Draft draft) {
      this.draft = draft;
      double share = health.snapshotsWithoutRoom;
      this.refused = share > 0 && SeededRandom.chance(random, share);
      if (refused) {
        world.coverage().mark("snapshot: no room");
        answer(readNanos(), () -> listener().snapshotRejected(draft, "no space left"));
      }
    }

    @Override
    public void write(byte[] chunk) {
      if (ended) {
        world.violate("I17", "a snapshot is written to after its end");
      }
      bytes.writeBytes(chunk);
    }

    @Override
    public long backlogBytes() {
      return 0;
    }

    @Override
    public void finish(@Nullable SnapshotId expected) {
      if (refused) {
        abort();
        return;
      }
      ended = true;
      answer(
          2 * writeNanos(),
          () -> {
            if (health.failing) {
              fail();
              return;
            }
            if (writing == this) {
              writing = null;
            }
            byte[] whole = bytes.toByteArray();
            CRC32C crc = new CRC32C();
            crc.update(whole);
            SnapshotDescriptor done = draft.complete(whole.length, (int) crc.getValue());
            String rejection = backend.store(done, whole, expected);
            if (rejection == null) {
              listener().snapshotSaved(done);
            } else {
              world.coverage().mark("snapshot: rejected");
              listener().snapshotRejected(draft, rejection);
            }
          });
    }

    @Override
    public void abort() {
      ended = true;
      if (writing == this) {
        writing = null;
      }
    }
  }
}
