package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.client.CurrentLease;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.testing.InMemoryHoldfast;
import jakarta.validation.ConstraintViolationException;
import jakarta.validation.Validation;
import jakarta.validation.constraints.NotNull;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.aspectj.lang.JoinPoint;
import org.aspectj.lang.annotation.Aspect;
import org.aspectj.lang.annotation.Before;
import org.hibernate.validator.messageinterpolation.ParameterMessageInterpolator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.retry.annotation.Retryable;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.MethodValidationPostProcessor;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * A job that is skipped when busy and keeps its lock, beside security, validation, caching and
 * retries. No cell may drop the job in silence. Runs on Spring Boot 3.5 and 4.
 */
// The login of start() belongs to its thread.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SAME_THREAD)
class AdviceContractTest {
  enum Returns {
    VALUE,
    FUTURE,
    MONO
  }

  enum Case {
    DENIED,
    INVALID,
    CACHED,
    RETRIED_BY_THE_CALLER,
    ROLLED_BACK_BY_THE_CALLER
  }

  @Configuration(proxyBeanMethods = false)
  @EnableCaching
  @EnableMethodSecurity
  @EnableRetry
  static class Advice {
    @Bean
    static MethodValidationPostProcessor validation() {
      MethodValidationPostProcessor validation = new MethodValidationPostProcessor();
      validation.setValidatorFactory(
          Validation.byDefaultProvider()
              .configure()
              .messageInterpolator(new ParameterMessageInterpolator())
              .buildValidatorFactory());
      return validation;
    }

    @Bean
    CacheManager caches() {
      return new ConcurrentMapCacheManager();
    }
  }

  @Validated
  @PreAuthorize("hasRole('ADMIN')")
  @Cacheable(cacheNames = "results", key = "'result'")
  static class Jobs {
    @HoldfastLock(value = "job", waitFor = "0s", whenBusy = WhenBusy.SKIP, keepFor = "10m")
    public String value(@NotNull Supplier<String> work) {
      return work.get();
    }

    @HoldfastLock(value = "job", waitFor = "0s", whenBusy = WhenBusy.SKIP, keepFor = "10m")
    public CompletableFuture<String> future(@NotNull Supplier<String> work) {
      return CompletableFuture.supplyAsync(work);
    }

    @HoldfastLock(value = "job", waitFor = "0s", whenBusy = WhenBusy.SKIP, keepFor = "10m")
    public Mono<String> mono(@NotNull Supplier<String> work) {
      return Mono.fromSupplier(work);
    }
  }

  /** Needs the invocation on its thread, which for a publisher is not the caller's. */
  @Aspect
  static class Audit {
    @Before("within(io.holdfast.spring.AdviceContractTest.Jobs)")
    public void underTheLock(JoinPoint call) {
      assertThat(CurrentLease.of("job")).as("%s", call).isPresent();
    }
  }

  static class Retried {
    @Retryable(backoff = @Backoff(1))
    @HoldfastLock("job")
    public String notKept(Supplier<String> work) {
      return work.get();
    }

    @Retryable(backoff = @Backoff(1))
    @HoldfastLock(value = "job", waitFor = "0s", whenBusy = WhenBusy.SKIP, keepFor = "10m")
    public String value(Supplier<String> work) {
      return work.get();
    }
  }

  static class Streams {
    @HoldfastLock(value = "job", waitFor = "0s", whenBusy = WhenBusy.SKIP, keepFor = "10m")
    public Flux<String> kept(Flux<String> work) {
      return work;
    }

    @HoldfastLock(value = "job", keepFor = "10m", keepAfterFailure = false)
    public Flux<String> keptAfterSuccess(Flux<String> work) {
      return work;
    }
  }

  private final TransactionTemplate transaction =
      new TransactionTemplate(
          new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:advice")));
  private final InMemoryHoldfast holdfast = InMemoryHoldfast.inRealTime();
  private final HoldfastClient rival = holdfast.newClient();
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();
  private final AtomicInteger runs = new AtomicInteger();

  @BeforeEach
  void start() {
    context.register(
        HoldfastGuards.class, Advice.class, Audit.class, Jobs.class, Retried.class, Streams.class);
    context.registerBean("client", HoldfastClient.class, () -> holdfast.newClient());
    context.refresh();
    logIn("ROLE_ADMIN");
  }

  @AfterEach
  void close() {
    SecurityContextHolder.clearContext();
    context.close();
    rival.close();
    holdfast.close();
  }

  private static void logIn(String role) {
    SecurityContextHolder.getContext()
        .setAuthentication(new TestingAuthenticationToken("user", "", role));
  }

  private String succeed() {
    runs.incrementAndGet();
    return "done";
  }

  private String failOnce() {
    if (runs.incrementAndGet() == 1) {
      throw new ArithmeticException("the first attempt");
    }
    return "done";
  }

  private String call(Returns returns, Supplier<String> work) {
    Jobs jobs = context.getBean(Jobs.class);
    return switch (returns) {
      case VALUE -> jobs.value(work);
      case FUTURE -> jobs.future(work).join();
      case MONO -> jobs.mono(work).block();
    };
  }

  static List<Arguments> cells() {
    List<Arguments> cells = new ArrayList<>();
    for (Returns returns : Returns.values()) {
      for (Case what : Case.values()) {
        cells.add(Arguments.of(returns, what));
      }
    }
    return cells;
  }

  @ParameterizedTest(name = "{0}, {1}")
  @MethodSource("cells")
  void theJobRunsOrItsCallerLearnsWhyNot(Returns returns, Case what) throws Exception {
    switch (what) {
      case DENIED -> {
        logIn("ROLE_GUEST");
        assertThatThrownBy(() -> call(returns, this::succeed))
            .isInstanceOf(AccessDeniedException.class);
        try (Lease first = rival.lock("job").acquire(Duration.ZERO)) {
          assertThat(first.token()).as("the denied call took no lock").isOne();
          assertThatThrownBy(() -> call(returns, this::succeed))
              .as("denied, not skipped")
              .isInstanceOf(AccessDeniedException.class);
        }
        logIn("ROLE_ADMIN");
        assertThat(call(returns, this::succeed)).isEqualTo("done");
      }
      case INVALID -> {
        assertThatThrownBy(() -> call(returns, null))
            .isInstanceOf(ConstraintViolationException.class);
        assertThat(call(returns, this::succeed)).isEqualTo("done");
      }
      case CACHED -> {
        context.getBean(CacheManager.class).getCache("results").put("result", "cached");
        try (Lease unused = rival.lock("job").acquire()) {
          assertThat(call(returns, this::succeed)).as("the cache is read under the lock").isNull();
        }
        assertThat(call(returns, this::succeed)).isEqualTo("cached");
      }
      case RETRIED_BY_THE_CALLER -> {
        assertThat(catchThrowable(() -> call(returns, this::failOnce)))
            .hasStackTraceContaining("the first attempt");
        assertThat(catchThrowable(() -> call(returns, this::failOnce)))
            .hasStackTraceContaining("keepFor keeps lock 'job'")
            .hasRootCauseMessage("the first attempt");
      }
      case ROLLED_BACK_BY_THE_CALLER -> {
        if (returns == Returns.MONO) {
          var failing = new ProbedTransactions(Mono.error(new ArithmeticException("the commit")));
          Mono<String> job = context.getBean(Jobs.class).mono(this::succeed);
          assertThatThrownBy(TransactionalOperator.create(failing).transactional(job)::block)
              .hasMessage("the commit");
        } else {
          transaction.executeWithoutResult(
              status -> {
                call(returns, this::succeed);
                status.setRollbackOnly();
              });
        }
        assertThat(catchThrowable(() -> call(returns, this::succeed)))
            .hasStackTraceContaining("did not commit its work");
      }
    }
    assertThat(runs).hasValue(what == Case.CACHED ? 0 : 1);
    assertThat(rival.lock("job").tryAcquire()).as("kept").isEmpty();
  }

  @Test
  void onlyARollbackToAnEarlierSavepointUndoesTheJob() {
    transaction.executeWithoutResult(
        status -> {
          Object before = status.createSavepoint();
          call(Returns.VALUE, this::succeed);
          status.rollbackToSavepoint(status.createSavepoint());
          assertThat(call(Returns.VALUE, this::succeed)).as("skipped").isNull();
          status.rollbackToSavepoint(before);
          assertThatThrownBy(() -> call(Returns.VALUE, this::succeed))
              .hasStackTraceContaining("did not commit its work");
        });
  }

  /** Cancels as a timeout does, when the work has emitted its rows and stalls. */
  private static Flux<String> cancelled(UnaryOperator<Flux<String>> method, int rows) {
    CompletableFuture<Boolean> stalled = new CompletableFuture<>();
    Flux<String> stall = Flux.<String>never().doOnSubscribe(it -> stalled.complete(true));
    Flux<String> job = method.apply(Flux.range(0, rows).map(String::valueOf).concatWith(stall));
    Disposable subscription = job.subscribe();
    stalled.join();
    subscription.dispose();
    return job;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aCancellationIsNoFailure(int rows) {
    Streams streams = context.getBean(Streams.class);
    Flux<String> job = cancelled(streams::kept, rows);
    for (Flux<String> later : List.of(job, streams.kept(Flux.just("done")))) {
      assertThat(later.blockLast()).as("skipped").isNull();
    }
    assertThat(context.getBean(HoldfastSkips.class).count()).isEqualTo(2);
  }

  @Test
  void aCancellationIsNoSuccessEither() throws Exception {
    cancelled(context.getBean(Streams.class)::keptAfterSuccess, 0);
    rival.lock("job").acquire(Duration.ofSeconds(30)).release();
  }

  @Test
  void aCancellationBetweenTheGrantAndTheWorkKeepsNothing() throws Exception {
    CompletableFuture<Boolean> granted = new CompletableFuture<>();
    Schedulers.onScheduleHook("job", work -> granted.complete(true) ? () -> {} : work);
    try {
      Disposable subscription = context.getBean(Streams.class).kept(Flux.never()).subscribe();
      granted.get();
      subscription.dispose();
    } finally {
      Schedulers.resetOnScheduleHook("job");
    }
    rival.lock("job").acquire(Duration.ofSeconds(30)).release();
  }

  @Test
  void springRetryInTheCallersTransactionReleasesWithIt() throws Exception {
    transaction.executeWithoutResult(
        status -> context.getBean(Retried.class).notKept(this::failOnce));
    rival.lock("job").acquire(Duration.ofSeconds(30)).release();
    assertThat(runs).hasValue(2);
  }

  @Test
  void springRetryRunsUnderOneLease() throws Exception {
    assertThat(context.getBean(Retried.class).value(this::failOnce)).isEqualTo("done");
    assertThat(context.getBean(Retried.class).value(this::failOnce)).as("skipped").isNull();
    assertThat(runs).hasValue(2);
  }

  @Test
  void springRetryDoesNotRunAfterTheLeaseIsLost() {
    Supplier<String> work =
        () -> {
          CompletableFuture<Object> lost = new CompletableFuture<>();
          CurrentLease.get().onLost(lost::complete);
          assertThat(catchThrowable(() -> rival.forceRelease("job"))).isNull();
          lost.join();
          return failOnce();
        };
    assertThatThrownBy(() -> context.getBean(Retried.class).value(work))
        .isInstanceOf(LeaseLostException.class);
    assertThat(runs).hasValue(1);
  }
}
