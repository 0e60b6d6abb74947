package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.fixtures.Waits;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command that reaches something other than a client port names the address and the cause. */
@Timeout(60)
@Tag("slow")
class WrongPortTest {
  private static final String HINT = "a Holdfast client port, not a peer port";
  private static final String NOT_HTTP = "SSH-2.0-test\r\n";
  private static final String WEB_PAGE =
      "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 6\r\n\r\n<html>";

  private final StringWriter printed = new StringWriter();
  private ServerSocket listener;
  private String address;

  @BeforeEach
  void listen() throws IOException {
    listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    address = "127.0.0.1:" + listener.getLocalPort();
  }

  @AfterEach
  void close() throws IOException {
    listener.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", NOT_HTTP})
  void statusOfAPortThatClosesOrSpeaksAnotherProtocol(String response) {
    respond(request -> response);
    assertThat(run("status")).isEqualTo(ExitCodes.UNAVAILABLE);
    assertThat(printed.toString()).contains(address + " sent no HTTP response", HINT, "TLS");
  }

  @Test
  void statusOfAnotherWebServer() {
    respond(request -> WEB_PAGE);
    assertThat(run("status")).isEqualTo(ExitCodes.UNAVAILABLE);
    assertThat(printed.toString()).contains(address + " did not respond with JSON", HINT);
  }

  @Test
  void writeToAPortThatClosesHadNoEffect() {
    respond(request -> "");
    assertWriteEnds(ExitCodes.UNAVAILABLE, address + " sent no HTTP response", HINT);
  }

  @Test
  void portThatHasRespondedIsNotBlamed() {
    respond(request -> request.startsWith("GET /health/live") ? WEB_PAGE : "");
    assertWriteEnds(ExitCodes.OUTCOME_UNKNOWN, "the connection to " + address + " was lost");
    assertThat(printed.toString()).doesNotContain(HINT);
  }

  /** A write retries until its timeout, which a busy machine may reach before any response. */
  private void assertWriteEnds(int exitCode, String... message) {
    Waits.await("a write gets its responses in time")
        .untilAsserted(
            () -> {
              printed.getBuffer().setLength(0);
              assertThat(run("forget", "a", "--timeout=2s")).isEqualTo(exitCode);
              assertThat(printed.toString()).contains(message);
            });
  }

  @ParameterizedTest
  @ValueSource(strings = {"", NOT_HTTP})
  void tlsToAPortWithoutTls(String response) {
    respond(request -> response);
    URI endpoint = URI.create("https://" + address);
    HttpApi http = new HttpApi(List.of(), Duration.ofSeconds(30), null, Optional.empty());
    assertThatThrownBy(() -> http.callOne(endpoint, "GET", "/v1/cluster", null))
        .hasMessageContainingAll("no TLS connection to " + address, HINT);
  }

  /** Sends one response on each connection and closes it, until the listener is closed. */
  private void respond(UnaryOperator<String> response) {
    Thread server =
        new Thread(
            () -> {
              while (!listener.isClosed()) {
                try (Socket socket = listener.accept()) {
                  byte[] request = socket.getInputStream().readNBytes(16);
                  socket
                      .getOutputStream()
                      .write(response.apply(new String(request, UTF_8)).getBytes(UTF_8));
                  socket.shutdownOutput();
                  // Closing with unread input would reset the connection.
                  socket.getInputStream().transferTo(OutputStream.nullOutputStream());
                } catch (IOException closed) {
                  // By the client, or at the end of the test.
                }
              }
            });
    server.setDaemon(true);
    server.start();
  }

  private int run(String command, String... arguments) {
    PrintWriter writer = new PrintWriter(printed, true);
    String[] line =
        Stream.concat(Stream.of(command, "--endpoints=" + address), Stream.of(arguments))
            .toArray(String[]::new);
    return Main.commandLine().setOut(writer).setErr(writer).execute(line);
  }
}
