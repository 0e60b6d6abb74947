package io.holdfast.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.nemesis.Made;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerActionTest {
  private static final List<Integer> PEERS = List.of(1, 2, 3);

  private final List<String> done = new ArrayList<>();

  private PeerAction failingAt(int broken, String what) {
    return peer -> {
      done.add(what + " " + peer);
      if (peer == broken) {
        throw new IOException(what + " failed");
      }
    };
  }

  @Test
  void injectionThatFailsHalfwayIsUndoneWhereItBeganAndKeepsItsCause() {
    assertThatThrownBy(
            () -> PeerAction.injectAll(PEERS, failingAt(2, "inject"), failingAt(1, "undo")))
        .hasMessage("inject failed")
        .hasSuppressedException(new IOException("undo failed"));
    assertThat(done).containsExactly("inject 1", "inject 2", "undo 1", "undo 2");
  }

  @Test
  void healingThatFailsAtOnePeerReachesTheOthers() throws Exception {
    Made.Cure cure = PeerAction.injectAll(PEERS, peer -> {}, failingAt(1, "undo"));
    assertThat(done).isEmpty();

    assertThatThrownBy(cure::apply).hasMessage("undo failed");
    assertThat(done).containsExactly("undo 1", "undo 2", "undo 3");
  }
}
