package io.holdfast.client.internal.files;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * What a CA file says for one purpose.
 *
 * @param trusted the certificates at which a chain may end
 * @param rejected the CAs through which it must not pass
 */
public record Authorities(List<X509Certificate> trusted, List<X509Certificate> rejected) {
  /** Whose certificates are verified. */
  public enum Purpose {
    SERVERS("2b06010505070301"),
    CLIENTS("2b06010505070302");

    private static final String ANY = "551d2500";
    private final String identifier;

    Purpose(String identifier) {
      this.identifier = identifier;
    }

    /**
     * OpenSSL's settings may have a list of the only trusted purposes, and one of rejected ones.
     */
    boolean isAllowedBy(Der settings) {
      return settings.children().stream()
          .allMatch(
              field ->
                  switch (field.tag()) {
                    case Der.SEQUENCE -> isIn(field);
                    case Der.FIRST_OPTION -> !isIn(field);
                    default -> true;
                  });
    }

    private boolean isIn(Der list) {
      return list.children().stream()
          .map(purpose -> HexFormat.of().formatHex(purpose.content()))
          .anyMatch(purpose -> purpose.equals(identifier) || purpose.equals(ANY));
    }
  }

  /** Verifies chains against these CAs. */
  public TrustManager trustManager() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (X509Certificate certificate : trusted) {
      store.setCertificateEntry("ca-" + store.size(), certificate);
    }
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    TrustManager manager = factory.getTrustManagers()[0];
    return rejected.isEmpty() ? manager : new Rejecting((X509ExtendedTrustManager) manager);
  }

  /** By name and key, because a CA may have several certificates. */
  private boolean rejects(X509Certificate ca) {
    return rejected.stream()
        .anyMatch(
            it ->
                it.getSubjectX500Principal().equals(ca.getSubjectX500Principal())
                    && it.getPublicKey().equals(ca.getPublicKey()));
  }

  /** Removes the rejected CAs from a presented chain, so that no path through them is found. */
  private final class Rejecting extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager verifier;

    Rejecting(X509ExtendedTrustManager verifier) {
      this.verifier = verifier;
    }

    private X509Certificate[] usable(X509Certificate[] chain) throws CertificateException {
      if (trusted.isEmpty()) { // The verifier would throw an unchecked exception.
        throw new CertificateException("the CA file rejects all its certificates");
      }
      return IntStream.range(0, chain.length)
          .filter(i -> i == 0 || !rejects(chain[i]))
          .mapToObj(i -> chain[i])
          .toArray(X509Certificate[]::new);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return verifier.getAcceptedIssuers();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      verifier.checkClientTrusted(usable(chain), type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      verifier.checkClientTrusted(usable(chain), type, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      verifier.checkClientTrusted(usable(chain), type, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      verifier.checkServerTrusted(usable(chain), type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      verifier.checkServerTrusted(usable(chain), type, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      verifier.checkServerTrusted(usable(chain), type, engine);
    }
  }
}
