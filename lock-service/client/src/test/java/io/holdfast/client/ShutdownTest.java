package io.holdfast.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Attempt;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ShutdownTest {
  @Test
  void standbysOfAStoppingJvmWithdrawAndStartNoWork() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Process process =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-cp",
                  System.getProperty("java.class.path"),
                  Application.class.getName(),
                  "localhost:" + silent.getLocalPort())
              .redirectErrorStream(true)
              .start();

      assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
          .contains(
              "waiting: the JVM is shutting down",
              "new: the JVM is shutting down",
              "granted: the JVM is shutting down",
              "outcome=GIVEN_BACK");
    }
  }

  /** Its own shutdown hook waits for its jobs. */
  static final class Application {
    private static final Instant PERIOD = Instant.parse("2027-01-01T03:00:00Z");

    public static void main(String[] args) {
      HoldfastClient client = HoldfastClient.connect(args[0]);
      CompletableFuture<String> waiting = standBy(client);
      Script script = new Script();
      CompletableFuture<String> granted = standBy(script.client("a:1"));
      Attempt attempt = new Attempt(PERIOD.toEpochMilli(), 1);
      Reply grant = new Reply.Granted("x", 4, Script.SESSION, 100, false, null, false, attempt);
      Runnable drain =
          () -> {
            System.out.println("waiting: " + waiting.join());
            System.out.println("new: " + standBy(client).join());
            script.line().answer(Request.Acquire.class, grant);
            System.out.println("granted: " + granted.getNow("running"));
            System.out.println(script.line().last(Request.Release.class));
          };
      Runtime.getRuntime().addShutdownHook(new Thread(drain));
    }

    private static CompletableFuture<String> standBy(HoldfastClient client) {
      return client
          .lock("x")
          .oncePer(JobPeriod.beginningAt(PERIOD))
          .standBy()
          .runAsync(Duration.ofMinutes(1), lease -> CompletableFuture.allOf())
          .handle((result, failure) -> failure == null ? "ran" : failure.getMessage());
    }
  }
}
