package io.holdfast.spring.boot;

import io.holdfast.server.embedded.EmbeddedPeer;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.context.annotation.Bean;
import org.springframework.util.function.SingletonSupplier;

/** Makes the state of an embedded peer part of the application's liveness and readiness. */
@AutoConfiguration(
    after = HoldfastAutoConfiguration.class,
    before = ApplicationAvailabilityAutoConfiguration.class)
@ConditionalOnProperty(name = "holdfast.enabled", matchIfMissing = true)
@ConditionalOnClass(EmbeddedPeer.class)
@ConditionalOnSingleCandidate(EmbeddedPeer.class)
public class HoldfastAvailabilityAutoConfiguration {
  /** Gets the peer late, because the beans that configure it may use the availability. */
  @Bean
  LocalPeer holdfastLocalPeer(ObjectProvider<EmbeddedPeer> provider) {
    Supplier<EmbeddedPeer> peer = SingletonSupplier.of(provider::getObject)::obtain;
    return new LocalPeer() {
      @Override
      public boolean isLive() {
        return peer.get().isLive();
      }

      @Override
      public boolean isReady() {
        return peer.get().isReady();
      }

      @Override
      public String status() {
        return peer.get().status();
      }
    };
  }

  /** Has the name of the bean that it replaces. */
  @Bean
  @ConditionalOnMissingBean(ApplicationAvailability.class)
  PeerAvailability applicationAvailability(LocalPeer peer) {
    return new PeerAvailability(peer);
  }
}
