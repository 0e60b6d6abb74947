package io.holdfast.chaos.failover;

import static io.holdfast.chaos.clients.DriverProcess.request;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.clients.DriverProcess.Call;
import io.holdfast.cli.http.ClientAccess;
import io.holdfast.fixtures.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The clients of one language in one set-up, during one fault. */
final class Cell {
  /** The default of every client, for the TTL and for the request timeout. */
  static final Duration DEFAULT_TTL = Duration.ofSeconds(10);

  /** They start at the peer that fails. One client would hide the later tries by its first. */
  static final List<Habit> AT_FAILING_PEER =
      List.of(
          new Habit("holder", true, false, List.of()),
          new Habit("reader", true, true, List.of()),
          new Habit("busy", true, false, List.of(0, 400, 800, 1_500, 3_000, 6_000)),
          new Habit("holder-trying-later", true, false, List.of(1_200)),
          new Habit("idle-trying-at-once", false, false, List.of(100)),
          new Habit("idle-trying-soon", false, false, List.of(2_000)),
          new Habit("idle-trying-late", false, false, List.of(9_000)));

  /** Behind a balancer, they start at a follower. */
  static final List<Habit> AT_FOLLOWER =
      List.of(
          new Habit("follower-holder", true, true, List.of()),
          new Habit("follower-busy", true, false, List.of(0, 700, 2_500)));

  private static final long READ_INTERVAL_MILLIS = 500;

  /** After so many requests, a client moves to the leader. */
  private static final int READS_TO_FOLLOW = 16;

  private final String name;
  private final SetUp setUp;
  private final Driver driver;
  private final List<String> endpoints;
  private final ClientAccess access;
  private final List<Habit> habits = new ArrayList<>();
  private final List<Held> leases = new CopyOnWriteArrayList<>();
  private final List<CompletableFuture<?>> pending = new CopyOnWriteArrayList<>();
  private final List<String> failedTries = new CopyOnWriteArrayList<>();
  private final List<String> lostLeases = new CopyOnWriteArrayList<>();
  private final AtomicInteger tries = new AtomicInteger();
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicLong slowestTryNanos = new AtomicLong();

  /**
   * What one client does.
   *
   * @param holds whether it has a lease before the fault; otherwise only a connection
   * @param reads whether it keeps reading: stale if its library can, and otherwise linearizably
   * @param tryMillis when it tries for a free lock, from the start of the fault
   */
  record Habit(String name, boolean holds, boolean reads, List<Integer> tryMillis) {}

  private record Held(String lock, long id) {}

  /**
   * What became of the clients.
   *
   * @param reads how many were answered during the fault
   */
  record Result(
      int leases,
      List<String> lostLeases,
      int tries,
      List<String> failedTries,
      long slowestTryMillis,
      int reads) {}

  /**
   * @param name unique in the table
   */
  Cell(String name, SetUp setUp, Driver driver, List<String> endpoints, ClientAccess access) {
    this.name = name;
    this.setUp = setUp;
    this.driver = driver;
    this.endpoints = endpoints;
    this.access = access;
  }

  SetUp setUp() {
    return setUp;
  }

  Driver driver() {
    return driver;
  }

  /** Opens a client for each habit, and lets it take its lease or connect. */
  void open(List<Habit> more) {
    habits.addAll(more);
    for (Habit habit : more) {
      ObjectNode open =
          about("open", habit)
              .put("ttlMillis", DEFAULT_TTL.toMillis())
              .put("requestTimeoutMillis", DEFAULT_TTL.toMillis())
              .put("defaultSession", true);
      // A new client stays at its first peer, so an idle one is given only the leader's address.
      (habit.holds() ? endpoints : endpoints.subList(0, 1))
          .forEach(open.putArray("endpoints")::add);
      access.caFile().ifPresent(file -> open.put("caFile", file.toString()));
      access.token().ifPresent(token -> open.put("token", token));
      pending.add(send(open).answer().thenCompose(opened -> begin(habit)));
    }
  }

  private CompletableFuture<?> begin(Habit habit) {
    List<CompletableFuture<?>> answers = new ArrayList<>();
    for (int read = 0; read < (habit.holds() ? READS_TO_FOLLOW : 1); read++) {
      answers.add(send(about("read", habit).put("lock", name)).answer());
    }
    if (habit.holds()) {
      String lock = clientOf(habit);
      Call acquire = acquire(habit, lock, -1);
      leases.add(new Held(lock, acquire.id()));
      answers.add(acquire.answer());
    }
    return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new));
  }

  /** Schedules the tries and the reads of a fault that starts now. */
  void schedule(ScheduledExecutorService clock) {
    boolean stale = driver.process().features().contains("staleRead");
    for (Habit habit : habits) {
      for (int millis : habit.tryMillis()) {
        var unused = clock.schedule(() -> tryOnce(habit, millis), millis, MILLISECONDS);
      }
      if (habit.reads()) {
        Runnable read =
            () -> {
              Call call = send(about("read", habit).put("lock", name).put("stale", stale));
              var unused = call.answer().thenRun(reads::incrementAndGet);
            };
        var unused = clock.scheduleAtFixedRate(read, 0, READ_INTERVAL_MILLIS, MILLISECONDS);
      }
    }
  }

  private void tryOnce(Habit habit, int atMillis) {
    String lock = clientOf(habit) + "/at-" + atMillis + "-ms";
    long began = System.nanoTime();
    Call call = acquire(habit, lock, 0);
    tries.incrementAndGet();
    pending.add(
        call.answer()
            .handle(
                (answer, failure) -> {
                  slowestTryNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
                  return (failure == null && answer.path("result").asText().equals("granted"))
                      ? leases.add(new Held(lock, call.id()))
                      : failedTries.add(lock + ": " + (failure == null ? answer : failure));
                }));
  }

  /** Waits for the calls so far; fails if one fails that is no try and no release. */
  void awaitCalls() {
    CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new))
        .orTimeout(Waits.TIMEOUT.toMillis(), MILLISECONDS)
        .join();
    pending.clear();
  }

  /** A lease was kept if the client still trusts it, and the service confirms its release. */
  void releaseAll() {
    for (Held held : leases) {
      pending.add(
          send(request("remaining").put("lease", held.id()))
              .answer()
              .thenCompose(remaining -> release(held, remaining))
              .exceptionally(failure -> lose(held, "its release failed: " + failure.getMessage())));
    }
  }

  private CompletableFuture<Boolean> release(Held held, JsonNode remaining) {
    if (remaining.path("remainingMillis").asLong() == 0 || driver.losses().containsKey(held.id())) {
      String reason = driver.losses().getOrDefault(held.id(), "no longer valid");
      return CompletableFuture.completedFuture(lose(held, reason));
    }
    return send(request("release").put("lease", held.id())).answer().thenApply(released -> true);
  }

  private boolean lose(Held held, String why) {
    return lostLeases.add(held.lock() + ": " + why);
  }

  void closeClients() {
    for (Habit habit : habits) {
      pending.add(send(about("close", habit)).answer().handle((closed, failure) -> true));
    }
  }

  Result result() {
    return new Result(
        leases.size(),
        List.copyOf(lostLeases),
        tries.get(),
        List.copyOf(failedTries),
        NANOSECONDS.toMillis(slowestTryNanos.get()),
        reads.get());
  }

  private Call acquire(Habit habit, String lock, long waitMillis) {
    return send(
        about("acquire", habit)
            .put("lock", lock)
            .put("owner", habit.name())
            .put("mode", "exclusive")
            .put("waitMillis", waitMillis));
  }

  private ObjectNode about(String op, Habit habit) {
    return request(op).put("client", clientOf(habit));
  }

  private String clientOf(Habit habit) {
    return name + "/" + habit.name();
  }

  private Call send(ObjectNode request) {
    return driver.process().call(request);
  }
}
