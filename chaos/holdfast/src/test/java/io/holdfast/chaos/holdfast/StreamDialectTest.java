package io.holdfast.chaos.holdfast;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.driver.Dialect;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class StreamDialectTest {
  private final PipedOutputStream peer = new PipedOutputStream();
  private Dialect.Source relayed;

  @BeforeEach
  void connect() throws IOException {
    relayed = new StreamDialect().answers(new PipedInputStream(peer), Map.of("far:1", "near:2"));
  }

  private String relay(String sent) throws IOException {
    peer.write(sent.getBytes(ISO_8859_1));
    return new String(relayed.next(), ISO_8859_1);
  }

  @ParameterizedTest
  @ValueSource(strings = {":1\r\n", "H", "\0\377", "HTTP/1.1 200 OK\r\n\r\n"})
  void otherProtocolsPassWithoutWaitingForMore(String response) throws IOException {
    assertThat(relay(response)).isEqualTo(response);
    assertThat(relay(response)).isEqualTo(response);
  }

  @Test
  void addressesAreReplacedAfterAnUpgradeThatArrivedInPieces() throws IOException {
    assertThat(relay("HTTP/1.1 1")).isEqualTo("HTTP/1.1 1");
    assertThat(relay("01 OK\r\nUpgrade: holdfast/1\r\n\r\n")).endsWith("\r\n\r\n");

    assertThat(relay(frame("\"clientAddress\":\"far:1\"")))
        .isEqualTo(frame("\"clientAddress\":\"near:2\""));
  }

  private static String frame(String body) {
    return "\0\0\0" + (char) body.length() + body;
  }
}
