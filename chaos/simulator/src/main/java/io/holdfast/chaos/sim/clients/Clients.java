package io.holdfast.chaos.sim.clients;

import io.holdfast.chaos.sim.checks.CacheCheck;
import io.holdfast.chaos.sim.checks.Checks;
import io.holdfast.chaos.sim.checks.HistoryRecorder;
import io.holdfast.chaos.sim.checks.LeaseCheck;
import io.holdfast.chaos.sim.checks.Observers;
import io.holdfast.chaos.sim.checks.PeriodCheck;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.WallClocks;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.JobCaller;
import io.holdfast.chaos.sim.plan.Jobs;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.chaos.sim.plan.ScheduleFilter;
import io.holdfast.client.ClientListener;
import io.holdfast.raft.sim.PeerClock;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The clients of a run: their processes and the operations in them. */
public final class Clients {
  private static final int FIBERS_MAX = 3;

  /** So many of the clients also run a {@link TimedFiber}. */
  private static final int TIMED_CLIENTS = 4;

  /** In this part of the runs, those clients also run {@link CachedFiber}s. */
  private static final double CACHING_SHARE = 0.5;

  private static final int CACHED_FIBERS = 2;

  /** In this part of the runs, the first clients also run {@link WorkFiber}s, in turn. */
  private static final double WORKING_SHARE = 0.5;

  private static final int WORK_FIBERS = 4;
  private static final int WORKING_CLIENTS = 3;

  /** In a run with jobs, the first clients also run so many {@link PeriodFiber}s, in turn. */
  private static final int PERIOD_FIBERS = 4;

  /** Long enough for a client to become steady, and then to show that it stays so. */
  private static final long ENDURANCE_MILLIS = 6_000;

  private static final long BRIEF_ENDURANCE_MILLIS = 500;

  private final SimWorld world;
  private final Cluster cluster;
  private final Plan plan;
  private final ScheduleFilter kept;
  private final ClientNetwork network;
  private final Checks checks;
  private final HistoryRecorder history;
  private final List<String> endpoints;
  private final List<Place> places = new ArrayList<>();
  private final Observers observers;
  private final WallClocks wallClocks;
  private final JobFaults jobFaults;
  private final Set<Integer> begun = new TreeSet<>();
  private final Map<Integer, Integer> operationsOfFiber = new HashMap<>();
  private @Nullable LeaseCheck leases;
  private @Nullable CacheCheck cache;
  private boolean working;
  private boolean finishing;

  /** A place where one client process runs after the other. */
  private static final class Place {
    private final int number;
    private final RandomGenerator random;
    private final PeerClock clock;
    private final List<Fiber> fibers = new ArrayList<>();
    private ClientHost host;
    private long holdsUntilNanos;

    private Place(int number, RandomGenerator random, PeerClock clock, ClientHost none) {
      this.number = number;
      this.random = random;
      this.clock = clock;
      this.host = none;
    }
  }

  public Clients(SimWorld world, Cluster cluster, Plan plan, ScheduleFilter kept, Checks checks) {
    this.world = world;
    this.cluster = cluster;
    this.plan = plan;
    this.kept = kept;
    this.network = cluster.clientNetwork();
    this.checks = checks;
    this.history = checks.history();
    this.observers = checks.observers();
    this.endpoints = cluster.endpoints();
    this.wallClocks = cluster.wallClocks();
    this.jobFaults = new JobFaults(this, cluster);
    TimedFiber.EXCLUSIVE.forEach(cluster.ledger()::follow);
    cluster.ledger().follow(TimedFiber.PERMITS);
    CachedFiber.LOCKS.forEach(cluster.ledger()::follow);
    WorkFiber.LOCKS.forEach(cluster.ledger()::follow);
    boolean wrong = plan.faults().contains(Fault.CLOCK_RATE);
    for (int i = 0; i < plan.clients(); i++) {
      RandomGenerator random = world.random().of("client", i);
      long rate = SeededRandom.between(random, -plan.clockMillionths(), plan.clockMillionths());
      PeerClock clock = new PeerClock(random.nextInt(1_000_000), wrong ? rate : 0);
      places.add(new Place(i, random, clock, newHost(i, random, clock)));
    }
  }

  private ClientHost newHost(int number, RandomGenerator random, PeerClock clock) {
    return new ClientHost(
        world,
        network,
        new ClientHost.Settings(
            number,
            endpoints,
            Duration.ofMillis(plan.client().ttlMillis()),
            Duration.ofMillis(plan.client().requestTimeoutMillis()),
            clock,
            wallClocks.aheadOfClient(number),
            cluster.sizes().windows(),
            JobCaller.FULL),
        random,
        new Marks(number));
  }

  public void start(LeaseCheck check, CacheCheck cacheCheck) {
    leases = check;
    cache = SeededRandom.chance(world.random().of("caching", 0), CACHING_SHARE) ? cacheCheck : null;
    working =
        SeededRandom.chance(world.random().of("working", 0), WORKING_SHARE)
            || plan.faults().contains(Fault.CLIENT_SUSPEND);
    places.forEach(this::begin);
  }

  private void begin(Place place) {
    int first = place.number * FIBERS_MAX;
    for (int i = 0; i <= place.number % 2; i++) {
      place.fibers.add(new ClientFiber(this, place.host, first + i));
    }
    if (leases != null && place.number < TIMED_CLIENTS) {
      place.fibers.add(new TimedFiber(this, place.host, first + FIBERS_MAX - 1, leases));
    }
    for (int i = 0; cache != null && place.number < TIMED_CLIENTS && i < CACHED_FIBERS; i++) {
      int number = places.size() * FIBERS_MAX + place.number * CACHED_FIBERS + i;
      place.fibers.add(new CachedFiber(this, place.host, number, cache));
    }
    for (int i = 0; working && i < WORK_FIBERS; i++) {
      if (i % Math.min(WORKING_CLIENTS, places.size()) == place.number) {
        int number = places.size() * FIBERS_MAX + TIMED_CLIENTS * CACHED_FIBERS + i;
        place.fibers.add(new WorkFiber(this, place.host, number));
      }
    }
    PeriodCheck periods = checks.periods().orElse(null);
    for (int i = 0; periods != null && i < PERIOD_FIBERS; i++) {
      if (i % places.size() == place.number) {
        int number = places.size() * FIBERS_MAX + TIMED_CLIENTS * CACHED_FIBERS + WORK_FIBERS + i;
        place.fibers.add(new PeriodFiber(this, place.host, number, periods, jobFaults));
      }
    }
    place.fibers.forEach(Fiber::start);
    checks.follow(place.host);
  }

  SimWorld world() {
    return world;
  }

  Plan plan() {
    return plan;
  }

  /** In a run that has jobs. */
  Jobs jobs() {
    return cluster.jobs().orElseThrow();
  }

  Checks checks() {
    return checks;
  }

  HistoryRecorder history() {
    return history;
  }

  Observers observers() {
    return observers;
  }

  boolean isFinishing() {
    return finishing;
  }

  /** The number of the next operation of a fiber; it goes on when the process is replaced. */
  int nextOperation(int fiber) {
    return operationsOfFiber.merge(fiber, 1, Integer::sum) - 1;
  }

  boolean isLeftOut(int fiber, int operation) {
    return !kept.keepsOperation(ScheduleFilter.operation(fiber, operation));
  }

  void noteBegun(int fiber, int operation) {
    begun.add(ScheduleFilter.operation(fiber, operation));
  }

  void noteHold(ClientHost host, long untilNanos) {
    Place place = places.get(host.number());
    place.holdsUntilNanos = Math.max(place.holdsUntilNanos, untilNanos);
  }

  /** Whether a client plans to hold one of its locks until then. */
  public boolean holdsUntil(int client, long nanos) {
    return client < places.size() && places.get(client).holdsUntilNanos >= nanos;
  }

  /** The operations that were begun, for a minimiser. */
  public Set<Integer> begun() {
    return begun;
  }

  /** For how long the clients go on working once a majority is healed. */
  public long enduranceMillis() {
    return plan.faults().contains(Fault.BAD_LINK) ? ENDURANCE_MILLIS : BRIEF_ENDURANCE_MILLIS;
  }

  /** Ends the threads of all clients. The run is over. */
  public void exit() {
    places.forEach(place -> place.host.exit());
  }

  /** The current process of a client. */
  public ClientHost host(int client) {
    return places.get(client).host;
  }

  /** Starts nothing new, and lets everything under way end. */
  public void finish() {
    finishing = true;
    network.restoreLinks();
    for (Place place : places) {
      place.host.access().restore();
      place.host.resume();
    }
  }

  /** The running clients; empty in a run without cached locks. */
  public List<ClientHost> caching() {
    return cache == null ? List.of() : running();
  }

  /** The clients that are neither dead nor closed. */
  public List<ClientHost> running() {
    return places.stream()
        .map(place -> place.host)
        .filter(host -> !host.isDead() && !host.isClosed())
        .toList();
  }

  /** The clients that are still busy; empty if none is. */
  public List<String> busy() {
    List<String> busy = new ArrayList<>();
    for (Place place : places) {
      for (Fiber fiber : place.fibers) {
        if (!place.host.isDead() && !fiber.isIdle()) {
          busy.add(fiber.toString());
        }
      }
    }
    return busy;
  }

  private Place drawn(Random choices) {
    return places.get(choices.nextInt(places.size()));
  }

  public void pause(Random choices, long lastsNanos) {
    Place place = drawn(choices);
    world.note(place.host.name(), () -> "is paused for " + lastsNanos / 1_000_000 + " ms");
    place.host.pauseUntil(world.now() + lastsNanos);
  }

  public void suspend(Random choices, long lastsNanos) {
    ClientHost host = drawn(choices).host;
    world.note(host.name(), () -> "is suspended for " + lastsNanos / 1_000_000 + " ms");
    host.suspend(lastsNanos);
  }

  public void jumpClock(Random choices, long aheadNanos) {
    drawn(choices).clock.jump(world.now(), aheadNanos);
  }

  public void crash(Random choices, long lastsNanos) {
    Place place = drawn(choices);
    crash(place, place.host, lastsNanos);
  }

  void crash(ClientHost host, long lastsNanos) {
    crash(places.get(host.number()), host, lastsNanos);
  }

  /** The application closes its client in the middle of its operations, and then exits. */
  public void close(Random choices, long lastsNanos) {
    Place place = drawn(choices);
    ClientHost host = place.host;
    host.execute(
        () -> {
          world.note(host.name(), () -> "is closed");
          place.fibers.forEach(Fiber::stop);
          long beganNanos = world.now();
          var unused =
              host.closeClient()
                  .thenRun(
                      () -> {
                        world.coverage().mark("client: closed");
                        checks.sessions().closed(host, beganNanos);
                        world.afterMillis(1, () -> crash(place, host, lastsNanos));
                      });
        });
  }

  private void crash(Place place, ClientHost host, long lastsNanos) {
    if (host.isDead()) {
      return;
    }
    world.note(place.host.name(), () -> "crashes");
    place.host.crash();
    place.fibers.clear();
    place.holdsUntilNanos = 0;
    world.after(
        lastsNanos,
        () -> {
          if (!finishing) {
            place.host = newHost(place.number, place.random, place.clock);
            world.note(place.host.name(), () -> "restarts");
            begin(place);
          }
        });
  }

  /** Adds the events of clients to the coverage marks. */
  private final class Marks implements ClientListener {
    private final String name;

    private Marks(int number) {
      name = "client-" + number;
    }

    @Override
    public void disconnected(String address, String reason) {
      world.coverage().mark("client: connection lost");
      world.note(name, () -> "lost its connection to " + address + ": " + reason);
    }

    @Override
    public void sessionAtRisk(long session) {
      world.coverage().mark("client: session at risk");
    }

    @Override
    public void sessionRecovered(long session) {
      world.coverage().mark("client: session recovered");
    }

    @Override
    public void sessionLost(long session, String reason) {
      world.coverage().mark("client: session lost");
      checks.sessions().lost(session, reason);
      world.note(name, () -> "lost session " + session + ": " + reason);
    }
  }
}
