package io.holdfast.chaos.sim.checks;

import io.holdfast.api.LockMode;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.client.Lease;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a lock, from the request to the end of the hold. In the history it is a process of
 * its own.
 */
public final class Attempt {
  /** The state of the attempt. */
  enum State {
    /** No answer yet, or no certain one. */
    ASKING,
    /** Certainly not granted. */
    REFUSED,
    /** Granted, and its client knows it. */
    HELD,
    /** Its client releases the lock, and may never learn the result. */
    RELEASING,
    /** The hold is over. */
    OVER
  }

  private final String owner;

  /** The process in the history. An acquire that goes on in another session gets a new one. */
  long process;

  /** The session of the last request; 0 before the first. */
  long session;

  final AcquireWish wish;
  public final String lock;
  final LockMode mode;

  /** Of a semaphore. */
  final int permits;

  final ClientHost host;
  State state = State.ASKING;

  /** Whether the log granted it, and whether the log ended the hold. */
  boolean granted;

  boolean freed;

  /** Whether its last request was answered with {@code request-too-old}. */
  boolean answerForgotten;

  /** Whether its caller has failed or has begun the release. */
  boolean unwanted;

  /** The token that the log granted. */
  long token;

  @Nullable Lease lease;

  final long askedNanos;

  /** When its client released it, if it did. */
  long givenBackNanos = Long.MAX_VALUE;

  Attempt(long process, AcquireWish wish, ClientHost host, long askedNanos) {
    this.owner = "a" + process;
    this.process = process;
    this.askedNanos = askedNanos;
    this.wish = wish;
    this.lock = wish.lock();
    this.mode = wish.mode();
    this.permits = wish.permits();
    this.host = host;
  }

  /** Its client no longer relies on the lock. */
  void giveBack(long nowNanos) {
    givenBackNanos = nowNanos;
    unwanted = true;
  }

  /** The owner name, which is unique, so that the holds in the log can be distinguished. */
  public String owner() {
    return owner;
  }

  /** Whether its client believes now that it holds the lock. */
  public boolean isBelieved() {
    return lease != null && givenBackNanos == Long.MAX_VALUE && !host.isDead() && lease.isValid();
  }
}
