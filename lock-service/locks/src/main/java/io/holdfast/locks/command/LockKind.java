package io.holdfast.locks.command;

/** The kind of a lock. Its first user decides it, and it stays until the lock is forgotten. */
public enum LockKind {
  /** One exclusive holder, or any number of shared ones. */
  READ_WRITE,
  /** Permits are granted up to a limit. */
  SEMAPHORE
}
