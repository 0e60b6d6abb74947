package io.holdfast.server.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Op;
import io.holdfast.fixtures.Waits;
import io.holdfast.server.gateway.FakePeer;
import io.holdfast.server.gateway.GatewayHarness;
import io.holdfast.server.gateway.RawStream;
import io.holdfast.server.gateway.StreamTest;
import io.holdfast.server.gateway.access.AuditLog;
import io.holdfast.server.gateway.access.GatewayException;
import io.holdfast.server.gateway.access.GatewaySettings;
import io.holdfast.service.admission.PeerState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A peer with too many unfinished openings admits one connection per interval. So the length of the
 * queue gives a lower bound for the wait, on a machine of any speed.
 */
@Tag("slow")
class NewConnectionsTest {
  private static final int DELAYING =
      (int) (NewConnections.DELAYED_NANOS / NewConnections.TRICKLE_NANOS);
  private static final int OVERDUE =
      (int) (NewConnections.WAIT_NANOS_MAX / NewConnections.TRICKLE_NANOS);

  private final GatewayHarness.Settings settings = new GatewayHarness.Settings();
  private final List<AutoCloseable> open = new ArrayList<>();

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable it : open) {
      it.close();
    }
  }

  @Test
  void establishedClientsAreServedWhileNewOnesWaitAndThoseAreServedLater() throws Exception {
    GatewayHarness harness = harness();
    RawStream established = keep(harness.stream().hello());
    fallBehind(harness);
    List<Socket> delayed = connectUntilWaiting(harness, 2 * DELAYING);

    established.send(StreamTest.acquire(2));
    assertThat(established.next().path("ok").asBoolean()).isTrue();
    int served = 0;
    for (Socket socket : delayed) {
      served += response(socket).startsWith("HTTP/1.1 200") ? 1 : 0;
    }
    // A slow machine keeps some waiting for too long.
    assertThat(served)
        .isPositive()
        .isEqualTo(delayed.size() - count(harness, GatewayCounter.CONNECTIONS_REFUSED));
    assertThat(count(harness, GatewayCounter.CONNECTIONS_DELAYED)).isPositive();
  }

  @Test
  void aConnectionThatItsClientGaveUpIsNotSetUp() throws Exception {
    GatewayHarness harness = harness();
    fallBehind(harness);
    List<Socket> sockets = connectUntilWaiting(harness, 3 * DELAYING);
    for (Socket socket : sockets) {
      socket.close();
    }
    Waits.await("an empty queue").until(() -> harness.gateway.metrics().connectionsWaiting() == 0);

    assertThat(harness.get("/health/live").statusCode()).isEqualTo(200);
    assertThat(count(harness, GatewayCounter.CONNECTIONS_OPENED))
        .isLessThan(NewConnections.UNFINISHED_MAX + sockets.size() - DELAYING);
  }

  @Test
  void aConnectionThatWaitsTooLongIsToldThatTheClusterIsOverloaded() throws Exception {
    settings.connections = 10_000;
    GatewayHarness harness = harness();
    fallBehind(harness);
    List<Socket> sockets = connectUntilWaiting(harness, OVERDUE + DELAYING);

    List<String> responses = new ArrayList<>();
    for (Socket socket : sockets) {
      responses.add(response(socket));
    }
    assertThat(responses)
        .filteredOn(it -> !it.startsWith("HTTP/1.1 200"))
        .hasSize((int) count(harness, GatewayCounter.CONNECTIONS_REFUSED))
        .isNotEmpty()
        .allSatisfy(
            it ->
                assertThat(it)
                    .startsWith("HTTP/1.1 503")
                    .contains("\"error\":\"overloaded\"", "the cluster is overloaded"));
  }

  @Test
  void aStreamHearsOfTheOverloadWhileOlderRequestsGoOnWaiting() throws Exception {
    settings.connections = 10_000;
    GatewayHarness harness = harness();
    fallBehind(harness);
    int ahead = (int) (NewConnections.STREAM_WAIT_NANOS_MAX / NewConnections.TRICKLE_NANOS);
    List<Socket> requests = connectUntilWaiting(harness, ahead + 2 * DELAYING);
    Socket stream = keep(harness.socket());
    stream
        .getOutputStream()
        .write(
            "GET /v1/stream HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nupgrade: holdfast/1\r\n\r\n"
                .getBytes(StandardCharsets.US_ASCII));

    assertThat(response(stream)).startsWith("HTTP/1.1 503").contains("\"error\":\"overloaded\"");
    assertThat(harness.gateway.metrics().connectionsWaiting()).isPositive();
    for (Socket request : requests.subList(0, ahead + DELAYING / 10)) {
      assertThat(response(request)).startsWith("HTTP/1.1 200");
    }
  }

  @Test
  void anOpeningCountsOncePerConnectionUntilItIsAnsweredOrClosed() throws Exception {
    GatewayHarness harness = harness();
    RawStream first = keep(harness.stream().hello());
    RawStream second = keep(harness.stream().hello());
    harness.peer.answer(request -> null);
    first.send(openSession(2));
    first.send(openSession(3));
    FakePeer.Asked asked = harness.peer.takeAsked();
    harness.peer.takeAsked();
    second.send(openSession(2));
    harness.peer.takeAsked();
    assertThat(harness.gateway.metrics().openings()).isEqualTo(2);

    harness.peer.reply(asked, FakePeer.fullReply(asked.request()));
    first.next();
    assertThat(harness.gateway.metrics().openings()).isEqualTo(1);
    second.close();
    Waits.await("no opening").until(() -> harness.gateway.metrics().openings() == 0);
  }

  @Test
  void anAddressWaitsWhileItsStreamsHaveYetToSayHello() throws Exception {
    GatewayHarness harness = harness();
    List<RawStream> slow = new ArrayList<>();
    for (int i = 0; i < NewConnections.UNFINISHED_MAX; i++) {
      slow.add(keep(harness.stream()));
    }
    List<Socket> delayed = connectUntilWaiting(harness, 2 * DELAYING);
    assertThat(harness.gateway.metrics().hellosOwed("127.0.0.1")).isEqualTo(slow.size());
    assertThat(harness.gateway.metrics().hellosOwed("127.0.0.2")).isZero();
    assertThat(response(delayed.get(delayed.size() - 1))).startsWith("HTTP/1.1");
    assertThat(count(harness, GatewayCounter.CONNECTIONS_DELAYED)).isPositive();

    slow.remove(0).close();
    slow.get(0).hello().close();
    for (RawStream stream : slow.subList(1, slow.size())) {
      stream.hello();
    }
    Waits.await("no hello to be owed")
        .until(() -> harness.gateway.metrics().hellosOwed("127.0.0.1") == 0);
  }

  @EnabledOnOs(value = OS.LINUX, disabledReason = "Linux, which routes all of 127.0.0.0/8")
  @Test
  void anAddressThatOwesHellosGetsItsTurnsWhileAnotherKeepsConnecting() throws Exception {
    GatewayHarness harness = harness();
    for (int i = 0; i < NewConnections.UNFINISHED_MAX; i++) {
      keep(harness.stream());
    }
    int waiting = connectUntilWaiting(harness, DELAYING).size();

    // Only the time in which the peer serves the other address counts, so a slow machine passes.
    Set<Long> intervals = new HashSet<>();
    while (harness.gateway.metrics().connectionsWaiting() > 0) {
      try (Socket other = get(harness, "127.0.0.2", "/health/live")) {
        response(other);
      }
      intervals.add(System.nanoTime() / NewConnections.OWING_TRICKLE_NANOS);
      assertThat(intervals.size()).isLessThan(3 * waiting);
    }
  }

  @Test
  void openingsHoldNobodyBackWhileThereIsNoLeader() {
    GatewaySettings built = settings.build();
    FakePeer peer = keep(new FakePeer());
    OpenConnections connections = new OpenConnections(built.bounds());
    Admission admission = new Admission(built.bounds());
    GatewayParts parts =
        new GatewayParts(
            built,
            peer,
            connections,
            admission,
            new Monitors(),
            keep(new Handshakes(1)),
            built.gatekeeper(),
            new GatewayMetrics(connections, admission),
            new ClientLog(),
            new AuditLog());
    for (int i = 0; i < NewConnections.UNFINISHED_MAX; i++) {
      admission.openingBegan();
    }
    assertThat(NewConnections.isBehind(parts)).isTrue();
    peer.health(new PeerState(true, false, "has no leader"));
    assertThat(NewConnections.isBehind(parts)).isFalse();
  }

  @EnabledOnOs(value = OS.LINUX, disabledReason = "Linux, which routes all of 127.0.0.0/8")
  @ParameterizedTest
  @ValueSource(strings = {"/health/live", "/health/ready", "/metrics"})
  void anAddressThatMonitorsThePeerOvertakesABurst(String path) throws Exception {
    GatewayHarness harness = harness();
    response(get(harness, "127.0.0.2", path));
    fallBehind(harness);
    int hosts = 2 * DELAYING;
    for (int host = 1; host <= hosts; host++) {
      get(harness, "127.0.1." + host, "/v1/locks/burst");
    }
    get(harness, "127.0.0.2", "/v1/locks/monitor");
    Waits.await("the peer to accept")
        .until(() -> accounted(harness) >= NewConnections.UNFINISHED_MAX + hosts + 2);
    int waiting = harness.gateway.metrics().connectionsWaiting();

    int overtaken = hosts;
    while (!"monitor".equals(harness.peer.takeAsked().request().lock())) {
      overtaken--;
    }
    // An event loop reads its admitted connections in any order.
    assertThat(overtaken).isGreaterThanOrEqualTo(waiting - 3 * NewConnections.PER_ITERATION);
  }

  private Socket get(GatewayHarness harness, String from, String path) throws IOException {
    Socket socket =
        keep(
            new Socket(
                InetAddress.getLoopbackAddress(),
                harness.gateway.port(),
                InetAddress.getByName(from),
                0));
    socket.setSoTimeout(GatewayHarness.PATIENCE_MILLIS);
    String request = "GET " + path + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  private GatewayHarness harness() throws GatewayException {
    settings.drainMillis = 100;
    return keep(new GatewayHarness(settings.build()));
  }

  private void fallBehind(GatewayHarness harness) throws Exception {
    harness.peer.answer(it -> it.op() == Op.OPEN_SESSION ? null : FakePeer.fullReply(it));
    for (int i = 0; i < NewConnections.UNFINISHED_MAX; i++) {
      keep(harness.stream().hello()).send(openSession(2));
      harness.peer.takeAsked();
    }
  }

  private List<Socket> connectUntilWaiting(GatewayHarness harness, int waiting) throws IOException {
    String request = "GET /health/live HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
    List<Socket> sockets = new ArrayList<>();
    while (harness.gateway.metrics().connectionsWaiting() < waiting
        && count(harness, GatewayCounter.CONNECTIONS_REFUSED) == 0) {
      assertThat(sockets).hasSizeLessThan(20 * waiting);
      Socket socket = keep(harness.socket());
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      sockets.add(socket);
      if (sockets.size() % 50 == 0) { // The kernel's backlog must not hide connections.
        Waits.await("the peer to accept")
            .until(() -> accounted(harness) >= NewConnections.UNFINISHED_MAX + sockets.size());
      }
    }
    return sockets;
  }

  private static long accounted(GatewayHarness harness) {
    return harness.gateway.metrics().connectionsWaiting()
        + count(harness, GatewayCounter.CONNECTIONS_OPENED)
        + count(harness, GatewayCounter.CONNECTIONS_REFUSED);
  }

  private static String openSession(int id) {
    return "{\"id\":%d,\"op\":\"openSession\",\"nonce\":\"nonce-of-session-%d\",\"ttlMillis\":10000}"
        .formatted(id, id);
  }

  private static String response(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static long count(GatewayHarness harness, GatewayCounter counter) {
    return harness.gateway.metrics().count(counter);
  }

  private <T extends AutoCloseable> T keep(T resource) {
    open.add(0, resource);
    return resource;
  }
}
