package io.holdfast.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The first peer is frozen: its kernel takes connections, and no answer comes. */
@Timeout(60)
@Tag("slow")
class FrozenPeerTest {
  /** Longer than a test may take, so that none passes by waiting for it. */
  private static final Duration LONG = Duration.ofMinutes(10);

  private static final Duration SHORT = Duration.ofMillis(500);

  @TempDir private Path folder;
  private ServerSocketChannel frozen;
  private HttpServer alive;

  @BeforeEach
  void start() throws IOException {
    frozen = ServerSocketChannel.open();
    frozen.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    frozen.configureBlocking(false);
    alive = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    alive.createContext(
        "/",
        exchange -> {
          byte[] answer = "{\"from\":\"alive\"}".getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, answer.length);
          exchange.getResponseBody().write(answer);
          exchange.close();
        });
    alive.start();
  }

  @AfterEach
  void stop() throws IOException {
    alive.stop(0);
    frozen.close();
  }

  private URI frozenPeer() throws IOException {
    return URI.create("http://127.0.0.1:" + frozen.socket().getLocalPort());
  }

  private HttpApi both() throws IOException {
    URI second = URI.create("http://127.0.0.1:" + alive.getAddress().getPort());
    return new HttpApi(List.of(frozenPeer(), second), LONG, null, Optional.empty());
  }

  private HttpApi frozenAlone() throws IOException {
    return new HttpApi(List.of(frozenPeer()), SHORT, null, Optional.empty());
  }

  @Test
  void nextPeerAnswersLongBeforeTheTimeout() throws Exception {
    HttpApi http = both();
    assertThat(http.call("GET", "/v1/locks", null, Duration.ZERO).path("from").asText())
        .isEqualTo("alive");
    http.call("GET", "/v1/locks", null, Duration.ZERO);
    assertThat(frozen.accept()).as("the first request").isNotNull();
    assertThat(frozen.accept()).as("the second request goes to the peer that answered").isNull();
  }

  @Test
  void nextPeerSendsTheBackupAndTheEvents() throws Exception {
    Path backup = folder.resolve("backup");
    both().download("/v1/snapshot", backup);
    assertThat(backup).content().contains("alive");
    try (InputStream events = both().events("/v1/watch", Optional.empty())) {
      assertThat(events.readAllBytes()).isNotEmpty();
    }
  }

  @Test
  void withoutAnotherPeerNothingWasDone() throws Exception {
    HttpApi http = frozenAlone();
    assertThatThrownBy(() -> http.call("DELETE", "/v1/locks/a", null, Duration.ZERO))
        .isInstanceOfSatisfying(
            Problem.class,
            problem -> assertThat(problem.kind()).isEqualTo(Problem.Kind.UNAVAILABLE))
        .hasMessageContaining("did not answer in time");
    assertThatThrownBy(() -> http.download("/v1/snapshot", Files.createFile(folder.resolve("x"))))
        .isInstanceOf(Problem.class);
    assertThatThrownBy(() -> http.events("/v1/watch", Optional.empty()))
        .isInstanceOf(Problem.class);
  }
}
