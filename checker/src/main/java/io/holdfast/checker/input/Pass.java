package io.holdfast.checker.input;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.input.Review.Alternative;
import io.holdfast.checker.vocabulary.Meaning;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One pass from a recording to a history: its options, what it notes, and what it leaves open. It
 * goes on with the first alternative. Only the first choice is kept, since a pass under one of its
 * alternatives meets the later ones again.
 */
final class Pass {
  final Recording recording;
  final ReadOptions options;

  /** The options without the alternatives that were chosen on the way to this pass. */
  final ReadOptions given;

  final Notes notes;
  final List<Alternative> open = new ArrayList<>();

  /** Whether no TTL relies on the default unit. */
  boolean ttlsStated;

  /** Whether every read of nil is an observation, whatever the format's rules say. */
  boolean checksNil;

  Pass(Recording recording, ReadOptions options, ReadOptions given) {
    this.recording = recording;
    this.given = given;
    // The units under which a file was read hold until others are stated.
    ReadOptions read = recording.options;
    this.options =
        options.ttlUnit().isPresent()
            ? options
            : read.ttlUnit().map(options::withTtlUnit).orElse(options);
    notes = recording.notes.copy();
  }

  /** Begins a pass with the options under which the file was read. */
  Pass(Recording recording) {
    this(recording, recording.options, recording.options);
  }

  /** The units of this pass. A builder's parameters name theirs. */
  Units units() {
    boolean built = recording.format == null;
    return new Units(
        options.ttlUnit().orElse(TimeUnit.MILLISECONDS),
        built || ttlsStated,
        recording.namesTimeUnit
            ? recording.timeUnit
            : options.timeUnit().orElse(recording.timeUnit),
        built
            || recording.namesTimeUnit
            || options.timeUnit().or(recording.options::timeUnit).isPresent());
  }

  /** Converts the times if this pass has another unit than the one in which they were read. */
  void convertTimes(Draft draft) {
    TimeUnit unit = units().time();
    if (unit != recording.timeUnit && recording.history.isTimed()) {
      long from = recording.timeUnit.toNanos(1);
      long to = unit.toNanos(1);
      try {
        draft.convertTimes(
            time -> to < from ? time / (from / to) : Math.multiplyExact(time, to / from));
      } catch (ArithmeticException e) {
        throw new HistoryException(
            "a time of more than 290 years; expected a finer unit than " + Units.symbol(unit));
      }
    }
  }

  void leavePairsOpen() {
    open.add(
        new Alternative(
            "pairs are values of one object", "--no-independent", options.withIndependent(false)));
    open.add(
        new Alternative("pairs are [key value]", "--independent", options.withIndependent(true)));
  }

  /**
   * The first of the meanings that the results of the function with this recorded name may have.
   */
  Meaning among(String function, List<Meaning> meanings) {
    if (open.isEmpty() && meanings.size() > 1) {
      for (Meaning meaning : meanings) {
        open.add(
            new Alternative(
                function + " returns " + meaning.phrase(),
                "--result " + function + "=" + meaning.title(),
                options.withResult(function, meaning.title())));
      }
    }
    return meanings.get(0);
  }
}
