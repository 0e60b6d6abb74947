package io.holdfast.locks;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Waiter;
import io.holdfast.locks.command.CommandResult;
import org.jspecify.annotations.Nullable;

/** The place of a waiting request in the queue of one lock. */
final class QueueEntry {
  final Wait wait;
  final LockRecord lock;
  final AcquireMode mode;
  @Nullable QueueEntry previous;
  @Nullable QueueEntry next;

  QueueEntry(Wait wait, LockRecord lock, AcquireMode mode) {
    this.wait = wait;
    this.lock = lock;
    this.mode = mode;
  }

  /** Requests before it; {@link CommandResult.Queued#POSITION_MAX} stands for that many or more. */
  int position() {
    if (next == null) {
      return Math.min(lock.waiterCount - 1, CommandResult.Queued.POSITION_MAX);
    }
    int position = 0;
    QueueEntry before = previous;
    while (before != null && position < CommandResult.Queued.POSITION_MAX) {
      position++;
      before = before.previous;
    }
    return position;
  }

  Waiter view() {
    return new Waiter(
        wait.requester.session().id, wait.requester.owner(), lock.inForce(mode), wait.queuedAt);
  }
}
