package io.holdfast.chaos.workload;

import static io.holdfast.chaos.workload.Loops.ifPresent;
import static java.util.concurrent.CompletableFuture.allOf;
import static java.util.concurrent.CompletableFuture.anyOf;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.chaos.driver.CallControl;
import io.holdfast.chaos.driver.CallKind;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.history.LockMark;
import io.holdfast.chaos.report.Captions;
import io.holdfast.chaos.workload.Caller.Held;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A scene that finds what a call leaves behind when it ends early: because it is cancelled, times
 * out, loses its connection, or its client dies. Each round ends the call at another moment. Then a
 * rival must get the lock, while the caller's client stays open, because closing it would hide a
 * leak.
 *
 * <p>While an acquire waits for a held lock, one or two others queue behind it, and must not be
 * granted the lock early. With leases, the clients ask for a TTL of at most 3 s.
 *
 * <p>No client tries without waiting, so a lock that stays taken for one lease contradicts nothing.
 */
final class AbortedCall {
  private static final double OPERATIONS_PER_ROUND = 4;
  private static final int ROUND_TRIPS_MAX = 8;

  /** Each unknown outcome on a lock makes the checker's search of that lock more expensive. */
  private static final int ROUNDS_PER_LOCK = 8;

  /** The wait of an acquire that is meant to time out. */
  private static final int WAIT_STEPS = 4;

  /** The time for an acquire, and for two more behind it, to reach the queue. */
  private static final int QUEUE_STEPS = 3;

  /** The time that a library gets to react, before the scene goes on without that. */
  private static final int REACTION_STEPS = 2;

  private static final int RESPONSE_STEPS_MAX = 20;

  /** About the time that a release takes to reach a waiter. */
  private static final long RACE_NANOS_MAX = 5_000_000;

  /** Where the call is. */
  enum Place {
    /** In each request in turn of an acquire of a free lock. */
    FREE(0),
    /** The same for a held lock. */
    HELD(1),
    /** At each {@link Moment} in turn. */
    QUEUE(2),
    /** In each request in turn of a release. */
    RELEASE(0);

    /** The clients that wait behind the call. */
    private final int followers;

    Place(int followers) {
      this.followers = followers;
    }
  }

  /** When a waiter leaves the queue. */
  private enum Moment {
    /** The holder keeps the lock for some time afterwards. */
    WHILE_HELD,
    /** The holder has released, but the waiter's traffic is delayed. */
    GRANT_IN_FLIGHT,
    /** The waiter has heard of the release, and its next request is held back. */
    WOKEN,
    /** Within milliseconds of the release. */
    RACE
  }

  private final CallScenes scenes;
  private final WorkloadContext context;
  private final CallKind kind;
  private final Place place;
  private final String name;
  private final Caller rival;
  private final List<Caller> followers = new ArrayList<>();
  private Caller caller;
  private String lock;
  private int rounds;

  /** Those before the next stall. A cancellation begins with -1, which is before the call. */
  private int roundTrips;

  AbortedCall(CallScenes scenes, CallKind kind, Place place) {
    this.scenes = scenes;
    this.context = scenes.context;
    this.kind = kind;
    this.place = place;
    this.name = (kind + "." + place).toLowerCase(Locale.ROOT).replace('_', '-');
    this.lock = context.prefix() + name + ".0";
    this.caller = scenes.caller(name + "-caller");
    this.rival = scenes.caller(name + "-rival");
    for (int number = 0; number < place.followers; number++) {
      followers.add(scenes.caller(name + "-follower-" + number));
    }
  }

  /** Returns what finishes the scene. */
  Supplier<CompletableFuture<Void>> start() {
    scenes.loops.repeat(this::round, OPERATIONS_PER_ROUND);
    return this::finish;
  }

  /** A library may also leave a lock taken only for its own client. */
  private CompletableFuture<Void> finish() {
    Supplier<CompletableFuture<Void>> nothing = () -> completedFuture(null);
    boolean asksCaller = CallKind.OF_DRIVER.contains(kind);
    return scenes
        .finalAcquire(
            rival, lock, asksCaller ? () -> scenes.finalAcquire(caller, lock, nothing) : nothing)
        .thenCompose(
            done -> Caller.closeAll(Stream.concat(Stream.of(caller, rival), followers.stream())));
  }

  /** The first hold connects the client, so that the round trips are those of the call alone. */
  private CompletableFuture<Void> round() {
    lock = context.prefix() + name + "." + rounds++ / ROUNDS_PER_LOCK;
    return scenes
        .obtain(caller, lock)
        .thenCompose(held -> ifPresent(held, this::play))
        .thenCompose(done -> scenes.obtain(rival, lock))
        .thenCompose(held -> ifPresent(held, rival::giveBack));
  }

  private CompletableFuture<Void> play(Held held) {
    return switch (place) {
      case RELEASE -> inRequest(() -> release(held), new CompletableFuture<>());
      case FREE ->
          caller
              .giveBack(held)
              .thenCompose(done -> inRequest(this::acquire, new CompletableFuture<>()));
      case HELD, QUEUE ->
          caller
              .giveBack(held)
              .thenCompose(done -> scenes.obtain(rival, lock))
              .thenCompose(first -> ifPresent(first, this::behind));
    };
  }

  private CompletableFuture<Optional<Held>> acquire() {
    Duration wait = kind == CallKind.WAIT ? scenes.steps(WAIT_STEPS) : scenes.ttl;
    return scenes.acquire(caller, lock, wait);
  }

  private CompletableFuture<Optional<Held>> release(Held held) {
    return caller.giveBack(held).thenApply(done -> Optional.empty());
  }

  /**
   * Stalls the call one round trip later than in the last round, and ends it there.
   *
   * @param queued completes when a call that has not stalled has no more requests
   */
  private CompletableFuture<Void> inRequest(
      Supplier<CompletableFuture<Optional<Held>>> start, CompletableFuture<Void> queued) {
    int before = roundTrips;
    int first = kind == CallKind.CANCEL ? -1 : 0;
    roundTrips = before < ROUND_TRIPS_MAX ? before + 1 : first;
    if (before < 0) {
      mark(caller.process(), "cancelled its acquire before the call");
      CallControl.of(caller.driver()).cancelNextAcquire();
      return new Call(start).end();
    }
    String when =
        before == 0
            ? "in its first request"
            : "in its request after " + Captions.count(before, "round trip");
    CompletableFuture<Void> began = new CompletableFuture<>();
    LockDriver.Stall stall = caller.driver().stallAfter(before, () -> began.complete(null));
    Call call = new Call(start);
    return anyOf(began, call.returned, queued)
        .thenCompose(
            any -> {
              if (!began.isDone() || call.returned.isDone()) {
                roundTrips = first;
                stall.end();
              }
              return call.abort(began.isDone() ? when : "while it waited");
            })
        .whenComplete((done, failure) -> stall.end())
        .thenCompose(done -> call.end());
  }

  /** The caller and its followers ask for a lock that the rival holds. */
  private CompletableFuture<Void> behind(Held first) {
    CompletableFuture<Void> release = new CompletableFuture<>();
    CompletableFuture<Void> released = scenes.keep(rival, first, release);
    List<CompletableFuture<?>> parts = new ArrayList<>(List.of(released));
    for (Caller follower : followers) {
      parts.add(scenes.pause(parts.size()).thenCompose(due -> follow(follower)));
    }
    CompletableFuture<Void> queued = scenes.pause(QUEUE_STEPS);
    CompletableFuture<?> left =
        place == Place.HELD ? inRequest(this::acquire, queued) : leave(queued, release, released);
    // A follower that takes the leaver for the holder is granted the lock in this time.
    parts.add(
        scenes
            .atMost(RESPONSE_STEPS_MAX / 2, left)
            .thenCompose(done -> scenes.pause(REACTION_STEPS))
            .whenComplete((done, failure) -> release.complete(null)));
    parts.add(left);
    return allOf(parts.toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<Void> follow(Caller follower) {
    return scenes
        .acquire(follower, lock, scenes.ttl)
        .thenCompose(held -> ifPresent(held, it -> scenes.keep(follower, it, scenes.pause(1))));
  }

  private CompletableFuture<Void> leave(
      CompletableFuture<Void> queued,
      CompletableFuture<Void> release,
      CompletableFuture<Void> released) {
    Moment moment = Moment.values()[(rounds - 1) % Moment.values().length];
    Call call = new Call(this::acquire);
    return queued
        .thenCompose(
            due ->
                switch (moment) {
                  case WHILE_HELD -> call.abort("while it waited");
                  case GRANT_IN_FLIGHT -> {
                    caller.driver().pause(scenes.steps(REACTION_STEPS + 1).toNanos());
                    release.complete(null);
                    yield scenes
                        .atMost(1, released)
                        .thenCompose(done -> call.abort("before it heard of a release"));
                  }
                  case WOKEN -> {
                    CompletableFuture<Void> began = new CompletableFuture<>();
                    LockDriver.Stall stall =
                        caller.driver().stallAfter(0, () -> began.complete(null));
                    release.complete(null);
                    yield scenes
                        .atMost(1, anyOf(began, call.returned))
                        .thenCompose(done -> call.abort("just after a release"))
                        .whenComplete((done, failure) -> stall.end());
                  }
                  case RACE -> race(call, release);
                })
        .thenCompose(done -> call.end());
  }

  private CompletableFuture<Void> race(Call call, CompletableFuture<Void> release) {
    long leadNanos = context.environment().random().nextLong(RACE_NANOS_MAX);
    long leftNanos = kind == CallKind.WAIT ? call.nanosToTimeout() : 0;
    return scenes
        .loops
        .pause(Math.max(0, leftNanos - leadNanos))
        .thenRun(() -> release.complete(null))
        .thenCompose(sent -> scenes.loops.pause(leadNanos))
        .thenCompose(due -> call.abort("at the moment of a release"));
  }

  private void mark(long process, String clause) {
    LockMark.ABORTED.record(context.recorder(), lock, "process " + process + " " + clause);
    scenes.played(kind);
  }

  /** The call of one round. */
  private final class Call {
    private final long process = caller.process();
    private final long beganNanos = context.environment().nowNanos();
    private final Caller own = caller;
    private final CompletableFuture<Optional<Held>> returned;

    Call(Supplier<CompletableFuture<Optional<Held>>> start) {
      this.returned = start.get();
    }

    /** Gives back a grant that came all the same. No stall may hold that release back. */
    CompletableFuture<Void> end() {
      return returned.thenCompose(held -> ifPresent(held, own::giveBack));
    }

    long nanosToTimeout() {
      return beganNanos + scenes.steps(WAIT_STEPS).toNanos() - context.environment().nowNanos();
    }

    /** Ends the call unless it has returned, and gives the library time to react. */
    CompletableFuture<Void> abort(String when) {
      if (returned.isDone()) {
        return completedFuture(null);
      }
      CallControl control = CallControl.of(caller.driver());
      String call = place == Place.RELEASE ? "release, " : "acquire, ";
      CompletableFuture<?> reacted =
          switch (kind) {
            case CANCEL -> {
              mark(process, "cancelled its acquire " + when);
              control.cancelAcquires();
              yield scenes.pause(REACTION_STEPS);
            }
            case WAIT -> {
              mark(process, "was left to time out " + when);
              yield scenes.loops.pause(
                  Math.max(0, nanosToTimeout()) + scenes.steps(REACTION_STEPS).toNanos());
            }
            case BROKEN_CONNECTION -> {
              mark(process, "lost its connection and a response during its " + call + when);
              control.loseNextResponse();
              yield scenes.pause(RESPONSE_STEPS_MAX);
            }
            case DEATH -> {
              mark(process, "died during its " + call + when);
              control.die();
              caller = scenes.caller(name + "-caller");
              yield returned;
            }
            case MANY_LOCKS -> throw new IllegalStateException(kind + " ends no call");
          };
      return anyOf(reacted, returned).thenRun(() -> {});
    }
  }
}
