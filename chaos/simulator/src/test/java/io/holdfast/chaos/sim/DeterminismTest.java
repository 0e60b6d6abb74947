package io.holdfast.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.sim.plan.SimOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DeterminismTest {
  private static final long FIRST_SEED = 7_000;
  private static final int SEEDS = 3;

  private static List<String> here = List.of();

  @BeforeAll
  static void runTheSeeds() {
    here = Hashes.of(FIRST_SEED, SEEDS);
  }

  @Test
  void theSameSeedIsTheSameRunEvenWithATrace() {
    for (int i = 0; i < SEEDS; i++) {
      SimOutcome traced = SimRun.run(FIRST_SEED + i, SimOptions.DRAWN.withTracing(true));
      assertThat(traced.hashText()).isEqualTo(here.get(i));
      assertThat(traced.trace()).isNotEmpty();
    }
  }

  @Test
  void otherSeedsAreOtherRuns() {
    assertThat(here).doesNotHaveDuplicates();
  }

  /** Identity hashes differ between machines and runs; no order may depend on them. */
  @Test
  @Tag("nightly")
  void identityHashesDoNotMatter() throws IOException, InterruptedException {
    assertThat(inAnotherMachine("-XX:hashCode=2")).isEqualTo(here);
    assertThat(inAnotherMachine("-XX:hashCode=0")).isEqualTo(here);
  }

  private static List<String> inAnotherMachine(String option)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UnlockExperimentalVMOptions",
                option,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx512m",
                "-cp",
                System.getProperty("java.class.path"),
                Hashes.class.getName(),
                Long.toString(FIRST_SEED),
                Integer.toString(SEEDS))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
    return new ArrayList<>(text.lines().filter(line -> line.matches("[0-9a-f]{16}")).toList());
  }
}
