package io.holdfast.client;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An election that was won, until it is resigned or lost. Safe for use by many threads. */
public final class Leadership implements AutoCloseable {
  private final Lease lease;

  /** Null unless the leadership is tied to its work. */
  private final @Nullable WorkTerm term;

  Leadership(Lease lease) {
    this(lease, null);
  }

  Leadership(Lease lease, @Nullable WorkTerm term) {
    this.term = term;
    this.lease = lease;
  }

  /**
   * The lease that makes the leader. With {@link Election#lead(LeaderWork) lead}, it stays valid
   * while the work stops after a voluntary end.
   */
  public Lease lease() {
    return lease;
  }

  /** The fencing token: larger than that of every earlier leader. */
  public long token() {
    return lease.token();
  }

  /**
   * Whether this is certainly the leader now. With {@link Election#lead(LeaderWork) lead}, it is
   * false while the work stops. Never waits.
   */
  public boolean isLeader() {
    return (term == null || term.isLeader()) && lease.isValid();
  }

  /** Publishes a value for observers, for instance an address; see {@link Lease#publish}. */
  public void publish(String value) throws InterruptedException {
    lease.publish(value);
  }

  /**
   * Adds a listener for the loss of leadership; see {@link Lease#onLost}.
   *
   * @return this
   */
  public Leadership onLost(Consumer<LossReason> listener) {
    lease.onLost(listener);
    return this;
  }

  /**
   * Resigns and waits until the service knows; see {@link Lease#release}.
   *
   * <p>With {@link Election#lead(LeaderWork) lead}, this ends the term, and the lock is released
   * when the work has stopped. It waits for that for a third of the request timeout at most, and
   * not at all if the work itself calls.
   *
   * @throws LeaseLostException if the leadership was lost
   */
  public void resign() {
    if (term == null) {
      lease.release();
    } else {
      term.resign(lease);
    }
  }

  /** Resigns if this still leads; see {@link Lease#close}. */
  @Override
  public void close() {
    if (term == null) {
      lease.close();
    } else {
      term.resignQuietly();
    }
  }
}
