package io.holdfast.checker.meaning;

import io.holdfast.checker.vocabulary.Meaning;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** What an interpretation could not check, what it assumed, and what it had no use for. */
final class Findings {
  /** By subject, the first reason why something is unchecked, and what to state. */
  final Map<String, String> unchecked = new LinkedHashMap<>();

  /** By the recorded name of an update, the meaning that its results got without being stated. */
  final Map<String, Meaning> assumed = new LinkedHashMap<>();

  final Set<String> unusedFields = new LinkedHashSet<>();
  boolean hasFences;

  /** The line as a message names it; empty for a history that has none. */
  static String at(int line) {
    return line > 0 ? " (line " + line + ")" : "";
  }
}
