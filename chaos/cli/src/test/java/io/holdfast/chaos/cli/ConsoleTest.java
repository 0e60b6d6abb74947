package io.holdfast.chaos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedWriter;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class ConsoleTest {
  @Test
  void progressIsErasedBeforeAnotherStreamWrites() {
    StringWriter screen = new StringWriter();
    Console console = new Console(new PrintWriter(new BufferedWriter(screen)), true);

    console.tick("seed");
    console.clear();

    assertThat(screen).hasToString("\rseed\r    \r");
  }
}
