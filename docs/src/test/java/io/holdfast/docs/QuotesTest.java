package io.holdfast.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What pages mark as a quote is code that runs elsewhere, and dependencies name our version. */
class QuotesTest {
  private static final Pattern QUOTE = Pattern.compile("(?ms)^```(?:java quote|sql)\n(.*?)^```$");
  private static final Pattern OWN_VERSION =
      Pattern.compile(
          "(?:<artifactId>holdfast[a-z-]*</artifactId>\\s*<version>|:holdfast-[a-z-]+:)([^<\"]+)");

  /** Where the quoted code lives: projects that the integration server runs, tests and scripts. */
  private static final List<String> SOURCES = List.of("docs/examples", "lock-service/integrations");

  private static Stream<Path> files(String folder, Pattern name) throws IOException {
    return Files.walk(Page.ROOT.resolve(folder))
        .filter(file -> !file.toString().contains("/target/"))
        .filter(file -> name.matcher(file.getFileName().toString()).matches());
  }

  /** The words of a text, whatever its lines and indentation. */
  private static String words(String text) {
    return " " + text.strip().replaceAll("\\s+", " ") + " ";
  }

  @Test
  void codeOnPagesAboutIntegrationsIsQuotedFromCodeThatRuns() throws IOException {
    List<String> sources = new ArrayList<>();
    for (String folder : SOURCES) {
      try (Stream<Path> files = files(folder, Pattern.compile(".*\\.(java|sql)"))) {
        for (Path file : files.toList()) {
          sources.add(words(Files.readString(file)));
        }
      }
    }
    List<String> unknown = new ArrayList<>();
    int quotes = 0;
    for (Page page : Page.all()) {
      if (!page.name().matches("docs/(integrations|tutorials)/.*")) {
        continue;
      }
      for (String quote : QUOTE.matcher(page.text()).results().map(it -> it.group(1)).toList()) {
        quotes++;
        if (sources.stream().noneMatch(source -> source.contains(words(quote)))) {
          unknown.add(page + " has code that no file in " + SOURCES + " has:\n" + quote);
        }
      }
    }
    assertThat(unknown).isEmpty();
    assertThat(quotes).isPositive();
  }

  @Test
  void everyDependencyNamesTheVersionOfThisCode() throws IOException {
    String version = ownVersions(Files.readString(Page.ROOT.resolve("pom.xml"))).get(0);
    List<Path> files = new ArrayList<>(Page.all().stream().map(Page::file).toList());
    for (String folder : List.of("lock-service/bom", "checker/example", "docs/examples")) {
      try (Stream<Path> poms = files(folder, Pattern.compile("pom\\.xml"))) {
        poms.forEach(files::add);
      }
    }
    int named = 0;
    for (Path file : files) {
      List<String> versions =
          ownVersions(Files.readString(file)).stream()
              .filter(it -> !it.equals("${project.version}"))
              .toList();
      assertThat(versions).as(file.toString()).allMatch(version::equals);
      named += versions.size();
    }
    assertThat(named).isGreaterThan(5);
  }

  private static List<String> ownVersions(String text) {
    return OWN_VERSION.matcher(text).results().map(it -> it.group(1)).toList();
  }
}
