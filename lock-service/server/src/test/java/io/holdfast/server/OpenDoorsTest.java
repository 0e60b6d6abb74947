package io.holdfast.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigException;
import io.holdfast.server.config.ConfigSources;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenDoorsTest {
  @TempDir Path directory;

  @Test
  void aPeerOfThisMachineAloneHasNone() throws Exception {
    assertThat(warnings("127.0.0.1")).isEmpty();
  }

  @Test
  void eachCombinationThatLeavesADoorOpenIsNamed() throws Exception {
    assertThat(warnings("10.0.0.1", "peer.trust-network=true", "auth.enabled=false"))
        .satisfiesExactly(peer -> assertThat(peer).contains("peer port", "peer-tls.enabled"));
    String principals = Files.writeString(directory.resolve("p.json"), "{}").toString();
    assertThat(
            warnings(
                "10.0.0.1",
                "peer.trust-network=true",
                "auth.enabled=true",
                "auth.principals-file=" + principals))
        .satisfiesExactly(
            client -> assertThat(client).contains("unencrypted", "tls.enabled"),
            peer -> assertThat(peer).contains("as any principal"));
    assertThat(
            warnings(
                "127.0.0.1",
                "peer-tls.enabled=true",
                "peer-tls.key-store-file=" + principals,
                "peer-tls.trust-store-file=" + principals,
                "peer-tls.store-password=x"))
        .singleElement()
        .asString()
        .contains("peer-tls.allowed-subjects");
  }

  private static List<String> warnings(String host, String... more) throws ConfigException {
    List<String> flags =
        new ArrayList<>(
            List.of("peer.id=1", "cluster.peers=1=" + host + ":7800:7070", "data.dir=data"));
    flags.addAll(List.of(more));
    return OpenDoors.in(Config.load(new ConfigSources(Optional.empty(), Map.of(), flags)));
  }
}
