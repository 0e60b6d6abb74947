package io.holdfast.chaos.report;

import io.holdfast.chaos.history.StoredNames;
import io.holdfast.chaos.nemesis.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Says which shapes the faults of a run had. */
public final class ShapeCounts {
  /** Name of the fact that shows the shapes that the user selected; absent for the default. */
  public static final String SELECTED = "Selected shapes";

  private static final int SLOW_SECONDS = 2;

  private ShapeCounts() {}

  /**
   * The shapes of the faults that count, and the other selected ones; empty if the run recorded
   * none.
   */
  public static Optional<String> line(RunRecord record) {
    if (record.faults().stream().allMatch(it -> it.shape() == null)) {
      return Optional.empty();
    }
    List<String> selected = record.setup().shapes();
    List<String> met = new ArrayList<>();
    List<String> missed = new ArrayList<>();
    for (Shape shape : Shape.values()) {
      long count = count(record, shape.title());
      if (count > 0) {
        met.add(count + " " + shape.title() + (shape == Shape.BRIEF ? slowBriefs(record) : ""));
      } else if (selected.isEmpty() || selected.contains(shape.title())) {
        missed.add(shape.title());
      }
    }
    long unaimed = count(record, StoredNames.OTHER_PEER);
    if (unaimed > 0) {
      met.add(unaimed + " " + StoredNames.OTHER_PEER + " (no new leader was known)");
    }
    return Optional.of(
        "shapes met: "
            + (met.isEmpty() ? "none" : String.join(", ", met))
            + (missed.isEmpty() ? "" : "; not met: " + String.join(", ", missed)));
  }

  /** On a slow machine or over SSH, making and undoing a fault can take longer than the fault. */
  private static String slowBriefs(RunRecord record) {
    long slow =
        counted(record, Shape.BRIEF.title())
            .filter(it -> it.stopMillis() - it.startMillis() > SLOW_SECONDS * 1_000L)
            .count();
    return slow == 0 ? "" : " (" + slow + " took more than " + SLOW_SECONDS + " s)";
  }

  private static long count(RunRecord record, String shape) {
    return counted(record, shape).count();
  }

  private static Stream<RunRecord.Fault> counted(RunRecord record, String shape) {
    return record.faults().stream()
        .filter(it -> shape.equals(it.shape()) && it.error() == null && it.counts());
  }
}
