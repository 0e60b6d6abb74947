package io.holdfast.server.history;

import io.holdfast.server.storage.DiskFiles;
import io.holdfast.service.history.HistoryPage;
import io.holdfast.service.history.HistoryQuery;
import io.holdfast.service.history.HoldFeed.OpenHolds;
import io.holdfast.service.history.HoldFeed.Slice;
import io.holdfast.service.history.Missing;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A peer's history of holds. {@code holdfast-history} owns the {@link HoldTracker} and never
 * blocks; {@code holdfast-history-disk} owns the {@link HistoryDisk}. What does not fit into the
 * queue of either is dropped, and becomes a gap. Events and readers pass both threads in the order
 * of the event loop, so a page is exact for one log index.
 */
public final class HoldHistory implements AutoCloseable {
  public static final int READERS_MAX = 64;

  /** After this, a reader gets what is in memory, and a stop leaves the disk behind. */
  public static final long DISK_MILLIS_MAX = 2_000;

  static final int QUEUED_EVENTS_MAX = 65_536;
  static final int UNWRITTEN_BYTES_MAX = 16 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(HoldHistory.class);

  /**
   * The event loop wakes the tracker only for this many events; fewer wait for the next tick. More
   * would lengthen each young collection, which copies those that wait.
   */
  private static final int EVENTS_TO_WAKE = 256;

  private static final long TICK_MILLIS = 100;

  /** Progress without a record is written only at every so many ticks. */
  private static final int TICKS_PER_PROGRESS = 10;

  private final HistoryDisk disk;
  private final HoldTracker tracker = new HoldTracker(this::write);
  private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();
  private final AtomicLong queuedEvents = new AtomicLong();
  private final AtomicLong unwrittenBytes = new AtomicLong();
  private final Semaphore readers = new Semaphore(READERS_MAX);
  private final ScheduledThreadPoolExecutor trackerThread =
      new ScheduledThreadPoolExecutor(
          1, daemon("holdfast-history"), new ThreadPoolExecutor.DiscardPolicy());
  private final ThreadPoolExecutor diskThread =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          daemon("holdfast-history-disk"),
          new ThreadPoolExecutor.DiscardPolicy());
  private long ticks;

  /** Touches no file yet. */
  public HoldHistory(Path directory, HistorySettings settings) {
    this(
        new HistoryDisk(
            DiskFiles.local(directory),
            settings,
            directory.toFile()::getUsableSpace,
            System::nanoTime));
  }

  HoldHistory(HistoryDisk disk) {
    this.disk = disk;
    trackerThread.setRemoveOnCancelPolicy(true);
  }

  /** Call this once the storage has locked the directory and accepted it as this peer's. */
  public void start() {
    diskThread.execute(disk::open);
    Future<?> unused =
        trackerThread.scheduleWithFixedDelay(
            () -> guarded(this::tick), TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Takes the events of a turn. On the event loop; never blocks. */
  public void record(Slice slice) {
    if (queuedEvents.get() >= QUEUED_EVENTS_MAX) {
      return;
    }
    int events = 1 + slice.events().size();
    long before = queuedEvents.getAndAdd(events);
    inbox.add(
        () -> {
          queuedEvents.addAndGet(-events);
          tracker.take(slice, System.nanoTime(), System.currentTimeMillis());
        });
    if (before < EVENTS_TO_WAKE && before + events >= EVENTS_TO_WAKE) {
      trackerThread.execute(this::drain);
    }
  }

  /**
   * Reads a page. Any thread; never blocks.
   *
   * @param current whether the peer keeps up with the cluster
   * @param loop has the event loop look up the lock's open holds; false if it takes no more
   * @return false if too many readers wait; then the taker is not called
   */
  public boolean read(
      HistoryQuery query,
      boolean current,
      Predicate<Consumer<OpenHolds>> loop,
      Consumer<HistoryPage> taker) {
    if (!readers.tryAcquire()) {
      return false;
    }
    boolean taken =
        loop.test(
            open -> {
              inbox.add(() -> readBoth(begin(query, current, open), taker));
              trackerThread.execute(this::drain);
            });
    if (!taken) {
      readers.release();
    }
    return taken;
  }

  /** Writes what is left, with the start of every open hold. Call this after the loop has ended. */
  @Override
  public void close() {
    trackerThread.execute(
        () -> {
          drain();
          tracker.writeGrants(System.nanoTime());
          tracker.flush();
        });
    stop(trackerThread);
    diskThread.execute(disk::close);
    stop(diskThread);
  }

  private static Found begin(HistoryQuery query, boolean current, OpenHolds open) {
    boolean first = query.before().equals(HistoryQuery.FIRST);
    Found found = new Found(query, open.index(), first ? open.holds() : List.of(), List.of());
    if (first && open.more()) {
      found.missing.add(new Missing(Missing.Reason.MORE_HOLDERS));
    }
    if (!current) {
      found.missing.add(new Missing(Missing.Reason.BEHIND));
    }
    return found;
  }

  private void readBoth(Found inMemory, Consumer<HistoryPage> taker) {
    if (!guarded(tracker::flush) || !guarded(() -> tracker.read(inMemory))) {
      inMemory.missing.add(new Missing(Missing.Reason.QUICK_HOLDS));
    }
    CompletableFuture<Found> found = new CompletableFuture<>();
    Runnable fromDisk = () -> found.complete(disk.read(inMemory));
    Future<?> timeout =
        trackerThread.schedule(
            () -> {
              diskThread.remove(fromDisk);
              found.complete(HistoryDisk.unreadable(inMemory));
            },
            DISK_MILLIS_MAX,
            TimeUnit.MILLISECONDS);
    Future<?> unused =
        found.thenAccept(
            whole -> {
              timeout.cancel(false);
              readers.release();
              taker.accept(whole.page());
            });
    diskThread.execute(fromDisk);
  }

  private void tick() {
    drain();
    tracker.writeGrants(
        System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(HoldTracker.QUICK_MILLIS));
    if (++ticks % TICKS_PER_PROGRESS == 0 || tracker.hasRecords()) {
      tracker.flush();
    }
  }

  private void drain() {
    for (Runnable task = inbox.poll(); task != null; task = inbox.poll()) {
      guarded(task);
    }
  }

  /** A failure, even a lack of memory, must neither cancel the ticks nor leave a reader waiting. */
  private static boolean guarded(Runnable task) {
    try {
      task.run();
      return true;
    } catch (RuntimeException | Error e) {
      LOG.error("the history of holds failed; locks are not affected. Next step: report this", e);
      return false;
    }
  }

  private void write(Batch batch) {
    if (unwrittenBytes.get() >= UNWRITTEN_BYTES_MAX) {
      return;
    }
    int bytes = batch.heapBytes();
    unwrittenBytes.addAndGet(bytes);
    diskThread.execute(
        () -> {
          disk.write(batch);
          unwrittenBytes.addAndGet(-bytes);
        });
  }

  /** The interrupt closes the file, so nothing is written once the directory is unlocked. */
  private static void stop(ThreadPoolExecutor thread) {
    thread.shutdown();
    try {
      if (!thread.awaitTermination(DISK_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
        thread.shutdownNow();
      }
    } catch (InterruptedException e) {
      thread.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }

  private static ThreadFactory daemon(String name) {
    return task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }
}
