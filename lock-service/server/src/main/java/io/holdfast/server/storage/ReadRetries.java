package io.holdfast.server.storage;

import io.holdfast.raft.spi.StorageException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * When a read error counts as damage: if it lasts for about 8 seconds. Unlike wrong bytes, it may
 * come from a volume that is briefly away.
 */
public final class ReadRetries {
  /** Retries at once; for a simulated disk. */
  public static final ReadRetries WITHOUT_PAUSES = new ReadRetries(millis -> true);

  static final ReadRetries SLEEPING = new ReadRetries(ReadRetries::sleep);

  private static final Logger LOG = LoggerFactory.getLogger(ReadRetries.class);

  private static final int RETRIES_MAX = 5;

  /** Each further pause is twice as long. */
  private static final long FIRST_PAUSE_MILLIS = 250;

  private final Pause pause;

  /** The wait before a retry. */
  public interface Pause {
    /** Returns false if the caller is stopping, so that no retry follows. */
    boolean waitFor(long millis);
  }

  public ReadRetries(Pause pause) {
    this.pause = pause;
  }

  /** Repeats a reading until it meets no read error, or throws the last one. */
  <T> T run(Supplier<T> reading) {
    for (int retries = 0; ; retries++) {
      try {
        return reading.get();
      } catch (StorageException e) {
        if (!StoreFile.isReadError(e) || retries == RETRIES_MAX) {
          throw e;
        }
        LOG.warn("{}; retrying", e.damage().orElse(e.getMessage()));
        if (!pause.waitFor(FIRST_PAUSE_MILLIS << retries)) {
          throw e;
        }
      }
    }
  }

  private static boolean sleep(long millis) {
    try {
      Thread.sleep(millis);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
