package io.holdfast.cli.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Test;

class ProblemTest {
  @Test
  void aRetiredPeerIsKnownByTheField() {
    ObjectNode body = JsonNodeFactory.instance.objectNode().put("error", "membership-refused");
    assertThat(Problem.of(409, body.put("detail", "no")).refusesRetiredPeer()).isFalse();
    assertThat(Problem.of(409, body.put("field", "peer")).refusesRetiredPeer()).isTrue();
    assertThat(Problem.of(400, body.put("error", "invalid-request")).refusesRetiredPeer())
        .isFalse();
  }
}
