package io.holdfast.service.backup;

import io.holdfast.api.Reply;
import io.holdfast.service.PeerPort;

/**
 * Receives one backup while it is made. The peer's loop calls the methods that deliver something,
 * which must return at once. Any thread may call the two methods that return a boolean.
 */
public interface BackupSink {
  /**
   * Whether it takes more now. When it does again, {@link PeerPort#backupResumed} has to be called.
   */
  boolean isReady();

  /** Whether the rest is no longer wanted. */
  boolean isCancelled();

  /** The backup begins; its bytes follow. */
  void begin(BackupHeader header);

  /** The next bytes of the file. */
  void bytes(byte[] bytes);

  /** The backup is complete. */
  void end();

  /** The backup failed, before it began or in the middle. No other call follows. */
  void failed(Reply.Failed why);
}
