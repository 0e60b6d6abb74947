package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.clients.DriverServer;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.driver.OutcomeException;
import io.holdfast.client.AcquireTimeoutException;
import io.holdfast.client.ClientBuilder;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.ElectionListener;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.JobPeriod;
import io.holdfast.client.Leadership;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import io.holdfast.client.LossReason;
import io.holdfast.client.OutcomeUnknownException;
import io.holdfast.client.PeriodResult;
import io.holdfast.client.Session;
import io.holdfast.client.Watch;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** {@link JavaLocks} with elections and the other features that only the driver protocol has. */
public final class ExtendedJavaLocks extends JavaLocks
    implements DriverServer.Extended, DriverServer.Periods {
  private final HoldfastClient client;
  private final Map<Watch, CompletableFuture<?>> observations = new ConcurrentHashMap<>();
  private boolean usesDefaultSession;

  /**
   * @param tls null for plain TCP
   * @param builder has the options that {@code options} lacks
   */
  public ExtendedJavaLocks(
      List<String> endpoints,
      ClientOptions options,
      Executor loop,
      ClientBuilder builder,
      @Nullable SSLContext tls) {
    this(new RealTestClient(endpoints, options, loop, builder, tls));
  }

  private ExtendedJavaLocks(TestClient client) {
    super(client);
    this.client = client.api();
  }

  /**
   * From now on, a plain exclusive acquire uses the client's default session, as most applications
   * do. Its time limit then includes opening that session.
   */
  public void useDefaultSession() {
    usesDefaultSession = true;
  }

  @Override
  public CompletableFuture<Optional<Hold>> acquire(LockRequest request) {
    if (!usesDefaultSession || request.mode() != LockRequest.Mode.EXCLUSIVE || request.cached()) {
      return super.acquire(request);
    }
    CompletableFuture<Optional<Lease>> asked =
        client.lock(request.lock()).owner(request.owner()).tryAcquireAsync(request.timeout());
    CompletableFuture<Optional<Hold>> hold = asked.thenApply(lease -> lease.map(LeaseHold::new));
    var unused = hold.whenComplete((granted, failure) -> asked.cancel(false));
    return hold;
  }

  @Override
  public CompletableFuture<Reading> readStale(String lock) {
    return client.reads().stale().lockAsync(lock).thenApply(JavaLocks::reading);
  }

  @Override
  CompletableFuture<Session> session() {
    return super.session().exceptionally(ExtendedJavaLocks::noSession);
  }

  @Override
  public CompletableFuture<Optional<Hold>> acquireFor(LockRequest request, Duration maxHold) {
    return inSession(
        open -> lock(open, request).maxHold(maxHold).tryAcquireAsync(request.timeout()),
        lease -> CompletableFuture.completedFuture(lease.map(LeaseHold::new)));
  }

  @Override
  public CompletableFuture<Optional<Hold>> acquireAll(LockRequest request, List<String> locks) {
    return inSession(
        open ->
            open.locks(locks.toArray(String[]::new))
                .owner(request.owner())
                .tryAcquireAsync(request.timeout()),
        group ->
            CompletableFuture.completedFuture(group.map(it -> new GroupHold(it, request.lock()))));
  }

  @Override
  public CompletableFuture<Optional<Hold>> acquireScoped(LockRequest request) {
    return inSession(
        open -> startWork(lock(open, request), request.timeout()),
        CompletableFuture::completedFuture);
  }

  /** The work ignores its lease, and succeeds when the hold is released. */
  private static CompletableFuture<Optional<Hold>> startWork(DistributedLock lock, Duration wait) {
    CompletableFuture<Optional<Hold>> started = new CompletableFuture<>();
    CompletableFuture<Void> work = new CompletableFuture<>();
    CompletableFuture<Void> reported = new CompletableFuture<>();
    Supplier<CompletableFuture<Void>> finish =
        () -> {
          work.complete(null);
          return reported;
        };
    CompletableFuture<Void> call =
        lock.callAsync(
            wait,
            lease -> {
              if (!started.complete(Optional.of(new LeaseHold(lease, finish)))) {
                work.complete(null);
              }
              return work;
            });
    var unusedEnd =
        call.whenComplete(
            (done, failure) -> {
              if (failure == null) {
                reported.complete(null);
              } else if (failure instanceof AcquireTimeoutException) {
                started.complete(Optional.empty());
              } else {
                started.completeExceptionally(failure);
                reported.completeExceptionally(failure);
              }
            });
    var unusedCancel =
        started.exceptionally(
            failure -> {
              call.cancel(false);
              return Optional.empty();
            });
    return started;
  }

  /** Uses the default session, so that the library retries a pending call in a new one. */
  @Override
  public CompletableFuture<Answer> acquirePeriod(
      LockRequest request, String every, Optional<Instant> at) {
    JobPeriod period = JobPeriod.every(every, ZoneOffset.UTC);
    CompletableFuture<PeriodResult> asked =
        client
            .lock(request.lock())
            .owner(request.owner())
            .oncePer(at.map(period::at).orElse(period))
            .standBy()
            .acquireAsync(request.timeout());
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    var unusedEnd =
        asked.whenComplete(
            (result, failure) -> {
              if (failure != null) {
                answer.completeExceptionally(failure);
              } else if (!answer.complete(answerOf(result)) && result.granted()) {
                var unused = result.lease().giveBackAsync();
              }
            });
    var unusedCancel = answer.whenComplete((result, failure) -> asked.cancel(false));
    return answer;
  }

  private static Answer answerOf(PeriodResult result) {
    if (!result.granted()) {
      return new Skip(result.status().name().toLowerCase(Locale.ROOT));
    }
    Lease lease = result.lease();
    return new Run(
        new LeaseHold(lease),
        result.period(),
        lease.attempt(),
        outcome ->
            switch (outcome) {
              case "succeeded" -> lease.succeedAsync();
              case "given-back" -> lease.giveBackAsync();
              default -> lease.releaseAsync();
            });
  }

  @Override
  public CompletableFuture<Optional<Hold>> campaign(String lock, String value) {
    return inSession(
        open -> open.election(lock).campaignAsync(),
        (Leadership won) -> proclaim(won.lease(), value));
  }

  /** The harness never learns of a lease whose value was not published, so it ends here. */
  private static CompletableFuture<Optional<Hold>> proclaim(Lease lease, String value) {
    Optional<Hold> hold = Optional.of(new LeaseHold(lease));
    return lease
        .publishAsync(value)
        .handle(
            (done, failure) -> {
              if (failure != null) {
                var unused = lease.releaseAsync();
                throw new OutcomeException(
                    false, "outcome-unknown", "elected, but resigned: " + failure);
              }
              return hold;
            });
  }

  /** Whatever became of the session, the acquire was not sent. */
  private static Session noSession(Throwable failure) {
    if (failure instanceof OutcomeUnknownException) {
      throw new OutcomeException(true, "unavailable", "no session: " + failure.getMessage());
    }
    throw new CompletionException(failure);
  }

  @Override
  public CompletableFuture<Optional<Leader>> leader(String lock) {
    return client
        .reads()
        .lockAsync(lock)
        .thenApply(
            state ->
                state.holders().stream()
                    .findFirst()
                    .map(it -> new Leader(it.token(), state.value())));
  }

  @Override
  public CompletableFuture<Optional<Hold>> observe(String lock, Consumer<Optional<Leader>> report) {
    CompletableFuture<Optional<Hold>> ended = new CompletableFuture<>();
    ElectionListener listener =
        new ElectionListener() {
          @Override
          public void leader(Optional<io.holdfast.client.Leader> leader) {
            report.accept(leader.map(it -> new Leader(it.token(), it.value())));
          }

          @Override
          public void refused(HoldfastException why) {
            ended.completeExceptionally(why);
          }
        };
    Watch watch = client.election(lock).observe(listener);
    observations.put(watch, ended);
    var unused =
        ended.whenComplete(
            (never, failure) -> {
              observations.remove(watch);
              if (ended.isCancelled()) {
                watch.close();
              }
            });
    return ended;
  }

  @Override
  public void setToken(String token) {
    client.renewBearerToken(token);
  }

  @Override
  public CompletableFuture<Void> close() {
    // The library does not call a listener when it is closed.
    OutcomeException closed = new OutcomeException(false, "closed", "the client was closed");
    observations.values().forEach(observation -> observation.completeExceptionally(closed));
    return super.close();
  }

  private record GroupHold(LeaseGroup group, String lock) implements DriverServer.Notifying {
    @Override
    public long token() {
      return group.lease(lock).token();
    }

    @Override
    public long remainingNanos() {
      return group.remaining().toNanos();
    }

    @Override
    public CompletableFuture<Void> release() {
      return group.releaseAsync();
    }

    @Override
    public void listen(Runnable atRisk, Consumer<String> lost) {
      CompletableFuture<LossReason> first = new CompletableFuture<>();
      var unused = first.thenApply(LeaseHold::word).thenAccept(lost);
      group.lease(lock).onAtRisk(atRisk);
      group.leases().forEach(lease -> lease.onLost(first::complete));
    }
  }
}
