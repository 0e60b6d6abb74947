package io.holdfast.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Beyond loopback, nobody is an administrator by default. */
class ClientPortTest {
  private static final String TLS =
      "client.bind-host=0.0.0.0 tls.enabled=true tls.certificate-file=FILE tls.key-file=FILE"
          + " tls.client-ca-file=FILE";

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "client.bind-host=0.0.0.0",
        "client.bind-host=[::]",
        "client.bind-host=127.example.com",
        "cluster.peers=1=10.0.0.1:1:2 peer.trust-network=true",
        TLS,
        TLS + " tls.client-certificates=optional"
      })
  void anOpenPortIsRefused(String settings) throws IOException {
    assertThat(refusedKeys(settings)).containsExactly("auth.enabled");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "client.bind-host=LocalHost",
        "client.bind-host=127.0.0.2",
        "client.bind-host=[0:0:0:0:0:0:0:1]",
        "cluster.peers=1=10.0.0.1:1:2 peer.trust-network=true client.bind-host=[::1]",
        "client.bind-host=0.0.0.0 auth.enabled=false",
        "client.bind-host=0.0.0.0 auth.enabled=true auth.principals-file=FILE",
        TLS + " tls.client-certificates=required"
      })
  void loopbackOrAChoiceIsAccepted(String settings) throws IOException {
    assertThat(refusedKeys(settings)).isEmpty();
  }

  private List<String> refusedKeys(String settings) throws IOException {
    String file = Files.writeString(folder.resolve("file"), "").toString();
    List<String> flags =
        new ArrayList<>(List.of("peer.id=1", "cluster.peers=1=localhost:1:2", "data.dir=data"));
    for (String setting : settings.split(" ", -1)) {
      flags.add(setting.replace("FILE", file));
    }
    try {
      Config.load(new ConfigSources(Optional.empty(), Map.of(), flags));
      return List.of();
    } catch (ConfigException wrong) {
      return wrong.problems().stream().map(ConfigProblem::key).toList();
    }
  }
}
