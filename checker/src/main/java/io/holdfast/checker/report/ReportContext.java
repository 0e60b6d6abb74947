package io.holdfast.checker.report;

import java.util.List;

/**
 * Facts about the origin of a report.
 *
 * @param title names the history, usually its file
 * @param command the exact command that checks the history again
 * @param facts further facts in the order of their display, for example seed and versions
 * @param notes what was ignored or assumed in reading the history, each a sentence
 * @param conclusion the word that heads the report, such as {@code ambiguous}; empty for that of
 *     the verdict
 */
public record ReportContext(
    String title, String command, List<Fact> facts, List<String> notes, String conclusion) {
  /** Keeps its own copies of the lists. */
  public ReportContext {
    facts = List.copyOf(facts);
    notes = List.copyOf(notes);
  }

  /** A context without notes. */
  public ReportContext(String title, String command, List<Fact> facts) {
    this(title, command, facts, List.of(), "");
  }

  /** One line of the report's head. */
  public record Fact(String name, String value) {}

  /** The version of Holdfast that makes the report. */
  public static Fact version() {
    String version = ReportContext.class.getPackage().getImplementationVersion();
    return new Fact("Holdfast", version == null ? "built from source" : version);
  }

  /** The machine on which the report is made. */
  public static Fact machine() {
    return new Fact(
        "Machine",
        "%s processors, %s %s, Java %s"
            .formatted(
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("os.name"),
                System.getProperty("os.version"),
                System.getProperty("java.version")));
  }
}
