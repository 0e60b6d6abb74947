package io.holdfast.cli.pod;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.fixtures.Waits;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pod replaces a connection to the API server that has failed it. */
@Tag("slow")
class ApiConnectionTest {
  private static final String SWITCH_TO_HTTP_2 =
      "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n"
          + "\0\0\0\4\0\0\0\0\0"; // An empty SETTINGS frame.

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"", "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{"})
  @Timeout(60)
  void aSilentConnectionIsReplaced(String sentBeforeSilence) throws Exception {
    try (ServerSocket api = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      FutureTask<Boolean> serving =
          new FutureTask<>(
              () -> {
                try (Socket first = api.accept()) {
                  // Like the real server, this one speaks HTTP/2 if the client offers it.
                  if (head(first).contains("Upgrade: h2c")) {
                    write(first, SWITCH_TO_HTTP_2);
                  }
                  write(first, sentBeforeSilence);
                  assertThat(first.getInputStream().read()).as("the pod closes it").isEqualTo(-1);
                  try (Socket second = api.accept()) {
                    assertThat(head(second)).isNotEmpty();
                    write(second, "HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n");
                  }
                }
                return true;
              });
      new Thread(serving, "api").start();
      StatefulSet set =
          new StatefulSet(
              URI.create("http://127.0.0.1:" + api.getLocalPort()),
              Optional.empty(),
              Files.writeString(folder.resolve("token"), "none"),
              "shop",
              "locks");

      assertThatThrownBy(set::replicas).isInstanceOf(HttpTimeoutException.class);
      assertThat(set.replicas()).isZero();
      assertThat(serving).succeedsWithin(Waits.TIMEOUT);
    }
  }

  private static List<String> head(Socket from) throws IOException {
    BufferedReader request =
        new BufferedReader(new InputStreamReader(from.getInputStream(), ISO_8859_1));
    return request.lines().takeWhile(line -> !line.isEmpty()).toList();
  }

  private static void write(Socket to, String text) throws IOException {
    to.getOutputStream().write(text.getBytes(ISO_8859_1));
  }
}
