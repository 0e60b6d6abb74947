package io.holdfast.cli.cluster;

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
 * A self-signed certificate for a trial cluster. The JDK has no API that makes one, only keytool.
 *
 * @param store PKCS #12, with the certificate and its key
 * @param certificate PEM
 * @param key PEM, PKCS #8
 */
public record ServerCertificate(Path store, Path certificate, Path key) {
  /** Of the store. */
  public static final String PASSWORD = "only-for-trials";

  /**
   * Writes {@code name.p12}, {@code name.pem} and {@code name.key} for the subject {@code CN=name}.
   *
   * @param options of {@code keytool -genkeypair}: {@code -keyalg} and any others
   */
  public static ServerCertificate create(Path directory, String name, String... options)
      throws IOException, InterruptedException, GeneralSecurityException {
    ServerCertificate files =
        new ServerCertificate(
            directory.resolve(name + ".p12"),
            directory.resolve(name + ".pem"),
            directory.resolve(name + ".key"));
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-genkeypair"));
    command.addAll(List.of("-alias", name, "-dname", "CN=" + name));
    command.addAll(List.of("-keystore", files.store.toString(), "-storepass", PASSWORD));
    command.addAll(List.of(options));
    Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (keytool.waitFor() != 0) {
      throw new IOException("keytool failed: " + output);
    }
    KeyStore keys = files.open();
    writePem(files.certificate, "CERTIFICATE", keys.getCertificate(name).getEncoded());
    writePem(files.key, "PRIVATE KEY", keys.getKey(name, PASSWORD.toCharArray()).getEncoded());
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
