package io.holdfast.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.boot.availability.LivenessState.BROKEN;
import static org.springframework.boot.availability.LivenessState.CORRECT;
import static org.springframework.boot.availability.ReadinessState.ACCEPTING_TRAFFIC;
import static org.springframework.boot.availability.ReadinessState.REFUSING_TRAFFIC;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.server.embedded.EmbeddedPeer;
import io.holdfast.testing.InMemoryHoldfast;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.SystemEnvironmentPropertySource;

@Tag("slow")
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
    List<Long> tokens = new ArrayList<>();
    for (int run = 0; run < 2; run++) {
      lazy.run(
          context -> {
            assertThat(context.getBeanFactory().containsSingleton("holdfastPeer")).isTrue();
            assertThat(context.getBean(EmbeddedPeer.class).isReady()).isTrue();
            Lease lease = context.getBean(HoldfastClient.class).lock("a").acquire();
            tokens.add(lease.token());
            assertThat(lease.remaining()).isGreaterThan(Duration.ofMinutes(30));
          });
    }
    assertThat(tokens.get(1)).isEqualTo(tokens.get(0) + 1);
  }

  /** One of three peers. */
  private ApplicationContextRunner alone() throws IOException {
    String peers =
        ClusterPlan.onFreePorts("unused", directory, 3).peers().stream()
            .map(it -> it.id() + "=127.0.0.1:" + it.peerPort() + ":" + it.clientPort())
            .collect(Collectors.joining(","));
    return application(
        "holdfast.embedded.directory=" + directory.resolve("alone"),
        "holdfast.embedded.id=2",
        "holdfast.embedded.peers=" + peers);
  }

  @Test
  void missingPeersFailTheStartUnlessTheCheckIsOff() throws IOException {
    ApplicationContextRunner alone =
        alone().withPropertyValues("holdfast.embedded.ready-timeout=50ms");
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
        "needs holdfast-embedded on the class path");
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

  private ApplicationContextRunner probed(ApplicationContextRunner application) {
    return application.withConfiguration(
        AutoConfigurations.of(
            ApplicationAvailabilityAutoConfiguration.class,
            HoldfastAvailabilityAutoConfiguration.class,
            HoldfastHealthAutoConfiguration.class));
  }

  private static List<Object> probes(ApplicationContext context) {
    ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);
    return List.of(
        availability.getLivenessState(),
        availability.getReadinessState(),
        context.getBean(HealthIndicator.class).health().getStatus());
  }

  private static void announceStart(ApplicationContext context) {
    AvailabilityChangeEvent.publish(context, CORRECT);
    AvailabilityChangeEvent.publish(context, ACCEPTING_TRAFFIC);
  }

  @Test
  void theProbesCombineThePeersStateWithTheApplications() throws IOException {
    probed(application())
        .run(
            context -> {
              announceStart(context);
              assertThat(probes(context)).containsExactly(CORRECT, ACCEPTING_TRAFFIC, Status.UP);
              AvailabilityChangeEvent.publish(context, REFUSING_TRAFFIC);
              assertThat(probes(context)).containsExactly(CORRECT, REFUSING_TRAFFIC, Status.UP);
              announceStart(context);
              context.getBean(EmbeddedPeer.class).close();
              assertThat(probes(context)).containsExactly(BROKEN, REFUSING_TRAFFIC, Status.DOWN);
            });
    probed(alone().withPropertyValues("holdfast.check-at-start=false"))
        .run(
            context -> {
              announceStart(context);
              assertThat(probes(context)).containsExactly(CORRECT, REFUSING_TRAFFIC, Status.DOWN);
              assertThat(context.getBean(HealthIndicator.class).health().getDetails())
                  .containsKey("embeddedPeer");
            });
  }

  @Test
  @Timeout(120)
  void aShutdownEndsTheWaitForTheClusterAlsoAfterAChildContextHasStarted() throws IOException {
    assertFails(
        alone()
            .withPropertyValues("holdfast.embedded.ready-timeout=1h")
            .withInitializer(
                context ->
                    context
                        .getBeanFactory()
                        .registerSingleton(
                            "sigterm",
                            (HoldfastClientCustomizer)
                                options -> {
                                  try (var child = new GenericApplicationContext(context)) {
                                    child.refresh();
                                  }
                                  Thread hook = context.getBean(StartupWaits.class).hook();
                                  assertThat(Runtime.getRuntime().removeShutdownHook(hook))
                                      .isTrue();
                                  hook.start();
                                })),
        "Startup was interrupted");
    assertThat(Thread.interrupted()).isTrue();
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
