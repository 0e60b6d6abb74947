package io.holdfast.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code bin/holdfast-cluster} writes. */
@Tag("slow")
class ClusterFilesTest {
  @TempDir private Path folder;

  @BeforeEach
  void assumeOpenssl() throws IOException, InterruptedException {
    Process lookup = new ProcessBuilder("sh", "-c", "command -v openssl").start();
    assumeTrue(lookup.waitFor() == 0, "OpenSSL (apt install openssl)");
  }

  @Test
  void aFurtherPeerHasACertificateThatTheOthersExpect() throws Exception {
    make("orders", "lock-1.example", "lock-2.example", "lock-3.example");
    assertThat(make("--add", "orders", "lock-4.example"))
        .containsSubsequence(
            "holdfast member add 4 lock-4.example:7800 lock-4.example:7070",
            "holdfast member promote 4",
            "holdfast member replace OLD 4 lock-4.example:7800 lock-4.example:7070",
            "orders/peer-*/holdfast.properties");

    assertThat(folder.resolve("orders/client/operator.sh"))
        .content()
        .contains("lock-3.example:7070,lock-4.example:7070\n");
    Properties fourth = properties("orders/peer-4/holdfast.properties");
    assertThat(fourth)
        .containsEntry("peer.id", "4")
        .containsEntry("cluster.join", "true")
        .containsEntry("data.heal", "true")
        .containsEntry("session.ttl-max-millis", "600000")
        .extractingByKey("cluster.peers")
        .asString()
        .startsWith("1=lock-1.example:7800:7070,")
        .endsWith(",4=lock-4.example:7800:7070");

    X509Certificate shown = certificateOf(4);
    shown.verify(authority().getPublicKey());
    assertThat(shown.getSubjectX500Principal()).isEqualTo(new X500Principal("CN=peer-4,O=orders"));
    assertThat(properties("orders/peer-1/holdfast.properties"))
        .extractingByKey("peer-tls.allowed-subjects")
        .asString()
        .contains(";4=CN=peer-4,O=orders;");

    make("--add", "orders", "lock-2.example");
    assertThat(properties("orders/peer-5/holdfast.properties").getProperty("cluster.peers"))
        .as("it takes the address of peer 2")
        .doesNotContain("2=")
        .endsWith(",4=lock-4.example:7800:7070,5=lock-2.example:7800:7070");

    make("--certificate", "orders", "moved.example");
    try (InputStream pem =
        Files.newInputStream(folder.resolve("orders/hosts/moved.example/server.pem"))) {
      X509Certificate moved =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
      assertThat(moved.getSubjectAlternativeNames()).contains(List.of(2, "moved.example"));
    }
  }

  @Test
  void aRenewalReachesOnlyThePeerAtThatHostAndEveryLaterCertificateKeepsTheAliases()
      throws Exception {
    make("--alias", "proxy.example", "orders", "lock.example", "lock.example.org");
    make("--certificate", "--alias", "[fd00::9]", "orders", "lock.example");
    assertThat(
            started("--add", "--alias", "proxy.example:443", "orders", "lock-3.example").waitFor())
        .isEqualTo(2);
    make("--add", "orders", "lock-3.example");

    assertThat(folder.resolve("orders/peer-1/server.key"))
        .hasSameBinaryContentAs(folder.resolve("orders/hosts/lock.example/server.key"));
    assertThat(namesOf(1)).contains("lock.example", "proxy.example", "fd00:0:0:0:0:0:0:9");
    assertThat(namesOf(2))
        .containsExactly("lock.example.org", "localhost", "127.0.0.1", "proxy.example");
    assertThat(namesOf(3)).contains("lock-3.example", "proxy.example", "fd00:0:0:0:0:0:0:9");
  }

  private List<String> namesOf(int peer) throws Exception {
    try (InputStream pem =
        Files.newInputStream(folder.resolve("orders/peer-" + peer + "/server.pem"))) {
      X509Certificate shown =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
      return shown.getSubjectAlternativeNames().stream().map(it -> it.get(1).toString()).toList();
    }
  }

  @Test
  void aPeerMayHaveAnIpv6Address() throws Exception {
    make("orders", "fd00::1", "[fd00::2]", "[::1]:7801:7071");

    assertThat(make("--add", "orders", "fd00:0:0:0:0:0:0:4"))
        .contains("member add 4 '[fd00:0:0:0:0:0:0:4]:7800' '[fd00:0:0:0:0:0:0:4]:7070'");
    assertThat(properties("orders/peer-1/holdfast.properties"))
        .containsEntry(
            "cluster.peers", "1=[fd00::1]:7800:7070,2=[fd00::2]:7800:7070,3=[::1]:7801:7071");
    try (InputStream pem = Files.newInputStream(folder.resolve("orders/peer-2/server.pem"))) {
      X509Certificate shown =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
      assertThat(shown.getSubjectAlternativeNames()).contains(List.of(7, "fd00:0:0:0:0:0:0:2"));
    }
  }

  @Test
  void aLaterCertificateEndsWithItsCa() throws Exception {
    assertThat(make("orders", "lock-1.example")).doesNotContain("days left");
    String shorten =
        "openssl x509 -in peers.pem -signkey peers.key -days 30 -out new && mv new peers.pem";
    ProcessBuilder ageing =
        new ProcessBuilder("sh", "-c", shorten)
            .directory(folder.resolve("orders/authority").toFile());
    assertThat(ageing.start().waitFor()).isZero();

    assertThat(make("--add", "orders", "lock-2.example")).contains("peers.pem has", "days left");

    Instant end = authority().getNotAfter().toInstant();
    assertThat(certificateOf(2).getNotAfter().toInstant())
        .isBetween(end.minus(Duration.ofDays(1)), end);
  }

  @Test
  void aFurtherPeerOfAnOlderClusterGetsNoNewDefaults() throws Exception {
    make("orders", "lock-1.example");
    Path first = folder.resolve("orders/peer-1/holdfast.properties");
    Files.writeString(first, Files.readString(first).replaceAll("(data.heal|session.ttl).*", ""));
    make("--add", "orders", "lock-2.example");

    assertThat(properties("orders/peer-2/holdfast.properties"))
        .doesNotContainKeys("data.heal", "session.ttl-max-millis");
  }

  @Test
  void aFurtherPeerOfARestoredClusterGetsItsNewId() throws Exception {
    make("orders", "lock-1.example");
    Path first = folder.resolve("orders/peer-1/holdfast.properties");
    Files.writeString(first, Files.readString(first).replace("id = orders", "id=orders-2"));
    make("--add", "orders", "lock-2.example");

    assertThat(properties("orders/peer-2/holdfast.properties"))
        .containsEntry("cluster.id", "orders-2");
  }

  /** OpenSSL 3 adds them by default, so the test also reads what the script asks for. */
  @Test
  void everyCertificateHasBothKeyIdentifiers() throws Exception {
    Path openssl = Files.createDirectory(folder.resolve("bin")).resolve("openssl");
    Files.writeString(
        openssl,
        """
        #!/bin/sh
        case "$1 $2" in
          'req -x509') cat orders/openssl.conf >authority.txt ;;
          'x509 -req') cat orders/extensions >certificate.txt ;;
        esac
        PATH=${PATH#*:} exec openssl "$@"
        """);
    assertThat(openssl.toFile().setExecutable(true)).isTrue();
    ProcessBuilder builder = script("orders", "127.0.0.1");
    builder.environment().merge("PATH", openssl.getParent() + ":", (old, bin) -> bin + old);
    assertThat(builder.start().waitFor()).isZero();

    for (String asked : List.of("authority.txt", "certificate.txt")) {
      assertThat(folder.resolve(asked))
          .content()
          .contains("subjectKeyIdentifier=hash", "authorityKeyIdentifier=keyid");
    }
    for (X509Certificate made : List.of(authority(), certificateOf(1))) {
      assertThat(made.getNonCriticalExtensionOIDs()).contains("2.5.29.14", "2.5.29.35");
    }
  }

  @Test
  void aPeerWithANameListensWhateverItsHostsFileSays() throws Exception {
    make("orders", "lock-1.example", "127.0.0.1");

    assertThat(properties("orders/peer-1/holdfast.properties"))
        .containsEntry("peer.bind-host", "0.0.0.0")
        .containsEntry("client.bind-host", "0.0.0.0");
    assertThat(properties("orders/peer-2/holdfast.properties"))
        .doesNotContainKeys("peer.bind-host", "client.bind-host");
  }

  @Test
  void theOperatorsVariablesWorkInAFolderOfAnyName() throws Exception {
    folder = Files.createDirectory(folder.resolve("Ann's $cluster"));
    make("orders", "127.0.0.1");

    String use = ". orders/client/operator.sh && test -f \"$HOLDFAST_TLS_CA\"";
    assertThat(new ProcessBuilder("sh", "-c", use).directory(folder.toFile()).start().waitFor())
        .isZero();
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {
        "127.0.0.1:34200, '127.0.0.1:34200' is neither HOST nor HOST:PEERPORT:CLIENTPORT",
        "fd00::1:7800:7070, an [IPv6 address]",
        "--force, is neither HOST",
        "h:1:1, the same port for peers and clients",
        "h:1:99999, above 65535",
        "127.0.0.1, two peers cannot listen on 127.0.0.1:7800"
      })
  void aWrongAddressLeavesNothingInTheWayOfTheNextAttempt(String host, String why)
      throws Exception {
    Process process = started("orders", "127.0.0.1", host);
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isEqualTo(2);
    assertThat(said).contains(host, why);
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void anInterruptedRunLeavesNothingInTheWayOfTheNextAttempt() throws Exception {
    Path openssl = Files.createDirectory(folder.resolve("bin")).resolve("openssl");
    Files.writeString(openssl, "#!/bin/sh\nkill -TERM $PPID\n");
    assertThat(openssl.toFile().setExecutable(true)).isTrue();
    ProcessBuilder builder = script("orders", "127.0.0.1");
    builder.environment().merge("PATH", openssl.getParent() + ":", (old, bin) -> bin + old);
    assertThat(builder.start().waitFor()).isEqualTo(2);
    assertThat(folder.resolve("orders")).doesNotExist();
  }

  private String make(String... arguments) throws IOException, InterruptedException {
    Process process = started(arguments);
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
    return said;
  }

  private Process started(String... arguments) throws IOException {
    return script(arguments).start();
  }

  private ProcessBuilder script(String... arguments) {
    List<String> command = new ArrayList<>(List.of("sh"));
    command.add(Path.of("bin", "holdfast-cluster").toAbsolutePath().toString());
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    return builder;
  }

  private Properties properties(String file) throws IOException {
    Properties properties = new Properties();
    try (Reader text = Files.newBufferedReader(folder.resolve(file))) {
      properties.load(text);
    }
    return properties;
  }

  private X509Certificate certificateOf(int peer) throws Exception {
    String home = "orders/peer-" + peer;
    String password =
        properties(home + "/environment").getProperty("HOLDFAST_PEER_TLS_STORE_PASSWORD");
    KeyStore store = KeyStore.getInstance("PKCS12");
    try (InputStream bytes = Files.newInputStream(folder.resolve(home + "/peer.p12"))) {
      store.load(bytes, password.toCharArray());
    }
    return (X509Certificate) store.getCertificate("peer-" + peer);
  }

  private X509Certificate authority() throws Exception {
    try (InputStream pem = Files.newInputStream(folder.resolve("orders/authority/peers.pem"))) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
    }
  }
}
