package io.holdfast.chaos.mutation;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Prints mutants and their verdicts. */
final class Report {
  private static final int MESSAGE_CHARS_MAX = 160;

  private final Path checkout;
  private final PrintWriter out;

  Report(Path checkout, PrintWriter out) {
    this.checkout = checkout;
    this.out = out;
  }

  static String describe(Verdict verdict) {
    if (verdict instanceof Verdict.Killed killed) {
      String message = killed.message().lines().findFirst().orElse("");
      return "killed by %s in %s: %s"
          .formatted(
              killed.check(),
              killed.run(),
              message.substring(0, Math.min(MESSAGE_CHARS_MAX, message.length())));
    }
    if (verdict instanceof Verdict.Survived survived) {
      return "survived; runs: %s, with a different hash: %s"
          .formatted(survived.runs(), survived.changed());
    }
    if (verdict instanceof Verdict.Aborted aborted) {
      return aborted.reason() + " in " + aborted.run();
    }
    return "not reached";
  }

  void print(Mutant mutant) throws IOException {
    List<String> source = Files.readAllLines(checkout.resolve(mutant.file().path()));
    out.println(mutant.name() + "  " + mutant.details().getDescription());
    out.println("    " + mutant.file().path() + ":" + mutant.line());
    out.println("    " + source.get(mutant.line() - 1).strip());
  }

  void print(Trial trial) throws IOException {
    print(trial.mutant());
    out.println("    simulator: " + describe(trial.verdict()));
  }

  void print(Campaign.Outcome outcome) throws IOException {
    List<Trial> trials = outcome.trials();
    int survived = section("Survived", trials, Verdict.Survived.class);
    int unreached = section("Not reached by any seed", trials, Verdict.Unreached.class);
    int aborted = section("Aborted, not counted as killed", trials, Verdict.Aborted.class);
    int killed = section("Killed", trials, Verdict.Killed.class);
    trials.stream()
        .map(Trial::verdict)
        .filter(Verdict.Killed.class::isInstance)
        .collect(groupingBy(it -> ((Verdict.Killed) it).check(), TreeMap::new, counting()))
        .entrySet()
        .stream()
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .forEach(it -> out.printf(Locale.ROOT, "%5d killed by %s%n", it.getValue(), it.getKey()));
    if (!outcome.failing().isEmpty()) {
      out.println("Not used, because they fail without a mutant: " + outcome.failing());
    }
    out.printf(
        Locale.ROOT,
        "%d of %d mutants killed (%.1f%%), %d survived, %d not reached, %d aborted;"
            + " %d runs without a mutant%n",
        killed,
        trials.size(),
        100.0 * killed / trials.size(),
        survived,
        unreached,
        aborted,
        outcome.runs());
  }

  private int section(String title, List<Trial> all, Class<? extends Verdict> kind)
      throws IOException {
    List<Trial> trials = all.stream().filter(it -> kind.isInstance(it.verdict())).toList();
    if (!trials.isEmpty()) {
      out.println(title + ": " + trials.size());
      for (Trial trial : trials) {
        print(trial);
      }
      out.println();
    }
    return trials.size();
  }
}
