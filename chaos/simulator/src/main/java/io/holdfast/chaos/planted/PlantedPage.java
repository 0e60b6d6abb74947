package io.holdfast.chaos.planted;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Writes docs/generated/planted-bugs.md: which planted bugs the attacks found. */
public final class PlantedPage {
  private static final String HEAD =
      """
      # Planted bugs

      These bugs are model-written. Each was planted in the code to verify that the tests detect it. The
      first command generates this page:

      ```
      ./holdfast simulate --bugs all RANGES --write-table
      ./holdfast simulate --bug M07 --seeds 1..2000     # one bug, with its minimised schedule
      ```

      No released class contains a planted bug or a switch for one. A definition (`chaos/planted/*.bug`)
      names source lines and their replacement. The command compiles patched copies in
      `chaos/target/planted` and loads them in place of the real classes. A test fails when a definition
      no longer matches the sources.
      """;

  private static final String COLUMNS =
      """
      | Bug | Defect | Consequence | Found at seed | Median seeds | Starts | Failed check | Source |
      |---|---|---|---:|---:|---:|---|---|
      """;

  private static final String APPLICATIONS =
      """

      ## Found by applications in the simulator

      These bugs are in the high-level API of the Java client, and are found by simulated applications.
      `./holdfast chaos run --on simulation --workload applications` runs the same workload on the
      unmodified code.

      """
          + COLUMNS;

  private static final String FAILOVER =
      """

      ## Found by the failure of one peer in the simulator

      These bugs break no safety guarantee, but cost a healthy client a lease or a try.
      `./holdfast simulate --attacks failover` runs the same attack on the unmodified code.

      """
          + COLUMNS;

  private static final String JOBS =
      """

      ## Found by scheduled jobs in the simulator

      These bugs cost a run of a job, hide a bad period, or let clients overload the peers.
      `./holdfast simulate --attacks jobs` runs the same attack on the unmodified code.

      """
          + COLUMNS;

  private static final String LINKS =
      """

      ## Found by slow links in the simulator

      These bugs waste a slow link, or keep a follower from catching up.
      `./holdfast simulate --attacks links` runs the same attack on the unmodified code.

      """
          + COLUMNS;

  private static final String DISKS =
      """

      ## Found by slow disks in the simulator

      These bugs cost leases or elections while the disks of all peers are slow.
      `./holdfast simulate --attacks disks` runs the same attack on the unmodified code.

      """
          + COLUMNS;

  private static final String REAL =
      """
      ## Found by chaos runs on real peers

      Some of these bugs are in code that the simulator replaces; the others verify the checks of chaos
      runs. Each campaign is `./holdfast chaos run --bug NAME` with the options shown, and is valid
      without the bug. Its verdict is that of `--shapes spaced`, unless it replays a schedule.

      | Bug | Defect | Consequence | Campaign | Verdict | Source |
      |---|---|---|---|---|---|
      """;

  private PlantedPage() {}

  /**
   * @param hunts one for each bug that was looked for
   * @param bugs the whole catalogue
   */
  public static String of(List<Hunt> hunts, Collection<PlantedBug> bugs) {
    Map<String, Hunt> byName = new TreeMap<>();
    hunts.forEach(hunt -> byName.put(hunt.bug().name(), hunt));
    List<Long> starts =
        hunts.stream()
            .flatMap(hunt -> hunt.tries().stream())
            .map(Hunt.Try::firstSeed)
            .distinct()
            .sorted()
            .toList();
    int seedsMax = hunts.stream().mapToInt(Hunt::seedsMax).max().orElse(1);
    long first = starts.isEmpty() ? 1 : starts.get(0);
    String ranges =
        "--seeds " + first + ".." + (first + seedsMax - 1) + " --starts " + starts.size();
    StringBuilder page = new StringBuilder(HEAD.replace("RANGES", ranges));
    page.append("\n## Found by the simulator\n\n")
        .append(summary(hunts, starts, seedsMax))
        .append('\n');
    page.append(COLUMNS).append(rows(bugs, PlantedBug.Attack.SIMULATION, byName));
    page.append(APPLICATIONS).append(rows(bugs, PlantedBug.Attack.APPLICATIONS, byName));
    page.append(FAILOVER).append(rows(bugs, PlantedBug.Attack.FAILOVER, byName));
    page.append(JOBS).append(rows(bugs, PlantedBug.Attack.JOBS, byName));
    page.append(LINKS).append(rows(bugs, PlantedBug.Attack.LINKS, byName));
    page.append(DISKS).append(rows(bugs, PlantedBug.Attack.DISKS, byName));
    page.append("\n").append(REAL);
    bugs.stream()
        .filter(bug -> !bug.campaign().options().isEmpty())
        .forEach(bug -> page.append(row(bug)));
    page.append("\n## Not applicable\n");
    of(bugs, PlantedBug.Attack.NONE)
        .forEach(
            bug ->
                page.append(
                    "\n- **%s** %s (%s). %s\n"
                        .formatted(bug.name(), bug.title(), bug.source(), bug.note())));
    page.append(notes(bugs));
    return page.toString();
  }

  private static String rows(
      Collection<PlantedBug> bugs, PlantedBug.Attack attack, Map<String, Hunt> hunts) {
    return of(bugs, attack).stream()
        .map(bug -> row(bug, Optional.ofNullable(hunts.get(bug.name()))))
        .collect(Collectors.joining());
  }

  private static List<PlantedBug> of(Collection<PlantedBug> bugs, PlantedBug.Attack attack) {
    return bugs.stream().filter(bug -> bug.attack() == attack).toList();
  }

  private static String summary(List<Hunt> hunts, List<Long> starts, int seedsMax) {
    long found = hunts.stream().filter(hunt -> hunt.medianSeeds().isPresent()).count();
    return """
    Found: %d of the %d bugs that were looked for. The search ran at most %d seeds from each start (seed %s),
    first with the attack that the bug's definition names and, if that missed it, with the others. "Starts" counts
    the starts that found the bug. The median is over the numbers of seeds that they needed; a dash means that most
    starts found nothing. A seed counts only if it is clean without the bug.
    """
        .formatted(
            found,
            hunts.size(),
            seedsMax,
            starts.stream().map(String::valueOf).collect(Collectors.joining(", ")));
  }

  private static String row(PlantedBug bug, Optional<Hunt> hunt) {
    String seed = hunt.flatMap(Hunt::finding).map(it -> Long.toString(it.seed())).orElse("-");
    OptionalLong median = hunt.map(Hunt::medianSeeds).orElse(OptionalLong.empty());
    String checks = hunt.map(it -> String.join(", ", it.checks())).orElse("not searched");
    return "| %s | %s | %s | %s | %s | %s | %s | %s |%n"
        .formatted(
            bug.name(),
            bug.title(),
            bug.breaks(),
            seed,
            median.isPresent() ? Long.toString(median.getAsLong()) : "-",
            hunt.map(it -> it.found() + " of " + it.tries().size()).orElse("-"),
            checks.isEmpty() ? "**not found**" : checks,
            bug.source());
  }

  private static String row(PlantedBug bug) {
    return "| %s | %s | %s | `%s` | %s | %s |%n"
        .formatted(
            bug.name(),
            bug.title(),
            bug.breaks(),
            bug.campaign().options(),
            bug.campaign().found(),
            bug.source());
  }

  private static String notes(Collection<PlantedBug> bugs) {
    StringBuilder notes = new StringBuilder();
    for (PlantedBug bug : bugs) {
      if (!bug.note().isEmpty() && bug.attack() != PlantedBug.Attack.NONE) {
        notes.append("- **%s**: %s%n".formatted(bug.name(), bug.note()));
      }
    }
    return notes.isEmpty() ? "" : "\n## Notes\n\n" + notes;
  }
}
