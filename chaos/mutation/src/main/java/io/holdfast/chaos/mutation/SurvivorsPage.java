package io.holdfast.chaos.mutation;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Writes the page of the mutants that the simulator did not kill. */
final class SurvivorsPage {
  static final String PATH = "docs/generated/mutants.md";

  private static final String PAGE =
      """
      # Surviving mutants

      This command generated the page at commit `%s`, to which the line numbers refer:

      ```
      ./holdfast mutate %s
      ```

      Mutants: %s. Killed by the [simulator](../internals/simulator.md#mutation-testing): %s. Each of the others then ran
      against the quick tests of its module. Slow tests and those of other modules took no part.

      ## Survived both

      ```
      %s```

      ## Killed only by the module's tests

      ```
      %s```
      """;

  private SurvivorsPage() {}

  /** Runs the module's tests for each survivor first, which takes up to minutes for each. */
  static void write(Path checkout, List<String> arguments, List<Trial> trials, ModuleTests tests)
      throws IOException, InterruptedException {
    String commit =
        Changes.git(checkout, "describe --always --abbrev=8 --dirty --exclude=*").get(0);
    Files.writeString(checkout.resolve(PATH), text(checkout, commit, arguments, trials, tests));
  }

  static String text(
      Path checkout, String commit, List<String> arguments, List<Trial> trials, ModuleTests tests)
      throws IOException, InterruptedException {
    List<Trial> survivors =
        trials.stream().filter(it -> !(it.verdict() instanceof Verdict.Killed)).toList();
    StringWriter alive = new StringWriter();
    StringWriter killed = new StringWriter();
    for (Trial trial : survivors) {
      ModuleTests.Result result = tests.against(trial.mutant());
      PrintWriter section = new PrintWriter(result.killed() ? killed : alive);
      new Report(checkout, section).print(trial);
      section.println("    tests: " + result.description());
    }
    return PAGE.formatted(
        commit,
        String.join(" ", arguments),
        trials.size(),
        trials.size() - survivors.size(),
        alive,
        killed);
  }
}
