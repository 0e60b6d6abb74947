package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.driver.Answers.Call;
import io.holdfast.chaos.history.OpenOperation;
import io.holdfast.chaos.holdfast.workload.PeriodModel.Run;
import io.holdfast.chaos.workload.Judgement;
import io.holdfast.chaos.workload.Loops;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.WorkloadContext;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Model;
import io.holdfast.client.JobPeriod;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.PeriodLock;
import io.holdfast.client.PeriodResult;
import io.holdfast.client.Session;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Logger;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Hosts start the same jobs, early and late, and stand by for each other. */
record PeriodWorkload() implements Workload {
  /** A midnight that no clock fault brings within reach of the leader's clock. */
  private static final Instant ORIGIN = Instant.parse("1980-01-01T00:00:00Z");

  /**
   * The lengths of the jobs' periods. The daily job keeps one success for the whole run, and so
   * shows a lost record that the next period of another job would replace unnoticed.
   */
  private static final List<Duration> LENGTHS =
      List.of(Duration.ofMillis(500), Duration.ofSeconds(3), Duration.ofDays(1));

  private static final long LATE_MILLIS_MAX = 4000;
  private static final long EARLY_MILLIS_MAX = 600;
  private static final long RETRY_DELAY_MILLIS_MAX = 2000;
  private static final long WORK_NANOS_MAX = 200_000_000;
  private static final Duration STANDBY = Duration.ofSeconds(5);
  private static final double OPERATIONS_PER_ROUND = 2;

  /**
   * A restore may forget successes, so the restored cluster gets other jobs. Session ids are log
   * indexes, which a restore sets to the seconds since 1970, shifted by this (decision 11).
   */
  private static final int RESTORE_SHIFT = 20;

  /** The error of a cluster that is too old for periods. */
  private static final String TOO_OLD = "InvalidRequest";

  /** A field, because a logger that nobody refers to loses its filter. */
  private static final Logger CLIENT_LOG = Logger.getLogger("io.holdfast.client");

  private static final Logger SCHEDULE_LOG = Logger.getLogger("io.holdfast.client.schedule");

  @Override
  public String name() {
    return PeriodModel.NAME;
  }

  @Override
  public String description() {
    return "Early and late hosts start the same jobs, stand by, fail and crash: no period is"
        + " granted after its success, or after a later period.";
  }

  @Override
  public boolean isSimulatedByDefault() {
    return false;
  }

  @Override
  public List<Judgement> judgements() {
    return List.of(new Judgement.ByModel("", PeriodModel.NAME));
  }

  @Override
  public List<Model<?>> models() {
    return List.of(new PeriodModel());
  }

  /** A cluster may be too old until its upgrade ends; see {@link #missingEvidence}. */
  @Override
  public double leastTraffic() {
    return 0;
  }

  @Override
  public Optional<String> missingEvidence(History history) {
    boolean wasTooOld =
        IntStream.range(0, history.size()).anyMatch(id -> TOO_OLD.equals(history.error(id)));
    boolean hasSuccess =
        IntStream.range(0, history.size())
            .mapToObj(history::operation)
            .anyMatch(
                it ->
                    it.outcome() == Outcome.OK
                        && it.input() instanceof Map<?, ?> asked
                        && PeriodModel.SUCCEEDED.equals(asked.get("outcome")));
    return hasSuccess || wasTooOld ? Optional.empty() : Optional.of("no period succeeded");
  }

  @Override
  public Running start(WorkloadContext context) {
    // The hosts are late on purpose, so the client's warnings about these jobs would bury the
    // run's.
    CLIENT_LOG.setFilter(it -> !String.valueOf(it.getMessage()).contains("'" + context.prefix()));
    SCHEDULE_LOG.setFilter(CLIENT_LOG.getFilter());
    return new Hosts(context);
  }

  /** The period of one job that a host asks for. */
  private record Tick(String job, Duration length, long period) {
    Instant beginning() {
      return ORIGIN.plus(length.multipliedBy(period));
    }

    long numberOf(Instant beginning) {
      return Duration.between(ORIGIN, beginning).dividedBy(length);
    }
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static Map<String, Object> answer(Tick tick, PeriodResult result) {
    Map<String, Object> answer = new TreeMap<>(Map.of("answer", word(result.status())));
    if (result.granted()) {
      Lease lease = result.lease();
      long period = tick.numberOf(result.period());
      answer.putAll(new Run(period, lease.attempt(), lease.token(), PeriodModel.RUNNING).fields());
    }
    result
        .run()
        // During a retry delay the lock is taken, but by no attempt.
        .filter(it -> it.period().isPresent() || result.status() != PeriodResult.Status.RUNNING)
        .map(
            it ->
                new Run(
                    it.period().map(tick::numberOf).orElse(Run.NONE.period()),
                    it.attempt(),
                    it.token(),
                    word(it.outcome())))
        .ifPresent(run -> answer.putAll(run.fields()));
    return answer;
  }

  private final class Hosts extends Loops implements Running {
    private final List<Host> hosts = new ArrayList<>();
    private final RandomGenerator random;
    private int clientsStarted;

    Hosts(WorkloadContext context) {
      super(context, name());
      this.random = context.environment().random();
      for (int number = 0; number < context.load().clients(); number++) {
        Host host = new Host();
        hosts.add(host);
        repeat(() -> host.round(LENGTHS.get(random.nextInt(LENGTHS.size()))), OPERATIONS_PER_ROUND);
      }
    }

    private TestClient newClient() {
      return HoldfastEnvironment.newClient(context, "host-" + clientsStarted++);
    }

    /** After the last fault, one host asks for every job once more. */
    @Override
    public CompletableFuture<Void> finish() {
      CompletableFuture<Void> asked = CompletableFuture.completedFuture(null);
      for (Duration length : LENGTHS) {
        asked = asked.thenCompose(before -> hosts.get(0).round(length));
      }
      return asked.thenCompose(
          all ->
              CompletableFuture.allOf(
                  hosts.stream()
                      .map(host -> host.client.close().exceptionally(unreachable -> null))
                      .toArray(CompletableFuture[]::new)));
    }

    private final class Host {
      private TestClient client = newClient();
      private CurrentSession session = new CurrentSession(client.api());
      private long process = context.recorder().newProcess();

      CompletableFuture<Void> round(Duration length) {
        return session
            .get()
            .handle((open, failure) -> Optional.ofNullable(open))
            .thenCompose(open -> ifPresent(open, it -> start(it, tick(it, length))));
      }

      private Tick tick(Session open, Duration length) {
        long skewMillis =
            random.nextInt(3) == 0 ? random.nextLong(-LATE_MILLIS_MAX, EARLY_MILLIS_MAX) : 0;
        long millis = context.environment().nowNanos() / 1_000_000 + LATE_MILLIS_MAX + skewMillis;
        String job =
            "%severy-%dms.%d"
                .formatted(context.prefix(), length.toMillis(), open.id() >> RESTORE_SHIFT);
        return new Tick(job, length, millis / length.toMillis());
      }

      private CompletableFuture<Void> start(Session open, Tick tick) {
        PeriodLock lock = open.lock(tick.job()).oncePer(named(tick));
        Map<String, Object> asked = new TreeMap<>(Map.of("period", tick.period()));
        if (random.nextInt(4) == 0) {
          int limit = 1 + random.nextInt(3);
          lock = lock.maxAttempts(limit);
          asked.put("maxAttempts", limit);
        }
        if (random.nextInt(4) == 0) {
          // The next period ends a delay that is longer than its own.
          long millis = 1 + random.nextLong(RETRY_DELAY_MILLIS_MAX);
          lock = lock.retryDelay(Duration.ofMillis(millis));
          asked.put("retryDelayMillis", millis);
        }
        if (random.nextInt(4) == 0) {
          long millis = 1 + random.nextLong(2 * tick.length().toMillis());
          lock = lock.lateAfter(Duration.ofMillis(millis));
          asked.put("lateAfterMillis", millis);
        }
        if (random.nextBoolean()) {
          lock = lock.standBy();
        }
        OpenOperation call = invoke(PeriodModel.START, Call.ACQUIRE, tick, asked);
        return lock.acquireAsync(random.nextBoolean() ? STANDBY : Duration.ZERO)
            .handle(
                (result, failure) -> {
                  if (failure != null) {
                    call.failed(failure, JavaLocks::isDefinite);
                    process = context.recorder().newProcess();
                    return Optional.<Lease>empty();
                  }
                  call.ok(answer(tick, result));
                  return Optional.of(result).filter(PeriodResult::granted).map(PeriodResult::lease);
                })
            .thenCompose(granted -> ifPresent(granted, lease -> work(tick, lease)));
      }

      /** By its instant, or by a calendar and a start within it. */
      private JobPeriod named(Tick tick) {
        long lateMillis = random.nextLong(tick.length().toMillis() * 9 / 10);
        JobPeriod calendar =
            tick.length().equals(Duration.ofDays(1)) && random.nextBoolean()
                ? JobPeriod.cron("@daily", ZoneOffset.UTC)
                : JobPeriod.every(tick.length(), ZoneOffset.UTC);
        JobPeriod instant = JobPeriod.beginningAt(tick.beginning());
        if (random.nextBoolean()) {
          instant =
              instant
                  .next(tick.beginning().plus(tick.length()))
                  .describedAs("every " + tick.length());
        }
        return random.nextBoolean()
            ? instant
            : calendar.at(tick.beginning().plusMillis(lateMillis));
      }

      private CompletableFuture<Void> work(Tick tick, Lease lease) {
        // Only for the harness's figures, which count grants by this name.
        context.recorder().invoke(process, "grant", tick.job(), null).ok(null);
        double fate = random.nextDouble();
        if (fate < 0.02) {
          client.crash();
          client = newClient();
          session = new CurrentSession(client.api());
          process = context.recorder().newProcess();
          return CompletableFuture.completedFuture(null);
        }
        long nanos = random.nextLong(WORK_NANOS_MAX);
        if (fate < 0.04) {
          nanos = (long) (context.load().sessionTtl().toNanos() * random.nextDouble(0.5, 1.5));
          client.pause(nanos);
        }
        return pause(nanos).thenCompose(over -> end(tick, lease));
      }

      private CompletableFuture<Void> end(Tick tick, Lease lease) {
        double luck = random.nextDouble();
        String outcome =
            luck < 0.6
                ? PeriodModel.SUCCEEDED
                : luck < 0.85 ? PeriodModel.FAILED : PeriodModel.GIVEN_BACK;
        Run run = new Run(tick.period(), lease.attempt(), lease.token(), outcome);
        OpenOperation call =
            invoke(PeriodModel.END, Call.RELEASE, tick, new TreeMap<>(run.fields()));
        if (random.nextBoolean()) {
          lease.reportExitCode(outcome.equals(PeriodModel.SUCCEEDED) ? 0 : 1 + random.nextInt(255));
        }
        CompletableFuture<Void> release =
            switch (outcome) {
              case PeriodModel.SUCCEEDED -> lease.succeedAsync();
              case PeriodModel.FAILED -> lease.releaseAsync();
              default -> lease.giveBackAsync();
            };
        return release.handle(
            (done, failure) -> {
              if (failure == null) {
                call.ok(null);
              } else {
                // Only of a success does the client promise that a lost lease has not recorded it.
                call.failed(
                    failure,
                    cause ->
                        outcome.equals(PeriodModel.SUCCEEDED)
                            && cause instanceof LeaseLostException);
                process = context.recorder().newProcess();
              }
              return null;
            });
      }

      private OpenOperation invoke(String function, Call call, Tick tick, Object value) {
        return context
            .recorder()
            .invoke(process, function, tick.job(), value)
            .answeredBy(context.peerOf(client.answers(), call, tick.job()));
      }
    }
  }
}
