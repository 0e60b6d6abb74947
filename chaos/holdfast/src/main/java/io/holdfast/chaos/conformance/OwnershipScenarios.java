package io.holdfast.chaos.conformance;

import static io.holdfast.chaos.conformance.Client.NO_BOUND;
import static io.holdfast.chaos.conformance.Violation.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.Limits;
import io.holdfast.chaos.conformance.Client.Call;
import io.holdfast.chaos.conformance.Wire.Dropped;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.client.Force;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A client releases only what it asked for, and never a hold whose work may still run. */
final class OwnershipScenarios {
  static final List<Scenario> ALL =
      List.of(
          Scenario.ofVersion2("shared-session", OwnershipScenarios::sharedSession, "shared"),
          Scenario.ofVersion2("group-loss", OwnershipScenarios::groupLoss, "acquireAll"),
          Scenario.ofVersion2("close-under-work", OwnershipScenarios::closeUnderWork, "scoped"));

  /** It needs the {@link StrictPeer}, so it is played alone. */
  static final Scenario UNCONFIRMED =
      Scenario.ofVersion2("unconfirmed-leases", OwnershipScenarios::unconfirmed, "token", "stream");

  private static final Duration TTL = Duration.ofSeconds(12);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private OwnershipScenarios() {}

  /**
   * A job takes two locks in the client's session. One looks just like a leftover of the client.
   */
  private static void sharedSession(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client(stage::shortTimeout);
    Call anchor = client.anchor();
    long session = stage.witness().reads().lock(anchor.lock()).holders().get(0).session();
    String other = stage.lock() + "/other";
    long sharedToken = acquireOverHttp(stage, session, stage.lock(), "shared");
    long otherToken = acquireOverHttp(stage, session, other, "exclusive");

    Dropped grant = client.wire().dropGrant(stage.lock(), true);
    Call acquire = client.send(client.acquiring(0).put("mode", "shared"));
    long leftover = stage.dropped(grant, "token");
    acquire.fails("outcome-unknown", false);
    client.wire().heal();
    Stage.await(
        () -> !isHeld(stage.witness(), stage.lock(), leftover),
        "the grant of an acquire with an unknown outcome was not released");
    client.wire().disconnect();
    roundTrip(stage, client);
    anchor.requireValid("when its connection broke");
    require(
        isHeld(stage.witness(), stage.lock(), sharedToken)
            && isHeld(stage.witness(), other, otherToken),
        "the client released a hold that someone else took in its session");
  }

  private static long acquireOverHttp(Stage stage, long session, String lock, String mode)
      throws InterruptedException {
    JsonNode acquire =
        HttpApi.object().put("session", session).put("owner", "tested").put("mode", mode);
    return Peers.http(stage.peers().cluster().clientAddress(1))
        .call("POST", HttpApi.lockPath(lock) + "/acquire", acquire, Duration.ZERO)
        .required("token")
        .asLong();
  }

  private static void groupLoss(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client(stage.slowed(TTL));
    Call anchor = client.anchor();
    String other = stage.lock() + "/other";
    ObjectNode acquire = client.acquiring(NO_BOUND);
    acquire.putArray("locks").add(stage.lock()).add(other);
    Call group = client.send(acquire).granted();
    stage.witness().forceRelease(other, Force.ALL.now());
    group.awaitLoss("after one of its locks was force-released", "revoked");
    roundTrip(stage, client);
    anchor.requireValid("when another one was force-released");
    require(
        isHeld(stage.witness(), stage.lock(), group.token()),
        "after the loss of one lock, the client released another while the work still ran");
    group.release().fails("lease-lost", false);
    stage.awaitFree("the rest of a group was not released");
  }

  /** The work outlasts both the call of {@code close} and a TTL. */
  private static void closeUnderWork(Stage stage) throws IOException, InterruptedException {
    Client client =
        stage.client(
            open -> stage.shortTimeout(open.put("ttlMillis", stage.shortTtl().toMillis())));
    Call bare = client.anchor();
    Call work = client.send(client.acquiring(0).put("scoped", true)).granted();
    Call waiter = client.acquire(NO_BOUND);
    stage.awaitWaiters(1);
    client.send(client.own("close")).answer();
    require(waiter.failure().isPresent(), "a pending acquire succeeded although its client closed");
    require(work.remainingMillis() == 0, "the work was not told that its client is closed");
    Stage.await(
        () -> stage.state().waiting() == 0 && !isHeld(stage.witness(), bare.lock(), bare.token()),
        "a closed client kept a wait, or a lease without work");
    if (stage.witness().lock(stage.lock()).tryAcquire(stage.shortTtl()).isPresent()) {
      throw Violation.unlessSlow("closing the client freed a lock while its work still ran");
    }
    work.release();
    stage.awaitFree("a closed client kept a lock after its work had returned");
  }

  /** Too many holds for a list, too many losses for a keep-alive, and no permission to check. */
  private static void unconfirmed(Stage stage) throws IOException, InterruptedException {
    StrictPeer peer = stage.peers().strict().reset();
    Client client = peer.client(stage, TTL, TIMEOUT);
    int losses = Limits.LOST_HOLDS_MAX + 10;
    List<Call> leases = new ArrayList<>();
    for (int at = 0; at < Limits.HOLDS_TOLD_MAX + losses + 10; at++) {
      leases.add(client.send(client.acquiring(stage.lock() + "/" + at, 0)));
    }
    for (Call lease : leases) {
      lease.granted();
    }
    client.wire().refuse();
    peer.admit(peer.token(), List.of("acquire"));
    for (Call lease : leases.subList(0, losses)) {
      peer.witness().forceRelease(lease.lock(), Force.ALL.now());
    }
    client.wire().heal();
    for (Call lease : leases.subList(0, losses)) {
      lease.awaitLoss("after it was force-released among many", "revoked", "expired");
    }
    roundTrip(stage, client);
    List<Call> standing = leases.subList(losses, leases.size());
    for (Call lease : standing) {
      if (lease.events().contains("lost:expired")) {
        throw Violation.unlessSlow("the session expired");
      }
      require(
          isHeld(peer.witness(), lease.lock(), lease.token()),
          "the client released a hold that it could not confirm while the work still ran");
    }
    standing.forEach(Call::release);
    Stage.await(
        () -> peer.testedSessions().stream().allMatch(session -> session.holds() == 0),
        "holds that could not be confirmed were not released with their leases");
  }

  /** By its end, the releases that the client had decided on have reached the service. */
  private static void roundTrip(Stage stage, Client client) throws InterruptedException {
    client.send(client.acquiring(stage.lock() + "/round-trip", 0)).granted().release().answer();
  }

  private static boolean isHeld(HoldfastClient witness, String lock, long token)
      throws InterruptedException {
    return witness.reads().lock(lock).holders().stream().anyMatch(it -> it.token() == token);
  }
}
