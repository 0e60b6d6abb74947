package io.holdfast.spring;

import io.holdfast.client.HoldfastClient;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.format.datetime.standard.DurationFormatterUtils;

/**
 * Makes {@link HoldfastLock}, {@link LeaderOnly} and {@link HoldfastElections} work with the bean
 * of type {@link HoldfastClient}. Spring Boot finds it by itself; others import it.
 */
@Configuration(proxyBeanMethods = false)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public class HoldfastGuards {
  /** Below {@code @Async}, so that the lock is acquired on the thread that runs the method. */
  private static final int ORDER = Ordered.LOWEST_PRECEDENCE - 10;

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  HoldfastElections holdfastElections(
      ObjectProvider<HoldfastClient> client,
      ApplicationEventPublisher publisher,
      RunningCalls running,
      ConfigurableListableBeanFactory beans) {
    for (String name : beans.getBeanNamesForType(HoldfastClient.class, true, false)) {
      beans.registerDependentBean(name, RunningCalls.BEAN);
    }
    return new HoldfastElections(client::getObject, publisher, running);
  }

  @Bean(RunningCalls.BEAN)
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static RunningCalls holdfastRunningCalls(Environment environment) {
    String timeout = environment.getProperty("spring.lifecycle.timeout-per-shutdown-phase", "30s");
    return new RunningCalls(DurationFormatterUtils.detectAndParse(timeout));
  }

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static HoldfastSkips holdfastSkips() {
    return new HoldfastSkips();
  }

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static EarlyReferences holdfastEarlyReferences() {
    return new EarlyReferences();
  }

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static GuardPostProcessor<HoldfastLock> holdfastLockGuard(
      ObjectProvider<HoldfastClient> client,
      ObjectProvider<RunningCalls> running,
      ConfigurableBeanFactory beans) {
    GuardPostProcessor.Shared shared = shared(running, beans);
    return new GuardPostProcessor<>(
        HoldfastLock.class,
        new LockGuard(
            client::getObject,
            placeholders(beans),
            shared.skips(),
            beans.getBean(ScheduledJobs.BEAN, ScheduledJobs.class),
            beans.getBean(Standbys.BEAN, Standbys.class),
            beans.getBean(UpdateTraps.BEAN, UpdateTraps.class)),
        shared,
        ORDER);
  }

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static GuardPostProcessor<LeaderOnly> holdfastLeaderGuard(
      ObjectProvider<HoldfastElections> elections,
      ObjectProvider<RunningCalls> running,
      ConfigurableBeanFactory beans) {
    GuardPostProcessor.Shared shared = shared(running, beans);
    return new GuardPostProcessor<>(
        LeaderOnly.class,
        new LeaderGuard(elections::getObject, placeholders(beans), shared.skips()),
        shared,
        ORDER + 1);
  }

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static AdviceOrder holdfastAdviceOrder() {
    return new AdviceOrder();
  }

  @Bean(ScheduledJobs.BEAN)
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static ScheduledJobs holdfastScheduledJobs(ConfigurableListableBeanFactory beans) {
    return new ScheduledJobs(beans);
  }

  @Bean(UpdateTraps.BEAN)
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static UpdateTraps holdfastUpdateTraps(
      ConfigurableListableBeanFactory beans, Environment environment) {
    return new UpdateTraps(beans, environment);
  }

  @Bean(Standbys.BEAN)
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static Standbys holdfastStandbys(ConfigurableBeanFactory beans) {
    return new Standbys(beans);
  }

  private static GuardPostProcessor.Shared shared(
      ObjectProvider<RunningCalls> running, ConfigurableBeanFactory beans) {
    return new GuardPostProcessor.Shared(
        running::getObject,
        beans.getBean("holdfastSkips", HoldfastSkips.class),
        beans.getBean("holdfastEarlyReferences", EarlyReferences.class));
  }

  private static UnaryOperator<String> placeholders(ConfigurableBeanFactory beans) {
    return text -> {
      @Nullable String resolved = beans.resolveEmbeddedValue(text);
      return resolved == null ? text : resolved;
    };
  }
}
