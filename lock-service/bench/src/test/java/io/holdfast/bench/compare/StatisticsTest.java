package io.holdfast.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StatisticsTest {
  @Test
  void aPercentileIsTheValueOfTheNearestRank() {
    List<Double> values = List.of(50.0, 15.0, 40.0, 20.0, 35.0);

    assertThat(Statistics.percentile(values, 30)).hasValue(20);
    assertThat(Statistics.percentile(values, 40)).hasValue(20);
    assertThat(Statistics.percentile(values, 41)).hasValue(35);
    assertThat(Statistics.percentile(values, 100)).hasValue(50);
    assertThat(Statistics.percentile(List.of(), 95)).isEmpty();
  }

  /** Samples of one distribution are in every order equally often, so this is the exact chance. */
  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 6, 7, 8})
  void atMostOnePercentOfAllOrdersCountAsHigher(int samples) {
    int orders = 0;
    int higher = 0;
    for (int ourRanks = 0; ourRanks < 1 << (2 * samples); ourRanks++) {
      if (Integer.bitCount(ourRanks) == samples) {
        List<Double> ours = new ArrayList<>();
        List<Double> theirs = new ArrayList<>();
        for (int rank = 0; rank < 2 * samples; rank++) {
          (((ourRanks >> rank) & 1) == 1 ? ours : theirs).add((double) rank);
        }
        orders++;
        higher += Statistics.isHigher(ours, theirs) ? 1 : 0;
      }
    }

    assertThat(higher).isLessThanOrEqualTo(orders / 100);
    assertThat(higher > 0).isEqualTo(samples >= Statistics.SAMPLES_MIN);
  }
}
