package io.holdfast.chaos.sim.plan;

import io.holdfast.api.CronCalendar;
import io.holdfast.raft.core.ReplicationLimits;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.driver.NodeLimits;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * What a seed draws for the attack {@code jobs}: default settings, a calendar, one or two jobs, and
 * the rounds in which hosts start them.
 *
 * @param plan no round begins after its {@code faultMillis}
 * @param handshakeMillis with {@code requestMillis}, the peers' speed; 0 if it is infinite
 */
public record Fleet(
    Plan plan,
    JobCalendar calendar,
    List<Job> jobs,
    List<Round> rounds,
    long handshakeMillis,
    long requestMillis) {
  private static final List<Fault> FAULTS =
      List.of(
          Fault.KILL,
          Fault.SIGTERM,
          Fault.PAUSE,
          Fault.PARTITION,
          Fault.ONEWAY,
          Fault.DISK_HANG,
          Fault.CLIENT_CRASH,
          Fault.CLIENT_CUT,
          Fault.CLIENT_CLOSE);

  /** Outages of the service and deployments are drawn more often than the other faults. */
  private static final List<Fault> FREQUENT =
      List.of(Fault.KILL, Fault.KILL, Fault.CLIENT_CUT, Fault.CLIENT_CUT, Fault.CLIENT_CLOSE);

  /** Some runs end with more successes than a record has periods, which must erase nothing. */
  private static final int GOOD_ROUNDS = 17;

  private static final double BURST_SHARE = 0.15;
  private static final double FAULTY_ROUNDS_SHARE = 0.1;
  private static final double EARLIER_CLIENTS_SHARE = 0.35;
  private static final double DEPLOYMENTS_SHARE = 0.15;
  private static final long REQUEST_TIMEOUT_MILLIS = 10_000;
  private static final long SHORT_DELAY_MILLIS_MAX = 600;
  private static final long RUN_MILLIS_MAX = 3_600_000;
  private static final SnapshotPolicy FREQUENT_SNAPSHOTS =
      new SnapshotPolicy(100, 1 << 20, 5, 1 << 10, 4);

  /**
   * The options of a job, which most hosts share. Each is 0 if it is not set.
   *
   * @param lock its name
   */
  public record Job(
      String lock,
      int maxAttempts,
      long retryDelayMillis,
      long lateAfterMillis,
      long maxHoldMillis) {
    private static final long GRACE_MILLIS_DEFAULT = 300_000;

    /** Whether the retry delay is too long to simulate each of its heartbeats. */
    public boolean hasLongDelay() {
      return retryDelayMillis > SHORT_DELAY_MILLIS_MAX;
    }

    /** The options of a host whose limit and grace were edited. */
    public Job edited(RandomGenerator random) {
      Job other = job(lock, random);
      return new Job(
          lock, other.maxAttempts, retryDelayMillis, other.lateAfterMillis, maxHoldMillis);
    }

    public long graceMillis() {
      return lateAfterMillis == 0 ? GRACE_MILLIS_DEFAULT : lateAfterMillis;
    }
  }

  /**
   * The starts of one period.
   *
   * @param advance how many periods after the last round it is; 0 if hosts start that period again
   * @param successPercent of the attempts
   * @param overlaps whether the next period begins while this one's first attempt or delay lasts
   * @param faults they overlap
   * @param actions how often the operator acts during the round
   */
  public record Round(
      int number,
      int advance,
      int hosts,
      int successPercent,
      boolean overlaps,
      List<Fault> faults,
      int actions) {
    @Override
    public String toString() {
      return "round %d, %d periods later: %d hosts, %d%% of the attempts succeed%s%s%s"
          .formatted(
              number,
              advance,
              hosts,
              successPercent,
              overlaps ? ", outlasts its period" : "",
              actions == 0 ? "" : ", operator",
              faults.stream().map(it -> ", " + it.title()).collect(Collectors.joining()));
    }
  }

  /** Why these options do not describe such a run; empty if they do. */
  public static Optional<String> objection(SimOptions options) {
    if (Objects.equals(options.peers(), 1)) {
      return Optional.of("needs 3 or 5 peers");
    }
    return options.faults() == null || FAULTS.containsAll(options.faults())
        ? Optional.empty()
        : Optional.of(
            "has only the faults "
                + FAULTS.stream().map(Fault::title).collect(Collectors.joining(",")));
  }

  /** The options replace what is drawn. A run with named faults has peers of infinite speed. */
  public static Fleet draw(SeededRandom draws, SimOptions options) {
    RandomGenerator random = draws.of("fleet", 0);
    Set<Fault> named = options.faults();
    boolean burst = SeededRandom.chance(random, BURST_SHARE) && (named == null || named.isEmpty());
    Set<Fault> faults = burst ? Set.of() : Objects.requireNonNullElse(named, Set.copyOf(FAULTS));
    int peers = SeededRandom.oneOf(random, 3, 3, 3, 5);
    int hosts = burst ? 48 + random.nextInt(17) : 4 + random.nextInt(17);
    boolean slowDisk = SeededRandom.chance(random, 0.2);
    Plan plan =
        new Plan(
            Objects.requireNonNullElse(options.peers(), peers),
            Objects.requireNonNullElse(options.clients(), hosts),
            Objects.requireNonNullElse(options.faultMillis(), RUN_MILLIS_MAX),
            faults,
            0,
            false,
            new Plan.Node(
                Timing.DEFAULT,
                SeededRandom.oneOf(random, SnapshotPolicy.DEFAULT, FREQUENT_SNAPSHOTS),
                ReplicationLimits.DEFAULT,
                NodeLimits.DEFAULT),
            new Plan.Clients(
                burst || random.nextInt(3) == 0 ? 10_000 : Failover.TTL_MILLIS_MIN,
                REQUEST_TIMEOUT_MILLIS,
                0,
                0),
            new PeerNetwork.Conditions(80_000, 600_000, 0, 0, 0, true, random.nextInt(8) == 0),
            slowDisk ? 2_000_000 : 100_000,
            slowDisk ? 20_000_000 : 900_000,
            0,
            false);
    JobCalendar calendar = new JobCalendar(draws.of("calendar", 0));
    List<Job> jobs =
        Jobs.LOCKS.subList(0, burst ? 1 : SeededRandom.oneOf(random, 1, 1, 2)).stream()
            .map(lock -> burst ? new Job(lock, random.nextInt(4), 0, 0, 0) : job(lock, random))
            .toList();
    if (burst) {
      Round all = new Round(0, 1, plan.clients(), 50, false, List.of(), 0);
      return new Fleet(
          plan, calendar, jobs, List.of(all), SeededRandom.oneOf(random, 50L, 100L, 250L), 4);
    }
    boolean operated = random.nextInt(3) != 0;
    List<Round> rounds = new ArrayList<>();
    for (int left = 4 + random.nextInt(14); left > 0; left--) {
      rounds.add(round(rounds.size(), plan, operated, draws.of("round", rounds.size())));
    }
    for (int left = random.nextInt(4) == 0 ? GOOD_ROUNDS : 0; left > 0; left--) {
      rounds.add(
          new Round(
              rounds.size(),
              1,
              1,
              random.nextInt(12) == 0 ? 0 : 100,
              false,
              List.of(),
              left == 1 && operated ? 2 : 0));
    }
    return new Fleet(plan, calendar, jobs, rounds, 0, 0);
  }

  /** A duration in which each order of magnitude, and each bound, is about equally likely. */
  public static long anyMillis(RandomGenerator random, long min, long max) {
    double drawn = min * StrictMath.pow((double) max / min, random.nextDouble() * 1.1 - 0.05);
    return Math.max(min, Math.min(max, (long) drawn));
  }

  private static Job job(String lock, RandomGenerator random) {
    long day = LocalSchedule.DAY_MILLIS;
    return new Job(
        lock,
        SeededRandom.oneOf(random, 0, 0, 1, 2, 3, 1 + random.nextInt(20)),
        SeededRandom.oneOf(
            random,
            0L,
            0L,
            random.nextLong(SHORT_DELAY_MILLIS_MAX),
            anyMillis(random, 1, day),
            anyMillis(random, 1_000, day)),
        random.nextBoolean() ? 0 : anyMillis(random, 1, 366 * day),
        random.nextInt(4) != 0 ? 0 : anyMillis(random, 100, day));
  }

  private static Round round(int number, Plan plan, boolean operated, RandomGenerator random) {
    List<Fault> pool = new ArrayList<>(FAULTS);
    pool.addAll(FREQUENT);
    pool.retainAll(plan.faults());
    double draw = random.nextDouble();
    List<Fault> faults = new ArrayList<>();
    if (draw < FAULTY_ROUNDS_SHARE && !pool.isEmpty()) {
      for (int left = SeededRandom.oneOf(random, 1, 1, 2, 3); left > 0; left--) {
        faults.add(pool.get(random.nextInt(pool.size())));
      }
    } else if (draw > 1 - DEPLOYMENTS_SHARE && pool.contains(Fault.CLIENT_CLOSE)) {
      faults.add(Fault.CLIENT_CLOSE);
    }
    boolean crowded = random.nextInt(faults.isEmpty() ? 8 : 2) == 0;
    return new Round(
        number,
        random.nextInt(3) == 0 ? SeededRandom.oneOf(random, 0, 0, 0, 2, 2, 3, 30) : 1,
        crowded ? plan.clients() : Math.min(plan.clients(), 1 + random.nextInt(4)),
        SeededRandom.oneOf(random, 100, 100, 50, 50, 0),
        random.nextInt(8) == 0,
        faults,
        operated ? SeededRandom.oneOf(random, 0, 0, 1, 2) : 0);
  }

  /** In some runs, hosts have not been upgraded. The oldest release knows no cron expression. */
  public JobCaller callerOf(SeededRandom draws, int host) {
    if (!SeededRandom.chance(draws.of("earlier-clients", 0), EARLIER_CLIENTS_SHARE)) {
      return JobCaller.FULL;
    }
    JobCaller drawn = SeededRandom.oneOf(draws.of("release", host), JobCaller.values());
    boolean needsCron =
        calendar.naming() == JobCalendar.Naming.CALENDAR
            && calendar.inService() instanceof CronCalendar;
    return drawn == JobCaller.PLAIN && needsCron ? JobCaller.CONFIRMS_WAITS : drawn;
  }

  /** Whether all hosts start at once, at peers of finite speed. */
  public boolean isBurst() {
    return handshakeMillis > 0;
  }

  /** The set-up and the rounds, for people. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "%d peers, TTL %d ms, handshakes of %d ms, %s, %s"
            .formatted(plan.peers(), plan.client().ttlMillis(), handshakeMillis, calendar, jobs));
    rounds.forEach(round -> lines.add(round.toString()));
    return lines;
  }
}
