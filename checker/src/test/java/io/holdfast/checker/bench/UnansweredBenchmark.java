package io.holdfast.checker.bench;

import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.fuzz.LossyLock.Fault;
import io.holdfast.checker.fuzz.LossyLock.Setup;
import io.holdfast.checker.fuzz.LossyLock.Trait;
import io.holdfast.checker.history.History;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.verdict.Conclusion;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Prints the CPU time for the verdict on lock histories of 1,000 operations, about 200 of them
 * unanswered: the median and the maximum by verdict. Each round has one history for each fault.
 *
 * <p>Arguments: rounds (10), clients (8), time limit in seconds (5), and a regular expression that
 * selects rows.
 */
public final class UnansweredBenchmark {
  private static final List<String> MODELS =
      List.of("fenced-lock", "mutex", "owner-mutex", "reentrant-mutex", "semaphore", "rw-lock");

  private UnansweredBenchmark() {}

  /** Runs the selected rows. */
  public static void main(String[] arguments) {
    int rounds = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 10;
    int clients = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 8;
    long seconds = arguments.length > 2 ? Long.parseLong(arguments[2]) : 5;
    String rows = arguments.length > 3 ? arguments[3] : ".*";
    LinearizabilityChecker checker =
        new LinearizabilityChecker(
            CheckOptions.defaults()
                .withThreads(1)
                .withTimeLimit(Duration.ofSeconds(seconds))
                .withExplanationLimit(Duration.ZERO));
    List<Setup> setups = new ArrayList<>();
    for (String model : MODELS) {
      variants(model).forEach(traits -> setups.add(new Setup(model, traits, clients, 1_000, 20)));
    }
    setups.removeIf(setup -> !name(setup).matches(rows));
    for (Setup warmUp : setups) {
      checker.check(Models.named(warmUp.model()), warmUp.history(Fault.NONE, -1));
    }
    setups.forEach(setup -> row(checker, setup, rounds));
  }

  private static List<Set<Trait>> variants(String model) {
    List<Set<Trait>> variants = new ArrayList<>();
    variants.add(EnumSet.noneOf(Trait.class));
    variants.add(EnumSet.of(Trait.CLIENTS_DIE));
    variants.add(EnumSet.of(Trait.CLIENTS_DIE, Trait.EXPIRY));
    variants.add(EnumSet.of(Trait.EXPIRY));
    variants.add(EnumSet.of(Trait.CLIENTS_DIE, Trait.EXPIRY, Trait.ANONYMOUS_EXPIRY));
    if (model.equals("semaphore")) {
      variants.add(EnumSet.of(Trait.MIXED_PERMITS));
      variants.add(EnumSet.of(Trait.CLIENTS_DIE, Trait.EXPIRY, Trait.MIXED_PERMITS));
    } else if (model.equals("rw-lock")) {
      variants.add(EnumSet.of(Trait.SPARSE_TOKENS));
      variants.add(EnumSet.of(Trait.CLIENTS_DIE, Trait.EXPIRY, Trait.SPARSE_TOKENS));
      variants.add(EnumSet.of(Trait.NO_TOKENS));
    }
    return variants;
  }

  private static String name(Setup setup) {
    return (setup.model() + " " + setup.traits()).toLowerCase(Locale.ROOT);
  }

  private static void row(LinearizabilityChecker checker, Setup setup, int rounds) {
    Map<Conclusion, List<Double>> millis = new EnumMap<>(Conclusion.class);
    long next = 0;
    for (int round = 0; round < rounds; round++) {
      for (Fault fault : Fault.values()) {
        History history = setup.history(fault, next++);
        long began = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        Conclusion found = checker.check(Models.named(setup.model()), history).conclusion();
        long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - began;
        millis.computeIfAbsent(found, key -> new ArrayList<>()).add(nanos / 1e6);
      }
    }
    StringBuilder line = new StringBuilder("%-56s".formatted(name(setup)));
    millis.forEach(
        (found, times) -> {
          Collections.sort(times);
          line.append(
              String.format(
                  Locale.ROOT,
                  " %3d %s: p50 %5.1f max %6.1f ms",
                  times.size(),
                  found.word(),
                  times.get(times.size() / 2),
                  times.get(times.size() - 1)));
        });
    System.out.println(line);
  }
}
