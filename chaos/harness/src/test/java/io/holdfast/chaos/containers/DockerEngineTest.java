package io.holdfast.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DockerEngineTest {
  @ParameterizedTest
  @CsvSource({", 127.0.0.1", "192.0.2.7, 192.0.2.7", "[2001:db8::7], 2001:db8:0:0:0:0:0:7"})
  void portIsPublishedOnlyOnTheAddressThatClientsDial(@Nullable String remoteHost, String address)
      throws IOException {
    assertThat(DockerEngine.narrowestBinding(Optional.ofNullable(remoteHost)).getHostIp())
        .isEqualTo(address);
  }
}
