package io.holdfast.ci;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The table {@code .ci/parts} runs every test of the checkout, and the workflows run the table. */
class PartsTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final String TEST_SOURCES = "/src/test/java/";
  private static final String FULL_SWEEPS = "full_sweeps";
  private static final String EXAMPLES = "docs/examples/";
  private static final String WORKFLOWS = ".github/workflows/";
  private static final Pattern OPTION = Pattern.compile(" -D([\\w.]+)=");

  private static List<Part> parts;
  private static List<String> files;
  private static List<Declared> tests;
  private static List<String> examples;

  private record Part(
      String name, String needs, int seconds, List<String> modules, String command) {
    static Part parse(String line) {
      String[] row = line.split(" *\\| *", -1);
      assertThat(row).as(line).hasSize(7);
      assertThat(row[1]).as("the lane of %s", row[0]).isIn("first", "1", "2", "lint", "last");
      assertThat(row[2])
          .as("the needs of %s", row[0])
          .isIn("jdk", "all", "uml", "proxies", "links", "record");
      return new Part(
          row[0], row[2], Integer.parseInt(row[3]), List.of(row[5].split(" ", -1)), row[6]);
    }

    boolean isNightly() {
      return name.startsWith("nightly-");
    }

    boolean isOrdinary() {
      return !isNightly() && !name.startsWith("long-");
    }

    List<String> selectors() {
      List<String> words = List.of(command.split(" && ", -1)[0].split(" ", -1));
      return command.startsWith("nightly_tests") ? words.subList(1, words.size()) : List.of();
    }

    /** A module's quick tests count for the part that has its slow ones: both need the same POM. */
    boolean runs(Declared test) {
      if (examples.contains(test.project())) {
        return command.equals(EXAMPLES + "check");
      }
      boolean isInModules = modules.contains(test.project());
      if (test.isNightly()) {
        return command.startsWith("nightly_tests")
            && isInModules
            && (selectors().isEmpty() || selectors().stream().anyMatch(test::isNamedBy));
      }
      return (isInModules && command.startsWith("slow_tests"))
          || command.endsWith("rival_test " + test.project() + " " + test.type())
          || command.contains("-f " + test.project() + " test");
    }
  }

  @BeforeAll
  static void readTheCheckout() throws IOException {
    parts =
        Files.readAllLines(ROOT.resolve(".ci/parts")).stream()
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .map(Part::parse)
            .toList();
    examples =
        found("<module>(.*)</module>", EXAMPLES + "pom.xml").stream()
            .map(module -> EXAMPLES + module)
            .toList();
    files = sourceFiles();
    Map<String, List<Path>> byProject = new TreeMap<>();
    for (String file : files) {
      if (file.contains(TEST_SOURCES) && file.endsWith(".java")) {
        String project = file.substring(0, file.indexOf(TEST_SOURCES));
        byProject.computeIfAbsent(project, unused -> new ArrayList<>()).add(ROOT.resolve(file));
      }
    }
    tests = new ArrayList<>();
    for (Map.Entry<String, List<Path>> project : byProject.entrySet()) {
      tests.addAll(Declared.in(project.getKey(), project.getValue()));
    }
    assertThat(tests).anyMatch(it -> it.isNamedBy("PartsTest#everyTestBelongsToExactlyOnePart"));
  }

  @Test
  void everyTestBelongsToExactlyOnePart() {
    assertThat(tests)
        .filteredOn(test -> parts.stream().filter(part -> part.runs(test)).count() != 1)
        .as("tests that no part of .ci/parts runs, or more than one")
        .isEmpty();
  }

  @Test
  void everyTestIsInAClassThatMavenScans() throws IOException {
    String patterns = found("<test.classes>(.*)</test.classes>", "pom.xml").get(0);
    PathMatcher scanned = FileSystems.getDefault().getPathMatcher("glob:{" + patterns + "}");

    assertThat(tests)
        .filteredOn(test -> !scanned.matches(Path.of("package", test.type() + ".java")))
        .as("tests in a class whose name matches none of %s", patterns)
        .isEmpty();
  }

  @Test
  void everyTestOfAnotherLanguageIsWhereTheClientsPartLooks() {
    assertThat(files)
        .filteredOn(file -> file.matches(".*(_test\\.go|_test\\.py|/test_[^/]*\\.py)"))
        .isNotEmpty()
        .allMatch(
            file ->
                file.matches(
                    "lock-service/clients/(go/|python/tests/(frameworks/|limits/)?test_)[^/]*\\.(go|py)"),
            "run by .ci/clients");
  }

  @Test
  void everyNightlyPartNamesTestsThatExistAndUsuallyEndsWithinTwentyMinutes() {
    for (Part part : parts.stream().filter(Part::isNightly).toList()) {
      List<Declared> own = tests.stream().filter(part::runs).toList();
      if (part.command().matches("(nightly|slow)_tests.*")) {
        assertThat(own).as("the tests of %s", part.name()).isNotEmpty();
      } else if (!part.command().equals(FULL_SWEEPS)) {
        assertThat(ROOT.resolve(part.command().split(" ", -1)[0])).isExecutable();
      }
      assertThat(part.selectors())
          .allMatch(
              name -> own.stream().anyMatch(it -> it.isNamedBy(name)), "names a nightly test");
      assertThat(part.seconds()).as(part.name()).isLessThanOrEqualTo(20 * 60);
    }
  }

  @Test
  void aTestReadsEachOptionThatShortensASweepAndANightlyPartRunsItInFull() throws IOException {
    List<String> inFull =
        parts.stream()
            .filter(part -> part.isNightly() && part.command().equals(FULL_SWEEPS))
            .flatMap(part -> part.modules().stream())
            .toList();
    for (Part part : parts) {
      for (MatchResult option : OPTION.matcher(part.command()).results().toList()) {
        assertThat(modulesThatRead(option.group(1), part.modules()))
            .as("the modules of %s whose tests read %s", part.name(), option.group(1))
            .isNotEmpty()
            .isSubsetOf(inFull);
      }
    }
  }

  private static List<String> modulesThatRead(String property, List<String> modules)
      throws IOException {
    List<String> readers = new ArrayList<>();
    for (String module : modules) {
      for (String file : files) {
        if (file.startsWith(module + TEST_SOURCES)
            && Files.readString(ROOT.resolve(file)).contains('"' + property + '"')) {
          readers.add(module);
        }
      }
    }
    return readers;
  }

  @Test
  void theManualHasAResultForEachPartThatRunsOnlyOnRequest() throws IOException {
    assertThat(found("(?m)^\\| `([\\w-]+)` ", "docs/generated/nightly.md"))
        .as("the rows of the page; '.ci/record' updates them")
        .isEqualTo(parts.stream().filter(it -> !it.isOrdinary()).map(Part::name).toList());
  }

  /** The runners have Ubuntu, which has no package of User-mode Linux. */
  @Test
  void theWorkflowsCallEveryPartByName() throws IOException {
    List<String> called = calledBy("ci.yml");
    assertThat(called)
        .containsAll(parts.stream().filter(Part::isOrdinary).map(Part::name).toList());
    called.addAll(calledBy("nightly.yml"));
    assertThat(called)
        .containsExactlyInAnyOrderElementsOf(
            parts.stream().filter(it -> !it.needs().equals("uml")).map(Part::name).toList());
  }

  /**
   * The index of all nights is no check, and reads the artifacts of earlier runs from GitHub. The
   * table needs Linux, so the job on macOS calls the script of {@code nightly-mac} itself.
   */
  @Test
  void noCheckExistsOnlyInAWorkflow() throws IOException {
    String program = "(\\./holdfast|\\bmvn -\\S+|\\.ci/\\S+|docker/\\S+|run: (?!\\|)\\S+)";
    for (String workflow : List.of("ci.yml", "nightly.yml")) {
      assertThat(found(program, WORKFLOWS + workflow))
          .map(it -> it.replace("run: ", ""))
          .as("what %s runs", workflow)
          .isSubsetOf(".ci/run", ".ci/readme", ".ci/nightly-index", "sudo", "cat", "find");
    }
  }

  private static List<String> calledBy(String workflow) throws IOException {
    List<String> called = new ArrayList<>(found("\\.ci/run ([\\w-]+)", WORKFLOWS + workflow));
    for (String matrix : found("part:\\n((?: +- \\S+\\n)+)", WORKFLOWS + workflow)) {
      matrix.lines().forEach(line -> called.add(line.strip().substring("- ".length())));
    }
    return called;
  }

  private static List<String> found(String pattern, String file) throws IOException {
    String text = Files.readString(ROOT.resolve(file));
    return Pattern.compile(pattern).matcher(text).results().map(it -> it.group(1)).toList();
  }

  /** Without hidden folders, and without target/, where other tests create and delete files. */
  private static List<String> sourceFiles() throws IOException {
    List<String> found = new ArrayList<>();
    Files.walkFileTree(
        ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes unused) {
            boolean isSource =
                folder.equals(ROOT) || !folder.getFileName().toString().matches("target|\\..*");
            return isSource ? FileVisitResult.CONTINUE : FileVisitResult.SKIP_SUBTREE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes unused) {
            found.add(ROOT.relativize(file).toString());
            return FileVisitResult.CONTINUE;
          }
        });
    return found;
  }
}
