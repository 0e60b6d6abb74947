package io.holdfast.client.internal.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The search against the traces that all clients share, and its rules against generated input. */
class SearchTest {
  private static final Path TRACES = Path.of("../clients/search-traces");
  private static final int SEEDS = 200;
  private static final int STEPS = 400;

  static List<Path> traces() throws IOException {
    try (Stream<Path> files = Files.list(TRACES)) {
      return files.filter(it -> it.toString().endsWith(".trace")).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("traces")
  void theSearchDoesWhatTheTraceSays(Path file) throws IOException {
    if (Boolean.getBoolean("holdfast.traces.write")) {
      Files.write(file, SearchReplay.rewrite(inputOf(file)));
    }
    List<String> trace = Files.readAllLines(file);

    assertThat(SearchReplay.rewrite(trace)).isEqualTo(trace).anyMatch(it -> it.contains(" dial "));
  }

  private static List<String> inputOf(Path file) throws IOException {
    String name = file.getFileName().toString();
    if (!name.startsWith("random-")) {
      return Files.readAllLines(file);
    }
    RandomTrace trace = new RandomTrace(Long.parseLong(name.replaceAll("\\D", "")));
    for (int step = 0; step < STEPS / 2; step++) {
      trace.step();
    }
    return trace.lines;
  }

  /** Shows each line of many generated traces to a check that is made for each trace. */
  private static void forEachLine(Function<RandomTrace, BiConsumer<String, List<String>>> checks) {
    for (int seed = 0; seed < SEEDS; seed++) {
      RandomTrace trace = new RandomTrace(seed);
      BiConsumer<String, List<String>> check = checks.apply(trace);
      String name = "seed " + seed + ", line ";
      trace.observer = words -> check.accept(name + trace.lines.size(), words);
      for (int step = 0; step < STEPS; step++) {
        trace.step();
      }
    }
  }

  @Test
  void besideAnOpenConnectionAClientDialsSixteenTimesAndThenTwiceASecond() {
    forEachLine(
        trace -> {
          List<Long> dials = new ArrayList<>();
          return (where, words) -> {
            if (words.get(1).equals("dial") && !trace.open.isEmpty()) {
              long now = Long.parseLong(words.get(0));
              dials.add(now);
              for (int first = 0; first + 16 < dials.size(); first++) {
                long refills = (now - dials.get(first) + 1) / 500;
                assertThat(refills).as(where).isGreaterThanOrEqualTo(dials.size() - first - 16);
              }
            }
          };
        });
  }

  @Test
  void aClientProbesEightTimesAndThenEightTimesASecond() {
    forEachLine(
        trace -> {
          List<Long> probes = new ArrayList<>();
          return (where, words) -> {
            if (words.get(1).equals("probe")) {
              long now = Long.parseLong(words.get(0));
              probes.add(now);
              for (int first = 0; first + 8 < probes.size(); first++) {
                long refills = (now - probes.get(first) + 1) / 125;
                assertThat(refills).as(where).isGreaterThanOrEqualTo(probes.size() - first - 8);
              }
            }
          };
        });
  }

  @Test
  void aConnectionHasOneProbeInFlight() {
    forEachLine(
        trace ->
            (where, words) -> {
              if (words.get(1).equals("probe")) {
                RandomTrace.Socket socket = trace.open.get(RandomTrace.number(words));
                assertThat(socket.isWelcomed).as(where).isTrue();
                assertThat(socket.inFlight).as(where).doesNotContain("probe");
              }
            });
  }

  @Test
  void aPeerThatAnswersIsLeftOnlyForOneThatHasServed() {
    forEachLine(
        trace -> {
          Set<Integer> served = new HashSet<>();
          return (where, words) -> {
            if (words.get(1).equals("answer") && words.get(3).equals("probe")) {
              served.add(RandomTrace.number(words));
            } else if (words.get(1).equals("move") && !served.contains(RandomTrace.number(words))) {
              RandomTrace.Socket former = trace.open.get(trace.used);
              assertThat(former == null || !former.inFlight.isEmpty()).as(where).isTrue();
            }
          };
        });
  }

  @Test
  void aSearchEndsWhenThePeerInUseCatchesUpAndHasNotSentTheClientAwayLately() {
    for (int seed = 0; seed < SEEDS; seed++) {
      RandomTrace trace = new RandomTrace(seed);
      Map<Integer, Long> sentAway = new HashMap<>();
      trace.observer =
          words -> {
            if (words.get(1).equals("going-away")) {
              sentAway.put(RandomTrace.number(words), trace.millis);
            }
          };
      for (int step = 1; step <= STEPS; step++) {
        trace.step();
        if (step % 40 == 0 && trace.open.containsKey(trace.used)) {
          boolean isDraining = trace.millis < sentAway.getOrDefault(trace.used, -5_000L) + 5_000;
          int backlog = Collections.frequency(trace.open.get(trace.used).inFlight, "quorum");
          trace.input("serve " + trace.used + " " + Math.max(1, backlog));
          assertThat(trace.replay.search.state())
              .as("seed %d", seed)
              .isEqualTo(isDraining ? SearchState.DRAINING : SearchState.SERVING);
        }
      }
    }
  }

  @Test
  void nothingIsDueBeforeTheTimeThatTheSearchNames() {
    for (int seed = 0; seed < SEEDS; seed++) {
      RandomTrace trace = new RandomTrace(seed);
      for (int step = 0; step < STEPS; step++) {
        trace.step();
        long early = Math.min(trace.replay.search.wakeAt() / 1_000_000 - 1, trace.millis + 20_000);
        if (step % 10 == 0 && early > trace.millis) {
          trace.millis = early;
          int before = trace.lines.size();
          trace.input("wait");
          assertThat(trace.lines).as("seed %d", seed).hasSize(before + 1);
        }
      }
    }
  }

  /** The peer in use refuses and names leaders at random, and every address refuses to connect. */
  @Test
  void everyAddressGetsItsTurn() {
    for (int seed = 0; seed < SEEDS; seed++) {
      RandomTrace trace = new RandomTrace(seed);
      Random random = new Random(seed);
      for (int step = 0; step < STEPS / 4; step++) {
        trace.step();
      }
      Set<String> dialed = new HashSet<>();
      trace.observer =
          words -> {
            if (words.get(1).equals("dial")) {
              dialed.add(words.get(3));
            }
          };
      trace.input("need");
      if (trace.open.containsKey(trace.used)) {
        trace.input("send " + trace.used + " quorum");
      }
      for (int second = 0; second < 120; second++) {
        trace.pass(1_000);
        if (trace.open.containsKey(trace.used)) {
          trace.input("leader " + trace.used + " other " + (random.nextBoolean() ? "a" : "b"));
        }
        List.copyOf(trace.open.keySet()).stream()
            .filter(it -> it != trace.used && trace.open.containsKey(it))
            .forEach(it -> trace.input("closed " + it));
      }
      assertThat(dialed).as("seed %d", seed).containsAll(trace.replay.endpoints.all());
    }
  }
}
