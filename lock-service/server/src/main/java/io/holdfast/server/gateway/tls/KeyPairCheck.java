package io.holdfast.server.gateway.tls;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.X509KeyManager;

/**
 * Finds a private key that does not belong to its certificate. Java notices only when a client
 * connects, so while an operator replaces the two files one after the other, it would refuse every
 * client.
 */
final class KeyPairCheck {
  private static final String[] KEY_TYPES = {"EC", "RSA", "EdDSA"};
  private static final byte[] ANYTHING = {1, 2, 3};

  private KeyPairCheck() {}

  /**
   * @return the certificates in the chains of the keys
   * @throws GeneralSecurityException if a key does not match its certificate
   */
  static List<Certificate> require(KeyManagerFactory keys) throws GeneralSecurityException {
    List<Certificate> certificates = new ArrayList<>();
    for (KeyManager manager : keys.getKeyManagers()) {
      if (manager instanceof X509KeyManager pairs) {
        for (String type : KEY_TYPES) {
          String[] aliases = pairs.getServerAliases(type, null);
          for (String alias : aliases == null ? new String[0] : aliases) {
            require(pairs.getPrivateKey(alias), pairs.getCertificateChain(alias));
            certificates.addAll(List.of(pairs.getCertificateChain(alias)));
          }
        }
      }
    }
    return certificates;
  }

  private static void require(PrivateKey key, X509Certificate[] chain)
      throws GeneralSecurityException {
    X509Certificate certificate = chain[0];
    Signature signature =
        Signature.getInstance(
            switch (key.getAlgorithm()) {
              case "RSA" -> "SHA256withRSA";
              case "EC" -> "SHA256withECDSA";
              default -> key.getAlgorithm();
            });
    signature.initSign(key);
    signature.update(ANYTHING);
    byte[] signed = signature.sign();
    boolean matches = key.getAlgorithm().equals(certificate.getPublicKey().getAlgorithm());
    if (matches) {
      signature.initVerify(certificate);
      signature.update(ANYTHING);
      matches = signature.verify(signed);
    }
    if (!matches) {
      throw new GeneralSecurityException(
          "the private key does not match the certificate of "
              + certificate.getSubjectX500Principal()
              + (chain.length > 1 ? ", which is the first of the chain; CAs must come last" : ""));
    }
  }
}
