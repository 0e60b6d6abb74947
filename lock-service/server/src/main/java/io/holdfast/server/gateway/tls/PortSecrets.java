package io.holdfast.server.gateway.tls;

import io.holdfast.client.internal.files.PemFile;
import io.holdfast.client.internal.files.TlsFiles;
import io.holdfast.server.config.TextFiles;
import io.holdfast.server.gateway.access.GatewayException;
import io.holdfast.server.gateway.access.GatewaySettings;
import io.holdfast.server.security.CertificateExpiry;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key and the trust of the client port, as read from their files. Each is renewed by itself.
 */
public record PortSecrets(Key key, Optional<Trust> trust) {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.gateway");

  public record Key(List<Certificate> chain, KeyManagerFactory managers) {}

  record Trust(List<Certificate> authorities, TrustManager manager) {}

  public static PortSecrets read(GatewaySettings.Tls tls) throws GatewayException {
    try {
      Key key = readKey(tls);
      Optional<Trust> trust = readTrust(tls);
      return new PortSecrets(chooseProvider(tls, key), trust);
    } catch (IOException | GeneralSecurityException e) {
      throw new GatewayException("cannot load the files of tls.*: " + e.getMessage(), e);
    }
  }

  /**
   * Reads the files again, and keeps what is unchanged or has no working successor.
   *
   * @param refusals gets the reasons
   */
  public PortSecrets renewed(GatewaySettings.Tls tls, List<String> refusals) {
    Key nextKey = key;
    try {
      Key read = readKey(tls);
      Optional<String> flaw = flawOf(read);
      if (flaw.isPresent() && flawOf(key).isEmpty()) {
        refusals.add(tls.certificateFile() + " cannot be used: " + flaw.get());
      } else if (!read.chain().equals(key.chain())) {
        nextKey = forProviderInUse(tls, read);
      }
    } catch (IOException | GeneralSecurityException e) {
      refusals.add(String.valueOf(e.getMessage()));
    }
    Optional<Trust> nextTrust = trust;
    try {
      Optional<Trust> read = readTrust(tls);
      if (!read.map(Trust::authorities).equals(trust.map(Trust::authorities))) {
        nextTrust = read;
      }
    } catch (IOException | GeneralSecurityException e) {
      refusals.add(String.valueOf(e.getMessage()));
    }
    return new PortSecrets(nextKey, nextTrust);
  }

  /** Why handshakes will fail now. */
  public Optional<String> flaw() {
    return flawOf(key).map(why -> "clients will refuse the client port: " + why);
  }

  public long expirySeconds() {
    return CertificateExpiry.of(
        key.chain(), trust.stream().map(Trust::manager).toArray(TrustManager[]::new));
  }

  /** Clients need not use the rest of the chain. */
  private static Optional<String> flawOf(Key key) {
    return key.chain().stream()
        .findFirst()
        .flatMap(first -> CertificateExpiry.outOfDate((X509Certificate) first));
  }

  private static PemFile pem(Path file) throws IOException {
    String text;
    try {
      text = TextFiles.read(file, PemFile.BYTES_MAX);
    } catch (IOException e) {
      throw new IOException(file + " cannot be read as PEM: " + e.getMessage(), e);
    }
    return PemFile.parse(file, text);
  }

  private static Key readKey(GatewaySettings.Tls tls) throws IOException, GeneralSecurityException {
    KeyManagerFactory keys = TlsFiles.keys(pem(tls.certificateFile()), pem(tls.keyFile()));
    return new Key(KeyPairCheck.require(keys), keys);
  }

  private static Optional<Trust> readTrust(GatewaySettings.Tls tls)
      throws IOException, GeneralSecurityException {
    if (tls.clientCaFile().isEmpty()) {
      return Optional.empty();
    }
    List<Certificate> authorities = pem(tls.clientCaFile().get()).certificates();
    return Optional.of(new Trust(authorities, TlsFiles.trusting(authorities)));
  }

  private static Key chooseProvider(GatewaySettings.Tls tls, Key key)
      throws GeneralSecurityException {
    Optional<String> obstacle = BoringSsl.obstacle(tls, key.managers());
    LOG.info(
        "TLS provider of the client port: {}",
        obstacle.map(why -> "JDK (" + why + ")").orElse("BoringSSL"));
    return obstacle.isPresent() ? key : new Key(key.chain(), BoringSsl.adopt(key.managers()));
  }

  /** The provider that was chosen at the start stays, because clients depend on its algorithms. */
  private Key forProviderInUse(GatewaySettings.Tls tls, Key next) throws GeneralSecurityException {
    if (!BoringSsl.hasAdopted(key.managers())) {
      return next;
    }
    if (!BoringSsl.completesHandshake(next.managers())) {
      throw new KeyException(
          tls.keyFile()
              + " cannot be used by BoringSSL; restart the peer, which then chooses the JDK's provider");
    }
    return new Key(next.chain(), BoringSsl.adopt(next.managers()));
  }
}
