package io.holdfast.docs;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The steps of a tutorial. Each code block marked {@code sh} is a step, and a block marked {@code
 * text} quotes the output of the step before it. Other blocks are illustrations.
 */
record Tutorial(List<Step> steps) {
  private static final String ELLIPSIS = "...";
  private static final Pattern NUMBER = Pattern.compile("\\d+(?:[.,]\\d+)*");

  /** Whether the numbers that a tutorial's commands print are the same in every run. */
  enum Numbers {
    EXACT,
    VARY
  }

  /**
   * @param quoted lines of the output in any order. An ellipsis stands for any text within a line,
   *     or on a line of its own for any other lines
   */
  record Step(String commands, List<String> quoted) {
    /** How the output differs from the quote; empty if it does not, or if nothing is quoted. */
    List<String> differences(String output, Numbers numbers) {
      List<String> printed = new ArrayList<>(output.lines().filter(it -> !it.isBlank()).toList());
      List<String> differences = new ArrayList<>();
      for (String quote : quoted.stream().filter(it -> !it.equals(ELLIPSIS)).toList()) {
        Optional<String> found =
            printed.stream().filter(line -> matches(quote, line, numbers)).findFirst();
        found.ifPresentOrElse(printed::remove, () -> differences.add("not printed: " + quote));
      }
      if (!quoted.isEmpty() && !quoted.contains(ELLIPSIS)) {
        printed.forEach(line -> differences.add("not quoted: " + line));
      }
      return differences;
    }

    private static boolean matches(String quote, String line, Numbers numbers) {
      Numbers compared = quote.startsWith("exit code") ? Numbers.EXACT : numbers;
      String pattern =
          Arrays.stream(normal(quote, compared).split(Pattern.quote(ELLIPSIS), -1))
              .map(Pattern::quote)
              .collect(Collectors.joining(".*"));
      return normal(line, compared).matches(pattern);
    }

    private static String normal(String line, Numbers numbers) {
      String words = line.strip().replaceAll("\\s+", " ");
      return numbers == Numbers.EXACT ? words : NUMBER.matcher(words).replaceAll("0");
    }
  }

  static Tutorial of(Page page) {
    List<Step> steps = new ArrayList<>();
    for (String block : page.codeBlocks()) {
      String content = block.substring(block.indexOf('\n') + 1, block.lastIndexOf('\n'));
      if (block.startsWith("```sh\n")) {
        steps.add(new Step(content, List.of()));
      } else if (block.startsWith("```text\n")) {
        List<String> quoted =
            content.lines().map(String::strip).filter(it -> !it.isEmpty()).toList();
        steps.add(new Step(steps.remove(steps.size() - 1).commands(), quoted));
      }
    }
    return new Tutorial(steps);
  }

  /**
   * A bash script that runs the steps in one shell, and stops at the first that fails. The output
   * of step N goes to the file N in the directory that its argument names.
   */
  String script() {
    StringBuilder script = new StringBuilder("trap 'kill $(jobs -p) 2>/dev/null; wait' EXIT\n");
    for (int step = 0; step < steps.size(); step++) {
      script.append(
          "{\n%s\n} >\"$1/%d\" 2>&1 || exit\n".formatted(steps.get(step).commands(), step));
    }
    return script.toString();
  }
}
