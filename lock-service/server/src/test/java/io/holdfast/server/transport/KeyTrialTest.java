package io.holdfast.server.transport;

import static io.holdfast.fixtures.Identity.PASSWORD;
import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.fixtures.Identity;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three peers pin certificates. Peer 1 has refused its next key, which it does not trust. */
@Tag("slow")
class KeyTrialTest {
  private static final Map<String, Identity> MADE = new HashMap<>();

  @TempDir private static Path made;
  @TempDir private Path folder;

  private TestPeer one;
  private TestPeer two;
  private TestPeer three;

  @BeforeAll
  static void createCertificates() throws Exception {
    for (String name : List.of("former", "next", "other")) {
      MADE.put(name, Identity.create(made, name));
    }
  }

  @BeforeEach
  void refuseTheNextKey() throws Exception {
    one = start(1, "former");
    two = start(2, "other");
    three = start(3, "other");
    TestPeer.connect(one, two, three);
    long since = System.nanoTime();
    for (TestPeer other : List.of(two, three)) {
      await("connected").until(() -> one.transport.reach(other.id, since) == Reach.MUTUAL);
    }
    useKey(1, "next");
    assertThatThrownBy(one.transport::reloadCertificates).hasMessageContaining("does not accept");
  }

  @AfterEach
  void closeAll() {
    List.of(one, two, three).forEach(TestPeer::close);
  }

  @Test
  void theKeyIsAdoptedWhenAPeerAcceptsOnlyItAndOtherLinksStayConnected() throws Exception {
    long opened = one.metricsOf(three.id).connections().opened();
    trust(2, "next", "other");
    two.transport.reloadCertificates();
    one.transport.drop(two.id);
    two.transport.drop(one.id);

    one.reach(two);
    two.reach(one);
    one.transport.reloadCertificates();
    one.reach(three);
    assertThat(one.metricsOf(three.id).connections().opened()).isEqualTo(opened);
  }

  @Test
  void theKeyIsAdoptedWhenOnlyTheOtherPeersConnectionFails() throws Exception {
    trust(2, "next", "other");
    two.transport.reloadCertificates();
    two.transport.drop(one.id);

    two.reach(one);
  }

  @Test
  void theKeyInUseStaysIfAPeerRefusesBothOrAcceptsBoth() throws Exception {
    trust(2, "other");
    two.transport.reloadCertificates();
    trust(3, "former", "next", "other");
    three.transport.reloadCertificates();
    three.transport.connect(List.of());
    one.transport.drop(two.id);
    await("many refusals").until(() -> two.transport.metrics().brokenConnections() >= 8);

    assertThatThrownBy(one.transport::reloadCertificates).hasMessageContaining("does not accept");
  }

  private TestPeer start(int id, String key) throws Exception {
    trust(id, "former", "other");
    PeerTls tls =
        new PeerTls(useKey(id, key), folder.resolve("trust-" + id), PASSWORD, Map.of(), true);
    return TestPeer.start(id, 0, settings -> settings.withTls(tls));
  }

  private Path useKey(int id, String name) throws Exception {
    return Files.copy(
        made.resolve(name + ".p12"),
        folder.resolve("key-" + id),
        StandardCopyOption.REPLACE_EXISTING);
  }

  private void trust(int id, String... names) throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (String name : names) {
      store.setCertificateEntry(name, MADE.get(name).store().getCertificate(name));
    }
    try (OutputStream out = Files.newOutputStream(folder.resolve("trust-" + id))) {
      store.store(out, PASSWORD.toCharArray());
    }
  }
}
