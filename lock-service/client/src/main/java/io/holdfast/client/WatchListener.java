package io.holdfast.client;

import io.holdfast.client.internal.common.ClientLog;
import java.lang.System.Logger.Level;

/**
 * Receives the changes of watched locks, in order. While more than 1,000 changes wait for a
 * listener, the watch pauses. Then it goes on after the last one, or calls {@link #reset}.
 */
public interface WatchListener {
  /** A lock changed. Changes come in the order of the log. */
  void changed(LockChange change);

  /**
   * Changes were lost, because the watch began too far back or only on a retry, or the client was
   * disconnected for long. Read the locks again.
   *
   * @param index later changes than this log index follow
   */
  default void reset(long index) {}

  /**
   * The watch has ended, because it was refused or the client had to start anew. No more calls
   * follow. By default it logs a warning.
   *
   * <p>Refused credentials end the watch only if this method is overridden, and a running one only
   * after the request timeout. Otherwise the watch logs a warning and resumes when they are
   * accepted.
   */
  default void refused(HoldfastException why) {
    ClientLog.log(Level.WARNING, "a watch has ended: " + why.getMessage(), null);
  }
}
