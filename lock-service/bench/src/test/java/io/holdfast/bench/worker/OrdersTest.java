package io.holdfast.bench.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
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

  @Test
  void aMessageThatCannotBeSentLeavesThePipeUsable() throws Exception {
    ByteArrayOutputStream pipe = new ByteArrayOutputStream();
    assertThatThrownBy(() -> Orders.write(pipe, List.of("a", new Object())))
        .hasMessageContaining("java.lang.Object");
    Orders.write(pipe, "first");
    Orders.write(pipe, "second");

    InputStream end = new ByteArrayInputStream(pipe.toByteArray());
    assertThat(Orders.read(end)).contains("first");
    assertThat(Orders.read(end)).contains("second");
    assertThat(Orders.read(end)).isEmpty();
  }

  /** A message as the other end reads it. */
  static Object piped(Object message) throws IOException {
    ByteArrayOutputStream pipe = new ByteArrayOutputStream();
    Orders.write(pipe, message);
    return Orders.read(new ByteArrayInputStream(pipe.toByteArray())).orElseThrow();
  }
}
