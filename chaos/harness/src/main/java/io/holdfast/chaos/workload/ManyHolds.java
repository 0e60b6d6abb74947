package io.holdfast.chaos.workload;

import static io.holdfast.chaos.workload.Loops.ifPresent;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.chaos.driver.CallControl;
import io.holdfast.chaos.driver.CallKind;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.history.LockMark;
import io.holdfast.chaos.workload.Caller.Held;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A scene that finds the limits of a library's own records. One thread acquires dozens of locks,
 * and releases them all. Then a rival must get each, while the thread's client stays open.
 */
final class ManyHolds {
  /** Far fewer than it has, or a short run at a low rate would have no round. */
  private static final double OPERATIONS_PER_ROUND = 20;

  /** Of the rounds in turn. */
  private static final List<Integer> LOCKS = List.of(72, 108);

  /** With fewer at once, the scene does not count as played. */
  private static final int HOLDS_MIN = 24;

  /** With leases, one round in this many keeps its locks beyond the TTL, to test their renewal. */
  private static final int LONG_ROUND_EVERY = 4;

  private static final int LONG_ROUND_STEPS = 24;

  /** The rival asks for every such lock while it is held. */
  private static final int CHALLENGE_EVERY = 12;

  /** The waits in vain, with a control granted after each, that show a lock to be taken. */
  private static final int REFUSALS_MIN = 5;

  private enum Order {
    OLDEST_FIRST,
    NEWEST_FIRST,
    RANDOM
  }

  /** Each hold has a process of its own, so that a failed release does not disown the others. */
  private record Own(Caller caller, Held held) {}

  private final CallScenes scenes;
  private final WorkloadContext context;
  private final Caller owner;
  private final Caller rival;

  /** The locks that the thread has asked for, and that the rival has not had since. */
  private final Deque<String> unchecked = new ArrayDeque<>();

  /** Those that the thread got in this round, and in whose queue nobody has been. */
  private final Set<String> unqueued = new HashSet<>();

  private BooleanSupplier roundHadFault = () -> true;
  private boolean roundHadMany;
  private int rounds;

  /** Each control has a new name, or a library that leaks every lock would refuse it too. */
  private int controls;

  ManyHolds(CallScenes scenes) {
    this.scenes = scenes;
    this.context = scenes.context;
    this.owner = scenes.caller("many-owner");
    this.rival = scenes.caller("many-rival");
  }

  /** Returns what finishes the scene. */
  Supplier<CompletableFuture<Void>> start() {
    scenes.loops.repeat(this::round, OPERATIONS_PER_ROUND);
    return () -> finalAcquires().thenCompose(done -> Caller.closeAll(Stream.of(owner, rival)));
  }

  private CompletableFuture<Void> finalAcquires() {
    return unchecked.isEmpty()
        ? completedFuture(null)
        : scenes.finalAcquire(rival, unchecked.remove(), this::finalAcquires);
  }

  private CompletableFuture<Void> round() {
    int round = rounds++;
    unqueued.clear();
    roundHadMany = false;
    roundHadFault = context.recorder().watchForFaults();
    List<Own> holds = new ArrayList<>();
    CallControl.of(owner.driver()).shareNewThread();
    boolean isLong = context.has(Capability.LEASES) && round % LONG_ROUND_EVERY == 2;
    return acquire(holds, LOCKS.get(round % LOCKS.size()), context.environment().nowNanos())
        .thenCompose(done -> isLong ? keep(holds, LONG_ROUND_STEPS) : completedFuture(null))
        .thenCompose(done -> context.has(Capability.LEASES) ? challenge(holds) : scenes.pause(0))
        .thenCompose(done -> release(holds, Order.values()[round % Order.values().length]))
        .thenCompose(done -> check());
  }

  /** Stops at the first lock that is not granted, since the others would keep waiting as well. */
  private CompletableFuture<Void> acquire(List<Own> holds, int count, long sinceNanos) {
    if (holds.size() == count || scenes.loops.isDraining() || scenes.mayExpire(sinceNanos)) {
      return completedFuture(null);
    }
    String lock = context.prefix() + "many." + holds.size();
    Caller caller = new Caller(context, owner.driver());
    unchecked.add(lock);
    return scenes
        .acquire(caller, lock, scenes.ttl.dividedBy(2))
        .thenCompose(
            held ->
                ifPresent(
                    held,
                    it -> {
                      // A slow library would otherwise lose its first holds before it has many.
                      it.hold().retain();
                      holds.add(new Own(caller, it));
                      unqueued.add(lock);
                      roundHadMany |=
                          holds.stream().filter(ManyHolds::isValid).count() >= HOLDS_MIN;
                      return acquire(holds, count, sinceNanos);
                    }));
  }

  private static boolean isValid(Own own) {
    return own.held().hold().remainingNanos() > 0;
  }

  /** A library without renewals has nothing to show, and is soon out of valid holds. */
  private CompletableFuture<Void> keep(List<Own> holds, int steps) {
    return steps == 0 || scenes.loops.isDraining() || holds.stream().noneMatch(ManyHolds::isValid)
        ? completedFuture(null)
        : scenes.pause(1).thenCompose(due -> keep(holds, steps - 1));
  }

  private CompletableFuture<Void> challenge(List<Own> holds) {
    CompletableFuture<Void> chain = completedFuture(null);
    for (int at = rounds % CHALLENGE_EVERY; at < holds.size(); at += CHALLENGE_EVERY) {
      Own own = holds.get(at);
      chain = chain.thenCompose(done -> challenge(own));
    }
    return chain;
  }

  private CompletableFuture<Void> challenge(Own own) {
    unqueued.remove(own.held().hold().lock());
    return own.caller().certify(own.held())
        ? scenes
            .acquire(rival, own.held().hold().lock(), Duration.ofMillis(1))
            .thenCompose(held -> ifPresent(held, rival::giveBack))
        : completedFuture(null);
  }

  private CompletableFuture<Void> release(List<Own> holds, Order order) {
    if (order == Order.NEWEST_FIRST) {
      Collections.reverse(holds);
    } else if (order == Order.RANDOM) {
      Collections.shuffle(holds, new Random(context.environment().random().nextLong()));
    }
    CompletableFuture<Void> chain = completedFuture(null);
    for (Own own : holds) {
      String clause =
          "process %d was one thread with %d locks".formatted(own.held().process(), holds.size());
      LockMark.MANY_HOLDS.record(context.recorder(), own.held().hold().lock(), clause);
      chain = chain.thenCompose(done -> own.caller().giveBack(own.held()));
    }
    if (!holds.isEmpty()) {
      // On a slow machine, the others may expire before the rival asks, which hides a lost release.
      String last = holds.get(holds.size() - 1).held().hold().lock();
      unchecked.remove(last);
      unchecked.addFirst(last);
    }
    return chain;
  }

  /** A single try comes first, because it also shows a lock that only its TTL will free. */
  private CompletableFuture<Void> check() {
    String lock = unchecked.peek();
    if (lock == null || scenes.loops.isDraining()) {
      return completedFuture(null);
    }
    return (rival.mayQueue() && unqueued.contains(lock)
            ? askBesideAControl(lock, REFUSALS_MIN)
            : scenes.acquire(rival, lock, Duration.ZERO))
        .thenApply(this::tried)
        .thenCompose(held -> held.isPresent() ? completedFuture(held) : scenes.obtain(rival, lock))
        .thenCompose(
            held ->
                ifPresent(
                    held,
                    it -> {
                      unchecked.remove();
                      return rival.giveBack(it).thenCompose(done -> check());
                    }));
  }

  /** A round shows nothing before the rival has asked for one of its locks. */
  private Optional<Held> tried(Optional<Held> held) {
    if (roundHadMany) {
      scenes.played(CallKind.MANY_LOCKS);
    }
    return held;
  }

  /**
   * A library that waits only says "not in time", which a slow service explains too. It does not
   * explain that the same client gets another lock at once, again and again, between its waits for
   * this one. So the last of those waits counts as a refusal, unless the round had a fault.
   */
  private CompletableFuture<Optional<Held>> askBesideAControl(String lock, int asksLeft) {
    LockRequest request = LockRequest.exclusive(lock, rival.owner(), scenes.steps(1));
    if (asksLeft == 1) {
      return rival.acquireAsTry(request, roundHadFault);
    }
    return rival
        .acquire(request)
        .thenCompose(
            held ->
                held.isPresent()
                    ? completedFuture(held)
                    : getsControl()
                        .thenCompose(
                            isQuick ->
                                isQuick
                                    ? askBesideAControl(lock, asksLeft - 1)
                                    : completedFuture(held)));
  }

  /** A library may grant a lock long after the wait that it was given, so the time is measured. */
  private CompletableFuture<Boolean> getsControl() {
    long dueNanos = context.environment().nowNanos() + scenes.steps(1).toNanos() / 2;
    return scenes
        .acquire(
            rival, context.prefix() + "many.control." + ++controls, scenes.steps(1).dividedBy(3))
        .thenCompose(
            held -> {
              boolean isQuick = held.isPresent() && context.environment().nowNanos() < dueNanos;
              return ifPresent(held, rival::giveBack).thenApply(done -> isQuick);
            });
  }
}
