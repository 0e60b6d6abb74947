package io.holdfast.checker.meaning;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SubstringsTest {
  @Test
  void findsWhatASearchOfEachStringFinds() {
    Random random = new Random(1);
    for (int round = 0; round < 100; round++) {
      List<String> texts =
          Stream.generate(() -> Integer.toBinaryString(random.nextInt(40))).limit(6).toList();
      List<String> strings =
          Stream.generate(() -> Integer.toBinaryString(random.nextInt(500))).limit(2).toList();
      Substrings substrings = new Substrings();
      texts.forEach(substrings::add);

      assertThat(substrings.foundIn(strings))
          .hasSameElementsAs(
              texts.stream()
                  .filter(text -> strings.stream().anyMatch(it -> it.contains(text)))
                  .toList());
    }
  }
}
