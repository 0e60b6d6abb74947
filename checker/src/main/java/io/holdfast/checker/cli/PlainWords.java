package io.holdfast.checker.cli;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the usual command lines without picocli, which takes longer to load than a small history
 * takes to check. Anything else, and so every usage error, is left to picocli.
 */
final class PlainWords {
  private PlainWords() {}

  /** The arguments; empty unless the words are files and common options, each given once. */
  static Optional<Arguments> read(String... words) {
    Arguments arguments = new Arguments();
    Set<String> seen = new HashSet<>();
    try {
      for (int i = 0; i < words.length; i++) {
        String[] parts = words[i].split("=", 2);
        if (isValue(words[i]) || words[i].equals("-")) {
          arguments.paths.add(Path.of(words[i]));
        } else if (!seen.add(parts[0])) {
          return Optional.empty();
        } else if (!setFlag(arguments, words[i])) {
          String value = parts.length == 2 ? parts[1] : ++i < words.length ? words[i] : "";
          if (!isValue(value) || !setOption(arguments, parts[0], value)) {
            return Optional.empty();
          }
        }
      }
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
    return arguments.paths.isEmpty() ? Optional.empty() : Optional.of(arguments);
  }

  private static boolean isValue(String word) {
    return !word.isEmpty() && !word.startsWith("-");
  }

  private static boolean setFlag(Arguments arguments, String name) {
    switch (name) {
      case "--json" -> arguments.json = true;
      case "--verdict-only" -> arguments.verdictOnly = true;
      case "--all-keys" -> arguments.allKeys = true;
      case "--strict" -> arguments.strict = true;
      case "--strict-results" -> arguments.strictResults = true;
      case "--independent" -> arguments.independent = true;
      default -> {
        return false;
      }
    }
    return true;
  }

  private static boolean setOption(Arguments arguments, String name, String value) {
    switch (name) {
      case "--model" -> arguments.model = value;
      case "--format" -> arguments.format = value;
      case "--time-limit" -> arguments.timeLimit = value;
      case "--ttl-unit" -> arguments.ttlUnit = value;
      case "--time-unit" -> arguments.timeUnit = value;
      case "--threads" -> arguments.threads = value;
      case "--report" -> arguments.report = Path.of(value);
      case "--junit" -> arguments.junit = Path.of(value);
      default -> {
        return false;
      }
    }
    return true;
  }
}
