package io.holdfast.chaos.report;

import io.holdfast.chaos.report.RunRecord.Call;
import io.holdfast.chaos.report.RunRecord.Event;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Judged;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A violation on the time axis of a run.
 *
 * @param number from 1, in order of time
 * @param operations the counterexample; empty if a workload's own check found the violation
 */
record Marker(int number, Finding finding, List<Call> operations, List<Event> marks) {
  private static final int MARKERS_MAX = 20;

  /** The earliest violations of a run. */
  static List<Marker> of(RunRecord record) {
    List<Marker> found = new ArrayList<>();
    for (Judged judged : record.judged()) {
      judged
          .violations()
          .forEach(it -> found.add(new Marker(0, it.finding(), it.operations(), it.marks())));
      if (judged.violations().isEmpty()) {
        judged.findings().forEach(it -> found.add(new Marker(0, it, List.of(), List.of())));
      }
    }
    record.findings().forEach(it -> found.add(new Marker(0, it, List.of(), List.of())));
    found.removeIf(marker -> marker.atMillis() < 0);
    found.sort(Comparator.comparingLong(Marker::atMillis));
    return IntStream.range(0, Math.min(MARKERS_MAX, found.size()))
        .mapToObj(
            at ->
                new Marker(
                    at + 1, found.get(at).finding, found.get(at).operations, found.get(at).marks))
        .toList();
  }

  long atMillis() {
    return finding.atMillis();
  }

  String title() {
    return finding.check();
  }
}
