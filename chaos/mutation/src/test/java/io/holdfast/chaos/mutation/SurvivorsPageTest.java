package io.holdfast.chaos.mutation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.holdfast.chaos.sim.SimAttack;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SurvivorsPageTest {
  private static final Mutator MUTATOR = new Mutator();
  private static final List<Mutant> MUTANTS =
      MUTATOR.mutantsOf(
          new SourceFile(
              "lock-service/raft/src/main/java/io/holdfast/raft/core/CandidateRole.java"));

  /** How a build can end, and what Maven prints then. */
  enum Ending {
    PASSED(true, "[INFO] Tests run: 9, Failures: 0, Errors: 0, Skipped: 0"),
    NO_TESTS(true, "[INFO] Tests run: 0, Failures: 0, Errors: 0, Skipped: 0"),
    FAILED_TEST(
        false,
        "[ERROR] io.holdfast.raft.VoteTest.wins(int)[2] -- Time elapsed: 0.021 s <<< FAILURE!"),
    TIMED_OUT(false, "[INFO] Tests run: 4, Failures: 0\n[ERROR] There was a timeout in the fork");

    final boolean succeeds;
    final String output;

    Ending(boolean succeeds, String output) {
      this.succeeds = succeeds;
      this.output = output;
    }
  }

  /** Fails with every mutant, and only with one. */
  private static final class Killing implements Simulator {
    @Override
    public Run.Result run(Run run, @Nullable Mutant mutant, Duration cpuMax) {
      return new Run.Result(mutant == null ? null : "check", "message", 0, 0, new BitSet());
    }

    @Override
    public void close() {}
  }

  @Test
  void onlyAFailedTestKillsASurvivor(@TempDir Path folder) throws Exception {
    List<Trial> trials = MUTANTS.stream().limit(4).map(it -> new Trial(it, 1)).toList();
    Run.Result clean = new Run.Result(null, "", 0, 0, new BitSet());
    trials.get(0).attempt(new Run(SimAttack.SIMULATION, 1), clean, new Killing());
    // The first build is the one without a mutant.
    ModuleTests tests =
        ending(folder, Ending.PASSED, Ending.PASSED, Ending.FAILED_TEST, Ending.TIMED_OUT);

    String[] sections = page(trials, tests).split("\n## ", -1);

    assertThat(sections[0]).contains("Mutants: 4.", "#mutation-testing): 1.");
    assertThat(verdicts(sections[1]))
        .containsExactly(name(1), "tests: passed", name(3), "tests: aborted without a result");
    assertThat(verdicts(sections[2]))
        .containsExactly(name(2), "tests: killed by raft.VoteTest.wins");
  }

  @ParameterizedTest
  @EnumSource(names = "PASSED", mode = EnumSource.Mode.EXCLUDE)
  void theTestsMustFirstPassWithoutAMutant(Ending unmutated, @TempDir Path folder) {
    List<Trial> trials = List.of(new Trial(MUTANTS.get(0), 1));

    assertThatIOException()
        .isThrownBy(() -> page(trials, ending(folder, unmutated, Ending.FAILED_TEST)))
        .withMessageContaining("lock-service/raft does not pass without a mutant");
  }

  private static ModuleTests ending(Path folder, Ending... builds) {
    Deque<Ending> endings = new ArrayDeque<>(List.of(builds));
    return new ModuleTests(
        folder,
        MUTATOR,
        (module, classes, log) -> {
          Ending next = endings.remove();
          Files.writeString(log, next.output + "\n");
          return next.succeeds;
        });
  }

  private static String page(List<Trial> trials, ModuleTests tests) throws Exception {
    return SurvivorsPage.text(Path.of("../.."), "commit", List.of(), trials, tests);
  }

  private static String name(int mutant) {
    return MUTANTS.get(mutant).name();
  }

  /** Each mutant's name, followed by the result of its tests. */
  private static List<String> verdicts(String section) {
    return section
        .lines()
        .filter(line -> line.startsWith("raft.") || line.startsWith("    tests: "))
        .map(line -> line.strip().split("  ", -1)[0])
        .toList();
  }
}
