package io.holdfast.checker.vocabulary;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** One way to read the results of an operation. */
public enum Meaning {
  /** Whether it succeeded: true, ok or 1; false, failed or 0; timeout. */
  STATUS("a status"),
  /** The input if it succeeded; any other boolean or word is a status. */
  ECHO("its input"),
  /** What was read, the new count, a token, or whether a set contains or has changed an element. */
  VALUE("a value"),
  /** What the object held before. */
  PREVIOUS("the previous value"),
  /** Whether the key had a value. */
  EXISTED("whether the key existed"),
  /** Nothing that can be checked. The operation took effect. */
  IGNORED("something else and takes effect");

  private final String phrase;

  Meaning(String phrase) {
    this.phrase = phrase;
  }

  /** The words that follow "returns". */
  public String phrase() {
    return phrase;
  }

  /** Its name on the command line. */
  public String title() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * The meaning with this title.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static Meaning named(String title) {
    for (Meaning meaning : values()) {
      if (meaning.title().equals(title)) {
        return meaning;
      }
    }
    throw new IllegalArgumentException(
        "unknown meaning \"%s\" of a result; expected one of %s"
            .formatted(
                title,
                Arrays.stream(values()).map(Meaning::title).collect(Collectors.joining(", "))));
  }
}
