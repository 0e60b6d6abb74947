package io.holdfast.spring.boot;

import io.holdfast.client.HoldfastClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/** Shows the state of the cluster in the application's health. For Spring Boot 4. */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnBean(HoldfastClient.class)
@ConditionalOnEnabledHealthIndicator("holdfast")
public class HoldfastHealthAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean(name = "holdfastHealthIndicator")
  HoldfastHealthIndicator holdfastHealthIndicator(
      HoldfastClient client, ObjectProvider<LocalPeer> peer) {
    return new HoldfastHealthIndicator(client, peer.getIfAvailable());
  }
}
