package io.holdfast.server.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.gateway.FakePeer;
import io.holdfast.server.gateway.GatewayHarness;
import io.holdfast.server.gateway.RawStream;
import io.holdfast.server.gateway.StreamTest;
import io.holdfast.server.gateway.access.DescriptorLimit;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a client that takes all it can leaves to the others. */
@Tag("slow")
class CrowdedPortTest {
  private final GatewayHarness.Settings settings = new GatewayHarness.Settings();

  @Test
  void silentConnectionsKeepNobodyOutAndUseUpNoSockets() throws Exception {
    settings.connections = 10;
    Deque<Socket> silent = new ArrayDeque<>();
    try (GatewayHarness harness = new GatewayHarness(settings.build());
        RawStream stream = harness.stream().hello()) {
      for (int i = 0; i < 500; i++) {
        silent.add(harness.socket());
      }
      assertThat(harness.get("/v1/cluster").statusCode()).isEqualTo(200);
      assertThat(harness.gateway.metrics().connections())
          .isLessThanOrEqualTo(10 + DescriptorLimit.SPARE);
      stream.send(StreamTest.acquire(2));
      assertThat(stream.next().path("ok").asBoolean()).isTrue();
    } finally {
      closeAll(silent);
    }
  }

  @Test
  void healthAndScrapesAreAnsweredWhenEveryConnectionIsTaken() throws Exception {
    settings.connections = 2;
    try (GatewayHarness harness = new GatewayHarness(settings.build());
        RawStream first = harness.stream().hello();
        RawStream second = harness.stream().hello()) {
      assertThat(harness.get("/v1/cluster").statusCode()).isEqualTo(503);
      assertThat(harness.get("/health/live").statusCode()).isEqualTo(200);
      assertThat(harness.get("/health/ready").statusCode()).isEqualTo(200);
      for (int i = 0; i <= OpenConnections.SCRAPES_MAX; i++) {
        assertThat(harness.get("/metrics").statusCode()).isEqualTo(200);
      }
      assertThat(List.of(first, second)).doesNotContainNull();
    }
  }

  @Test
  void oneAddressLeavesConnectionsToTheOthers() throws Exception {
    settings.connections = 4;
    settings.sharePercent = 50;
    List<RawStream> greedy = new ArrayList<>();
    try (GatewayHarness harness = new GatewayHarness(settings.build())) {
      greedy.add(harness.stream().hello());
      greedy.add(harness.stream().hello());
      HttpResponse<String> refused = harness.get("/v1/cluster");
      assertThat(refused.statusCode()).isEqualTo(503);
      assertThat(refused.body()).contains("overloaded", "per-client connection limit");
      try (Socket socket = new Socket("127.0.0.1", harness.gateway.port())) {
        String upgrade =
            "GET /v1/stream HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: holdfast/1\r\n\r\n";
        socket.getOutputStream().write(upgrade.getBytes(StandardCharsets.US_ASCII));
        String recognised = "HTTP/1.1 503 Cluster Overloaded\r\nretry-after: 1\r\n";
        assertThat(socket.getInputStream().readNBytes(recognised.length()))
            .asString(StandardCharsets.US_ASCII)
            .isEqualTo(recognised);
      }
      try (RawStream other = from("127.0.0.2", harness).hello()) {
        other.send(StreamTest.acquire(2));
        assertThat(other.next().path("ok").asBoolean()).isTrue();
      }
    } finally {
      for (RawStream stream : greedy) {
        stream.close();
      }
    }
  }

  @Test
  void oneAddressLeavesRequestsToTheOthers() throws Exception {
    settings.requestsInFlight = 4;
    settings.sharePercent = 50;
    try (GatewayHarness harness = new GatewayHarness(settings.build());
        RawStream greedy = harness.stream().hello();
        RawStream other = from("127.0.0.2", harness).hello()) {
      harness.peer.answer(request -> null);
      for (int id = 2; id <= 4; id++) {
        greedy.send(StreamTest.acquire(id));
      }
      assertThat(greedy.next().path("id").asInt()).isEqualTo(4);
      harness.peer.answer(FakePeer::fullReply);
      other.send(StreamTest.acquire(2));
      assertThat(other.next().path("ok").asBoolean()).isTrue();
    }
  }

  @Test
  void aClientThatReadsNoAnswersIsNotReadEither() throws Exception {
    settings.requestsPerConnection = 1_000_000;
    settings.requestsInFlight = 1_000_000;
    try (GatewayHarness harness = new GatewayHarness(settings.build());
        RawStream stream = harness.stream().hello()) {
      harness.peer.answer(request -> null);
      int sent = 3_000;
      for (int id = 2; id < 2 + sent; id++) {
        stream.send(StreamTest.acquire(id));
      }
      for (int i = 0; i < 100; i++) {
        harness.get("/health/live"); // The loop had time to read everything, if it wanted to.
      }
      assertThat(harness.peer.askedCount()).isLessThan(sent);
      for (int i = 0; i < sent; i++) {
        FakePeer.Asked next = harness.peer.takeAsked();
        harness.peer.reply(next, FakePeer.fullReply(next.request()));
        assertThat(stream.next().path("ok").asBoolean()).isTrue();
      }
    }
  }

  @Test
  void aListCountsForItsRowsUntilItIsAnswered() throws Exception {
    settings.requestsInFlight = 100;
    String list = ",\"op\":\"listLocks\",\"prefix\":\"\",\"max\":1000}";
    try (GatewayHarness harness = new GatewayHarness(settings.build());
        RawStream stream = harness.stream().hello()) {
      harness.peer.answer(request -> null);
      for (int id = 2; id <= 5; id++) {
        stream.send("{\"id\":" + id + list);
      }
      assertThat(stream.next().path("error").asText()).isEqualTo("overloaded");
      for (int id = 2; id <= 4; id++) {
        FakePeer.Asked asked = harness.peer.takeAsked();
        harness.peer.reply(asked, FakePeer.fullReply(asked.request()));
        assertThat(stream.next().path("id").asInt()).isEqualTo(id);
      }
      stream.send("{\"id\":6" + list);
      assertThat(harness.peer.takeAsked().id()).isEqualTo(6);
    }
  }

  @Test
  void requestsThatNeverEndGiveWayWhenTheyTakeTooMuchMemory() throws Exception {
    settings.clientBytes = 4 << 20;
    settings.drainMillis = 100;
    byte[] most = new byte[100_000];
    Arrays.fill(most, (byte) ' ');
    String body = "POST /v1/sessions HTTP/1.1\r\nHost: x\r\nContent-Length: 200000\r\n\r\n";
    List<Socket> unfinished = new ArrayList<>();
    try (GatewayHarness harness = new GatewayHarness(settings.build());
        RawStream other = harness.stream().hello()) {
      for (int i = 0; i < 50; i++) {
        Socket socket = harness.socket();
        unfinished.add(socket);
        try {
          socket.getOutputStream().write(body.getBytes(StandardCharsets.US_ASCII));
          socket.getOutputStream().write(most);
        } catch (IOException cutOff) {
          // It has given way already.
        }
      }
      assertThat(unfinished).filteredOn(CrowdedPortTest::isCutOff).hasSizeGreaterThan(35);
      other.send(StreamTest.acquire(2));
      assertThat(other.next().path("ok").asBoolean()).isTrue();
    } finally {
      closeAll(unfinished);
    }
  }

  private static boolean isCutOff(Socket socket) {
    try {
      socket.setSoTimeout(100);
      return socket.getInputStream().read() < 0;
    } catch (SocketTimeoutException open) {
      return false;
    } catch (IOException reset) {
      return true;
    }
  }

  private static RawStream from(String address, GatewayHarness harness) throws IOException {
    Socket socket =
        new Socket(
            InetAddress.getLoopbackAddress(),
            harness.gateway.port(),
            InetAddress.getByName(address),
            0);
    socket.setSoTimeout(GatewayHarness.PATIENCE_MILLIS);
    return RawStream.upgrade(socket);
  }

  private static void closeAll(Iterable<Socket> sockets) throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
