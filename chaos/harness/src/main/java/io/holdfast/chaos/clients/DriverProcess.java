package io.holdfast.chaos.clients;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.cluster.Logs;
import io.holdfast.chaos.driver.OutcomeException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The harness's end of the driver protocol, for one life of one process. Thread-safe. */
public final class DriverProcess implements AutoCloseable {
  /** Later versions only add, and a driver names its own in the response. */
  static final int PROTOCOL = 1;

  /** Enough for a command that compiles the driver first, on a busy machine. */
  private static final long HELLO_SECONDS_MAX = 120;

  private static final int LOG_TAIL_LINES = 12;
  private static final int QUOTE_CHARS_MAX = 200;

  private final Process process;
  private final Path log;
  private final Lines requests;
  private final Consumer<JsonNode> events;
  private final CompletableFuture<Optional<String>> ended = new CompletableFuture<>();
  private final Map<Long, CompletableFuture<JsonNode>> inFlight = new HashMap<>();
  private final Set<String> features = new TreeSet<>();
  private String name = "";
  private int protocol;
  private long lastId;
  private boolean down;

  /**
   * A request that was sent.
   *
   * @param id also names the lease that the call grants
   * @param answer fails with an {@link OutcomeException} if the driver reports a failure or ends
   */
  public record Call(long id, CompletableFuture<JsonNode> answer) {}

  private DriverProcess(Process process, Path log, Consumer<JsonNode> events) {
    this.process = process;
    this.log = log;
    this.events = events;
    this.requests = new Lines(process.getOutputStream());
  }

  /**
   * Starts a driver and waits for its answer to {@code hello}.
   *
   * @param log the driver's standard error is appended to it
   * @param events called on the thread that reads the driver's output; must not block
   * @throws IOException if the command does not speak the protocol; the message says how it failed
   */
  public static DriverProcess start(List<String> command, Path log, Consumer<JsonNode> events)
      throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
    DriverKit.addTo(builder.environment());
    DriverProcess driver = new DriverProcess(builder.start(), log, events);
    Call hello = driver.call(request("hello").put("protocol", PROTOCOL));
    Daemons.start("driver-reader", driver::read);
    try {
      JsonNode answer = hello.answer().get(HELLO_SECONDS_MAX, TimeUnit.SECONDS);
      driver.name = answer.path("name").asText("an unnamed driver");
      driver.protocol = answer.path("protocol").asInt(PROTOCOL);
      answer.path("features").forEach(feature -> driver.features.add(feature.asText()));
      return driver;
    } catch (ExecutionException failed) {
      driver.close();
      throw new IOException(Optional.ofNullable(failed.getCause()).orElse(failed).getMessage());
    } catch (TimeoutException silent) {
      driver.close();
      throw new IOException(
          "the driver did not answer 'hello' within %s s; does it flush its output?%s"
              .formatted(HELLO_SECONDS_MAX, driver.logTail()));
    } catch (InterruptedException stopped) {
      driver.close();
      throw stopped;
    }
  }

  /** The arguments that run a command line by the shell. */
  public static List<String> shell(String commandLine) {
    return List.of("sh", "-c", commandLine);
  }

  /** The same, in another working directory. */
  public static List<String> shell(String commandLine, Path directory) {
    return List.of(
        "sh", "-c", "cd \"$1\" && shift || exit\n" + commandLine, "sh", directory.toString());
  }

  /** A request without fields. */
  public static ObjectNode request(String op) {
    return Lines.JSON.createObjectNode().put("op", op);
  }

  /** What the driver calls itself. */
  public String name() {
    return name;
  }

  /** The id of the process that the command started. */
  public long pid() {
    return process.pid();
  }

  /** The version of the protocol that it was written for. */
  public int protocol() {
    return protocol;
  }

  /** The features that it named. */
  public Set<String> features() {
    return Set.copyOf(features);
  }

  /** Sends a request. Never blocks. */
  public synchronized Call call(ObjectNode request) {
    Call call = new Call(++lastId, new CompletableFuture<>());
    if (down) {
      call.answer()
          .completeExceptionally(
              new OutcomeException(true, "client-down", "the driver's process is not running"));
    } else {
      inFlight.put(call.id(), call.answer());
      requests.send(request.put("id", call.id()));
    }
    return call;
  }

  /** Completes when the driver has ended: empty after {@link #close}, otherwise with the cause. */
  public CompletableFuture<Optional<String>> ended() {
    return ended;
  }

  private void read() {
    try (BufferedReader in = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (!line.isBlank() && !dispatch(line)) {
          String quote = line.substring(0, Math.min(line.length(), QUOTE_CHARS_MAX));
          end(
              "the driver wrote a line that is neither an event nor an expected response: "
                  + quote
                  + (line.stripLeading().startsWith("{") ? "" : "; write logs to standard error"));
          return;
        }
      }
      end(
          process.waitFor(1, TimeUnit.SECONDS)
              ? "the driver exited with code " + process.exitValue() + logTail()
              : "the driver closed its standard output" + logTail());
    } catch (IOException | InterruptedException broken) {
      end("the driver's output cannot be read: " + broken.getMessage());
    }
  }

  /** Returns whether the line follows the protocol. */
  private boolean dispatch(String line) {
    JsonNode message;
    try {
      message = Lines.JSON.readTree(line);
    } catch (JsonProcessingException noJson) {
      return false;
    }
    if (message.has("event")) {
      events.accept(message);
      return true;
    }
    CompletableFuture<JsonNode> answer;
    synchronized (this) {
      answer = message.path("ok").isBoolean() ? inFlight.remove(message.path("id").asLong()) : null;
    }
    if (answer == null) {
      return false;
    }
    if (message.path("ok").asBoolean()) {
      answer.complete(message);
    } else {
      answer.completeExceptionally(
          new OutcomeException(
              message.path("definite").asBoolean(false),
              message.path("error").asText("failed"),
              message.path("message").asText("")));
    }
    return true;
  }

  private void end(@Nullable String cause) {
    List<CompletableFuture<JsonNode>> unanswered;
    synchronized (this) {
      if (down) {
        return;
      }
      down = true;
      unanswered = List.copyOf(inFlight.values());
      inFlight.clear();
    }
    tree().forEach(ProcessHandle::destroyForcibly);
    requests.close();
    // First the cause, so that nobody blames the service for the failures that follow.
    ended.complete(Optional.ofNullable(cause));
    String message = cause == null ? "the driver's process was killed" : cause;
    for (CompletableFuture<JsonNode> answer : unanswered) {
      answer.completeExceptionally(new OutcomeException(false, "client-killed", message));
    }
  }

  /** A shell or a launcher may stand between the harness and the driver. */
  private List<ProcessHandle> tree() {
    return Stream.concat(process.descendants(), Stream.of(process.toHandle())).toList();
  }

  /** Stops the process with SIGSTOP. */
  public void pause() throws IOException, InterruptedException {
    signal("STOP");
  }

  /** Continues it with SIGCONT. */
  public void resume() throws IOException, InterruptedException {
    signal("CONT");
  }

  private void signal(String signal) throws IOException, InterruptedException {
    String pids = tree().stream().map(it -> " " + it.pid()).collect(Collectors.joining());
    Process kill =
        new ProcessBuilder(shell("kill -" + signal + pids))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    if (kill.waitFor() != 0 && process.isAlive()) {
      throw new IOException("kill -" + signal + pids + " exited with " + kill.exitValue());
    }
  }

  boolean isAlive() {
    return process.isAlive();
  }

  private String logTail() {
    try {
      List<String> lines = Logs.read(log).lines().toList();
      List<String> tail = lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size());
      return tail.isEmpty() ? "" : "; its standard error ends:\n  " + String.join("\n  ", tail);
    } catch (IOException e) {
      return "; its log " + log + " cannot be read: " + e.getMessage();
    }
  }

  /** Kills the process with SIGKILL and waits until it is gone. Calls in flight end as unknown. */
  @Override
  public void close() {
    end(null);
    process.onExit().join();
  }
}
