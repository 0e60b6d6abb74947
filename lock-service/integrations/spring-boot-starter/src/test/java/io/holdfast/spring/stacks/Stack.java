package io.holdfast.spring.stacks;

import io.github.resilience4j.bulkhead.BulkheadRegistry;
import io.github.resilience4j.bulkhead.ThreadPoolBulkheadConfig;
import io.github.resilience4j.bulkhead.ThreadPoolBulkheadRegistry;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.retry.RetryRegistry;
import io.github.resilience4j.spring6.bulkhead.configure.BulkheadAspect;
import io.github.resilience4j.spring6.bulkhead.configure.BulkheadConfigurationProperties;
import io.github.resilience4j.spring6.fallback.FallbackDecorators;
import io.github.resilience4j.spring6.fallback.FallbackExecutor;
import io.github.resilience4j.spring6.retry.configure.ReactorRetryAspectExt;
import io.github.resilience4j.spring6.retry.configure.RetryAspect;
import io.github.resilience4j.spring6.retry.configure.RetryConfigurationProperties;
import io.github.resilience4j.spring6.spelresolver.SpelResolver;
import io.github.resilience4j.spring6.timelimiter.configure.ReactorTimeLimiterAspectExt;
import io.github.resilience4j.spring6.timelimiter.configure.TimeLimiterAspect;
import io.github.resilience4j.spring6.timelimiter.configure.TimeLimiterConfigurationProperties;
import io.github.resilience4j.timelimiter.TimeLimiterConfig;
import io.github.resilience4j.timelimiter.TimeLimiterRegistry;
import io.holdfast.client.HoldfastClient;
import io.holdfast.spring.HoldfastGuards;
import io.holdfast.spring.ProbedTransactions;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.springframework.aop.Advisor;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.EnableAspectJAutoProxy;
import org.springframework.core.Ordered;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import reactor.core.publisher.Mono;

/**
 * One drawn application. The {@link Jobs} carry the annotations of all advice, and the draw decides
 * which of them are enabled.
 */
record Stack(
    Returns returns,
    Set<Advice> advice,
    OwnAdvice.Kind own,
    int ownOrder,
    String waitFor,
    String keepFor) {
  static final Duration TIME_LIMIT = Duration.ofMillis(15);

  /** Before, between and after the interceptors of security, Resilience4j and transactions. */
  private static final List<Integer> ORDERS =
      List.of(-1, 1, 150, 300, 1000, Integer.MAX_VALUE - 2, Integer.MAX_VALUE);

  private static final SpelResolver LITERAL = (method, arguments, name) -> name;
  private static final FallbackExecutor NO_FALLBACK =
      new FallbackExecutor(LITERAL, new FallbackDecorators(List.of()));

  enum Returns {
    VALUE,
    FUTURE,
    MONO,
    FLUX
  }

  enum Advice {
    TRANSACTIONS,
    SECURITY,
    CACHING,
    SPRING_RETRY,
    SPRING_RETRYABLE,
    ASYNC,
    ASYNC_FIRST,
    TIME_LIMITER,
    BULKHEAD,
    RESILIENCE4J_RETRY
  }

  @EnableAspectJAutoProxy(proxyTargetClass = true)
  static class Aspects {}

  @EnableTransactionManagement
  static class Transactions {}

  @EnableMethodSecurity
  static class Security {}

  @EnableCaching
  static class Caching {}

  @EnableRetry
  static class SpringRetry {}

  @EnableResilientMethods
  static class SpringRetryable {}

  @EnableAsync
  static class Async {}

  @EnableAsync(order = Ordered.HIGHEST_PRECEDENCE + 1)
  static class AsyncFirst {}

  static Stack draw(Random random) {
    Set<Advice> advice = EnumSet.noneOf(Advice.class);
    for (Advice one : Advice.values()) {
      if (random.nextInt(5) < 2) {
        advice.add(one);
      }
    }
    if (advice.contains(Advice.ASYNC)) {
      advice.remove(Advice.ASYNC_FIRST);
    }
    Returns returns = pick(random, List.of(Returns.values()));
    OwnAdvice.Kind own = pick(random, List.of(OwnAdvice.Kind.values()));
    int order = pick(random, ORDERS);
    if (own == OwnAdvice.Kind.OFFLOADS && order < Integer.MAX_VALUE) {
      // Spring cannot bind the arguments of these aspects after a change of thread.
      advice.removeAll(Set.of(Advice.TIME_LIMITER, Advice.BULKHEAD, Advice.RESILIENCE4J_RETRY));
    }
    return new Stack(
        returns,
        advice,
        own,
        order,
        pick(random, List.of("0s", "5s")),
        pick(random, List.of("0s", "30ms")));
  }

  static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  AnnotationConfigApplicationContext start(Supplier<HoldfastClient> client) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    context
        .getEnvironment()
        .getPropertySources()
        .addFirst(new MapPropertySource("stack", Map.of("wait", waitFor, "keep", keepFor)));
    context.register(HoldfastGuards.class, Aspects.class, Jobs.of(returns));
    context.registerBean(HoldfastClient.class, client);
    advice.forEach(one -> enable(one, context));
    if (own == OwnAdvice.Kind.REPEATS) {
      context.registerBean(Advisor.class, () -> OwnAdvice.repeating(ownOrder));
    } else {
      context.registerBean(OwnAdvice.class, () -> new OwnAdvice(own, ownOrder));
    }
    context.refresh();
    return context;
  }

  private void enable(Advice one, AnnotationConfigApplicationContext context) {
    switch (one) {
      case TRANSACTIONS -> {
        context.register(Transactions.class);
        if (returns == Returns.MONO || returns == Returns.FLUX) {
          context.registerBean(
              ProbedTransactions.class, () -> new ProbedTransactions(Mono.empty()));
        } else {
          context.registerBean(
              DataSourceTransactionManager.class,
              () ->
                  new DataSourceTransactionManager(
                      new DriverManagerDataSource("jdbc:h2:mem:stacks;DB_CLOSE_DELAY=-1")));
        }
      }
      case SECURITY -> context.register(Security.class);
      case CACHING -> {
        context.register(Caching.class);
        context.registerBean(
            ConcurrentMapCacheManager.class, () -> new ConcurrentMapCacheManager());
      }
      case SPRING_RETRY -> context.register(SpringRetry.class);
      case SPRING_RETRYABLE -> context.register(SpringRetryable.class);
      case ASYNC -> context.register(Async.class);
      case ASYNC_FIRST -> context.register(AsyncFirst.class);
      case TIME_LIMITER -> context.registerBean(TimeLimiterAspect.class, Stack::timeLimiter);
      case BULKHEAD -> {
        ThreadPoolBulkheadRegistry pools =
            ThreadPoolBulkheadRegistry.of(
                ThreadPoolBulkheadConfig.custom()
                    .coreThreadPoolSize(2)
                    .maxThreadPoolSize(2)
                    .build());
        context.registerBean("pool", AutoCloseable.class, () -> pools.bulkhead("jobs"));
        context.registerBean(BulkheadAspect.class, () -> bulkhead(pools));
      }
      case RESILIENCE4J_RETRY -> context.registerBean(RetryAspect.class, Stack::retry);
    }
  }

  private static TimeLimiterAspect timeLimiter() {
    return new TimeLimiterAspect(
        TimeLimiterRegistry.of(TimeLimiterConfig.custom().timeoutDuration(TIME_LIMIT).build()),
        new TimeLimiterConfigurationProperties(),
        List.of(new ReactorTimeLimiterAspectExt()),
        NO_FALLBACK,
        LITERAL,
        null);
  }

  private static BulkheadAspect bulkhead(ThreadPoolBulkheadRegistry pools) {
    return new BulkheadAspect(
        new BulkheadConfigurationProperties(),
        pools,
        BulkheadRegistry.ofDefaults(),
        List.of(),
        NO_FALLBACK,
        LITERAL);
  }

  private static RetryAspect retry() {
    return new RetryAspect(
        new RetryConfigurationProperties(),
        RetryRegistry.of(
            RetryConfig.custom().maxAttempts(2).waitDuration(Duration.ofMillis(1)).build()),
        List.of(new ReactorRetryAspectExt()),
        NO_FALLBACK,
        LITERAL,
        null);
  }
}
