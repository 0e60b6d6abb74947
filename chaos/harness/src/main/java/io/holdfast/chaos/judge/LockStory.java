package io.holdfast.chaos.judge;

import io.holdfast.chaos.history.LockMark;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.checker.explain.Narrator;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Mark;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import io.holdfast.checker.verdict.Evidence.Moment;
import io.holdfast.checker.verdict.PartitionVerdict;
import io.holdfast.checker.verdict.Verdict;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the {@linkplain LockMark marks} that belong to a counterexample. Its operations are often
 * those of two innocent clients, while a third one's late release or stall is the cause.
 */
final class LockStory {
  private static final int MARKS_MAX = 4;

  private final History history;

  LockStory(History history) {
    this.history = history;
  }

  /**
   * The lock's latest marks up to the end of the counterexample. They go back to the grant before
   * its first hold, since that is the former holder's.
   */
  List<Mark> marks(Counterexample why) {
    if (why.accused() < 0) {
      return List.of();
    }
    int[] shown = why.contradicting();
    int keyId = history.keyId(why.accused());
    long firstNanos = Arrays.stream(shown).mapToLong(this::holdBeganNanos).min().orElseThrow();
    long fromNanos =
        grants(keyId)
            .mapToLong(history::returnedNanos)
            .filter(it -> it < firstNanos)
            .max()
            .orElse(0);
    long toNanos = Arrays.stream(shown).mapToLong(this::lastSeenNanos).max().orElseThrow();
    List<Mark> marks =
        history.marks().stream()
            .filter(it -> it.process().equals(history.keys().get(keyId)) && LockMark.includes(it))
            .filter(it -> fromNanos <= it.timeNanos() && it.timeNanos() <= toNanos)
            .toList();
    return marks.subList(Math.max(0, marks.size() - MARKS_MAX), marks.size());
  }

  private IntStream grants(int keyId) {
    return Arrays.stream(history.operationsOfKey(keyId))
        .filter(id -> history.outcome(id) == Outcome.OK)
        .filter(id -> Recorder.isGrant(history.functions().get(history.functionId(id))));
  }

  /** When the hold of a release or claim was requested; of any other operation, its invocation. */
  private long holdBeganNanos(int id) {
    boolean isOfHold = List.of("release", "keepAlive").contains(history.operation(id).function());
    return history.invokedNanos(
        grants(history.keyId(id))
            .filter(it -> isOfHold && it < id && history.process(it) == history.process(id))
            .max()
            .orElse(id));
  }

  private long lastSeenNanos(int id) {
    return history.outcome(id) == Outcome.UNKNOWN
        ? history.invokedNanos(id)
        : history.returnedNanos(id);
  }

  /** The marks in one sentence; empty if there are none. */
  String sentence(Counterexample why, Narrator narrator) {
    List<Mark> marks = marks(why);
    return marks.isEmpty()
        ? ""
        : marks.stream()
            .map(it -> it.detail() + " (at " + narrator.time(it.timeNanos()) + ")")
            .collect(Collectors.joining("; ", "Also on this lock: ", "."));
  }

  /** The verdict with that sentence as the first step of each counterexample. */
  Verdict told(Verdict verdict, Narrator narrator) {
    List<PartitionVerdict> partitions = new ArrayList<>();
    for (PartitionVerdict it : verdict.partitions()) {
      partitions.add(
          new PartitionVerdict(
              it.key(),
              it.conclusion(),
              it.operations(),
              it.method(),
              it.steps(),
              it.elapsed(),
              it.evidence() instanceof Counterexample why ? told(why, narrator) : it.evidence()));
    }
    return new Verdict(verdict.conclusion(), verdict.model(), partitions, verdict.elapsed());
  }

  private Counterexample told(Counterexample why, Narrator narrator) {
    String text = sentence(why, narrator);
    return text.isEmpty() ? why : why.beginningWith(new Moment(-1, text, text));
  }
}
