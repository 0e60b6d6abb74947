package io.holdfast.chaos.sim.plan;

import io.holdfast.raft.core.ReplicationLimits;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.driver.NodeLimits;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.SeededRandom;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a seed draws for the attack {@code failover}: default settings, and one outage of one peer.
 * All times count from the moment when the cluster is ready.
 *
 * @param plan its {@code faultMillis} is when all faults have ended
 * @param outage empty under {@code --faults none}
 * @param ofLeader whether the outage hits the leader or a follower
 * @param unannounced whether a peer that is cut off sends no client away, as in earlier releases.
 *     Otherwise the peer would hide a client that cannot leave by itself
 * @param handshakeMillis the time that a peer spends on each handshake; 0 without TLS
 * @param lastsMillis the length of the outage
 */
public record Failover(
    Plan plan,
    Optional<Outage> outage,
    boolean ofLeader,
    boolean unannounced,
    long beginMillis,
    Route route,
    long handshakeMillis,
    long lastsMillis,
    Optional<Relapse> relapse) {
  /** The least TTL for which guarantees.md makes the promise. */
  public static final long TTL_MILLIS_MIN = 5_000;

  private static final long TTL_MILLIS_DEFAULT = 10_000;
  private static final long REQUEST_TIMEOUT_MILLIS_DEFAULT = 10_000;

  /** By then the first clients are connected and hold their locks. */
  public static final long WARM_UP_MILLIS = 2_000;

  /** An outage that lasts until the plan's faults end. */
  public Failover(
      Plan plan,
      Optional<Outage> outage,
      boolean ofLeader,
      boolean unannounced,
      long beginMillis,
      Route route,
      long handshakeMillis) {
    this(
        plan,
        outage,
        ofLeader,
        unannounced,
        beginMillis,
        route,
        handshakeMillis,
        plan.faultMillis() - beginMillis,
        Optional.empty());
  }

  /** The same peer fails again, {@code afterMillis} after the end of its outage. */
  public record Relapse(Outage outage, long afterMillis, long lastsMillis) {}

  /** How a peer fails. */
  public enum Outage {
    KILL(Fault.KILL),
    SIGTERM(Fault.SIGTERM),
    PAUSE(Fault.PAUSE),
    CUT_FROM_PEERS(Fault.PARTITION),
    CUT_FROM_PEERS_AND_CLIENTS(Fault.PARTITION),
    CUT_INBOUND(Fault.ONEWAY),
    CUT_OUTBOUND(Fault.ONEWAY),
    DISK_HANG(Fault.DISK_HANG),
    SLOW_INBOUND(Fault.CLOG),
    SLOW_OUTBOUND(Fault.CLOG),
    SLOW_BOTH_WAYS(Fault.CLOG);

    private final Fault fault;

    Outage(Fault fault) {
      this.fault = fault;
    }

    public Fault fault() {
      return fault;
    }

    private boolean isCut() {
      return fault == Fault.PARTITION || fault == Fault.ONEWAY;
    }
  }

  /** How clients reach the peers. */
  public enum Route {
    /** They are configured with all members' addresses. */
    DIRECT,
    /** They are configured with a balancer's address, and can reach the members that they learn. */
    BALANCER,
    /** They are configured with a balancer's address, and the members' addresses drop packets. */
    BALANCER_ONLY
  }

  /** Why these options do not describe such a run; empty if they do. */
  public static Optional<String> objection(SimOptions options) {
    if (Objects.equals(options.peers(), 1)) {
      return Optional.of("needs 3 or 5 peers");
    }
    List<Fault> known = Arrays.stream(Outage.values()).map(it -> it.fault).distinct().toList();
    if (options.faults() != null && !known.containsAll(options.faults())) {
      return Optional.of(
          "has only the faults "
              + known.stream().map(Fault::title).collect(Collectors.joining(",")));
    }
    return Optional.empty();
  }

  /** Half of the runs have the least TTL, and a quarter the default. */
  public static long drawTtlMillis(SeededRandom draws) {
    RandomGenerator random = draws.of("failover-ttl", 0);
    long between = SeededRandom.between(random, TTL_MILLIS_MIN, TTL_MILLIS_DEFAULT);
    return SeededRandom.oneOf(random, TTL_MILLIS_MIN, TTL_MILLIS_MIN, between, TTL_MILLIS_DEFAULT);
  }

  /** The options replace what is drawn, and shift no other draw. */
  public static Failover draw(SeededRandom draws, SimOptions options, long ttlMillis) {
    RandomGenerator random = draws.of("failover", 0);
    int peers = SeededRandom.oneOf(random, 3, 3, 5);
    int clients = 2 + random.nextInt(3);
    long beginMillis = WARM_UP_MILLIS + random.nextLong(ttlMillis / 3);
    long endMillis = beginMillis + 2 * ttlMillis + SeededRandom.between(random, 100, 2_000);
    boolean slowDisk = SeededRandom.chance(random, 0.2);
    boolean far = SeededRandom.chance(random, 0.15);
    Optional<Outage> outage = outage(draws.of("failover-outage", 0), options);
    RandomGenerator course = draws.of("failover-course", 0);
    long givenMillis = Objects.requireNonNullElse(options.faultMillis(), endMillis) - beginMillis;
    boolean drawn = options.faultMillis() == null && outage.isPresent();
    long lastsMillis = drawn ? lastsMillis(course, givenMillis) : givenMillis;
    Optional<Relapse> relapse = drawn ? relapse(course, options) : Optional.empty();
    long relapseMillis = relapse.map(it -> it.afterMillis() + it.lastsMillis()).orElse(0L);
    Plan plan =
        new Plan(
            Objects.requireNonNullElse(options.peers(), peers),
            Objects.requireNonNullElse(options.clients(), clients),
            beginMillis + Math.max(givenMillis, lastsMillis + relapseMillis),
            Stream.concat(outage.stream(), relapse.map(Relapse::outage).stream())
                .map(Outage::fault)
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(Fault.class))),
            0,
            false,
            new Plan.Node(
                Timing.DEFAULT,
                SnapshotPolicy.DEFAULT,
                ReplicationLimits.DEFAULT,
                NodeLimits.DEFAULT),
            new Plan.Clients(ttlMillis, REQUEST_TIMEOUT_MILLIS_DEFAULT, 0, 0),
            new PeerNetwork.Conditions(
                far ? 1_000_000 : 80_000, far ? 5_000_000 : 600_000, 0, 0, 0, true, false),
            slowDisk ? 2_000_000 : 100_000,
            slowDisk ? 20_000_000 : 900_000,
            0,
            false);
    return new Failover(
        plan,
        outage,
        random.nextInt(3) != 0,
        random.nextBoolean() && outage.filter(Outage::isCut).isPresent(),
        beginMillis,
        SeededRandom.oneOf(random, Route.DIRECT, Route.DIRECT, Route.BALANCER, Route.BALANCER_ONLY),
        SeededRandom.oneOf(random, 0L, 0L, 10L, 100L),
        lastsMillis,
        relapse);
  }

  private static long lastsMillis(RandomGenerator random, long usualMillis) {
    int twentieth = random.nextInt(20);
    if (twentieth == 0) {
      return FaultLengths.longMillis(random);
    }
    return twentieth < 5 ? FaultLengths.briefMillis(random) : usualMillis;
  }

  private static Optional<Relapse> relapse(RandomGenerator random, SimOptions options) {
    long afterMillis = SeededRandom.between(random, 1, SeededRandom.oneOf(random, 5, 100));
    long lastsMillis =
        random.nextBoolean()
            ? FaultLengths.briefMillis(random)
            : FaultLengths.lastingMillis(random);
    return outage(random, options)
        .filter(it -> random.nextInt(3) == 0)
        .map(it -> new Relapse(it, afterMillis, lastsMillis));
  }

  private static Optional<Outage> outage(RandomGenerator random, SimOptions options) {
    Set<Fault> named = options.faults();
    List<Outage> allowed =
        Arrays.stream(Outage.values())
            .filter(it -> named == null || named.contains(it.fault))
            .toList();
    return allowed.isEmpty()
        ? Optional.empty()
        : Optional.of(allowed.get(random.nextInt(allowed.size())));
  }

  public long ttlMillis() {
    return plan.client().ttlMillis();
  }

  /**
   * The bound of guarantees.md for the notification of a waiter or a watch. An idle client notices
   * a silent peer by its next keep-alive. A follower whose disk hangs sends clients away after 5 s.
   */
  public long notificationMillisMax() {
    boolean hangs =
        Stream.concat(outage.stream(), relapse.map(Relapse::outage).stream())
            .anyMatch(Outage.DISK_HANG::equals);
    long unnoticedMillis = hangs ? 5_000 : 0;
    return Math.max(unnoticedMillis, ttlMillis() / 3) + 3_000;
  }

  /** A constant's name in traces and counters. */
  public static String title(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /** The set-up and the outage, for people. */
  public List<String> lines() {
    return List.of(
        "%d peers, %d clients, TTL %d ms, route %s, handshakes of %d ms"
            .formatted(plan.peers(), plan.clients(), ttlMillis(), title(route), handshakeMillis),
        outage
            .map(
                it ->
                    "#0 %s: %s from %d ms to %d ms%s"
                        .formatted(
                            ofLeader ? "the leader" : "a follower",
                            title(it) + (unannounced ? ", unannounced," : ""),
                            beginMillis,
                            beginMillis + lastsMillis,
                            relapse
                                .map(
                                    again ->
                                        ", then "
                                            + title(again.outage())
                                            + " for "
                                            + again.lastsMillis()
                                            + " ms")
                                .orElse("")))
            .orElse("no fault"));
  }
}
