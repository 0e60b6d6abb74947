package io.holdfast.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The names that a release's manual shows. A name is shown if it is a word in the code of the
 * README, of a page under docs/, or of an example. A constructor is shown by {@code new} or {@code
 * extends}, and has the name {@code new Type}.
 */
record Manual(Set<String> names) {
  private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`]+`");
  private static final Pattern WORD = Pattern.compile("\\w+");
  private static final Pattern HYPHENATED = Pattern.compile("[\\w-]+");
  private static final Pattern CONSTRUCTED = Pattern.compile("(?:new|extends) (?:\\w+\\.)*(\\w+)");

  private static final Pattern PAGE = Pattern.compile("README\\.md|docs/(?!internals/).*\\.md");
  private static final Pattern EXAMPLE =
      Pattern.compile("(docs/examples|checker/example)/.*\\.(java|py|go|[cm]?[jt]s)");

  /**
   * Where a recorded fact has its name. The manual has complete references for the other kinds of
   * fact, such as routes, configuration keys and metrics.
   */
  private static final List<Pattern> NAME_IN_FACT =
      Stream.of(
              "flag of .*: (\\S+)",
              "cli .*/(\\w+)",
              "python: (?:\\w+\\.)?(?!__)(\\w+)",
              "go: \\w+ (?:\\*?\\w+\\.)?(\\w+)",
              "node: (?:class|interface) (\\w+)",
              "node: \\w+ has (?!constructor)(?:\\w+ )?\"?([\\w-]+)")
          .map(Pattern::compile)
          .toList();

  static Manual of(Path checkout) throws IOException {
    List<String> code = new ArrayList<>();
    try (Stream<Path> files = Files.walk(checkout)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String path = checkout.relativize(file).toString();
        if (PAGE.matcher(path).matches()) {
          CODE.matcher(Files.readString(file)).results().forEach(it -> code.add(it.group()));
        } else if (EXAMPLE.matcher(path).matches()) {
          code.add(Files.readString(file));
        }
      }
    }
    return showing(String.join("\n", code));
  }

  static Manual showing(String code) {
    Set<String> names = new TreeSet<>();
    WORD.matcher(code).results().forEach(it -> names.add(it.group()));
    HYPHENATED.matcher(code).results().forEach(it -> names.add(it.group()));
    CONSTRUCTED.matcher(code).results().forEach(it -> names.add("new " + it.group(1)));
    return new Manual(names);
  }

  /** Without the words that name nothing in these recordings. */
  Manual within(String recordings) {
    Set<String> recorded = showing(recordings).names;
    Set<String> kept = new TreeSet<>(names);
    kept.removeIf(name -> !recorded.contains(name.replace("new ", "")));
    return new Manual(kept);
  }

  /** The manual describes the asynchronous twins of methods only by their suffix. */
  boolean shows(String name) {
    return names.contains(name) || names.contains(name.replaceAll("(Async|_async)$", ""));
  }

  /** Whether later builds must keep a line of {@link Facts}. */
  boolean promises(String fact) {
    return NAME_IN_FACT.stream()
        .map(pattern -> pattern.matcher(fact))
        .filter(Matcher::lookingAt)
        .allMatch(name -> shows(name.group(1)));
  }
}
