package io.holdfast.chaos.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;

/** The values of one dimension of the table that a system property chooses. */
final class Choices {
  private Choices() {}

  /** All of them, unless {@code -Dholdfast.failover.DIMENSION} lists some, separated by commas. */
  static <T> List<T> of(String dimension, List<T> all) {
    String property = "holdfast.failover." + dimension;
    String chosen = System.getProperty(property);
    if (chosen == null) {
      return all;
    }
    List<String> words = List.of(chosen.split(",", -1));
    assertThat(words).as(property).isSubsetOf(all.stream().map(Choices::word).toList());
    return all.stream().filter(it -> words.contains(word(it))).toList();
  }

  /** As in the property and in the table. */
  static String word(Object value) {
    return value.toString().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
