package io.holdfast.server.gateway.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DescriptorLimitTest {
  @Test
  void connectionsLeaveDescriptorsToTheLogAndToSnapshots() {
    assertThat(DescriptorLimit.connections(10_000, 1_048_576)).isEqualTo(10_000);
    assertThat(DescriptorLimit.connections(10_000, 4_096)).isEqualTo(3_264);
    assertThat(DescriptorLimit.connections(10_000, 100)).isEqualTo(1);
    assertThat(DescriptorLimit.connections(10_000, DescriptorLimit.needed(10_000)))
        .isEqualTo(10_000);
  }
}
