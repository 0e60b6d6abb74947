package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LargestCountTest {
  @Test
  void itFollowsRandomChanges() {
    Random random = new Random(1);
    LargestCount largest = new LargestCount();
    int[] counts = new int[3];
    for (int round = 0; round < 2_000; round++) {
      int at = random.nextInt(counts.length);
      int count = random.nextInt(1 << random.nextInt(10));
      largest.changed(count, count - counts[at]);
      counts[at] = count;
      assertThat(largest.get()).isEqualTo(Arrays.stream(counts).max().orElseThrow());
    }
  }
}
