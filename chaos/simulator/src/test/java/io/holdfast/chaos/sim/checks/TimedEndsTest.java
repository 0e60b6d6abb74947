package io.holdfast.chaos.sim.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Sizes;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.service.settings.Batch;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Many timers are due at once, and the leader ends one in each round trip of 40 ms. */
class TimedEndsTest {
  private static final int TIMERS = 30;
  private static final long TIMER_MILLIS = 300;
  private static final Sizes ONE_AT_A_TIME =
      new Sizes(
          Map.of(Batch.TIMEOUTS_IN_FLIGHT, 1, Batch.EXPIRIES_IN_FLIGHT, 1, Batch.HOLDS_ENDED, 1),
          Sizes.PRODUCTION.machine(),
          Sizes.PRODUCTION.windows(),
          Sizes.PRODUCTION.requestsInFlightMax());

  private final Scenario scenario =
      new Scenario(3, SnapshotPolicy.DEFAULT, Set.of(), ONE_AT_A_TIME);
  private final Cluster cluster = scenario.cluster;
  private final DirectClient client = new DirectClient("");

  enum Kind {
    WAIT,
    HOLD
  }

  @ParameterizedTest
  @EnumSource
  void anEndMayWaitBehindFullBatches(Kind kind) {
    run(kind, ONE_AT_A_TIME);

    assertThat(scenario.world.violation()).isEmpty();
    assertThat(scenario.world.coverage().exemptions())
        .containsKey("timed-end: late behind a full batch of other ends");
  }

  @ParameterizedTest
  @EnumSource
  void anEndIsLateIfTheLeaderDoesNotFillItsBatches(Kind kind) {
    run(kind, Sizes.PRODUCTION);

    assertThat(scenario.world.violation().orElseThrow().toString()).contains("still stands");
  }

  private void run(Kind kind, Sizes expected) {
    ClockBounds clocks = new ClockBounds(scenario.world, scenario.plan);
    TimedEnds check = new TimedEnds(scenario.world, clocks, expected);
    cluster.ledger().listen(check);
    ServicePeer leader = scenario.start();
    for (ServicePeer peer : cluster.peers()) {
      cluster.network().setDistance(leader.id(), peer.id(), 20_000_000);
    }
    CompletableFuture<Reply> opened = new CompletableFuture<>();
    client.send(leader, new Request.OpenSession("nonce", 1_000, "owner"), opened::complete);
    scenario.pass(100);
    long session = ((Reply.SessionOpened) opened.getNow(null)).session();
    for (int id = 1; id <= TIMERS; id++) {
      String lock = kind == Kind.WAIT ? "lock" : "lock-" + id;
      cluster.ledger().follow(lock);
      client.send(leader, acquire(kind, session, id, lock), reply -> {});
    }
    for (int tick = 0; tick < 160 && scenario.world.violation().isEmpty(); tick++) {
      client.send(leader, new Request.KeepAlive(session), reply -> {});
      check.tick(cluster.peers());
      scenario.world.runUntil(scenario.world.now() + TimedEnds.TICK_MILLIS * 1_000_000);
    }
  }

  private static Request acquire(Kind kind, long session, int id, String lock) {
    return new Request.Acquire(
        session,
        0,
        RequestId.of(id),
        0,
        lock,
        "owner-" + id,
        AcquireMode.exclusive(),
        kind == Kind.WAIT ? TIMER_MILLIS : 0,
        kind == Kind.HOLD ? TIMER_MILLIS : 0,
        null,
        null);
  }
}
