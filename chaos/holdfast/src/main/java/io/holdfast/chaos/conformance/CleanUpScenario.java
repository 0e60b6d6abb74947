package io.holdfast.chaos.conformance;

import static io.holdfast.chaos.conformance.Client.NO_BOUND;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.clients.Gate;
import io.holdfast.chaos.clients.Relay.Direction;
import io.holdfast.chaos.conformance.Client.Call;
import io.holdfast.chaos.conformance.FailingCleanUp.Failure;
import io.holdfast.chaos.conformance.Wire.Dropped;
import io.holdfast.client.Force;
import io.holdfast.client.JobRun.Outcome;
import io.holdfast.client.Lease;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/**
 * A table: each step with which a client cleans up, by each way in which its requests can fail. The
 * session outlasts the scenario, so only the client's own retries can leave the lock unused.
 */
final class CleanUpScenario {
  static final List<Scenario> ALL =
      List.of(
          whileOpen("release", CleanUpScenario::release, "stream"),
          whileOpen("group", CleanUpScenario::group, "stream", "acquireAll"),
          whileOpen("wait", CleanUpScenario::cancelledWait, "stream"),
          whileOpen("resent-wait", CleanUpScenario::resentWait, "stream"),
          whileOpen("late-grant", CleanUpScenario::lateGrant, "stream"),
          whileOpen("unknown-outcome", CleanUpScenario::unknownOutcome, "stream"),
          whileOpen("period", CleanUpScenario::period, "stream", "periods"),
          whileOpen("unseen-period", CleanUpScenario::unseenPeriod, "stream", "periods"),
          whileClosing("close", CleanUpScenario::close, "stream"),
          whileClosing("close-period", CleanUpScenario::closeAfterPeriod, "stream", "periods"));

  /** The windows of three operations in a row must fit into the deadline. */
  private static final Duration WINDOW_MAX = Stage.DEADLINE.dividedBy(5);

  /** Brings the client to one step of clean-up, and begins the failure just before it. */
  @FunctionalInterface
  private interface Step {
    void provoke(CleanUpScenario cell) throws InterruptedException;
  }

  private final Stage stage;
  private final Client client;
  private final FailingCleanUp failing;

  /** Each column has a period of its own. */
  private final int hour;

  private CleanUpScenario(Stage stage, Client client, Failure failure, Duration window)
      throws IOException {
    this.stage = stage;
    this.client = client;
    failing = stage.intercept(client, new FailingCleanUp(failure, window));
    hour = List.of(Failure.values()).indexOf(failure);
  }

  /** The failure outlasts the request timeout, after which no caller waits for the step. */
  private static Scenario whileOpen(String name, Step step, String... needs) {
    return Scenario.ofVersion2(
        "clean-up-" + name,
        stage -> {
          Duration window =
              Collections.min(
                  List.of(stage.shortTimeout().multipliedBy(5).dividedBy(4), WINDOW_MAX));
          for (Failure failure : Failure.values()) {
            Client client = stage.client(stage::shortTimeout);
            CleanUpScenario cell = new CleanUpScenario(stage, client, failure, window);
            Call anchor = client.anchor();
            cell.play(step, failure);
            anchor.requireValid("when a clean-up failed");
          }
        },
        needs);
  }

  /** A closing client gives up after its request timeout, so each request fails only once. */
  private static Scenario whileClosing(String name, Step step, String... needs) {
    return Scenario.ofVersion2(
        "clean-up-" + name,
        stage -> {
          for (Failure failure : Failure.values()) {
            new CleanUpScenario(stage, stage.client(), failure, Duration.ZERO).play(step, failure);
          }
        },
        needs);
  }

  private void play(Step step, Failure failure) throws InterruptedException {
    try {
      step.provoke(this);
      awaitFailure();
      stage.awaitFree("the client left a hold behind");
      client.excuseFailures();
    } catch (Violation seen) {
      throw seen.during("after a " + failure.name().toLowerCase(Locale.ROOT).replace('_', ' '));
    }
  }

  private void awaitFailure() throws InterruptedException {
    Stage.await(failing::wasMet, "the client did not clean up");
  }

  private void release() throws InterruptedException {
    Call lease = client.take();
    failing.begin();
    lease.release();
  }

  private void group() throws InterruptedException {
    String other = stage.lock() + "/other";
    ObjectNode acquire = client.acquiring(NO_BOUND);
    acquire.putArray("locks").add(stage.lock()).add(other);
    Call group = client.send(acquire).granted();
    stage.witness().forceRelease(other, Force.ALL.now());
    group.awaitLoss("after one of its locks was force-released", "revoked");
    failing.begin();
    group.release();
  }

  private void cancelledWait() throws InterruptedException {
    Lease rival = stage.rival();
    Call waiter = queue();
    failing.begin();
    waiter.cancel();
    awaitWithdrawal(rival);
  }

  /** A refusal of the resent acquire fails the call, while its first attempt is still queued. */
  private void resentWait() throws InterruptedException {
    Lease rival = stage.rival();
    Call waiter = queue();
    failing.begin();
    client.wire().disconnect();
    awaitFailure();
    waiter.awaitBriefly(stage.shortTimeout().toMillis() / 4);
    waiter.cancel();
    awaitWithdrawal(rival);
  }

  private void lateGrant() throws InterruptedException {
    Lease rival = stage.rival();
    Call waiter = queue();
    Gate answers = client.wire().hold(Direction.TO_CLIENT);
    rival.release();
    failing.begin();
    waiter.cancel();
    awaitFailure();
    answers.open();
    if (waiter.failure().isEmpty() && waiter.isGranted()) {
      waiter.release();
    }
  }

  private void unknownOutcome() throws InterruptedException {
    Dropped grant = client.wire().dropGrant(stage.lock(), true);
    abandon(client.acquire(0), grant);
  }

  private void period() throws InterruptedException {
    Call run = PeriodScenarios.ask(client, hour, 0).granted();
    failing.begin();
    run.release("succeeded");
    PeriodScenarios.awaitOutcome(stage, Outcome.SUCCEEDED, "a success");
  }

  private void unseenPeriod() throws InterruptedException {
    Dropped grant = client.wire().dropGrant(stage.lock(), true);
    abandon(PeriodScenarios.ask(client, hour, 0), grant);
    PeriodScenarios.awaitOutcome(stage, Outcome.GIVEN_BACK, "a grant that never arrived");
  }

  private void close() throws InterruptedException {
    client.take();
    failing.begin();
    client.send(client.own("close"));
  }

  private void closeAfterPeriod() throws InterruptedException {
    Call run = PeriodScenarios.ask(client, hour, 0).granted();
    failing.begin();
    run.release("succeeded");
    awaitFailure();
    client.send(client.own("close"));
    PeriodScenarios.awaitOutcome(stage, Outcome.SUCCEEDED, "a success before the close");
  }

  private Call queue() throws InterruptedException {
    Call waiter = client.acquire(NO_BOUND);
    stage.awaitWaiters(1);
    return waiter;
  }

  private void awaitWithdrawal(Lease rival) throws InterruptedException {
    Stage.await(() -> stage.state().waiting() == 0, "the client left a wait behind");
    rival.release();
  }

  /** The caller gives up while the wire is cut, so the client learns of the grant only later. */
  private void abandon(Call acquire, Dropped grant) throws InterruptedException {
    stage.dropped(grant, "token");
    acquire.awaitBriefly(stage.shortTimeout().toMillis());
    acquire.cancel();
    acquire.awaitBriefly(stage.shortTimeout().toMillis());
    failing.begin();
    client.wire().heal();
  }
}
