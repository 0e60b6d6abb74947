package io.holdfast.chaos.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class MutatorTest {
  private static final List<Mutant> MUTANTS =
      new Mutator()
          .mutantsOf(new SourceFile("/src/main/java/io/holdfast/chaos/mutation/Noisy.java"));

  @Test
  void messagesAndStaticInitialisersAreNotMutated() {
    assertThat(MUTANTS)
        .filteredOn(it -> !it.details().getMethod().equals("isOdd"))
        .extracting(it -> it.details().getDescription())
        .containsExactly(
            "Replaced integer multiplication with division",
            "replaced int return with 0 for io/holdfast/chaos/mutation/Noisy::triple");
  }

  @Test
  void aRemovedConditionIsDescribedByWhatItFinds() {
    assertThat(MUTANTS)
        .filteredOn(it -> it.details().getMutator().endsWith("_ELSE"))
        .extracting(it -> it.details().getDescription())
        .containsExactly(
            "condition 1 always finds null",
            "condition 2 always finds <=",
            "condition 3 always finds true (not 0)",
            "condition 4 always finds !=");
    assertThat(MUTANTS)
        .filteredOn(it -> it.details().getMutator().endsWith("_IF"))
        .extracting(it -> it.details().getDescription())
        .containsExactly(
            "condition 1 always finds not null",
            "condition 2 always finds >",
            "condition 3 always finds false (0)",
            "condition 4 always finds ==");
  }
}
