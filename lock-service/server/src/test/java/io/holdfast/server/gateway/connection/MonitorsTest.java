package io.holdfast.server.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MonitorsTest {
  @Test
  void theAddressThatHasNotAskedForLongestIsForgotten() {
    Monitors monitors = new Monitors();
    for (int i = 0; i < Monitors.ADDRESSES_MAX; i++) {
      monitors.add("once-" + i);
      monitors.add("regular");
    }
    assertThat(monitors.addresses())
        .hasSize(Monitors.ADDRESSES_MAX)
        .contains("regular", "once-1")
        .doesNotContain("once-0");
  }
}
