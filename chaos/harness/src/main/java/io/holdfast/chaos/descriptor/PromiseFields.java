package io.holdfast.chaos.descriptor;

import static java.util.Objects.requireNonNullElse;

import io.holdfast.chaos.descriptor.Descriptor.Freeing;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.Expiry;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The fields of a descriptor that say what its service guarantees.
 *
 * @param clocks whether the promises hold while a wall clock jumps
 */
record PromiseFields(Set<Capability> capabilities, boolean clocks, Expiry expiry) {
  /** Of a descriptor that names an installed system. */
  static final PromiseFields NONE = new PromiseFields(Set.of(), false, Expiry.PROMPT);

  /** The promise that selects faults, and no workload. */
  private static final String CLOCKS = "clocks";

  private static final List<String> PROMISES =
      List.of(
          "tokens", "leases", "reads", "shared", "semaphores", "fairness", "connections", CLOCKS);

  /** Promises that can only be tested together with another. */
  private static final Map<String, String> NEEDS =
      Map.of("reads", "tokens", "shared", "tokens", "fairness", "reads");

  private static final int TTLS_MAX = 10;
  private static final int DELAY_SECONDS_MAX = 3_600;

  static PromiseFields read(Descriptor root) {
    List<String> promises = Fields.required("promises", root.promises(), "an array of strings");
    for (int at = 0; at < promises.size(); at++) {
      if (!PROMISES.contains(promises.get(at))) {
        throw Fields.expected(
            Fields.element("promises", at),
            promises.get(at),
            "one of " + String.join(", ", PROMISES));
      }
    }
    return new PromiseFields(
        capabilities(promises),
        promises.contains(CLOCKS),
        expiry(requireNonNullElse(root.freesAfter(), new Freeing(null, null))));
  }

  private static Expiry expiry(Freeing after) {
    int ttls = requireNonNullElse(after.ttls(), 1);
    int seconds = requireNonNullElse(after.seconds(), 0);
    return new Expiry(
        Fields.number("freesAfter.ttls", ttls, 1, TTLS_MAX),
        Duration.ofSeconds(Fields.number("freesAfter.seconds", seconds, 0, DELAY_SECONDS_MAX)));
  }

  private static Set<Capability> capabilities(List<String> promises) {
    List<String> words = promises.stream().filter(it -> !it.equals(CLOCKS)).toList();
    if (words.containsAll(List.of("leases", "connections"))) {
      throw Fields.wrong(
          "promises",
          "has both leases and connections; a hold ends either with its TTL or with its connection");
    }
    Set<Capability> capabilities = EnumSet.of(Capability.CLIENT_FAULTS);
    for (String word : words) {
      if (!words.contains(NEEDS.getOrDefault(word, word))) {
        throw Fields.wrong(
            "promises", "has " + word + ", which cannot be tested without " + NEEDS.get(word));
      }
      capabilities.add(Capability.valueOf(word.toUpperCase(Locale.ROOT)));
    }
    return Set.copyOf(capabilities);
  }
}
