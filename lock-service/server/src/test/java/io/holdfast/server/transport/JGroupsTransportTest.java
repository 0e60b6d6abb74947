package io.holdfast.server.transport;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Limits;
import io.holdfast.cli.cluster.Ports;
import io.holdfast.fixtures.Waits;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.message.CodecException.Reason;
import io.holdfast.raft.message.FrameCodec;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Message.ApplicationMessage;
import io.holdfast.raft.message.Message.TimeoutNow;
import io.holdfast.raft.message.MessageCodec;
import io.holdfast.raft.message.Sender;
import io.holdfast.server.log.LoggedLines;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JGroupsTransportTest {
  private static final int BURST = 5_000;

  @Test
  void aConnectionThatOutlivedARestartOfItsPeerIsReplaced() throws InterruptedException {
    // The former process stays, as its connection does when a machine loses power.
    try (TestPeer one = TestPeer.start(1);
        TestPeer former = TestPeer.start(2);
        TestPeer restarted = TestPeer.start(2)) {
      TestPeer.connect(one, former);
      one.reach(former);
      former.reach(one);
      long opened = one.metricsOf(former.id).connections().opened();
      restarted.transport.connect(List.of(one.member()));
      restarted.reach(one);
      one.reach(former);
      assertThat(one.metricsOf(former.id).connections().opened()).isGreaterThan(opened);
    }
  }

  @Test
  void everyMessageArrivesUnalteredAtEveryReceiver() throws InterruptedException {
    assertThat(MessageSamples.all().stream().map(Object::getClass).collect(Collectors.toSet()))
        .isEqualTo(Set.of(Message.class.getPermittedSubclasses()));
    try (TestPeer one = TestPeer.start(1);
        TestPeer two = TestPeer.start(2);
        TestPeer three = TestPeer.start(3)) {
      TestPeer.connect(one, two, three);
      for (Message message : MessageSamples.all()) {
        one.transport.send(TestPeer.sender(one.id), List.of(two.id, three.id), message);
        for (TestPeer receiver : List.of(two, three)) {
          TestPeer.Received received = receiver.next();
          assertThat(received.from()).isEqualTo(one.id);
          assertThat(MessageCodec.encode(received.message()))
              .isEqualTo(MessageCodec.encode(message));
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, Limits.FEATURE_LEVEL_MIN - 1})
  void aSenderBelowTheMinimumLevelIsIgnoredAndNamedOnce(int level) throws InterruptedException {
    try (TestPeer old = TestPeer.start(1);
        TestPeer two = TestPeer.start(2)) {
      TestPeer.connect(old, two);
      old.reach(two);
      Message last = new TimeoutNow(2);
      Runnable sendOldThenCurrent =
          () -> {
            for (int i = 0; i < 10; i++) {
              old.transport.send(
                  new Sender(old.id, level, 0, 0), List.of(two.id), new TimeoutNow(1));
            }
            old.transport.send(
                new Sender(old.id, Limits.FEATURE_LEVEL_MIN, 0, 0), List.of(two.id), last);
            await("the last message")
                .until(() -> two.received.stream().anyMatch(it -> it.message().equals(last)));
          };

      List<String> lines = LoggedLines.during(JGroupsTransport.class.getName(), sendOldThenCurrent);

      assertThat(two.received)
          .extracting(TestPeer.Received::message)
          .doesNotContain(new TimeoutNow(1));
      assertThat(lines)
          .filteredOn(line -> line.startsWith("ignoring"))
          .singleElement()
          .asString()
          .contains("peer-1", "feature level " + level, "needs 10");
    }
  }

  @Test
  void aBurstArrivesCompleteAndInTheOrderOfTheCalls() throws InterruptedException {
    try (TestPeer one = TestPeer.start(1);
        TestPeer two = TestPeer.start(2)) {
      TestPeer.connect(one, two);
      for (long number = 0; number < BURST; number++) {
        one.ping(two.id, number);
      }
      for (long number = 0; number < BURST; number++) {
        assertThat(TestPeer.number(two.next().message())).isEqualTo(number);
      }
      TransportMetrics.Peer metrics = one.metricsOf(two.id);
      assertThat(metrics.sent().frames()).isEqualTo(BURST);
      assertThat(metrics.dropped().total()).isZero();
      assertThat(metrics.connections().opened()).isEqualTo(1);
      assertThat(two.metricsOf(one.id).received().frames()).isEqualTo(BURST);
      await("nothing is in flight").until(() -> one.metricsOf(two.id).sent().inFlightBytes() == 0);
    }
  }

  @Test
  void aDropIsFollowedByAReconnectOnTheNextSend() throws InterruptedException {
    try (TestPeer one = TestPeer.start(1);
        TestPeer two = TestPeer.start(2)) {
      TestPeer.connect(one, two);
      for (int round = 1; round <= 5; round++) {
        one.reach(two);
        one.transport.drop(two.id);
      }
      one.reach(two);
      assertThat(one.metricsOf(two.id).connections().opened()).isGreaterThanOrEqualTo(6);
      assertThat(one.disconnected).as("a drop of one's own is no news").isEmpty();
    }
  }

  @Test
  void messagesToPeersThatAreNotThereAreDroppedAndCounted() throws IOException {
    try (TestPeer one = TestPeer.start(1)) {
      one.transport.connect(List.of(TestPeer.member(2, Ports.reserve())));
      for (long number = 0; number < BURST; number++) {
        one.ping(new PeerId(2), number);
        one.ping(new PeerId(3), number);
      }
      await("all are dropped")
          .until(() -> one.metricsOf(new PeerId(2)).dropped().unreachable() == BURST);
      assertThat(one.transport.metrics().sentToStrangers()).isEqualTo(BURST);
    }
  }

  @Test
  void aRestartedPeerIsRecognisedByItsEpochAndAnswered() throws InterruptedException {
    try (TestPeer one = TestPeer.start(1)) {
      int port;
      long firstEpoch;
      try (TestPeer two = TestPeer.start(2)) {
        port = two.transport.port();
        TestPeer.connect(one, two);
        one.reach(two);
        two.reach(one);
        firstEpoch = one.metricsOf(two.id).epoch();
      }
      assertThat(one.nextDisconnected()).isEqualTo(new PeerId(2));
      try (TestPeer two = TestPeer.start(2, port, UnaryOperator.identity())) {
        two.transport.connect(List.of(one.member()));
        two.reach(one);
        one.reach(two);
        TransportMetrics.Peer metrics = one.metricsOf(two.id);
        assertThat(metrics.epoch()).isNotEqualTo(firstEpoch);
        assertThat(metrics.connections().restarts()).isEqualTo(1);
        assertThat(metrics.connections().lost()).isEqualTo(1);
      }
    }
  }

  @Test
  void aForeignClusterIsRefusedAndCounted() throws InterruptedException {
    try (TestPeer one = TestPeer.start(1);
        TestPeer stranger = TestPeer.start(TestPeer.settings("another-cluster", 2, 0));
        TestPeer three = TestPeer.start(3)) {
      one.transport.connect(List.of(stranger.member(), three.member()));
      stranger.transport.connect(List.of(one.member()));
      three.transport.connect(List.of(one.member()));
      await("a frame is refused")
          .until(
              () -> {
                stranger.send(one.id, new TimeoutNow(9));
                return one.transport.metrics().refusedFrames().get(Reason.FOREIGN_CLUSTER) > 0;
              });
      three.send(one.id, new TimeoutNow(3));
      assertThat(one.next()).isEqualTo(new TestPeer.Received(three.id, new TimeoutNow(3)));
      assertThat(one.metricsOf(stranger.id).received().frames()).isZero();
    }
  }

  @Test
  void aFrameForAnotherPeerIsRefusedAndItsConnectionClosed() throws IOException {
    PeerId one = new PeerId(1);
    byte[] frame =
        new FrameCodec(TestPeer.CLUSTER, one, 5)
            .encode(TestPeer.sender(one), List.of(new PeerId(3)), new TimeoutNow(9));
    // The address of peer 3 belongs to peer 2 by now, and peer 1 runs a release without pings.
    try (TestPeer two = TestPeer.start(2);
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), two.transport.port())) {
      socket.setSoTimeout((int) Waits.TIMEOUT.toMillis());
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.writeInt(frame.length);
      out.write(frame);
      assertThat(socket.getInputStream().readAllBytes())
          .as("no more than JGroups' closing mark")
          .hasSizeLessThanOrEqualTo(Integer.BYTES);
      assertThat(two.transport.metrics().refusedFrames()).containsEntry(Reason.WRONG_RECEIVER, 1L);
      assertThat(two.received).isEmpty();
    }
  }

  @Test
  void aMessageOfAPeerOutsideTheConfigurationIsDeliveredAndCounted() throws InterruptedException {
    try (TestPeer one = TestPeer.start(1);
        TestPeer two = TestPeer.start(2)) {
      two.transport.connect(List.of(one.member()));
      two.send(one.id, new TimeoutNow(4));
      assertThat(one.next()).isEqualTo(new TestPeer.Received(two.id, new TimeoutNow(4)));
      assertThat(one.transport.metrics().receivedFromStrangers()).isEqualTo(1);
    }
  }

  @Test
  void aMessageWithoutAnEncodingIsDroppedAndCounted() throws InterruptedException {
    try (TestPeer one = TestPeer.start(1);
        TestPeer two = TestPeer.start(2)) {
      TestPeer.connect(one, two);
      one.send(two.id, new ApplicationMessage(new byte[MessageCodec.APPLICATION_BYTES_MAX + 1]));
      one.send(two.id, new TimeoutNow(1));
      assertThat(two.next().message()).isEqualTo(new TimeoutNow(1));
      assertThat(one.transport.metrics().unencodable()).isEqualTo(1);
    }
  }

  @Test
  void aCutLinkLosesMessagesInItsDirectionUntilItHeals() throws InterruptedException {
    SwitchableLinkFilter filter = new SwitchableLinkFilter();
    try (TestPeer one = TestPeer.start(1, 0, settings -> settings.withFilter(filter));
        TestPeer two = TestPeer.start(2)) {
      TestPeer.connect(one, two);
      filter.cut(Set.of(two.id), Set.of());
      two.ping(one.id, 1);
      await("lost on arrival").until(() -> one.metricsOf(two.id).dropped().cut() == 1);
      one.ping(two.id, 2);
      assertThat(TestPeer.number(two.next().message())).isEqualTo(2);

      filter.cut(Set.of(), Set.of(two.id));
      one.ping(two.id, 3);
      assertThat(one.metricsOf(two.id).dropped().cut()).isEqualTo(2);
      two.ping(one.id, 4);
      assertThat(TestPeer.number(one.next().message())).isEqualTo(4);

      filter.cut(Set.of(), Set.of());
      one.ping(two.id, 5);
      assertThat(TestPeer.number(two.next().message())).isEqualTo(5);
    }
  }

  @Test
  void anErrorOnTheSelectorThreadIsLogged() {
    CompletableFuture<Boolean> thrown = new CompletableFuture<>();
    LinkFilter broken =
        new LinkFilter() {
          @Override
          public boolean dropsFrom(PeerId sender) {
            if (thrown.complete(true)) {
              throw new NoSuchMethodError("planted");
            }
            return false;
          }

          @Override
          public boolean dropsTo(PeerId receiver) {
            return false;
          }
        };
    try (TestPeer one = TestPeer.start(1, 0, settings -> settings.withFilter(broken));
        TestPeer two = TestPeer.start(2)) {
      TestPeer.connect(one, two);
      Runnable pingUntilHeard =
          () ->
              await("a ping after the error")
                  .until(
                      () -> {
                        two.ping(one.id, 1);
                        return !one.received.isEmpty();
                      });
      assertThat(LoggedLines.during(JGroupsTransport.class.getName(), pingUntilHeard))
          .anyMatch(line -> line.startsWith("unexpected error on a peer connection"));
    }
  }

  @Test
  void aPeerThatMovesIsFoundAtItsNewAddress() throws InterruptedException {
    try (TestPeer one = TestPeer.start(1)) {
      try (TestPeer before = TestPeer.start(2)) {
        one.transport.connect(List.of(before.member()));
        one.reach(before);
      }
      try (TestPeer after = TestPeer.start(2)) {
        one.transport.connect(List.of(after.member()));
        one.reach(after);
      }
      one.transport.connect(List.of());
      assertThat(one.transport.metrics().peers()).isEmpty();
    }
  }

  @Test
  void aPeerIsAnsweredWhereItSpeaksFromWhileItsNameLeadsElsewhere() throws InterruptedException {
    try (TestPeer one = TestPeer.start(1);
        TestPeer moved = TestPeer.start(2)) {
      String former = "127.0.0.2:" + moved.transport.port();
      one.transport.connect(List.of(new Member(moved.id, former, former)));
      moved.transport.connect(List.of(one.member()));
      moved.reach(one);
      one.reach(moved);
    }
  }

  /** As the former address of a pod: the connection is neither taken nor refused. */
  @Test
  void anAddressThatAnswersNothingIsGivenUpSoon() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    List<Socket> waiting = new ArrayList<>();
    try (ServerSocket full = new ServerSocket(0, 1, loopback);
        TestPeer one = TestPeer.start(1)) {
      while (isTaken(full.getLocalSocketAddress(), waiting)) {}
      one.transport.connect(List.of(TestPeer.member(2, full.getLocalPort())));
      one.ping(new PeerId(2), 1);
      await("the message is dropped")
          .until(() -> one.metricsOf(new PeerId(2)).dropped().unreachable() == 1);
    } finally {
      for (Socket socket : waiting) {
        socket.close();
      }
    }
  }

  private static boolean isTaken(SocketAddress address, List<Socket> waiting) throws IOException {
    Socket next = new Socket();
    waiting.add(next);
    try {
      next.connect(address, 100);
      return true;
    } catch (SocketTimeoutException e) {
      return false;
    }
  }

  @Test
  void anAddressInUseIsNamed() {
    try (TestPeer one = TestPeer.start(1)) {
      int port = one.transport.port();
      assertThatThrownBy(() -> TestPeer.start(2, port, UnaryOperator.identity()))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("cannot listen for peers on 127.0.0.1:" + port);
    }
  }

  @Test
  void aClosedTransportDropsWhatItIsGiven() throws IOException {
    TestPeer one = TestPeer.start(1);
    one.transport.connect(List.of(TestPeer.member(2, Ports.reserve())));
    one.close();
    one.ping(new PeerId(2), 1);
    one.transport.drop(new PeerId(2));
    one.close();
    assertThat(one.metricsOf(new PeerId(2)).sent().frames()).isZero();
  }
}
