package io.holdfast.server.security;

import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/** Finds when a certificate chain stops being valid, in seconds since the Unix epoch. */
public final class CertificateExpiry {
  /** Stands for the expiry where there is no certificate. */
  public static final long NONE = 0;

  private CertificateExpiry() {}

  /** The earliest expiry in the chains of the store's keys; {@link #NONE} if it has no key. */
  public static long of(KeyStore store) throws KeyStoreException {
    List<Certificate> certificates = new ArrayList<>();
    for (String alias : Collections.list(store.aliases())) {
      Certificate[] chain = store.getCertificateChain(alias);
      if (chain != null) {
        Collections.addAll(certificates, chain);
      }
    }
    return of(certificates);
  }

  /** The earliest expiry of these certificates. */
  public static long of(Collection<Certificate> certificates) {
    return certificates.stream()
        .filter(X509Certificate.class::isInstance)
        .mapToLong(each -> ((X509Certificate) each).getNotAfter().toInstant().getEpochSecond())
        .min()
        .orElse(NONE);
  }
}
