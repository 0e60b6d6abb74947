package io.holdfast.service.admission;

import java.util.ArrayDeque;

/**
 * For how long this peer has not applied what the leader's answers show to be committed. It does
 * not depend on the cause: a disk, a snapshot transfer or appends that never arrive.
 */
final class ApplyLag {
  /** Answers within this time share a mark, so the lag may be overstated by as much. */
  private static final long MARK_NANOS = 500_000_000L;

  /** The oldest first. */
  private final ArrayDeque<Mark> marks = new ArrayDeque<>();

  private record Mark(long index, long sinceNanos) {}

  /** An answer showed that the leader has applied this index. */
  void leaderApplied(long index, long appliedHere, long nowNanos) {
    forgetUpTo(appliedHere);
    Mark newest = marks.peekLast();
    if (index <= (newest == null ? appliedHere : newest.index())) {
      return;
    }
    boolean shares = newest != null && nowNanos - newest.sinceNanos() < MARK_NANOS;
    marks.addLast(new Mark(index, shares ? marks.removeLast().sinceNanos() : nowNanos));
  }

  /** 0 if this peer has applied all that it knows of. */
  long nanos(long appliedHere, long nowNanos) {
    forgetUpTo(appliedHere);
    Mark oldest = marks.peekFirst();
    return oldest == null ? 0 : nowNanos - oldest.sinceNanos();
  }

  private void forgetUpTo(long applied) {
    while (!marks.isEmpty() && marks.getFirst().index() <= applied) {
      marks.removeFirst();
    }
  }
}
