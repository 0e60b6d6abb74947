package io.holdfast.checker.locks;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortingTest {
  @ParameterizedTest
  @ValueSource(longs = {1, (1L << 30) - 1, 1L << 30, Long.MAX_VALUE})
  void keysOfAnyRangeAreSortedStablyWithTheirCompanions(long greatest) {
    long[] keys = {greatest, 0, -greatest, 0};
    int[] companions = {4, 3, 2, 1};

    Sorting.sortWith(keys, companions);

    assertThat(keys).containsExactly(-greatest, 0, 0, greatest);
    assertThat(companions).containsExactly(2, 3, 1, 4);
  }
}
