package io.holdfast.chaos.driver;

/** Makes the {@linkplain CallKind further kinds of call} with one client. Called on its loop. */
public interface CallControl {
  /** Cancels the acquires in flight. Their outcome is unknown, unless a grant wins the race. */
  void cancelAcquires();

  /** The next acquire is cancelled before the library is called. */
  void cancelNextAcquire();

  /** All further acquires, until the next call of this method, share one new thread. */
  void shareNewThread();

  /**
   * Delivers the requests that the client's stall holds back, and breaks its connections when a
   * response arrives. The calls in flight then have an unknown outcome, whatever the driver says.
   */
  void loseNextResponse();

  /** Crashes the client, and ends its calls in flight with an unknown outcome. */
  void die();

  /** The control of a client in an environment that has any {@link CallKind}. */
  static CallControl of(LockDriver client) {
    return ((Source) client).control();
  }

  /** A client that has a control, or wraps one that has. */
  interface Source {
    /** That control. */
    CallControl control();
  }
}
