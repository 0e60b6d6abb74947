package io.holdfast.chaos.report;

import io.holdfast.chaos.history.StoredNames;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Short descriptions of a run, shared by its page, the index and the nightly summary. */
public final class Captions {
  private static final int NAMED_MAX = 4;
  private static final int COMMIT_CHARACTERS = 8;
  private static final int REASON_CHARACTERS_MAX = 200;

  private Captions() {}

  /** For example "Holdfast, 3 peers in containers". */
  static String cluster(RunRecord record) {
    RunRecord.Settings settings = record.settings();
    String where =
        switch (settings.on()) {
          case "processes" -> "as processes";
          case "containers", "simulation" -> "in " + settings.on();
          default -> "on " + settings.on();
        };
    return system(record)
        + ", "
        + count(settings.peers(), "peer")
        + " "
        + where
        + (isSecured(record) ? ", secured" : "");
  }

  /** Whether the peers had TLS on both ports and principals. */
  static boolean isSecured(RunRecord record) {
    return record.setup().options().containsKey("--secured");
  }

  /** The label of the run, if it has one, with its cluster, workloads and faults. */
  static String configuration(RunRecord record) {
    String label = record.setup().options().get("--label");
    return (label == null ? "" : label + ": ")
        + String.join("; ", cluster(record), workloads(record), faults(record));
  }

  static String system(RunRecord record) {
    return record.fact(RunRecord.SYSTEM).filter(it -> !it.equals("holdfast")).orElse("Holdfast");
  }

  static String faults(RunRecord record) {
    List<String> faults = record.settings().faults();
    return faults.isEmpty() ? "no faults" : few(faults, "fault type");
  }

  static String workloads(RunRecord record) {
    return few(record.settings().workloads(), "workload");
  }

  private static String few(List<String> names, String noun) {
    return names.size() <= NAMED_MAX ? String.join(", ", names) : count(names.size(), noun);
  }

  /** For example "1 peer" or "3 peers". */
  public static String count(long number, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
  }

  /** The number of faults that count, and are of no kind that the run lists as not tested. */
  public static long counted(RunRecord record) {
    return record.faults().stream()
        .filter(it -> it.error() == null && it.counts() && untestedWhy(record, it).isEmpty())
        .count();
  }

  /**
   * A fault may meet its hold, and yet be too short for the service to notice. Scenes stand alone.
   */
  static Optional<String> untestedWhy(RunRecord record, RunRecord.Fault fault) {
    return Untested.FAULT
        .why(fault.nemesis(), record.notTested())
        .filter(why -> !StoredNames.SCENES.equals(fault.shape()));
  }

  static String started(RunRecord record) {
    return record.startedAt().replace("T", " ").replace("Z", " UTC");
  }

  /** What was tested, such as "commit 598a121d" or "version 15.3". */
  static String revision(RunRecord record) {
    return (hasVersion(record) ? "version " : "commit ") + version(record);
  }

  /** The heading of {@link #version} for these runs. */
  static String versionHeading(List<RunRecord> records) {
    return records.stream().anyMatch(Captions::hasVersion) ? "Version" : "Commit";
  }

  private static boolean hasVersion(RunRecord record) {
    return record.fact(RunRecord.SERVICE_VERSION).isPresent();
  }

  /** The service's own version, or else the commit. */
  static String version(RunRecord record) {
    return record.fact(RunRecord.SERVICE_VERSION).orElseGet(() -> commit(record));
  }

  /** The abbreviated commit, with a plus sign if the checkout had changes; or "unknown". */
  private static String commit(RunRecord record) {
    return record
        .fact(RunRecord.COMMIT)
        .filter(commit -> commit.matches("[0-9a-f]{40}.*"))
        .map(it -> it.substring(0, COMMIT_CHARACTERS) + (it.contains(" ") ? "+" : ""))
        .orElse("unknown");
  }

  /** Names the files that the line numbers in a run's reasons refer to, if there are any. */
  public static Optional<String> lineNumbers(RunRecord record, Path folder) {
    List<String> files =
        record.judged().stream()
            .filter(it -> !it.violations().isEmpty())
            .map(it -> folder.resolve(it.history()).toString())
            .toList();
    return files.isEmpty()
        ? Optional.empty()
        : Optional.of("Line numbers refer to " + String.join(", ", files));
  }

  /** The beginning of the first reason; empty for a valid run. */
  static String firstReason(RunRecord record) {
    return shortened(record.reasons().isEmpty() ? "" : record.reasons().get(0));
  }

  /** The beginning of a long text. */
  static String shortened(String text) {
    int end = text.lastIndexOf(' ', REASON_CHARACTERS_MAX);
    boolean isLong = text.length() > REASON_CHARACTERS_MAX && end > 0;
    return isLong ? text.substring(0, end) + " ..." : text;
  }
}
