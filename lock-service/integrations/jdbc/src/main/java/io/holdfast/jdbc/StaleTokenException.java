package io.holdfast.jdbc;

/**
 * The database has seen a newer fencing token of the lock: another client holds it by now, or has
 * held it. Roll the transaction back. Unchecked, so that a transaction manager does it by itself.
 */
public final class StaleTokenException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String lock;
  private final long token;
  private final long newest;

  StaleTokenException(String lock, long token, long newest) {
    this(lock, token, newest, "was lost");
  }

  private StaleTokenException(String lock, long token, long newest, String why) {
    super(
        "the lock '%s' %s: this transaction has token %d, and the database has seen %d; roll back"
            .formatted(lock, why, token, newest));
    this.lock = lock;
    this.token = token;
    this.newest = newest;
  }

  /** The same refusal for a holder that need not have lost anything. */
  StaleTokenException ofSharedHold() {
    return new StaleTokenException(
        lock,
        token,
        newest,
        "is not held exclusively, and the guard admits only the newest holder; write under an exclusive lock");
  }

  /** The lock's name. */
  public String lock() {
    return lock;
  }

  /** The token that came too late. */
  public long token() {
    return token;
  }

  /** The greatest token that the database has seen for the lock. */
  public long newest() {
    return newest;
  }
}
