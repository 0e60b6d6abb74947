package io.holdfast.client.internal.files;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * TLS by certificates and keys in PEM files, as openssl writes them. The context stays the same
 * object until the content changes, so that connections and TLS sessions can be reused.
 */
public final class TlsFiles implements Reread.Source<SSLContext> {
  private static final List<String> KEY_ALGORITHMS = List.of("EC", "RSA", "Ed25519");

  /** It protects nothing, but some providers refuse a short one. */
  private static final String STORE_PASSWORD = "only-kept-in-memory";

  /**
   * The files of a client's own identity, which may be one file.
   *
   * @param certificate the certificate to present, followed by its intermediate CAs
   * @param key its private key, in PKCS #8, PKCS #1 or SEC 1, without a password
   */
  public record Own(Path certificate, Path key) {}

  private record Content(
      List<Certificate> authorities, List<Certificate> chain, @Nullable PrivateKey key) {}

  private record Loaded(Content content, SSLContext context, boolean keyMatches) {}

  private final Path authorities;
  private final @Nullable Own own;
  private @Nullable Loaded loaded;

  private TlsFiles(Path authorities, @Nullable Own own) {
    this.authorities = authorities;
    this.own = own;
  }

  /**
   * Reads the files for the first time.
   *
   * @param authorities the certificates to trust
   * @param warn receives the failures of later reads
   */
  public static Reread<SSLContext> open(Path authorities, @Nullable Own own, Consumer<String> warn)
      throws IOException {
    return new Reread<>(new TlsFiles(authorities, own), warn);
  }

  /** Reads the files once. */
  public static SSLContext context(Path authorities, @Nullable Own own) throws IOException {
    return new TlsFiles(authorities, own).read();
  }

  /** A certificate chain and its key, without checking that they match. */
  public static KeyManagerFactory keys(PemFile chain, PemFile key)
      throws IOException, GeneralSecurityException {
    return keysOf(chain.certificates(), privateKey(key));
  }

  /** Verifies chains against these CAs. */
  public static TrustManager trusting(List<Certificate> authorities)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (Certificate certificate : authorities) {
      store.setCertificateEntry("ca-" + store.size(), certificate);
    }
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory.getTrustManagers()[0];
  }

  @Override
  public List<Path> files() {
    return own == null ? List.of(authorities) : List.of(authorities, own.certificate(), own.key());
  }

  @Override
  public SSLContext read() throws IOException {
    try {
      Content content =
          new Content(
              PemFile.read(authorities).certificates(),
              own == null ? List.of() : PemFile.read(own.certificate()).certificates(),
              own == null ? null : privateKey(PemFile.read(own.key())));
      if (loaded == null || !loaded.content().equals(content)) {
        loaded = new Loaded(content, contextOf(content), keyMatches(content));
      }
      return loaded.context();
    } catch (GeneralSecurityException e) {
      throw new IOException(files() + " cannot be used for TLS: " + e.getMessage(), e);
    }
  }

  /** A certificate and its key are replaced one after the other, and may be read in between. */
  @Override
  public @Nullable String flaw(SSLContext context) {
    return own == null || loaded == null || loaded.keyMatches()
        ? null
        : own.key() + " is not the key of the first certificate in " + own.certificate();
  }

  private static boolean keyMatches(Content content) throws GeneralSecurityException {
    PrivateKey key = content.key();
    if (key == null) {
      return true;
    }
    Signature signature =
        Signature.getInstance(
            switch (key.getAlgorithm()) {
              case "EC" -> "SHA256withECDSA";
              case "RSA" -> "SHA256withRSA";
              default -> key.getAlgorithm();
            });
    signature.initSign(key);
    signature.update((byte) 0);
    byte[] signed = signature.sign();
    try {
      signature.initVerify(content.chain().get(0).getPublicKey());
      signature.update((byte) 0);
      return signature.verify(signed);
    } catch (GeneralSecurityException otherAlgorithmOrSize) {
      return false;
    }
  }

  private static SSLContext contextOf(Content content)
      throws IOException, GeneralSecurityException {
    PrivateKey key = content.key();
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        key == null ? null : keysOf(content.chain(), key).getKeyManagers(),
        new TrustManager[] {trusting(content.authorities())},
        null);
    return context;
  }

  private static KeyManagerFactory keysOf(List<Certificate> chain, PrivateKey key)
      throws IOException, GeneralSecurityException {
    KeyStore store;
    try {
      // PKCS #12 refuses repeated and misordered CAs, which TLS allows (RFC 8446, section 4.4.2).
      store = storeOf("JKS", chain, key);
    } catch (KeyStoreException unavailable) {
      store = storeOf(KeyStore.getDefaultType(), chain, key);
    }
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, STORE_PASSWORD.toCharArray());
    return keys;
  }

  private static KeyStore storeOf(String type, List<Certificate> chain, PrivateKey key)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(type);
    store.load(null, null);
    store.setKeyEntry("own", key, STORE_PASSWORD.toCharArray(), chain.toArray(new Certificate[0]));
    return store;
  }

  private static PrivateKey privateKey(PemFile file) throws IOException, GeneralSecurityException {
    PKCS8EncodedKeySpec key;
    try {
      key = new PKCS8EncodedKeySpec(Pkcs8.of(file.privateKey()));
    } catch (IllegalArgumentException e) {
      throw new IOException(
          file.path() + " holds no key in PKCS #8, PKCS #1 or SEC 1: " + e.getMessage(), e);
    }
    for (String algorithm : KEY_ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(key);
      } catch (InvalidKeySpecException another) {
        // Each algorithm refuses the keys of the others.
      }
    }
    throw new IOException(
        file.path() + " contains a key that is corrupt or is not one of " + KEY_ALGORITHMS);
  }
}
