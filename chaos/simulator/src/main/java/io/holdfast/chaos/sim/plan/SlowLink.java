package io.holdfast.chaos.sim.plan;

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
 * What a seed draws for the attack {@code links}: what a follower misses, and the link over which
 * it returns. The election timeouts suit the delay.
 *
 * @param kilobits a second, each way
 * @param delayMillis each way
 * @param missedWrites of about 500 bytes each
 * @param killed whether the follower was down, or only cut off
 * @param needed whether the leader has no quorum without it
 * @param interrupted whether the link loses everything for a moment, halfway through
 * @param chains whether the run has chains of faults instead, to which only the plan applies
 */
public record SlowLink(
    Plan plan,
    long kilobits,
    long delayMillis,
    int missedWrites,
    boolean killed,
    boolean needed,
    boolean interrupted,
    boolean chains) {
  /** Why these options do not describe such a run; empty if they do. */
  public static Optional<String> objection(SimOptions options) {
    if (Objects.equals(options.peers(), 1)) {
      return Optional.of("needs 3 or 5 peers");
    }
    return options.faults() == null && options.faultMillis() == null && options.clients() == null
        ? Optional.empty()
        : Optional.of("takes no --faults, --fault-millis or --clients");
  }

  /** The options replace what is drawn, and shift no other draw. */
  public static SlowLink draw(SeededRandom draws, SimOptions options) {
    RandomGenerator random = draws.of("slow-link", 0);
    int peers = SeededRandom.oneOf(random, 3, 3, 5);
    long kilobits = SeededRandom.between(random, 100, 200) << random.nextInt(11);
    long delayMillis = SeededRandom.between(random, 1, SeededRandom.oneOf(random, 5, 60, 300));
    long timeoutMillis = Math.max(Timing.DEFAULT.electionTimeoutMinMillis(), 6 * delayMillis);
    SnapshotPolicy usual = SnapshotPolicy.DEFAULT;
    SnapshotPolicy frequent =
        new SnapshotPolicy(20, usual.bytesBetween(), 0, usual.chunkBytes(), usual.windowChunks());
    RandomGenerator kind = draws.of("slow-link-kind", 0);
    boolean chains = kind.nextBoolean();
    ReplicationLimits limits = chains ? drawWindow(kind) : ReplicationLimits.DEFAULT;
    ReplicationLimits fromDisk =
        new ReplicationLimits(
            limits.appendBytesMax(),
            limits.inflightMessagesMax(),
            limits.inflightBytesMax(),
            limits.uncommittedBytesMax(),
            limits.pendingReadsMax(),
            10_000);
    Plan plan =
        new Plan(
            Objects.requireNonNullElse(options.peers(), peers),
            0,
            0,
            Set.of(),
            0,
            false,
            new Plan.Node(
                new Timing(50, timeoutMillis, 2 * timeoutMillis, 2_000, 30, 5_000),
                SeededRandom.oneOf(random, usual, frequent),
                SeededRandom.oneOf(random, limits, limits, fromDisk),
                NodeLimits.DEFAULT),
            new Plan.Clients(10_000, 10_000, 0, 0),
            new PeerNetwork.Conditions(80_000, 600_000, 0, 0, 0, true, false),
            100_000,
            SeededRandom.oneOf(random, 900_000, 10_000_000),
            0,
            false);
    return new SlowLink(
        plan,
        kilobits,
        delayMillis,
        300 + random.nextInt(1_200),
        random.nextBoolean(),
        random.nextInt(3) == 0,
        random.nextInt(3) == 0,
        chains);
  }

  /** Small enough, in most runs, that a few seconds of writes fill it. */
  private static ReplicationLimits drawWindow(RandomGenerator random) {
    ReplicationLimits usual = ReplicationLimits.DEFAULT;
    return new ReplicationLimits(
        usual.appendBytesMax(),
        SeededRandom.oneOf(random, 16, 64, usual.inflightMessagesMax()),
        usual.inflightBytesMax(),
        usual.uncommittedBytesMax(),
        usual.pendingReadsMax(),
        usual.logCacheBytesMax());
  }

  /** The bytes that the link carries in this time. */
  public long bytesIn(long millis) {
    return kilobits * millis / 8;
  }

  /** What a plain TCP copy takes: a handshake, slow start from ten segments, and the bytes. */
  public long copyMillis(long bytes) {
    long millis = 3 * delayMillis;
    long left = bytes;
    for (long window = 14_600; window < Math.min(left, bytesIn(2 * delayMillis)); window *= 2) {
      left -= window;
      millis += 2 * delayMillis;
    }
    return millis + left * 8 / kilobits;
  }

  @Override
  public String toString() {
    if (chains) {
      return plan.peers() + " peers; chains of faults, which --trace shows";
    }
    return "%d peers; a follower is %s for %d writes, and returns over %d kbit/s and %d ms%s%s"
        .formatted(
            plan.peers(),
            killed ? "down" : "cut off",
            missedWrites,
            kilobits,
            delayMillis,
            needed ? "; the quorum needs it" : "",
            interrupted ? "; the link is interrupted once" : "");
  }
}
