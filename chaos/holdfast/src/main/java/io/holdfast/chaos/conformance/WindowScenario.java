package io.holdfast.chaos.conformance;

import static io.holdfast.chaos.conformance.Client.NO_BOUND;
import static io.holdfast.chaos.conformance.Violation.require;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.chaos.conformance.Client.Call;
import io.holdfast.chaos.conformance.Interceptor.Connection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** One release stays unanswered while the client is asked for more waits than its window holds. */
final class WindowScenario implements Interceptor.Policy {
  /** Its burst would delay the other scenarios, so it is played alone. */
  static final Scenario SCENARIO = Scenario.of("window", WindowScenario::play, "window");

  private static final int WINDOW = 1_024;
  private static final int WAITS = WINDOW + 16;
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private boolean withholds = true;
  private int releases;
  private long withheld;
  private long highest;
  private boolean sawCancellation;

  private WindowScenario() {}

  private static void play(Stage stage) throws IOException, InterruptedException {
    Client client =
        stage.client(open -> open.put("requestTimeoutMillis", stage.slowed(TIMEOUT).toMillis()));
    WindowScenario seen = stage.intercept(client, new WindowScenario());
    stage.rival();
    Call anchor = client.anchor();
    Call cancelled = client.acquire(NO_BOUND);
    List<Call> waits = new ArrayList<>();
    stage.awaitWaiters(1);
    waits.add(client.acquire(NO_BOUND));
    stage.awaitWaiters(2);
    anchor.release();
    Stage.await(() -> seen.releases() > 0, "the client sent no release");
    while (waits.size() < WAITS) {
      waits.add(client.acquire(NO_BOUND));
    }

    // A try may overtake the waits. The first that fails shows that the client sends no more.
    Call trying;
    do {
      seen.requireWindow();
      trying = client.acquire(0);
    } while (trying.failure().isEmpty());
    trying.fails("unavailable", true);
    int releases = seen.releases();
    client.wire().disconnect();
    Stage.await(() -> seen.releases() > releases, "the release was not sent again");
    cancelled.cancel();
    Stage.await(seen::sawCancellation, "a full window delayed cancelWait");
    seen.requireWindow();

    seen.stopWithholding();
    client.wire().disconnect();
    Stage.await(
        () -> {
          for (Call wait : waits) {
            wait.requirePending();
          }
          return stage.state().waiting() == WAITS;
        },
        "delayed requests were never sent: an acquire counts as answered once it is queued");
  }

  @Override
  public synchronized boolean passes(JsonNode request, Connection connection) {
    long number = request.path("requestId").asLong();
    highest = Math.max(highest, number);
    sawCancellation |= Interceptor.is(request, "cancelWait");
    if (!withholds || !Interceptor.is(request, "release")) {
      return true;
    }
    if (releases++ == 0) {
      withheld = number;
    }
    return false;
  }

  private synchronized void requireWindow() {
    require(withheld > 0, "the feature 'window' needs request ids that are numbers");
    require(
        highest < withheld + WINDOW,
        "request %d was sent while %d was unanswered: delay a request that is %d or more above"
            .formatted(highest, withheld, WINDOW));
  }

  private synchronized int releases() {
    return releases;
  }

  private synchronized boolean sawCancellation() {
    return sawCancellation;
  }

  private synchronized void stopWithholding() {
    withholds = false;
  }
}
