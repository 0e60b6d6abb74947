package io.holdfast.chaos.conformance;

import static io.holdfast.chaos.conformance.Client.NO_BOUND;
import static io.holdfast.chaos.conformance.Violation.require;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.chaos.conformance.Client.Call;
import io.holdfast.chaos.conformance.Interceptor.Connection;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/** A wait outlasts the request timeout while peers report overload, and not in an outage. */
final class OverloadScenarios {
  static final List<Scenario> ALL =
      List.of(
          Scenario.of("overload", OverloadScenarios::overload, "overload"),
          Scenario.of("overload-close", OverloadScenarios::close, "overload"),
          Scenario.of("proxy-without-peers", OverloadScenarios::proxyWithoutPeers, "overload"));

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** More than the four timeouts that a client may grant to slow handshakes. */
  private static final int OVERLOAD_TIMEOUTS = 6;

  private static final int OUTAGE_TIMEOUTS = 3;

  private static final String PROBLEM =
      "{\"status\":503,\"error\":\"overloaded\",\"detail\":\"retry later\",\"definite\":true,\"retry\":true}";

  /** How every connection of a client is refused. */
  private enum Refusal {
    UPGRADE("a 503 with 'overloaded' in its body"),
    HELLO("'overloaded' in response to hello"),
    ID_0("'overloaded' with the id 0"),
    OUTAGE("the 503 of a proxy without peers");

    private final String situation;

    Refusal(String situation) {
      this.situation = situation;
    }
  }

  private OverloadScenarios() {}

  /** One client for each form of the refusal, so that the time passes only once. */
  private static void overload(Stage stage) throws IOException, InterruptedException {
    AtomicBoolean refusing = new AtomicBoolean(true);
    Map<Refusal, Call> tries = new EnumMap<>(Refusal.class);
    Map<Refusal, Call> waits = new EnumMap<>(Refusal.class);
    for (Refusal how : List.of(Refusal.UPGRADE, Refusal.HELLO, Refusal.ID_0)) {
      Client client = refusedClient(stage, how, refusing);
      waits.put(how, client.send(client.acquiring(stage.lock() + "/" + how, NO_BOUND)));
      tries.put(how, client.acquire(0));
    }
    long timeoutMillis = stage.slowed(TIMEOUT).toMillis();
    for (int passed = 0; passed < OVERLOAD_TIMEOUTS; passed++) {
      Thread.sleep(timeoutMillis);
      requireOfEach(waits, Call::requirePending);
    }
    requireOfEach(tries, trying -> trying.isUnavailable("overloaded"));
    refusing.set(false);
    requireOfEach(waits, Call::granted);
  }

  /** The failure with the id 0 refuses no request: the acquire before it has taken effect. */
  private static void close(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    AtomicBoolean armed = new AtomicBoolean();
    stage.intercept(
        client,
        (request, connection) -> {
          if (Interceptor.is(request, "acquire") && armed.getAndSet(false)) {
            closeForOverload(connection);
          }
          return true;
        });
    Call anchor = client.anchor();
    armed.set(true);
    Call acquire = client.acquire(0);
    acquire.ends("granted", "after 'overloaded' with the id 0: retry with the same request id");
    acquire.release().answer();
    require(stage.state().holders().isEmpty(), "a retried acquire took effect twice");
    anchor.requireValid("when an overloaded peer closed the connection");
  }

  private static void proxyWithoutPeers(Stage stage) throws IOException, InterruptedException {
    Call wait = refusedClient(stage, Refusal.OUTAGE, new AtomicBoolean(true)).acquire(NO_BOUND);
    wait.awaitBriefly(OUTAGE_TIMEOUTS * stage.slowed(TIMEOUT).toMillis());
    if (wait.isPending()) {
      throw Violation.unlessSlow(
          "a wait outlasted %d request timeouts: a 503 without 'overloaded' is an outage"
              .formatted(OUTAGE_TIMEOUTS));
    }
    wait.isUnavailable("503");
  }

  private interface Check {
    void run(Call call) throws InterruptedException;
  }

  private static void requireOfEach(Map<Refusal, Call> calls, Check check)
      throws InterruptedException {
    for (Map.Entry<Refusal, Call> call : calls.entrySet()) {
      try {
        check.run(call.getValue());
      } catch (Violation seen) {
        throw seen.during(call.getKey().situation);
      }
    }
  }

  private static Client refusedClient(Stage stage, Refusal how, AtomicBoolean refusing)
      throws IOException, InterruptedException {
    // Without 'defaultSession', Java's driver would open a session before the wait begins.
    Client client =
        stage.client(
            open ->
                open.put("requestTimeoutMillis", stage.slowed(TIMEOUT).toMillis())
                    .put("defaultSession", true));
    stage.intercept(client, new Refuser(how, refusing));
    return client;
  }

  private static void closeForOverload(Connection connection) throws IOException {
    connection.respond(Interceptor.refusal(0, "overloaded", true));
    connection.end();
  }

  private record Refuser(Refusal how, AtomicBoolean refusing) implements Interceptor.Policy {
    @Override
    public boolean admits(Connection connection) throws IOException {
      return !refusing.get()
          || switch (how) {
            case UPGRADE -> refuse(connection, PROBLEM);
            case OUTAGE -> refuse(connection, "<p>No backend</p>");
            case HELLO, ID_0 -> true;
          };
    }

    private static boolean refuse(Connection connection, String body) throws IOException {
      connection.respondOverHttp(
          "HTTP/1.1 503 Service Unavailable\r\nContent-Length: " + body.length() + "\r\n\r\n");
      connection.respondOverHttp(body);
      return false;
    }

    @Override
    public boolean passes(JsonNode request, Connection connection) throws IOException {
      boolean isHello = Interceptor.is(request, "hello");
      if (refusing.get() && how == Refusal.HELLO && isHello) {
        connection.respond(Interceptor.refusal(request.path("id").asLong(), "overloaded", true));
        connection.end();
        return false;
      }
      if (refusing.get() && how == Refusal.ID_0 && !isHello) {
        closeForOverload(connection);
        return false;
      }
      return true;
    }
  }
}
