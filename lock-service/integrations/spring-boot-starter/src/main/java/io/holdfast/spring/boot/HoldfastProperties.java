package io.holdfast.spring.boot;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of the client.
 *
 * @param endpoints Client ports of some or all peers, as host:port. One that works is enough.
 * @param sessionTtl How soon the locks of a process that died are free, from 200ms to 1d.
 * @param requestTimeout How long a request is tried before it counts as failed, from 100ms to 1h.
 * @param ownerName What operators see as the owner of locks. Process id and host if not set.
 * @param bearerToken Credentials, if the cluster wants them.
 * @param sslBundle Name of the SSL bundle with which to connect. Replaces the TLS files.
 * @param checkAtStart Whether the application ends at its start if no peer answers.
 * @param observations Whether acquires and holds are observed with Micrometer.
 * @param integrationPrefix What stands before the names of Spring Integration's locks.
 * @param shedlockPrefix What stands before the names of ShedLock's locks.
 * @param bearerTokenFile File with the token, reread for each connection. Replaces bearer-token.
 * @param tlsCa PEM file of the trusted CAs, reread for each connection. Turns TLS on.
 * @param tlsCertificate PEM file of this client's certificate chain, for mutual TLS.
 * @param tlsKey PEM file of this client's private key, without a password.
 */
@ConfigurationProperties("holdfast")
public record HoldfastProperties(
    @DefaultValue List<String> endpoints,
    @DefaultValue("10s") Duration sessionTtl,
    @DefaultValue("10s") Duration requestTimeout,
    @Nullable String ownerName,
    @Nullable String bearerToken,
    @Nullable String sslBundle,
    @DefaultValue("true") boolean checkAtStart,
    @DefaultValue("false") boolean observations,
    @DefaultValue("spring-integration/") String integrationPrefix,
    @DefaultValue("shedlock/") String shedlockPrefix,
    @Nullable String bearerTokenFile,
    @Nullable String tlsCa,
    @Nullable String tlsCertificate,
    @Nullable String tlsKey) {
  /** An empty value counts as not set. Empty TLS files stay empty, so that they are refused. */
  public HoldfastProperties {
    endpoints = endpoints.stream().map(String::strip).filter(it -> !it.isEmpty()).toList();
    bearerToken = stripped(bearerToken);
    bearerTokenFile = stripped(bearerTokenFile);
    tlsCa = tlsCa == null ? null : tlsCa.strip();
    tlsCertificate = tlsCertificate == null ? null : tlsCertificate.strip();
    tlsKey = tlsKey == null ? null : tlsKey.strip();
  }

  /** Masks the token. */
  @Override
  public String toString() {
    return "HoldfastProperties[endpoints=%s, sessionTtl=%s, requestTimeout=%s, bearerToken=%s]"
        .formatted(endpoints, sessionTtl, requestTimeout, bearerToken == null ? null : "******");
  }

  private static @Nullable String stripped(@Nullable String value) {
    return value == null || value.isBlank() ? null : value.strip();
  }
}
