package io.holdfast.bench.worker;

/** One competitor for one lock, used by one thread only. */
public interface LockClient {
  /** Waits for the lock without a time limit. */
  void acquire() throws Exception;

  /** Releases what the last {@link #acquire} got. */
  void release() throws Exception;

  /** Fencing token of the last grant; 0 if the system has none. */
  default long token() {
    return 0;
  }

  /** Whether {@link #token} sends no request and never decreases, so that loads can check it. */
  default boolean hasLocalToken() {
    return false;
  }

  /** Whether the holder may acquire the lock again, and must then release it as often. */
  default boolean isReentrant() {
    return false;
  }
}
