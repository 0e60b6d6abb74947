package io.holdfast.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ApplicationsSeedsTest {
  @Test
  @Tag("slow")
  @Tag("nightly")
  void noSeedFindsAnything() {
    assertThat(NightlySeeds.run(SimAttack.APPLICATIONS, it -> {}).marks())
        .containsKey("client: session lost");
  }
}
