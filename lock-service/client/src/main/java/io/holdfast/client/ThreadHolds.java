package io.holdfast.client;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/** The holds of each thread through a {@link ThreadLock}. Keeps nothing for free locks. */
final class ThreadHolds {
  private record Key(Thread thread, String lock) {}

  private static final class Hold {
    private final Lease lease;
    private int count = 1;

    Hold(Lease lease) {
      this.lease = lease;
    }
  }

  private final ConcurrentMap<Key, Hold> holds = new ConcurrentHashMap<>();

  private static Key key(String lock) {
    return new Key(Thread.currentThread(), lock);
  }

  /**
   * Counts one more lock by this thread if it holds it already.
   *
   * @throws LeaseLostException if it did, but the lease is lost
   */
  boolean reenter(String lock) {
    Hold hold = holds.get(key(lock));
    if (hold == null) {
      return false;
    }
    hold.lease.requireValid();
    if (hold.count == Integer.MAX_VALUE) {
      throw new IllegalMonitorStateException(
          "this thread holds " + lock + " " + hold.count + " times, which is the maximum");
    }
    hold.count++;
    return true;
  }

  void enter(String lock, Lease lease) {
    holds.put(key(lock), new Hold(lease.scoped(Thread.currentThread())));
  }

  int count(String lock) {
    Hold hold = holds.get(key(lock));
    return hold == null ? 0 : hold.count;
  }

  /** The hold of this thread, or null. */
  @Nullable Lease lease(String lock) {
    Hold hold = holds.get(key(lock));
    return hold == null ? null : hold.lease;
  }

  /** Counts one unlock by this thread; returns the lease when it was the last, else null. */
  @Nullable Lease leave(String lock) {
    Key key = key(lock);
    Hold hold = holds.get(key);
    if (hold == null) {
      throw notHeld(lock);
    }
    if (--hold.count > 0) {
      return null;
    }
    holds.remove(key);
    hold.lease.finished();
    return hold.lease;
  }

  static IllegalMonitorStateException notHeld(String lock) {
    return new IllegalMonitorStateException(
        "thread '" + Thread.currentThread().getName() + "' does not hold " + lock);
  }
}
