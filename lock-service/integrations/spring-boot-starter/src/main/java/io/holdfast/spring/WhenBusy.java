package io.holdfast.spring;

/** What happens to a call whose lock is not granted in time. */
public enum WhenBusy {
  /** The caller gets an {@link io.holdfast.client.AcquireTimeoutException}. */
  THROW,

  /**
   * The method does not run, and the caller gets null, an empty {@code Optional}, a future of null
   * or an empty publisher. The skip is {@linkplain HoldfastSkips logged and counted}. Only for
   * methods without a primitive result.
   */
  SKIP
}
