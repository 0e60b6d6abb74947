package io.holdfast.server.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientBytesTest {
  private final ClientBytes bytes = new ClientBytes(1_000);
  private final List<String> cutOff = new ArrayList<>();

  private void keep(String client, long more) {
    bytes.of(client, () -> cutOff.add(client + " " + more)).add(more);
  }

  @Test
  void whoHasMostGivesWayThoughItsConnectionsAreSmall() {
    keep("modest", 200);
    for (int i = 0; i < 500; i++) {
      keep("greedy", 10);
    }
    assertThat(cutOff).isNotEmpty().containsOnly("greedy 10");
  }

  @Test
  void itsLargestConnectionGivesWayFirst() {
    keep("greedy", 300);
    keep("greedy", 500);
    keep("greedy", 250);
    assertThat(cutOff).containsExactly("greedy 500");
  }
}
