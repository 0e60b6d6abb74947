package io.holdfast.bench.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class OrdersTest {
  @Test
  void aMemberMayCleanUpBeforeItEnds() throws IOException {
    assertThat(lastWords("echo cleaned; exit", Duration.ofMinutes(1))).startsWith("cleaned");
  }

  @Test
  void aMemberThatIgnoresTheRequestIsKilled() throws IOException {
    assertThat(lastWords("", Duration.ofMillis(50))).isEqualTo("exit code 137");
  }

  /** Ends a member that has this handler of SIGTERM, and returns what it or its parent says. */
  private static String lastWords(String handler, Duration timeout) throws IOException {
    String member = "trap '" + handler + "' TERM; echo ready; while :; do sleep 0.05; done";
    Process parent =
        new ProcessBuilder("sh", "-c", "sh -c \"$0\"; echo exit code $?", member).start();
    try (BufferedReader lines = parent.inputReader(StandardCharsets.UTF_8)) {
      assertThat(lines.readLine()).isEqualTo("ready");
      Orders.end(parent.toHandle(), timeout);
      return lines.readLine();
    }
  }
}
