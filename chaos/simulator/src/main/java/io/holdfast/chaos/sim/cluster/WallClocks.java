package io.holdfast.chaos.sim.cluster;

import io.holdfast.chaos.sim.plan.Jobs;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.time.Instant;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * How wrong the wall clocks are. In a run with {@link Jobs}, each is off by up to a quarter of a
 * period. One client's may be far off for the whole run, and one peer's until the faults end.
 */
public final class WallClocks {
  /** When a run begins: five seconds before daylight saving does in Europe. */
  static final long START_MILLIS = Instant.parse("2026-03-29T00:59:55Z").toEpochMilli();

  private static final double WRONG_SHARE = 0.3;
  private static final long HOUR_MILLIS = 3_600_000;

  private final SimWorld world;
  private final long skewMillisMax;
  private final Wrong peer;
  private final Wrong client;
  private boolean corrected;
  private long skippedMillis;

  /** The one clock of its kind that is far off; {@code aheadMillis} is 0 if none is. */
  private record Wrong(int number, long aheadMillis) {
    static Wrong draw(RandomGenerator random, int number, @Nullable Jobs jobs) {
      if (jobs == null || !SeededRandom.chance(random, WRONG_SHARE)) {
        return new Wrong(number, 0);
      }
      long millis = SeededRandom.oneOf(random, jobs.aheadMillisMax(), HOUR_MILLIS);
      return new Wrong(number, random.nextBoolean() ? millis : -millis);
    }

    long of(int other) {
      return other == number ? aheadMillis : 0;
    }
  }

  WallClocks(SimWorld world, int peers, @Nullable Jobs jobs) {
    this.world = world;
    RandomGenerator random = world.random().of("wall-clocks", 0);
    skewMillisMax = jobs == null ? 0 : jobs.everyMillis() / 4;
    peer = Wrong.draw(random, 1 + random.nextInt(peers), jobs);
    client = Wrong.draw(random, random.nextInt(2), jobs);
  }

  private long skewMillis(String kind, int number) {
    return world.random().of(kind, number).nextLong(-skewMillisMax, skewMillisMax + 1);
  }

  /** How far a client's wall clock is ahead of its machine's time. */
  public long aheadOfClient(int number) {
    return skippedMillis + skewMillis("client-skew", number) + client.of(number);
  }

  LongSupplier of(PeerId id) {
    long skewMillis = skewMillis("peer-skew", id.value());
    return () -> trueMillis() + skewMillis + (corrected ? 0 : peer.of(id.value()));
  }

  void correctPeers() {
    corrected = true;
  }

  /** What a correct clock shows. */
  public long trueMillis() {
    return START_MILLIS + skippedMillis + world.now() / 1_000_000;
  }

  /**
   * Skips the idle time until then, on the clocks of the peers and of clients that start later. No
   * monotonic clock moves.
   */
  public void skipTo(long millis) {
    skippedMillis += Math.max(0, millis - trueMillis());
  }

  /** No peer's clock shows less, now or later. */
  public long earliestMillis() {
    return trueMillis() - skewMillisMax + (corrected ? 0 : Math.min(0, peer.aheadMillis()));
  }

  /** No peer's clock has shown more. */
  public long latestMillis() {
    return trueMillis() + skewMillisMax + Math.max(0, peer.aheadMillis());
  }
}
