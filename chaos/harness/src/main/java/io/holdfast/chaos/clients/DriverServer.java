package io.holdfast.chaos.clients;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.management.UnixOperatingSystemMXBean;
import io.holdfast.chaos.driver.Answers;
import io.holdfast.chaos.driver.Answers.Call;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockDriver.Hold;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.driver.OutcomeException;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The driver's end of the protocol, for clients on the JVM: serves {@link LockDriver}s on standard
 * input and output. Its state belongs to one thread, which is also the drivers' loop.
 */
public final class DriverServer {
  /** The bound of a wait that asks for none. */
  private static final Duration WAIT_MAX = Duration.ofDays(1);

  /** A client library as the server sees it. */
  public interface Library {
    /** As in the answer to {@code hello}. */
    String name();

    /** As in the answer to {@code hello}. */
    Set<String> features();

    /** As in the answer to {@code hello}. */
    default int protocol() {
      return DriverProcess.PROTOCOL;
    }

    /**
     * Creates a client. Must not block.
     *
     * @param request the whole {@code open}, for its optional fields
     */
    LockDriver open(List<String> endpoints, ClientOptions options, JsonNode request, Executor loop);

    /** What a failure of a call says about its outcome. */
    OutcomeException classify(Throwable failure);
  }

  /** A driver with the feature {@code election}. Cancelling a future of it withdraws the wait. */
  public interface Elections extends LockDriver {
    /** Waits to lead, then publishes the value. */
    CompletableFuture<Optional<Hold>> campaign(String lock, String value);

    /** Empty if nobody leads. */
    CompletableFuture<Optional<Leader>> leader(String lock);

    /** The leader of an election, with the value that it has published. */
    record Leader(long token, Optional<String> value) {}
  }

  /**
   * A driver with the features {@code scoped}, {@code maxHold}, {@code acquireAll}, {@code observe}
   * and {@code setToken}.
   */
  public interface Extended extends Elections {
    /** Starts work under the lock. Releasing the hold ends the work, and reports its result. */
    CompletableFuture<Optional<Hold>> acquireScoped(LockRequest request);

    /** Acquires with a maximum hold time. */
    CompletableFuture<Optional<Hold>> acquireFor(LockRequest request, Duration maxHold);

    /** Acquires all locks or none, as one hold with the token of the request's lock. */
    CompletableFuture<Optional<Hold>> acquireAll(LockRequest request, List<String> locks);

    /** Reports the leader, on any thread, until the future is cancelled or fails. */
    CompletableFuture<Optional<Hold>> observe(String lock, Consumer<Optional<Leader>> report);

    /** Replaces the bearer token. */
    void setToken(String token);

    /** Reads from the connected peer's own state. Needs the feature {@code staleRead}. */
    default CompletableFuture<Reading> readStale(String lock) {
      throw unsupported("a stale read");
    }
  }

  /** A driver with the feature {@code periods}. */
  public interface Periods extends Elections {
    /**
     * Asks for the period of a job.
     *
     * @param every the length of a period, such as {@code 1h}
     * @param at when the job was started; if empty, the library reads its clock
     */
    CompletableFuture<Answer> acquirePeriod(
        LockRequest request, String every, Optional<Instant> at);

    /** A {@link Run} or a {@link Skip}. */
    sealed interface Answer {}

    /**
     * A period that was not granted.
     *
     * @param reason {@code running}, {@code done} or {@code superseded}
     */
    record Skip(String reason) implements Answer {}

    /**
     * A granted period.
     *
     * @param end releases the hold with an outcome, as the driver protocol names it
     */
    record Run(
        Hold hold, Instant period, int attempt, Function<String, CompletableFuture<Void>> end)
        implements Answer {}
  }

  /** A hold with the feature {@code events}. */
  public interface Notifying extends Hold {
    /** Adds listeners, which may be called on any thread. {@code lost} gets the reason. */
    void listen(Runnable atRisk, Consumer<String> lost);
  }

  private final Library library;
  private final Lines out;
  private final Executor loop = Executors.newSingleThreadExecutor();
  private final Map<String, LockDriver> clients = new HashMap<>();
  private final Map<Long, CompletableFuture<?>> cancellable = new HashMap<>();
  private final Map<Long, Held> holds = new HashMap<>();

  /**
   * @param end releases the hold; only that of a period uses the outcome
   */
  private record Held(Hold hold, Answers answers, Function<String, CompletableFuture<Void>> end) {}

  private DriverServer(Library library, Lines out) {
    this.library = library;
    this.out = out;
  }

  /** Serves until standard input ends, then ends the process. */
  public static void serve(Library library) throws IOException {
    // Libraries that log to standard output would break the protocol.
    System.setOut(System.err);
    DriverServer server =
        new DriverServer(library, new Lines(new FileOutputStream(FileDescriptor.out)));
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        JsonNode request = Lines.JSON.readTree(line);
        server.loop.execute(() -> server.handle(request));
      }
    } catch (IOException e) {
      System.err.println("cannot read a request: " + e.getMessage());
      Runtime.getRuntime().halt(1);
    }
    Runtime.getRuntime().halt(0);
  }

  /** The options that suit a short-lived JVM beside many others, and the class to run. */
  public static List<String> command(String mainClass, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(ProcessHandle.current().info().command().orElse("java"));
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Xmx256m"));
    command.addAll(List.of("-Xlog:disable", "-Xlog:all=warning:stderr"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass));
    command.addAll(List.of(arguments));
    return command;
  }

  private void handle(JsonNode request) {
    long id = request.path("id").asLong();
    try {
      switch (request.path("op").asText()) {
        case "hello" -> hello(id);
        case "open" -> open(id, request);
        case "acquire" -> {
          if (request.has("every")) {
            acquirePeriod(id, request);
          } else {
            await(id, request, acquire(request));
          }
        }
        case "campaign" ->
            await(
                id,
                request,
                elections(request).campaign(lock(request), request.path("value").asText()));
        case "cancel" -> cancel(id, request.path("call").asLong());
        case "remaining" -> {
          block(request.path("blockMillis").asLong());
          out.send(remaining(ok(id), request.path("lease").asLong()));
        }
        case "release" ->
            release(id, request.path("lease").asLong(), request.path("outcome").asText());
        case "leader" -> answer(id, elections(request).leader(lock(request)), DriverServer::leader);
        case "read" -> read(id, request);
        case "close" -> close(id, request);
        case "observe" -> observe(id, request);
        case "setToken" -> {
          extended(request).setToken(request.path("token").asText());
          out.send(ok(id));
        }
        case "resources" -> resources(id);
        default -> throw unsupported("op " + request.path("op"));
      }
    } catch (RuntimeException failure) {
      fail(id, failure);
    }
  }

  private static OutcomeException unsupported(String what) {
    return new OutcomeException(true, "unsupported", what + " is not supported");
  }

  private static ObjectNode ok(long id) {
    return Lines.JSON.createObjectNode().put("id", id).put("ok", true);
  }

  private static String lock(JsonNode request) {
    return request.path("lock").asText();
  }

  private static List<String> texts(JsonNode array) {
    List<String> texts = new ArrayList<>();
    array.forEach(text -> texts.add(text.asText()));
    return texts;
  }

  private void hello(long id) {
    ObjectNode answer = ok(id).put("name", library.name()).put("protocol", library.protocol());
    library.features().stream().sorted().forEach(answer.putArray("features")::add);
    out.send(answer);
  }

  private void open(long id, JsonNode request) {
    List<String> endpoints = texts(request.path("endpoints"));
    ClientOptions options =
        new ClientOptions(
            request.path("client").asText(),
            Duration.ofMillis(request.path("ttlMillis").asLong()),
            Duration.ofMillis(request.path("requestTimeoutMillis").asLong()));
    clients.put(options.name(), library.open(endpoints, options, request, loop));
    out.send(ok(id));
  }

  private LockDriver client(JsonNode request) {
    LockDriver client = clients.get(request.path("client").asText());
    if (client == null) {
      throw new OutcomeException(false, "closed", request.path("client") + " is not open");
    }
    return client;
  }

  private Elections elections(JsonNode request) {
    if (client(request) instanceof Elections elections) {
      return elections;
    }
    throw unsupported("an election");
  }

  private Extended extended(JsonNode request) {
    if (client(request) instanceof Extended extended) {
      return extended;
    }
    throw unsupported("this form of " + request.path("op"));
  }

  private CompletableFuture<Optional<Hold>> acquire(JsonNode request) {
    if (request.has("locks")) {
      return extended(request).acquireAll(wanted(request), texts(request.path("locks")));
    }
    if (request.has("holdMillis")) {
      Duration maxHold = Duration.ofMillis(request.path("holdMillis").asLong());
      return extended(request).acquireFor(wanted(request), maxHold);
    }
    return request.path("scoped").asBoolean()
        ? extended(request).acquireScoped(wanted(request))
        : client(request).acquire(wanted(request));
  }

  private void acquirePeriod(long id, JsonNode request) {
    if (!(client(request) instanceof Periods periods)) {
      throw unsupported("a period");
    }
    Optional<Instant> at =
        Optional.ofNullable(request.get("atMillis")).map(it -> Instant.ofEpochMilli(it.asLong()));
    await(
        id,
        request,
        periods.acquirePeriod(plain(request), request.path("every").asText(), at),
        answer -> {
          if (answer instanceof Periods.Run run) {
            granted(
                id,
                new Held(run.hold(), periods.answers(), run.end()),
                ok(id)
                    .put("periodMillis", run.period().toEpochMilli())
                    .put("attempt", run.attempt()));
          } else {
            out.send(ok(id).put("result", ((Periods.Skip) answer).reason()));
          }
        });
  }

  private void observe(long id, JsonNode request) {
    Consumer<Optional<Elections.Leader>> report =
        leader -> {
          ObjectNode event = Lines.JSON.createObjectNode().put("event", "leader").put("call", id);
          leader(event, leader);
          out.send(event);
        };
    await(id, request, extended(request).observe(lock(request), report));
  }

  private void resources(long id) {
    ObjectNode answer = ok(id);
    ObjectNode counts = answer.putObject("counts");
    counts.put("threads", ManagementFactory.getThreadMXBean().getThreadCount());
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      counts.put("descriptors", unix.getOpenFileDescriptorCount());
    }
    out.send(answer);
  }

  private static LockRequest wanted(JsonNode request) {
    return request.path("cached").asBoolean() ? plain(request).withCaching() : plain(request);
  }

  private static LockRequest plain(JsonNode request) {
    String owner = request.path("owner").asText();
    long millis = request.path("waitMillis").asLong();
    Duration timeout = millis < 0 ? WAIT_MAX : Duration.ofMillis(millis);
    return switch (request.path("mode").asText()) {
      case "exclusive" -> LockRequest.exclusive(lock(request), owner, timeout);
      case "shared" -> LockRequest.shared(lock(request), owner, timeout);
      case "semaphore" ->
          LockRequest.permits(
              lock(request),
              owner,
              request.path("permits").asInt(1),
              request.path("limit").asInt(),
              timeout);
      default -> throw unsupported("mode " + request.path("mode"));
    };
  }

  private void await(long id, JsonNode request, CompletableFuture<Optional<Hold>> acquire) {
    Answers answers = client(request).answers();
    await(
        id,
        request,
        acquire,
        hold -> {
          if (hold.isEmpty()) {
            out.send(endpoint(ok(id), answers, Call.ACQUIRE, lock(request)).put("result", "busy"));
          } else {
            granted(id, new Held(hold.get(), answers, outcome -> hold.get().release()), ok(id));
          }
        });
  }

  private <T> void await(
      long id, JsonNode request, CompletableFuture<T> call, Consumer<T> respond) {
    // Cancelling the future of any other driver would lose its grant instead of withdrawing it.
    if (client(request) instanceof Elections) {
      cancellable.put(id, call);
    }
    var unused =
        call.whenCompleteAsync(
            (result, failure) -> {
              cancellable.remove(id);
              if (failure instanceof CancellationException) {
                out.send(ok(id).put("result", "cancelled"));
              } else if (failure != null) {
                fail(id, failure);
              } else {
                respond.accept(result);
              }
            },
            loop);
  }

  private void granted(long id, Held held, ObjectNode answer) {
    Hold hold = held.hold();
    holds.put(id, held);
    endpoint(answer, held.answers(), Call.ACQUIRE, hold.lock());
    answer.put("result", "granted").put("token", hold.token()).put("renews", hold.renews());
    out.send(remaining(answer, id));
    if (hold instanceof Notifying notifying) {
      notifying.listen(
          () -> out.send(event("atRisk", id)),
          reason -> out.send(event("lost", id).put("reason", reason)));
    }
  }

  private static ObjectNode event(String kind, long lease) {
    return Lines.JSON.createObjectNode().put("event", kind).put("lease", lease);
  }

  private static void block(long millis) {
    try {
      TimeUnit.MILLISECONDS.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private ObjectNode remaining(ObjectNode answer, long lease) {
    Held held = holds.get(lease);
    long nanos = held == null ? 0 : held.hold().remainingNanos();
    return answer.put("remainingMillis", TimeUnit.NANOSECONDS.toMillis(nanos));
  }

  private void cancel(long id, long call) {
    CompletableFuture<?> pending = cancellable.get(call);
    if (pending != null) {
      pending.cancel(false);
    }
    out.send(ok(id));
  }

  private void release(long id, long lease, String outcome) {
    Held held = holds.remove(lease);
    if (held == null) {
      throw new OutcomeException(false, "lease-lost", "there is no lease " + lease);
    }
    answer(
        id,
        held.end().apply(outcome).thenApply(done -> true),
        (answer, done) -> endpoint(answer, held.answers(), Call.RELEASE, held.hold().lock()));
  }

  private void read(long id, JsonNode request) {
    LockDriver client = client(request);
    String lock = lock(request);
    answer(
        id,
        request.path("stale").asBoolean() ? extended(request).readStale(lock) : client.read(lock),
        (answer, state) -> reading(endpoint(answer, client.answers(), Call.READ, lock), state));
  }

  private static ObjectNode endpoint(ObjectNode answer, Answers answers, Call call, String lock) {
    answers.take(call, lock).ifPresent(endpoint -> answer.put("endpoint", endpoint));
    return answer;
  }

  private void close(long id, JsonNode request) {
    CompletableFuture<Void> closed = client(request).close();
    clients.remove(request.path("client").asText());
    answer(id, closed.thenApply(done -> true), (answer, done) -> {});
  }

  private static void leader(ObjectNode answer, Optional<Elections.Leader> leader) {
    answer.put("token", leader.map(Elections.Leader::token).orElse(0L));
    leader.flatMap(Elections.Leader::value).ifPresent(value -> answer.put("value", value));
  }

  private static void reading(ObjectNode answer, LockDriver.Reading reading) {
    answer.put("token", reading.token());
    answer.put("owner", reading.owner()).put("waiting", reading.waiting());
  }

  private <T> void answer(long id, CompletableFuture<T> call, BiConsumer<ObjectNode, T> fields) {
    var unused =
        call.whenComplete(
            (result, failure) -> {
              if (failure == null) {
                ObjectNode answer = ok(id);
                fields.accept(answer, result);
                out.send(answer);
              } else {
                fail(id, failure);
              }
            });
  }

  private void fail(long id, Throwable thrown) {
    Throwable cause = thrown;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    OutcomeException failure =
        cause instanceof OutcomeException own ? own : library.classify(cause);
    out.send(
        ok(id)
            .put("ok", false)
            .put("error", failure.error())
            .put("definite", failure.isDefinite())
            .put("message", failure.getMessage()));
  }
}
