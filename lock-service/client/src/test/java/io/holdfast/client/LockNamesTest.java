package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Names;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LockNamesTest {
  /** Names are shared between versions and languages. The digest is that of sha256sum. */
  @Test
  void theEscapedFormIsFixed() {
    assertThat(LockNames.of("files/", "https://example.org/a"))
        .isEqualTo(
            "files/https:/%2Fexample.org/a~"
                + "88e1193afda07b399feaa57eb0145fee6f9079a429f6da14d97fa01b7e95894f");
    assertThat(LockNames.escape("/a/../.b/%\n\u009f\ud800/"))
        .startsWith("%2Fa/%2E%2E/.b/%25%0A%9F%uD800/~");
    assertThat(LockNames.of("orders/", "")).startsWith("orders/~");
  }

  @Test
  void everyShortTextGetsAValidNameOfItsOwnAndValidOnesStay() {
    List<String> pieces = List.of("/", ".", "%", "2F", "%2E", "\n", "\ud83d", "\ude00", "?");
    List<String> texts = new ArrayList<>(List.of(""));
    for (int at = 0; texts.size() < 60_000; at++) {
      for (String piece : pieces) {
        texts.add(texts.get(at) + piece);
      }
    }
    Set<String> names = new HashSet<>();
    for (String text : texts) {
      String name = LockNames.escape(text);
      assertThat(Names.lockProblem(name)).isNull();
      assertThat(name.equals(text)).isEqualTo(Names.lockProblem(text) == null);
      names.add(name);
    }
    assertThat(names).hasSameSizeAs(new HashSet<>(texts));
  }

  @Test
  void longTextsKeepTheirPrefixAndDifferByTheirEnds() {
    assertThat(LockNames.escape("x".repeat(512))).isEqualTo("x".repeat(512));
    for (String prefix : List.of("a/", "ab/", "abc/", "abcd/")) {
      String text = prefix + "😀".repeat(100_000);
      String name = LockNames.escape(text + 1);
      assertThat(Names.lockProblem(name)).isNull();
      assertThat(name)
          .matches(prefix + "(😀)+~[0-9a-f]{64}")
          .isNotEqualTo(LockNames.escape(text + 2));
    }
  }

  record Mail(String address) {}

  record Blob(byte[] content) {}

  record Labelled(String label, Object detail) {
    @Override
    public String toString() {
      return label;
    }
  }

  static class Numbered {
    private final int number = 42;

    @Override
    public boolean equals(Object other) {
      return other instanceof Numbered;
    }

    @Override
    public int hashCode() {
      return number;
    }
  }

  static final class Weekly extends Numbered {
    private final DayOfWeek day = DayOfWeek.MONDAY;

    @Override
    public int hashCode() {
      return day.hashCode() + 1;
    }
  }

  @Test
  void keysAreNamedByContent() {
    assertThat(LockNames.text(new byte[] {4, -1})).isEqualTo("04ff");
    assertThat(LockNames.text(new Object[] {"a", new int[] {1, 2}, null}))
        .isEqualTo("[a, [1, 2], null]");
    assertThat(LockNames.text(Set.of(5, 4, 3, 2, 1, 40))).isEqualTo("[1, 2, 3, 4, 40, 5]");
    assertThat(LockNames.text(Map.of("b", 1, "a", 2, "ab", 3))).isEqualTo("{a=2, ab=3, b=1}");
  }

  @Test
  void keysWhoseTextIsStableKeepIt() {
    for (Object key :
        List.of(
            7L,
            List.of(2, 1),
            new Mail("a@b"),
            new Labelled("a@b", new Object()),
            new Numbered())) {
      assertThat(LockNames.text(key)).isEqualTo(key.toString());
    }
  }

  @Test
  void keysWhoseTextShowsAnIdentityAreRefused() {
    Runnable lambda = () -> {};
    for (Object key :
        List.of(
            new Object(),
            lambda,
            new Weekly(),
            new Object[] {new Object()},
            List.of(new byte[1]),
            Map.of("a", Optional.of(new Object())),
            new Blob(new byte[1]))) {
      assertThatThrownBy(() -> LockNames.text(key))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("is identity-based");
    }
  }
}
