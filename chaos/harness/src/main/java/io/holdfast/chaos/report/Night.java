package io.holdfast.chaos.report;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.driver.CallKind;
import io.holdfast.chaos.history.UnplayedScene;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.pages.Html;
import io.holdfast.pages.JunitXml;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The results of one execution of {@code holdfast chaos nightly}.
 *
 * @param system the name of the system under test
 * @param skipped what was not tested, with the reason: groups, faults and workloads
 * @param running the group that runs now; null when the night is over
 * @param seed from which those of its runs derive; null if it is not known
 * @param errors sentences that say why the night is not valid, even if all of its runs are
 */
public record Night(
    String system,
    List<Attempt> attempts,
    List<Fact> skipped,
    @Nullable String running,
    @Nullable Long seed,
    List<String> errors) {
  private static final int FAILURES_LISTED_MAX = 10;
  private static final String HOLDFAST = "holdfast";

  /** A night without a seed. */
  public Night(
      String system, List<Attempt> attempts, List<Fact> skipped, @Nullable String running) {
    this(system, attempts, skipped, running, null, List.of());
  }

  /** The same with its seed. */
  public Night withSeed(long nightSeed) {
    return new Night(system, attempts, skipped, running, nightSeed, errors);
  }

  /** The same with errors of its own. */
  public Night withErrors(List<String> sentences) {
    return new Night(system, attempts, skipped, running, seed, List.copyOf(sentences));
  }

  /** What each report begins with: the night's errors, and that it is unfinished. */
  public List<String> alerts() {
    return Stream.concat(unfinishedWhy().stream(), errors.stream()).toList();
  }

  /** The same as paragraphs of Markdown. */
  public String alertsInMarkdown() {
    return alerts().stream().map(it -> inline(it) + "\n\n").collect(Collectors.joining());
  }

  /** Why the night has no verdict; empty when it is over. */
  public Optional<String> unfinishedWhy() {
    return Optional.ofNullable(running)
        .map(
            group ->
                "Error: the night has no verdict. It is still running the group "
                    + group
                    + ", or was interrupted there.");
  }

  /**
   * One run.
   *
   * @param record null if the run ended without one
   * @param file its report, or without a record its log, relative to the summary
   * @param reason why it is not valid
   * @param command repeats it
   */
  public record Attempt(
      String group,
      int round,
      long millis,
      @Nullable RunRecord record,
      String file,
      String reason,
      String command) {
    /** A run with a verdict. */
    public static Attempt of(
        String group, int round, long millis, RunRecord record, String report) {
      return new Attempt(
          group, round, millis, record, report, Captions.firstReason(record), record.command());
    }

    /** A run without one. */
    public static Attempt of(int round, long millis, FailedRun run) {
      return new Attempt(run.group(), round, millis, null, run.log(), run.cause(), run.command());
    }

    /** Whether the run's only flaw is that none of its faults applied. */
    boolean isSkipped() {
      return record != null
          && record.appliesNoFault()
          && record.verdict() == Conclusion.UNKNOWN
          && RunFact.STOPPED.in(record).isEmpty()
          && record.reasons().size() == 1;
    }

    String conclusion() {
      return record == null ? "unknown" : isSkipped() ? "skipped" : record.conclusion();
    }

    String label() {
      return record == null ? "no verdict" : RunStatus.of(record).label();
    }

    String details() {
      List<String> lines = new ArrayList<>(List.of(label()));
      if (record == null) {
        lines.addAll(List.of(reason, "Log: " + file));
      } else {
        lines.addAll(record.reasons());
        Captions.lineNumbers(record, Path.of(file).resolveSibling("")).ifPresent(lines::add);
        lines.add("Report: " + file);
      }
      lines.add("Repeat: " + command);
      return String.join("\n", lines);
    }
  }

  /** A night without these; it adds the faults and workloads that counted in none of its runs. */
  public static Night of(
      String system, List<Attempt> attempts, List<Fact> notRun, @Nullable String running) {
    Map<String, String> untested = new TreeMap<>();
    Set<String> tested = new HashSet<>();
    for (RunRecord record : records(attempts)) {
      Set<String> own = new HashSet<>();
      record.settings().faults().forEach(name -> own.add(Untested.FAULT.key(name)));
      record.settings().workloads().forEach(name -> own.add(Untested.WORKLOAD.key(name)));
      for (Fact fact : record.notTested()) {
        if (!isScene(fact)
            || records(attempts).stream().noneMatch(it -> playsScene(it, fact, record))) {
          untested.put(fact.name(), fact.value());
        }
        own.remove(fact.name());
      }
      tested.addAll(own);
    }
    untested.keySet().removeAll(tested);
    notRun.forEach(it -> untested.remove(it.name()));
    attempts.stream()
        .filter(Attempt::isSkipped)
        .forEach(it -> untested.put("group " + it.group(), it.reason()));
    List<Fact> skipped = new ArrayList<>(notRun);
    // The user's options for every run may have added what the groups leave out.
    skipped.removeIf(it -> tested.contains(it.name()));
    untested.forEach((name, why) -> skipped.add(new Fact(name, why)));
    return new Night(system, List.copyOf(attempts), skipped, running);
  }

  private static boolean isScene(Fact untested) {
    return Untested.SCENE.includes(untested);
  }

  /** Whether a run had the scene that the other could not play, and played it. */
  private static boolean playsScene(RunRecord run, Fact scene, RunRecord other) {
    if (RunFact.STOPPED.in(run).isPresent()) {
      return false;
    }
    if (scene.name().equals(Untested.SCENE.key(UnplayedScene.RESUMED_LEADER))) {
      return run.settings().faults().containsAll(other.settings().faults())
          && run.notTested().stream().noneMatch(it -> it.name().equals(scene.name()));
    }
    boolean hasWorkloads = run.settings().workloads().containsAll(other.settings().workloads());
    Optional<CallKind> kind = callKindOf(scene);
    if (kind.isPresent()) {
      return hasWorkloads
          && (CallKind.OF_DRIVER.contains(kind.get())
              || run.settings().faults().contains(kind.get().enabledBy()))
          && run.notTested().stream().noneMatch(it -> it.name().equals(scene.name()));
    }
    return hasWorkloads
        && run.notTested().stream().noneMatch(it -> isScene(it) && callKindOf(it).isEmpty());
  }

  private static Optional<CallKind> callKindOf(Fact scene) {
    return Arrays.stream(CallKind.values())
        .filter(it -> scene.name().equals(Untested.SCENE.key(it.scene())))
        .findFirst();
  }

  private static List<RunRecord> records(List<Attempt> attempts) {
    return attempts.stream().map(Attempt::record).filter(Objects::nonNull).toList();
  }

  long count(String conclusion) {
    return attempts.stream().filter(it -> it.conclusion().equals(conclusion)).count();
  }

  /** The worst conclusion of its runs; unknown if there was none, or if it has alerts. */
  public String conclusion() {
    if (count("invalid") > 0) {
      return "invalid";
    }
    return count("unknown") > 0 || attempts.isEmpty() || !alerts().isEmpty() ? "unknown" : "valid";
  }

  /** One test case for each run. The names contain no seeds, so that CI can track them. */
  public String junitXml() {
    JunitXml xml = new JunitXml("holdfast.chaos" + (system.equals(HOLDFAST) ? "" : "." + system));
    for (Attempt run : attempts) {
      String name = run.group() + ", round " + run.round();
      if (!run.isSkipped()) {
        xml.add(name, run.millis(), run.conclusion(), run.reason(), run.details());
      }
    }
    if (!alerts().isEmpty()) {
      xml.add("night", 0, "unknown", alerts().get(0), String.join("\n", alerts()));
    }
    skipped.forEach(it -> xml.skip(it.name(), it.value()));
    return xml.toString();
  }

  /** A summary with one row for each group, then the failures. */
  public String markdown() {
    List<RunRecord> records = records(attempts);
    boolean isIdle = errors.isEmpty() && attempts.stream().allMatch(Attempt::isSkipped);
    String result = isIdle ? "nothing tested" : conclusion();
    String state = running == null ? result : "unfinished, at the group " + running;
    StringBuilder text = new StringBuilder("# Nightly chaos: " + state + "\n\n");
    text.append(alertsInMarkdown());
    text.append(
        "%s: %s valid, %s invalid, %s unknown. Tested: %s, %s.\n\n"
            .formatted(
                Captions.count(attempts.size(), "run"),
                count("valid"),
                count("invalid"),
                count("unknown"),
                system,
                records.isEmpty() ? "version unknown" : Captions.revision(records.get(0))));
    text.append(seed == null ? "" : "Seed of the night: " + seed + ".\n\n");
    text.append(securedGroups());
    FailoverTable.enforcement(records).ifPresent(it -> text.append(it).append("\n\n"));
    text.append("| Group | Valid runs | Faults | Operations | Longest without a grant |\n");
    text.append("|---|---:|---:|---:|---:|\n");
    attempts.stream().map(Attempt::group).distinct().forEach(group -> text.append(row(group)));
    List<Attempt> failed =
        new ArrayList<>(attempts.stream().filter(it -> it.conclusion().equals("invalid")).toList());
    attempts.stream().filter(it -> it.conclusion().equals("unknown")).forEach(failed::add);
    text.append(failed.isEmpty() ? "" : "\n## Failures\n\n");
    failed.stream().limit(FAILURES_LISTED_MAX).forEach(it -> text.append(failure(it)));
    if (failed.size() > FAILURES_LISTED_MAX) {
      text.append("- ").append(failed.size() - FAILURES_LISTED_MAX).append(" more in junit.xml\n");
    }
    text.append(skipped.isEmpty() ? "" : "\n## Not tested\n\n");
    skipped.forEach(it -> text.append("- " + it.name() + ": " + inline(it.value()) + "\n"));
    return text.toString();
  }

  private String securedGroups() {
    List<String> groups =
        attempts.stream()
            .filter(it -> it.record() != null && Captions.isSecured(it.record()))
            .map(Attempt::group)
            .distinct()
            .toList();
    return groups.isEmpty()
        ? ""
        : "Secured, with TLS on both ports and principals: " + String.join(", ", groups) + ".\n\n";
  }

  private String row(String group) {
    List<Attempt> runs = attempts.stream().filter(it -> it.group().equals(group)).toList();
    List<RunRecord> records = records(runs);
    return String.format(
        Locale.ROOT,
        "| %s | %d of %d | %d | %,d | %s |\n",
        group,
        runs.stream().filter(it -> it.conclusion().equals("valid")).count(),
        runs.size(),
        records.stream().mapToInt(it -> it.faults().size()).sum(),
        records.stream().mapToLong(it -> it.outcome().operations()).sum(),
        Html.seconds(
            records.stream().mapToLong(it -> it.outcome().longestGapMillis()).max().orElse(-1)));
  }

  private static String failure(Attempt attempt) {
    return "- **%s**, %s ([%s](%s)): %s\n  `%s`\n"
        .formatted(
            attempt.group(),
            attempt.label(),
            attempt.record() == null ? "log" : "report",
            attempt.file(),
            inline(attempt.reason()),
            attempt.command());
  }

  private static String inline(String text) {
    return text.replaceAll("\\s+", " ").replaceAll("[<\\[`*\\\\]", "\\\\$0");
  }
}
