package io.holdfast.chaos.conformance;

import static io.holdfast.chaos.conformance.Client.NO_BOUND;
import static io.holdfast.chaos.conformance.Violation.require;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.Limits;
import io.holdfast.chaos.clients.DriverProcess;
import io.holdfast.chaos.clients.Gate;
import io.holdfast.chaos.clients.Relay.Direction;
import io.holdfast.chaos.conformance.Client.Call;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.cli.http.Problem;
import io.holdfast.client.Force;
import io.holdfast.client.Lease;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** For how long a client believes in a lease, and how it learns of a loss. */
final class LeaseScenarios {
  static final List<Scenario> ALL =
      List.of(
          Scenario.of("keep-alive", LeaseScenarios::keepAlive),
          Scenario.of("validity-from-sending", LeaseScenarios::validityFromSending),
          Scenario.of("partition", LeaseScenarios::partition),
          Scenario.of("at-risk", LeaseScenarios::atRisk, "events"),
          Scenario.of("pause", LeaseScenarios::pause),
          Scenario.of("forced-release", stage -> forcedRelease(stage, false)),
          Scenario.of("forced-release-unheard", stage -> forcedRelease(stage, true)),
          Scenario.ofVersion2("scoped-work", LeaseScenarios::scopedWork, "scoped"),
          Scenario.of("session-ended", LeaseScenarios::sessionEnded),
          Scenario.of("cluster-identity", LeaseScenarios::clusterIdentity));

  private LeaseScenarios() {}

  private static void keepAlive(Stage stage) throws IOException, InterruptedException {
    Call held = stage.client(stage.shortTtl()).take();
    Call waiter = stage.client(stage.shortTtl()).acquire(NO_BOUND);
    stage.awaitWaiters(1);
    long session = stage.state().waiters().get(0).session();
    Thread.sleep(stage.shortTtl().toMillis() * 3 / 2);
    held.requireValid("on a healthy network");
    held.release().answer();
    waiter.granted().requireValid("right after a wait of more than the TTL");
    if (stage.state().holders().stream().noneMatch(holder -> holder.session() == session)) {
      throw Violation.unlessSlow("the session of a waiting client expired");
    }
  }

  /**
   * The service renews a session no earlier than the request passes the wire. So whatever the
   * timing, a correct client's validity ends within a TTL of the last answered request.
   */
  private static void validityFromSending(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client(stage.shortTtl());
    // Well above a client's margin for clock drift, and below its timeout for one attempt.
    long delayMillis = stage.shortTtl().toMillis() / 6;
    SlowRenewals renewals = new SlowRenewals(delayMillis);
    client.wire().apply(renewals);
    Call held = client.take();
    long grantedNanos = System.nanoTime();
    Stage.await(
        () -> {
          long askedNanos = System.nanoTime();
          long remaining = held.remainingMillis();
          if (remaining == 0) {
            throw Violation.unlessSlow(
                "a lease was lost while responses took " + delayMillis + " ms");
          }
          long believedNanos = askedNanos + MILLISECONDS.toNanos(remaining);
          long excess = believedNanos - (renewals.answeredNanos + stage.shortTtl().toNanos());
          require(
              excess <= 0,
              ("with responses delayed by %s ms, the lease is valid until %s ms after the session"
                      + " may have expired: measure from the request, not from the response")
                  .formatted(delayMillis, NANOSECONDS.toMillis(excess)));
          return askedNanos - grantedNanos > stage.shortTtl().toNanos();
        },
        "the scenario did not end");
  }

  /** Delays the answers that open or renew a session, and those to probes, which renew none. */
  private static final class SlowRenewals implements Wire.Rule {
    private static final Pattern KEEP_ALIVE = Pattern.compile("(?i)keepalive");
    private static final Pattern PROBE = Pattern.compile(Long.toString(Limits.PROBE_SESSION));

    private final long delayMillis;
    private volatile long requestedNanos = System.nanoTime();

    /** No request whose answer has reached the client passed later than this. */
    private volatile long answeredNanos = requestedNanos;

    SlowRenewals(long delayMillis) {
      this.delayMillis = delayMillis;
    }

    @Override
    public boolean passes(String peer, Direction direction, String text)
        throws InterruptedException {
      if (direction == Direction.TO_PEER) {
        if (text.contains("ttlMillis") || count(KEEP_ALIVE, text) > count(PROBE, text)) {
          requestedNanos = System.nanoTime();
        }
      } else if (text.contains("\"sessionOpened\"") || text.contains("\"keptAlive\"")) {
        long requested = requestedNanos;
        Thread.sleep(delayMillis);
        answer(requested);
      } else if (text.contains("\"session-expired\"")) {
        Thread.sleep(delayMillis);
      } else if (text.contains("\"granted\"") && text.contains("renewedMillis")) {
        answer(System.nanoTime());
      }
      return true;
    }

    private static long count(Pattern pattern, String text) {
      return pattern.matcher(text).results().count();
    }

    private synchronized void answer(long requested) {
      answeredNanos = requested - answeredNanos > 0 ? requested : answeredNanos;
    }
  }

  private static void partition(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client(stage.shortTtl());
    Call held = client.take();
    // Only answers are held at first, so that an acknowledged keep-alive arrives after the loss.
    Gate answers = client.wire().hold(Direction.TO_CLIENT);
    Stage.await(() -> answers.stopped() > 0, "the client sent no keep-alive");
    Gate all = client.wire().hold(Direction.values());
    Lease rival = stage.rival();
    require(held.remainingMillis() == 0, "the lease is valid while another client has the lock");
    held.awaitLoss("during a partition", "expired");
    answers.open();
    all.open();
    rival.release();
    Call next = client.acquire(Stage.DEADLINE.toMillis()).granted();
    require(held.remainingMillis() == 0, "a lost lease became valid again");
    held.release().fails("lease-lost", false);
    next.requireValid("when an older lease of the same lock was released");
  }

  private static void atRisk(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client(stage.shortTtl());
    Call held = client.take();
    client.wire().refuse();
    held.awaitLoss("without any peer", "expired");
    if (!held.events().get(0).equals("atRisk")) {
      throw Violation.unlessSlow("no 'atRisk' was reported before the loss: " + held.events());
    }
  }

  private static void pause(Stage stage) throws IOException, InterruptedException {
    DriverProcess process = stage.isolate().process();
    Call held = stage.client(stage.shortTtl()).take();
    Call first =
        stage.subject().offers("block")
            ? pauseWhileBlocked(stage, process, held)
            : pauseWhileIdle(stage, process, held);
    require(
        first.answer().path("remainingMillis").asLong() == 0,
        "right after a pause, the lease is valid while another client has the lock");
    held.awaitLoss("after a pause", "expired", "session-ended");
  }

  /** Returns the first query of the validity after the pause. */
  private static Call pauseWhileIdle(Stage stage, DriverProcess process, Call held)
      throws IOException, InterruptedException {
    process.pause();
    stage.rival();
    Call first = held.askRemaining();
    process.resume();
    return first;
  }

  /**
   * An idle event loop runs its overdue timers before it reads a query, which hides a validity that
   * is only a timer's flag. So this query begins before the pause, and ends after it.
   */
  private static Call pauseWhileBlocked(Stage stage, DriverProcess process, Call held)
      throws IOException, InterruptedException {
    Duration block = stage.shortTtl().dividedBy(2);
    long askedNanos = System.nanoTime();
    Call first = held.askRemainingAfter(block);
    first.awaitBriefly(block.toMillis() / 3);
    process.pause();
    if (System.nanoTime() - askedNanos >= block.toNanos()) {
      process.resume();
      throw Violation.unlessSlow("the driver was not paused within blockMillis");
    }
    boolean blocks = first.isPending();
    stage.rival();
    long resumedNanos = System.nanoTime();
    process.resume();
    require(blocks, "remaining responded before blockMillis had passed");
    first.answer();
    if (System.nanoTime() - resumedNanos >= block.toNanos()) {
      throw Violation.unlessSlow("the driver did not begin to block before it was paused");
    }
    return first;
  }

  private static void forcedRelease(Stage stage, boolean unheard)
      throws IOException, InterruptedException {
    // A client over HTTP learns of it with its next keep-alive.
    Client client = stage.client(stage.shortTtl().multipliedBy(3));
    Call anchor = client.anchor();
    Call held = client.take();
    if (unheard) {
      client.wire().refuse();
    }
    stage.witness().forceRelease(stage.lock(), Force.ALL.now());
    client.wire().heal();
    Stage.await(() -> held.remainingMillis() == 0, "the lease stayed valid after a forced release");
    anchor.requireValid("when another lock of its session was taken");
    held.awaitLoss("after a forced release", "revoked");
    held.release().fails("lease-lost", false);
  }

  /** The second work ends before the client can have heard of the forced release. */
  private static void scopedWork(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client();
    client.send(client.acquiring(0).put("scoped", true)).granted().release().answer();
    Call work = client.send(client.acquiring(0).put("scoped", true)).granted();
    Gate answers = client.wire().hold(Direction.TO_CLIENT);
    stage.witness().forceRelease(stage.lock(), Force.ALL.now());
    Call end = work.release();
    work.askRemaining().answer();
    answers.open();
    if (end.failure().isEmpty()) {
      throw Violation.unlessSlow("work reported success although its lock had been force-released");
    }
    end.fails("lease-lost", false);
  }

  private static void sessionEnded(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client(stage.shortTtl().multipliedBy(3));
    Call held = client.take();
    long session = stage.state().holders().get(0).session();
    Peers.http(stage.peers().cluster().clientAddress(1))
        .call("DELETE", "/v1/sessions/" + session, null, Duration.ZERO);
    held.awaitLoss("after the service had ended its session", "session-ended");
    client.take();
  }

  /** In another cluster, a stranger's session has the same number and the same lock. */
  private static void clusterIdentity(Stage stage) throws IOException, InterruptedException {
    Client client = stage.client(stage.shortTtl());
    Call held = client.take();
    long session = stage.state().holders().get(0).session();
    HttpApi other = Peers.http(stage.peers().otherCluster());
    JsonNode opening = HttpApi.object().put("ttlMillis", Stage.LONG_TTL.toMillis());
    long stranger = 0;
    while (stranger < session) {
      stranger =
          other.call("POST", "/v1/sessions", opening, Duration.ZERO).path("session").asLong();
    }
    if (stranger != session) {
      throw Violation.unlessSlow("the other cluster skipped the session number " + session);
    }
    JsonNode acquire = HttpApi.object().put("session", session);
    other.call("POST", HttpApi.lockPath(stage.lock()) + "/acquire", acquire, Duration.ZERO);
    client.wire().redirect(stage.peers().otherCluster());
    Stage.await(
        () -> held.remainingMillis() == 0,
        "the client keeps its lease by renewing another client's session in another cluster");
    held.release().failure();
    client.send(client.own("close")).failure();
    try {
      JsonNode left = other.call("GET", "/v1/sessions/" + session, null, Duration.ZERO);
      require(left.path("holding").asInt() == 1, "the client released a lock of another cluster");
    } catch (Problem ended) {
      throw Violation.certain(
          "the client ended another client's session in another cluster: " + ended.getMessage());
    }
  }
}
