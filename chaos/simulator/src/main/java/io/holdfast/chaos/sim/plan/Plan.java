package io.holdfast.chaos.sim.plan;

import io.holdfast.raft.core.ReplicationLimits;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.driver.NodeLimits;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.SeededRandom;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The configuration that a seed draws before the run (swarm testing: each run has its own settings,
 * and only some kinds of faults).
 *
 * @param peers founders of the cluster
 * @param quiet whether the run has only one or two faults, each followed by a quiet period
 * @param clockMillionths the most by which a clock runs wrong
 * @param volume whether the peers store on the real storage over a simulated volume
 */
public record Plan(
    int peers,
    int clients,
    long faultMillis,
    Set<Fault> faults,
    long gapMillisMean,
    boolean quiet,
    Node node,
    Clients client,
    PeerNetwork.Conditions conditions,
    long syncNanosMin,
    long syncNanosMax,
    long clockMillionths,
    boolean volume) {

  /** The part of the runs in which members change. */
  private static final double MEMBERSHIP_SHARE = 0.35;

  /** The part of the runs in which each mistake of operators happens. */
  private static final double OPERATORS_SHARE = 0.12;

  /** Peers that may come besides the founders: an identity is never used again. */
  private static final int NEWCOMERS_MAX = 6;

  /** Production chunks, and a few snapshots in a run, behind which no entries stay. */
  static final SnapshotPolicy LARGE_SNAPSHOTS =
      new SnapshotPolicy(
          600,
          SnapshotPolicy.DEFAULT.bytesBetween(),
          0,
          SnapshotPolicy.DEFAULT.chunkBytes(),
          SnapshotPolicy.DEFAULT.windowChunks());

  private static final Timing SLOW_TIMING = new Timing(100, 500, 1_000, 2_000, 50, 50_000);

  private static final int COMMITS_PER_ACQUIRE_MAX = 6;

  private static final long FULL_DISK_MILLIS = 14_000;
  private static final long OUTAGE_MILLIS = 40_000;
  private static final long SUCCESSOR_FAULT_MILLIS = 3_000;

  /** A long life has the faults of an ordinary run, this many times further apart. */
  private static final int LONG_LIFE_STRETCH = 20;

  private static final long LONG_LIFE_MILLIS_MIN = 180_000;

  /** A quiet run gives each fault this time: up to 4 s for itself, and 10 s without another. */
  public static final long QUIET_FAULT_MILLIS = 14_000;

  /** The time before the first fault of a quiet run. */
  public static final long QUIET_START_MILLIS = 1_500;

  /** The share of quiet runs among those that have no special shape already. */
  private static final double QUIET_SHARE = 0.25;

  /** Undisturbed clients that rest less make a run several times as costly. */
  private static final long QUIET_THINK_MILLIS = 1_500;

  /** Whether the run lasts minutes, so that the long timers of the product expire. */
  public boolean isLong() {
    return faults.contains(Fault.LONG_LIFE);
  }

  /** How many times further apart the faults are than in an ordinary run. */
  public int stretch() {
    return isLong() ? LONG_LIFE_STRETCH : 1;
  }

  /** The highest identity that a peer can have. */
  public int identities() {
    return faults.contains(Fault.MEMBERSHIP) || faults.contains(Fault.MISSING_JOIN)
        ? peers + NEWCOMERS_MAX
        : peers;
  }

  public boolean hasLargeState() {
    return node.snapshots().equals(LARGE_SNAPSHOTS);
  }

  /**
   * The longest one-way delay at which a client is owed service: it gives a keep-alive a sixth of
   * the TTL, and a request a quarter of its timeout, including the round trips between peers. If a
   * response also waits for a slow disk, the client reconnects, which takes two round trips. The
   * deadlines of the checks allow for round trips of 500 ms.
   */
  public long tolerableDelayNanos() {
    long millis = Math.min(client.ttlMillis() / 6, client.requestTimeoutMillis() / 8);
    return (Math.min(millis, 500) * 900_000 - 4 * conditions.delayNanosMax())
        / (faults.contains(Fault.SLOW_DISK) ? 4 : 2);
  }

  /**
   * Whether a client can open a session, have a cached hold recalled, and get or withdraw a lock in
   * the time that an acquire has beyond this wait.
   */
  public boolean isFastEnoughFor(long waitMillis, long clientDelayNanos) {
    long commitNanos = 2 * clientDelayNanos + 4 * conditions.delayNanosMax() + 2 * syncNanosMax;
    long graceNanos = client.requestTimeoutMillis() * 1_000_000 / (waitMillis == 0 ? 3 : 40);
    return COMMITS_PER_ACQUIRE_MAX * commitNanos <= graceNanos
        && !faults.contains(Fault.SLOW_DISK)
        && node.replication().equals(ReplicationLimits.DEFAULT)
        && node.limits().equals(NodeLimits.DEFAULT);
  }

  /** Whether all clocks show the true time that passes. */
  public boolean hasExactClocks() {
    return !faults.contains(Fault.CLOCK_RATE) && !faults.contains(Fault.CLOCK);
  }

  /** Settings of the peers. */
  public record Node(
      Timing timing, SnapshotPolicy snapshots, ReplicationLimits replication, NodeLimits limits) {}

  /**
   * Settings of the clients.
   *
   * @param thinkMillisMax the longest rest between two operations of a client
   */
  public record Clients(
      long ttlMillis, long requestTimeoutMillis, long thinkMillisMax, int locks) {}

  /**
   * @param ownClients false if an external workload replaces the simulator's clients
   */
  public static Plan draw(SeededRandom draws, SimOptions options, boolean ownClients) {
    RandomGenerator random = draws.of("plan", 0);
    double size = random.nextDouble();
    int peers = size < 0.06 ? 1 : size < 0.82 ? 3 : 5;
    int clients = 2 + random.nextInt(7);
    long faultMillis = SeededRandom.between(random, 4_000, 16_000);
    Set<Fault> faults = EnumSet.noneOf(Fault.class);
    double share = SeededRandom.oneOf(random, 0.15, 0.35, 0.5, 0.8);
    for (Fault fault : Fault.values()) {
      if (fault != Fault.MEMBERSHIP
          && !Fault.OF_OPERATORS.contains(fault)
          && !Fault.COSTLY.contains(fault)
          && !Fault.OF_HOLDS.contains(fault)
          && !Fault.RARE.contains(fault)
          && !Fault.ONCE.contains(fault)
          && !Fault.AT_EVENTS.contains(fault)
          && SeededRandom.chance(random, share)) {
        faults.add(fault);
      }
    }
    if (SeededRandom.chance(draws.of("membership", 0), MEMBERSHIP_SHARE)) {
      faults.add(Fault.MEMBERSHIP);
    }
    RandomGenerator operators = draws.of("operators", 0);
    for (Fault fault : Fault.values()) {
      if (Fault.OF_OPERATORS.contains(fault) && SeededRandom.chance(operators, OPERATORS_SHARE)) {
        faults.add(fault);
      }
    }
    addCostly(draws.of("costly", 0), faults);
    RandomGenerator holds = draws.of("holds", 0);
    for (Fault fault : Fault.OF_HOLDS) {
      if (SeededRandom.chance(holds, fault == Fault.ELECTIONS ? 0.15 : 0.5)) {
        faults.add(fault);
      }
    }
    addAimed(draws.of("aimed", 0), faults);
    addRare(draws.of("rare", 0), faults);
    if (faults.contains(Fault.LONG_LIFE)) {
      faults.removeAll(Fault.NOT_IN_LONG_LIVES);
    }
    if (options.faults() != null) {
      faults = EnumSet.noneOf(Fault.class);
      faults.addAll(options.faults());
    }
    faultMillis = Math.max(faultMillis, millisNeeded(faults));
    RandomGenerator pace = draws.of("quiet", 0);
    boolean quiet =
        ownClients && mayBeQuiet(options, faults) && SeededRandom.chance(pace, QUIET_SHARE);
    if (quiet) {
      faults.removeAll(Fault.NOT_IN_QUIET_RUNS);
      faultMillis = QUIET_START_MILLIS + QUIET_FAULT_MILLIS * SeededRandom.oneOf(pace, 1, 1, 2);
    }
    Timing timing =
        switch (random.nextInt(4)) {
          case 0 -> new Timing(20, 100, 200, 1_000, 10, 0);
          case 1 -> SLOW_TIMING;
          default -> Timing.DEFAULT;
        };
    long gap = SeededRandom.oneOf(random, 300L, 800L, 2_000L);
    SnapshotPolicy snapshots = snapshots(random);
    if (faults.contains(Fault.LARGE_STATE)) {
      snapshots = LARGE_SNAPSHOTS;
    }
    // Under the smallest limits, a member need not catch up while clients work.
    ReplicationLimits replication =
        quiet ? ReplicationLimits.DEFAULT : replication(random, ownClients);
    Node node = new Node(timing, snapshots, replication, limits(random));
    Clients client =
        new Clients(
            SeededRandom.oneOf(random, 1_000L, 2_000L, 3_000L),
            SeededRandom.oneOf(random, 2_000L, 4_000L, 8_000L),
            quiet ? QUIET_THINK_MILLIS : SeededRandom.oneOf(random, 100L, 300L, 600L),
            1 + random.nextInt(3));
    if (faults.contains(Fault.LONG_LIFE)) {
      RandomGenerator life = draws.of("long-life", 0);
      clients = 2 + life.nextInt(2);
      faultMillis = SeededRandom.between(life, LONG_LIFE_MILLIS_MIN, 2 * LONG_LIFE_MILLIS_MIN);
      node = new Node(SLOW_TIMING, node.snapshots(), node.replication(), node.limits());
      client =
          new Clients(SeededRandom.oneOf(life, 10_000L, 30_000L), 20_000, 6_000, client.locks());
    }
    boolean slowDisk = SeededRandom.chance(random, 0.2);
    return new Plan(
        options.peers() == null ? peers : options.peers(),
        options.clients() == null ? clients : options.clients(),
        options.faultMillis() == null ? faultMillis : options.faultMillis(),
        Collections.unmodifiableSet(faults),
        gap,
        quiet,
        node,
        client,
        conditions(random, faults),
        slowDisk ? 2_000_000 : 100_000,
        slowDisk ? 20_000_000 : 900_000,
        SeededRandom.oneOf(random, 100L, 2_000L, 50_000L),
        SeededRandom.chance(random, 0.12) || !Collections.disjoint(faults, Fault.OF_VOLUMES));
  }

  /**
   * The plan of a cluster that replaces this one: shorter, with fewer faults.
   *
   * @param backedUp whether a backup is taken of it
   */
  public Plan successor(boolean backedUp) {
    Set<Fault> kept = EnumSet.of(Fault.KILL, Fault.PARTITION, Fault.PAUSE, Fault.TRANSFER);
    kept.retainAll(faults);
    kept.add(Fault.BOOTSTRAP);
    if (backedUp) {
      kept.add(Fault.RESTORE);
    }
    return new Plan(
        peers,
        clients,
        SUCCESSOR_FAULT_MILLIS,
        Collections.unmodifiableSet(kept),
        gapMillisMean,
        false,
        node,
        client,
        conditions,
        syncNanosMin,
        syncNanosMax,
        clockMillionths,
        volume);
  }

  private static boolean mayBeQuiet(SimOptions options, Set<Fault> faults) {
    return options.faults() == null
        && options.faultMillis() == null
        && !faults.contains(Fault.LONG_LIFE)
        && Collections.disjoint(faults, Fault.NOT_IN_LONG_LIVES);
  }

  /** For how long a run with these kinds of faults must have faults at least. */
  private static long millisNeeded(Set<Fault> faults) {
    if (faults.contains(Fault.LONG_OUTAGE)) {
      return OUTAGE_MILLIS;
    }
    return faults.contains(Fault.FULL_DISK) ? FULL_DISK_MILLIS : 0;
  }

  private static void addAimed(RandomGenerator random, Set<Fault> faults) {
    if (SeededRandom.chance(random, 0.025)) {
      faults.addAll(EnumSet.of(Fault.LARGE_STATE, Fault.RESTORE, Fault.AT_SNAPSHOT));
    }
    for (Fault fault : EnumSet.of(Fault.RESTORE, Fault.FOUND)) {
      if (SeededRandom.chance(random, 0.06)) {
        faults.add(fault);
      }
    }
    for (Fault fault :
        EnumSet.of(Fault.BOOTSTRAP, Fault.AT_SNAPSHOT, Fault.LOST_PROMISE, Fault.DEPOSED_LEADER)) {
      if (SeededRandom.chance(random, 0.12)) {
        faults.add(fault);
      }
    }
  }

  private static void addRare(RandomGenerator random, Set<Fault> faults) {
    for (Fault fault : Fault.RARE) {
      double share =
          switch (fault) {
            case FULL_SEGMENT -> 0.01;
            case LONG_LIFE -> 0.05;
            case CREDENTIALS, BAD_LINK -> 0.2;
            default -> 0.1;
          };
      if (SeededRandom.chance(random, share)) {
        faults.add(fault);
      }
    }
  }

  private static void addCostly(RandomGenerator random, Set<Fault> faults) {
    boolean hasVolumeAnyway = !Collections.disjoint(faults, Fault.OF_VOLUMES);
    if (SeededRandom.chance(random, 0.5) && hasVolumeAnyway) {
      faults.add(Fault.DAMAGED_FILE);
    }
    if (SeededRandom.chance(random, 0.08)) {
      faults.add(Fault.FULL_DISK);
    } else if (SeededRandom.chance(random, 0.025)) {
      faults.add(Fault.LONG_OUTAGE);
    }
    if (SeededRandom.chance(random, 0.3) && hasVolumeAnyway) {
      faults.add(Fault.HEALING);
    }
  }

  private static SnapshotPolicy snapshots(RandomGenerator random) {
    if (SeededRandom.chance(random, 0.3)) {
      return SnapshotPolicy.DEFAULT;
    }
    long between = SeededRandom.oneOf(random, 20L, 60L, 200L);
    return new SnapshotPolicy(
        between, 1 << 20, SeededRandom.oneOf(random, 0L, 5L, 50L), 1 << 10, 1 + random.nextInt(4));
  }

  /**
   * Appends of 200 bytes commit too slowly for the deadlines of an external workload. The limit for
   * uncommitted bytes exceeds the largest command, which would otherwise wait for an idle leader.
   */
  private static ReplicationLimits replication(RandomGenerator random, boolean ownClients) {
    if (SeededRandom.chance(random, 0.6)) {
      return ReplicationLimits.DEFAULT;
    }
    return new ReplicationLimits(
        SeededRandom.oneOf(random, ownClients ? 200 : 1_000, 1_000, 10_000),
        SeededRandom.oneOf(random, 1, 2, 8),
        SeededRandom.oneOf(random, 1_000L, 20_000L),
        SeededRandom.oneOf(random, 8_000L, 1L << 20),
        SeededRandom.oneOf(random, 100, ReplicationLimits.DEFAULT.pendingReadsMax()),
        SeededRandom.oneOf(random, 1_000L, 100_000L));
  }

  private static NodeLimits limits(RandomGenerator random) {
    NodeLimits usual = NodeLimits.DEFAULT;
    if (SeededRandom.chance(random, 0.7)) {
      return usual;
    }
    return new NodeLimits(
        SeededRandom.oneOf(random, 16, 200),
        SeededRandom.oneOf(random, 20_000L, 1L << 20),
        SeededRandom.oneOf(random, 64, 1_000),
        SeededRandom.oneOf(random, 1, 7, 100),
        usual.commandBytesMax());
  }

  private static PeerNetwork.Conditions conditions(RandomGenerator random, Set<Fault> faults) {
    boolean far = SeededRandom.chance(random, 0.15);
    return new PeerNetwork.Conditions(
        far ? 5_000_000 : 80_000,
        far ? 25_000_000 : 600_000,
        faults.contains(Fault.LOSS) ? SeededRandom.oneOf(random, 0.01, 0.05, 0.2) : 0,
        faults.contains(Fault.DUPLICATE) ? SeededRandom.oneOf(random, 0.02, 0.2) : 0,
        faults.contains(Fault.REORDER) ? SeededRandom.oneOf(random, 0.01, 0.1) : 0,
        !faults.contains(Fault.REORDER),
        SeededRandom.chance(random, 0.15));
  }
}
