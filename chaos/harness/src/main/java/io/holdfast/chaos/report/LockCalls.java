package io.holdfast.chaos.report;

import io.holdfast.chaos.history.LockMark;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.report.RunRecord.Call;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Outcome;
import io.holdfast.pages.Html;
import io.holdfast.pages.Html.Column;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Lists all calls and marks of one lock around a violation. A counterexample has only the calls
 * that contradict each other, and a stuck lock has none. The cause is often another one, such as a
 * call that gave up.
 */
final class LockCalls {
  /** The list begins this many grants before the violation, to reach a former holder. */
  private static final int GRANTS_BEFORE = 2;

  /** A lock is stuck from the end of its lease, so the calls that show it come later. */
  private static final int CALLS_AFTER = 12;

  private static final int ROWS_MAX = 200;
  private static final double NANOS_PER_MILLI = 1e6;

  private final History history;
  private final String lock;
  private final int[] calls;

  private record Row(double atMillis, boolean isRefusal, List<String> cells) {}

  private LockCalls(History history, String lock) {
    this.history = history;
    this.lock = lock;
    this.calls =
        Arrays.stream(history.operationsOfKey(history.keys().indexOf(lock)))
            .filter(id -> !isClaim(id))
            .toArray();
  }

  /** The part of a page; empty if the violation names no lock of the history. */
  static String around(Marker violation, History history) {
    String lock = violation.lock();
    return lock == null || !history.keys().contains(lock)
        ? ""
        : new LockCalls(history, lock).table(violation.finding(), violation.operations());
  }

  private String table(Finding finding, List<Call> counterexample) {
    double[] earlier =
        Arrays.stream(calls)
            .filter(id -> isGrant(id) && endMillis(id) < finding.fromMillis())
            .mapToDouble(this::beginMillis)
            .toArray();
    double from = earlier.length < GRANTS_BEFORE ? 0 : earlier[earlier.length - GRANTS_BEFORE];
    int[] shown =
        IntStream.concat(
                Arrays.stream(calls)
                    .filter(id -> endMillis(id) >= from && beginMillis(id) <= finding.atMillis()),
                Arrays.stream(calls)
                    .filter(id -> beginMillis(id) > finding.atMillis())
                    .limit(CALLS_AFTER))
            .toArray();
    double to =
        Arrays.stream(shown)
            .mapToDouble(this::beginMillis)
            .reduce((double) finding.atMillis(), Math::max);
    List<Row> rows =
        Stream.concat(Arrays.stream(shown).mapToObj(id -> row(id, counterexample)), marks(from, to))
            .sorted(Comparator.comparingDouble(Row::atMillis))
            .toList();
    List<Column> columns =
        List.of(
            Column.number("Invoked"),
            Column.number("Returned"),
            Column.number("Process"),
            Column.nowrap("Call"),
            Column.of("Outcome"));
    return Html.format("<p>All calls on %s around that time:</p>\n<div class=\"calls\">", lock)
        + Html.table(columns, shortened(rows))
        + "</div>\n";
  }

  /** Leaves out the middle of a long list, but there only plain refusals if that suffices. */
  private static List<List<String>> shortened(List<Row> rows) {
    boolean keepsOthers = rows.stream().filter(it -> !it.isRefusal()).count() <= ROWS_MAX;
    List<List<String>> kept = new ArrayList<>();
    int leftOut = 0;
    for (int at = 0; at < rows.size(); at++) {
      boolean isMiddle = at >= ROWS_MAX / 2 && at < rows.size() - ROWS_MAX / 2;
      if (isMiddle && (rows.get(at).isRefusal() || !keepsOthers)) {
        leftOut++;
        continue;
      }
      if (leftOut > 0) {
        String gap = Captions.count(leftOut, keepsOthers ? "more refusal" : "more row");
        kept.add(List.of("", "", "", "…", Html.format("<i>%s, in history.jsonl</i>", gap)));
        leftOut = 0;
      }
      kept.add(rows.get(at).cells());
    }
    return kept;
  }

  private Stream<Row> marks(double fromMillis, double toMillis) {
    return history.marks().stream()
        .filter(it -> it.process().equals(lock) && LockMark.includes(it))
        .map(
            it -> {
              double at = it.timeNanos() / NANOS_PER_MILLI;
              String what = Html.format("<i>%s</i>", it.detail());
              return new Row(at, false, List.of(RunPage.precisely(at), "", "", "", what));
            })
        .filter(it -> fromMillis <= it.atMillis() && it.atMillis() <= toMillis);
  }

  private Row row(int id, List<Call> counterexample) {
    double begin = beginMillis(id);
    boolean isShown = counterexample.stream().anyMatch(it -> it.invokedMillis() == begin);
    List<String> cells =
        Stream.of(
                RunPage.precisely(begin),
                history.returnedLine(id) > 0 ? RunPage.precisely(endMillis(id)) : "never",
                Long.toString(history.process(id)),
                function(id),
                outcome(id))
            .map(it -> isShown ? Html.format("<b>%s</b>", it) : Html.text(it))
            .toList();
    return new Row(begin, !isShown && isRefusal(id), cells);
  }

  private String outcome(int id) {
    String error = history.error(id);
    long ttlMillis = history.outputTtlMillis(id);
    return switch (history.outcome(id)) {
      case OK ->
          !isGrant(id)
              ? result(id)
              : ttlMillis > 0
                  ? "granted, with a lease until " + RunPage.precisely(beginMillis(id) + ttlMillis)
                  : "granted";
      case FAIL, NOT_DONE ->
          error == null ? "refused" : isRefusal(id) ? "gave up at its timeout" : "failed: " + error;
      case UNKNOWN -> error == null ? "unknown" : "unknown: " + error;
    };
  }

  private String result(int id) {
    Object output = history.operation(id).output();
    return output == null ? "ok" : "returned " + Captions.shortened(output.toString());
  }

  private boolean isRefusal(int id) {
    Outcome outcome = history.outcome(id);
    return (outcome == Outcome.FAIL || outcome == Outcome.NOT_DONE)
        && (history.error(id) == null || "NotInTime".equals(history.error(id)));
  }

  /** A holder's claim of its lease is no call of the service. */
  private boolean isClaim(int id) {
    return function(id).equals("keepAlive") && history.outputTtlMillis(id) >= 0;
  }

  private boolean isGrant(int id) {
    return history.outcome(id) == Outcome.OK && Recorder.isGrant(function(id));
  }

  private String function(int id) {
    return history.functions().get(history.functionId(id));
  }

  private double beginMillis(int id) {
    return history.invokedNanos(id) / NANOS_PER_MILLI;
  }

  private double endMillis(int id) {
    return history.returnedLine(id) > 0
        ? history.returnedNanos(id) / NANOS_PER_MILLI
        : Double.MAX_VALUE;
  }
}
