package io.holdfast.client;

import static java.util.Comparator.comparing;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.LeaderHint;
import io.holdfast.api.PeerRole;
import io.holdfast.api.PeerRow;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.client.Script.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client leaves a peer because another one has served it. */
class ChoiceOfPeerTest {
  private static final String[] PEERS = {"a:1", "b:1", "c:1"};

  private final Script script = new Script();

  private static void fail(Script script, String peer, Failure how) {
    script.failure = it -> it.equals(peer) ? how : null;
  }

  private static List<Script.Line> open(Script script) {
    return script.lines.stream().filter(it -> it.open).toList();
  }

  private static Reply members(String... addresses) {
    List<PeerRow> peers =
        Stream.of(addresses)
            .map(it -> new PeerRow(it, it, PeerRole.FOLLOWER, 1, 0, 0, -1, null, -1, null))
            .toList();
    return new Reply.ClusterState("p", null, 1, 1, 1, peers, null, -1);
  }

  /** Lets time pass in steps of 50 ms, with a stale read in each if asked for. */
  private static void pass(Script script, HoldfastClient client, long millis, boolean reads) {
    for (long passed = 0; passed < millis; passed += 50) {
      if (reads) {
        CompletableFuture<?> unused = client.reads().stale().lockAsync("x");
      }
      script.advanceMillis(50);
    }
  }

  @ParameterizedTest
  @EnumSource(Failure.class)
  void oneFailedPeerCostsNoLeaseAndNoTry(Failure how) {
    for (int seed = 0; seed < 100; seed++) {
      Random random = new Random(seed * 7_919L);
      Script world = new Script(seed);
      boolean balanced = random.nextBoolean();
      boolean reads = random.nextBoolean();
      int peers = random.nextBoolean() ? 3 : 5;
      if (balanced) {
        // Chooses the failed peer up to three times in a row.
        int stride = 1 + random.nextInt(4);
        world.peerAt = address -> "peer " + (world.lines.size() / stride % peers);
      }
      HoldfastClient client = balanced ? world.client("balancer:1") : world.client(PEERS);
      Lease lease = world.held(client.lock("x"));
      world.acquireAnswer = Script.granted("y", 5);
      pass(world, client, 1_500 + random.nextInt(4_000), reads);
      Script.Line first = world.line();

      fail(world, first.peer, how);
      pass(world, client, random.nextInt(5_000), reads);
      CompletableFuture<?> acquiring = client.lock("y").tryAcquireAsync(Duration.ZERO);
      pass(world, client, 2_500, reads);

      assertThat(acquiring).as("seed %d", seed).isCompleted();
      pass(world, client, 2 * Script.TTL_MILLIS, reads);
      assertThat(lease.isValid()).as("seed %d", seed).isTrue();
      assertThat(open(world)).as("seed %d", seed).hasSize(1).doesNotContain(first);
      assertThat(world.lines).as("seed %d", seed).hasSizeLessThanOrEqualTo(balanced ? 5 : 2);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT_OFF", "LEADERLESS"})
  void withoutAMajorityTheClientStaysAndAsksLittle(Failure how) {
    HoldfastClient client = script.client(PEERS);
    script.held(client.lock("x"));
    Script.Line first = script.line();
    script.failure = peer -> how;
    Watch unused = client.watch("x", change -> {});
    first.answer(Request.Watch.class, new Reply.Watching(1, 0, false));
    for (int second = 0; second < 60; second++) {
      open(script).forEach(line -> line.tell(new Event.GoingAway()));
      pass(script, client, 1_000, true);
      assertThat(open(script)).contains(first).hasSizeLessThanOrEqualTo(1 + PEERS.length);
    }

    assertThat(script.lines).hasSizeLessThan(50);
    assertThat(script.lines.subList(1, script.lines.size()))
        .flatExtracting(line -> line.received)
        .allMatch(sent -> sent.request() instanceof Request.Hello);

    script.failure = peer -> null;
    script.acquireAnswer = Script.granted("y", 5);
    CompletableFuture<Lease> acquiring = client.lock("y").acquireAsync();
    script.advanceMillis(5_000);
    assertThat(acquiring).isCompleted();
    assertThat(open(script)).hasSize(1);
  }

  @Test
  void aClientMovesAsSoonAsTheElectionEnds() {
    HoldfastClient client = script.client(PEERS);
    script.held(client.lock("x"));
    Script.Line first = script.line();
    script.failure = peer -> peer.equals(first.peer) ? Failure.HUNG : Failure.CUT_OFF;
    CompletableFuture<?> acquiring = client.lock("y").tryAcquireAsync(Duration.ZERO);
    script.advanceMillis(300);
    assertThat(script.lines).hasSize(2).allMatch(line -> line.open);
    Script.Line second = script.lines.get(1);
    assertThat(second.received).hasSize(1);

    fail(script, first.peer, Failure.HUNG);
    second.answer(second.probes.get(0), Script.SERVED);

    assertThat(first.open).isFalse();
    assertThat(Script.idOf(second.last(Request.Acquire.class)))
        .isEqualTo(Script.idOf(first.last(Request.Acquire.class)));
    second.answer(Request.Acquire.class, Script.granted("y", 5));
    assertThat(acquiring).isCompleted();
  }

  @Test
  void aFalseAlarmRepeatsNothingAndClosesItsConnection() {
    HoldfastClient client = script.client(PEERS);
    script.held(client.lock("x"));
    Script.Line first = script.line();
    script.failure = peer -> Failure.CUT_OFF;
    CompletableFuture<?> acquiring = client.lock("y").tryAcquireAsync(Duration.ZERO);
    script.advanceMillis(900);
    assertThat(open(script)).hasSize(2);

    first.answer(Request.Acquire.class, Script.granted("y", 5));

    assertThat(acquiring).isCompleted();
    assertThat(first.all(Request.Acquire.class)).hasSize(2);
    assertThat(open(script)).containsExactly(first);
  }

  @Test
  void aSlowCallAtAPeerThatServesOpensNoConnection() {
    HoldfastClient client = script.client(PEERS);
    CompletableFuture<Lease> unused = client.lock("x").acquireAsync();
    script.advanceMillis(10_000);

    assertThat(script.lines).hasSize(1);
    assertThat(script.line().probes).hasSizeBetween(3, 6);
  }

  @Test
  void aNewClientWithTimeToSpareAddsNoLoadToASlowCluster() {
    for (int seed = 0; seed < 20; seed++) {
      Script world = new Script(seed);
      world.leader = new LeaderHint("the leader", "leader:1");
      world.answersGreetings = false;
      world.answersSessions = false;
      CompletableFuture<Lease> acquiring = world.client(PEERS).lock("x").acquireAsync();
      world.advanceMillis(1_400);
      Script.Line line = world.lines.get(0);
      world.answersGreetings = true;
      line.send(line.last(Request.Hello.class));
      world.advanceMillis(900);
      line.answer(
          Request.OpenSession.class, new Reply.SessionOpened(Script.SESSION, 10_000, false));
      world.advanceMillis(900);
      line.answer(Request.Acquire.class, Script.granted("x", 1));

      assertThat(acquiring).isCompleted();
      assertThat(world.lines).as("seed %d", seed).containsExactly(line);
      assertThat(line.probes).as("seed %d", seed).isEmpty();
    }
  }

  @Test
  void aCallWithTimeToSparePassesAHungPeerBehindABalancer() {
    for (int seed = 0; seed < 20; seed++) {
      Script world = new Script(seed);
      world.peerAt = address -> world.lines.size() < 6 ? "hung" : "other";
      HoldfastClient client = world.client("balancer:1");
      assertThat(client.reads().checkAsync("x", 1)).isCompleted();
      fail(world, "hung", Failure.HUNG);

      CompletableFuture<?> reading = client.reads().checkAsync("x", 1);
      world.advanceMillis(8_000);

      assertThat(reading).as("seed %d", seed).isCompleted().isNotCompletedExceptionally();
    }
  }

  @Test
  void aHandshakeIsNotAbandonedForAnother() {
    script.answersGreetings = false;
    CompletableFuture<Lease> unused = script.client(PEERS).lock("x").acquireAsync();
    script.advanceMillis(7_500);
    assertThat(script.lines).hasSizeBetween(3, 6).allMatch(line -> line.open);
    assertThat(script.lines.get(1).openedMillis).isGreaterThan(700);

    script.answersGreetings = true;
    Script.Line first = script.lines.get(0);
    first.send(first.last(Request.Hello.class));

    assertThat(first.all(Request.Acquire.class)).hasSize(1);
    assertThat(open(script)).allMatch(line -> line.address.equals(first.address));
    script.advanceMillis(10_000);
    assertThat(open(script)).containsExactly(first);
  }

  @Test
  void aHintedLeaderMustServeBeforeTheClientMoves() {
    HoldfastClient client = script.client("a:1");
    Lease lease = script.held(client.lock("x"));
    Script.Line first = script.line();
    fail(script, "peer b:1", Failure.CUT_OFF);

    first.tell(new Event.LeaderChanged(new LeaderHint("peer b:1", "b:1"), null));
    script.warmUp(client);
    script.advanceMillis(2 * Script.TTL_MILLIS);

    assertThat(script.lines).hasSize(2);
    assertThat(first.open).isTrue();
    assertThat(lease.isValid()).isTrue();
  }

  @Test
  void aStaleReadLeavesAHungPeerAlsoWithoutAMajority() {
    HoldfastClient client = script.client(PEERS);
    pass(script, client, 50, true);
    String hung = script.line().peer;
    script.failure = peer -> peer.equals(hung) ? Failure.HUNG : Failure.LEADERLESS;

    CompletableFuture<?> reading = client.reads().stale().lockAsync("x");
    script.advanceMillis(3_000);

    assertThat(reading).isCompleted();
  }

  @Test
  void aRefusedCallIsSentAgainAsSoonAsThePeerHasALeader() {
    HoldfastClient client = script.client("a:1");
    script.held(client.lock("x"));
    Script.Line first = script.line();
    script.failure = peer -> Failure.LEADERLESS;
    CompletableFuture<Lease> acquiring = client.lock("y").acquireAsync();
    script.advanceMillis(3_000);

    script.failure = peer -> null;
    script.acquireAnswer = Script.granted("y", 5);
    first.tell(new Event.LeaderChanged(new LeaderHint(first.peer, "a:1"), null));

    assertThat(acquiring).isCompleted();
  }

  @Test
  void anotherClusterIsNotUsedDuringAnElection() {
    script.cluster = "blue";
    HoldfastClient client = script.client(PEERS);
    Lease lease = script.held(client.lock("x"));
    script.warmUp(client);
    Script.Line first = script.line();
    script.cluster = "green";
    fail(script, first.peer, Failure.LEADERLESS);
    CompletableFuture<Lease> unused = client.lock("y").acquireAsync();

    script.advanceMillis(1_500);
    assertThat(script.lines)
        .hasSizeGreaterThan(1)
        .allMatch(it -> it == first || it.probes.isEmpty());
    assertThat(lease.isValid()).isTrue();

    script.advanceMillis(3_000);
    assertThat(lease.isValid()).isFalse();
  }

  @Test
  void closingTheClientClosesItsAttempts() {
    HoldfastClient client = script.client(PEERS);
    script.held(client.lock("x"));
    script.warmUp(client);
    script.failure = peer -> Failure.CUT_OFF;
    CompletableFuture<Void> closing = client.closeAsync();
    script.advanceMillis(300);
    assertThat(open(script)).hasSize(2);

    Reply gone = Reply.Failed.of(ErrorCode.SESSION_EXPIRED, "gone");
    script.lines.get(0).answer(Request.CloseSession.class, gone);

    assertThat(closing).isCompleted();
    assertThat(open(script)).isEmpty();
  }

  /** Closing a connection to the hung peer makes such a balancer prefer it. */
  @Test
  void allClientsPassABalancerThatPicksThePeerWithTheFewestConnections() {
    for (int seed = 0; seed < 10; seed++) {
      Script world = new Script(seed);
      world.peerAt =
          address ->
              Stream.of("a", "b", "c")
                  .min(comparing(it -> open(world).stream().filter(l -> l.peer.equals(it)).count()))
                  .orElseThrow();
      world.acquireAnswer = Script.granted("x", 4);
      List<Lease> leases = new ArrayList<>();
      for (int client = 0; client < 64; client++) {
        leases.add(world.client("balancer:1").lock("x").acquireAsync().getNow(null));
        world.advanceMillis(5L * seed);
      }

      fail(world, "a", Failure.HUNG);
      world.advanceMillis(2 * Script.TTL_MILLIS);

      assertThat(leases).as("seed %d", seed).allMatch(Lease::isValid);
      assertThat(open(world)).as("seed %d", seed).hasSize(64);
    }
  }

  @Test
  void aWelcomeAloneDoesNotEndTheOtherHandshakes() {
    script.answersGreetings = false;
    CompletableFuture<Lease> unused = script.client(PEERS).lock("x").acquireAsync();
    script.advanceMillis(2_600);
    Script.Line first = script.lines.get(0);
    Script.Line second = script.lines.get(1);
    fail(script, first.peer, Failure.CUT_OFF);

    script.answersGreetings = true;
    first.send(first.last(Request.Hello.class));
    second.send(second.last(Request.Hello.class));

    assertThat(second.all(Request.Acquire.class)).hasSize(1);
  }

  @Test
  void anOutageDoesNotDelayTheNextFailover() {
    for (int seed = 0; seed < 20; seed++) {
      Script world = new Script(seed);
      HoldfastClient client = world.client(PEERS);
      world.held(client.lock("x"));
      Watch unused = client.watch("x", change -> {});
      world.line().answer(Request.Watch.class, new Reply.Watching(1, 0, false));
      world.failure = peer -> Failure.LEADERLESS;
      world.advanceMillis(40_000);
      world.failure = peer -> null;
      world.acquireAnswer = Script.granted("y", 5);
      open(world).forEach(line -> line.tell(new Event.LeaderChanged(null, null)));
      assertThat(open(world)).as("seed %d", seed).hasSize(1);

      open(world).get(0).breakOff();
      world.advanceMillis(20);

      assertThat(open(world)).as("seed %d", seed).hasSize(1);
    }
  }

  @Test
  void aLongOutageDoesNotUseUpTheDialsOfTheNextFailover() {
    for (int seed = 0; seed < 10; seed++) {
      Script world = new Script(seed);
      HoldfastClient client = world.client("balancer:1");
      Watch unused = client.watch("x", change -> {});
      world.line().answer(Request.Watch.class, new Reply.Watching(1, 0, false));
      world.failure = peer -> Failure.HUNG;
      world.advanceMillis(70_000);
      world.failure = peer -> null;
      world.advanceMillis(1_000);
      world.held(client.lock("x"));
      int before = world.lines.size();
      world.peerAt = address -> world.lines.size() < before + 4 ? "peer balancer:1" : "other";
      fail(world, "peer balancer:1", Failure.HUNG);
      world.acquireAnswer = Script.granted("y", 5);

      CompletableFuture<?> trying = client.lock("y").tryAcquireAsync(Duration.ZERO);
      world.advanceMillis(2_600);

      assertThat(trying).as("seed %d", seed).isCompleted();
    }
  }

  @Test
  void aLateWelcomeWithNewCredentialsDoesNotUndoAMove() {
    HoldfastClient client = script.client("balancer:1");
    script.held(client.lock("x"));
    script.peerAt = address -> script.lines.size() < 2 ? "peer balancer:1" : "other";
    fail(script, "peer balancer:1", Failure.HUNG);
    client.renewBearerToken("new");
    script.advanceMillis(5_000);
    Script.Line renewal = script.lines.get(1);
    Script.Line serving = script.lines.get(2);

    script.failure = peer -> null;
    renewal.send(renewal.last(Request.Hello.class));

    assertThat(open(script)).containsExactly(serving);
  }

  @Test
  void anAddressThatANameOnceHadDoesNotLeadToAnotherCluster() {
    script.cluster = "blue";
    Lease lease = script.held(script.client("a:1").lock("x"));
    script.cluster = "green";
    script.resolves = false;

    script.reconnect();
    assertThat(script.lines).hasSizeGreaterThan(1);
    assertThat(lease.isValid()).isTrue();

    script.resolves = true;
    script.advanceMillis(2_000);
    assertThat(lease.isValid()).isFalse();
  }

  @Test
  void aSlowFirstHandshakeDoesNotDelayTheWayPastAHungPeer() {
    for (int seed = 0; seed < 20; seed++) {
      Script world = new Script(seed);
      world.answersGreetings = false;
      world.acquireAnswer = Script.granted("x", 4);
      HoldfastClient client = world.client("balancer:1");
      CompletableFuture<Lease> unused = client.lock("x").acquireAsync();
      world.advanceMillis(2_000);
      world.answersGreetings = true;
      world.lines.forEach(line -> line.send(line.last(Request.Hello.class)));
      int before = world.lines.size();
      world.peerAt = address -> world.lines.size() < before + 5 ? "peer balancer:1" : "other";
      fail(world, "peer balancer:1", Failure.HUNG);
      world.acquireAnswer = Script.granted("y", 5);

      CompletableFuture<?> acquiring = client.lock("y").tryAcquireAsync(Duration.ZERO);
      world.advanceMillis(3_300);

      assertThat(acquiring).as("seed %d", seed).isCompleted();
    }
  }

  @Test
  void aStrangerAtALearnedAddressFailsNoCall() {
    HoldfastClient client = script.client("tunnel:1");
    script.held(client.lock("x"));
    Script.Line first = script.line();
    CompletableFuture<Lease> acquiring = client.lock("y").acquireAsync();
    script.answersGreetings = false;
    first.tell(new Event.LeaderChanged(new LeaderHint("other", "stranger:1"), null));
    first.breakOff();
    script.advanceMillis(10);
    Script.Line stranger = script.line();
    assertThat(stranger.address).isEqualTo("stranger:1");

    script.answersGreetings = true;
    script.acquireAnswer = Script.granted("y", 5);
    stranger.answer(Request.Hello.class, Reply.Failed.of(ErrorCode.UNAUTHORIZED, "who?"));
    script.advanceMillis(1_000);

    assertThat(acquiring).isCompleted();
  }

  @Test
  void membersThatAcceptAndNeverAnswerDoNotDelayTheBalancer() {
    for (int seed = 0; seed < 20; seed++) {
      Script world = new Script(seed);
      world.peerAt = address -> address.startsWith("balancer") ? "p" + world.lines.size() : "none";
      world.failure = peer -> peer.equals("none") ? Failure.HUNG : null;
      HoldfastClient client = world.client("balancer:1");
      world.held(client.lock("x"));
      world.line().tell(new Event.LeaderChanged(new LeaderHint("another", "member:1"), null));
      world.failure = peer -> peer.equals("none") || peer.equals("p0") ? Failure.HUNG : null;
      world.acquireAnswer = Script.granted("y", 5);

      CompletableFuture<?> acquiring = client.lock("y").tryAcquireAsync(Duration.ZERO);
      world.advanceMillis(700);

      assertThat(world.lines.get(1).address).isEqualTo("member:1");
      assertThat(acquiring).as("seed %d", seed).isCompleted();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"stops", "breaks", "hangs"})
  void aBusyPeerGetsOneHandshakeFromEachClient(String how) {
    for (int seed = 0; seed < 20; seed++) {
      Script world = new Script(seed);
      world.clusterAnswer = members(PEERS);
      HoldfastClient client = world.client(PEERS);
      Lease lease = world.held(client.lock("x"));
      Script.Line first = world.line();
      world.answersGreetings = false;
      switch (how) {
        case "stops" -> first.tell(new Event.GoingAway());
        case "breaks" -> first.breakOff();
        default -> fail(world, first.peer, Failure.HUNG);
      }
      world.advanceMillis(9_000);

      assertThat(lease.isValid()).isTrue();
      assertThat(world.lines.subList(1, world.lines.size()))
          .as("seed %d", seed)
          .extracting(line -> line.address)
          .containsExactlyInAnyOrder(PEERS);
      assertThat(world.lines.get(2).openedMillis - world.lines.get(1).openedMillis)
          .as("seed %d", seed)
          .isGreaterThanOrEqualTo(750);
    }
  }

  @Test
  void theFirstConnectionPassesAHungPeerInTimeForATry() {
    script.failure = peer -> peer.equals(script.lines.get(0).peer) ? Failure.HUNG : null;
    script.acquireAnswer = Script.granted("x", 1);
    CompletableFuture<?> acquiring = script.client(PEERS).lock("x").tryAcquireAsync(Duration.ZERO);

    script.advanceMillis(1_300);

    assertThat(acquiring).isCompleted();
  }

  @Test
  void anotherAddressOfTheHungPeerCostsNoTry() {
    for (int seed = 0; seed < 40; seed++) {
      Script world = new Script(seed);
      world.clusterAnswer = members(PEERS);
      // The balancer chooses the leader, which then hangs.
      world.peerAt = address -> "peer " + (address.startsWith("balancer") ? "a:1" : address);
      HoldfastClient client = world.client("balancer:1");
      // A member's address that fails is followed by the balancer's.
      world.unreachable.add("b:1");
      world.held(client.lock("x"));
      world.line().tell(new Event.LeaderChanged(new LeaderHint("peer c:1", "c:1"), null));
      world.warmUp(client);
      world.line().tell(new Event.LeaderChanged(new LeaderHint("peer a:1", "a:1"), null));
      world.warmUp(client);
      assertThat(open(world)).extracting(line -> line.address).containsExactly("a:1");
      fail(world, "peer a:1", Failure.HUNG);
      if (seed % 3 == 0) {
        world.line().breakOff();
      } else if (seed % 3 == 1) {
        world.line().tell(new Event.GoingAway());
      }
      world.acquireAnswer = Script.granted("y", 5);

      CompletableFuture<?> acquiring = client.lock("y").tryAcquireAsync(Duration.ZERO);
      world.advanceMillis(1_700);

      assertThat(acquiring).as("seed %d", seed).isCompleted();
      List<String> tried = world.lines.stream().skip(3).map(line -> line.address).toList();
      assertThat(tried).contains("balancer:1");
    }
  }

  @Test
  void aPeerThatHangsAfterItsGoingAwayCostsNoTry() {
    script.peerAt = address -> script.lines.size() < 2 ? "leaving" : "other";
    HoldfastClient client = script.client("balancer:1");
    script.held(client.lock("x"));
    script.advanceMillis(1_000);
    fail(script, "leaving", Failure.HUNG);
    script.line().tell(new Event.GoingAway());
    script.advanceMillis(1_400);
    assertThat(script.lines).hasSize(2);
    script.acquireAnswer = Script.granted("y", 5);

    CompletableFuture<?> acquiring = client.lock("y").tryAcquireAsync(Duration.ZERO);
    script.advanceMillis(300);

    assertThat(acquiring).isCompleted();
  }
}
