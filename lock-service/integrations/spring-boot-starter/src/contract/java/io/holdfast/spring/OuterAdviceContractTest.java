package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.AcquireTimeoutException;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.testing.InMemoryHoldfast;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.config.annotation.method.configuration.EnableReactiveMethodSecurity;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The rows of {@link AdviceContractTest} for advice that proceeds more than once. Reactive security
 * is such advice, and needs a context of its own.
 */
@Timeout(120)
class OuterAdviceContractTest {
  private static final int RETRIES = 5;

  enum Outer {
    SECURITY_OF_A_MONO,
    SECURITY_OF_A_FLUX,
    RETRYING_INTERCEPTOR
  }

  @Configuration(proxyBeanMethods = false)
  @EnableReactiveMethodSecurity
  static class Advice {
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor retriesBeforeSecurity() {
      MethodInterceptor retry =
          call -> {
            for (int retries = 0; ; retries++) {
              try {
                return call.proceed();
              } catch (RuntimeException failed) {
                if (retries == RETRIES) {
                  throw failed;
                }
              }
            }
          };
      NameMatchMethodPointcutAdvisor advisor = new NameMatchMethodPointcutAdvisor(retry);
      advisor.setMappedName("blocking");
      advisor.setOrder(1);
      return advisor;
    }
  }

  static class Jobs {
    @PreAuthorize("permitAll()")
    @HoldfastLock(value = "job", waitFor = "0s")
    public Mono<Long> mono(Supplier<Long> work) {
      return Mono.fromSupplier(work);
    }

    @PreAuthorize("permitAll()")
    @HoldfastLock(value = "job", waitFor = "0s")
    public Flux<Long> flux(Supplier<Long> work) {
      return Mono.fromSupplier(work).flux();
    }

    @HoldfastLock(value = "job", waitFor = "0s")
    public Long blocking(Supplier<Long> work) {
      return work.get();
    }

    @PreAuthorize("permitAll()")
    @LeaderOnly("election")
    public Mono<Long> leading(Supplier<Long> work) {
      return Mono.fromSupplier(work);
    }

    @PreAuthorize("denyAll()")
    @HoldfastLock("job")
    public Mono<Long> denied(Supplier<Long> work) {
      return Mono.fromSupplier(work);
    }
  }

  private final InMemoryHoldfast holdfast = InMemoryHoldfast.inRealTime();
  private final HoldfastClient rival = holdfast.newClient();
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();
  private final AtomicLong runs = new AtomicLong();
  private Jobs jobs;

  @BeforeEach
  void start() throws Exception {
    Lease unused = rival.lock("election").acquire();
    context.register(HoldfastGuards.class, Advice.class, Jobs.class);
    context.registerBean("client", HoldfastClient.class, () -> holdfast.newClient());
    context.refresh();
    jobs = context.getBean(Jobs.class);
  }

  @AfterEach
  void close() {
    context.close();
    rival.close();
    holdfast.close();
  }

  private Long retried(Outer outer, Supplier<Long> work) {
    return switch (outer) {
      case SECURITY_OF_A_MONO -> jobs.mono(work).retry(RETRIES).block();
      case SECURITY_OF_A_FLUX -> jobs.flux(work).retry(RETRIES).blockLast();
      case RETRYING_INTERCEPTOR -> jobs.blocking(work);
    };
  }

  @ParameterizedTest
  @EnumSource
  void everyAttemptIsGuarded(Outer outer) throws Exception {
    Lease held = rival.lock("job").acquire();
    assertThatThrownBy(() -> retried(outer, runs::incrementAndGet))
        .isInstanceOf(AcquireTimeoutException.class);
    held.release();
    assertThat(runs).hasValue(0);
    assertThat(retried(outer, () -> 1 / runs.getAndIncrement())).as("fails once").isOne();
    assertThat(rival.lock("job").acquire().token())
        .as("the application's advice is inside the lock; each subscription acquires")
        .isEqualTo(held.token() + (outer == Outer.RETRYING_INTERCEPTOR ? 2 : 3));
  }

  @Test
  void aFollowerSkipsEverySubscription() {
    assertThat(jobs.leading(runs::incrementAndGet).repeat(RETRIES).blockLast()).isNull();
  }

  @Test
  void aDeniedSubscriptionTakesNoLock() throws Exception {
    Lease before = rival.lock("job").acquire();
    before.release();
    assertThatThrownBy(jobs.denied(runs::incrementAndGet).retry(RETRIES)::block)
        .isInstanceOf(AccessDeniedException.class);
    assertThat(rival.lock("job").acquire().token()).isEqualTo(before.token() + 1);
  }
}
