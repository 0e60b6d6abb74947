package io.holdfast.chaos.report;

import io.holdfast.chaos.history.StoredNames;
import io.holdfast.chaos.report.RunRecord.Failover;
import io.holdfast.pages.Html;
import io.holdfast.pages.Html.Column;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** The leases and tries of healthy clients under the faults of a single peer. */
public final class FailoverTable {
  private FailoverTable() {}

  /** Whether the run held a lease under the system's promise, so that its loss was a violation. */
  public static boolean isEnforced(RunRecord record) {
    return record.judged().stream()
        .anyMatch(it -> it.workload().equals(StoredNames.HEALTHY_CLIENTS));
  }

  /** Why a run did not enforce the promise. */
  public static String unenforcedWhy(RunRecord record) {
    return record.failovers().stream()
        .flatMap(it -> it.notes().stream())
        .findFirst()
        .orElse("no healthy client held a lease while a single peer had failed");
  }

  /** A sentence about those of the runs that enforced the promise; empty if none did. */
  static Optional<String> enforcement(List<RunRecord> records) {
    List<RunRecord> enforcing = records.stream().filter(FailoverTable::isEnforced).toList();
    List<Failover> all = enforcing.stream().flatMap(it -> it.failovers().stream()).toList();
    int covered =
        enforcing.stream()
            .flatMap(it -> it.judged().stream())
            .filter(it -> it.workload().equals(StoredNames.HEALTHY_CLIENTS))
            .mapToInt(RunRecord.Judged::operations)
            .sum();
    int violations = sum(all, Failover::violations);
    return enforcing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "\"One failed peer costs no lease\" was enforced in %s, on %s: %s. Losses outside its conditions: %s."
                .formatted(
                    Captions.count(enforcing.size(), "run"),
                    Captions.count(covered, "lease"),
                    Captions.count(violations, "violation"),
                    sum(all, Failover::leasesLost) - violations));
  }

  /** For a terminal: a line for each kind of fault, then each note once. */
  public static List<String> lines(RunRecord record) {
    Map<String, List<Failover>> byKind =
        record.failovers().stream()
            .collect(
                Collectors.groupingBy(Failover::fault, LinkedHashMap::new, Collectors.toList()));
    List<String> lines = new ArrayList<>();
    byKind.forEach(
        (kind, all) ->
            lines.add(
                "%s of one peer (%s): %s%s of %s tries failed"
                    .formatted(
                        kind,
                        Captions.count(all.size(), "time"),
                        losses(all),
                        sum(all, Failover::triesFailed),
                        sum(all, Failover::tries))));
    Map<String, List<String>> kindsByNote = new LinkedHashMap<>();
    byKind.forEach(
        (kind, all) ->
            all.stream()
                .flatMap(it -> it.notes().stream())
                .distinct()
                .forEach(
                    note -> kindsByNote.computeIfAbsent(note, any -> new ArrayList<>()).add(kind)));
    kindsByNote.forEach(
        (note, kinds) -> lines.add("  " + note + " (" + String.join(", ", kinds) + ")"));
    return lines;
  }

  private static String losses(List<Failover> all) {
    int leases = sum(all, Failover::leases);
    return leases == 0
        ? ""
        : "healthy clients lost %s of %s; "
            .formatted(sum(all, Failover::leasesLost), Captions.count(leases, "lease"));
  }

  private static int sum(List<Failover> all, ToIntFunction<Failover> count) {
    return all.stream().mapToInt(count).sum();
  }

  /** A section of the run's page; empty if no fault hit a single peer. */
  static String section(RunRecord record) {
    if (record.failovers().isEmpty()) {
      return "";
    }
    return "<section class=\"card\"><h2>Healthy clients when one peer failed</h2>"
        + Html.table(
            List.of(
                Column.number("From"),
                Column.nowrap("Fault"),
                Column.number("Leases lost"),
                Column.number("Violations"),
                Column.number("Tries failed"),
                Column.number("Slowest try"),
                Column.of("Notes")),
            record.failovers().stream().map(FailoverTable::row).toList())
        + "</section>\n";
  }

  private static List<String> row(Failover it) {
    return List.of(
        Html.time(it.startMillis()),
        Html.text(it.fault()),
        it.leases() == 0 ? "–" : it.leasesLost() + " of " + it.leases(),
        Integer.toString(it.violations()),
        it.triesFailed() + " of " + it.tries(),
        Html.seconds(it.slowestTryMillis()),
        Html.text(String.join("; ", it.notes())));
  }
}
