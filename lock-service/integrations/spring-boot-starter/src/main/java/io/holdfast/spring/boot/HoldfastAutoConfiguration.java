package io.holdfast.spring.boot;

import io.holdfast.client.AccessDeniedException;
import io.holdfast.client.ClientBuilder;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.spring.HoldfastGuards;
import io.holdfast.testing.InMemoryHoldfast;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/**
 * Makes the client, unless the application has one of its own, and lets {@link
 * io.holdfast.spring.HoldfastLock} and {@link io.holdfast.spring.LeaderOnly} work.
 */
@AutoConfiguration
@ConditionalOnProperty(name = "holdfast.enabled", matchIfMissing = true)
@EnableConfigurationProperties(HoldfastProperties.class)
@Import({HoldfastGuards.class, EmbeddedPeerConfiguration.class})
public class HoldfastAutoConfiguration {
  static final String IN_MEMORY = "in-memory";

  @Bean
  static StartupWaits holdfastStartupWaits() {
    return new StartupWaits();
  }

  /** Without sockets, for the tests of applications. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(InMemoryHoldfast.class)
  @ConditionalOnProperty(name = "holdfast.endpoints", havingValue = IN_MEMORY)
  @ConditionalOnMissingBean({HoldfastClient.class, HoldfastConnectionDetails.class})
  static class InMemory {
    @Bean
    @ConditionalOnMissingBean
    InMemoryHoldfast inMemoryHoldfast() {
      return InMemoryHoldfast.inRealTime();
    }

    @Bean
    HoldfastClient holdfastClient(
        InMemoryHoldfast holdfast,
        HoldfastProperties properties,
        ObjectProvider<SslBundles> bundles,
        ObjectProvider<HoldfastClientCustomizer> customizers) {
      return holdfast.newClient(options -> configure(options, properties, bundles, customizers));
    }
  }

  @Bean
  @ConditionalOnMissingBean
  HoldfastClient holdfastClient(
      HoldfastProperties properties,
      ObjectProvider<HoldfastConnectionDetails> connection,
      Environment environment,
      ObjectProvider<SslBundles> bundles,
      ObjectProvider<HoldfastClientCustomizer> customizers) {
    HoldfastConnectionDetails details = connection.getIfAvailable();
    if (details == null && OnEmbeddedProperties.matches(environment)) {
      throw new HoldfastStartException(
          "holdfast.embedded needs holdfast-embedded on the class path.",
          "Add io.holdfast:holdfast-embedded, or remove the properties holdfast.embedded.*.",
          null);
    }
    List<String> endpoints = details == null ? properties.endpoints() : details.getEndpoints();
    HoldfastClient client = build(endpoints, properties, bundles, customizers);
    if (properties.checkAtStart()) {
      requireAnswer(client, endpoints);
    }
    return client;
  }

  private static HoldfastClient build(
      List<String> endpoints,
      HoldfastProperties properties,
      ObjectProvider<SslBundles> bundles,
      ObjectProvider<HoldfastClientCustomizer> customizers) {
    if (endpoints.isEmpty()) {
      throw new HoldfastStartException(
          "The property holdfast.endpoints is not set.",
          "List the client ports of your peers, for instance"
              + " holdfast.endpoints=localhost:7070,localhost:7071,localhost:7072. In tests, use"
              + " holdfast.endpoints=in-memory and add holdfast-testing to the test class path.",
          null);
    }
    if (endpoints.contains(IN_MEMORY)) {
      throw new HoldfastStartException(
          "holdfast.endpoints=in-memory needs holdfast-testing on the class path.",
          "Add io.holdfast:holdfast-testing in scope test, or list the client ports of your peers.",
          null);
    }
    try {
      ClientBuilder options = HoldfastClient.builder();
      options.endpoints(endpoints.toArray(String[]::new));
      return configureConnected(options, properties, bundles, customizers).build();
    } catch (IllegalArgumentException wrong) {
      throw new HoldfastStartException(
          "Holdfast is not configured correctly: " + wrong.getMessage(),
          "Correct holdfast.endpoints, or the holdfast.* property named in the message.",
          wrong);
    }
  }

  private static ClientBuilder configure(
      ClientBuilder options,
      HoldfastProperties properties,
      ObjectProvider<SslBundles> bundles,
      ObjectProvider<HoldfastClientCustomizer> customizers) {
    options.sessionTtl(properties.sessionTtl()).requestTimeout(properties.requestTimeout());
    if (properties.ownerName() != null) {
      options.ownerName(properties.ownerName());
    }
    if (properties.bearerTokenFile() != null) {
      options.bearerTokenFile(Path.of(properties.bearerTokenFile()));
    } else if (properties.bearerToken() != null) {
      options.bearerToken(properties.bearerToken());
    }
    if (properties.sslBundle() != null) {
      options.tlsSupplier(reloading(bundles.getObject(), properties.sslBundle()));
    } else {
      useTlsFiles(options, properties);
    }
    customizers.orderedStream().forEach(customizer -> customizer.customize(options));
    return options;
  }

  /** The context of the bundle's latest version. */
  private static Supplier<SSLContext> reloading(SslBundles bundles, String name) {
    AtomicReference<SSLContext> latest =
        new AtomicReference<>(bundles.getBundle(name).createSslContext());
    bundles.addBundleUpdateHandler(name, bundle -> latest.set(bundle.createSslContext()));
    return () -> Objects.requireNonNull(latest.get());
  }

  private static void useTlsFiles(ClientBuilder options, HoldfastProperties properties) {
    String ca = Objects.requireNonNullElse(properties.tlsCa(), "");
    String certificate = Objects.requireNonNullElse(properties.tlsCertificate(), "");
    String key = Objects.requireNonNullElse(properties.tlsKey(), "");
    if (!ca.isEmpty() && !certificate.isEmpty() && !key.isEmpty()) {
      options.tlsFiles(Path.of(ca), Path.of(certificate), Path.of(key));
    } else if (!certificate.isEmpty() || !key.isEmpty()) {
      throw new IllegalArgumentException(
          "a client certificate needs all of holdfast.tls-ca, holdfast.tls-certificate and"
              + " holdfast.tls-key");
    } else if (!ca.isEmpty()) {
      options.tlsFiles(Path.of(ca));
    }
  }

  /** As {@link #configure}, for a client with sockets. */
  static ClientBuilder configureConnected(
      ClientBuilder options,
      HoldfastProperties properties,
      ObjectProvider<SslBundles> bundles,
      ObjectProvider<HoldfastClientCustomizer> customizers) {
    if (!configure(options, properties, bundles, customizers).usesTls()) {
      refuseBlank("holdfast.tls-ca (HOLDFAST_TLS_CA)", properties.tlsCa());
      refuseBlank(
          "holdfast.tls-certificate (HOLDFAST_TLS_CERTIFICATE)", properties.tlsCertificate());
      refuseBlank("holdfast.tls-key (HOLDFAST_TLS_KEY)", properties.tlsKey());
    }
    return options;
  }

  private static void refuseBlank(String property, @Nullable String value) {
    if ("".equals(value)) {
      throw new IllegalArgumentException(
          property + " is blank; name a PEM file, or unset it to connect without TLS");
    }
  }

  /** Asks a peer for the state of the cluster. */
  private static void requireAnswer(HoldfastClient client, List<String> endpoints) {
    try {
      client.reads().cluster();
    } catch (HoldfastException failed) {
      client.close();
      throw new HoldfastStartException(
          "Holdfast at " + String.join(", ", endpoints) + " cannot be used: " + failed.getMessage(),
          failed instanceof AccessDeniedException
              ? "Check holdfast.bearer-token or holdfast.bearer-token-file, or the certificate in"
                  + " holdfast.tls-certificate or holdfast.ssl-bundle."
              : "Check holdfast.endpoints and that the peers are running ('holdfast dev'"
                  + " starts a local cluster). Use the client port, usually 7070, not the"
                  + " peer port. With holdfast.check-at-start=false the application starts"
                  + " without them.",
          failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      client.close();
      throw new HoldfastStartException(
          "Startup was interrupted while contacting Holdfast.", "Start again.", interrupted);
    }
  }
}
