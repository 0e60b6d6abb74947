package io.holdfast.chaos.sim.clients;

import io.holdfast.api.RunOutcome;
import io.holdfast.chaos.sim.checks.JobStart;
import io.holdfast.chaos.sim.checks.PeriodCheck;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.plan.Jobs;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.JobPeriod;
import io.holdfast.client.Lease;
import io.holdfast.client.PeriodLock;
import io.holdfast.raft.sim.SeededRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * The scheduler of a host. It starts jobs on time, late or early, as a try or as a standby, and
 * sometimes runs one by hand or resets it.
 */
final class PeriodFiber extends Fiber {
  private static final ZoneId ZONE = ZoneId.of("Europe/Berlin");

  private final Clients clients;
  private final ClientHost host;
  private final PeriodCheck check;
  private final JobFaults faults;
  private final Jobs jobs;
  private final long everyMillis;

  PeriodFiber(Clients clients, ClientHost host, int number, PeriodCheck check, JobFaults faults) {
    super(clients, host, number);
    this.clients = clients;
    this.host = host;
    this.check = check;
    this.faults = faults;
    this.jobs = clients.jobs();
    this.everyMillis = jobs.everyMillis();
  }

  @Override
  void begin(RandomGenerator random) {
    int job = random.nextInt(3) == 0 ? 0 : 1;
    String name = Jobs.LOCKS.get(job);
    switch (random.nextInt(25)) {
      case 0 -> byHand("a reset of " + name, host.onThread(() -> host.client().resetJob(name)));
      case 1, 2 ->
          byHand(
              "a run by hand of " + name,
              host.client()
                  .lock(name)
                  .callAsync(Duration.ofMillis(everyMillis), lease -> work(random)));
      default -> later(untilStartMillis(random), () -> new Start(name, job > 0, random).ask());
    }
  }

  /** A start at the next tick of this host's clock competes with those of the other hosts. */
  private long untilStartMillis(RandomGenerator random) {
    long nowMillis = host.wallClockMillis();
    return random.nextBoolean() ? 0 : jobs.periodOf(nowMillis) + everyMillis - nowMillis;
  }

  /** The log's checks judge what these do to the record. */
  private void byHand(String what, CompletableFuture<?> call) {
    doing(what);
    whenDone(
        call,
        (result, failure) -> {
          if (failure != null && !(JobCall.cause(failure) instanceof HoldfastException)) {
            throw new IllegalStateException(failure);
          }
          later(1, this::next);
        });
  }

  /** Some work outlasts its period. */
  private CompletableFuture<Boolean> work(RandomGenerator random) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    long millisMax = random.nextInt(8) == 0 ? everyMillis * 3 / 2 : everyMillis / 2;
    laterInWork(random.nextLong(millisMax), () -> done.complete(true));
    return done;
  }

  /** One start of a job. */
  private final class Start {
    private final RandomGenerator random;
    private final JobStart start;
    private final PeriodLock lock;
    private final Duration wait;
    private final RunOutcome outcome;

    Start(String name, boolean limited, RandomGenerator random) {
      this.random = random;
      JobPeriod calendar =
          JobPeriod.every(Duration.ofMillis(everyMillis), ZONE)
              .offset(Duration.ofMillis(jobs.offsetMillis()));
      long atMillis = host.wallClockMillis();
      JobPeriod period = calendar;
      if (random.nextBoolean()) {
        atMillis += SeededRandom.oneOf(random, -3, -1, -1, 0, 1) * random.nextLong(everyMillis);
        period =
            random.nextBoolean()
                ? calendar.at(Instant.ofEpochMilli(atMillis))
                : JobPeriod.beginningAt(Instant.ofEpochMilli(jobs.periodOf(atMillis)));
      }
      long waitMillis =
          SeededRandom.oneOf(random, 0L, 1 + random.nextLong(everyMillis / 4), everyMillis, -1L);
      wait = waitMillis < 0 ? ChronoUnit.FOREVER.getDuration() : Duration.ofMillis(waitMillis);
      boolean standsBy = random.nextBoolean();
      start = check.asks(host, name, jobs.periodOf(atMillis), waitMillis, standsBy);
      DistributedLock plain = host.client().lock(name).owner(start.owner);
      if (random.nextInt(10) == 0) {
        plain = plain.maxHold(Duration.ofMillis(everyMillis / 4));
      }
      int limit = limited ? random.nextInt(3) : 0;
      PeriodLock job = standsBy ? plain.oncePer(period).standBy() : plain.oncePer(period);
      lock = limit == 0 ? job : job.maxAttempts(limit);
      outcome =
          SeededRandom.oneOf(
              random,
              RunOutcome.SUCCEEDED,
              RunOutcome.SUCCEEDED,
              RunOutcome.SUCCEEDED,
              RunOutcome.FAILED,
              RunOutcome.FAILED,
              RunOutcome.GIVEN_BACK);
    }

    void ask() {
      doing(start.toString());
      JobCall call =
          new JobCall(
              clients.world(),
              check,
              start,
              this::perform,
              answer -> later(1, PeriodFiber.this::next));
      call.ask(lock, wait, random.nextBoolean());
      if (random.nextInt(8) == 0) {
        later(SeededRandom.oneOf(random, 0, 1, random.nextInt(100)), call::withdraw);
      }
    }

    private CompletableFuture<RunOutcome> perform(Lease lease) {
      clients.checks().leased(lease);
      faults.duringRun(host, lease.lock(), random);
      return work(random)
          .thenApply(
              done -> {
                faults.atRelease(host, random);
                return outcome;
              });
    }
  }
}
