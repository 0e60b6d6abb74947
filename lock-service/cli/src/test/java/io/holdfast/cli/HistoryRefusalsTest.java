package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.holdfast.cli.common.ExitCodes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code holdfast history} with wrong options, and against a peer that has no such path. */
class HistoryRefusalsTest {
  private final StringWriter output = new StringWriter();
  private HttpServer peer;

  @BeforeEach
  void start() throws IOException {
    peer = peer(404, "{'error':'not-found','detail':'no such path'}");
  }

  private static HttpServer peer(int status, String answer) throws IOException {
    byte[] body = answer.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    HttpServer peer =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    peer.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(status, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    peer.start();
    return peer;
  }

  private static String address(HttpServer peer) {
    return "127.0.0.1:" + peer.getAddress().getPort();
  }

  @AfterEach
  void stop() {
    peer.stop(0);
  }

  @Test
  void anOlderPeerIsNamedAsTheCause() {
    assertThat(history("a")).isNotZero();
    assertThat(output.toString()).contains("older version", "--endpoints");
  }

  @Test
  void anOutageIsNotBlamedOnTheVersion() throws IOException {
    peer.stop(0);
    peer = peer(503, "{'error':'overloaded','detail':'too many readers'}");

    assertThat(history("a")).isEqualTo(ExitCodes.UNAVAILABLE);
    assertThat(output.toString()).contains("too many readers").doesNotContain("older version");
  }

  @ParameterizedTest
  @CsvSource({
    "a --since=yesterday, --since is 'yesterday'",
    "a --until=2026-03-29T01:00:00, must be a time with its offset",
    "a --since=1h --until=2h, later than --until",
    "a --limit=0, --limit is 0",
    "'', LOCK must"
  })
  void aWrongOptionIsNamed(String options, String message) {
    assertThat(history(options.split(" "))).isEqualTo(ExitCodes.USAGE);
    assertThat(output.toString()).contains(message);
  }

  private int history(String... options) {
    List<String> line = new ArrayList<>(List.of("history", "-e", address(peer)));
    line.addAll(List.of(options));
    PrintWriter both = new PrintWriter(output, true);
    return Main.commandLine().setOut(both).setErr(both).execute(line.toArray(String[]::new));
  }
}
