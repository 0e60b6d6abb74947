package io.holdfast.chaos.holdfast;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.chaos.clients.DriverServer;
import io.holdfast.chaos.driver.Answers;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.driver.OutcomeException;
import io.holdfast.chaos.holdfast.workload.AnswerListener;
import io.holdfast.chaos.holdfast.workload.CurrentSession;
import io.holdfast.client.AcquireTimeoutException;
import io.holdfast.client.ClientBuilder;
import io.holdfast.client.ClientClosedException;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.ElectionListener;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Leadership;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.LockInfo;
import io.holdfast.client.LossReason;
import io.holdfast.client.OutcomeUnknownException;
import io.holdfast.client.RefusedException;
import io.holdfast.client.Session;
import io.holdfast.client.SessionLostException;
import io.holdfast.client.UnavailableException;
import io.holdfast.client.Watch;
import io.holdfast.client.internal.net.NioConnector;
import io.holdfast.client.internal.net.NioRuntime;
import io.holdfast.client.spi.Connector;
import io.holdfast.server.security.PemFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The driver process of the Java client, with every feature of docs/driver-protocol.md. */
public final class JavaDriver implements DriverServer.Library {
  private JavaDriver() {}

  /** The command that starts it with the class path of this JVM. */
  public static List<String> command() {
    return DriverServer.command(JavaDriver.class.getName());
  }

  /** Takes no arguments. */
  public static void main(String[] args) throws IOException {
    DriverServer.serve(new JavaDriver());
  }

  @Override
  public String name() {
    return "holdfast-java";
  }

  @Override
  public Set<String> features() {
    return Set.of(
        "shared",
        "semaphore",
        "election",
        "read",
        "events",
        "tls",
        "token",
        "cached",
        "scoped",
        "observe",
        "setToken",
        "resources",
        "stream",
        "maxHold",
        "acquireAll");
  }

  @Override
  public int protocol() {
    return 2;
  }

  @Override
  public LockDriver open(
      List<String> endpoints, ClientOptions options, JsonNode request, Executor loop) {
    ClientBuilder builder =
        HoldfastClient.builder()
            .endpoints(endpoints.toArray(String[]::new))
            .sessionTtl(options.sessionTtl())
            .requestTimeout(options.requestTimeout())
            .ownerName(options.name())
            .callbackExecutor(loop);
    if (request.hasNonNull("token")) {
      builder.bearerToken(request.path("token").asText());
    }
    SSLContext tls =
        request.hasNonNull("caFile") ? trusting(Path.of(request.path("caFile").asText())) : null;
    // The default transport, with a listener that sees which peer answers.
    NioRuntime runtime = NioRuntime.start("holdfast-client");
    Connector network = new NioConnector(runtime, tls);
    Answers answers = new Answers();
    builder.transport(
        runtime,
        (address, listener) ->
            network.connect(address, new AnswerListener(listener, address, answers)));
    return new Client(builder.build(), answers);
  }

  private static SSLContext trusting(Path caFile) {
    try {
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      for (Certificate certificate : PemFile.read(caFile).certificates()) {
        trusted.setCertificateEntry("ca-" + trusted.size(), certificate);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(trusted);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException("caFile " + caFile + ": " + e.getMessage(), e);
    }
  }

  @Override
  public OutcomeException classify(Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    if (failure instanceof SessionLostException) {
      return new OutcomeException(false, "session-lost", message);
    } else if (failure instanceof LeaseLostException) {
      return new OutcomeException(false, "lease-lost", message);
    } else if (failure instanceof ClientClosedException) {
      return new OutcomeException(false, "closed", message);
    } else if (failure instanceof UnavailableException) {
      return new OutcomeException(true, "unavailable", message);
    } else if (failure instanceof RefusedException refused) {
      return new OutcomeException(true, refused.code(), message);
    } else if (failure instanceof IllegalArgumentException) {
      return new OutcomeException(true, "invalid-request", message);
    }
    return new OutcomeException(false, "outcome-unknown", failure.toString());
  }

  private static final class Client implements DriverServer.Extended {
    private final HoldfastClient client;
    private final CurrentSession session;
    private final Answers answers;
    private final Map<Watch, CompletableFuture<?>> observations = new ConcurrentHashMap<>();

    Client(HoldfastClient client, Answers answers) {
      this.client = client;
      this.session = new CurrentSession(client);
      this.answers = answers;
    }

    @Override
    public Answers answers() {
      return answers;
    }

    @Override
    public CompletableFuture<Optional<Hold>> acquire(LockRequest request) {
      return inSession(
          open -> lock(open, request).tryAcquireAsync(request.timeout()),
          lease -> CompletableFuture.completedFuture(lease.map(LeaseHold::new)));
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
              CompletableFuture.completedFuture(
                  group.map(it -> new GroupHold(it, request.lock()))));
    }

    @Override
    public CompletableFuture<Optional<Hold>> acquireScoped(LockRequest request) {
      return inSession(
          open -> startWork(lock(open, request), request.timeout()),
          CompletableFuture::completedFuture);
    }

    /** The work ignores its lease, and succeeds when the hold is released. */
    private static CompletableFuture<Optional<Hold>> startWork(
        DistributedLock lock, Duration wait) {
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

    private static DistributedLock lock(Session session, LockRequest request) {
      DistributedLock named = session.lock(request.lock()).owner(request.owner());
      DistributedLock lock = request.cached() ? named.cached() : named;
      return switch (request.mode()) {
        case EXCLUSIVE -> lock;
        case SHARED -> lock.shared();
        case SEMAPHORE -> lock.semaphore(request.limit(), request.permits());
      };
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

    /**
     * Cancelling a dependent future does not reach the library's own, so this passes it on. A grant
     * that was already on its way through this driver is released.
     */
    private <T> CompletableFuture<Optional<Hold>> inSession(
        Function<Session, CompletableFuture<T>> ask,
        Function<T, CompletableFuture<Optional<Hold>>> finish) {
      CompletableFuture<Optional<Hold>> result = new CompletableFuture<>();
      var unused =
          session
              .get()
              .exceptionally(Client::noSession)
              .thenCompose(
                  open -> {
                    CompletableFuture<T> asked = ask.apply(open);
                    var unusedCancel = result.whenComplete((hold, failure) -> asked.cancel(false));
                    return asked.thenCompose(finish);
                  })
              .whenComplete(
                  (hold, failure) -> {
                    if (failure != null) {
                      result.completeExceptionally(failure);
                    } else if (!result.complete(hold) && hold.isPresent()) {
                      var unusedRelease = hold.get().release();
                    }
                  });
      return result;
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
          .thenApply(state -> first(state).map(it -> new Leader(it.token(), state.value())));
    }

    @Override
    public CompletableFuture<Optional<Hold>> observe(
        String lock, Consumer<Optional<Leader>> report) {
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
    public CompletableFuture<Reading> read(String lock) {
      return client
          .reads()
          .lockAsync(lock)
          .thenApply(
              state ->
                  first(state)
                      .map(it -> new Reading(it.token(), it.owner(), state.waiting()))
                      .orElseGet(() -> new Reading(0, "", state.waiting())));
    }

    private static Optional<LockInfo.Holder> first(LockInfo state) {
      return state.holders().stream().findFirst();
    }

    @Override
    public CompletableFuture<Void> close() {
      // The library does not call a listener when it is closed.
      OutcomeException closed = new OutcomeException(false, "closed", "the client was closed");
      observations.values().forEach(observation -> observation.completeExceptionally(closed));
      return client.closeAsync();
    }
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

  private record LeaseHold(Lease lease, Supplier<CompletableFuture<Void>> end)
      implements DriverServer.Notifying {
    LeaseHold(Lease lease) {
      this(lease, lease::releaseAsync);
    }

    @Override
    public String lock() {
      return lease.lock();
    }

    @Override
    public long token() {
      return lease.token();
    }

    @Override
    public long remainingNanos() {
      return lease.remaining().toNanos();
    }

    @Override
    public CompletableFuture<Void> release() {
      return end.get();
    }

    @Override
    public void listen(Runnable atRisk, Consumer<String> lost) {
      lease.onAtRisk(atRisk).onLost(reason -> lost.accept(word(reason)));
    }

    private static String word(LossReason reason) {
      return reason.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
