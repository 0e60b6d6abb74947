package io.holdfast.chaos.conformance;

import static io.holdfast.chaos.conformance.Client.NO_BOUND;
import static io.holdfast.chaos.conformance.Violation.require;

import io.holdfast.chaos.clients.Relay.Direction;
import io.holdfast.chaos.conformance.Client.Call;
import io.holdfast.chaos.conformance.Wire.Dropped;
import io.holdfast.chaos.processes.ProcessCluster;
import io.holdfast.client.Force;
import io.holdfast.client.Lease;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Lost answers, broken connections and dead peers. */
final class RetryScenarios {
  static final List<Scenario> ALL =
      List.of(
          Scenario.of("retry-open", RetryScenarios::retryOpen),
          Scenario.of("retry-acquire", RetryScenarios::retryAcquire),
          Scenario.of("retry-wait", RetryScenarios::retryWait),
          Scenario.of("retry-release", RetryScenarios::retryRelease),
          Scenario.of("stale-grant", RetryScenarios::staleGrant),
          Scenario.of("unavailable", RetryScenarios::unavailable),
          Scenario.of("outcome-unknown", RetryScenarios::outcomeUnknown),
          Scenario.of("fail-over", RetryScenarios::failOver));

  /** It disturbs every other scenario, so it is played alone. */
  static final Scenario LEADER_KILLED = Scenario.of("leader-killed", RetryScenarios::leaderKilled);

  private RetryScenarios() {}

  private static void retryOpen(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    Dropped opened = client.wire().drop("sessionOpened", false);
    client.take();
    require(
        stage.state().holders().get(0).session() == stage.dropped(opened, "session"),
        "after a lost response the client opened a second session: retry with the same nonce");
  }

  private static void retryAcquire(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    Dropped grant = client.wire().drop("granted", false);
    Call acquire = client.acquire(0);
    // A slow machine can cause a retry before the wire has seen any grant.
    require(
        acquire.result().equals("granted"),
        "acquire returned %s for a lock that nobody else uses: retry with the same request id"
            .formatted(acquire.answer()));
    long token = stage.dropped(grant, "token");
    require(
        acquire.token() == token,
        "the response with token %s was lost, and acquire returned %s: retry with the same request id"
            .formatted(token, acquire.answer()));
    acquire.release().answer();
    require(stage.state().holders().isEmpty(), "a retried acquire took effect twice");
  }

  private static void retryWait(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    Lease rival = stage.rival();
    Call first = client.acquire(NO_BOUND);
    stage.awaitWaiters(1);
    Call second = stage.client().acquire(NO_BOUND);
    stage.awaitWaiters(2);
    client.wire().disconnect();
    client.anchor();
    Dropped grant = client.wire().dropGrant(stage.lock(), false);
    rival.release();
    Stage.await(
        () -> !first.isPending() || !second.isPending() || stage.state().waiting() > 1,
        "a grant that was lost in transit never reached its waiter");
    client.requireNoFailure();
    require(
        second.isPending() && stage.state().waiting() == 1,
        "after a broken connection the wait lost its place: retry with the same request id");
    long token = first.granted().token();
    long lost = stage.dropped(grant, "token");
    require(token == lost, "the wait got a second grant: token %d after %d".formatted(token, lost));
    first.release().answer();
    second.granted();
  }

  private static void retryRelease(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    Call held = client.take();
    Dropped released = client.wire().drop("released", false);
    held.release().answer();
    require(released.happened(), "release succeeded without a response from the service");
  }

  private static void staleGrant(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    Dropped grant = client.wire().drop("granted", true);
    Call acquire = client.acquire(0);
    long token = stage.dropped(grant, "token");
    stage.witness().forceRelease(stage.lock(), Force.ALL.now());
    client.wire().heal();
    require(
        acquire.failure().isPresent()
            || acquire.token() != token
            || acquire.answer().path("remainingMillis").asLong() == 0,
        "the client trusts a repeated grant that says \"held\":false");
  }

  private static void unavailable(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client(stage::shortTimeout);
    client.wire().refuse();
    client.acquire(0).fails("unavailable", true);
    client.wire().heal();
    client.take();
  }

  private static void outcomeUnknown(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client(stage::shortTimeout);
    Call anchor = client.anchor();
    Dropped grant = client.wire().dropGrant(stage.lock(), true);
    Call acquire = client.acquire(0);
    stage.dropped(grant, "token");
    acquire.fails("outcome-unknown", false);
    client.wire().heal();
    stage.awaitFree("the grant of an acquire with an unknown outcome was not released");
    anchor.requireValid("when another acquire failed");
  }

  private static void failOver(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    Set<String> used = ConcurrentHashMap.newKeySet();
    client
        .wire()
        .apply(
            (peer, direction, text) -> {
              if (direction == Direction.TO_CLIENT && text.contains("\"granted\"")) {
                used.add(peer);
              }
              return true;
            });
    Call held = client.take();
    client.wire().apply((peer, direction, text) -> !used.contains(peer));
    client.wire().disconnect();
    client.anchor();
    held.requireValid("when its peer became unreachable");
    held.release().answer();
  }

  private static void leaderKilled(Stage stage) throws IOException, InterruptedException {
    Call held = stage.client().take();
    Call waiter = stage.client().acquire(NO_BOUND);
    stage.awaitWaiters(1);
    ProcessCluster cluster = stage.peers().cluster();
    int leader =
        cluster.leader().orElseThrow(() -> Violation.unlessSlow("the cluster has no leader"));
    cluster.kill(leader);
    try {
      held.requireValid("when the leader was killed");
      held.release().answer();
      require(
          waiter.granted().token() > held.token(), "a later grant does not have a greater token");
    } finally {
      cluster.start(leader);
    }
  }
}
