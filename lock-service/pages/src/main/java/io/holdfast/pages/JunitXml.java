package io.holdfast.pages;

/**
 * Verdicts as a JUnit test suite. Invalid is a failure; anything else but valid is an error, since
 * it shows nothing. Not thread-safe.
 */
public final class JunitXml {
  private final String suite;
  private final StringBuilder cases = new StringBuilder();
  private int tests;
  private int failures;
  private int errors;
  private int skipped;
  private long totalMillis;

  /** An empty suite of this name. */
  public JunitXml(String suite) {
    this.suite = suite;
  }

  /** Adds a test case; the reason is shown unless the verdict is {@code valid}. */
  public void add(String name, long millis, String verdict, String reason, String details) {
    if (verdict.equals("valid")) {
      add(name, millis, Html.format("<system-out>%s</system-out>", details));
      return;
    }
    boolean invalid = verdict.equals("invalid");
    failures += invalid ? 1 : 0;
    errors += invalid ? 0 : 1;
    String problem = "<%1$s type=\"%2$s\" message=\"%3$s\">%4$s</%1$s>";
    String element = invalid ? "failure" : "error";
    add(name, millis, Html.format(problem, element, verdict, reason, details));
  }

  private void add(String name, long millis, String content) {
    tests++;
    totalMillis += millis;
    String start = "  <testcase classname=\"%s\" name=\"%s\" time=\"%.3f\">";
    cases.append(Html.format(start, suite, name, millis / 1e3) + content + "</testcase>\n");
  }

  /** Adds a test case that did not run. */
  public void skip(String name, String reason) {
    skipped++;
    add(name, 0, Html.format("<skipped message=\"%s\"/>", reason));
  }

  /** The document. */
  @Override
  public String toString() {
    String start =
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuite name=\"%s\" tests=\"%d\""
            + " failures=\"%d\" errors=\"%d\" skipped=\"%d\" time=\"%.3f\">\n";
    String xml = Html.format(start, suite, tests, failures, errors, skipped, totalMillis / 1e3);
    // XML cannot represent most control characters or half a surrogate pair, even escaped.
    return (xml + cases + "</testsuite>\n")
        .replaceAll("[^\\t\\n\\r\\x20-\\x{D7FF}\\x{E000}-\\x{FFFD}\\x{10000}-\\x{10FFFF}]", "?");
  }
}
