package io.holdfast.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.holdfast.Holdfast;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.chaos.system.SystemUnderTest;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TermLeadersTest {
  private static final String LOGGED =
      "2026-11-27T07:00:0%d.000Z INFO  peer-%d LoggedEvents - this peer leads term %d\n";

  @TempDir private Path root;
  private RunFolder folder;

  @BeforeEach
  void makeFolder() {
    folder = new RunFolder(root);
  }

  private void log(int peer, String text) throws IOException {
    Path own = Files.createDirectories(folder.peers().resolve("peer-" + peer));
    Files.writeString(own.resolve("peer.log"), text);
  }

  private void sampled(String samples) throws IOException {
    Files.writeString(folder.samples(), samples);
  }

  @Test
  void oneLeaderAfterTheOtherIsAsItShouldBe() throws IOException {
    log(1, LOGGED.formatted(1, 1, 3) + LOGGED.formatted(5, 1, 5));
    log(2, LOGGED.formatted(3, 2, 4));
    sampled("{\"atMillis\":7,\"peer\":1,\"role\":\"leader\",\"term\":5}\n");

    Judged judged = TermLeaders.judge(folder, new Holdfast()).orElseThrow();
    assertThat(judged.conclusion()).isEqualTo("valid");
    assertThat(judged.operations()).isEqualTo(3);
  }

  @Test
  void aLogIsReadAlthoughItIsNotUtf8() throws IOException {
    log(1, LOGGED.formatted(1, 1, 3));
    Files.write(
        folder.peers().resolve("peer-1/peer.log"),
        ("\u00ff\n" + LOGGED.formatted(5, 1, 5)).getBytes(StandardCharsets.ISO_8859_1),
        StandardOpenOption.APPEND);

    Judged judged = TermLeaders.judge(folder, new Holdfast()).orElseThrow();
    assertThat(judged.conclusion()).isEqualTo("valid");
    assertThat(judged.operations()).isEqualTo(2);
  }

  @Test
  void secondLeaderOfATermIsAViolationWhicheverWayItIsKnown() throws IOException {
    log(1, LOGGED.formatted(1, 1, 3));
    sampled(
        "{\"atMillis\":9,\"peer\":2,\"role\":\"leader\",\"term\":3}\n"
            + "{\"atMillis\":9,\"peer\":3,\"role\":\"candidate\",\"term\":3}\n");

    Judged judged = TermLeaders.judge(folder, new Holdfast()).orElseThrow();
    assertThat(judged.conclusion()).isEqualTo("invalid");
    assertThat(judged.sentences())
        .singleElement()
        .asString()
        .contains("term 3 had 2 leaders", "peer 1 (logged it", "peer 2 (reported it at 9 ms)");
  }

  @Test
  void statusThatMayPairARoleWithAStaleTermIsNoEvidence() throws IOException {
    log(1, LOGGED.formatted(1, 1, 3));
    sampled("{\"atMillis\":9,\"peer\":2,\"role\":\"leader\",\"term\":3}\n");
    SystemUnderTest other =
        (SystemUnderTest)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SystemUnderTest.class},
                (self, method, arguments) ->
                    method.getName().equals("leaderLogLine")
                        ? new Holdfast().leaderLogLine()
                        : InvocationHandler.invokeDefault(self, method, arguments));

    assertThat(TermLeaders.judge(folder, other).orElseThrow().conclusion()).isEqualTo("valid");
  }

  @Test
  void nothingIsSaidWhereNothingIsKnown() throws IOException {
    sampled("");
    assertThat(TermLeaders.judge(folder, new Holdfast())).isEmpty();
  }
}
