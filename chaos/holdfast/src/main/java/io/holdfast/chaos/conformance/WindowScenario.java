package io.holdfast.chaos.conformance;

import static io.holdfast.chaos.conformance.Client.NO_BOUND;
import static io.holdfast.chaos.conformance.Violation.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.holdfast.chaos.conformance.Client.Call;
import io.holdfast.chaos.conformance.Interceptor.Connection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * One release stays unanswered while the client is asked for more waits than its window holds. The
 * scenario itself answers them with {@code queued}, so that a slow cluster cannot delay the
 * verdict.
 */
final class WindowScenario implements Interceptor.Policy {
  /** Its burst would delay the other scenarios, so it is played alone. */
  static final Scenario SCENARIO = Scenario.of("window", WindowScenario::play, "window");

  private static final int WINDOW = 1_024;
  private static final int WAITS = WINDOW + 16;
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private final Set<Long> queued = new HashSet<>();
  private boolean withholds = true;
  private int releases;
  private long withheld;
  private long highest;
  private boolean sawCancellation;

  private static void play(Stage stage) throws IOException, InterruptedException {
    Client client =
        stage.client(open -> open.put("requestTimeoutMillis", stage.slowed(TIMEOUT).toMillis()));
    WindowScenario seen = stage.intercept(client, new WindowScenario());
    stage.rival();
    Call anchor = client.anchor();
    Call cancelled = client.acquire(NO_BOUND);
    List<Call> waits = new ArrayList<>();
    waits.add(client.acquire(NO_BOUND));
    Stage.await(() -> seen.queued() == 2, "the client did not send two waits with numbers as ids");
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
            try {
              wait.requirePending();
            } catch (Violation ended) {
              throw ended.during("a wait must go on while the window delays it");
            }
          }
          return seen.queued() > WAITS;
        },
        "delayed requests were never sent: an acquire counts as answered once it is queued");
  }

  @Override
  public synchronized boolean passes(JsonNode request, Connection connection) throws IOException {
    long number = request.path("requestId").asLong();
    highest = Math.max(highest, number);
    sawCancellation |= Interceptor.is(request, "cancelWait");
    if (Interceptor.is(request, "acquire") && request.path("waitMillis").asLong() != 0) {
      queued.add(number);
      connection.respond(queuedResponse(request));
      return false;
    }
    if (Interceptor.is(request, "release") && queued.contains(number)) {
      // A client may try to use up the id before it sends cancelWait.
      connection.respond(
          Interceptor.refusal(request.path("id").asLong(), "invalid-request", false));
      return false;
    }
    if (!withholds || !Interceptor.is(request, "release")) {
      return true;
    }
    if (releases++ == 0) {
      withheld = number;
    }
    return false;
  }

  private static JsonNode queuedResponse(JsonNode acquire) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("id", acquire.path("id").asLong())
        .put("ok", true)
        .put("result", "queued")
        .put("lock", acquire.path("lock").asText())
        .put("position", 1)
        .put("session", acquire.path("session").asLong());
  }

  private synchronized int queued() {
    return queued.size();
  }

  private synchronized void requireWindow() {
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
