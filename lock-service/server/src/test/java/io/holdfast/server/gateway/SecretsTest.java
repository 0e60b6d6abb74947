package io.holdfast.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.fixtures.Identity;
import io.holdfast.server.config.ClientCertificates;
import io.holdfast.server.config.TlsProvider;
import io.holdfast.server.gateway.access.GatewaySettings;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Plants a secret wherever a client may put one, and looks for it in the log. */
class SecretsTest {
  private static final String SECRET = "S3cr3t-Tok3n";
  private static final String HEX = hex(SECRET);

  @TempDir Path directory;

  private final Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final Level levelBefore = root.getLevel();

  @BeforeEach
  void listen() {
    log.start();
    root.addAppender(log);
    root.setLevel(Level.INFO);
  }

  @AfterEach
  void stopListening() {
    root.detachAppender(log);
    root.setLevel(levelBefore);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /v1/cluster HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer SECRET\r\r\n\r\n",
        "GET /v1/cluster HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer SECRET\u0001\r\n\r\n",
        "GET /v1/cluster HTTP/1.1\r\nHost: x\r\nAuthorization Bearer SECRET\r\n\r\n",
        "GET /v1/cluster HTTP/1.1\r\nHost: x\r\nAuthorization : Bearer SECRET\r\n\r\n",
        "GET /v1/cluster HTTP/1.1\r\nHost: x\r\nSECRET\u0001: x\r\n\r\n",
        "SECRET /v1 cluster x HTTP/1.1\r\nHost: x\r\n\r\n",
        "GET /v1/cluster?SECRET=1 HTTP/1.1\r\nHost: x\r\n\r\n",
        "GET /v1/cluster HTTP/SECRET\r\nHost: x\r\n\r\n",
        "GET /v1/cluster HTTP/1.1\r\nHost: x\r\nContent-Length: SECRET\r\n\r\n",
        "POST /v1/sessions HTTP/1.1\r\nHost: x\r\nContent-Type: SECRET\r\nContent-Length: 2\r\n\r\n{}",
        "POST /v1/sessions HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\n{\"SECRET\":",
        "POST /v1/sessions HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\nSECRET\r\n\r\n",
        "GET /v1/stream HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
            + "Sec-WebSocket-Key: SECRET\r\nSec-WebSocket-Version: SECRET\r\n\r\n",
      })
  void whatIsNoProperHttpRequestIsNotQuoted(String request) throws Exception {
    try (GatewayHarness harness = GatewayHarness.open();
        Socket socket = harness.socket()) {
      send(socket, request.replace("SECRET", SECRET).getBytes(StandardCharsets.ISO_8859_1));
    }
    assertNothingLeaked();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"id\":1,\"op\":\"hello\",\"protocol\":1,\"client\":\"x\",\"tokn\":\"SECRET\"}",
        "{\"id\":1,\"op\":\"hello\",\"protocol\":1,\"client\":\"x\",\"token\":[\"SECRET\"]}",
        "{\"id\":1,\"op\":\"hello\",\"protocol\":1,\"client\":\"x\",\"token\":\"SECRET\\u0007\"}",
        "{\"id\":1,\"op\":\"hello\",\"protocol\":1,\"client\":\"x\",\"token\":\"SECRET\\ud800\"}",
        "{\"id\":1,\"op\":\"hello\",\"protocol\":1,\"client\":\"x\",\"token\":\"SECRET\" x}",
        "{\"id\":1,\"op\":\"hello\",\"protocol\":1,\"client\":\"x\",\"token\":SECRET}",
        "{\"id\":1,\"op\":\"hello\",\"protocol\":1,\"client\":\"x\",\"token\":\"SECRET\","
            + "\"token\":\"SECRET\"}",
        "{\"id\":1,\"op\":\"hello\",\"protocol\":1,\"SECRET\":\"x\"}",
        "{\"id\":1,\"op\":\"SECRET\"}",
        "{\"id\":\"SECRET\",\"op\":\"hello\"}",
        "{\"id\":1,\"op\":\"hello\",\"protocol\":\"SECRET\",\"client\":\"x\"}",
        "SECRET and more",
      })
  void aBrokenRequestOnAStreamIsNotQuoted(String message) throws Exception {
    byte[] json = message.replace("SECRET", SECRET).getBytes(StandardCharsets.UTF_8);
    try (GatewayHarness harness = GatewayHarness.open();
        Socket socket = harness.socket()) {
      socket
          .getOutputStream()
          .write(
              "GET /v1/stream HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: holdfast/1\r\n\r\n"
                  .getBytes(StandardCharsets.US_ASCII));
      RawStream.readHead(new DataInputStream(socket.getInputStream()));
      send(socket, ByteBuffer.allocate(4 + json.length).putInt(json.length).put(json).array());
    }
    assertNothingLeaked();
  }

  @ParameterizedTest
  @EnumSource(names = {"BORINGSSL", "JDK"})
  void aRequestInTheClearToAPortWithTlsIsNotQuoted(TlsProvider provider) throws Exception {
    GatewayHarness.Settings settings = new GatewayHarness.Settings();
    Identity server = Identity.create(directory, "server");
    settings.tls =
        Optional.of(
            new GatewaySettings.Tls(
                server.certificateFile(),
                server.keyFile(),
                ClientCertificates.NONE,
                Optional.empty(),
                provider));
    try (GatewayHarness harness = new GatewayHarness(settings.build());
        Socket socket = harness.socket()) {
      String request = "GET /v1/cluster HTTP/1.1\r\nAuthorization: Bearer " + SECRET + "\r\n\r\n";
      send(socket, request.getBytes(StandardCharsets.US_ASCII));
    }
    assertNothingLeaked();
  }

  /** Sends bytes, ends the sending side, and reads whatever comes until the peer closes. */
  private static void send(Socket socket, byte[] bytes) throws IOException {
    try {
      socket.getOutputStream().write(bytes);
      socket.shutdownOutput();
      socket.getInputStream().readAllBytes();
    } catch (IOException reset) {
      // The peer may cut such a client off at once.
    }
  }

  private void assertNothingLeaked() {
    for (ILoggingEvent event : log.list) {
      String text = event.getFormattedMessage() + event.getKeyValuePairs();
      if (event.getThrowableProxy() != null) {
        text += ThrowableProxyUtil.asString(event.getThrowableProxy());
      }
      assertThat(text).doesNotContain(SECRET);
      assertThat(text.toLowerCase(Locale.ROOT)).doesNotContain(HEX);
    }
  }

  private static String hex(String text) {
    return HexFormat.of().formatHex(text.getBytes(StandardCharsets.US_ASCII));
  }
}
