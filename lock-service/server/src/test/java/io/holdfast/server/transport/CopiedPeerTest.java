package io.holdfast.server.transport;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.common.net.HostAndPort;
import io.holdfast.cli.cluster.Ports;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.server.transport.TransportMetrics.Duplicate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Peer 2 is stored at HOME. Its copy listens at AWAY, from where all connections come. */
@Tag("slow")
class CopiedPeerTest {
  private static final PeerId TWO = new PeerId(2);
  private static final String HOME = "127.0.0.12";
  private static final String AWAY = "127.0.0.1";
  private static final String OBSERVER = "127.0.0.11";
  private static final long FROM_ORIGINAL = 1;
  private static final long FROM_COPY = 2;

  private final List<TestPeer> started = new ArrayList<>();
  private UnaryOperator<TransportSettings> change = UnaryOperator.identity();
  private int port;

  @BeforeEach
  void reservePort() throws IOException {
    port = Ports.reserve();
  }

  @AfterEach
  void closeAll() {
    started.forEach(TestPeer::close);
  }

  @Test
  void aCopyIsIgnoredThroughARestartOfTheOriginalUntilTheMemberMoves() throws Exception {
    TestPeer one = start(1, OBSERVER);
    TestPeer original = start(2, HOME);
    original.reach(one);
    TestPeer copy = start(2, AWAY);
    assertThat(awaitIgnoring(one, original, copy))
        .isEqualTo(new Duplicate(HOME + ":" + port, AWAY, true));
    assertThat(one.metricsOf(TWO).connections().restarts()).isOne();

    original.close();
    one.received.clear();
    assertThat(one.nextDisconnected()).isEqualTo(TWO);
    long opened = one.metricsOf(TWO).connections().opened();
    await("connections that reach the copy are closed again")
        .until(
            () -> {
              copy.ping(one.id, FROM_COPY);
              return one.metricsOf(TWO).connections().opened() >= opened + 2;
            });
    one.reach(start(2, HOME));
    assertThat(one.received).noneMatch(it -> TestPeer.number(it.message()) == FROM_COPY);

    one.transport.connect(members(AWAY));
    copy.reach(one);
    one.reach(copy);
  }

  @Test
  void anOriginalThatStartsAfterItsCopyReplacesItUnderTls(@TempDir Path keys) throws Exception {
    TestPeerTls.create(keys);
    change = settings -> settings.withTls(TestPeerTls.at(keys, "peer"));
    TestPeer one = start(1, OBSERVER);
    TestPeer copy = start(2, AWAY);
    copy.reach(one);
    one.reach(copy);

    TestPeer original = start(2, HOME);
    original.reach(one);
    awaitIgnoring(one, original, copy);
    one.reach(original);
  }

  @Test
  void theLogSaysThatTheAddressOfACopyIsTheSourceOfItsConnections() throws Exception {
    TestPeer one = start(1, OBSERVER);
    TestPeer original = start(2, HOME);
    original.reach(one);
    Logger log = (Logger) LoggerFactory.getLogger(JGroupsTransport.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.list = new CopyOnWriteArrayList<>();
    lines.start();
    log.addAppender(lines);
    try {
      TestPeer copy = start(2, "127.0.0.14");
      String expected = "a copy that connects from " + AWAY + " and is ignored";
      await("the copy is logged")
          .until(
              () -> {
                original.ping(one.id, FROM_ORIGINAL);
                copy.ping(one.id, FROM_COPY);
                return lines.list.stream()
                    .anyMatch(it -> it.getFormattedMessage().contains(expected));
              });
    } finally {
      log.detachAppender(lines);
    }
  }

  private static Duplicate awaitIgnoring(TestPeer one, TestPeer original, TestPeer copy) {
    return await("the copy is ignored")
        .until(
            () -> {
              original.ping(one.id, FROM_ORIGINAL);
              copy.ping(one.id, FROM_COPY);
              return one.transport.metrics().duplicates().get(TWO);
            },
            found -> found != null && found.ignored());
  }

  private TestPeer start(int id, String host) {
    TestPeer peer =
        TestPeer.start(
            change.apply(
                TransportSettings.of(
                    new TransportSettings.Identity(
                        TestPeer.CLUSTER, new PeerId(id), System.nanoTime()),
                    HostAndPort.fromParts(host, port))));
    started.add(peer);
    peer.transport.connect(members(HOME));
    return peer;
  }

  private List<Member> members(String hostOfTwo) {
    return List.of(
        new Member(new PeerId(1), OBSERVER + ":" + port, "127.0.0.1:1"),
        new Member(TWO, hostOfTwo + ":" + port, "127.0.0.1:1"));
  }
}
