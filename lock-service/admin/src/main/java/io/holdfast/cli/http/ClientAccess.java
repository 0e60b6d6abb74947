package io.holdfast.cli.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The CA and the token with which a client reaches a cluster. Safe for use by several threads. */
public final class ClientAccess {
  /** For peers without TLS and authentication. */
  public static final ClientAccess PLAIN =
      new ClientAccess(Optional.empty(), Optional.empty(), Optional.empty());

  private final Optional<Path> caFile;
  private final Optional<SSLContext> tls;
  private final Optional<String> token;

  /** Only the requests of one {@link HttpApi} share a TLS connection. */
  private final Map<Target, AdminClient> admins = new ConcurrentHashMap<>();

  private record Target(String address, Duration timeout) {}

  private ClientAccess(Optional<Path> caFile, Optional<SSLContext> tls, Optional<String> token) {
    this.caFile = caFile;
    this.tls = tls;
    this.token = token;
  }

  /**
   * Access by TLS.
   *
   * @param caFile one certificate, PEM
   */
  public static ClientAccess trusting(Path caFile, Optional<String> token) throws IOException {
    try (InputStream pem = Files.newInputStream(caFile)) {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return new ClientAccess(Optional.of(caFile), Optional.of(context), token);
    } catch (GeneralSecurityException e) {
      throw new IOException("the certificate " + caFile + " cannot be read", e);
    }
  }

  public Optional<Path> caFile() {
    return caFile;
  }

  public Optional<SSLContext> tls() {
    return tls;
  }

  public Optional<String> token() {
    return token;
  }

  /** The URI of the peer at {@code host:port}. */
  public URI endpoint(String address) {
    return URI.create((tls.isEmpty() ? "http://" : "https://") + address);
  }

  /** Requests that fail over between the peers at these {@code host:port}. */
  public HttpApi http(List<String> addresses, Duration timeout) {
    List<URI> endpoints = addresses.stream().map(this::endpoint).toList();
    return new HttpApi(endpoints, timeout, token.orElse(null), tls);
  }

  /** A client that sends each request once, to the peer at {@code host:port}. */
  public AdminClient adminAt(String address, Duration timeout) {
    return admins.computeIfAbsent(
        new Target(address, timeout),
        any -> new AdminClient(http(List.of(address), timeout)).at(endpoint(address)));
  }
}
