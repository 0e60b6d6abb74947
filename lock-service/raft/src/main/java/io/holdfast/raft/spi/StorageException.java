package io.holdfast.raft.spi;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stored data cannot be read or written. The message names the file, the offset or record, and the
 * operator's next step. The data is left as it is.
 */
public final class StorageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final @Nullable String damage;

  public StorageException(String message) {
    super(message);
    this.damage = null;
  }

  public StorageException(String message, Throwable cause) {
    this(message, cause, null);
  }

  /**
   * @param damage see {@link #damage}; null for any other failure
   */
  public StorageException(String message, @Nullable Throwable cause, @Nullable String damage) {
    super(message, cause);
    this.damage = damage;
  }

  /** The file and what is wrong with it, if stored data is corrupt, missing or unreadable. */
  public Optional<String> damage() {
    return Optional.ofNullable(damage);
  }
}
