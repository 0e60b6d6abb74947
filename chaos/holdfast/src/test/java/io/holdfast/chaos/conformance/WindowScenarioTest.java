package io.holdfast.chaos.conformance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.holdfast.chaos.conformance.Interceptor.Connection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WindowScenarioTest {
  private final ByteArrayOutputStream responses = new ByteArrayOutputStream();

  @Test
  void aReleaseWithTheIdOfAWaitIsRefusedAndAnyOtherIsWithheld() throws IOException {
    try (Socket socket =
        new Socket() {
          @Override
          public OutputStream getOutputStream() {
            return responses;
          }
        }) {
      Connection connection = new Connection("peer", socket, socket, Set.of());
      WindowScenario scenario = new WindowScenario();
      assertThat(scenario.passes(request("acquire", 2), connection)).isFalse();
      responses.reset();

      assertThat(scenario.passes(request("release", 3), connection)).isFalse();
      assertThat(responses.size()).isZero();

      assertThat(scenario.passes(request("release", 2), connection)).isFalse();
      assertThat(responses.toString(ISO_8859_1)).contains("invalid-request");
    }
  }

  private static JsonNode request(String op, long requestId) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("op", op)
        .put("requestId", requestId)
        .put("waitMillis", -1);
  }
}
