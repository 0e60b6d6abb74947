package io.holdfast.bench.worker;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * A self-signed RSA 2048 certificate for the members of one cluster, which its clients trust.
 *
 * @param store PKCS #12, with the certificate and its key
 * @param certificate PEM
 * @param key PEM, PKCS #8
 */
public record ServerCertificate(Path store, Path certificate, Path key) {
  /** The certificate is valid for this name, and for {@link Members#HOST}. */
  public static final String NAME = "localhost";

  /** Of the store. */
  public static final String PASSWORD = "compare";

  /** Writes a new one to the directory. */
  public static ServerCertificate create(Path directory)
      throws IOException, InterruptedException, GeneralSecurityException {
    ServerCertificate files =
        new ServerCertificate(
            directory.resolve("server.p12"),
            directory.resolve("server.pem"),
            directory.resolve("server.key"));
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-genkeypair", "-keyalg", "RSA", "-keysize", "2048", "-alias", NAME));
    command.addAll(List.of("-dname", "CN=" + NAME));
    command.addAll(List.of("-ext", "san=dns:" + NAME + ",ip:" + Members.HOST));
    command.addAll(List.of("-keystore", files.store.toString(), "-storepass", PASSWORD));
    Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (keytool.waitFor() != 0) {
      throw new IOException("keytool failed: " + output);
    }
    KeyStore keys = files.open();
    writePem(files.certificate, "CERTIFICATE", keys.getCertificate(NAME).getEncoded());
    writePem(files.key, "PRIVATE KEY", keys.getKey(NAME, PASSWORD.toCharArray()).getEncoded());
    return files;
  }

  /** Reads the store. */
  public KeyStore open() throws IOException, GeneralSecurityException {
    return KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
  }

  private static void writePem(Path file, String label, byte[] der) throws IOException {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    Files.writeString(
        file, "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n");
  }
}
