package io.holdfast.service;

import static io.holdfast.service.ZonedCluster.FSYNC_NANOS;
import static io.holdfast.service.ZonedCluster.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.core.Timing;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * In virtual time, where work is free, a commit takes one round trip to the nearest majority and
 * one fsync.
 */
class ZonesTest {
  /** An fsync that is already running, the links' jitter and the way from the client. */
  private static final long SLACK_NANOS = FSYNC_NANOS + 100_000;

  private static long floorNanos(long delayMillis) {
    return 2 * delayMillis * MILLI + FSYNC_NANOS;
  }

  private static void assertAtTheFloor(List<Long> ascending, long delayMillis) {
    long floor = floorNanos(delayMillis);
    assertThat(ascending.get(0)).as("the fastest").isGreaterThanOrEqualTo(floor);
    assertThat(ascending.get(ascending.size() - 1))
        .as("the slowest")
        .isLessThan(floor + SLACK_NANOS);
  }

  @ParameterizedTest(name = "{0} peers, {1} ms each way")
  @CsvSource({"3, 1", "3, 10", "5, 1", "5, 10"})
  void anAcquireAndAHandoverEachTakeOneCommit(int peers, long delayMillis) {
    ZonedCluster zones = new ZonedCluster(peers, delayMillis);

    assertAtTheFloor(zones.acquires(100, 500), delayMillis);
    assertAtTheFloor(zones.acquires(1_000, 200), delayMillis);
    assertAtTheFloor(zones.handovers(16, 40), delayMillis);
  }

  @Test
  void theAppendsOfALongRoundTripAreAllInFlightAtOnce() {
    assertAtTheFloor(new ZonedCluster(3, 50).acquires(4_000, 250), 50);
  }

  @ParameterizedTest(name = "{0} peers: {1} ms each way")
  @CsvSource({"3, 1", "5, 10"})
  void aNearFollowerHelpsIfItCompletesAMajority(int peers, long majorityMillis) {
    ZonedCluster zones = new ZonedCluster(peers, 10);
    zones.setDelay(zones.cluster.leader(), zones.cluster.follower(), 1);
    zones.world.runMillis(20);

    assertAtTheFloor(zones.acquires(1_000, 200), majorityMillis);
  }

  @ParameterizedTest(name = "its connections close: {0}")
  @ValueSource(booleans = {true, false})
  void aFarFollowerReplacesTheNearOneAndItsDistanceIsNotTakenForLoad(boolean closes) {
    ZonedCluster zones = new ZonedCluster(3, 10);
    ServicePeer near = zones.cluster.follower();
    zones.setDelay(zones.cluster.leader(), near, 1);
    Runnable failure = closes ? near::crash : () -> near.pauseMillis(60_000);
    zones.world.at(zones.world.now() + 100 * MILLI, failure);

    List<Long> meanwhile = zones.acquires(3_000, 400);

    // The far follower was spare, and gets what it lacks once commits have paused.
    assertThat(meanwhile.get(meanwhile.size() - 1))
        .isLessThan(floorNanos(10) + floorNanos(1) + Timing.DEFAULT.gatherNanosMax() + SLACK_NANOS);
    assertAtTheFloor(zones.acquires(3_000, 100), 10);
  }
}
