package io.holdfast.chaos.report;

import io.holdfast.chaos.report.RunRecord.Call;
import io.holdfast.chaos.report.RunRecord.Event;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Judged;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A violation on the time axis of a run.
 *
 * @param number from 1, with two holders first, and then in order of time
 * @param lock the lock that it concerns, if that is known
 * @param operations the counterexample; empty if a workload's own check found the violation
 */
record Marker(
    int number, Finding finding, List<Call> operations, List<Event> marks, @Nullable String lock) {
  private static final int MARKERS_MAX = 20;

  /** The first violations of a run. */
  static List<Marker> of(RunRecord record) {
    List<Marker> twoHolders = new ArrayList<>();
    List<Marker> others = new ArrayList<>();
    for (Judged judged : record.judged()) {
      for (RunRecord.Violation it : judged.violations()) {
        (TwoHolders.isTitle(it.title()) ? twoHolders : others)
            .add(new Marker(0, it.finding(), it.operations(), it.marks(), it.key()));
      }
      if (judged.violations().isEmpty()) {
        judged
            .findings()
            .forEach(it -> others.add(new Marker(0, it, List.of(), List.of(), it.lock())));
      }
    }
    record.findings().forEach(it -> others.add(new Marker(0, it, List.of(), List.of(), it.lock())));
    List<Marker> found =
        Stream.of(twoHolders, others)
            .flatMap(it -> it.stream().sorted(Comparator.comparingLong(Marker::atMillis)))
            .filter(marker -> marker.atMillis() >= 0)
            .toList();
    return IntStream.range(0, Math.min(MARKERS_MAX, found.size()))
        .mapToObj(at -> found.get(at).numbered(at + 1))
        .toList();
  }

  private Marker numbered(int position) {
    return new Marker(position, finding, operations, marks, lock);
  }

  long atMillis() {
    return finding.atMillis();
  }

  String title() {
    return finding.check();
  }
}
