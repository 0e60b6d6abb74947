package io.holdfast.server.storage;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that runs a slow {@link Scrub} at an interval, and has damaged files replaced. In
 * quarantine it rereads the rejected store instead.
 */
final class Scrubber implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

  /** A read is one slice of 64 KiB, so this allows 4 MiB a second. */
  private static final long PAUSE_BEFORE_READ_MILLIS = 16;

  /** A read from a hung disk must not delay a shutdown. */
  private static final long CLOSE_MILLIS_MAX = 1_000;

  private final CountDownLatch closing = new CountDownLatch(1);

  /** Has a permit after a report or a stop, either of which outdates a wait or a pass. */
  private final Semaphore news = new Semaphore(0);

  private final Thread thread = new Thread(this::run, "holdfast-storage-scrub");
  private final Path directory;
  private final Scrub scrub;
  private final Timing timing;
  private final StorageHealth health;
  private final Actions actions;

  /**
   * @param firstMillis between the start and the first pass
   * @param firstRecheckMillis how soon a repair is checked, or a failed pass retried. The time
   *     doubles until a pass is clean
   */
  record Timing(long firstMillis, long intervalMillis, long firstRecheckMillis) {
    private static final long FIRST_MILLIS_MAX = 60_000;
    private static final long FIRST_RECHECK_MILLIS = 10_000;

    /**
     * No time of the last pass is stored, and a process may never live for a whole interval. So the
     * first pass comes early.
     *
     * @param intervalMillis 0 for passes only after a repair
     */
    static Timing every(long intervalMillis) {
      return intervalMillis == 0
          ? new Timing(Long.MAX_VALUE, Long.MAX_VALUE, FIRST_RECHECK_MILLIS)
          : new Timing(
              Math.min(intervalMillis / 10, FIRST_MILLIS_MAX),
              intervalMillis,
              Math.min(intervalMillis, FIRST_RECHECK_MILLIS));
    }
  }

  /**
   * @param repair begins to replace all files from memory; does not wait
   * @param reread see {@link StorageCore#rereadInQuarantine}
   */
  record Actions(Runnable repair, Runnable reread) {}

  Scrubber(
      Path directory,
      BiFunction<DiskFiles, ReadRetries, Scrub> scrubOf,
      Timing timing,
      StorageHealth health,
      Actions actions) {
    ReadRetries retries = new ReadRetries(millis -> !closesWithin(millis));
    this.scrub = scrubOf.apply(new UncachedDisk(directory, this::pause), retries);
    this.directory = directory;
    this.timing = timing;
    this.health = health;
    this.actions = actions;
  }

  void start() {
    thread.setDaemon(true);
    thread.start();
  }

  /** Another reader has found damage. Any thread; does not wait. */
  void report(String damage) {
    if (health.found(damage)) {
      news.release();
      replace(List.of(damage));
    }
  }

  /**
   * Reports deleted files, which writes to open ones do not notice. Any thread; opens no file. The
   * repair is left to the next pass, because it stops a peer whose directory is gone.
   */
  void checkPresence() {
    List<String> missing = new ArrayList<>(health.awaitsHealing() ? List.of() : scrub.namesInUse());
    missing.removeIf(name -> !Files.notExists(directory.resolve(name)));
    missing.retainAll(scrub.namesInUse()); // The others were retired meanwhile.
    if (health.lacksFiles(!missing.isEmpty())) {
      LOG.error(
          "{} was deleted. This peer still serves, but a restart would lose its data."
              + " Next step: keep it running, save a backup, and see HoldfastDataDamaged in"
              + " docs/monitoring.md",
          directory.resolve(missing.get(0)));
    }
  }

  private void run() {
    do {
      try {
        scrubUntilClosed();
      } catch (RuntimeException | LinkageError e) {
        LOG.error("the periodic check of the stored files failed; trying again", e);
      }
    } while (!closesWithin(timing.firstRecheckMillis()));
  }

  private void scrubUntilClosed() {
    while (health.awaitsHealing() && !closesWithin(timing.firstRecheckMillis())) {
      actions.reread().run();
    }
    long waitMillis = timing.firstMillis();
    long recheckMillis = timing.firstRecheckMillis();
    while (!closesWithin(0)) {
      if (!hasNewsWithin(waitMillis) && passesCleanly()) {
        waitMillis = timing.intervalMillis();
        recheckMillis = timing.firstRecheckMillis();
      } else {
        waitMillis = Math.min(timing.intervalMillis(), recheckMillis);
        recheckMillis = 2 * waitMillis;
      }
    }
  }

  private boolean passesCleanly() {
    List<String> found;
    try {
      found = scrub.pass();
    } catch (RuntimeException e) {
      if (!closesWithin(0)) {
        LOG.warn("the stored files could not be reread: {}", Throwables.getRootCause(e).toString());
      }
      return false;
    }
    if (hasNewsWithin(0)) {
      return false;
    }
    if (health.scrubbed(found)) {
      LOG.warn("the damaged files were replaced; the stored data is intact again");
    }
    if (!found.isEmpty()) {
      replace(found);
    }
    return found.isEmpty();
  }

  private void replace(List<String> found) {
    for (String damage : found) {
      LOG.error(
          "{}. Stored data is damaged; replacing it with a snapshot of this peer's memory. Next"
              + " step: check the disk, and do not restart the peer until that has succeeded",
          damage);
    }
    actions.repair().run();
  }

  private boolean hasNewsWithin(long millis) {
    try {
      return news.tryAcquire(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  private void pause() throws IOException {
    if (closesWithin(PAUSE_BEFORE_READ_MILLIS)) {
      throw new InterruptedIOException("the storage is closing");
    }
  }

  private boolean closesWithin(long millis) {
    try {
      return closing.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /** Any thread; does not wait. */
  void stop() {
    closing.countDown();
    news.release();
  }

  @Override
  public void close() {
    stop();
    try {
      thread.join(CLOSE_MILLIS_MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
