package io.holdfast.server.transport;

import io.holdfast.server.security.CertificateExpiry;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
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
  private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
  private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
  private static final String ANY_USAGE = "2.5.29.37.0";

  private final KeyStore store;
  private final KeyManagerFactory keys;
  private final List<Certificate> certificates = new ArrayList<>();

  /**
   * How well a key works, from worst to best. A reload never replaces the key in use with one of a
   * lower rank.
   */
  enum Rank {
    UNUSABLE,
    WRONG_SUBJECT,
    OUT_OF_DATE,

    /** It fails only with this peer's trust store, which the others need not share. */
    NOT_TRUSTED,

    /** Java ignores the dates of a certificate that is itself in the trust store. */
    OUT_OF_DATE_BUT_TRUSTED,
    FLAWLESS
  }

  /**
   * @param flaw why the key may not work; null if it is flawless
   * @param othersMayAccept whether its only flaw is that this peer does not trust it
   */
  record Trial(Rank rank, @Nullable String flaw, boolean othersMayAccept) {
    Trial(Rank rank, @Nullable String flaw) {
      this(rank, flaw, false);
    }
  }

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
    for (String alias : Collections.list(store.aliases())) {
      Certificate[] chain = store.getCertificateChain(alias);
      if (chain != null) {
        certificates.addAll(List.of(chain));
      }
    }
  }

  static X509TrustManager trusting(KeyStore store) throws GeneralSecurityException {
    TrustManagerFactory trusted =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trusted.init(store);
    return (X509TrustManager) trusted.getTrustManagers()[0];
  }

  SSLContext context(TrustManager[] trusted) throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trusted, null);
    return context;
  }

  long expirySeconds(TrustManager[] trusted) throws GeneralSecurityException {
    return CertificateExpiry.of(store, trusted);
  }

  /** Trusts the certificates of this key, and no others. */
  TrustManager[] itself() throws GeneralSecurityException {
    return new TrustManager[] {new WithoutIssuers(trusting(store))};
  }

  /**
   * Takes one handshake, and a second one to find out whose fault a failure is.
   *
   * @param subject the one that the other peers expect, if any
   */
  Trial tryWith(TrustManager[] trusted, @Nullable X500Principal subject)
      throws GeneralSecurityException {
    if (certificates.isEmpty()) {
      return new Trial(Rank.UNUSABLE, "it contains no private key");
    }
    try {
      return flawOf(shownTo(trusted), subject, Rank.OUT_OF_DATE_BUT_TRUSTED)
          .orElse(new Trial(Rank.FLAWLESS, null));
    } catch (SSLException refusal) {
      String why = "the trust store does not accept its certificate: " + refusal.getMessage();
      try {
        X509Certificate shown = shownTo(itself());
        return flawOf(shown, subject, Rank.OUT_OF_DATE)
            .or(() -> wrongUsage(shown))
            .orElse(new Trial(Rank.NOT_TRUSTED, why, true));
      } catch (SSLException e) {
        return new Trial(Rank.UNUSABLE, "a TLS 1.3 handshake with it fails: " + e.getMessage());
      }
    }
  }

  private static Optional<Trial> flawOf(
      X509Certificate shown, @Nullable X500Principal subject, Rank ifOutOfDate) {
    if (subject == null || subject.equals(shown.getSubjectX500Principal())) {
      return CertificateExpiry.outOfDate(shown).map(why -> new Trial(ifOutOfDate, why));
    }
    return Optional.of(
        new Trial(
            Rank.WRONG_SUBJECT,
            "its subject is %s, but peer-tls.allowed-subjects names %s"
                .formatted(shown.getSubjectX500Principal(), subject)));
  }

  /** Java checks the usage only of a certificate that it trusts through a CA. */
  private static Optional<Trial> wrongUsage(X509Certificate shown) {
    List<String> usages;
    try {
      usages = shown.getExtendedKeyUsage();
    } catch (CertificateException e) {
      return Optional.empty();
    }
    if (usages == null
        || usages.contains(ANY_USAGE)
        || usages.containsAll(List.of(SERVER_AUTH, CLIENT_AUTH))
        || shown.getIssuerX500Principal().equals(shown.getSubjectX500Principal())) {
      return Optional.empty();
    }
    return Optional.of(
        new Trial(
            Rank.NOT_TRUSTED,
            "the extended key usage of its certificate lacks %s; have it issued with both serverAuth and clientAuth"
                .formatted(usages.contains(CLIENT_AUTH) ? "serverAuth" : "clientAuth")));
  }

  private X509Certificate shownTo(TrustManager[] trusted)
      throws GeneralSecurityException, SSLException {
    return (X509Certificate) shakeHands(context(trusted)).getPeerCertificates()[0];
  }

  /** The certificates of all private keys. */
  List<Certificate> certificates() {
    return certificates;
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
