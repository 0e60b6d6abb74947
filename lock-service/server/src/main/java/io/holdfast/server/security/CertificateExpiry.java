package io.holdfast.server.security;

import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/** Finds when a certificate chain stops being valid, in seconds since the Unix epoch. */
public final class CertificateExpiry {
  /** Stands for the expiry where there is no certificate. */
  public static final long NONE = 0;

  private CertificateExpiry() {}

  /** As {@link #of(Collection, TrustManager[])}, for the chains of the store's keys. */
  public static long of(KeyStore store, TrustManager[] trusted) throws KeyStoreException {
    List<Certificate> certificates = new ArrayList<>();
    for (String alias : Collections.list(store.aliases())) {
      Certificate[] chain = store.getCertificateChain(alias);
      if (chain != null) {
        Collections.addAll(certificates, chain);
      }
    }
    return of(certificates, trusted);
  }

  /**
   * The earliest expiry of a chain and of the trusted CAs. A CA that has expired is left out if
   * another is valid, because it would hide every later expiry.
   */
  public static long of(Collection<Certificate> chain, TrustManager[] trusted) {
    List<X509Certificate> authorities =
        Stream.of(trusted)
            .filter(X509TrustManager.class::isInstance)
            .flatMap(each -> Stream.of(((X509TrustManager) each).getAcceptedIssuers()))
            .toList();
    Instant now = Instant.now();
    List<X509Certificate> valid =
        authorities.stream().filter(each -> each.getNotAfter().toInstant().isAfter(now)).toList();
    List<Certificate> watched = new ArrayList<>(chain);
    watched.addAll(valid.isEmpty() ? authorities : valid);
    return of(watched);
  }

  /** Why a certificate is not valid now, if its dates are the reason. */
  public static Optional<String> outOfDate(X509Certificate certificate) {
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    Instant now = Instant.now();
    if (now.isBefore(from)) {
      return Optional.of("its certificate is not valid before " + from);
    }
    return now.isAfter(until)
        ? Optional.of("its certificate expired at " + until)
        : Optional.empty();
  }

  /** The earliest expiry of these certificates. */
  private static long of(Collection<Certificate> certificates) {
    return certificates.stream()
        .filter(X509Certificate.class::isInstance)
        .mapToLong(each -> ((X509Certificate) each).getNotAfter().toInstant().getEpochSecond())
        .min()
        .orElse(NONE);
  }
}
