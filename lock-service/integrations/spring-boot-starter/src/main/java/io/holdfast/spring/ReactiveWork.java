package io.holdfast.spring;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * One subscription to the method's own publisher, behind all advice. It uses the hold until that
 * publisher terminates or, after a cancellation, until its code has stopped running. Needs Reactor.
 *
 * <p>That code is what runs inside {@code subscribe} and {@code request}, and the tasks that it
 * hands to Reactor's schedulers, as {@code fromCallable(...).subscribeOn(...)} does.
 */
final class ReactiveWork implements CoreSubscriber<Object>, Subscription {
  /** The holds whose publishers' code the thread is running. */
  private static final ThreadLocal<List<Hold>> RUNNING = ThreadLocal.withInitial(List::of);

  static {
    Schedulers.onScheduleHook(
        ReactiveWork.class.getName(),
        task -> {
          List<Hold> holds = RUNNING.get();
          return holds.isEmpty() ? task : () -> runScheduled(holds, task);
        });
  }

  private final CoreSubscriber<? super Object> advice;
  private final Guard.Plan plan;
  private final Hold hold;
  private final CompletableFuture<Boolean> ended;
  private final List<Hold> enclosing;
  private final List<Hold> all;
  private volatile @Nullable Subscription subscription;
  private volatile boolean cancelled;

  private ReactiveWork(
      CoreSubscriber<? super Object> advice,
      Guard.Plan plan,
      Hold hold,
      CompletableFuture<Boolean> ended) {
    this.advice = advice;
    this.plan = plan;
    this.hold = hold;
    this.ended = ended;
    List<Hold> known = ReactiveCall.holds(advice.currentContext());
    // Advice may subscribe without the context.
    this.all = known.contains(hold) ? known : List.of(hold);
    this.enclosing = all.subList(0, all.indexOf(hold));
  }

  static Flux<Object> of(GuardedMethod method, Hold hold, Publisher<?> work) {
    return Flux.deferContextual(context -> subscribe(method, hold, work, context));
  }

  private static Flux<Object> subscribe(
      GuardedMethod method, Hold hold, Publisher<?> work, ContextView context) {
    if (!hold.retain()) {
      return Flux.error(method.tooLate());
    }
    if (GuardedMethod.TRANSACTIONS) {
      ReactiveTransaction.enlist(hold, context);
    }
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    CompletableFuture<Void> unused = ended.thenRun(hold::leaveUnheard);
    Publisher<Object> watched =
        advice -> {
          ReactiveWork run =
              new ReactiveWork(Operators.toCoreSubscriber(advice), method.plan(), hold, ended);
          counted(
              run.all,
              () -> {
                if (!ended.isDone()) { // Otherwise a cancellation has come first.
                  hold.progress().begin();
                  Flux.<Object>from(work).subscribe(run);
                }
              });
        };
    return turn(method, hold, ended)
        .doOnError(late -> ended.complete(true))
        .thenMany(watched)
        .doFinally(signal -> hold.activity().whenIdle(() -> ended.complete(true)));
  }

  /**
   * A retry after a timeout waits until the earlier subscription has stopped. So does any other,
   * because advice such as caching hides a cancellation.
   */
  private static Mono<?> turn(GuardedMethod method, Hold hold, CompletableFuture<Boolean> ended) {
    Optional<Duration> limit = method.plan().waitForEarlierAttempt();
    if (limit.isEmpty()) {
      return Mono.empty();
    }
    CompletableFuture<?> earlier = hold.turns().take(ReactiveWork.class, ended);
    if (earlier.isDone()) {
      return Mono.empty();
    }
    return Mono.fromFuture(
            earlier
                .copy()
                .orTimeout(TimeUnit.NANOSECONDS.convert(limit.get()), TimeUnit.NANOSECONDS),
            true)
        .publishOn(Schedulers.boundedElastic())
        .onErrorMap(TimeoutException.class, late -> method.stillRunning());
  }

  /**
   * Reactor drops a disposed task, but only interrupts one whose thread has begun. If that happened
   * before the task was counted, its holds may have ended, so it is dropped too. Tasks that clean
   * up are not disposed, and run.
   */
  private static void runScheduled(List<Hold> holds, Runnable task) {
    boolean inline = !RUNNING.get().isEmpty();
    counted(
        holds,
        () -> {
          if (inline
              || !Thread.currentThread().isInterrupted()
              || holds.stream().noneMatch(hold -> hold.activity().wasCancelled())) {
            task.run();
          }
        });
  }

  private static void counted(List<Hold> holds, Runnable code) {
    List<Activity> entered = new ArrayList<>(holds.size());
    for (Hold hold : holds) {
      if (hold.activity().enter()) {
        entered.add(hold.activity());
      }
    }
    try {
      runAs(entered.isEmpty() ? List.of() : holds, code);
    } finally {
      entered.forEach(Activity::leave);
    }
  }

  private static void runAs(List<Hold> holds, Runnable code) {
    List<Hold> former = RUNNING.get();
    RUNNING.set(holds);
    try {
      code.run();
    } finally {
      RUNNING.set(former);
    }
  }

  @Override
  public Context currentContext() {
    return advice.currentContext();
  }

  @Override
  public void onSubscribe(Subscription own) {
    subscription = own;
    runAs(enclosing, () -> advice.onSubscribe(this));
  }

  @Override
  public void onNext(Object element) {
    runAs(enclosing, () -> advice.onNext(element));
  }

  @Override
  public void onError(Throwable failure) {
    ended.complete(true);
    runAs(enclosing, () -> advice.onError(failure));
  }

  @Override
  public void onComplete() {
    if (!cancelled) {
      // At other times, Reactor's own operators interrupt the workers that they no longer need.
      if (plan.isStopping()) {
        hold.failIfInterrupted();
      }
      hold.progress().succeed();
    }
    ended.complete(true);
    runAs(enclosing, advice::onComplete);
  }

  @Override
  public void request(long count) {
    counted(all, () -> Objects.requireNonNull(subscription).request(count));
  }

  @Override
  public void cancel() {
    cancelled = true;
    hold.activity().cancel();
    counted(all, Objects.requireNonNull(subscription)::cancel);
  }
}
