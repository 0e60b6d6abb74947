package io.holdfast.server.transport;

import io.holdfast.server.security.CertificateExpiry;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** A peer's key store, which can be tried in a handshake with itself. */
final class PeerKey {
  private static final int STEPS_MAX = 1_000;
  private static final int FLIGHT_BYTES_MAX = 128 << 10;

  private final KeyStore store;
  private final KeyManagerFactory keys;

  /**
   * Why a key may not work.
   *
   * @param isCertain false if it only fails with this peer's trust store, which the others need not
   *     share
   */
  record Flaw(String text, boolean isCertain) {}

  /** Names no CA to the other side, which would show only a certificate that this CA has signed. */
  private record WithoutIssuers(X509TrustManager checks) implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      checks.checkClientTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      checks.checkServerTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }

  PeerKey(KeyStore store, char[] password) throws GeneralSecurityException {
    this.store = store;
    this.keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, password);
  }

  static TrustManager[] trusting(KeyStore store) throws GeneralSecurityException {
    TrustManagerFactory trusted =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trusted.init(store);
    return trusted.getTrustManagers();
  }

  SSLContext context(TrustManager[] trusted) throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trusted, null);
    return context;
  }

  long expirySeconds(TrustManager[] trusted) throws GeneralSecurityException {
    return CertificateExpiry.of(store, trusted);
  }

  /**
   * @param subject the one that the other peers expect, if any
   */
  Optional<Flaw> flaw(TrustManager[] trusted, @Nullable X500Principal subject) {
    Optional<String> own = ownFlaw(subject);
    if (own.isPresent()) {
      return Optional.of(new Flaw(own.get(), true));
    }
    try {
      shakeHands(context(trusted));
      return Optional.empty();
    } catch (GeneralSecurityException | SSLException e) {
      return Optional.of(
          new Flaw("the trust store does not accept its certificate: " + e.getMessage(), false));
    }
  }

  /**
   * Whether links with this key work. Java ignores the dates of a certificate that is itself
   * trusted.
   */
  boolean works(TrustManager[] trusted, @Nullable X500Principal subject) {
    try {
      SSLSession session = shakeHands(context(trusted));
      return subject == null || subject.equals(session.getPeerPrincipal());
    } catch (GeneralSecurityException | SSLException e) {
      return false;
    }
  }

  private Optional<String> ownFlaw(@Nullable X500Principal subject) {
    try {
      if (!hasKey()) {
        return Optional.of("it contains no private key");
      }
      TrustManager[] itself = {new WithoutIssuers((X509TrustManager) trusting(store)[0])};
      X509Certificate shown =
          (X509Certificate) shakeHands(context(itself)).getPeerCertificates()[0];
      return subject == null || subject.equals(shown.getSubjectX500Principal())
          ? CertificateExpiry.outOfDate(shown)
          : Optional.of(
              "its subject is %s, but peer-tls.allowed-subjects names %s"
                  .formatted(shown.getSubjectX500Principal(), subject));
    } catch (GeneralSecurityException | SSLException e) {
      return Optional.of("a TLS 1.3 handshake with it fails: " + e.getMessage());
    }
  }

  private boolean hasKey() throws GeneralSecurityException {
    for (String alias : Collections.list(store.aliases())) {
      if (store.getCertificateChain(alias) != null) {
        return true;
      }
    }
    return false;
  }

  /** Takes both roles, as a peer does, and returns the session of the accepting side. */
  private static SSLSession shakeHands(SSLContext context) throws SSLException {
    SSLEngine dialing = context.createSSLEngine();
    dialing.setUseClientMode(true);
    SSLEngine accepting = context.createSSLEngine();
    accepting.setUseClientMode(false);
    accepting.setNeedClientAuth(true);
    accepting.setEnabledProtocols(new String[] {PeerCertificates.PROTOCOL});
    dialing.beginHandshake();
    accepting.beginHandshake();
    ByteBuffer there = ByteBuffer.allocate(FLIGHT_BYTES_MAX);
    ByteBuffer back = ByteBuffer.allocate(FLIGHT_BYTES_MAX);
    for (int step = 0; step < STEPS_MAX; step++) {
      step(dialing, back, there);
      step(accepting, there, back);
      if (accepting.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING) {
        return accepting.getSession();
      }
    }
    throw new SSLException("the handshake does not end");
  }

  private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    switch (engine.getHandshakeStatus()) {
      case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
      case NEED_TASK -> Optional.ofNullable(engine.getDelegatedTask()).ifPresent(Runnable::run);
      default -> {
        engine.unwrap(
            in.flip(), ByteBuffer.allocate(engine.getSession().getApplicationBufferSize()));
        in.compact();
      }
    }
  }
}
