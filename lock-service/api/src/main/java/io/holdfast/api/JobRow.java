package io.holdfast.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A row of {@link Reply.JobPage}.
 *
 * @param overdue by the clock of the answering peer
 * @param holder who holds the lock now, for a period or for none; or null
 * @param waiters the head of the queue, at most {@link #WAITERS_MAX}
 * @param waiting length of the queue
 * @param status null if the peer sent none
 */
public record JobRow(
    String lock,
    JobRecord job,
    boolean overdue,
    @Nullable Holder holder,
    List<Waiter> waiters,
    int waiting,
    @Nullable JobStatus status) {
  /** Most waiters that a row names. */
  public static final int WAITERS_MAX = 8;

  public JobRow {
    waiters = List.copyOf(waiters);
  }
}
