package io.holdfast.chaos.workload;

import static io.holdfast.chaos.workload.Loops.ifPresent;
import static java.util.concurrent.CompletableFuture.allOf;
import static java.util.concurrent.CompletableFuture.anyOf;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.history.LockMark;
import io.holdfast.chaos.history.UnplayedScene;
import io.holdfast.chaos.report.Captions;
import io.holdfast.chaos.workload.Caller.Held;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A scene that finds a check-then-act in a client. The client stalls inside a call until a rival
 * holds the lock. Then the call goes on, and a third client asks for the lock, which the rival must
 * keep. Each round stalls one round trip later, until the call has no more.
 *
 * <p>If no rival gets the lock, the stall ends one TTL after the service should have freed it.
 * Without leases it ends after at most 1 s, and the clients release after half of the run's TTL, in
 * case the lock expires all the same.
 *
 * <p>The clients neither read nor try without waiting, so a delayed request that leaves the lock
 * taken for a while contradicts nothing.
 */
final class StalledCall {
  private static final int LOOKS_PER_TTL = 8;
  private static final double OPERATIONS_PER_ROUND = 6;

  /** The call that is stalled. */
  enum Kind {
    ACQUIRE("acquire", "its acquire", 1, 8),
    /** Of a lock whose holder has crashed, and whose lease has expired. */
    TAKEOVER("takeover", "its acquire of the expired lock", 1, 8),
    /** Whatever a holder sends. Renewals cannot be told apart, so the round trips never run out. */
    RENEWAL("hold", "its traffic as the holder", 1, 4),
    /** Also before its first request, because a client may check only its own clock. */
    RELEASE("release", "its release", 0, 8);

    private final String word;
    private final String call;
    private final int roundTripsMin;
    private final int roundTripsMax;

    Kind(String word, String call, int roundTripsMin, int roundTripsMax) {
      this.word = word;
      this.call = call;
      this.roundTripsMin = roundTripsMin;
      this.roundTripsMax = roundTripsMax;
    }
  }

  private final Loops loops;
  private final WorkloadContext context;
  private final Kind kind;
  private final Duration ttl;
  private final String lock;
  private final Caller stalled;
  private final Caller rival;
  private final Caller third;
  private int roundTrips = 1;
  private boolean isPlayed;
  private String unplayedWhy = "no round was completed before the run ended";

  private StalledCall(Loops loops, Kind kind) {
    this.loops = loops;
    this.context = loops.context;
    this.kind = kind;
    this.ttl = FormerHolderWorkload.shortTtl(context);
    this.lock = context.prefix() + "paused.in-" + kind.word;
    this.stalled = caller("stalled");
    this.rival = caller("rival");
    this.third = caller("third");
  }

  /** Starts these scenes, if clients like the given one can be stalled. */
  static List<StalledCall> start(Loops loops, LockDriver client, Kind... kinds) {
    if (!client.canStall()) {
      String why = "only clients in driver processes (--client-processes) can be stalled in a call";
      new UnplayedScene("stalled calls", why).record(loops.context.recorder());
      return List.of();
    }
    List<StalledCall> scenes = Stream.of(kinds).map(it -> new StalledCall(loops, it)).toList();
    scenes.forEach(it -> loops.repeat(it::round, OPERATIONS_PER_ROUND));
    return scenes;
  }

  /** Records which scenes were not played, and closes their clients. */
  static CompletableFuture<Void> finish(List<StalledCall> scenes) {
    for (StalledCall it : scenes) {
      if (!it.isPlayed) {
        new UnplayedScene("stalled " + it.kind.word, it.unplayedWhy).record(it.context.recorder());
      }
    }
    return Caller.closeAll(
        scenes.stream().flatMap(it -> Stream.of(it.stalled, it.rival, it.third)));
  }

  /** Without leases nothing may expire, so the user's TTL stays. */
  private Caller caller(String role) {
    Duration asked = context.has(Capability.LEASES) ? ttl : context.load().sessionTtl();
    return new Caller(context, context.newDriver(kind.word + "-" + role, asked));
  }

  private long leaseNanos() {
    return context.leases().granted(ttl).toNanos();
  }

  private long freedNanos() {
    return context.leases().freedAfter(ttl).toNanos();
  }

  private CompletableFuture<Void> look() {
    return loops.pause(ttl.toNanos() / LOOKS_PER_TTL);
  }

  /** Also ends with the workload, so that no scene makes a run longer. */
  private CompletableFuture<Void> await(long nanosMax, BooleanSupplier condition) {
    return nanosMax <= 0 || loops.isDraining() || condition.getAsBoolean()
        ? completedFuture(null)
        : look().thenCompose(over -> await(nanosMax - ttl.toNanos() / LOOKS_PER_TTL, condition));
  }

  private CompletableFuture<Optional<Held>> acquire(Caller caller) {
    return caller.acquire(LockRequest.exclusive(lock, caller.owner(), ttl.dividedBy(2)));
  }

  private CompletableFuture<Void> round() {
    return switch (kind) {
      case ACQUIRE -> new Round().inAcquire();
      case TAKEOVER ->
          expire()
              .thenCompose(
                  isExpired -> isExpired ? new Round().inAcquire() : completedFuture(null));
      case RENEWAL ->
          acquire(stalled).thenCompose(held -> ifPresent(held, it -> new Round().inRenewal(it)));
      case RELEASE ->
          acquire(stalled).thenCompose(held -> ifPresent(held, it -> new Round().inRelease(it)));
    };
  }

  /** Lets a holder crash, and waits for the end of its lease. Returns whether that worked. */
  private CompletableFuture<Boolean> expire() {
    Caller victim = caller("victim");
    return acquire(victim)
        .thenCompose(
            held -> {
              victim.driver().crash();
              return await(freedNanos() + leaseNanos() / LOOKS_PER_TTL, () -> false)
                  .thenApply(over -> held.isPresent() && !loops.isDraining());
            });
  }

  /** One stall, which counts round trips from the creation of this object. */
  private final class Round {
    private final String who = "process " + stalled.process();
    private final long createdNanos = context.environment().nowNanos();
    private final CompletableFuture<Void> began = new CompletableFuture<>();
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private final LockDriver.Stall stall =
        stalled.driver().stallAfter(roundTrips, () -> began.complete(null));
    private boolean isResumed;

    CompletableFuture<Void> inAcquire() {
      CompletableFuture<Optional<Held>> call = acquire(stalled);
      return allOf(
          play(call.thenApply(held -> held.isPresent() && stall.sawRequest()), () -> call),
          call.thenCompose(held -> ifPresent(held, it -> keep(stalled, it))));
    }

    CompletableFuture<Void> inRelease(Held held) {
      CompletableFuture<Void> call = stalled.giveBack(held);
      return play(
          call.thenApply(done -> stalled.process() == held.process() && stall.sawRequest()),
          () -> call);
    }

    /** A client that lets its lease run out without a request has no renewals. */
    CompletableFuture<Void> inRenewal(Held held) {
      held.hold().retain();
      BooleanSupplier isExpired = () -> held.hold().remainingNanos() <= 0;
      CompletableFuture<Boolean> neverRenews =
          await((roundTrips + 1) * leaseNanos(), () -> began.isDone() || isExpired.getAsBoolean())
              .thenApply(done -> isExpired.getAsBoolean() && !stall.sawRequest());
      return allOf(
          play(neverRenews, () -> await(leaseNanos() / 2, () -> false)), keep(stalled, held));
    }

    /**
     * Plays the scene if the stall begins before the call ends.
     *
     * @param call ends with whether it has shown all its round trips
     * @param rest waits for the part of the call that follows the stall
     */
    private CompletableFuture<Void> play(
        CompletableFuture<Boolean> call, Supplier<CompletableFuture<?>> rest) {
      return anyOf(began, call)
          .thenCompose(first -> began.isDone() ? contend(rest) : call.thenAccept(this::unstalled))
          .whenComplete(
              (done, failure) -> {
                stall.end();
                over.complete(null);
              });
    }

    private void unstalled(boolean isComplete) {
      if (isComplete) {
        // With a single round trip, there is nothing to stall between.
        isPlayed |= roundTrips == kind.roundTripsMin;
        roundTrips = kind.roundTripsMin;
      } else if (!stall.sawRequest() && !loops.isDraining()) {
        unplayedWhy = "the client sent no request to its endpoints";
      }
    }

    private CompletableFuture<Void> contend(Supplier<CompletableFuture<?>> rest) {
      String when =
          roundTrips == 0
              ? "before the first request"
              : "after " + Captions.count(roundTrips, "round trip");
      LockMark.STALLED.record(
          context.recorder(),
          lock,
          "%s stalled %s of %s, because the harness held its request back"
              .formatted(who, when, kind.call));
      roundTrips = roundTrips < kind.roundTripsMax ? roundTrips + 1 : kind.roundTripsMin;
      unplayedWhy = "no other client got the lock during a stall";
      long nanosMax =
          context.has(Capability.LEASES) ? freedNanos() + leaseNanos() : ttl.toNanos() / 2;
      var unused = await(nanosMax, () -> isResumed).thenRun(this::resume);
      return takeOver()
          .thenCompose(
              held -> {
                isPlayed |= !isResumed;
                resume();
                return allOf(
                    ifPresent(held, it -> keep(rival, it)),
                    rest.get()
                        .thenCompose(done -> ifPresent(held, it -> challenge()))
                        .whenComplete((done, failure) -> over.complete(null)));
              });
    }

    private CompletableFuture<Optional<Held>> takeOver() {
      if (isResumed) {
        return completedFuture(Optional.empty());
      }
      CompletableFuture<Void> paced = look();
      return acquire(rival)
          .thenCompose(
              held ->
                  held.isPresent() ? completedFuture(held) : paced.thenCompose(due -> takeOver()));
    }

    private void resume() {
      if (!isResumed) {
        isResumed = true;
        LockMark.RESUMED.record(context.recorder(), lock, who + " went on with " + kind.call);
        stall.end();
      }
    }

    private CompletableFuture<Void> challenge() {
      return acquire(third).thenCompose(held -> ifPresent(held, third::giveBack));
    }

    /** Records each claim of the hold until the round is over, and then gives it back. */
    private CompletableFuture<Void> keep(Caller caller, Held held) {
      boolean claims = context.has(Capability.LEASES) && held.hold().remainingNanos() > 0;
      return over.isDone() || mayExpire() || (claims && !caller.certify(held))
          ? caller.giveBack(held)
          : anyOf(over, look()).thenCompose(due -> keep(caller, held));
    }

    /** Without leases the driver says nothing of its TTL, so a hold stays well within it. */
    private boolean mayExpire() {
      return !context.has(Capability.LEASES)
          && context.environment().nowNanos() - createdNanos
              >= context.load().sessionTtl().toNanos() / 2;
    }
  }
}
