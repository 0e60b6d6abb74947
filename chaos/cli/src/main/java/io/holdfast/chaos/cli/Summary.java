package io.holdfast.chaos.cli;

import io.holdfast.chaos.report.Captions;
import io.holdfast.chaos.report.FailoverTable;
import io.holdfast.chaos.report.PromiseTable;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunStatus;
import io.holdfast.chaos.report.ShapeCounts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** The result of a run in a few lines. */
final class Summary {
  private Summary() {}

  static String of(RunRecord record, Path folder) {
    List<String> lines = new ArrayList<>();
    int width =
        record.judged().stream().mapToInt(it -> record.shown(it).length()).reduce(8, Math::max);
    for (RunRecord.Judged judged : record.judged()) {
      lines.add(
          String.format(
              Locale.ROOT,
              "%-" + width + "s %-22s %-18s %d %s",
              record.shown(judged),
              judged.workload(),
              judged.rule(),
              judged.operations(),
              judged.workload().equals("cluster") ? "terms" : "operations"));
    }
    lines.addAll(PromiseTable.lines(record));
    lines.addAll(FailoverTable.lines(record));
    lines.add(counts(record));
    ShapeCounts.line(record).ifPresent(lines::add);
    record.fact(RunRecord.SCENES).ifPresent(scenes -> lines.add("scenes: " + scenes));
    record.fact(RunRecord.EXITS).ifPresent(exits -> lines.add("server exits: " + exits));
    lines.add(durations(record));
    record.reasons().forEach(reason -> lines.add("  " + reason.replace("\n", "\n    ")));
    Captions.lineNumbers(record, folder).ifPresent(note -> lines.add("  " + note));
    record.notTested().forEach(it -> lines.add("not tested: " + it.name() + ": " + it.value()));
    RunStatus status = RunStatus.of(record);
    if (!status.explanation().isEmpty()) {
      lines.add(status.label() + ". " + status.explanation());
    }
    lines.add(status.conclusion() + "  " + folder.resolve("report.html"));
    return String.join(System.lineSeparator(), lines);
  }

  private static String counts(RunRecord record) {
    RunRecord.Outcome outcome = record.outcome();
    long failed = record.faults().stream().filter(fault -> fault.error() != null).count();
    String faults =
        Captions.count(record.faults().size(), "fault")
            + ", "
            + Captions.counted(record)
            + " counted"
            + (failed == 0 ? "" : ", " + failed + " failed");
    int leaders = outcome.leaderChanges().size();
    return "%s operations: %s ok, %s refused, %s unknown; %s"
        .formatted(
            outcome.operations(),
            outcome.ok(),
            outcome.fail(),
            outcome.unknown(),
            record.recordsFaults()
                ? faults
                    + (leaders == 0 ? "" : "; " + Captions.count(leaders, "leader") + " observed")
                : "faults not recorded");
  }

  private static String durations(RunRecord record) {
    RunRecord.Outcome outcome = record.outcome();
    long recovery = record.recordsFaults() ? outcome.worstRecoveryMillis() : -1;
    long outage = Objects.requireNonNullElse(outcome.longestOutageMillis(), -1L);
    return duration("longest time without a grant", outcome.longestGapMillis())
        + duration("; slowest grant after a fault", recovery)
        + duration("; longest outage of one peer", outage);
  }

  private static String duration(String name, long millis) {
    return millis < 0 ? "" : String.format(Locale.ROOT, "%s %.1f s", name, millis / 1000.0);
  }
}
