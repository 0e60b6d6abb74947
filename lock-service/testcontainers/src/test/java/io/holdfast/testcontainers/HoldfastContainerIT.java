package io.holdfast.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.spring.boot.HoldfastAutoConfiguration;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.testcontainers.lifecycle.TestcontainersLifecycleApplicationContextInitializer;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.DockerImageName;

@Tag("slow")
class HoldfastContainerIT {
  private static final String IMAGE = "holdfast/peer";
  private static boolean built;

  @BeforeEach
  void buildImage() throws Exception {
    assumeTrue(
        DockerClientFactory.instance().isDockerAvailable(), "Docker (docker/start-docker.sh)");
    if (!built) {
      Process build =
          new ProcessBuilder("../../docker/build-images.sh", "peer")
              .redirectErrorStream(true)
              .start();
      String output = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(build.waitFor()).as(output).isZero();
      built = true;
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class Containers {
    @Bean
    @ServiceConnection
    HoldfastContainer holdfast() {
      return new HoldfastContainer(IMAGE).withSetting("cluster.id", "of-the-test");
    }
  }

  @Test
  void aServiceConnectionReplacesTheEndpointsOfTheApplication() {
    new ApplicationContextRunner()
        .withInitializer(new TestcontainersLifecycleApplicationContextInitializer())
        .withUserConfiguration(Containers.class)
        .withConfiguration(
            AutoConfigurations.of(
                ServiceConnectionAutoConfiguration.class, HoldfastAutoConfiguration.class))
        .withPropertyValues("holdfast.endpoints=not an address")
        .run(
            context -> {
              HoldfastContainer container = context.getBean(HoldfastContainer.class);
              assertThat(container.getLogs()).contains("of cluster of-the-test started");
              Lease lease = context.getBean(HoldfastClient.class).lock("a").acquire();
              try (HoldfastClient other = HoldfastClient.connect(container.getEndpoint())) {
                assertThat(other.check("a", lease.token())).isTrue();
                assertThat(other.lock("a").tryAcquire()).isEmpty();
              }
            });
  }

  @Test
  void aWrongSettingFailsTheStartWithTheExplanationOfTheNode() {
    try (HoldfastContainer container = new HoldfastContainer(IMAGE)) {
      container.withSetting("limit.lock", "1");
      assertThatThrownBy(container::start)
          .hasStackTraceContaining("did you mean HOLDFAST_LIMIT_LOCKS?");
    }
  }

  @Test
  void aMissingImageIsPulledUnlessItHasTheLocalName() {
    // Resolving the name is what pulls.
    assertThat(new HoldfastContainer(IMAGE + ":missing").getDockerImageName())
        .endsWith(IMAGE + ":missing");
    assertThat(HoldfastContainer.isLocalBuild(DockerImageName.parse("registry.example/" + IMAGE)))
        .isFalse();
  }

  private static GenericContainer<?> plainImage() {
    return new GenericContainer<>(IMAGE)
        .withExposedPorts(HoldfastContainer.CLIENT_PORT)
        .waitingFor(new UntilReady().withStartupTimeout(Duration.ofMinutes(2)));
  }

  @Test
  void onRequestTheImageIsADevelopmentNodeBehindAMappedPort() throws Exception {
    try (GenericContainer<?> container = plainImage().withCommand("server", "--development")) {
      container.start();
      assertThat(container.getLogs()).containsPattern("WARN .*FOR DEVELOPMENT ONLY");
      try (HoldfastClient client =
          HoldfastClient.connect(container.getHost() + ":" + container.getFirstMappedPort())) {
        assertThat(client.lock("a").acquire().token()).isEqualTo(1);
      }
    }
  }

  @Test
  void theImageWithoutSettingsStartsNoNode() {
    try (GenericContainer<?> container = plainImage()) {
      assertThatThrownBy(container::start).hasStackTraceContaining("server --development");
    }
  }
}
