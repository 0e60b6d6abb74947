package io.holdfast.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.client.internal.files.TlsFiles;
import io.holdfast.fixtures.Waits;
import io.holdfast.server.config.ClientCertificates;
import io.holdfast.server.config.TlsProvider;
import io.holdfast.server.gateway.access.GatewaySettings;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Which provider serves the client port, and which clients each serves and refuses. */
@Tag("slow")
class TlsProvidersTest {
  private static final String P256 = "ec -pkeyopt ec_paramgen_curve:P-256";
  private static final List<String> VERSIONS = List.of("TLSv1.2", "TLSv1.3");

  /** A ClientHello of several records, too long for one read of the socket. */
  private static final String LARGE_HELLO =
      " -max_send_frag 512 -alpn " + "unknown,".repeat(600) + "h2";

  @TempDir private Path folder;

  private final Logger logger = (Logger) LoggerFactory.getLogger("io.holdfast.gateway");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void listen() {
    log.start();
    logger.addAppender(log);
    logger.setLevel(Level.INFO);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
    logger.setLevel(null);
  }

  @ParameterizedTest
  @CsvSource({
    "AUTO,      NONE,     rsa:2048, BoringSSL",
    "AUTO,      NONE,     " + P256 + ", BoringSSL",
    "AUTO,      NONE,     ed25519,  JDK (BoringSSL cannot use this key",
    "AUTO,      OPTIONAL, rsa:2048, JDK (BoringSSL would refuse client certificates",
    "BORINGSSL, OPTIONAL, rsa:2048, BoringSSL",
    "BORINGSSL, NONE,     ec -pkeyopt ec_paramgen_curve:P-521, JDK (BoringSSL cannot use this key",
    "JDK,       NONE,     rsa:2048, JDK (tls.provider",
  })
  void theLogNamesTheProviderThatServes(
      TlsProvider wanted, ClientCertificates certificates, String key, String named)
      throws Exception {
    selfSigned("server", key);
    selfSigned("ca", P256);
    try (GatewayHarness harness = open(wanted, certificates)) {
      assertServedBy(harness, named);
    }
  }

  @Test
  void aReloadKeepsBoringSslAndRefusesAKeyThatItCannotUse() throws Exception {
    selfSigned("server", P256);
    try (GatewayHarness harness = open(TlsProvider.AUTO, ClientCertificates.NONE);
        RawStream before = RawStream.upgrade(connect(harness, null)).hello()) {
      Path former = Files.copy(folder.resolve("server.pem"), folder.resolve("former.pem"));
      selfSigned("server", "ed25519");
      assertThatThrownBy(harness.gateway::reloadCertificates)
          .hasMessageContainingAll("server.key", "BoringSSL", "restart");
      Files.copy(former, folder.resolve("server.pem"), StandardCopyOption.REPLACE_EXISTING);
      assertServedBy(harness, "BoringSSL");
      selfSigned("server", "rsa:2048");
      harness.gateway.reloadCertificates();
      assertServedBy(harness, "BoringSSL");
      before.send(StreamTest.acquire(2));
      assertThat(before.next().path("ok").asBoolean()).isTrue();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BORINGSSL", "JDK"})
  void onlyValidCertificatesOfTheCaAreAccepted(TlsProvider provider) throws Exception {
    selfSigned("server", P256);
    selfSigned("ca", P256);
    issue("valid", "ca", 1, "clientAuth");
    issue("expired", "ca", 0, "clientAuth"); // Ends as it begins. OpenSSL 3.6 refuses -1.
    issue("for-servers", "ca", 1, "serverAuth");
    selfSigned(
        "forged-ca", P256); // It has the same name, so a client does present its certificates.
    issue("forged", "forged-ca", 1, "clientAuth");
    for (var wanted : List.of(ClientCertificates.OPTIONAL, ClientCertificates.REQUIRED)) {
      try (GatewayHarness harness = open(provider, wanted)) {
        var clients = List.of(only("TLSv1.2"), only("TLSv1.3"));
        for (Consumer<SSLSocket> client : clients) {
          assertThat(isServed(harness, "valid", client)).isTrue();
          assertThat(isServed(harness, null, client))
              .isEqualTo(wanted == ClientCertificates.OPTIONAL);
          for (String invalid : List.of("expired", "for-servers", "forged")) {
            assertThat(isServed(harness, invalid, client))
                .as("%s, client %d, %s", wanted, clients.indexOf(client), invalid)
                .isFalse();
          }
        }
      }
    }
  }

  @Test
  void aReloadKeepsTheJdksProvider() throws Exception {
    selfSigned("server", "ed25519");
    try (GatewayHarness harness = open(TlsProvider.AUTO, ClientCertificates.NONE)) {
      selfSigned("server", P256);
      harness.gateway.reloadCertificates();
      assertServedBy(harness, "JDK");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"-tls1_3 -groups X448", "-tls1_2 -cipher ECDHE-RSA-AES256-SHA384"})
  void clientsThatOfferNothingOfBoringSslAreRefusedWithOneLogLine(String offer) throws Exception {
    selfSigned("server", "rsa:2048");
    try (GatewayHarness harness = open(TlsProvider.AUTO, ClientCertificates.NONE)) {
      String client = "s_client -connect 127.0.0.1:" + harness.gateway.port();
      assertThat(openssl(client + " " + offer)).isNotZero();
      assertThat(openssl(client + " " + offer)).isNotZero();
      assertThat(openssl(client + LARGE_HELLO)).isZero();
    }
    assertThat(adviceLines()).singleElement().asString().contains("127.0.0.1");
  }

  private List<String> adviceLines() {
    return log.list.stream()
        .map(ILoggingEvent::getFormattedMessage)
        .filter(line -> line.contains("tls.provider = jdk"))
        .toList();
  }

  @Test
  void theJdkServesClientsThatOfferNothingOfBoringSsl() throws Exception {
    selfSigned("server", "rsa:2048");
    try (GatewayHarness harness = open(TlsProvider.JDK, ClientCertificates.NONE)) {
      for (String suites :
          List.of(
              "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256",
              "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384",
              // BoringSSL has the first, but not for this key.
              "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256 TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256")) {
        assertThat(isServed(harness, null, offering(suites))).as(suites).isTrue();
      }
      String client = "s_client -connect 127.0.0.1:" + harness.gateway.port();
      assertThat(openssl(client + " -tls1_3 -groups X448")).isZero();
      assertThat(openssl(client + LARGE_HELLO + " -groups X448")).isZero();
      assertThat(openssl(client + LARGE_HELLO)).isZero();

      SSLParameters parameters =
          new SSLParameters(new String[] {"TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256"});
      parameters.setApplicationProtocols(new String[] {"h2"});
      try (SSLSocket socket = connect(harness, null)) {
        socket.setSSLParameters(parameters);
        int settingsFrame = 4; // The server begins HTTP/2 with it.
        assertThat(socket.getInputStream().readNBytes(4)[3]).isEqualTo((byte) settingsFrame);
      }
    }
  }

  /** OpenSSL is the client, because the JDK would not offer these. */
  @ParameterizedTest
  @EnumSource(names = {"BORINGSSL", "JDK"})
  void oldProtocolsAndWeakCiphersAreRefused(TlsProvider provider) throws Exception {
    selfSigned("server", "rsa:2048");
    try (GatewayHarness harness = open(provider, ClientCertificates.NONE)) {
      String client = "s_client -connect 127.0.0.1:" + harness.gateway.port() + " ";
      assertThat(openssl(client + "-tls1_2 -cipher ALL:@SECLEVEL=0")).isZero();
      // The client's first key share is of no use to BoringSSL, which has to ask for another.
      assertThat(openssl(client + "-tls1_3 -groups X448:P-256")).isZero();
      for (String weak :
          List.of(
              "-tls1 -cipher ALL:@SECLEVEL=0",
              "-tls1_1 -cipher ALL:@SECLEVEL=0",
              "-tls1_2 -cipher aNULL:eNULL:@SECLEVEL=0")) {
        assertThat(openssl(client + weak)).as(weak).isNotZero();
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BORINGSSL", "JDK"})
  void aMalformedHandshakeEndsItsConnection(TlsProvider provider) throws Exception {
    selfSigned("server", P256);
    try (GatewayHarness harness = open(provider, ClientCertificates.NONE)) {
      for (int type = 19; type <= 24; type++) {
        try (Socket socket = harness.socket()) {
          socket.getOutputStream().write(new byte[] {(byte) type, 3, 3, 0, 6, 1, 0, 0, 2, 9, 9});
          assertThat(socket.getInputStream().readAllBytes()).hasSizeLessThan(16); // An alert.
        }
      }
      Waits.await("no connection").until(() -> harness.gateway.metrics().connections() == 0);
    }
  }

  /** The container's health check sends this, and must not fill the log. */
  @ParameterizedTest
  @EnumSource(names = {"BORINGSSL", "JDK"})
  void aTruncatedClientHelloGetsAnAlertAndNoAdvice(TlsProvider provider) throws Exception {
    selfSigned("server", P256);
    try (GatewayHarness harness = open(provider, ClientCertificates.NONE);
        Socket socket = harness.socket()) {
      socket.getOutputStream().write(new byte[] {22, 3, 3, 0, 6, 1, 0, 0, 2, 3, 3});
      assertThat(socket.getInputStream().readAllBytes()).startsWith(21);
    }
    assertThat(adviceLines()).isEmpty();
  }

  /** Only the JDK's provider refuses a client that offers no known application protocol. */
  private void assertServedBy(GatewayHarness harness, String provider) throws Exception {
    assertThat(log.list)
        .map(ILoggingEvent::getFormattedMessage)
        .filteredOn(line -> line.startsWith("TLS provider"))
        .last()
        .asString()
        .startsWith("TLS provider of the client port: " + provider);
    for (String version : VERSIONS) {
      assertThat(isServed(harness, null, only(version))).as(version).isTrue();
    }
    String client = "s_client -alpn unknown -connect 127.0.0.1:";
    assertThat(openssl(client + harness.gateway.port()) != 0).isEqualTo(provider.startsWith("JDK"));
  }

  private GatewayHarness open(TlsProvider provider, ClientCertificates wanted) throws Exception {
    GatewayHarness.Settings settings = new GatewayHarness.Settings();
    Optional<Path> authority =
        Optional.of(folder.resolve("ca.pem")).filter(unused -> wanted != ClientCertificates.NONE);
    TlsFiles.Own own = files("server");
    settings.tls =
        Optional.of(
            new GatewaySettings.Tls(own.certificate(), own.key(), wanted, authority, provider));
    return new GatewayHarness(settings.build());
  }

  private static Consumer<SSLSocket> only(String version) {
    return socket -> socket.setEnabledProtocols(new String[] {version});
  }

  private static Consumer<SSLSocket> offering(String suites) {
    return only("TLSv1.2").andThen(socket -> socket.setEnabledCipherSuites(suites.split(" ")));
  }

  private boolean isServed(GatewayHarness harness, @Nullable String as, Consumer<SSLSocket> setUp)
      throws IOException {
    try (SSLSocket socket = connect(harness, as)) {
      setUp.accept(socket);
      RawStream.upgrade(socket).hello();
      return true;
    } catch (SocketTimeoutException hangs) {
      throw hangs;
    } catch (IOException refused) {
      return false;
    }
  }

  private SSLSocket connect(GatewayHarness harness, @Nullable String as) throws IOException {
    return (SSLSocket)
        TlsFiles.context(folder.resolve("server.pem"), as == null ? null : files(as))
            .getSocketFactory()
            .createSocket(harness.socket(), "127.0.0.1", harness.gateway.port(), true);
  }

  private TlsFiles.Own files(String name) {
    return new TlsFiles.Own(folder.resolve(name + ".pem"), folder.resolve(name + ".key"));
  }

  private void selfSigned(String name, String key) throws Exception {
    String request = "req -x509 -newkey %s -nodes -subj /CN=a -keyout %s.key -out %s.pem";
    assertThat(openssl(request.formatted(key, name, name))).isZero();
  }

  private void issue(String name, String ca, int days, String usage) throws Exception {
    String request =
        "req -newkey %s -nodes -subj /CN=%s -addext extendedKeyUsage=%s -keyout %s.key -out csr";
    assertThat(openssl(request.formatted(P256, name, usage, name))).isZero();
    String signing =
        "x509 -req -in csr -copy_extensions copy -CA %s.pem -CAkey %s.key -days %d -out %s.pem";
    assertThat(openssl(signing.formatted(ca, ca, days, name))).isZero();
  }

  private int openssl(String arguments) throws Exception {
    Process process;
    try {
      process =
          new ProcessBuilder(("openssl " + arguments).split(" "))
              .directory(folder.toFile())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
    } catch (IOException missing) {
      process = abort("OpenSSL (apt install openssl)");
    }
    process.getOutputStream().close();
    return process.waitFor();
  }
}
