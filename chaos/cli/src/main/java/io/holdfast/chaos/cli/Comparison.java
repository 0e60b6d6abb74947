package io.holdfast.chaos.cli;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunStatus;
import io.holdfast.checker.verdict.Conclusion;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The table of {@code holdfast chaos compare}: Markdown whose columns also line up in a terminal.
 *
 * @param command repeats the comparison
 * @param cells row by row
 */
record Comparison(String command, List<Cell> cells) {
  /**
   * One system under one fault.
   *
   * @param run null if it ended without a verdict
   */
  record Cell(String system, String fault, @Nullable RunRecord run) {}

  /** Whether every run is valid or invalid. */
  boolean isConclusive() {
    return cells.stream()
        .allMatch(cell -> cell.run() != null && cell.run().verdict() != Conclusion.UNKNOWN);
  }

  String markdown() {
    return """
        # Lock services under faults

        ```
        %s
        ```

        Each cell is one run: its verdict, the longest time without a grant, and the number of operations.

        %s
        ## Runs that are not valid

        %s
        ## Versions and settings

        %s"""
        .formatted(command, table(), reasons(), facts());
  }

  private String table() {
    List<List<String>> rows = new ArrayList<>();
    List<String> header = new ArrayList<>(List.of("Fault"));
    header.addAll(distinct(Cell::system));
    rows.add(header);
    for (String fault : distinct(Cell::fault)) {
      List<String> row = new ArrayList<>(List.of(fault));
      for (String system : distinct(Cell::system)) {
        cells.stream()
            .filter(cell -> cell.fault().equals(fault) && cell.system().equals(system))
            .findFirst()
            .ifPresent(cell -> row.add(figures(cell.run())));
      }
      rows.add(row);
    }
    StringBuilder table = new StringBuilder();
    StringBuilder rule = new StringBuilder();
    for (List<String> row : rows) {
      rule.setLength(0);
      for (int column = 0; column < row.size(); column++) {
        int at = column;
        int width = rows.stream().mapToInt(other -> other.get(at).length()).max().orElseThrow();
        table.append("| ").append(row.get(at)).append(" ".repeat(width + 1 - row.get(at).length()));
        rule.append('|').append("-".repeat(width + 2));
      }
      table.append("|\n").append(row.equals(header) ? rule + "|\n" : "");
    }
    return table.toString();
  }

  private List<String> distinct(Function<Cell, String> name) {
    return cells.stream().map(name).distinct().toList();
  }

  private static String figures(@Nullable RunRecord run) {
    if (run == null) {
      return "no verdict";
    }
    RunStatus status = RunStatus.of(run);
    boolean stressed = !List.of("valid", "expected").contains(status.style());
    return String.format(
        Locale.ROOT,
        stressed ? "**%s**, %.1f s, %,d" : "%s, %.1f s, %,d",
        status.label(),
        run.outcome().longestGapMillis() / 1000.0,
        run.outcome().operations());
  }

  private String reasons() {
    StringBuilder list = new StringBuilder();
    for (Cell cell : cells) {
      RunRecord run = cell.run();
      if (run == null || run.verdict() != Conclusion.VALID) {
        String why =
            run == null ? "the run failed; see its output." : String.join(" ", run.reasons());
        list.append("- **%s, %s**: %s\n".formatted(cell.system(), cell.fault(), why));
      }
    }
    return list.isEmpty() ? "None.\n" : list.toString();
  }

  /** What all systems have in common is listed once. */
  private String facts() {
    Map<String, Set<Fact>> bySystem = new LinkedHashMap<>();
    for (Cell cell : cells) {
      RunRecord run = cell.run();
      if (run != null) {
        Set<Fact> facts = bySystem.computeIfAbsent(cell.system(), name -> new LinkedHashSet<>());
        facts.add(new Fact("Load", load(run.settings())));
        facts.addAll(run.settings().facts());
        facts.removeIf(
            fact -> List.of(RunRecord.TIME_ZERO, RunRecord.SYSTEM).contains(fact.name()));
      }
    }
    Set<Fact> common = new LinkedHashSet<>(bySystem.values().stream().findFirst().orElse(Set.of()));
    bySystem.values().forEach(common::retainAll);
    StringBuilder list = new StringBuilder();
    common.forEach(fact -> list.append("- " + fact.name() + ": " + fact.value() + "\n"));
    bySystem.forEach(
        (system, facts) -> {
          list.append("- **" + system + "**\n");
          facts.stream()
              .filter(fact -> !common.contains(fact))
              .forEach(fact -> list.append("  - " + fact.name() + ": " + fact.value() + "\n"));
        });
    return list.toString();
  }

  private static String load(RunRecord.Settings settings) {
    return "%s peers, %s clients, at most %s operations per second, TTL %s ms"
        .formatted(
            settings.peers(),
            settings.clients(),
            Math.round(settings.rate()),
            settings.sessionTtlMillis());
  }
}
