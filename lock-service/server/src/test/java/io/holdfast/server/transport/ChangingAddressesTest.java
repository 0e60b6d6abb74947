package io.holdfast.server.transport;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import io.holdfast.cli.cluster.Ports;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntBinaryOperator;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Peer N listens on 127.0.0.(10 + N), and all use one port, as pods do. A stale name is a wrong
 * address in a peer's list that is never corrected. Connections come from 127.0.0.1, so the source
 * of a frame helps nobody.
 */
@Tag("slow")
class ChangingAddressesTest {
  private static final int NOBODY = 20;
  private static final int SILENT_PROGRAM = 21;
  private static final int OTHER_CLUSTER = 22;
  private static final int GENERATED_CLUSTERS = 8;

  private final List<AutoCloseable> opened = new ArrayList<>();

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  @Test
  void peersFindEachOtherWhereverTheirNamesLeadIfOneOfThemKnowsAll() throws Exception {
    List<List<TestPeer>> clusters = new ArrayList<>();
    for (int seed = 0; seed < GENERATED_CLUSTERS; seed++) {
      Random random = new Random(seed);
      int size = seed % 2 == 0 ? 3 : 5;
      List<Integer> places = new ArrayList<>(List.of(NOBODY, SILENT_PROGRAM, OTHER_CLUSTER));
      places.addAll(List.of(1, 2, 3, 4, 5).subList(0, size));
      clusters.add(
          start(
              size,
              UnaryOperator.identity(),
              (from, to) -> from == 1 || to == 1 ? to : places.get(random.nextInt(places.size()))));
    }
    for (List<TestPeer> cluster : clusters) {
      assertAllConnected(cluster);
    }
  }

  @Test
  void peersFindEachOtherWhenEveryNameLeadsToAnotherPeer() throws Exception {
    assertAllConnected(start(3, UnaryOperator.identity(), (from, to) -> to % 3 + 1));
  }

  @Test
  void twoPeersThatMovedFindEachOtherThroughAThirdUnderTls(@TempDir Path certificates)
      throws Exception {
    TestPeerTls.create(certificates);
    assertAllConnected(
        start(
            3,
            settings -> settings.withTls(TestPeerTls.at(certificates, "peer")),
            (from, to) -> from == 1 || to == 1 ? to : from == 2 ? NOBODY : 1));
  }

  @Test
  void aPeerThatStopsIsNoLongerReportedAsRunning() throws Exception {
    List<TestPeer> peers = start(3, UnaryOperator.identity(), (from, to) -> to);
    assertAllConnected(peers);
    long since = System.nanoTime();
    peers.get(2).close();
    await("nobody reaches peer 3")
        .until(() -> peers.get(0).transport.reach(new PeerId(3), since) == Reach.NONE);
  }

  @Test
  void aConnectionInOneDirectionIsNotMutual() throws Exception {
    List<TestPeer> peers = start(2, UnaryOperator.identity(), (from, to) -> to == 2 ? to : NOBODY);
    long since = System.nanoTime();
    await("peer 2 greets")
        .until(() -> peers.get(0).transport.reach(new PeerId(2), since) != Reach.NONE);
    assertThat(peers.get(0).transport.reach(new PeerId(2), since)).isEqualTo(Reach.PARTIAL);
  }

  @Test
  void aGreetingOnAnIncomingConnectionIsRefused() throws Exception {
    TestPeer one = start(1, UnaryOperator.identity(), (from, to) -> to).get(0);
    PeerId two = new PeerId(2);
    one.transport.connect(List.of(member(2, NOBODY, one.transport.port())));
    Greeting.Contact contact = new Greeting.Contact(two, 5, InetAddress.getByName(host(2)));
    byte[] greeting =
        new Greeting(new PeerId(3), 5, 0, List.of(contact), 0, 0, List.of())
            .encode(TestPeer.CLUSTER);
    try (Socket socket = new Socket(host(1), one.transport.port())) {
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.writeInt(greeting.length);
      out.write(greeting);
      out.writeInt(0);
      DataInputStream in = new DataInputStream(socket.getInputStream());
      byte[] response = in.readNBytes(in.readInt());
      assertThat(Greeting.decode(TestPeer.CLUSTER, response).orElseThrow().contacts()).isEmpty();
      assertThat(Greeting.decode("another-cluster", response)).isEmpty();
    }
    assertThat(one.transport.metrics().refusedFrames().values()).containsOnlyOnce(1L);
  }

  private static void assertAllConnected(List<TestPeer> peers) throws InterruptedException {
    long since = System.nanoTime();
    for (TestPeer from : peers) {
      for (TestPeer to : peers) {
        if (!from.id.equals(to.id)) {
          await(from.id + " and " + to.id + " connect before any message needs it")
              .until(() -> from.transport.reach(to.id, since) == Reach.MUTUAL);
          from.reach(to);
        }
      }
    }
  }

  /**
   * @param names for two peers, the place that the second one's name leads the first one to
   */
  private List<TestPeer> start(
      int size, UnaryOperator<TransportSettings> change, IntBinaryOperator names)
      throws IOException {
    int port = Ports.reserve();
    opened.add(new ServerSocket(port, 50, InetAddress.getByName(host(SILENT_PROGRAM))));
    opened.add(TestPeer.start(settings("another-cluster", 2, OTHER_CLUSTER, port)));
    List<TestPeer> peers = new ArrayList<>();
    for (int id = 1; id <= size; id++) {
      TestPeer peer = TestPeer.start(change.apply(settings(TestPeer.CLUSTER, id, id, port)));
      opened.add(peer);
      peers.add(peer);
      List<Member> members = new ArrayList<>();
      for (int other = 1; other <= size; other++) {
        members.add(member(other, names.applyAsInt(id, other), port));
      }
      peer.transport.connect(members);
    }
    return peers;
  }

  private static TransportSettings settings(String cluster, int id, int place, int port) {
    return TransportSettings.of(
        new TransportSettings.Identity(cluster, new PeerId(id), System.nanoTime()),
        HostAndPort.fromParts(host(place), port));
  }

  private static Member member(int id, int place, int port) {
    return new Member(new PeerId(id), host(place) + ":" + port, "127.0.0.1:1");
  }

  private static String host(int place) {
    return "127.0.0." + (10 + place);
  }
}
