package io.holdfast.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;

/**
 * The attempts of one call at one guard. Retry advice repeats clones of an invocation, and a
 * reactive retry subscribes again to its result; both share the invocation's attributes.
 */
final class Attempts {
  private volatile boolean entered;
  private volatile @Nullable Throwable failure;

  private Attempts() {}

  /** Synchronized, because the attributes are a plain map and subscribers may overlap. */
  static synchronized Attempts of(ProxyMethodInvocation invocation, String key) {
    if (invocation.getUserAttribute(key) instanceof Attempts attempts) {
      return attempts;
    }
    Attempts attempts = new Attempts();
    invocation.setUserAttribute(key, attempts);
    return attempts;
  }

  /** The guard has admitted an attempt. */
  void begin() {
    entered = false;
    failure = null;
  }

  /** The attempt has passed all other advice. */
  void enter() {
    entered = true;
  }

  boolean hasEntered() {
    return entered;
  }

  void failed(Throwable thrown) {
    failure = thrown;
  }

  /**
   * @throws IllegalStateException if skipping would report a failed call as a success
   */
  void requireSkippable(GuardedMethod method) {
    Throwable earlier = failure;
    if (earlier != null) {
      throw new IllegalStateException(
          "the retry of " + method + " cannot run: this instance does not get the lock again",
          earlier);
    }
  }
}
