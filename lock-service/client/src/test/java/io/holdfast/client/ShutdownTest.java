package io.holdfast.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Attempt;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ShutdownTest {
  @Test
  void standbysOfAStoppingJvmWithdrawAndStartNoWork() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      assertThat(outputOf(Application.class, "localhost:" + silent.getLocalPort()))
          .contains(
              "waiting: the JVM is shutting down",
              "new: the JVM is shutting down",
              "granted: the JVM is shutting down",
              "outcome=GIVEN_BACK");
    }
  }

  @Test
  void aPlainAcquireThatRetriesForOverloadIsNotStopped() throws Exception {
    assertThat(outputOf(Overloaded.class))
        .contains("standby: the JVM is shutting down", "plain: ")
        .doesNotContain("plain: the JVM is shutting down");
  }

  private static String outputOf(Class<?> program, String... args) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            program.getName());
    builder.command().addAll(List.of(args));
    Process process = builder.redirectErrorStream(true).start();
    return new String(process.getInputStream().readAllBytes(), UTF_8);
  }

  /** Stops while a plain acquire and a standby of one client wait for an overloaded peer. */
  static final class Overloaded {
    public static void main(String[] args) throws IOException {
      ServerSocket peer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
      new Thread(() -> refuseAll(peer)).start();
      CompletableFuture<String> retrying = new CompletableFuture<>();
      HoldfastClient client =
          HoldfastClient.builder()
              .endpoints("localhost:" + peer.getLocalPort())
              .requestTimeout(Duration.ofSeconds(2))
              .listener(
                  new ClientListener() {
                    @Override
                    public void standbyRetries(String lock, String why) {
                      retrying.complete(why);
                    }
                  })
              .build();
      CompletableFuture<String> plain =
          client.lock("y").acquireAsync().handle((lease, failure) -> failure.getMessage());
      CompletableFuture.anyOf(retrying, plain).join();
      CompletableFuture<String> standby = Application.standBy(client);
      Runnable drain =
          () -> {
            System.out.println("standby: " + standby.join());
            System.out.println("plain: " + plain.getNow("waits"));
          };
      Runtime.getRuntime().addShutdownHook(new Thread(drain));
      System.exit(0);
    }

    private static void refuseAll(ServerSocket peer) {
      while (!peer.isClosed()) {
        try (Socket socket = peer.accept()) {
          socket.getOutputStream().write("HTTP/1.1 503 Cluster Overloaded\r\n\r\n".getBytes(UTF_8));
          socket.getInputStream().readAllBytes();
        } catch (IOException reset) {
          // The client dials again.
        }
      }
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
      Attempt attempt = new Attempt(PERIOD.toEpochMilli(), 1, false);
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
