package io.holdfast.chaos.mutation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.sim.SimAttack;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class WorkerProcessTest {
  private static final Run RUN = new Run(SimAttack.SIMULATION, 1);
  private static final Duration CPU_MAX = Duration.ofMinutes(2);

  private final Mutator mutator = new Mutator();

  private Mutant mutant(String file, String description) {
    return mutator.mutantsOf(new SourceFile("/src/main/java/io/holdfast/" + file)).stream()
        .filter(it -> it.details().getDescription().matches(description))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aMutantFailsARunOnlyWhileItIsSwappedIn() throws Exception {
    Mutant unused = mutant("raft/driver/NodeRunner.java", "removed call.*");
    Mutant fatal =
        mutant("raft/membership/Quorum.java", "replaced long return with 0 .*::reachedBy");
    try (WorkerProcess worker =
        new WorkerProcess(mutator, Probes.of(List.of(unused, fatal), mutator))) {
      assertThat(worker.run(RUN, fatal, CPU_MAX).check()).isNotNull();

      Run.Result clean = worker.run(RUN, null, CPU_MAX);
      assertThat(clean.check()).isNull();
      assertThat(clean.reached().stream()).containsExactly(1);
    }
  }

  @Test
  void aRecordWithANullableComponentCanBeSwapped() throws Exception {
    Mutant fatal =
        mutant(
            "locks/command/Command.java", "replaced boolean return with true .*Acquire::mayWait");
    try (WorkerProcess worker = new WorkerProcess(mutator, Probes.of(List.of(fatal), mutator))) {
      assertThat(worker.run(RUN, null, CPU_MAX).check()).isNull();
      assertThat(worker.run(RUN, fatal, CPU_MAX).check()).isNotNull();
      assertThat(worker.run(RUN, null, CPU_MAX).check()).isNull();
    }
  }

  @Test
  void aRunBeyondItsLimitIsAborted() {
    try (WorkerProcess worker = new WorkerProcess(mutator, Probes.of(List.of(), mutator))) {
      assertThatThrownBy(() -> worker.run(RUN, null, Duration.ZERO)).hasMessage("timed out");
    }
  }
}
