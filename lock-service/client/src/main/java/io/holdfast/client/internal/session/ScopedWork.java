package io.holdfast.client.internal.session;

import io.holdfast.client.internal.work.Workers;

/** Work that runs under a hold, and keeps a closing session from freeing it. Any thread. */
public final class ScopedWork {
  private final LeaseCore hold;
  private final Workers workers;

  ScopedWork(LeaseCore hold, Workers workers) {
    this.hold = hold;
    this.workers = workers;
  }

  /** The hold that it runs under. */
  public Holding hold() {
    return hold;
  }

  /** The threads that are known to run it now. */
  public Workers workers() {
    return workers;
  }

  /** It has ended. Another call does nothing. */
  public void end() {
    hold.endWork(this);
  }
}
