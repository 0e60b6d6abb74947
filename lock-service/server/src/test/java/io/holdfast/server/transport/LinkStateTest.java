package io.holdfast.server.transport;

import static io.holdfast.fixtures.Waits.await;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.cluster.Ports;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.message.Message.ApplicationMessage;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the transport finds out about a link: its round trip, its failures and its progress. */
class LinkStateTest {
  private static final PeerId TWO = new PeerId(2);

  @TempDir private Path certificates;

  @ParameterizedTest
  @ValueSource(ints = {150, 200, 1_000, 5_000})
  void theManualsTimeoutsLeaveRoomForEveryExchange(int delayMillis) {
    LinkTiming timing =
        new LinkTiming(new Timing(50, 6L * delayMillis, 12L * delayMillis, 0, 30, 0));
    long roundTrip = 2L * delayMillis;
    assertThat((long) timing.connectMillis()).isGreaterThan(2 * roundTrip);
    assertThat(timing.handshakeNanos()).isGreaterThan(MILLISECONDS.toNanos(4 * roundTrip));
    assertThat(timing.silenceChecks() * LinkTiming.CHECK_MILLIS).isGreaterThan(4 * roundTrip);
  }

  @Test
  void aRoundTripMayBeLongerThanTheTimeBetweenPings() {
    RoundTrips trips = new RoundTrips();
    for (int ping = 1; ping < 20; ping++) {
      trips.pinged(MILLISECONDS.toNanos(500L * ping));
      if (ping > 2) {
        trips.answered(ping - 2, MILLISECONDS.toNanos(500L * ping + 200));
      }
    }
    assertThat(trips.medianMicros()).isEqualTo(1_200_000);
  }

  @Test
  void neitherASkippedPingNorAnEarlierReleaseGivesARoundTrip() {
    RoundTrips trips = new RoundTrips();
    trips.pinged(0);
    trips.pinged(1_000);
    trips.answered(0, 2_000);
    trips.answered(2, 3_000);
    assertThat(trips.medianMicros()).isEqualTo(-1);
    trips.pinged(4_000);
    trips.answered(3, 9_000);
    assertThat(trips.medianMicros()).isEqualTo(5);
  }

  @Test
  void failuresShowOnlyWhileTheyLastAndRecur() {
    LinkFailures failures = new LinkFailures("peer-2", LinkTiming.DEFAULT);
    failures.failed("reset", 0);
    assertThat(failures.lasting(SECONDS.toNanos(4))).isNull();
    failures.failed("bad\nname", SECONDS.toNanos(4));
    assertThat(failures.lasting(SECONDS.toNanos(4))).isEqualTo("bad name");
    assertThat(failures.lasting(SECONDS.toNanos(60))).isNull();
    failures.failed("reset", SECONDS.toNanos(60));
    assertThat(failures.lasting(SECONDS.toNanos(60))).isNull();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void aFailureNamesItsCauseUntilThePeerResponds(boolean tls) throws Exception {
    UnaryOperator<TransportSettings> settings = settings(tls);
    int port = Ports.reserve();
    try (TestPeer one = TestPeer.start(1, 0, settings)) {
      one.transport.connect(List.of(TestPeer.member(2, port)));
      await("the cause")
          .until(
              () ->
                  String.valueOf(one.transport.linkTo(TWO).failure())
                      .startsWith("ConnectException"));
      assertThat(one.transport.linkTo(TWO).roundTripMicros()).isEqualTo(-1);
      try (TestPeer two = TestPeer.start(2, port, settings)) {
        await("a round trip").until(() -> one.metricsOf(two.id).roundTripMicros() > 0);
        assertThat(one.transport.linkTo(TWO).failure()).isNull();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void aMessageThatTricklesInIsReportedBeforeItIsWhole(boolean tls) throws Exception {
    UnaryOperator<TransportSettings> settings = settings(tls);
    InetAddress loopback = InetAddress.getLoopbackAddress();
    AtomicBoolean throttled = new AtomicBoolean();
    Semaphore reads = new Semaphore(0);
    try (TestPeer one = TestPeer.start(1, 0, settings);
        TestPeer two = TestPeer.start(2, 0, settings);
        ServerSocket relay = new ServerSocket(0, 1, loopback)) {
      two.transport.connect(List.of(one.member()));
      one.transport.connect(List.of(TestPeer.member(2, relay.getLocalPort())));
      try (Socket from = relay.accept();
          Socket to = new Socket(loopback, two.transport.port())) {
        new Thread(new FutureTask<>(() -> to.getInputStream().transferTo(from.getOutputStream())))
            .start();
        new Thread(
                new FutureTask<>(
                    () -> {
                      byte[] part = new byte[4 << 10];
                      for (int count; (count = from.getInputStream().read(part)) > 0; ) {
                        reads.acquire(throttled.get() ? 1 : 0);
                        to.getOutputStream().write(part, 0, count);
                      }
                      return true;
                    }))
            .start();
        one.reach(two);
        throttled.set(true);
        one.send(TWO, new ApplicationMessage(new byte[1 << 20]));
        await("a report")
            .until(
                () -> {
                  reads.release();
                  return two.receiving.contains(one.id);
                });
        assertThat(two.metricsOf(one.id).received().bytes()).isLessThan(1 << 20);
      } finally {
        reads.release(1 << 20);
      }
    }
  }

  private UnaryOperator<TransportSettings> settings(boolean tls) throws Exception {
    if (!tls) {
      return UnaryOperator.identity();
    }
    TestPeerTls.create(certificates);
    return settings -> settings.withTls(TestPeerTls.at(certificates, "peer"));
  }
}
