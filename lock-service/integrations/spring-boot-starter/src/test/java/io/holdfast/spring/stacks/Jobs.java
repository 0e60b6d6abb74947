package io.holdfast.spring.stacks;

import io.github.resilience4j.bulkhead.annotation.Bulkhead;
import io.github.resilience4j.retry.annotation.Retry;
import io.github.resilience4j.timelimiter.annotation.TimeLimiter;
import io.holdfast.spring.HoldfastLock;
import io.holdfast.spring.WhenBusy;
import java.util.concurrent.CompletableFuture;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.retry.annotation.Backoff;
import org.springframework.scheduling.annotation.Async;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The guarded methods. There is one implementation for each return type. */
interface Jobs {
  String NAME = "{call.lock()}";

  @HoldfastLock(value = NAME, waitFor = "${wait}", keepFor = "${keep}")
  Object waiting(Call call);

  @HoldfastLock(value = NAME, waitFor = "${wait}", keepFor = "${keep}", whenBusy = WhenBusy.SKIP)
  Object skipping(Call call);

  @HoldfastLock(
      value = NAME,
      waitFor = "${wait}",
      keepFor = "${keep}",
      whenBusy = WhenBusy.SKIP,
      keepAfterFailure = false)
  Object keptAfterSuccess(Call call);

  @Retryable(maxRetries = 1, delay = 1)
  @HoldfastLock(value = NAME, waitFor = "${wait}", keepFor = "${keep}", whenBusy = WhenBusy.SKIP)
  Object retryable(Call call);

  static Class<? extends Jobs> of(Stack.Returns returns) {
    return switch (returns) {
      case VALUE -> Values.class;
      case FUTURE -> Futures.class;
      case MONO -> Monos.class;
      case FLUX -> Fluxes.class;
    };
  }

  private static CompletableFuture<String> future(Call call) {
    call.begin();
    return switch (call.style()) {
      case IN_THE_METHOD -> CompletableFuture.completedFuture(call.work());
      case IN_THE_RESULT, ON_ANOTHER_THREAD ->
          CompletableFuture.supplyAsync(call::work, Round.THREADS);
    };
  }

  private static Mono<String> mono(Call call) {
    call.begin();
    return switch (call.style()) {
      case IN_THE_METHOD -> Mono.just(call.work());
      case IN_THE_RESULT -> Mono.fromCallable(call::work);
      case ON_ANOTHER_THREAD ->
          Mono.fromCallable(call::work).subscribeOn(Schedulers.boundedElastic());
    };
  }

  private static String value(Call call) {
    call.begin();
    return call.work();
  }

  @Transactional
  @PreAuthorize("#p0.isAllowed()")
  @Cacheable(cacheNames = "results", key = "#p0")
  @Retry(name = "jobs")
  @org.springframework.retry.annotation.Retryable(maxAttempts = 2, backoff = @Backoff(1))
  class Values implements Jobs {
    @Override
    public String waiting(Call call) {
      return value(call);
    }

    @Override
    public String skipping(Call call) {
      return value(call);
    }

    @Override
    public String keptAfterSuccess(Call call) {
      return value(call);
    }

    @Override
    public String retryable(Call call) {
      return value(call);
    }
  }

  @Async
  @TimeLimiter(name = "jobs")
  @Bulkhead(name = "jobs", type = Bulkhead.Type.THREADPOOL)
  @Transactional
  @PreAuthorize("#p0.isAllowed()")
  @Cacheable(cacheNames = "results", key = "#p0", sync = true)
  @Retry(name = "jobs")
  @org.springframework.retry.annotation.Retryable(maxAttempts = 2, backoff = @Backoff(1))
  class Futures implements Jobs {
    @Override
    public CompletableFuture<String> waiting(Call call) {
      return future(call);
    }

    @Override
    public CompletableFuture<String> skipping(Call call) {
      return future(call);
    }

    @Override
    public CompletableFuture<String> keptAfterSuccess(Call call) {
      return future(call);
    }

    @Override
    public CompletableFuture<String> retryable(Call call) {
      return future(call);
    }
  }

  @TimeLimiter(name = "jobs")
  @Transactional
  @PreAuthorize("#p0.isAllowed()")
  @Cacheable(cacheNames = "results", key = "#p0", sync = true)
  @Retry(name = "jobs")
  @org.springframework.retry.annotation.Retryable(maxAttempts = 2, backoff = @Backoff(1))
  class Monos implements Jobs {
    @Override
    public Mono<String> waiting(Call call) {
      return mono(call);
    }

    @Override
    public Mono<String> skipping(Call call) {
      return mono(call);
    }

    @Override
    public Mono<String> keptAfterSuccess(Call call) {
      return mono(call);
    }

    @Override
    public Mono<String> retryable(Call call) {
      return mono(call);
    }
  }

  @TimeLimiter(name = "jobs")
  @Transactional
  @PreAuthorize("#p0.isAllowed()")
  @Cacheable(cacheNames = "results", key = "#p0")
  @Retry(name = "jobs")
  @org.springframework.retry.annotation.Retryable(maxAttempts = 2, backoff = @Backoff(1))
  class Fluxes implements Jobs {
    @Override
    public Flux<String> waiting(Call call) {
      return mono(call).repeat(1);
    }

    @Override
    public Flux<String> skipping(Call call) {
      return mono(call).repeat(1);
    }

    @Override
    public Flux<String> keptAfterSuccess(Call call) {
      return mono(call).repeat(1);
    }

    @Override
    public Flux<String> retryable(Call call) {
      return mono(call).repeat(1);
    }
  }
}
