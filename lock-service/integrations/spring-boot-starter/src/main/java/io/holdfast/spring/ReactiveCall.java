package io.holdfast.spring;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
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

  /** A subscription that has its leases. */
  record Admitted(ReactiveCall call, Hold hold) {
    boolean enter() {
      return call.enter();
    }

    void leave() {
      call.leave(hold);
    }
  }

  private record OuterCalls(List<Admitted> calls) {}

  private final GuardedMethod method;
  private final ProxyMethodInvocation invocation;
  private final Attempts attempts;

  /** What a cancellation waits for: the subscriber, the call of subscribe, a coroutine. */
  private final AtomicInteger active = new AtomicInteger(1);

  /** Set when the work begins. Guarded by this, as is {@link #ended}. */
  private @Nullable Hold working;

  /** The outcome is known, so a cancellation no longer changes it. */
  private boolean ended;

  private ReactiveCall(GuardedMethod method, ProxyMethodInvocation invocation) {
    this.method = method;
    this.invocation = invocation;
    this.attempts = method.attempts(invocation);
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

  /** The guarded calls that a subscriber is part of, the outermost first. */
  static List<Admitted> admitted(ContextView context) {
    return context
        .<OuterCalls>getOrEmpty(OuterCalls.class)
        .map(OuterCalls::calls)
        .orElse(List.of());
  }

  /** Ties the hold to the transaction in which the method's own publisher runs. */
  static Object enlisted(GuardedMethod method, @Nullable Object result) {
    Publisher<?> work = publisher(method, result);
    return convert(
        method,
        Flux.deferContextual(
            context -> {
              if (GuardedMethod.TRANSACTIONS && context.hasKey(method)) {
                ReactiveTransaction.enlist(context.get(method), context);
              }
              return Flux.<Object>from(work);
            }));
  }

  private Flux<Object> subscribe(ContextView context) {
    List<Admitted> outer = admitted(context);
    TransactionHolds kept =
        GuardedMethod.TRANSACTIONS ? ReactiveTransaction.holds(context) : new TransactionHolds();
    CompletableFuture<Optional<Hold>> admission =
        method
            .plan()
            .admitAsync(
                invocation.getArguments(),
                new Guard.Enclosing(outer.stream().map(Admitted::hold).toList(), kept));
    return Mono.fromFuture(admission, true)
        .onErrorComplete(withdrawn -> admission.isCancelled())
        // The method may block, which the client's callback threads must not.
        .publishOn(Schedulers.boundedElastic())
        .flatMapMany(found -> found.map(hold -> work(hold, outer)).orElseGet(this::skip))
        .doOnTerminate(this::end)
        .doOnCancel(this::cancelled)
        .doFinally(signal -> LeasedCall.withdraw(admission, this::subscriberLeft));
  }

  /** False if the subscriber has cancelled. */
  private synchronized boolean begin(Hold hold) {
    if (!ended) {
      working = hold;
      attempts.begin();
    }
    return !ended;
  }

  private synchronized void end() {
    ended = true;
  }

  /** A timeout cancels, and the retry after it must not be skipped as if the work were done. */
  private synchronized void cancelled() {
    if (!ended) {
      failed(new CancellationException("the subscriber cancelled before the work was complete"));
    }
  }

  private synchronized void failed(Throwable failure) {
    ended = true;
    attempts.failed(failure);
    if (working != null) {
      method.failed(attempts, working, failure);
    }
  }

  private void subscriberLeft(Hold hold) {
    if (!hasBegun()) {
      hold.keepNothing();
    }
    leave(hold);
  }

  private synchronized boolean hasBegun() {
    return working != null;
  }

  private Flux<Object> skip() {
    attempts.requireSkippable(method);
    return Flux.empty();
  }

  private boolean enter() {
    return active.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
  }

  private void leave(Hold hold) {
    if (active.decrementAndGet() == 0) {
      hold.abandon();
    }
  }

  private Flux<Object> work(Hold hold, List<Admitted> outer) {
    method.running().admit(hold, null);
    if (!begin(hold)) {
      return Flux.empty();
    }
    Flux<Object> body = Flux.defer(() -> proceed(hold));
    Publisher<Object> counted =
        subscriber -> {
          if (enter()) {
            try {
              body.subscribe(subscriber);
            } finally {
              leave(hold);
            }
          }
        };
    Mono<Object> release = Mono.fromFuture(hold::finishAsync, true).cast(Object.class);
    OuterCalls calls =
        new OuterCalls(Stream.concat(outer.stream(), Stream.of(new Admitted(this, hold))).toList());
    return Flux.from(counted)
        .contextWrite(context -> context.put(OuterCalls.class, calls).put(method, hold))
        .takeUntilOther(Mono.<Boolean>create(lost -> hold.onLost(() -> lost.success(true))))
        .doOnComplete(this::end)
        .doOnError(this::failed)
        .onErrorResume(
            own ->
                release
                    .onErrorMap(notReleased -> Exceptions.addSuppressed(own, notReleased))
                    .then(Mono.error(own)))
        .concatWith(release)
        .doOnError(attempts::failed);
  }

  private Flux<Object> proceed(Hold hold) {
    @Nullable Object[] arguments = invocation.getArguments().clone();
    if (method.ending() == Ending.SUSPENDED) {
      CoroutineWatch.install(arguments, this::enter, () -> leave(hold));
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
