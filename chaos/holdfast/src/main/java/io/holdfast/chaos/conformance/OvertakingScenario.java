package io.holdfast.chaos.conformance;

import static io.holdfast.chaos.conformance.Client.NO_BOUND;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.clients.Relay.Direction;
import io.holdfast.chaos.conformance.Client.Call;
import io.holdfast.chaos.conformance.Interceptor.Connection;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.cli.http.Problem;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * An acquire reaches the log only after its cancellation, and its response never reaches the
 * client, as when a peer forwards it late after the connection has broken.
 */
final class OvertakingScenario implements Interceptor.Policy {
  static final Scenario SCENARIO =
      Scenario.of("cancel-overtakes", OvertakingScenario::play, "overtaking");

  private final String lock;
  private final CompletableFuture<JsonNode> withheld = new CompletableFuture<>();
  private volatile boolean withholds = true;

  private OvertakingScenario(String lock) {
    this.lock = lock;
  }

  private static void play(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    OvertakingScenario proxy = stage.intercept(client, new OvertakingScenario(stage.lock()));
    Call anchor = client.anchor();
    Call acquire = client.acquire(NO_BOUND);
    Stage.await(proxy.withheld::isDone, "the client sent no acquire over the stream protocol");

    CountDownLatch overtaken = new CountDownLatch(1);
    client
        .wire()
        .apply(
            (peer, direction, text) -> {
              if (direction == Direction.TO_CLIENT
                  && (text.contains("\"waitCancelled\"") || text.contains("\"not-holder\""))) {
                overtaken.countDown();
              }
              return true;
            });
    acquire.cancel();
    // A client that only resends its acquire lets nothing overtake it.
    boolean unused = overtaken.await(stage.shortTimeout().toMillis(), TimeUnit.MILLISECONDS);
    deliver(stage, proxy.withheld.join());
    // The client must have read the response to its cancellation, or it would only ask again.
    acquire.awaitBriefly(stage.shortTimeout().toMillis());
    anchor.remainingMillis();
    proxy.withholds = false;
    client.wire().disconnect();

    if (acquire.result().equals("granted")) {
      acquire.release().answer();
    }
    stage.awaitFree(
        "an acquire that its cancellation had overtaken got the lock and kept it:"
            + " resend the acquire until it is answered, or use up its id");
    anchor.requireValid("when another acquire was cancelled");
  }

  /** Returns once the log has granted the acquire, or refused it because its id is used up. */
  private static void deliver(Stage stage, JsonNode acquire) throws InterruptedException {
    ObjectNode body = acquire.deepCopy();
    body.remove(List.of("id", "op", "lock"));
    try {
      Peers.http(stage.peers().cluster().clientAddress(1))
          .call("POST", HttpApi.lockPath(stage.lock()) + "/acquire", body, Duration.ZERO);
    } catch (Problem problem) {
      if (problem.kind() != Problem.Kind.REFUSED) {
        throw problem;
      }
    }
  }

  @Override
  public boolean passes(JsonNode request, Connection connection) {
    if (withholds
        && Interceptor.is(request, "acquire")
        && request.path("lock").asText().equals(lock)) {
      withheld.complete(request);
      return false;
    }
    return true;
  }
}
