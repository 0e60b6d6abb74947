package io.holdfast.chaos.history;

import io.holdfast.checker.history.Mark;
import java.util.Arrays;

/**
 * What happened to a client of one lock outside its operations. No model judges these marks. They
 * have the lock's name as their process, and a clause for the reader as their value.
 */
public enum LockMark {
  PAUSED("paused"),
  STALLED("stalled"),
  RESUMED("resumed"),
  ABORTED("aborted"),
  MANY_HOLDS("many-holds"),
  REVIVED("revived"),
  LATE_RELEASE("late-release"),
  LATE_RELEASE_RESULT("late-release-result");

  private final String function;

  LockMark(String function) {
    this.function = function;
  }

  /** Records it, with a clause such as "process 3 was paused". */
  public void record(Recorder recorder, String lock, String clause) {
    recorder.mark(lock, function, clause);
  }

  /** Whether the mark is of this kind. */
  public boolean is(Mark mark) {
    return function.equals(mark.function());
  }

  /** Whether the mark is one of these. */
  public static boolean includes(Mark mark) {
    return Arrays.stream(values()).anyMatch(it -> it.is(mark));
  }
}
