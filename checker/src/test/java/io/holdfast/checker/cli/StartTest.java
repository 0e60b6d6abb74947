package io.holdfast.checker.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

/** What makes the command start fast does not change what it does. */
class StartTest {

  @Test
  void theHistoriesOfTheClassArchiveAreAllExplained() {
    PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
    for (String history : ClassTraining.HISTORIES) {
      ByteArrayInputStream in = new ByteArrayInputStream(history.getBytes(UTF_8));
      assertThat(new CheckCommand(in, nowhere, nowhere).run("-")).as(history).isEqualTo(1);
    }
  }
}
