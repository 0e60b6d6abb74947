package io.holdfast.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.server.config.ConfigKey;
import io.holdfast.server.config.ConfigKeys;
import io.holdfast.server.embedded.EmbeddedPeer;
import io.holdfast.testing.InMemoryHoldfast;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class EmbeddedPeerConfigurationTest {
  @TempDir private Path directory;

  private ApplicationContextRunner application(String... properties) {
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
        .withPropertyValues("holdfast.embedded.directory=" + directory)
        .withPropertyValues(properties);
  }

  private static void assertFails(ApplicationContextRunner application, String message) {
    application.run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
  }

  @Test
  void aDirectoryGivesASingleNodeThatStartsEagerlyAndStopsWithTheApplication() {
    ApplicationContextRunner lazy =
        application("holdfast.session-ttl=1h")
            .withInitializer(
                it ->
                    it.addBeanFactoryPostProcessor(
                        new LazyInitializationBeanFactoryPostProcessor()));
    for (long token : new long[] {1, 2}) {
      lazy.run(
          context -> {
            assertThat(context.getBeanFactory().containsSingleton("holdfastPeer")).isTrue();
            assertThat(context.getBean(EmbeddedPeer.class).isReady()).isTrue();
            Lease lease = context.getBean(HoldfastClient.class).lock("a").acquire();
            assertThat(lease.token()).isEqualTo(token);
            assertThat(lease.remaining()).isGreaterThan(Duration.ofMinutes(30));
          });
    }
  }

  @Test
  void missingPeersFailTheStartUnlessTheCheckIsOff() throws IOException {
    String peers =
        ClusterPlan.onFreePorts("unused", directory, 3).peers().stream()
            .map(it -> it.id() + "=127.0.0.1:" + it.peerPort() + ":" + it.clientPort())
            .collect(Collectors.joining(","));
    ApplicationContextRunner alone =
        application(
            "holdfast.embedded.id=2",
            "holdfast.embedded.peers=" + peers,
            "holdfast.embedded.ready-timeout=50ms");
    assertFails(alone, "not ready after 50 ms");
    alone
        .withPropertyValues("holdfast.check-at-start=false")
        .run(context -> assertThat(context.getBean(EmbeddedPeer.class).isReady()).isFalse());
  }

  @Test
  void mistakesAreExplained() {
    assertFails(application("holdfast.embedded.id=2"), "no peers are configured");
    assertFails(application("holdfast.embedded.id=1", "holdfast.embedded.peers="), "it is empty");
    assertFails(application("holdfast.embedded.peer=x"), "holdfast.embedded.peer");
    assertFails(application("holdfast.embedded.settings.limit.lock=1"), "did you mean limit.locks");
    assertFails(application("holdfast.endpoints=localhost:1"), "Both holdfast.endpoints and");
    assertFails(
        application().withClassLoader(new FilteredClassLoader(EmbeddedPeer.class)),
        "needs holdfast-server on the class path");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aSettingWithHyphensMayComeFromTheEnvironmentAndOverridesAFile() {
    for (String key : List.of("LIMIT_LOCKS_PER_SESSION", "LIMIT_LOCKSPERSESSION")) {
      var variables =
          new SystemEnvironmentPropertySource(
              "test-systemEnvironment", Map.of("HOLDFAST_EMBEDDED_SETTINGS_" + key, "many"));
      assertFails(
          application("holdfast.embedded.settings.limit.locks-per-session=few")
              .withInitializer(it -> it.getEnvironment().getPropertySources().addFirst(variables)),
          "cannot be embedded: limit.locks-per-session = \"many\" is not valid");
    }
  }

  @Test
  void noTwoKeysDifferOnlyInTheirSeparators() {
    for (ConfigKey<?> key : ConfigKeys.ALL) {
      assertThat(EmbeddedPeerConfiguration.key(key.name().replace('-', '.'))).isEqualTo(key.name());
    }
  }

  @Test
  void testsReplaceThePeerWithTheInMemoryServiceOrAServiceConnection() {
    application("holdfast.endpoints=in-memory")
        .run(
            context ->
                assertThat(context)
                    .hasSingleBean(InMemoryHoldfast.class)
                    .doesNotHaveBean(EmbeddedPeer.class));
    assertFails(
        application().withBean(HoldfastConnectionDetails.class, () -> () -> List.of("no-port")),
        "no-port");
    assertThat(directory).isEmptyDirectory();
  }
}
