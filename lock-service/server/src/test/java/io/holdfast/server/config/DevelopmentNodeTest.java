package io.holdfast.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DevelopmentNodeTest {
  @TempDir private Path data;

  private Config inImageWith(Map<String, String> variables) throws ConfigException {
    Map<String, String> environment = new HashMap<>(variables);
    environment.put("HOLDFAST_DATA_DIR", data.toString());
    environment.put("HOLDFAST_CLIENT_BIND_HOST", "0.0.0.0");
    return Config.load(
        DevelopmentNode.of(new ConfigSources(Optional.empty(), environment, List.of())));
  }

  @Test
  void needsNoSettingAndHasADirectoryOfItsOwn() throws Exception {
    Config config = inImageWith(Map.of());

    assertThat(config.get(ConfigKeys.DATA_DIR)).isEqualTo(data.resolve("development"));
    assertThat(config.get(ConfigKeys.CLUSTER_AUTO_INIT)).isTrue();
  }

  @Test
  void keepsAuthenticationThatIsConfigured() throws Exception {
    String principals = Files.writeString(data.resolve("p.json"), "{}").toString();
    Config config =
        inImageWith(
            Map.of("HOLDFAST_AUTH_ENABLED", "true", "HOLDFAST_AUTH_PRINCIPALS_FILE", principals));

    assertThat(config.get(ConfigKeys.AUTH_ENABLED)).isTrue();
  }

  @Test
  void refusesTheConfigurationOfACluster() {
    assertThatThrownBy(
            () -> inImageWith(Map.of("HOLDFAST_CLUSTER_PEERS", "1=localhost:1:2,2=localhost:3:4")))
        .hasMessageContaining("--development runs a single node");
  }
}
