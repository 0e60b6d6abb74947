package io.holdfast.chaos.conformance;

import java.io.IOException;
import java.util.Set;

/**
 * The check of one rule.
 *
 * @param name as in docs/writing-a-client.md
 * @param protocol the version of the driver protocol that it needs
 * @param needs features of the driver protocol
 * @param uses features without which it leaves some steps out
 */
record Scenario(String name, int protocol, Set<String> needs, Set<String> uses, Script script) {
  /**
   * No version of the driver protocol includes these, so {@code --strict} does not ask for them.
   */
  private static final Set<String> OPTIONAL =
      Set.of("periods", "window", "overload", "overtaking", "nonce", "hostName");

  /** Returns if the client kept the rule, and throws {@link Violation} otherwise. */
  @FunctionalInterface
  interface Script {
    void play(Stage stage) throws IOException, InterruptedException;
  }

  static Scenario of(String name, Script script, String... needs) {
    return new Scenario(name, 1, Set.of(needs), Set.of(), script);
  }

  static Scenario ofVersion2(String name, Script script, String... needs) {
    return new Scenario(name, 2, Set.of(needs), Set.of(), script);
  }

  static Scenario ofVersion3(String name, Script script) {
    return new Scenario(name, 3, Set.of(), Set.of(), script);
  }

  /** Whether a driver with all features of this version runs it. */
  boolean belongsTo(int version) {
    return protocol <= version && needs.stream().noneMatch(OPTIONAL::contains);
  }

  Scenario using(Set<String> features) {
    return new Scenario(name, protocol, needs, features, script);
  }
}
