package io.holdfast.chaos.clients;

import static io.holdfast.chaos.clients.DriverProcess.request;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.clients.DriverProcess.Call;
import io.holdfast.chaos.driver.Answers;
import io.holdfast.chaos.driver.CallControl;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.Dialect;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.driver.OutcomeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One client that lives in a driver process. After a kill it is opened again in the next process.
 *
 * <p>Workloads read the validity of a hold synchronously, so this class keeps a lower bound: the
 * time at which it asked, plus the remaining time that the driver reported. It asks again at least
 * ten times a TTL. When the bound has passed, the workload drops the hold without a release,
 * although the client may still have it; so this class releases it.
 *
 * <p>Its state belongs to the workloads' loop.
 */
final class ProcessLocks implements LockDriver, CallControl, CallControl.Source {
  private static final int POLLS_PER_TTL = 10;

  /** A service may grant far less than a long TTL. */
  private static final long POLL_NANOS_MAX = 300_000_000;

  /** After a longer wait the bound from the acquire itself is too weak to record. */
  private static final long FRESH_NANOS = 50_000_000;

  /**
   * @param name unique in the run
   * @param leases whether holds expire
   */
  record Setup(
      String name,
      ClientOptions options,
      ClientProcesses.Access access,
      boolean leases,
      GrantFields grants) {}

  private final ClientHost host;
  private final Setup setup;
  private final Executor loop;
  private final Gate network = new Gate();
  private final Map<Long, RemoteHold> holds = new HashMap<>();
  private final Map<Long, CompletableFuture<Optional<Hold>>> acquires = new HashMap<>();
  private final Map<Long, CompletableFuture<Void>> releases = new HashMap<>();
  private final AtomicInteger lostResponses = new AtomicInteger();
  private final Answers answers = new Answers();
  private List<String> peers = List.of();
  private List<String> endpoints = List.of();
  private @Nullable Relay relay;
  private @Nullable DriverProcess openedIn;
  private CompletableFuture<JsonNode> opening = new CompletableFuture<>();
  private Runnable onSessionLost = () -> {};
  private boolean polling;
  private boolean cancelsNext;
  private int sharedThreads;
  private volatile boolean crashed;
  private volatile @Nullable RequestStall stall;

  private ProcessLocks(ClientHost host, Setup setup, Executor loop) {
    this.host = host;
    this.setup = setup;
    this.loop = loop;
  }

  /** Opens a client whose relay refuses connections to the peers that are not reachable. */
  static ProcessLocks open(
      ClientHost host,
      List<String> peers,
      Predicate<String> reachable,
      Setup setup,
      Executor loop) {
    ProcessLocks client = new ProcessLocks(host, setup, loop);
    Dialect dialect = setup.access().dialect();
    try {
      client.relay =
          dialect == null
              ? null
              : Relay.to(
                  peers,
                  dialect,
                  (peer, to, data) -> reachable.test(peer) && client.passes(peer, to, data));
    } catch (IOException e) {
      throw new UncheckedIOException("no loopback port for the relay of " + setup.name(), e);
    }
    client.peers = peers;
    client.endpoints = client.relay == null ? peers : client.relay.endpoints();
    host.clients().add(client);
    return client;
  }

  private boolean passes(String peer, Relay.Direction direction, byte[] data)
      throws InterruptedException {
    RequestStall current = stall;
    if (current != null && !current.pass(direction, data)) {
      lostResponses.incrementAndGet();
      if (relay != null) {
        relay.disconnect();
      }
      return false;
    }
    network.pass();
    host.network().pass();
    host.linkTo(peer).pass();
    return !crashed;
  }

  private ObjectNode own(String op) {
    return request(op).put("client", setup.name());
  }

  /** Continues on the loop when the client is open in the host's current process. */
  private <T> CompletableFuture<T> whenOpen(Function<DriverProcess, CompletableFuture<T>> next) {
    DriverProcess process = host.process();
    if (process != openedIn) {
      // Ids begin again in a new process, and the old one's leases are nobody's to release.
      holds.clear();
      acquires.clear();
      ObjectNode open =
          own("open")
              .put("ttlMillis", setup.options().sessionTtl().toMillis())
              .put("requestTimeoutMillis", setup.options().requestTimeout().toMillis());
      endpoints.forEach(open.putArray("endpoints")::add);
      setup.access().openFields().forEach(open::put);
      openedIn = process;
      var unused = process.ended().thenRunAsync(() -> died(process), loop);
      opening = process.call(open).answer();
    }
    return opening.isDone()
        ? opening.thenCompose(open -> next.apply(process))
        : opening.thenComposeAsync(open -> next.apply(process), loop);
  }

  @Override
  public CompletableFuture<Optional<Hold>> acquire(LockRequest wanted) {
    return acquire(wanted, result -> {});
  }

  @Override
  public CompletableFuture<Optional<Hold>> acquire(LockRequest wanted, LateRelease listener) {
    return whenOpen(process -> acquire(process, wanted, listener));
  }

  private CompletableFuture<Optional<Hold>> acquire(
      DriverProcess process, LockRequest wanted, LateRelease listener) {
    ObjectNode request =
        own("acquire")
            .put("lock", setup.access().lockPrefix() + wanted.lock())
            .put("owner", wanted.owner())
            .put("mode", wanted.mode().name().toLowerCase(Locale.ROOT))
            // Rounded up, because 0 means another operation: a single try.
            .put("waitMillis", wanted.timeout().plusNanos(999_999).toMillis());
    if (wanted.mode() == LockRequest.Mode.SEMAPHORE) {
      request.put("limit", wanted.limit()).put("permits", wanted.permits());
    }
    if (wanted.cached()) {
      request.put("cached", true);
    }
    if (cancelsNext) {
      request.put("cancelled", true);
      cancelsNext = false;
    }
    if (sharedThreads > 0) {
      request.put("thread", "thread-" + sharedThreads);
    }
    int lostBefore = lostResponses.get();
    long sentNanos = System.nanoTime();
    Call call = process.call(request);
    CompletableFuture<Optional<Hold>> result = new CompletableFuture<>();
    acquires.put(call.id(), result);
    var unused =
        call.answer()
            .whenCompleteAsync(
                (answer, failure) -> {
                  acquires.remove(call.id(), result);
                  failIfResponseWasLost(lostBefore, result);
                  String outcome = failure == null ? answer.path("result").asText() : "";
                  Optional<String> breach =
                      outcome.equals("granted")
                          ? setup.grants().breach(wanted.mode(), answer)
                          : Optional.empty();
                  if (failure != null) {
                    result.completeExceptionally(failure);
                  } else if (breach.isPresent()) {
                    host.breached(breach.get());
                    result.completeExceptionally(unknown("protocol-breach", breach.get()));
                  } else if (outcome.equals("granted")) {
                    note(Answers.Call.ACQUIRE, wanted.lock(), answer);
                    long token = answer.path("token").asLong();
                    RemoteHold hold =
                        new RemoteHold(process, call.id(), wanted.lock(), token, listener);
                    granted(hold, sentNanos, answer, result);
                  } else if (outcome.equals("busy")) {
                    note(Answers.Call.ACQUIRE, wanted.lock(), answer);
                    result.complete(Optional.empty());
                  } else if (outcome.equals("cancelled")) {
                    result.completeExceptionally(unknown("cancelled", "the call was cancelled"));
                  } else {
                    result.completeExceptionally(unknown("unexpected-result", answer.toString()));
                  }
                },
                loop);
    return result;
  }

  /**
   * A library that repeats its request may take the first attempt's effect for another client's.
   */
  private void failIfResponseWasLost(int lostBefore, CompletableFuture<?> result) {
    if (lostResponses.get() != lostBefore) {
      result.completeExceptionally(
          unknown("connection-broken", "the harness broke the connection during the call"));
    }
  }

  private void granted(
      RemoteHold hold, long sentNanos, JsonNode answer, CompletableFuture<Optional<Hold>> result) {
    host.served(sentNanos);
    hold.extend(sentNanos, answer);
    hold.renews = answer.path("renews").asBoolean();
    Runnable deliver =
        () -> {
          // The history has no way to say "granted, but never certain".
          if (hold.remainingNanos() == 0 || result.isDone()) {
            hold.abandon();
            result.completeExceptionally(unknown("lease-lost", "the grant had no time remaining"));
          } else {
            if (hold.process == openedIn) {
              holds.put(hold.id, hold);
              pollLater();
            }
            result.complete(Optional.of(hold));
          }
        };
    if (!setup.leases() || System.nanoTime() - sentNanos < FRESH_NANOS) {
      deliver.run();
    } else {
      var unused = hold.refresh().thenRun(deliver);
    }
  }

  /** The driver knows a peer by the address of its relay. */
  private JsonNode note(Answers.Call call, String lock, JsonNode answer) {
    if (answer.hasNonNull("endpoint")) {
      String endpoint = answer.path("endpoint").asText();
      int index = endpoints.indexOf(endpoint);
      answers.note(call, lock, index < 0 ? endpoint : peers.get(index));
    }
    return answer;
  }

  @Override
  public Answers answers() {
    return answers;
  }

  private static OutcomeException unknown(String error, String message) {
    return new OutcomeException(false, error, message);
  }

  private void after(long nanos, Runnable task) {
    CompletableFuture.delayedExecutor(nanos, NANOSECONDS, loop).execute(task);
  }

  private void pollLater() {
    if (!polling && setup.leases() && !holds.isEmpty()) {
      polling = true;
      long nanos = setup.options().sessionTtl().toNanos() / POLLS_PER_TTL;
      after(Math.min(nanos, POLL_NANOS_MAX), this::poll);
    }
  }

  private void poll() {
    polling = false;
    for (RemoteHold hold : List.copyOf(holds.values())) {
      // Not before the bound, even if the hold is lost: the history may rely on it until then.
      if (hold.certainUntilNanos - System.nanoTime() <= 0 && !hold.retained) {
        hold.abandon();
      } else {
        var unused = hold.refresh();
      }
    }
    pollLater();
  }

  /** Any thread. The event may be another client's. */
  void onEvent(JsonNode event) {
    String kind = event.path("event").asText();
    if (kind.equals("lost")) {
      loop.execute(() -> lost(event));
    } else if (kind.equals("sessionLost") && event.path("client").asText().equals(setup.name())) {
      loop.execute(this::sessionLost);
    }
  }

  private void lost(JsonNode event) {
    RemoteHold hold = holds.get(event.path("lease").asLong());
    if (hold != null) {
      hold.lost = true;
      hold.loss.complete(Loss.NOTICED);
      if (!event.path("reason").asText().equals("revoked")) {
        onSessionLost.run();
      }
    }
  }

  private void died(DriverProcess process) {
    List.copyOf(holds.values()).stream()
        .filter(it -> it.process == process)
        .forEach(it -> it.loss.complete(Loss.CLIENT_DIED));
  }

  private void sessionLost() {
    cancelAcquires();
    OutcomeException lost = unknown("session-lost", "the session ended during the request");
    List.copyOf(acquires.values()).forEach(it -> it.completeExceptionally(lost));
  }

  @Override
  public CallControl control() {
    return this;
  }

  @Override
  public void cancelAcquires() {
    for (long id : acquires.keySet()) {
      if (openedIn != null) {
        openedIn.call(request("cancel").put("call", id));
      }
    }
  }

  @Override
  public void cancelNextAcquire() {
    cancelsNext = true;
  }

  @Override
  public void shareNewThread() {
    sharedThreads++;
  }

  @Override
  public void loseNextResponse() {
    RequestStall current = stall;
    if (current != null) {
      current.loseNextResponse();
    }
  }

  @Override
  public void die() {
    crash();
    OutcomeException dead = unknown("client-killed", "the client died during the call");
    List.copyOf(acquires.values()).forEach(it -> it.completeExceptionally(dead));
    List.copyOf(releases.values()).forEach(it -> it.completeExceptionally(dead));
  }

  @Override
  public void onSessionLost(Runnable listener) {
    onSessionLost = listener;
  }

  @Override
  public CompletableFuture<Reading> read(String lock) {
    ObjectNode read = own("read").put("lock", setup.access().lockPrefix() + lock);
    return whenOpen(process -> process.call(read).answer())
        .thenApply(answer -> note(Answers.Call.READ, lock, answer))
        .thenApply(
            answer ->
                new Reading(
                    answer.path("token").asLong(),
                    answer.path("owner").asText(""),
                    answer.path("waiting").asInt()));
  }

  /** Other clients share the process, so only the traffic stops. The service sees no difference. */
  @Override
  public void pause(long nanos) {
    network.shut();
    after(nanos, network::open);
  }

  @Override
  public boolean canStall() {
    return relay != null;
  }

  @Override
  public Stall stallAfter(int roundTrips, Runnable onStalled) {
    RequestStall next = new RequestStall(roundTrips, () -> loop.execute(onStalled));
    stall = next;
    return next;
  }

  /** Breaks the connections for good, and closes the client once its session must have expired. */
  @Override
  public void crash() {
    crashed = true;
    died(host.process());
    holds.clear();
    if (relay != null) {
      relay.disconnect();
    }
    after(
        2 * setup.options().sessionTtl().toNanos(),
        () -> {
          var unused = close();
        });
  }

  @Override
  public CompletableFuture<Void> close() {
    holds.clear();
    CompletableFuture<?> closed =
        openedIn == host.process()
            ? whenOpen(process -> process.call(own("close")).answer())
            : CompletableFuture.completedFuture(null);
    return closed.handle((answer, failure) -> true).thenRun(this::discard);
  }

  /** Frees the relay's ports. Any thread. */
  void discard() {
    host.clients().remove(this);
    if (relay != null) {
      relay.close();
    }
  }

  private final class RemoteHold implements Hold {
    private final DriverProcess process;
    private final long id;
    private final String lock;
    private final long token;
    private final LateRelease listener;
    private long certainUntilNanos = System.nanoTime();
    private boolean lost;
    private boolean retained;
    private boolean renews;
    private final CompletableFuture<Loss> loss = new CompletableFuture<>();
    private @Nullable CompletableFuture<Void> released;

    RemoteHold(DriverProcess process, long id, String lock, long token, LateRelease listener) {
      this.process = process;
      this.id = id;
      this.lock = lock;
      this.token = token;
      this.listener = listener;
    }

    void extend(long askedNanos, JsonNode answer) {
      long millis = answer.path("remainingMillis").asLong();
      long untilNanos = askedNanos + MILLISECONDS.toNanos(millis);
      lost = millis <= 0 || (lost && !retained);
      if (untilNanos - certainUntilNanos > 0) {
        certainUntilNanos = untilNanos;
      }
    }

    /** Never fails: without an answer the old bound stays. */
    CompletableFuture<Boolean> refresh() {
      long askedNanos = System.nanoTime();
      return process
          .call(request("remaining").put("lease", id))
          .answer()
          .handleAsync(
              (answer, failure) -> {
                if (failure == null) {
                  extend(askedNanos, answer);
                }
                return failure == null;
              },
              loop);
    }

    @Override
    public String lock() {
      return lock;
    }

    @Override
    public long token() {
      return token;
    }

    @Override
    public boolean renews() {
      return renews;
    }

    @Override
    public long remainingNanos() {
      if (!setup.leases()) {
        return Long.MAX_VALUE;
      }
      lost |= certainUntilNanos - System.nanoTime() <= 0;
      return lost || released != null ? 0 : Math.max(0, certainUntilNanos - System.nanoTime());
    }

    /** Many libraries return normally from the release of a lease that has expired. */
    @Override
    public CompletableFuture<Void> release() {
      if (released == null && setup.leases() && remainingNanos() == 0) {
        abandon();
      }
      return sendRelease();
    }

    private CompletableFuture<Void> sendRelease() {
      if (released == null) {
        holds.remove(id, this);
        CompletableFuture<Void> result = new CompletableFuture<>();
        released = result;
        releases.put(id, result);
        int lostBefore = lostResponses.get();
        var unused =
            process
                .call(request("release").put("lease", id))
                .answer()
                .whenComplete(
                    (answer, failure) -> {
                      loop.execute(() -> releases.remove(id, result));
                      failIfResponseWasLost(lostBefore, result);
                      if (failure == null) {
                        note(Answers.Call.RELEASE, lock, answer);
                        result.complete(null);
                      } else {
                        result.completeExceptionally(failure);
                      }
                    });
      }
      return released;
    }

    /** A later release fails, or the history would say that the lock was held until then. */
    @Override
    public void abandon() {
      // A release for a killed process is sent nowhere.
      if (released == null && process.isAlive()) {
        listener.sent(sendRelease());
      }
      OutcomeException late = unknown("lease-lost", "the hold was given up before its release");
      released = sendRelease().thenCompose(done -> CompletableFuture.failedFuture(late));
    }

    @Override
    public void retain() {
      retained = true;
    }

    @Override
    public void onLoss(Consumer<Loss> onLoss) {
      if (process.ended().isDone()) {
        loss.complete(Loss.CLIENT_DIED);
      }
      var unused = loss.thenAccept(onLoss);
    }
  }
}
