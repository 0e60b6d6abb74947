package io.holdfast.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import io.holdfast.client.internal.files.PemFile;
import io.holdfast.client.internal.files.TlsFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Java client reads the traditional key forms that a peer reads, as OpenSSL writes them. */
@Tag("slow")
class KeyFormatsTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "rsa:2048, RSA PRIVATE KEY",
    "ec -pkeyopt ec_paramgen_curve:P-256, EC PRIVATE KEY",
    "ec -pkeyopt ec_paramgen_curve:P-521, EC PRIVATE KEY"
  })
  void aTraditionalKeyIsReadUnlessItIsDamaged(String algorithm, String label) throws Exception {
    openssl("req -x509 -newkey " + algorithm + " -nodes -subj /CN=a -keyout pkcs8 -out own.pem");
    openssl("pkey -in pkcs8 -traditional -out own.key");
    TlsFiles.Own own = new TlsFiles.Own(folder.resolve("own.pem"), folder.resolve("own.key"));
    PemFile.Block key = PemFile.read(own.key()).privateKey();
    assertThat(key.label()).isEqualTo(label);
    assertThat(TlsFiles.open(own.certificate(), own, warning -> {}).firstFlaw()).isEmpty();

    for (int length = 0; length < key.der().length; length += 7) {
      String truncated = Base64.getEncoder().encodeToString(Arrays.copyOf(key.der(), length));
      Files.writeString(own.key(), new PemFile.Block(label, truncated).pem());
      assertThatThrownBy(() -> TlsFiles.context(own.certificate(), own))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("own.key");
    }
  }

  private void openssl(String arguments) throws Exception {
    Process process;
    try {
      process =
          new ProcessBuilder(("openssl " + arguments).split(" "))
              .directory(folder.toFile())
              .redirectErrorStream(true)
              .start();
    } catch (IOException missing) {
      process = abort("OpenSSL (apt install openssl)");
    }
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
  }
}
