package io.holdfast.chaos.workload;

import static java.util.concurrent.CompletableFuture.anyOf;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.chaos.driver.CallKind;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.history.UnplayedScene;
import io.holdfast.chaos.workload.AbortedCall.Place;
import io.holdfast.chaos.workload.Caller.Held;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The scenes for the {@linkplain CallKind further kinds of call}, and the steps that they share.
 */
final class CallScenes {
  /** A call that was given up may keep its lock for a TTL, so a long one would leave few rounds. */
  private static final Duration TTL_MAX = Duration.ofSeconds(3);

  private static final int STEPS_PER_TTL = 20;

  /** For how long the scenes go on after the other workloads, if one has yet to be played. */
  private static final Duration ENCORE_MAX = Duration.ofSeconds(45);

  final Loops loops;
  final WorkloadContext context;
  final Duration ttl;
  private final List<Supplier<CompletableFuture<Void>>> finals = new ArrayList<>();
  private final Set<CallKind> unplayed = EnumSet.noneOf(CallKind.class);
  private final CompletableFuture<Void> requiredPlayed = new CompletableFuture<>();

  /** Starts the scenes of the kinds that the run may use. */
  CallScenes(Loops loops) {
    this.loops = loops;
    this.context = loops.context;
    Duration asked = context.load().sessionTtl();
    this.ttl = asked.compareTo(TTL_MAX) > 0 ? TTL_MAX : asked;
    unplayed.addAll(kindsOf(context));
    for (CallKind kind : unplayed) {
      finals.addAll(
          switch (kind) {
            case WAIT, CANCEL -> aborted(kind, Place.FREE, Place.HELD, Place.QUEUE);
            case BROKEN_CONNECTION, DEATH -> aborted(kind, Place.FREE, Place.RELEASE);
            case MANY_LOCKS -> List.of(new ManyHolds(this).start());
          });
    }
  }

  static Set<CallKind> kindsOf(WorkloadContext context) {
    return context.environment() instanceof CallKind.Source source ? source.callKinds() : Set.of();
  }

  private List<Supplier<CompletableFuture<Void>>> aborted(CallKind kind, Place... places) {
    return List.of(places).stream().map(it -> new AbortedCall(this, kind, it).start()).toList();
  }

  /** Takes the scenes' locks once more, closes their clients, and records what was not played. */
  CompletableFuture<Void> finish() {
    for (CallKind kind : unplayed) {
      boolean isRequired = CallKind.OF_DRIVER.contains(kind);
      String advice =
          isRequired
              ? "; use a less busy machine, or switch '%s' off in the driver (docs/driver-kit.md)"
                  .formatted(kind.enabledBy())
              : "";
      String why = "no round got that far before the run ended" + advice;
      new UnplayedScene(kind.scene(), why, isRequired).record(context.recorder());
    }
    return CompletableFuture.allOf(
        finals.stream().map(Supplier::get).toArray(CompletableFuture[]::new));
  }

  void played(CallKind kind) {
    unplayed.remove(kind);
    if (!lacksRequired()) {
      requiredPlayed.complete(null);
    }
  }

  private boolean lacksRequired() {
    return unplayed.stream().anyMatch(CallKind.OF_DRIVER::contains);
  }

  /** Completes when the driver's kinds have been played. Faults and load may have spoilt them. */
  CompletableFuture<?> encore() {
    return lacksRequired()
        ? anyOf(requiredPlayed, loops.pause(ENCORE_MAX.toNanos()))
        : completedFuture(null);
  }

  /** Without leases nothing may expire, so the user's TTL stays. */
  Caller caller(String name) {
    Duration asked = context.has(Capability.LEASES) ? ttl : context.load().sessionTtl();
    return new Caller(context, context.newDriver(name, asked));
  }

  /** The scenes' unit of time. */
  Duration steps(int count) {
    return ttl.multipliedBy(count).dividedBy(STEPS_PER_TTL);
  }

  CompletableFuture<Void> pause(int steps) {
    return loops.pause(steps(steps).toNanos());
  }

  /** Waits for something that may not happen. */
  CompletableFuture<?> atMost(int steps, CompletableFuture<?> wanted) {
    return anyOf(wanted, pause(steps));
  }

  CompletableFuture<Optional<Held>> acquire(Caller caller, String lock, Duration wait) {
    return caller.acquire(LockRequest.exclusive(lock, caller.owner(), wait));
  }

  /** Asks until the lock is granted, or the workload ends. The history shows a stuck lock. */
  CompletableFuture<Optional<Held>> obtain(Caller caller, String lock) {
    if (loops.isDraining()) {
      return completedFuture(Optional.empty());
    }
    CompletableFuture<Void> paced = pause(2);
    return acquire(caller, lock, ttl)
        .thenCompose(
            held ->
                held.isPresent()
                    ? completedFuture(held)
                    : paced.thenCompose(due -> obtain(caller, lock)));
  }

  /** Whether a hold that began at this time must end, because the driver says nothing of a TTL. */
  boolean mayExpire(long sinceNanos) {
    return !context.has(Capability.LEASES)
        && !context.tiesToConnections()
        && context.environment().nowNanos() - sinceNanos
            >= context.load().sessionTtl().toNanos() / 3;
  }

  /** Records each claim of the hold until the end, and then gives it back. */
  CompletableFuture<Void> keep(Caller caller, Held held, CompletableFuture<?> end) {
    return keep(caller, held, end, context.environment().nowNanos());
  }

  private CompletableFuture<Void> keep(
      Caller caller, Held held, CompletableFuture<?> end, long sinceNanos) {
    return end.isDone()
            || mayExpire(sinceNanos)
            || (context.has(Capability.LEASES) && !caller.certify(held))
        ? caller.giveBack(held)
        : atMost(1, end).thenCompose(due -> keep(caller, held, end, sinceNanos));
  }

  /** The final acquire of a lock. Only if that is granted, the next step follows. */
  CompletableFuture<Void> finalAcquire(
      Caller caller, String lock, Supplier<CompletableFuture<Void>> next) {
    return new FinalAcquires(loops)
        .with(
            caller,
            lock,
            context.load().sessionTtl(),
            held -> caller.giveBack(held).thenCompose(done -> next.get()));
  }
}
