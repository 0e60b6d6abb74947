package io.holdfast.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.search.MemoryBudget;
import io.holdfast.checker.verdict.Conclusion;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** On small histories the first procedure always wins, so here each runs alone. */
class TokenlessProceduresTest {
  private static final int CLIENTS = 3;

  @Test
  void eachShortcutAgreesWithTheSearchOrGivesUp() {
    Set<String> met = new HashSet<>();
    for (int seed = 0; seed < 500; seed++) {
      History history = history(new Random(seed));
      Partition<?> partition =
          new Partition<>(
              Models.named("leased-lock:tokenless"),
              history,
              IntStream.range(0, history.size()).toArray(),
              new MemoryBudget(1 << 28));
      Conclusion searched = decide(Procedures.searchOnly(partition).get(0));
      assertThat(
              new LinearizabilityChecker(CheckOptions.defaults().withThreads(1))
                  .check(partition.model(), history)
                  .conclusion())
          .as("seed %d", seed)
          .isEqualTo(searched);
      for (Procedure shortcut : Procedures.withShortcuts(partition, false)) {
        Conclusion found = decide(shortcut);
        assertThat(found)
            .as("seed %d: %s", seed, shortcut.getClass())
            .isIn(searched, Conclusion.UNKNOWN);
        met.add(shortcut.getClass().getSimpleName() + " " + found.name());
      }
    }
    assertThat(met)
        .contains(
            "WithoutExpiry VALID",
            "WithoutExpiry UNKNOWN",
            "ByReleases VALID",
            "ByReleases INVALID");
  }

  private static Conclusion decide(Procedure procedure) {
    return procedure.run(10_000_000).orElseThrow();
  }

  private static History history(Random random) {
    HistoryBuilder builder = new HistoryBuilder();
    boolean[] open = new boolean[CLIENTS];
    boolean[] holds = new boolean[CLIENTS];
    int[] process = IntStream.range(0, CLIENTS).toArray();
    for (long nanos = 0; nanos < 16_000_000; nanos += 1_000_000) {
      int client = random.nextInt(CLIENTS);
      if (!open[client]) {
        builder.invoke(process[client], holds[client] ? "release" : "tryAcquire", "x", null, nanos);
      } else if (random.nextInt(8) == 0) {
        builder.info(process[client], nanos);
        process[client] += CLIENTS;
        holds[client] = false;
      } else if (random.nextInt(3) == 0) {
        builder.fail(process[client], null, nanos);
        holds[client] = false;
      } else {
        LockValue ttl = LockValue.lease(LockValue.NONE, 1 + random.nextInt(12));
        builder.ok(process[client], holds[client] ? null : ttl, nanos);
        holds[client] = !holds[client];
      }
      open[client] = !open[client];
    }
    return builder.build();
  }
}
