package io.holdfast.chaos.failover;

import static io.holdfast.chaos.failover.Choices.word;

import io.holdfast.chaos.failover.Programs.Language;
import java.util.ArrayList;
import java.util.List;

/** One cell of the table, as it is printed. */
record Row(int peers, Fault fault, SetUp setUp, Language language, Cell.Result result) {
  private static final String FORMAT = "%-5s  %-12s  %-8s  %-6s  %11s  %12s  %11s%n";

  /** A sentence for each lost lease and each failed try. */
  List<String> failures() {
    List<String> failures = new ArrayList<>();
    result.lostLeases().forEach(it -> failures.add("lost the lease " + it));
    result.failedTries().forEach(it -> failures.add("failed the try " + it));
    if (result.reads() == 0) {
      failures.add("no read was answered: " + line().strip());
    }
    return failures;
  }

  String line() {
    return FORMAT.formatted(
        peers,
        word(fault),
        word(setUp),
        word(language),
        result.lostLeases().size() + " of " + result.leases(),
        result.failedTries().size() + " of " + result.tries(),
        result.slowestTryMillis() + " ms");
  }

  /** All rows, and their totals. */
  static String table(List<Row> rows) {
    StringBuilder text = new StringBuilder();
    text.append(
        FORMAT.formatted(
            "peers", "fault", "set-up", "client", "leases lost", "tries failed", "slowest try"));
    rows.forEach(row -> text.append(row.line()));
    List<Cell.Result> all = rows.stream().map(Row::result).toList();
    return text
        + "%s cells: %s of %s leases lost, %s of %s tries failed, slowest try %s ms%n"
            .formatted(
                all.size(),
                all.stream().mapToInt(it -> it.lostLeases().size()).sum(),
                all.stream().mapToInt(Cell.Result::leases).sum(),
                all.stream().mapToInt(it -> it.failedTries().size()).sum(),
                all.stream().mapToInt(Cell.Result::tries).sum(),
                all.stream().mapToLong(Cell.Result::slowestTryMillis).max().orElse(0));
  }
}
