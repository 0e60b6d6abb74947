package io.holdfast.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OwnAddressTest {
  private static final Map<String, String> HOSTS =
      Map.of("own", "127.0.1.1", "localhost", "127.0.0.1", "far", "203.0.113.7");

  private static final String SPREAD = "1=own:7800:7070,2=far:7800:7070,3=unknown:7800:7070";

  @Test
  void aPeerThatNoOtherCouldReachIsRefused() {
    assertThatThrownBy(() -> check(SPREAD))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll(
            "own", "127.0.1.1", "/etc/hosts", "peer.bind-host and client.bind-host");
  }

  @Test
  void bindHostsSettleIt() throws ConfigException {
    assertThat(check(SPREAD, "peer.bind-host=0.0.0.0", "client.bind-host=0.0.0.0")).isEmpty();
  }

  @Test
  void aClientPortOnLoopbackIsAWarning() throws ConfigException {
    assertThat(check(SPREAD, "peer.bind-host=0.0.0.0").orElseThrow())
        .contains("set client.bind-host to");
  }

  @Test
  void peersOfOneMachineStartWithAWarning() throws ConfigException {
    assertThat(check("1=own:7800:7070,2=own:7801:7071,3=unknown:7800:7070")).isPresent();
    assertThat(check("1=own:7800:7070")).isPresent();
  }

  @Test
  void loopbackOnPurposeAndOrdinaryNamesAreNotMentioned() throws ConfigException {
    assertThat(check("1=localhost:7800:7070,2=far:7800:7070")).isEmpty();
    assertThat(check("1=far:7800:7070,2=unknown:7800:7070")).isEmpty();
    assertThat(check("1=unknown:7800:7070,2=far:7800:7070")).isEmpty();
  }

  private static Optional<String> check(String peers, String... more) throws ConfigException {
    List<String> flags = new ArrayList<>(List.of(more));
    flags.addAll(
        List.of(
            "peer.id=1",
            "data.dir=data",
            "peer.trust-network=true",
            "auth.enabled=false",
            "cluster.peers=" + peers));
    return OwnAddress.check(
        Config.load(new ConfigSources(Optional.empty(), Map.of(), flags)),
        host -> Optional.ofNullable(HOSTS.get(host)).map(InetAddresses::forString));
  }
}
