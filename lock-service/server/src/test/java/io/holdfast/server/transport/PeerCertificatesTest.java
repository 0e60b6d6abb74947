package io.holdfast.server.transport;

import static io.holdfast.fixtures.Identity.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.fixtures.Identity;
import io.holdfast.raft.PeerId;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a reload takes. The certificate in use has 10 days left, and its successor 20. */
@Tag("slow")
class PeerCertificatesTest {
  private static final PeerId SELF = new PeerId(1);
  private static final Map<String, Identity> MADE = new HashMap<>();

  @TempDir private static Path made;
  @TempDir private Path folder;

  private PeerCertificates certificates;

  @BeforeAll
  static void createCertificates() throws Exception {
    create("former", "peer", 10, "-1d");
    create("next", "peer", 21, "-1d");
    create("expired", "peer", 1, "-3d");
    create("early", "peer", 30, "+1d");
    create("stranger", "stranger", 30, "-1d");
  }

  private static void create(String which, String name, int days, String start) throws Exception {
    Path own = Files.createDirectory(made.resolve(which));
    MADE.put(which, Identity.create(own, name, days, start));
  }

  @BeforeEach
  void start() throws Exception {
    key("former");
    trust("former");
    certificates = opened(Map.of(SELF, new X500Principal("CN=peer,O=Example")), true);
  }

  @ParameterizedTest
  @CsvSource({
    "expired, true, expired at",
    "early, true, not valid before",
    "stranger, true, peer-tls.allowed-subjects names",
    "next, false, the trust store does not accept"
  })
  void aKeyThatCannotWorkIsRefused(String which, boolean isTrusted, String why) throws Exception {
    key(which);
    trust("former", isTrusted ? which : "former");

    assertThatThrownBy(() -> certificates.reload(SELF)).hasMessageContainingAll("key.p12", why);
    assertThat(certificates.flaw(SELF)).isEmpty();
  }

  @Test
  void aKeyStoreWithoutItsKeyOrWithAnotherIsRefused() throws Exception {
    Files.copy(
        folder.resolve("trust.p12"),
        folder.resolve("key.p12"),
        StandardCopyOption.REPLACE_EXISTING);
    assertThatThrownBy(() -> certificates.reload(SELF)).hasMessageContaining("no private key");

    KeyStore mixed = empty();
    char[] password = PASSWORD.toCharArray();
    mixed.setKeyEntry(
        "peer",
        MADE.get("next").store().getKey("peer", password),
        password,
        new Certificate[] {certificateOf("former")});
    save(mixed, "key.p12");
    assertThatThrownBy(() -> certificates.reload(SELF)).hasMessageContaining("handshake");
    assertThat(certificates.flaw(SELF)).isEmpty();
  }

  @Test
  void anEmptyTrustStoreIsRefusedAndDoesNotHoldBackTheKey() throws Exception {
    trust("former", "next");
    certificates.reload(SELF);
    key("next");
    trust();

    assertThatThrownBy(() -> certificates.reload(SELF))
        .hasMessageContainingAll("trust.p12", "keytool")
        .hasMessageNotContaining("key.p12");
    Files.writeString(folder.resolve("key.p12"), "torn");
    trust("next");
    assertThatThrownBy(() -> certificates.reload(SELF)).hasMessageContaining("key.p12");
    assertThat(certificates.flaw(SELF)).isEmpty();
    assertThat(daysLeft()).isEqualTo(19);
  }

  @Test
  void trustIsWithdrawnEvenFromThisPeer() throws Exception {
    trust("stranger");
    certificates.reload(SELF);

    assertThat(certificates.flaw(SELF)).get().asString().contains("does not accept");
  }

  @Test
  void aPeerThatTrustsOnlyTheOthersTakesANewKeyButNoExpiredOne() throws Exception {
    trust("stranger");
    key("expired");
    assertThatThrownBy(() -> certificates.reload(SELF)).hasMessageContaining("expired");
    assertThat(daysLeft()).isEqualTo(8);

    key("next");
    certificates.reload(SELF);
    assertThat(daysLeft()).isEqualTo(19);
  }

  /** As when one file is both stores. Java ignores the dates of a certificate that it trusts. */
  @Test
  void theOnlyKeyThatIsTrustedIsTakenAndKeptWhateverItsDates() throws Exception {
    key("expired");
    trust("expired");
    certificates.reload(SELF);
    assertThat(certificates.flaw(SELF)).get().asString().contains("expired at");

    save(empty(), "key.p12");
    assertThatThrownBy(() -> certificates.reload(SELF)).hasMessageContaining("no private key");
  }

  @Test
  void aStoreWithoutAKeyDoesNotReplaceEvenAnExpiredOne() throws Exception {
    key("expired");
    trust("stranger");
    Path keys = folder.resolve("key.p12");
    Path trust = folder.resolve("trust.p12");
    PeerCertificates old = new PeerCertificates(new PeerTls(keys, trust, PASSWORD, Map.of(), true));
    Files.copy(trust, keys, StandardCopyOption.REPLACE_EXISTING);

    assertThatThrownBy(() -> old.reload(SELF)).hasMessageContaining("no private key");
  }

  @Test
  void aPeerThatNeedNotTrustItselfTakesAKeyThatOnlyTheOthersTrust() throws Exception {
    key("next");
    assertThatThrownBy(() -> certificates.reload(SELF))
        .hasMessageContaining("peer-tls.trusts-itself = false");

    key("former");
    trust("former", "stranger");
    certificates = opened(Map.of(), false);
    key("next");
    certificates.reload(SELF);
    trust("stranger");
    key("expired");

    assertThatThrownBy(() -> certificates.reload(SELF)).hasMessageContaining("expired at");
    assertThat(daysLeft()).isEqualTo(19);
    assertThat(certificates.flaw(SELF)).isEmpty();
  }

  /** The other peers decide by their own lists, so such a peer may well be working. */
  @Test
  void aKeyWithTheFlawOfTheOneInUseIsTaken() throws Exception {
    certificates = opened(Map.of(SELF, new X500Principal("CN=mistyped")), true);
    key("next");
    trust("next");
    certificates.reload(SELF);

    assertThat(daysLeft()).isEqualTo(19);
    assertThat(certificates.flaw(SELF)).get().asString().contains("allowed-subjects names");
  }

  @ParameterizedTest
  @CsvSource({"serverAuth, clientAuth", "clientAuth, serverAuth"})
  void aCertificateForOneRoleMustBeIssuedAgain(String has, String lacks) throws Exception {
    keytool("-genkeypair -alias ca -dname CN=ca -keyalg EC -ext bc:c");
    keytool(
        "-genkeypair -alias peer -dname CN=peer,O=Example -keyalg EC -signer ca -ext eku=" + has);
    char[] password = PASSWORD.toCharArray();
    KeyStore issued = KeyStore.getInstance(folder.resolve("issued.p12").toFile(), password);
    KeyStore trusted = empty();
    trusted.setCertificateEntry("ca", issued.getCertificate("ca"));
    trusted.setCertificateEntry("former", certificateOf("former"));
    save(trusted, "trust.p12");
    issued.deleteEntry("ca");
    save(issued, "key.p12");

    assertThatThrownBy(() -> certificates.reload(SELF))
        .hasMessageContaining("lacks " + lacks)
        .hasMessageNotContaining("trusts-itself");
    assertThat(certificates.waiting()).isEmpty();
  }

  private void keytool(String arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(arguments.split(" ", -1)));
    command.add(0, Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-keystore", folder + "/issued.p12", "-storepass", PASSWORD));
    Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(keytool.waitFor()).as(output).isZero();
  }

  /** Made by {@code openssl pkcs12 -export -nokeys -pbmac1_pbkdf2}. Java 26 can read it. */
  @Test
  void aStoreWithPbmac1IsNotCalledIncomplete() throws Exception {
    try (InputStream store = getClass().getResourceAsStream("pbmac1.p12")) {
      Files.copy(store, folder.resolve("key.p12"), StandardCopyOption.REPLACE_EXISTING);
    }

    assertThatThrownBy(() -> certificates.reload(SELF))
        .message()
        .containsAnyOf("without PBMAC1", "no private key");
  }

  @Test
  void aKeyThatWasWithdrawnDuringItsTrialIsNotAdopted() throws Exception {
    key("next");
    assertThatThrownBy(() -> certificates.reload(SELF)).hasMessageContaining("does not accept");
    PeerCertificates.Secured tried = certificates.waiting().orElseThrow();
    key("expired");
    assertThatThrownBy(() -> certificates.reload(SELF)).hasMessageContaining("expired at");

    assertThat(certificates.waiting()).isEmpty();
    assertThat(certificates.adopt(tried)).isFalse();
  }

  @Test
  void aFailedAcceptPausesBeforeItIsRetried() throws Exception {
    try (ServerSocket unbound = certificates.sockets().createServerSocket("")) {
      long begun = System.nanoTime();
      for (int attempt = 0; attempt < 20; attempt++) {
        assertThatThrownBy(unbound::accept).isInstanceOf(IOException.class);
      }
      assertThat(System.nanoTime() - begun).isGreaterThan(15 * LastingSelector.PAUSE_NANOS);
    }
  }

  private PeerCertificates opened(Map<PeerId, X500Principal> subjects, boolean trustsItself)
      throws Exception {
    return new PeerCertificates(
        new PeerTls(
            folder.resolve("key.p12"),
            folder.resolve("trust.p12"),
            PASSWORD,
            subjects,
            trustsItself));
  }

  private long daysLeft() {
    return Duration.between(Instant.now(), Instant.ofEpochSecond(certificates.expirySeconds()))
        .toDays();
  }

  private void key(String which) throws Exception {
    save(MADE.get(which).store(), "key.p12");
  }

  private void trust(String... all) throws Exception {
    KeyStore store = empty();
    for (String which : all) {
      store.setCertificateEntry(which, certificateOf(which));
    }
    save(store, "trust.p12");
  }

  private static Certificate certificateOf(String which) throws Exception {
    KeyStore store = MADE.get(which).store();
    return store.getCertificate(store.aliases().nextElement());
  }

  private static KeyStore empty() throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  private void save(KeyStore store, String file) throws Exception {
    try (OutputStream out = Files.newOutputStream(folder.resolve(file))) {
      store.store(out, PASSWORD.toCharArray());
    }
  }
}
