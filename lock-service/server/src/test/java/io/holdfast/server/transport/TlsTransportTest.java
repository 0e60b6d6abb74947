package io.holdfast.server.transport;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.holdfast.fixtures.Identity;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.MessageCodec;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("slow")
class TlsTransportTest {
  private static final int BURST = 3_000;

  @TempDir private static Path certificates;

  @BeforeAll
  static void createCertificates() throws Exception {
    TestPeerTls.create(certificates);
  }

  @Test
  void everyMessageArrivesUnalteredAtEveryReceiver() throws InterruptedException {
    try (TestPeer one = start(1, "peer");
        TestPeer two = start(2, "peer");
        TestPeer three = start(3, "peer")) {
      TestPeer.connect(one, two, three);
      for (Message message : MessageSamples.all()) {
        one.transport.send(TestPeer.sender(one.id), List.of(two.id, three.id), message);
        for (TestPeer receiver : List.of(two, three)) {
          assertThat(MessageCodec.encode(receiver.next().message()))
              .isEqualTo(MessageCodec.encode(message));
        }
      }
    }
  }

  @Test
  void aBurstArrivesCompleteAndInTheOrderOfTheCalls() throws InterruptedException {
    try (TestPeer one = start(1, "peer");
        TestPeer two = start(2, "peer")) {
      TestPeer.connect(one, two);
      for (long number = 0; number < BURST; number++) {
        one.ping(two.id, number);
      }
      for (long number = 0; number < BURST; number++) {
        assertThat(TestPeer.number(two.next().message())).isEqualTo(number);
      }
    }
  }

  @Test
  void theExpiryOfTheCertificateIsReported() throws InterruptedException {
    try (TestPeer secured = start(1, "peer");
        TestPeer clear = TestPeer.start(2)) {
      Instant expiry =
          Instant.ofEpochSecond(secured.transport.metrics().certificateExpirySeconds());
      assertThat(expiry).isBetween(Instant.now(), Instant.now().plus(Duration.ofDays(40_000)));
      assertThat(clear.transport.metrics().certificateExpirySeconds()).isZero();
    }
  }

  @Test
  void theExpiryOfATrustedCaIsReportedIfItComesFirst() throws Exception {
    Path trust = certificates.resolve("ending-trust.p12");
    Identity.create(certificates, "ending", 5).writeTrustStore(trust);
    PeerTls tls =
        new PeerTls(certificates.resolve("peer.p12"), trust, Identity.PASSWORD, Map.of(), true);
    assertThat(Instant.ofEpochSecond(new PeerCertificates(tls).expirySeconds()))
        .isBetween(Instant.now().plus(Duration.ofDays(4)), Instant.now().plus(Duration.ofDays(6)));
  }

  @Test
  void aPeerInTheClearIsRefused() throws InterruptedException {
    refused(TestPeer.start(2));
  }

  @Test
  void aPeerWhoseCertificateNobodyVouchesForIsRefused() throws InterruptedException {
    refused(start(2, "stranger"));
  }

  /** The pause is a lower bound for the time, so this holds on a machine of any speed. */
  @Test
  void aRefusedCertificateIsTriedTwiceASecond() throws InterruptedException {
    try (TestPeer dialing = start(1, "stranger");
        TestPeer listening = start(2, "peer")) {
      long begun = System.nanoTime();
      dialing.transport.connect(List.of(dialing.member(), listening.member()));
      await("four refusals")
          .pollInterval(Duration.ofMillis(5))
          .until(
              () -> {
                dialing.ping(listening.id, 666);
                return listening.transport.metrics().brokenConnections() >= 4;
              });
      assertThat(Duration.ofNanos(System.nanoTime() - begun))
          .isGreaterThan(Duration.ofMillis(1_500));
    }
  }

  @Test
  void theLogSaysWhoseConnectionWasRefused() throws InterruptedException {
    List<String> said = new CopyOnWriteArrayList<>();
    AppenderBase<ILoggingEvent> listener =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            said.add(event.getFormattedMessage());
          }
        };
    listener.start();
    Logger log = (Logger) LoggerFactory.getLogger(JGroupsTransport.class);
    log.addAppender(listener);
    try (TestPeer one = start(1, "peer");
        TestPeer stranger = start(2, "stranger")) {
      // Only one dials: a peer logs one line in ten seconds, which the other direction could take.
      stranger.transport.connect(List.of(one.member(), stranger.member()));
      String refuser = "is 127.0.0.1:" + one.transport.port() + ")";
      await("the log names the peer that refused, and has another line")
          .until(
              () -> {
                stranger.ping(one.id, 666);
                return said.size() >= 2 && said.stream().anyMatch(it -> it.contains(refuser));
              });
      String otherSide = "(the other side is|connections to peer-[12] at) 127.0.0.1:";
      assertThat(said).allSatisfy(it -> assertThat(it).containsPattern(otherSide));
    } finally {
      log.detachAppender(listener);
    }
  }

  private static void refused(TestPeer intruder) throws InterruptedException {
    try (TestPeer one = start(1, "peer");
        intruder;
        TestPeer three = start(3, "peer")) {
      TestPeer.connect(one, intruder, three);
      await("connections of the intruder end")
          .until(
              () -> {
                intruder.ping(one.id, 666);
                return one.transport.metrics().brokenConnections() > 2;
              });
      three.ping(one.id, 3);
      assertThat(TestPeer.number(one.next().message())).isEqualTo(3);
      // Nor does anything reach the intruder.
      one.ping(intruder.id, 4);
      await("lost").until(() -> one.metricsOf(intruder.id).sent().inFlightBytes() == 0);
      assertThat(intruder.received).isEmpty();
    }
  }

  @Test
  void aStoreThatCannotBeReadIsNamedAndItsPasswordIsNot() {
    UnaryOperator<TransportSettings> missing =
        settings ->
            settings.withTls(
                new PeerTls(
                    certificates.resolve("absent.p12"),
                    certificates.resolve("trust.p12"),
                    "s3cret",
                    Map.of(),
                    true));
    assertThatThrownBy(() -> TestPeer.start(1, 0, missing))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("absent.p12")
        .hasMessageNotContaining("s3cret");
  }

  @Test
  void aCertificateOfTheAuthorityThatIsNoPeersIsRefused() throws InterruptedException {
    UnaryOperator<TransportSettings> known =
        settings ->
            settings.withTls(
                TestPeerTls.at(certificates, "peer", Map.of(new PeerId(1), "CN=peer,O=Example")));
    try (TestPeer one = TestPeer.start(1, 0, known);
        TestPeer two = start(2, "peer")) {
      TestPeer.connect(one, two);
      // Both have the one certificate there is, which stands for peer 1 only.
      await("frames of the impostor are refused")
          .until(
              () -> {
                two.ping(one.id, 666);
                one.ping(two.id, 667);
                return one.transport.metrics().receivedFromStrangers() > 2;
              });
      assertThat(one.received).isEmpty();
      assertThat(two.received).isEmpty();
    }
  }

  private static TestPeer start(int id, String owner) {
    return TestPeer.start(id, 0, settings -> settings.withTls(TestPeerTls.at(certificates, owner)));
  }
}
