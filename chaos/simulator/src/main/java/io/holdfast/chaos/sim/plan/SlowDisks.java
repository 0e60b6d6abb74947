package io.holdfast.chaos.sim.plan;

import io.holdfast.chaos.sim.plan.Failover.Outage;
import io.holdfast.raft.core.ReplicationLimits;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.driver.NodeLimits;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.SeededRandom;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * What a seed draws for the attack {@code disks}: default settings, and trouble that hits the disks
 * of all peers at once.
 *
 * @param plan its {@code faultMillis} is how long the trouble lasts
 * @param fsyncMillisMax the longest fsync
 * @param writeEveryMillis the interval of the background writes
 * @param outage of the leader, from halfway through the trouble to its end
 */
public record SlowDisks(
    Plan plan,
    Pattern pattern,
    long fsyncMillisMax,
    long writeEveryMillis,
    Optional<Outage> outage) {
  /** Up to here, guarantees.md promises that a lease with the default TTL survives. */
  private static final long FSYNC_MILLIS_MAX = 1_500;

  /** The same if the leader fails too, because an election takes several fsyncs in a row. */
  private static final long FAILOVER_FSYNC_MILLIS_MAX = 400;

  private static final long TTL_MILLIS_DEFAULT = 10_000;
  private static final long TTL_MILLIS_LONG = 30_000;
  private static final long REQUEST_TIMEOUT_MILLIS_DEFAULT = 10_000;

  private static final Outage[] OUTAGES = {
    Outage.KILL, Outage.SIGTERM, Outage.PAUSE, Outage.CUT_FROM_PEERS, Outage.DISK_HANG
  };

  /** How the fsyncs vary. */
  public enum Pattern {
    /** Each takes at least three quarters of the longest. */
    STEADY,
    /** Each takes anything from 50 ms to the longest. */
    ERRATIC,
    /** They take 50 ms, and each disk stalls every few seconds. */
    SEPARATE_STALLS,
    /** They take 50 ms, and all disks stall together every few seconds. */
    COMMON_STALLS
  }

  /** Why these options do not describe such a run; empty if they do. */
  public static Optional<String> objection(SimOptions options) {
    return options.faults() == null ? Optional.empty() : Optional.of("takes no --faults");
  }

  /** The options replace what is drawn, and shift no other draw. */
  public static SlowDisks draw(SeededRandom draws, SimOptions options) {
    RandomGenerator random = draws.of("slow-disks", 0);
    int peers =
        Objects.requireNonNullElse(options.peers(), SeededRandom.oneOf(random, 1, 3, 3, 3, 5, 5));
    long anyMillis = SeededRandom.between(random, 100, FSYNC_MILLIS_MAX);
    long fsyncMillisMax =
        SeededRandom.oneOf(
            random, FAILOVER_FSYNC_MILLIS_MAX, anyMillis, FSYNC_MILLIS_MAX, FSYNC_MILLIS_MAX);
    boolean leaderFails = random.nextBoolean();
    Optional<Outage> outage =
        Optional.of(SeededRandom.oneOf(random, OUTAGES)).filter(it -> leaderFails && peers > 1);
    boolean isPromised = outage.isEmpty() || fsyncMillisMax <= FAILOVER_FSYNC_MILLIS_MAX;
    Plan plan =
        new Plan(
            peers,
            Objects.requireNonNullElse(options.clients(), 2 + random.nextInt(3)),
            Objects.requireNonNullElse(
                options.faultMillis(), SeededRandom.between(random, 60_000, 180_000)),
            Set.of(),
            0,
            false,
            new Plan.Node(
                Timing.DEFAULT,
                SnapshotPolicy.DEFAULT,
                ReplicationLimits.DEFAULT,
                NodeLimits.DEFAULT),
            new Plan.Clients(
                isPromised ? TTL_MILLIS_DEFAULT : TTL_MILLIS_LONG,
                REQUEST_TIMEOUT_MILLIS_DEFAULT,
                0,
                0),
            new PeerNetwork.Conditions(80_000, 600_000, 0, 0, 0, true, false),
            100_000,
            900_000,
            0,
            false);
    return new SlowDisks(
        plan,
        SeededRandom.oneOf(random, Pattern.values()),
        fsyncMillisMax,
        SeededRandom.oneOf(random, 40L, 200L, 200L, 1_000L, 4_000L),
        outage);
  }

  @Override
  public String toString() {
    return "%d peers, TTL %d ms, a write every %d ms; for %d ms, fsyncs of up to %d ms (%s)%s"
        .formatted(
            plan.peers(),
            plan.client().ttlMillis(),
            writeEveryMillis,
            plan.faultMillis(),
            fsyncMillisMax,
            Failover.title(pattern),
            outage.map(it -> "; halfway, " + Failover.title(it) + " of the leader").orElse(""));
  }
}
