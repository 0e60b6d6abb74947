package io.holdfast.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One Markdown page of the repository. */
record Page(Path file, String text) {
  static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  private static final Pattern CODE = Pattern.compile("(?ms)^ *```.*?^ *```$");
  private static final Pattern LINK = Pattern.compile("(?:\\]\\(|<img src=\")([^)\\s\"]+)[)\"]");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");

  /** Every page that people read, in the order of their names. */
  static List<Page> all() {
    List<Page> pages = new ArrayList<>();
    for (String folder :
        List.of(
            "",
            "checker/proofs",
            "docs",
            "docs/examples",
            "docs/generated",
            "docs/integrations",
            "docs/internals",
            "docs/spec",
            "docs/tutorials",
            "lock-service/bench")) {
      try (Stream<Path> files = Files.list(ROOT.resolve(folder))) {
        files
            .filter(file -> file.toString().endsWith(".md"))
            .sorted()
            .map(Page::read)
            .forEach(pages::add);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return pages;
  }

  static Page named(String name) {
    return read(ROOT.resolve(name));
  }

  static Page read(Path file) {
    try {
      return new Page(file, Files.readString(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The path from the root of the repository. */
  String name() {
    return ROOT.relativize(file).toString();
  }

  /** What stands outside of code blocks. */
  String prose() {
    return CODE.matcher(text).replaceAll("");
  }

  /** Code blocks, without their fences. */
  List<String> codeBlocks() {
    return CODE.matcher(text).results().map(MatchResult::group).toList();
  }

  /** Targets of links and pictures that stay in the repository. */
  List<String> localLinks() {
    return LINK.matcher(prose())
        .results()
        .map(link -> link.group(1))
        .filter(target -> !target.startsWith("http"))
        .toList();
  }

  /** The names by which a link reaches the headings. */
  Set<String> anchors() {
    return HEADING
        .matcher(prose())
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT).strip())
        .map(heading -> heading.replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-'))
        .collect(Collectors.toSet());
  }

  @Override
  public String toString() {
    return name();
  }
}
