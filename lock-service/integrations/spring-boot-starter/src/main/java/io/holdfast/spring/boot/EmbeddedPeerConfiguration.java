package io.holdfast.spring.boot;

import io.holdfast.client.HoldfastClient;
import io.holdfast.server.embedded.EmbeddedPeer;
import io.holdfast.server.embedded.EmbeddedPeerBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/**
 * Runs a peer inside the application, as {@code holdfast.embedded.*} describes it. Of the server it
 * may use only the public package: holdfast-embedded relocates the others.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(EmbeddedPeer.class)
@Conditional(OnEmbeddedProperties.class)
@ConditionalOnMissingBean(HoldfastConnectionDetails.class)
@EnableConfigurationProperties(HoldfastEmbeddedProperties.class)
class EmbeddedPeerConfiguration {
  /** Never lazy: the other instances need this peer even if this one takes no lock. */
  @Bean
  @Lazy(false)
  EmbeddedPeer holdfastPeer(
      HoldfastProperties properties,
      HoldfastEmbeddedProperties embedded,
      ObjectProvider<SslBundles> bundles,
      ObjectProvider<HoldfastClientCustomizer> customizers) {
    if (!properties.endpoints().isEmpty()) {
      throw new HoldfastStartException(
          "Both holdfast.endpoints and holdfast.embedded are set.",
          "Remove one of them. The client of an embedded peer uses holdfast.embedded.peers.",
          null);
    }
    EmbeddedPeer peer;
    try {
      peer =
          builder(embedded)
              .clientOptions(
                  it ->
                      HoldfastAutoConfiguration.configureConnected(
                          it, properties, bundles, customizers))
              .start();
    } catch (IllegalArgumentException | IllegalStateException failed) {
      throw new HoldfastStartException(
          "Holdfast cannot be embedded: " + failed.getMessage(),
          "Check holdfast.embedded.directory, .id and .peers. Other keys of the peer are set as"
              + " holdfast.embedded.settings.KEY.",
          failed);
    }
    if (properties.checkAtStart()) {
      awaitReady(peer, embedded.readyTimeout());
    }
    return peer;
  }

  @Bean
  @ConditionalOnMissingBean
  HoldfastClient holdfastClient(EmbeddedPeer peer) {
    return peer.client();
  }

  private static EmbeddedPeerBuilder builder(HoldfastEmbeddedProperties embedded) {
    EmbeddedPeerBuilder builder = EmbeddedPeer.builder();
    // Spring lists the sources by precedence, so the first spelling of a key is set last.
    List<Map.Entry<String, String>> settings = new ArrayList<>(embedded.settings().entrySet());
    Collections.reverse(settings);
    settings.forEach(setting -> builder.set(setting.getKey(), setting.getValue()));
    if (embedded.directory() != null) {
      builder.directory(Path.of(embedded.directory()));
    }
    if (embedded.id() != null) {
      builder.id(embedded.id());
    }
    if (embedded.peers() != null) {
      builder.peers(String.join(",", embedded.peers()));
    }
    return builder;
  }

  private static void awaitReady(EmbeddedPeer peer, Duration timeout) {
    try {
      peer.awaitReady(timeout);
    } catch (TimeoutException | IllegalStateException failed) {
      peer.close();
      throw new HoldfastStartException(
          "Holdfast cannot be used: " + failed.getMessage(),
          "Start the other instances: an existing cluster needs a majority of"
              + " holdfast.embedded.peers. A new one needs all of them, and while they wait,"
              + " 'holdfast init' or POST /v1/cluster/init at "
              + peer.clientAddress()
              + ". Raise"
              + " holdfast.embedded.ready-timeout, or set holdfast.check-at-start=false to start"
              + " without waiting.",
          failed);
    } catch (InterruptedException interrupted) {
      peer.close();
      Thread.currentThread().interrupt();
      throw new HoldfastStartException(
          "Startup was interrupted while waiting for the cluster.", "Start again.", interrupted);
    }
  }
}
