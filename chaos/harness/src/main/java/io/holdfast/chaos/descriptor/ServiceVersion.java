package io.holdfast.chaos.descriptor;

import com.fasterxml.jackson.databind.node.TextNode;
import io.holdfast.chaos.descriptor.Descriptor.Query;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The field {@code version} of a descriptor: a literal, or a probe that asks. Thread-safe. */
final class ServiceVersion {
  private static final String UNKNOWN = "unknown";
  private static final int CHARACTERS_MAX = 80;

  /** A probe's timeout is short for a server that has just started. */
  private static final int TRIES = 3;

  private final String literal;
  private final Optional<Probe> probe;

  ServiceVersion(@Nullable Either<String, Query> field, Path directory) {
    if (field != null && field.full() != null) {
      literal = UNKNOWN;
      probe = Optional.of(new Probe("version", field.full(), directory));
      if (!field.full().judgesResponse()) {
        throw Fields.expected(
            "version.expect", null, "a regular expression that finds the version");
      }
    } else {
      String meaning = "a string of up to " + CHARACTERS_MAX + " characters, or a probe";
      String regex = "\\S.{0," + (CHARACTERS_MAX - 1) + "}";
      literal = field == null ? UNKNOWN : Fields.text("version", field.brief(), regex, meaning);
      probe = Optional.empty();
    }
  }

  Optional<Probe> probe() {
    return probe;
  }

  boolean needsOwnAddress(int clientPort) {
    return probe.filter(it -> it.needsOwnAddress(clientPort)).isPresent();
  }

  /** The version of peer 1. If the probe fails, this warns and the run goes on. */
  String at(String endpoint, int clientPort) {
    if (probe.isEmpty()) {
      return literal;
    }
    String text = "";
    for (int tries = 0; tries < TRIES; tries++) {
      Probe.Result result = probe.get().read(1, endpoint, clientPort);
      text = result.text().strip().replaceAll("[\\s\\p{Cntrl}]+", " ");
      text = text.substring(0, Math.min(text.length(), CHARACTERS_MAX));
      if (result.passed() && !text.isEmpty()) {
        return text;
      }
    }
    System.err.printf(
        "chaos: the probe 'version' found none at %s; its last result: %s%n",
        endpoint, TextNode.valueOf(text));
    return UNKNOWN;
  }
}
