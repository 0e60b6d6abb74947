package io.holdfast.chaos.conformance;

import static io.holdfast.chaos.conformance.Client.NO_BOUND;
import static io.holdfast.chaos.conformance.StrictPeer.HOLDS_PER_SESSION;
import static io.holdfast.chaos.conformance.StrictPeer.REQUESTS_PER_CONNECTION;
import static io.holdfast.chaos.conformance.StrictPeer.SESSIONS;
import static io.holdfast.chaos.conformance.StrictPeer.WATCHES_PER_CONNECTION;
import static io.holdfast.chaos.conformance.Violation.require;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.Limits;
import io.holdfast.chaos.conformance.Client.Call;
import io.holdfast.client.Force;
import io.holdfast.client.Lease;
import io.holdfast.client.SessionInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/**
 * Repeats each operation to twice its limit. Then nothing of it may be left, at the service or in
 * the client's process, neither while the client is open nor after it is closed.
 */
final class WearScenarios {
  /**
   * A client over HTTP learns of a loss with its next keep-alive, which must precede a deadline.
   */
  private static final Duration TTL = Duration.ofSeconds(12);

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** More than one connection may have in flight. */
  private static final int BATCH = REQUESTS_PER_CONNECTION + 44;

  private static final int SMALL_BATCH = 8;
  private static final int WAITS_PER_LOCK = 4;
  private static final long SHORT_WAIT_MILLIS = 20;
  private static final int LOCKS_PER_GROUP = 3;
  private static final long SHORT_HOLD_MILLIS = 50;
  private static final long LONG_HOLD_MILLIS = Duration.ofHours(1).toMillis();

  private final Stage stage;
  private final StrictPeer peer;
  private final Client client;

  /** While it is valid, no end of the session has cleaned up for the client. */
  private Call anchor;

  private int names;

  /** Performs an operation that many times, and undoes it. */
  @FunctionalInterface
  private interface Round {
    void play(WearScenarios wear, int count) throws IOException, InterruptedException;
  }

  private record Wear(Round round, int batch, int total) implements Scenario.Script {
    @Override
    public void play(Stage stage) throws IOException, InterruptedException {
      StrictPeer peer = stage.peers().strict().reset();
      // A runtime keeps some threads and files from their first use on.
      WearScenarios warmUp = new WearScenarios(stage, peer);
      warmUp.repeat(round, SMALL_BATCH, SMALL_BATCH);
      close(warmUp.client);
      Footprint closed = Footprint.settled(warmUp.client);

      WearScenarios wear = new WearScenarios(stage, peer);
      wear.repeat(round, SMALL_BATCH, SMALL_BATCH);
      Footprint open = Footprint.settled(wear.client);
      wear.repeat(round, batch, total);
      wear.anchor.release().answer();
      wear.awaitNothingLeft(open, "an idle client");
      close(wear.client);
      wear.awaitNothingLeft(closed, "a closed client");
      if (!peer.testedSessions().isEmpty()) {
        throw Violation.unlessSlow("closed clients have left " + peer.testedSessions());
      }
    }
  }

  static List<Scenario> all(int repeat) {
    int holds = 2 * HOLDS_PER_SESSION * repeat;
    int watches = 4 * WATCHES_PER_CONNECTION * repeat;
    int sessions = 2 * SESSIONS * repeat;
    int full = HOLDS_PER_SESSION - 1;
    return List.of(
        of("wear-holds", new Wear(WearScenarios::holds, BATCH, holds))
            .using(Set.of("shared", "semaphore", "scoped")),
        of("wear-losses", new Wear(WearScenarios::losses, full, full * repeat)),
        of("wear-waits", new Wear(WearScenarios::waits, BATCH, holds)),
        of(
            "wear-groups",
            new Wear(WearScenarios::groups, BATCH, holds / LOCKS_PER_GROUP),
            "acquireAll"),
        of("wear-max-hold", new Wear(WearScenarios::timedHolds, BATCH, holds), "maxHold"),
        of("wear-elections", new Wear(WearScenarios::elections, BATCH, holds), "election", "read"),
        of(
            "wear-observations",
            new Wear(WearScenarios::observations, WATCHES_PER_CONNECTION / 2, watches),
            "observe"),
        of("wear-sessions", new Wear(WearScenarios::sessions, SMALL_BATCH, sessions)),
        of("wear-connections", new Wear(WearScenarios::connections, SMALL_BATCH, sessions))
            .using(Set.of("setToken")));
  }

  private static Scenario of(String name, Wear wear, String... more) {
    List<String> needs = new ArrayList<>(List.of("resources", "token"));
    needs.addAll(List.of(more));
    return Scenario.ofVersion2(name, wear, needs.toArray(String[]::new));
  }

  private WearScenarios(Stage stage, StrictPeer peer) throws IOException, InterruptedException {
    this.stage = stage;
    this.peer = peer;
    this.client = peer.client(stage, TTL, TIMEOUT);
    this.anchor = client.anchor();
  }

  private void repeat(Round round, int batch, int total) throws IOException, InterruptedException {
    for (int done = 0; done < total; done += batch) {
      String situation = "in the repetitions %s to %s".formatted(done + 1, done + batch);
      try {
        round.play(this, batch);
      } catch (Violation violation) {
        anchor.requireValid(situation + " (" + violation.getMessage() + ")");
        throw violation.during(situation);
      }
      anchor.requireValid(situation);
    }
  }

  private void holds(int count) throws InterruptedException {
    release(granted(each(count, at -> client.send(inSomeForm(at)))));
  }

  private ObjectNode inSomeForm(int at) {
    ObjectNode acquire = client.acquiring(name(), 0);
    if (at % 4 == 1 && stage.subject().offers("shared")) {
      acquire.put("mode", "shared");
    } else if (at % 4 == 2 && stage.subject().offers("semaphore")) {
      acquire.put("mode", "semaphore").put("limit", 3).put("permits", 2);
    } else if (at % 4 == 3 && stage.subject().offers("scoped")) {
      acquire.put("scoped", true);
    }
    return acquire;
  }

  /**
   * A full session has more holds than {@code attach} lists. It loses one that it may not check,
   * then more than a keep-alive lists, then as many again with their events.
   */
  private void losses(int count) throws IOException, InterruptedException {
    List<Call> leases = granted(each(count, at -> client.send(client.acquiring(name(), 0))));
    boolean full = count + 1 == HOLDS_PER_SESSION;
    if (full) {
      client.acquire(0).fails("limit-exceeded", true);
    }
    int many = full ? Limits.LOST_HOLDS_MAX + 10 : 1;
    client.wire().refuse();
    peer.admit(peer.token(), List.of("acquire"));
    lose(leases.subList(0, 1), "while a client without the permission to read was disconnected");
    client.wire().refuse();
    peer.admit(peer.token(), StrictPeer.ACQUIRE_AND_READ);
    lose(leases.subList(1, 1 + many), "while the client was disconnected");
    lose(leases.subList(1 + many, 1 + 2 * many), "while the client was connected");
    release(leases.subList(1 + 2 * many, count));
  }

  private void lose(List<Call> leases, String when) throws InterruptedException {
    for (Call lease : leases) {
      peer.witness().forceRelease(lease.lock(), Force.ALL.now());
    }
    client.wire().heal();
    for (Call lease : leases) {
      lease.awaitLoss(
          "after %s of many holds had been force-released %s".formatted(leases.size(), when),
          "revoked");
      lease.release().fails("lease-lost", false);
    }
  }

  /** Of the waits for each lock, one is granted, one times out, and the others are cancelled. */
  private void waits(int count) throws InterruptedException {
    List<Lease> rivals =
        rivals(IntStream.range(0, count / WAITS_PER_LOCK).mapToObj(at -> name()).toList());
    int locks = rivals.size();
    List<Call> patient = each(locks, at -> waitFor(rivals.get(at), NO_BOUND));
    List<Call> cancelled = each(count - 2 * locks, at -> waitFor(rivals.get(at % locks), NO_BOUND));
    for (Call brief : each(locks, at -> waitFor(rivals.get(at), SHORT_WAIT_MILLIS))) {
      brief.ends("busy", "for a lock that another client holds");
    }
    awaitWaits(count - locks, "after some had timed out");
    cancel(cancelled);
    awaitWaits(locks, "after some had been cancelled");
    free(rivals);
    release(granted(patient));
  }

  private Call waitFor(Lease rival, long millis) {
    return client.send(client.acquiring(rival.lock(), millis));
  }

  private void awaitWaits(int expected, String situation) throws InterruptedException {
    awaitTotal("waits", SessionInfo::waits, expected, situation);
  }

  private void awaitTotal(
      String what, ToIntFunction<SessionInfo> count, int expected, String situation)
      throws InterruptedException {
    Stage.await(
        () -> {
          anchor.requireValid("while it had many " + what);
          int total = peer.testedSessions().stream().mapToInt(count).sum();
          return total == expected
              ? Optional.empty()
              : Optional.of(
                  "the service has %s %s %s; expected %s"
                      .formatted(total, what, situation, expected));
        });
  }

  /**
   * A quarter of the groups waits for a rival, each beside one that times out and one that is
   * cancelled. One group loses a lock, and must still release the others.
   */
  private void groups(int count) throws InterruptedException {
    List<Lease> rivals = rivals(IntStream.range(0, count / 4).mapToObj(at -> name()).toList());
    int blocked = rivals.size();
    List<Call> groups =
        new ArrayList<>(each(blocked, at -> group(rivals.get(at).lock(), NO_BOUND)));
    List<Call> cancelled = each(blocked, at -> group(rivals.get(at).lock(), NO_BOUND));
    for (Call brief : each(blocked, at -> group(rivals.get(at).lock(), SHORT_WAIT_MILLIS))) {
      brief.ends("busy", "for a group with a lock that another client holds");
    }
    cancel(cancelled);
    free(rivals);
    groups.addAll(each(count - blocked, at -> group(name(), 0)));
    granted(groups);
    awaitHolds(count * LOCKS_PER_GROUP, "after " + count + " groups were granted");
    lose(groups.subList(0, 1), "from a group");
    release(groups.subList(1, count));
  }

  private Call group(String last, long waitMillis) {
    ObjectNode acquire = client.acquiring(last, waitMillis);
    ArrayNode locks = acquire.putArray("locks");
    IntStream.range(1, LOCKS_PER_GROUP).forEach(at -> locks.add(name()));
    locks.add(last);
    return client.send(acquire);
  }

  /** A quarter is released early. The others expire, and are freed without the application. */
  private void timedHolds(int count) throws InterruptedException {
    List<Call> early = each(count / 4, at -> holdFor(LONG_HOLD_MILLIS));
    List<Call> expiring = granted(each(count - early.size(), at -> holdFor(SHORT_HOLD_MILLIS)));
    for (Call lease : expiring) {
      lease.awaitLoss("after its maximum hold time", "hold-expired");
    }
    release(granted(early));
    awaitHolds(0, "after their maximum hold time");
    for (Call release : expiring.stream().map(Call::release).toList()) {
      release.fails("lease-lost", false);
    }
  }

  private Call holdFor(long millis) {
    return client.send(client.acquiring(name(), 0).put("holdMillis", millis));
  }

  /** The anchor is not counted. */
  private void awaitHolds(int expected, String situation) throws InterruptedException {
    awaitTotal("holds", SessionInfo::holds, expected + 1, situation);
  }

  private void elections(int count) throws InterruptedException {
    List<Call> leaders = granted(each(count, at -> client.campaign(name())));
    List<Call> reads =
        each(
            count,
            at ->
                client.send(
                    client
                        .own(at % 2 == 0 ? "leader" : "read")
                        .put("lock", leaders.get(at).lock())));
    for (int at = 0; at < count; at++) {
      require(reads.get(at).token() == leaders.get(at).token(), "a read does not name the leader");
    }
    release(leaders);
  }

  /** Each election has two observations, of which one ends early. */
  private void observations(int count) throws InterruptedException {
    List<Call> early = each(count / 2, at -> client.observe(name()));
    List<Call> late = each(count / 2, at -> client.observe(early.get(at).lock()));
    for (int at = 0; at < late.size(); at++) {
      awaitLeader(early.get(at), 0);
      awaitLeader(late.get(at), 0);
    }
    cancel(early);
    List<Lease> leaders = rivals(late.stream().map(Call::lock).toList());
    for (int at = 0; at < late.size(); at++) {
      awaitLeader(late.get(at), leaders.get(at).token());
    }
    cancel(late);
    free(leaders);
  }

  private static void awaitLeader(Call observation, long token) throws InterruptedException {
    Stage.await(
        () -> observation.names(token) || !observation.isPending(),
        "an observation did not report the leader");
    if (!observation.isPending()) {
      throw Violation.certain("an observation ended by itself: " + observation.answer());
    }
  }

  /** Closes clients that hold and wait, and ends the session of one that stays. */
  private void sessions(int count) throws IOException, InterruptedException {
    for (int done = 0; done < count; done++) {
      Client brief = peer.client(stage, TTL, TIMEOUT);
      Call wait = brief.send(brief.acquiring(anchor.lock(), NO_BOUND));
      brief.anchor();
      close(brief);
      brief.wire().close();
      require(wait.failure().isPresent(), "a pending acquire did not fail when its client closed");
    }
    for (int done = 0; done < count; done++) {
      peer.endSession(
          peer.witness().reads().lock(anchor.lock()).holders().stream()
              .findFirst()
              .orElseThrow(() -> Violation.unlessSlow("a session expired"))
              .session());
      Stage.await(() -> anchor.remainingMillis() == 0, "a lease outlived its session");
      anchor.release().fails("lease-lost", false);
      anchor = client.anchor();
    }
  }

  private void connections(int count) throws InterruptedException {
    for (int done = 0; done < count; done++) {
      if (done % 2 == 1 && stage.subject().offers("setToken")) {
        client.send(client.own("setToken").put("token", peer.token())).answer();
      } else {
        client.wire().disconnect();
      }
      client.take().release().answer();
    }
  }

  private void awaitNothingLeft(Footprint first, String who) throws InterruptedException {
    Stage.await(() -> leftover(first).map(what -> who + " has left " + what));
  }

  private Optional<String> leftover(Footprint first) throws InterruptedException {
    for (SessionInfo session : peer.testedSessions()) {
      if (session.holds() + session.waits() > 0) {
        return Optional.of(session.holds() + " holds and " + session.waits() + " waits");
      }
    }
    long watches = peer.watches();
    return watches > 0
        ? Optional.of(watches + " watches")
        : Footprint.now(client).growthSince(first);
  }

  private String name() {
    return anchor.lock() + "/" + names++;
  }

  private List<Lease> rivals(List<String> locks) throws InterruptedException {
    return all(
        locks.stream()
            .map(lock -> peer.witness().lock(lock).acquireAsync(Stage.DEADLINE))
            .toList());
  }

  private static void free(List<Lease> rivals) throws InterruptedException {
    all(rivals.stream().map(rival -> rival.releaseAsync().thenApply(done -> rival)).toList());
  }

  private static List<Lease> all(List<CompletableFuture<Lease>> calls) throws InterruptedException {
    List<Lease> leases = new ArrayList<>();
    try {
      for (CompletableFuture<Lease> call : calls) {
        leases.add(call.get());
      }
    } catch (ExecutionException own) {
      throw Violation.unlessSlow("a request of the suite itself failed: " + own.getCause());
    }
    return leases;
  }

  private static List<Call> each(int count, IntFunction<Call> call) {
    return IntStream.range(0, count).mapToObj(call).toList();
  }

  private static List<Call> granted(List<Call> acquires) throws InterruptedException {
    for (Call acquire : acquires) {
      acquire.granted();
    }
    return acquires;
  }

  private static void release(List<Call> leases) throws InterruptedException {
    for (Call release : leases.stream().map(Call::release).toList()) {
      release.answer();
    }
  }

  private static void cancel(List<Call> calls) throws InterruptedException {
    calls.forEach(Call::cancel);
    for (Call call : calls) {
      call.ends("cancelled", "after its cancellation");
    }
  }

  private static void close(Client client) throws InterruptedException {
    client.send(client.own("close")).answer();
  }
}
