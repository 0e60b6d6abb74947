package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.fixtures.Waits;
import io.holdfast.server.embedded.EmbeddedPeer;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A command that waits at a full peer names the limit. */
@Timeout(120)
@Tag("slow")
class FullPeerTest {
  private final StringWriter printed = new StringWriter();
  private String address = "";

  @Test
  void benchWarnsWhileItsClientsWait(@TempDir Path directory) throws Exception {
    try (EmbeddedPeer peer =
        EmbeddedPeer.builder()
            .directory(directory)
            .set("limit.connections", "8")
            .set("limit.share-percent", "100")
            .start()) {
      peer.awaitReady(Duration.ofMinutes(1));
      address = peer.clientAddress();
      CompletableFuture<Integer> bench;
      List<HoldfastClient> others = new ArrayList<>();
      try {
        for (int i = 0; i < 5; i++) {
          HoldfastClient other = HoldfastClient.builder().endpoints(address).build();
          others.add(other);
          other.lock("a").acquire().release();
        }
        bench =
            CompletableFuture.supplyAsync(
                () ->
                    run(
                        "bench",
                        "--clients=4",
                        "--connections=4",
                        "--rate=20",
                        "--seconds=1",
                        "--timeout=4s"));
        Waits.await("the warning")
            .untilAsserted(
                () ->
                    assertThat(printed.toString()).containsPattern("warning: .*limit.connections"));
      } finally {
        others.forEach(HoldfastClient::close);
      }
      bench.join();
      assertThat(printed.toString()).containsOnlyOnce("warning: ");
    }
  }

  private int run(String command, String... arguments) {
    PrintWriter writer = new PrintWriter(printed, true);
    String[] line =
        Stream.concat(Stream.of(command, "--endpoints=" + address), Stream.of(arguments))
            .toArray(String[]::new);
    return Main.commandLine().setOut(writer).setErr(writer).execute(line);
  }
}
