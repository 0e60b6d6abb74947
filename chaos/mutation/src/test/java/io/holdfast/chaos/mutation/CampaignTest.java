package io.holdfast.chaos.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.sim.SimAttack;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CampaignTest {
  private static final List<Mutant> MUTANTS =
      new Mutator()
          .mutantsOf(new SourceFile("/src/main/java/io/holdfast/raft/core/CandidateRole.java"))
          .subList(0, 6);
  private static final int LATE = 0;
  private static final int HARMLESS = 1;
  private static final int IN_FAILING_SEED = 2;
  private static final int ENDLESS = 3;
  private static final int LASTING = 4;
  private static final int RARE = 5;
  private static final long FAILING_SEED = 3;

  /** Gives each mutant the behaviour of its name. */
  private static final class Scripted implements Simulator {
    private boolean damaged;

    @Override
    public Run.Result run(Run run, @Nullable Mutant mutant, Duration cpuMax) throws Aborted {
      int index = mutant == null ? -1 : MUTANTS.indexOf(mutant);
      long seed = run.seed();
      if (index == ENDLESS) {
        throw new Aborted("timed out");
      }
      damaged |= index == LASTING;
      boolean fails =
          damaged || seed == FAILING_SEED || (index == LATE && seed >= 9) || index == RARE;
      BitSet reached = new BitSet();
      reached.set(0, MUTANTS.size());
      reached.set(IN_FAILING_SEED, seed == FAILING_SEED);
      reached.set(RARE, seed == 90);
      long hash = index == HARMLESS && seed % 2 == 0 ? -seed : seed;
      return new Run.Result(fails ? "check" : null, "message", hash, 0, reached);
    }

    @Override
    public void close() {
      damaged = false;
    }
  }

  private static Run seed(long seed) {
    return new Run(SimAttack.SIMULATION, seed);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void onlyASeedThatIsCleanWithoutTheMutantKillsIt(int jobs) throws Exception {
    List<Run> runs = LongStream.rangeClosed(1, 100).mapToObj(CampaignTest::seed).toList();
    Campaign campaign = new Campaign(Stream.generate(Scripted::new).limit(jobs).toList(), it -> {});

    Campaign.Outcome outcome = campaign.run(MUTANTS, runs, 10);

    assertThat(outcome.failing()).containsExactly(seed(FAILING_SEED));
    assertThat(outcome.trials())
        .extracting(Trial::verdict)
        .containsExactly(
            new Verdict.Killed(seed(9), "check", "message"),
            new Verdict.Survived(10, 5),
            new Verdict.Unreached(),
            new Verdict.Aborted(seed(1), "timed out"),
            new Verdict.Aborted(seed(1), "still failing after the mutant was removed"),
            new Verdict.Killed(seed(90), "check", "message"));
  }
}
