package io.holdfast.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CleanupTest {
  @Test
  void everyStepRunsAndTheFirstFailureIsThrown() {
    List<Integer> ran = new ArrayList<>();
    Error first = new NoClassDefFoundError("first");
    RuntimeException second = new IllegalStateException("second");
    assertThatThrownBy(
            () ->
                Cleanup.run(
                    () -> ran.add(1),
                    () -> {
                      throw first;
                    },
                    () -> ran.add(2),
                    () -> {
                      throw second;
                    },
                    () -> ran.add(3)))
        .isSameAs(first)
        .hasSuppressedException(second);
    assertThat(ran).containsExactly(1, 2, 3);
  }
}
