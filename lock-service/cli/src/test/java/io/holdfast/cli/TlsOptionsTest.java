package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.holdfast.cli.cluster.RunningJava;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.client.internal.files.TlsFiles;
import io.holdfast.fixtures.Identity;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The command line and a server that speaks TLS only and demands a certificate. */
@Timeout(60)
@Tag("slow")
class TlsOptionsTest {
  @TempDir private static Path folder;
  private static HttpsServer server;
  private static volatile String authorization;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @BeforeAll
  static void start() throws Exception {
    Identity.create(folder, "own");
    server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(ownContext()) {
          @Override
          public void configure(HttpsParameters connection) {
            SSLParameters parameters = getSSLContext().getDefaultSSLParameters();
            parameters.setNeedClientAuth(true);
            connection.setSSLParameters(parameters);
          }
        });
    server.createContext(
        "/",
        exchange -> {
          authorization = exchange.getRequestHeaders().getFirst("Authorization");
          byte[] answer =
              """
              {"result":"locks","more":false,"index":1,
               "locks":[{"lock":"seen","token":1,"holders":1,"waiting":0}]}
              """
                  .getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, answer.length);
          exchange.getResponseBody().write(answer);
          exchange.close();
        });
    server.start();
  }

  private static SSLContext ownContext() throws IOException {
    Path certificate = folder.resolve("own.pem");
    return TlsFiles.context(certificate, new TlsFiles.Own(certificate, folder.resolve("own.key")));
  }

  @AfterAll
  static void stop() {
    server.stop(0);
  }

  private int locks(String... options) {
    return locks(server.getAddress().getPort(), options);
  }

  private int locks(int port, String... options) {
    List<String> arguments = new ArrayList<>(List.of("locks", "--timeout=30s"));
    arguments.add("--endpoints=localhost:" + port);
    arguments.addAll(List.of(options));
    return Main.commandLine()
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(arguments.toArray(String[]::new));
  }

  private static String file(String option, String name) {
    return option + "=" + folder.resolve(name);
  }

  @Test
  void certificateIsShownToPeersThatAskForOne() {
    int exitCode =
        locks(
            file("--tls-ca", "own.pem"),
            file("--tls-certificate", "own.pem"),
            file("--tls-key", "own.key"));
    assertThat(exitCode).as(err.toString()).isZero();
    assertThat(out.toString()).contains("seen");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void oneFileWithByteOrderMarkKeyAndCertificateServesForAll(String encoding) throws IOException {
    String both =
        Character.toString(0xFEFF)
            + Files.readString(folder.resolve("own.key"))
            + "subject=CN=localhost\n"
            + Files.readString(folder.resolve("own.pem"));
    Files.writeString(
        folder.resolve("both.pem"), both.replace("\n", "\r\n"), Charset.forName(encoding));
    int exitCode =
        locks(
            file("--tls-ca", "both.pem"),
            file("--tls-certificate", "both.pem"),
            file("--tls-key", "both.pem"));
    assertThat(exitCode).as(err.toString()).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--tls-ca          | ''                              | holds no certificate",
        "--tls-ca          | hunter2                         | no line begins with -----BEGIN",
        "--tls-ca          | -----BEGIN CERTIFICATE-----/MII | has no END line",
        "--auth-token-file | hunter2/old-hunter2/            | has more than one line",
        "--auth-token-file |                                 | cannot be read: no such file"
      })
  void aFileThatCannotBeUsedIsNamedWithTheCauseAndNotQuoted(
      String option, String content, String cause) throws IOException {
    Files.deleteIfExists(folder.resolve("odd"));
    if (content != null) {
      Files.writeString(folder.resolve("odd"), content.replace('/', '\n'));
    }
    assertThat(locks(file(option, "odd"))).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains("odd", cause).doesNotContain("hunter2");
  }

  @ParameterizedTest
  @CsvSource({
    "UTF-8, hunter2, false",
    "UTF-16LE, hunter2, false",
    "UTF-8, \"hunter2\", true",
    "UTF-8, hunter2 # for CI, true"
  })
  void aTokenIsSentWithoutByteOrderMarkAndOtherwiseLiterally(
      String encoding, String token, boolean warns) throws IOException {
    String text = Character.toString(0xFEFF) + token + "\r\n";
    Files.writeString(folder.resolve("token"), text, Charset.forName(encoding));
    locks(
        file("--auth-token-file", "token"),
        file("--tls-ca", "own.pem"),
        file("--tls-certificate", "own.pem"),
        file("--tls-key", "own.key"));
    assertThat(authorization).isEqualTo("Bearer " + token);
    assertThat(err.toString().contains("all of it is sent as the token")).isEqualTo(warns);
    assertThat(err.toString()).doesNotContain("hunter2");
  }

  @Test
  void aPeerThatAsksInVainForACertificateSaysSo() throws Exception {
    // Java's HTTP server closes the connection without the alert that a peer sends.
    SSLContext own = ownContext();
    try (SSLServerSocket peer =
        (SSLServerSocket)
            own.getServerSocketFactory()
                .createServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      peer.setNeedClientAuth(true);
      new Thread(() -> refuseAll(peer), "refuses").start();
      assertThat(locks(peer.getLocalPort(), file("--tls-ca", "own.pem")))
          .isEqualTo(ExitCodes.REFUSED);
    }
    assertThat(err.toString())
        .contains("requires a trusted client certificate", "--tls-certificate FILE");
  }

  private static void refuseAll(SSLServerSocket peer) {
    while (!peer.isClosed()) {
      try (SSLSocket client = (SSLSocket) peer.accept()) {
        client.startHandshake();
      } catch (IOException refused) {
        // The next one is refused too, until the test is over.
      }
    }
  }

  @Test
  void plainRequestToATlsPortNamesTheMissingOption() {
    assertThat(locks()).isEqualTo(ExitCodes.REFUSED);
    assertThat(err.toString()).contains("uses TLS", "--tls-ca FILE");
  }

  @Test
  void anEmptyCaVariableIsAnErrorAndDoesNotTurnTlsOff() throws Exception {
    ProcessBuilder status =
        new ProcessBuilder(
            RunningJava.program(),
            "-cp",
            System.getProperty("java.class.path"),
            "io.holdfast.cli.Main",
            "status",
            "--endpoints=127.0.0.1:" + server.getAddress().getPort());
    status.environment().put("HOLDFAST_TLS_CA", "");
    Process process = status.redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isEqualTo(ExitCodes.USAGE);
    assertThat(said).contains("HOLDFAST_TLS_CA is empty");
  }

  @Test
  void keyWithAPasswordIsExplained() throws IOException {
    Files.writeString(
        folder.resolve("locked.key"),
        "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n");
    int exitCode =
        locks(
            file("--tls-ca", "own.pem"),
            file("--tls-certificate", "own.pem"),
            file("--tls-key", "locked.key"));
    assertThat(exitCode).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains("without a password", "openssl pkcs8");
  }
}
