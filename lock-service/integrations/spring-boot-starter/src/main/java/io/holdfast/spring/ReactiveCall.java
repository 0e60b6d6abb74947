package io.holdfast.spring;

import io.holdfast.client.JobPeriod;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.ContextView;

/** One subscription to the result of a reactive method or a suspend function. Needs Reactor. */
final class ReactiveCall {
  private static final String GUARDED = ReactiveCall.class.getName();

  private record OuterCalls(List<Hold> holds) {}

  private final GuardedMethod method;
  private final ProxyMethodInvocation invocation;

  /** The outcome is known, so a cancellation no longer changes it. */
  private volatile boolean ended;

  private ReactiveCall(GuardedMethod method, ProxyMethodInvocation invocation) {
    this.method = method;
    this.invocation = invocation;
  }

  /** Each subscription acquires, calls the method, and releases before it terminates. */
  static Object run(GuardedMethod method, ProxyMethodInvocation invocation) {
    invocation.setUserAttribute(GUARDED, true);
    return convert(
        method,
        Flux.deferContextual(context -> new ReactiveCall(method, invocation).subscribe(context)));
  }

  /** Whether the invocation has passed a guard that subscribes to its result. */
  static boolean guards(ProxyMethodInvocation invocation) {
    return invocation.getUserAttribute(GUARDED) != null;
  }

  /** The holds of the guarded calls that a subscriber is part of, the outermost first. */
  static List<Hold> holds(ContextView context) {
    return context
        .<OuterCalls>getOrEmpty(OuterCalls.class)
        .map(OuterCalls::holds)
        .orElse(List.of());
  }

  /** The method's own publisher, which keeps the hold while it runs. */
  static Object watched(GuardedMethod method, Hold hold, @Nullable Object result) {
    return convert(method, ReactiveWork.of(method, hold, publisher(method, result)));
  }

  private Flux<Object> subscribe(ContextView context) {
    List<Hold> outer = holds(context);
    TransactionHolds kept =
        GuardedMethod.TRANSACTIONS ? ReactiveTransaction.holds(context) : new TransactionHolds();
    Optional<JobPeriod> period = ReactiveTicks.period(invocation, context);
    boolean tick = method.isTick(period);
    CompletableFuture<Optional<Hold>> admission =
        method
            .planOf(invocation)
            .admitAsync(invocation.getArguments(), new Guard.Enclosing(outer, kept, tick, period));
    return Mono.fromFuture(admission, true)
        .onErrorComplete(withdrawn -> admission.isCancelled())
        // The method may block, which the client's callback threads must not.
        .publishOn(Schedulers.boundedElastic())
        .flatMapMany(found -> found.map(hold -> work(hold, outer)).orElseGet(() -> skip(tick)))
        .doFinally(signal -> LeasedCall.withdraw(admission, this::subscriberLeft));
  }

  private Flux<Object> skip(boolean tick) {
    method.attempts(invocation).requireSkippable(tick);
    return Flux.empty();
  }

  private void subscriberLeft(Hold hold) {
    hold.activity()
        .close(
            () -> {
              if (!ended) {
                hold.cancelled();
              }
              hold.abandon();
            });
  }

  private Flux<Object> work(Hold hold, List<Hold> outer) {
    method.running().admit(hold, null);
    Flux<Object> body = Flux.defer(() -> proceed(hold));
    Publisher<Object> counted =
        subscriber -> {
          if (hold.activity().enter()) {
            try {
              body.subscribe(subscriber);
            } finally {
              hold.activity().leave();
            }
          }
        };
    Mono<Object> release = Mono.fromFuture(hold::finishAsync, true).cast(Object.class);
    OuterCalls calls = new OuterCalls(Stream.concat(outer.stream(), Stream.of(hold)).toList());
    return Flux.from(counted)
        .contextWrite(context -> context.put(OuterCalls.class, calls))
        .takeUntilOther(Mono.<Boolean>create(lost -> hold.onLost(() -> lost.success(true))))
        .takeUntil(
            element -> hold.cancelsIfCutShort()) // A closing client ends an endless publisher.
        .doOnTerminate(() -> ended = true)
        .doOnError(hold::failed)
        .onErrorResume(
            own ->
                release
                    .onErrorMap(notReleased -> Exceptions.addSuppressed(own, notReleased))
                    .then(Mono.error(own)))
        .concatWith(release)
        .doOnError(method.attempts(invocation)::failed);
  }

  private Flux<Object> proceed(Hold hold) {
    @Nullable Object[] arguments = invocation.getArguments().clone();
    if (method.ending() == Ending.SUSPENDED) {
      CoroutineWatch.install(arguments, hold.activity());
    }
    try {
      var call = (ProxyMethodInvocation) invocation.invocableClone(arguments);
      return Flux.from(publisher(method, method.proceed(call, hold)));
    } catch (Throwable thrown) {
      return Flux.error(thrown);
    }
  }

  /** Spring's proxies turn a suspend function into a publisher, and back. */
  private static Publisher<?> publisher(GuardedMethod method, @Nullable Object result) {
    if (result instanceof Publisher<?> publisher) {
      return publisher;
    }
    return result == null || method.ending() == Ending.SUSPENDED
        ? Mono.justOrEmpty(result)
        : adapter(method).toPublisher(result);
  }

  private static Object convert(GuardedMethod method, Flux<Object> work) {
    if (method.ending() == Ending.SUSPENDED) {
      return method.resultType().getName().equals(Ending.KOTLIN_FLOW) ? work : work.singleOrEmpty();
    }
    ReactiveAdapter adapter = adapter(method);
    return adapter.fromPublisher(adapter.isMultiValue() ? work : work.singleOrEmpty());
  }

  private static ReactiveAdapter adapter(GuardedMethod method) {
    return Objects.requireNonNull(
        ReactiveAdapterRegistry.getSharedInstance().getAdapter(method.resultType()));
  }
}
