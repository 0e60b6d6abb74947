package io.holdfast.chaos.conformance;

import static io.holdfast.chaos.conformance.Client.NO_BOUND;
import static io.holdfast.chaos.conformance.Violation.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.clients.Gate;
import io.holdfast.chaos.clients.Relay.Direction;
import io.holdfast.chaos.conformance.Client.Call;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Modes, waits and credentials. */
final class LockScenarios {
  private static final int WAITERS = 8;
  private static final long BRIEF_MILLIS = 200;

  static final List<Scenario> ALL =
      List.of(
          Scenario.of("exclusive", LockScenarios::exclusive),
          Scenario.of("shared", LockScenarios::shared, "shared"),
          Scenario.of("semaphore", LockScenarios::semaphore, "semaphore"),
          Scenario.of("election", LockScenarios::election, "election"),
          Scenario.of("read", LockScenarios::read, "read"),
          Scenario.of("calls-in-flight", LockScenarios::callsInFlight),
          Scenario.of("wait-timeout", LockScenarios::waitTimeout),
          Scenario.of("cancel", LockScenarios::cancel),
          Scenario.of("late-grant", LockScenarios::lateGrant),
          Scenario.of("ordered-locks", LockScenarios::orderedLocks),
          Scenario.of("close", LockScenarios::close),
          Scenario.of("credentials", LockScenarios::credentials, "tls", "token"),
          Scenario.of("host-name", LockScenarios::hostName, "hostName", "tls", "token"));

  private LockScenarios() {}

  private static void exclusive(Stage stage) throws IOException, InterruptedException {
    Client one = stage.client();
    Client other = stage.client();
    Call first = one.take();
    require(
        stage.witness().check(stage.lock(), first.token()),
        "the token differs from the one that the service granted");
    first.requireValid("right after its grant");
    other.acquire(0).ends("busy", "while another client held the lock");
    one.acquire(0).ends("busy", "while the same client held the lock");
    first.release().answer();
    require(
        stage.state().holders().isEmpty(), "release succeeded before the service had applied it");
    require(first.remainingMillis() == 0, "a released lease is still valid");
    require(other.take().token() > first.token(), "a later grant does not have a greater token");
    require(first.events().isEmpty(), "a released lease had events: " + first.events());
    one.send(one.acquiring(0).put("lock", "")).fails("invalid-request", true);
  }

  /** The rival's multi-lock waits in the queue of the second lock, which is free. */
  private static void orderedLocks(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    String second = stage.lock() + "/second";
    Call outer = client.take();
    CompletableFuture<LeaseGroup> rival =
        stage.witness().locks(stage.lock(), second).acquireAsync();
    stage.awaitWaiters(1);
    client.send(client.acquiring(second, NO_BOUND)).granted().release().answer();
    outer.release().answer();
    Stage.await(rival::isDone, "a multi-lock was not granted when its locks were released");
    rival.join().close();
  }

  private static void shared(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    Call first = client.send(client.acquiring(0).put("mode", "shared")).granted();
    Call second = client.send(client.acquiring(0).put("mode", "shared")).granted();
    Call writer = client.acquire(NO_BOUND);
    stage.awaitWaiters(1);
    first.release().answer();
    second.requireValid("when another shared lease was released");
    require(stage.state().waiting() == 1, "the writer stopped waiting while a reader was left");
    second.release().answer();
    writer.granted();
  }

  private static void semaphore(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    Call two = permits(client, 2, 3).granted();
    permits(client, 2, 3).ends("busy", "for 2 permits with 1 left");
    permits(client, 1, 3).granted();
    permits(client, 1, 5).fails("limit-mismatch", true);
    two.release().answer();
    permits(client, 2, 3).granted();
  }

  private static Call permits(Client client, int permits, int limit) {
    return client.send(
        client.acquiring(0).put("mode", "semaphore").put("permits", permits).put("limit", limit));
  }

  private static void election(Stage stage) throws IOException, InterruptedException {
    Client one = stage.client();
    Client other = stage.client();
    Call first = one.send(one.about("campaign").put("value", "first")).granted();
    Call second = other.send(other.about("campaign").put("value", "second ✓"));
    stage.awaitWaiters(1);
    requireLeader(other, first.token(), "first");
    first.release().answer();
    requireLeader(one, second.granted().token(), "second ✓");
    second.release().answer();
    requireLeader(one, 0, "");
  }

  private static void requireLeader(Client observer, long token, String value)
      throws InterruptedException {
    JsonNode leader = observer.send(observer.about("leader")).answer();
    require(
        leader.path("token").asLong() == token && leader.path("value").asText("").equals(value),
        "leader answered %s; expected token %s and value '%s'".formatted(leader, token, value));
  }

  private static void read(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    JsonNode free = client.send(client.about("read")).answer();
    require(free.path("token").asLong() == 0, "a free lock was read as " + free);
    Call held = client.take();
    client.acquire(NO_BOUND);
    stage.awaitWaiters(1);
    JsonNode taken = client.send(client.about("read")).answer();
    require(
        taken.path("token").asLong() == held.token()
            && taken.path("owner").asText().equals("tested")
            && taken.path("waiting").asInt() == 1,
        "a lock with token %s, owner 'tested' and one waiter was read as %s"
            .formatted(held.token(), taken));
  }

  private static void callsInFlight(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    Lease rival = stage.rival();
    List<Call> waiters = new ArrayList<>();
    for (int count = 1; count <= WAITERS; count++) {
      waiters.add(client.acquire(NO_BOUND));
      stage.awaitWaiters(count);
    }
    client.anchor().release().answer();
    rival.release();
    for (int turn = 0; turn < WAITERS; turn++) {
      Call holder = waiters.get(turn).granted();
      require(
          waiters.stream().skip(turn + 1L).allMatch(Call::isPending),
          "one grant ended several waits");
      holder.release().answer();
    }
  }

  private static void waitTimeout(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    client.anchor();
    Lease rival = stage.rival();
    client.acquire(BRIEF_MILLIS).ends("busy", "when its wait timed out");
    stage.awaitWaiters(0);
    rival.release();
    stage.awaitFree("a wait that had timed out got the lock and kept it");
  }

  private static void cancel(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    Call anchor = client.anchor();
    Lease rival = stage.rival();
    Call waiter = client.acquire(NO_BOUND);
    stage.awaitWaiters(1);
    waiter.cancel().answer();
    waiter.ends("cancelled", "after cancel");
    Call hasty = client.acquire(NO_BOUND);
    hasty.cancel().answer();
    hasty.ends("cancelled", "after an immediate cancel");
    Stage.await(() -> stage.state().waiting() == 0, "a cancelled wait was not withdrawn");
    rival.release();
    stage.awaitFree("a cancelled wait got the lock and kept it");
    anchor.requireValid("when another acquire was cancelled");
  }

  private static void lateGrant(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    Call anchor = client.anchor();
    Lease rival = stage.rival();
    Call waiter = client.acquire(NO_BOUND);
    stage.awaitWaiters(1);
    Gate answers = client.wire().hold(Direction.TO_CLIENT);
    rival.release();
    waiter.cancel();
    // The cancel is to win the race. Its answer may wait for the service's, so it is not awaited.
    anchor.remainingMillis();
    Thread.sleep(BRIEF_MILLIS);
    answers.open();
    if (waiter.result().equals("granted")) {
      waiter.release().answer();
    }
    stage.awaitFree("a grant that raced with its cancellation was not released");
    anchor.requireValid("when a late grant was released");
  }

  private static void close(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    Call held = client.take();
    Call waiter = client.acquire(NO_BOUND);
    stage.awaitWaiters(1);
    client.send(client.own("close")).answer();
    require(waiter.failure().isPresent(), "a pending acquire succeeded although its client closed");
    require(held.remainingMillis() == 0, "a lease is valid although its client is closed");
    stage.awaitFree("closing the client did not end its session");
  }

  private static void credentials(Stage stage) throws IOException, InterruptedException {
    Peers peers = stage.peers();
    stage
        .client(open -> secure(open, peers, peers.caFile(), peers.token()))
        .take()
        .release()
        .answer();
    stage
        .client(open -> secure(open, peers, peers.caFile(), "wrong"))
        .acquire(0)
        .fails("unauthorized", true);
    stage
        .client(open -> stage.shortTimeout(secure(open, peers, peers.wrongCaFile(), peers.token())))
        .acquire(0)
        .fails("unavailable", true);
  }

  /** The certificate is trusted, and names only the peer's IP address. */
  private static void hostName(Stage stage) throws IOException, InterruptedException {
    Peers peers = stage.peers();
    // Without these two, a peer that is down or a name that does not resolve would pass.
    stage.client(open -> secure(open, peers, peers.caFile(), peers.token())).anchor();
    stage.client(LockScenarios::byName).take().release().answer();
    Call acquire =
        stage
            .client(
                open ->
                    stage.shortTimeout(byName(secure(open, peers, peers.caFile(), peers.token()))))
            .acquire(0);
    require(
        acquire.failure().isPresent(),
        "the client accepted a certificate for 127.0.0.1 from localhost: verify the host name");
    acquire.fails("unavailable", true);
  }

  private static ObjectNode byName(ObjectNode open) {
    String address = open.path("endpoints").path(0).asText();
    open.putArray("endpoints").add("localhost" + address.substring(address.lastIndexOf(':')));
    return open;
  }

  private static ObjectNode secure(ObjectNode open, Peers peers, Path caFile, String token) {
    open.putArray("endpoints").add(peers.secured());
    return open.put("caFile", caFile.toString()).put("token", token);
  }
}
