package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.http.HttpApi;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every state in which a replacement can be interrupted has a safe next step. */
class ReplacementTest {
  @ParameterizedTest
  @CsvSource({
    "voter,        ,                h4, ADD",
    "silent voter, ,                h4, ADD",
    "silent voter, unheard learner, h4, AWAIT_CATCH_UP",
    "silent voter, lagging learner, h4, AWAIT_CATCH_UP",
    "voter,        learner,         h4, PROMOTE",
    "silent voter, learner,         h4, REMOVE",
    "unheard voter, learner,        h4, REMOVE",
    "voter,        silent voter,    h4, AWAIT_CATCH_UP",
    "voter,        voter,           h4, REMOVE",
    "leaving,      voter,           h4, AWAIT_CHANGE",
    ",             learner,         h4, PROMOTE",
    ",             voter,           h4, DONE",
    "voter,        ,                h3, AWAIT_STOP",
    "silent voter, ,                h3, REMOVE",
    ",             ,                h3, ADD",
    "silent voter, voter,           h3, ADD"
  })
  void nextStep(String old, String fresh, String host, Replacement.Step step) {
    ObjectNode members = HttpApi.object().put("changing", "leaving".equals(old));
    ArrayNode rows = members.putArray("members");
    add(rows, 3, old);
    add(rows, 4, fresh);
    assertThat(new Replacement("peer-3", "peer-4", host + ":1", host + ":2").next(members))
        .isEqualTo(step);
  }

  private static void add(ArrayNode rows, int id, String state) {
    if (state != null) {
      rows.addObject()
          .put("peer", "peer-" + id)
          .put("peerAddress", "h" + id + ":1")
          .put("clientAddress", "h" + id + ":2")
          .put("role", state.substring(state.indexOf(' ') + 1))
          .put("matchIndex", state.startsWith("unheard") ? 0 : 10)
          .put("lag", state.startsWith("lagging") ? 1_000 : 0)
          .put("silentMillis", state.startsWith("silent") ? 60_000 : 5);
    }
  }
}
