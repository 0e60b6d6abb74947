package io.holdfast.client.internal.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UpgradeResponseTest {
  private static void feedByteByByte(String reason, String body) throws IOException {
    String text =
        "HTTP/1.1 503 " + reason + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    UpgradeResponse response = new UpgradeResponse();
    for (byte next : text.getBytes(UTF_8)) {
      response.feed(ByteBuffer.wrap(new byte[] {next}));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"Cluster Overloaded", "Service Unavailable"})
  void theCodeMeansOverloadUnderAnyReasonPhrase(String reason) {
    assertThatThrownBy(
            () -> feedByteByByte(reason, "{\"detail\":\"it is full\",\"error\":\"overloaded\"}"))
        .isInstanceOf(UpgradeResponse.NotAdmitted.class)
        .hasMessage("it is full");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "<h1>overloaded</h1>",
        "{\"error\":7}",
        "{\"detail\":\"overloaded\",\"error\":\"unavailable\"}"
      })
  void anyOther503IsNeitherOverloadNorAWrongPort(String body) {
    assertThatThrownBy(() -> feedByteByByte("Service Unavailable", body))
        .isExactlyInstanceOf(IOException.class)
        .hasMessage("the peer answered 'HTTP/1.1 503 Service Unavailable' to the upgrade");
  }
}
