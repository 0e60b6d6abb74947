package io.holdfast.spring.stacks;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.LockInfo;
import io.holdfast.fixtures.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.core.ConditionTimeoutException;
import org.reactivestreams.Publisher;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import reactor.core.publisher.Flux;

/** Concurrent calls for one lock on two instances, and the checks of what they did. */
final class Round {
  static final Executor THREADS = new SimpleAsyncTaskExecutor("stack-");
  private static final int RETRIES_MAX = 12;

  private final String lock;
  private final HoldfastClient observer;
  private final List<Call> calls;
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  private final AtomicInteger inside = new AtomicInteger();
  private final AtomicInteger skipped = new AtomicInteger();

  private volatile String lastFailure = "none";

  Round(String lock, HoldfastClient observer, List<Call.Script> scripts) {
    this.lock = lock;
    this.observer = observer;
    this.calls = scripts.stream().map(script -> new Call(this, script)).toList();
  }

  String lock() {
    return lock;
  }

  void violation(String what) {
    violations.add(what + " in " + calls.stream().map(Call::script).toList());
  }

  /** Also valid after {@link #run}, since a body that has escaped its lock may end later. */
  List<String> violations() {
    return List.copyOf(violations);
  }

  /** A body must be alone, and under one grant from its beginning to its end. */
  void exclusively(Runnable body) {
    if (inside.incrementAndGet() > 1) {
      violation("overlap: two bodies ran at once");
    }
    Optional<Long> before = grant();
    body.run();
    if (before.isEmpty() || !before.equals(grant())) {
      violation("unguarded: a body ran without the lock");
    }
    inside.decrementAndGet();
  }

  private LockInfo state() {
    return observer.reads().lockAsync(lock).join();
  }

  private Optional<Long> grant() {
    return state().holders().stream()
        .filter(it -> !it.kept())
        .map(LockInfo.Holder::token)
        .findAny();
  }

  /**
   * @param skipLog what both instances log about skips
   */
  void run(List<Jobs> instances, Queue<String> skipLog) {
    CompletableFuture.allOf(
            calls.stream()
                .map(call -> CompletableFuture.runAsync(() -> make(call, instances), THREADS))
                .toArray(CompletableFuture<?>[]::new))
        .orTimeout(Waits.TIMEOUT.toSeconds() / 2, TimeUnit.SECONDS)
        .join();
    if (skipLog.stream().filter(line -> line.contains("'" + lock + "'")).count() < skipped.get()) {
      violation("silent: a call reported success, but neither ran nor logged a skip");
    }
    try {
      Waits.await("no hold remains")
          .pollInterval(Duration.ofMillis(2))
          .atMost(Duration.ofSeconds(30))
          .until(() -> inside.get() == 0 && state().holders().isEmpty());
    } catch (ConditionTimeoutException held) {
      violation("leak: a hold remains");
    }
  }

  String lastFailure() {
    return lastFailure;
  }

  /** Whether a body has run to its end, which shows that the stack lets calls through at all. */
  boolean hasWorked() {
    return calls.stream().anyMatch(Call::hasSucceeded);
  }

  private void make(Call call, List<Jobs> instances) {
    Jobs jobs = instances.get(call.script().instance());
    int attempts = call.script().caller() == Call.Caller.RETRIES ? RETRIES_MAX : 1;
    for (int attempt = 0; attempt < attempts; attempt++) {
      Object result;
      try {
        result = await(invoke(jobs, call), call.script().caller() == Call.Caller.CANCELS);
      } catch (Exception failed) {
        lastFailure = NestedExceptionUtils.getMostSpecificCause(failed).toString();
        LockSupport.parkNanos(attempt * 2_000_000L);
        continue;
      }
      if (result == null) {
        skipped.incrementAndGet();
        if (calls.size() == 1) {
          violation("dropped: a retry was skipped, although only its own failure was in the way");
        }
      } else if (!call.hasSucceeded()) {
        violation("invented: a call has a result, but its body never succeeded");
      }
      return;
    }
  }

  private static Object invoke(Jobs jobs, Call call) {
    return switch (call.script().method()) {
      case WAITING -> jobs.waiting(call);
      case SKIPPING -> jobs.skipping(call);
      case KEPT_AFTER_SUCCESS -> jobs.keptAfterSuccess(call);
      case RETRYABLE -> jobs.retryable(call);
    };
  }

  private static Object await(Object result, boolean cancels) throws Exception {
    Object later =
        result instanceof Publisher<?> publisher
            ? Flux.from(publisher).takeLast(1).next().toFuture()
            : result;
    if (!(later instanceof CompletableFuture<?> future)) {
      return result;
    }
    try {
      return future.get(
          (cancels ? Stack.TIME_LIMIT : Waits.TIMEOUT).toNanos(), TimeUnit.NANOSECONDS);
    } finally {
      future.cancel(true);
    }
  }
}
