package io.holdfast.server.storage;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that runs a slow {@link Scrub} at an interval, and has damaged files replaced. */
final class Scrubber implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

  /** A read is one slice of 64 KiB, so this allows 4 MiB a second. */
  private static final long PAUSE_BEFORE_READ_MILLIS = 16;

  /** How soon a repair is checked. The time doubles while the damage remains. */
  private static final long FIRST_RECHECK_MILLIS = 10_000;

  /** A read from a hung disk must not delay a shutdown. */
  private static final long CLOSE_MILLIS_MAX = 1_000;

  private final CountDownLatch closing = new CountDownLatch(1);
  private final Thread thread = new Thread(this::run, "holdfast-storage-scrub");
  private final Scrub scrub;
  private final long intervalMillis;
  private final StorageHealth health;
  private final Runnable repair;

  /**
   * @param repair begins to replace all files from memory; does not wait
   */
  Scrubber(
      Path directory,
      Function<DiskFiles, Scrub> scrubOf,
      long intervalMillis,
      StorageHealth health,
      Runnable repair) {
    this.scrub = scrubOf.apply(new UncachedDisk(directory, this::pause));
    this.intervalMillis = intervalMillis;
    this.health = health;
    this.repair = repair;
  }

  void start() {
    thread.setDaemon(true);
    thread.start();
  }

  private void run() {
    long waitMillis = intervalMillis;
    long recheckMillis = FIRST_RECHECK_MILLIS;
    while (!closesWithin(waitMillis)) {
      if (health.awaitsHealing() || !needsRepair()) {
        waitMillis = intervalMillis;
        recheckMillis = FIRST_RECHECK_MILLIS;
      } else {
        repair.run();
        waitMillis = Math.min(intervalMillis, recheckMillis);
        recheckMillis = 2 * waitMillis;
      }
    }
  }

  private boolean needsRepair() {
    List<String> found;
    try {
      found = scrub.pass();
    } catch (RuntimeException e) {
      if (!closesWithin(0)) {
        LOG.warn("the stored files could not be reread: {}", Throwables.getRootCause(e).toString());
      }
      return false;
    }
    for (String damage : found) {
      LOG.error(
          "{}. Stored data is damaged; replacing it with a snapshot of this peer's memory. Next"
              + " step: check the disk, and do not restart the peer until that has succeeded",
          damage);
    }
    if (health.scrubbed(!found.isEmpty())) {
      LOG.warn("the damaged files were replaced; the stored data is intact again");
    }
    return !found.isEmpty();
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

  @Override
  public void close() {
    closing.countDown();
    try {
      thread.join(CLOSE_MILLIS_MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
