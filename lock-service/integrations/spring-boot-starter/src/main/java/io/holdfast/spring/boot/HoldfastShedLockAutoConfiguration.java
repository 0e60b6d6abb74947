package io.holdfast.spring.boot;

import io.holdfast.client.HoldfastClient;
import io.holdfast.shedlock.HoldfastLockProvider;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Gives ShedLock its locks, unless the application has another provider. */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
@ConditionalOnClass(LockProvider.class)
@ConditionalOnBean(HoldfastClient.class)
public class HoldfastShedLockAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean(LockProvider.class)
  HoldfastLockProvider holdfastLockProvider(HoldfastClient client, HoldfastProperties properties) {
    return new HoldfastLockProvider(client, properties.shedlockPrefix());
  }

  @Bean
  static SchedulerLockOrder holdfastSchedulerLockOrder() {
    return new SchedulerLockOrder();
  }

  @Bean
  SchedulerLockCheck holdfastSchedulerLockCheck(ConfigurableListableBeanFactory beans) {
    return new SchedulerLockCheck(beans);
  }
}
