package io.holdfast.client.internal.session;

import io.holdfast.client.internal.common.Moment;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * How far the leader's log had come at the latest keep-alives of a session. That bounds the age of
 * a grant, however late the connected peer reports it.
 */
public final class LogMarks {
  private static final int MARKS_MAX = 16;

  /** No entry above the index was committed at that moment. */
  private record Mark(Moment sent, long index) {}

  private final Deque<Mark> marks = new ArrayDeque<>();

  void add(Moment sent, long index) {
    if (marks.size() == MARKS_MAX) {
      marks.removeFirst();
    }
    marks.addLast(new Mark(sent, index));
  }

  /**
   * The latest moment at which an entry was certainly not committed.
   *
   * @param index of the entry; 0 if it is unknown
   * @param known such a moment, for which no mark is needed
   */
  public Moment lastBefore(long index, Moment known) {
    Moment latest = known;
    for (Mark mark : marks) {
      if (mark.index() < index) {
        latest = latest.orLater(mark.sent());
      }
    }
    return latest;
  }

  /** Whether the leader was known to be beyond this entry. */
  boolean isBeyond(long index) {
    return !marks.isEmpty() && marks.getLast().index() > index;
  }
}
