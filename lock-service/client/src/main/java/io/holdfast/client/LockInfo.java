package io.holdfast.client;

import io.holdfast.api.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A lock, who holds it and who waits. One that was never used reads as free.
 *
 * @param limit permits in all if it is a semaphore, otherwise 0
 * @param token the newest token granted, 0 if none is remembered
 * @param holders at most 1,000 of them
 * @param waiters the head of the queue, at most 1,000 of them
 * @param waiting length of the queue
 * @param value what an exclusive holder has published
 * @param index log index the answer is as of; a watch can continue after it
 */
public record LockInfo(
    String name,
    int limit,
    long token,
    List<Holder> holders,
    List<Waiter> waiters,
    int waiting,
    Optional<String> value,
    long index) {
  /** Copies the lists. */
  public LockInfo {
    holders = List.copyOf(holders);
    waiters = List.copyOf(waiters);
  }

  /**
   * A holder of a lock.
   *
   * @param session the service's number for its session
   * @param owner the name it asked under
   * @param permits permits held of a semaphore, otherwise 1
   * @param heldFor for how long at least: since the answering peer saw the grant
   * @param kept whether the hold has ended and the lock only stays taken for a time: as its holder
   *     asked, or after a forced release
   * @param cached whether its client keeps it between uses; the service does not know whether it is
   *     in use
   */
  public record Holder(
      long session,
      String owner,
      long token,
      HoldMode mode,
      int permits,
      Duration heldFor,
      boolean kept,
      boolean cached) {
    static Holder of(io.holdfast.api.Holder holder) {
      return new Holder(
          holder.session(),
          holder.owner(),
          holder.token().value(),
          HoldMode.of(holder.mode().lockMode()),
          Math.max(1, holder.mode().permits()),
          Duration.ofMillis(holder.heldMillis()),
          holder.kept(),
          holder.cached());
    }
  }

  /**
   * A request in the queue of a lock.
   *
   * @param session the service's number for its session
   * @param owner the name it asks under
   * @param permits permits wanted of a semaphore, otherwise 1
   * @param waitedFor for how long at least: since the answering peer saw it wait
   */
  public record Waiter(long session, String owner, HoldMode mode, int permits, Duration waitedFor) {
    static Waiter of(io.holdfast.api.Waiter waiter) {
      return new Waiter(
          waiter.session(),
          waiter.owner(),
          HoldMode.of(waiter.mode().lockMode()),
          Math.max(1, waiter.mode().permits()),
          Duration.ofMillis(waiter.waitedMillis()));
    }
  }

  static LockInfo of(Reply.LockState state) {
    return new LockInfo(
        state.lock(),
        state.limit(),
        state.token(),
        state.holders().stream().map(Holder::of).toList(),
        state.waiters().stream().map(Waiter::of).toList(),
        state.waiting(),
        Optional.ofNullable(state.value()),
        state.index());
  }
}
