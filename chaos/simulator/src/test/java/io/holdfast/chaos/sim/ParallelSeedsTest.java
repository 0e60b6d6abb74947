package io.holdfast.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ParallelSeedsTest {
  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void resultsComeInTheOrderOfTheSeedsThoughTheFirstEndsLast() {
    CompletableFuture<Long> first = new CompletableFuture<>();
    List<Long> results = new ArrayList<>();
    try (Seeds<Long> seeds =
        new Seeds<>(
            1,
            40,
            2,
            seed -> {
              if (seed == 5) {
                first.complete(1L);
              }
              return seed == 1 ? first.join() : seed;
            })) {
      while (seeds.hasNext()) {
        results.add(seeds.next());
      }
    }
    assertThat(results).hasSize(40).isSorted().startsWith(1L).endsWith(40L);
  }
}
