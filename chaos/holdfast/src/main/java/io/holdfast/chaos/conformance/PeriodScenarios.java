package io.holdfast.chaos.conformance;

import static io.holdfast.chaos.conformance.Client.NO_BOUND;
import static io.holdfast.chaos.conformance.Violation.require;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.clients.Gate;
import io.holdfast.chaos.clients.Relay.Direction;
import io.holdfast.chaos.conformance.Client.Call;
import io.holdfast.chaos.conformance.Wire.Dropped;
import io.holdfast.client.JobInfo;
import io.holdfast.client.JobRun;
import io.holdfast.client.JobRun.Outcome;
import io.holdfast.client.Lease;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/** A job runs once per period, and only work that has started uses an attempt. */
final class PeriodScenarios {
  static final List<Scenario> ALL =
      List.of(
          Scenario.of("period", PeriodScenarios::period, "periods"),
          Scenario.of("period-new-session", PeriodScenarios::newSession, "periods"),
          Scenario.of("period-unseen", PeriodScenarios::unseen, "periods"),
          Scenario.of("period-success", PeriodScenarios::success, "periods"),
          Scenario.of("period-close", PeriodScenarios::close, "periods"));

  private static final Instant NOON = Instant.parse("2024-03-30T12:00:00Z");
  private static final Duration LATE = Duration.ofMinutes(20);
  private static final Pattern AT = Pattern.compile("\"at\"\\s*:\\s*\"([^\"]+)\"");

  /** Lets a call of the driver take effect before a response arrives. */
  private static final Duration HEAD_START = Duration.ofMillis(300);

  private PeriodScenarios() {}

  private static void period(Stage stage) throws IOException, InterruptedException {
    Client one = stage.client();
    Client other = stage.client();
    Call failing = attempt(1, ask(one, 0, 0));
    long period = failing.answer().path("periodMillis").asLong();
    require(
        period == NOON.toEpochMilli(),
        "the grant names the period %s; expected %s".formatted(Instant.ofEpochMilli(period), NOON));
    ask(other, 0, 0).ends("running", "while the job ran elsewhere");

    Call givenBack = standBy(stage, other);
    failing.release("failed").answer();
    attempt(2, givenBack).release("given-back").answer();
    attempt(2, ask(one, 0, 0));

    // Only a grant that was confirmed with 'start' counts when its session ends.
    Call succeeding = standBy(stage, other);
    one.send(one.own("close")).answer();
    attempt(3, succeeding);
    Call spare = standBy(stage, stage.client());
    succeeding.release("succeeded").answer();
    spare.ends("done", "to a standby after a success");
    ask(other, 0, 0).ends("done", "after a success");
    ask(other, -1, 0).ends("superseded", "after a later period was granted");
  }

  private static void newSession(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    List<String> starts = new CopyOnWriteArrayList<>();
    client
        .wire()
        .apply(
            (peer, direction, text) -> {
              AT.matcher(text).results().forEach(at -> starts.add(at.group(1)));
              return true;
            });
    Lease rival = stage.rival();
    Call standby = client.send(client.acquiring(NO_BOUND).put("every", "1h"));
    stage.awaitWaiters(1);
    Thread.sleep(1_000); // A client may send whole seconds.
    stage.endSession(stage.state().waiters().get(0).session());
    rival.release();
    if (standby.failure().isPresent()) {
      standby.fails("session-lost", false);
    }
    require(
        starts.stream().distinct().count() == 1,
        "one call sent these values of 'at': %s; read the clock once".formatted(starts));
  }

  private static void unseen(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    Dropped grant = client.wire().dropGrant(stage.lock(), true);
    Call lost = ask(client, 0, 0);
    long session = stage.dropped(grant, "session");
    lost.cancel();
    stage.endSession(session);
    awaitOutcome(stage, Outcome.GIVEN_BACK, "a grant that never arrived: send confirmsEveryStart");

    stopDuringStart(stage, 1, "cancelled", (host, call) -> call.cancel());
    stopDuringStart(stage, 2, "closed", (host, call) -> host.send(host.own("close")));
  }

  /** The service counts the attempt, but its {@code started} is late. */
  private static void stopDuringStart(
      Stage stage, int hour, String how, BiConsumer<Client, Call> stop)
      throws IOException, InterruptedException {
    Client client = stage.client();
    Gate started = new Gate();
    started.shut();
    client
        .wire()
        .apply(
            (peer, direction, text) -> {
              if (direction == Direction.TO_CLIENT && text.contains("\"started\"")) {
                started.pass();
              }
              return true;
            });
    Call call = ask(client, hour, NO_BOUND);
    Stage.await(() -> started.stopped() > 0 || !call.isPending(), "the client sent no 'start'");
    try {
      call.requirePending();
    } catch (Violation seen) {
      throw seen.during("hand out the lease only after 'started'");
    }
    stop.accept(client, call);
    Thread.sleep(stage.slowed(HEAD_START).toMillis());
    started.open();
    if (call.failure().isEmpty() && call.isGranted()) {
      throw Violation.unlessSlow("a period was granted to a call that was " + how);
    }
    awaitOutcome(stage, Outcome.GIVEN_BACK, "a call that was " + how + " during its start");
  }

  private static void success(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client(stage::shortTimeout);
    Call run = attempt(1, ask(client, 0, NO_BOUND));
    client.wire().refuse();
    Call success = run.release("succeeded");
    success.awaitBriefly(stage.shortTimeout().toMillis() * 5 / 4);
    client.wire().heal();
    try {
      success.answer();
    } catch (Violation seen) {
      throw seen.during("retry a success for as long as the session lives");
    }
    awaitOutcome(stage, Outcome.SUCCEEDED, "a success in an outage");

    // The caller may be told of a refusal, but the release goes on.
    AtomicBoolean refused = new AtomicBoolean();
    stage.intercept(
        client,
        (request, connection) -> {
          if (!Interceptor.is(request, "release") || refused.getAndSet(true)) {
            return true;
          }
          long id = request.path("id").asLong();
          connection.respond(Interceptor.refusal(id, "limit-exceeded", false));
          return false;
        });
    attempt(1, ask(client, 1, NO_BOUND)).release("succeeded");
    awaitOutcome(stage, Outcome.SUCCEEDED, "a success that was refused once");
  }

  private static void close(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    Call run = attempt(1, ask(client, 0, NO_BOUND));
    AtomicBoolean withheld = new AtomicBoolean();
    // The first release never arrives, and only a later attempt can record the success.
    stage.intercept(
        client,
        (request, connection) -> !Interceptor.is(request, "release") || withheld.getAndSet(true));
    Call success = run.release("succeeded");
    Stage.await(() -> withheld.get() || !success.isPending(), "the client sent no release");
    client.send(client.own("close")).answer();
    awaitOutcome(stage, Outcome.SUCCEEDED, "a success that was in flight when the client closed");
  }

  /** Asks for an hourly period, counted from noon. */
  static Call ask(Client client, int hour, long waitMillis) {
    Instant start = NOON.plus(Duration.ofHours(hour)).plus(LATE);
    ObjectNode acquire = client.acquiring(waitMillis).put("every", "1h");
    return client.send(acquire.put("atMillis", start.toEpochMilli()));
  }

  private static Call standBy(Stage stage, Client client) throws InterruptedException {
    Call standby = ask(client, 0, NO_BOUND);
    Stage.await(
        () -> {
          standby.requirePending();
          return stage.state().waiting() == 1;
        },
        "a standby did not join the queue");
    return standby;
  }

  private static Call attempt(int expected, Call call) throws InterruptedException {
    int attempt = call.granted().answer().path("attempt").asInt();
    require(
        attempt == expected, "attempt %d was granted; expected %d".formatted(attempt, expected));
    return call;
  }

  static void awaitOutcome(Stage stage, Outcome expected, String situation)
      throws InterruptedException {
    stage.awaitFree("the lock stayed taken after " + situation);
    Optional<Outcome> recorded =
        stage.witness().reads().job(stage.lock()).map(JobInfo::lastAttempt).map(JobRun::outcome);
    require(
        recorded.equals(Optional.of(expected)),
        "the service has recorded %s instead of %s for %s"
            .formatted(recorded.map(Outcome::name).orElse("nothing"), expected, situation));
  }
}
