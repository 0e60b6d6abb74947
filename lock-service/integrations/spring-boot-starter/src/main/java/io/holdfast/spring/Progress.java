package io.holdfast.spring;

/**
 * How far the method's own work has come, whatever other advice tells the caller. It decides the
 * outcome of a period, and only the last run counts. Safe for use by many threads.
 */
final class Progress {
  private enum State {
    NOT_BEGUN,
    /** The run is in progress, or it or something after it has failed. */
    UNFINISHED,
    SUCCEEDED,
    /** The run cannot succeed any more, whatever the method itself reports. */
    VOID
  }

  private State state = State.NOT_BEGUN;

  synchronized void begin() {
    state = State.UNFINISHED;
  }

  synchronized void succeed() {
    if (state == State.UNFINISHED) {
      state = State.SUCCEEDED;
    }
  }

  /** The call has failed. A run that advice has given up on may still succeed. */
  synchronized void callFailed() {
    if (state == State.SUCCEEDED) {
      state = State.UNFINISHED;
    }
  }

  /** The run was interrupted or rolled back, or a future in its result has failed. */
  synchronized void makeVoid() {
    if (state != State.NOT_BEGUN) {
      state = State.VOID;
    }
  }

  synchronized boolean isVoid() {
    return state == State.VOID;
  }

  synchronized boolean hasBegun() {
    return state != State.NOT_BEGUN;
  }

  synchronized boolean hasSucceeded() {
    return state == State.SUCCEEDED;
  }
}
