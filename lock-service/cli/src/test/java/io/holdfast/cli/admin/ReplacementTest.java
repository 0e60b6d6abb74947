package io.holdfast.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.holdfast.api.MemberRole;
import io.holdfast.api.MemberRow;
import io.holdfast.api.ProtocolCodec;
import io.holdfast.api.Reply.MemberList;
import io.holdfast.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every state in which a replacement can be interrupted has a safe next step. */
@Tag("slow")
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
    "voter,        lagging voter,   h4, REMOVE",
    "leaving,      voter,           h4, AWAIT_CHANGE",
    ",             learner,         h4, PROMOTE",
    ",             voter,           h4, DONE",
    "voter,        ,                h3, AWAIT_STOP",
    "silent voter, ,                h3, REMOVE",
    ",             ,                h3, ADD",
    "silent voter, voter,           h3, ADD"
  })
  void nextStep(String old, String fresh, String host, Replacement.Step step) {
    List<MemberRow> rows = new ArrayList<>();
    add(rows, 3, old);
    add(rows, 4, fresh);
    MemberList members = new MemberList(rows, "leaving".equals(old), 10);
    assertThat(new Replacement("peer-3", "peer-4", host + ":1", host + ":2").next(members))
        .isEqualTo(step);
  }

  @ParameterizedTest
  @CsvSource({"2, 2 voter(s). Warning", "3, 3 voter(s)"})
  void theResultNamesTheVotersAndWarnsOfAnEvenNumber(int voters, String text) {
    List<MemberRow> rows = new ArrayList<>();
    add(rows, 9, "learner");
    for (int i = 0; i < voters; i++) {
      add(rows, 4 + i, "voter");
    }
    String said =
        new Replacement("peer-3", "peer-4", "h4:1", "h4:2")
            .describe(Replacement.Step.DONE, new MemberList(rows, false, 10));
    assertThat(said).contains(text);
    assertThat(said.contains("Warning")).isEqualTo(voters == 2);
  }

  @ParameterizedTest
  @CsvSource({"1, 0, has replaced", "1000, 1, membership-refused: not now"})
  void aRefusedAdditionIsRetriedForAWhile(int refusals, int exitCode, String text)
      throws Exception {
    AtomicInteger additions = new AtomicInteger();
    HttpServer leader =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    leader.createContext(
        "/",
        exchange -> {
          boolean refuses =
              exchange.getRequestMethod().equals("POST") && additions.incrementAndGet() <= refusals;
          List<MemberRow> rows = new ArrayList<>();
          add(rows, additions.get() > refusals ? 4 : 3, "voter");
          byte[] body =
              refuses
                  ? "{\"error\":\"membership-refused\",\"detail\":\"not now\"}"
                      .getBytes(StandardCharsets.UTF_8)
                  : ProtocolCodec.encodeBody(new MemberList(rows, false, 10));
          exchange.sendResponseHeaders(refuses ? 409 : 200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    leader.start();
    try {
      StringWriter said = new StringWriter();
      PrintWriter out = new PrintWriter(said, true);
      String line =
          "member replace 3 4 h4:1 h4:2 --timeout=60s -e 127.0.0.1:"
              + leader.getAddress().getPort();
      assertThat(Main.commandLine().setOut(out).setErr(out).execute(line.split(" ", -1)))
          .as("%s", said)
          .isEqualTo(exitCode);
      assertThat(said.toString()).contains(text);
    } finally {
      leader.stop(0);
    }
  }

  private static void add(List<MemberRow> rows, int id, String state) {
    if (state != null) {
      MemberRole role =
          MemberRole.valueOf(state.substring(state.indexOf(' ') + 1).toUpperCase(Locale.ROOT));
      rows.add(
          new MemberRow(
              "peer-" + id,
              "h" + id + ":1",
              "h" + id + ":2",
              role,
              false,
              state.startsWith("unheard") ? 0 : 10,
              state.startsWith("lagging") ? 1_000 : 0,
              state.startsWith("silent") ? 60_000 : 5));
    }
  }
}
