package io.holdfast.docs;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * Prints the closing line of {@code mvn verify}: how many tests were skipped, and for what. The
 * message of an assumption names what is missing and how to get it, as in {@code "curl (apt install
 * curl)"}.
 */
public final class SkippedTests {
  private static final Pattern REPORT =
      Pattern.compile(".*/target/(surefire|failsafe)-reports/TEST-[^/]*\\.xml");
  private static final Pattern PREAMBLE =
      Pattern.compile("^([\\w.]+Exception: )?(Assumption failed: )?");

  private final SortedMap<String, Integer> byReason = new TreeMap<>();
  private int tests;

  private SkippedTests() {}

  /** Takes the checkout and the start of the build; older reports are from other builds. */
  public static void main(String[] arguments) throws IOException, XMLStreamException {
    System.out.println(summary(Path.of(arguments[0]), Instant.parse(arguments[1])));
  }

  static String summary(Path checkout, Instant start) throws IOException, XMLStreamException {
    List<Path> reports;
    try (Stream<Path> files = Files.walk(checkout)) {
      reports = files.filter(it -> REPORT.matcher(it.toUri().getPath()).matches()).toList();
    }
    SkippedTests skipped = new SkippedTests();
    for (Path report : reports) {
      if (!Files.getLastModifiedTime(report).toInstant().isBefore(start)) {
        skipped.read(report);
      }
    }
    return skipped.line();
  }

  private void read(Path report) throws IOException, XMLStreamException {
    try (InputStream in = Files.newInputStream(report)) {
      XMLStreamReader xml = XMLInputFactory.newDefaultFactory().createXMLStreamReader(in);
      String testClass = "";
      while (xml.hasNext()) {
        if (xml.next() != XMLStreamReader.START_ELEMENT) {
          continue;
        }
        if (xml.getLocalName().equals("testsuite")
            && "0".equals(xml.getAttributeValue(null, "tests"))) {
          // All that Surefire leaves of a class whose constructor, BeforeAll or factory was
          // aborted.
          tests++;
          byReason.merge("no reason in " + xml.getAttributeValue(null, "name"), 1, Integer::sum);
        } else if (xml.getLocalName().equals("testcase")) {
          tests++;
          testClass = xml.getAttributeValue(null, "classname");
        } else if (xml.getLocalName().equals("skipped")) {
          String message = xml.getAttributeValue(null, "message");
          String text = message != null ? message : xml.getElementText();
          String first = text.strip().lines().findFirst().orElse("no reason in " + testClass);
          byReason.merge(PREAMBLE.matcher(first).replaceFirst(""), 1, Integer::sum);
        }
      }
    }
  }

  private String line() {
    int skipped = byReason.values().stream().mapToInt(Integer::intValue).sum();
    String reasons =
        byReason.entrySet().stream()
            .map(it -> it.getKey() + ": " + it.getValue())
            .collect(Collectors.joining("; "));
    return "Skipped "
        + skipped
        + " of "
        + tests
        + " tests."
        + (skipped == 0 ? "" : " Missing: " + reasons + ".");
  }
}
