package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.CurrentLease;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.LockNames;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.LockRegistry;

/** What {@code docs/integrations/spring.md} promises for Spring Boot 3.5. */
class SpringBoot3Test {
  static class Jobs {
    @HoldfastLock("orders/{id}")
    public String ship(long id) {
      return CurrentLease.get().lock();
    }

    @LeaderOnly("poll")
    public String poll() {
      return "polled";
    }
  }

  /** As an application has it: everything on the class path is configured. */
  @Configuration
  @EnableAutoConfiguration
  static class Application {
    @Bean
    Jobs jobs() {
      return new Jobs();
    }

    @Bean
    LockRegistry lockRegistry(HoldfastClient holdfast) {
      return key -> holdfast.lock(LockNames.of("spring-integration/", key)).asLock();
    }
  }

  @Test
  void lockedMethodsElectionsAndTheRegistryOfThePageWork() {
    assertThat(SpringBootVersion.getVersion()).startsWith("3.5");
    new ApplicationContextRunner()
        .withPropertyValues("holdfast.endpoints=in-memory")
        .withUserConfiguration(Application.class)
        .run(
            context -> {
              Jobs jobs = context.getBean(Jobs.class);
              assertThat(jobs.ship(7)).isEqualTo("orders/7");
              HoldfastElections elections = context.getBean(HoldfastElections.class);
              while (!elections.isLeader("poll")) {
                Thread.onSpinWait();
              }
              assertThat(jobs.poll()).isEqualTo("polled");
              Lock lock = context.getBean(LockRegistry.class).obtain("x");
              assertThat(lock.tryLock()).isTrue();
              lock.unlock();
            });
  }
}
