package io.holdfast.chaos.descriptor;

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

  static PromiseFields read(Field root) {
    Field promises = root.get("promises");
    return new PromiseFields(
        capabilities(promises),
        promises.elements().stream().anyMatch(it -> it.text().equals(CLOCKS)),
        expiry(root.get("freesAfter")));
  }

  private static Expiry expiry(Field field) {
    field.allow("ttls", "seconds");
    Field ttls = field.get("ttls");
    Field seconds = field.get("seconds");
    return new Expiry(
        ttls.isGiven() ? ttls.number(1, TTLS_MAX) : 1,
        Duration.ofSeconds(seconds.isGiven() ? seconds.number(0, DELAY_SECONDS_MAX) : 0));
  }

  private static Set<Capability> capabilities(Field promises) {
    List<String> words =
        promises.elements().stream()
            .map(it -> it.text(String.join("|", PROMISES), "one of " + String.join(", ", PROMISES)))
            .filter(it -> !it.equals(CLOCKS))
            .toList();
    if (words.containsAll(List.of("leases", "connections"))) {
      throw promises.wrong(
          "has both leases and connections; a hold ends either with its TTL or with its connection");
    }
    Set<Capability> capabilities = EnumSet.of(Capability.CLIENT_FAULTS);
    for (String word : words) {
      if (!words.contains(NEEDS.getOrDefault(word, word))) {
        throw promises.wrong("has " + word + ", which cannot be tested without " + NEEDS.get(word));
      }
      capabilities.add(Capability.valueOf(word.toUpperCase(Locale.ROOT)));
    }
    return Set.copyOf(capabilities);
  }
}
