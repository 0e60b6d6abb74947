package io.holdfast.chaos.sim.clients;

import io.holdfast.chaos.sim.checks.FailoverCheck;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Entrance;
import io.holdfast.chaos.sim.plan.Failover;
import io.holdfast.chaos.sim.plan.ScheduleFilter;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.Lease;
import io.holdfast.client.Reads;
import io.holdfast.raft.sim.PeerClock;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The clients of the attack {@code failover}. Each has a few habits, because a client that does
 * everything would find a healthy peer by one of them and hide that another one cannot.
 */
public final class Habits {
  private static final double LATE_START_SHARE = 0.2;
  private static final double FIXED_RATE_SHARE = 0.12;

  /** A call that begins this soon after the fault meets the election. */
  private static final long ELECTION_MILLIS = 1_500;

  /**
   * Stale reads this close together leave no silence that would start a search. They are costly, so
   * they come only where nothing else moves the client.
   */
  private static final long POLL_MILLIS = 100;

  /** What a client does until the run ends. */
  private enum Habit {
    HOLDS,
    TRIES,
    TRIES_AFTER_IDLING,
    WAITS,
    WATCHES,
    READS_STALE,
    READS,
    READS_CLUSTER,
    /** Tries or reads without waiting for answers, so that requests pile up at a failed peer. */
    SENDS_AT_A_FIXED_RATE
  }

  private final SimWorld world;
  private final Cluster cluster;
  private final Failover failover;
  private final ScheduleFilter kept;
  private final FailoverCheck check;
  private final List<ClientHost> hosts = new ArrayList<>();
  private final List<Runnable> lastReleases = new ArrayList<>();
  private final Set<Integer> begun = new TreeSet<>();
  private long outageNanos;
  private int requests;
  private boolean finishing;

  public Habits(
      SimWorld world,
      Cluster cluster,
      Failover failover,
      ScheduleFilter kept,
      FailoverCheck check) {
    this.world = world;
    this.cluster = cluster;
    this.failover = failover;
    this.kept = kept;
    this.check = check;
  }

  /** Plans the clients. The cluster has just become ready. */
  public void start() {
    outageNanos = world.now() + failover.beginMillis() * 1_000_000;
    boolean needsRival = false;
    for (int number = failover.plan().clients() - 1; number >= 0; number--) {
      RandomGenerator random = world.random().of("habits", number);
      Set<Habit> habits = draw(random);
      if (SeededRandom.chance(world.random().of("fixed-rate", number), FIXED_RATE_SHARE)) {
        habits.add(Habit.SENDS_AT_A_FIXED_RATE);
      }
      if (number == 0 && needsRival) {
        habits.add(Habit.WAITS);
      }
      needsRival |= habits.contains(Habit.WAITS) || habits.contains(Habit.WATCHES);
      boolean late = SeededRandom.chance(random, LATE_START_SHARE);
      long startNanos = late ? duringOutage(random) : world.now() + random.nextLong(500_000_000);
      int client = number;
      world.at(startNanos, () -> start(client, habits, late, random));
    }
  }

  private static Set<Habit> draw(RandomGenerator random) {
    Set<Habit> habits = EnumSet.noneOf(Habit.class);
    habits.add(
        SeededRandom.oneOf(
            random,
            Habit.HOLDS,
            Habit.HOLDS,
            Habit.TRIES,
            Habit.TRIES_AFTER_IDLING,
            Habit.WAITS,
            Habit.WATCHES));
    double share = SeededRandom.oneOf(random, 0.0, 0.15, 0.4);
    for (Habit habit : EnumSet.complementOf(EnumSet.of(Habit.SENDS_AT_A_FIXED_RATE))) {
      if (SeededRandom.chance(random, habit == Habit.READS_STALE ? 2 * share : share)) {
        habits.add(habit);
      }
    }
    return habits;
  }

  private long duringOutage(RandomGenerator random) {
    long millis = SeededRandom.oneOf(random, ELECTION_MILLIS, 2 * failover.ttlMillis());
    return outageNanos + random.nextLong(millis * 1_000_000);
  }

  @SuppressWarnings("EnumOrdinal") // numbers the habits for a replay at the same commit
  private void start(int number, Set<Habit> habits, boolean late, RandomGenerator random) {
    if (finishing) {
      return;
    }
    if (late) {
      world.coverage().mark("failover: client starts during the fault");
    }
    ClientHost host =
        new ClientHost(
            world,
            cluster.clientNetwork(),
            new ClientHost.Settings(
                number,
                failover.route() == Failover.Route.DIRECT
                    ? cluster.endpoints()
                    : List.of(Entrance.BALANCER),
                Duration.ofMillis(failover.ttlMillis()),
                Duration.ofMillis(failover.plan().client().requestTimeoutMillis()),
                new PeerClock(random.nextInt(1_000_000), 0)),
            random,
            check.listener("client-" + number));
    hosts.add(host);
    for (Habit habit : habits) {
      int operation = ScheduleFilter.operation(number, habit.ordinal());
      if (kept.keepsOperation(operation)) {
        begun.add(operation);
        world.note(host.name(), () -> Failover.title(habit));
        world.coverage().mark("failover: client " + Failover.title(habit));
        host.execute(new Actor(host, habit, world.random().of("habit", operation)).firstStep());
      }
    }
  }

  /** Begins nothing more, and releases the locks. */
  public void finish() {
    finishing = true;
    lastReleases.forEach(Runnable::run);
  }

  /** Ends the threads of all clients. The run is over. */
  public void exit() {
    hosts.forEach(ClientHost::exit);
  }

  /** The habits that were begun, for a minimiser. */
  public Set<Integer> begun() {
    return begun;
  }

  /** Carries out one habit of one client. */
  private final class Actor {
    private final ClientHost host;
    private final RandomGenerator random;
    private final Habit habit;
    private final long restMillisMax;

    private Actor(ClientHost host, Habit habit, RandomGenerator random) {
      this.host = host;
      this.random = random;
      this.habit = habit;
      long usualMillis = SeededRandom.oneOf(random, 600L, 2_000L, 4_000L);
      boolean polls =
          habit == Habit.READS_STALE && failover.unannounced() && random.nextInt(4) != 0;
      this.restMillisMax = polls ? POLL_MILLIS : usualMillis;
    }

    private Runnable firstStep() {
      Reads reads = host.client().reads();
      return switch (habit) {
        case HOLDS -> this::hold;
        case TRIES -> this::tryRepeatedly;
        case TRIES_AFTER_IDLING -> this::tryAfterIdling;
        case WAITS -> this::waitRepeatedly;
        case WATCHES -> this::watch;
        case READS_STALE -> () -> repeat("stale read", () -> read(reads.stale()));
        case READS -> () -> repeat("read", () -> read(reads));
        case READS_CLUSTER -> () -> repeat("cluster()", () -> host.onThread(reads::cluster));
        case SENDS_AT_A_FIXED_RATE ->
            () -> sendEvery(SeededRandom.oneOf(random, 60L, 90L, 240L), random.nextBoolean());
      };
    }

    private void rest(Runnable next) {
      at(world.now() + random.nextLong(restMillisMax * 1_000_000), next);
    }

    private void at(long nanos, Runnable next) {
      world.at(
          Math.max(nanos, world.now()),
          () -> {
            if (!finishing) {
              host.execute(next);
            }
          });
    }

    private <T> void repeat(String what, Supplier<CompletableFuture<T>> call) {
      check.succeeds(host, what, call.get(), result -> rest(() -> repeat(what, call)));
    }

    private CompletableFuture<?> read(Reads reads) {
      return random.nextBoolean()
          ? reads.lockAsync(FailoverCheck.CONTENDED)
          : reads.checkAsync(FailoverCheck.CONTENDED, 1);
    }

    private void hold() {
      String name = "held-" + host.number();
      if (random.nextInt(4) == 0) {
        check.succeeds(
            host,
            "opening of a session",
            host.client().newSessionAsync(),
            session -> hold(session.lock(name)));
      } else {
        DistributedLock lock = host.client().lock(name);
        hold(SeededRandom.oneOf(random, lock, lock.shared(), lock.semaphore(2), lock.cached()));
      }
    }

    private void hold(DistributedLock lock) {
      acquire(lock, lease -> releaseAt(Long.MAX_VALUE, lease, () -> {}));
    }

    private void acquire(DistributedLock lock, Consumer<Lease> then) {
      check.succeeds(
          host,
          "acquire of " + lock.name(),
          lock.acquireAsync(),
          lease -> {
            check.leased(host, lease);
            then.accept(lease);
          });
    }

    /** Releases at that time, or when the run ends. */
    private void releaseAt(long nanos, Lease lease, Runnable then) {
      Runnable release =
          () -> {
            if (lease.isReleased()) {
              return;
            }
            if (!lease.isValid()) {
              check.violate(host.name() + " finds " + lease + " invalid");
            }
            check.succeeds(
                host, "release of " + lease.lock(), lease.releaseAsync(), none -> then.run());
          };
      if (finishing) {
        release.run();
      } else {
        lastReleases.add(release);
        at(nanos, release);
      }
    }

    private void tryOnce(Runnable then) {
      String name = "free-" + ++requests;
      check.succeeds(
          host,
          "try for " + name,
          host.client().lock(name).tryAcquireAsync(Duration.ZERO),
          result ->
              result.ifPresentOrElse(
                  lease -> {
                    check.leased(host, lease);
                    releaseAt(world.now() + random.nextLong(200_000_000), lease, then);
                  },
                  () -> check.violate(host.name() + " is refused the free lock " + name)));
    }

    private void sendEvery(long millis, boolean tries) {
      if (tries) {
        tryOnce(() -> {});
      } else {
        check.succeeds(host, "read", read(host.client().reads()), result -> {});
      }
      at(world.now() + millis * 1_000_000, () -> sendEvery(millis, tries));
    }

    private void tryRepeatedly() {
      tryOnce(() -> rest(this::tryRepeatedly));
    }

    private void tryAfterIdling() {
      tryOnce(() -> at(duringOutage(random), () -> tryOnce(() -> {})));
    }

    private void waitRepeatedly() {
      String owner = host.name() + "-" + ++requests;
      check.waits(host, owner);
      acquire(
          host.client().lock(FailoverCheck.CONTENDED).owner(owner),
          lease ->
              releaseAt(
                  world.now() + random.nextLong(2 * restMillisMax * 1_000_000),
                  lease,
                  () -> rest(this::waitRepeatedly)));
    }

    private void watch() {
      var unused =
          host.client().watch(FailoverCheck.CONTENDED, check.nextIndex(), check.watcher(host));
    }
  }
}
