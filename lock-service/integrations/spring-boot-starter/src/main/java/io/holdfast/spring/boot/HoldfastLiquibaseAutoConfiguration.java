package io.holdfast.spring.boot;

import io.holdfast.client.HoldfastClient;
import io.holdfast.liquibase.HoldfastConfiguration;
import io.holdfast.liquibase.HoldfastLockService;
import java.util.concurrent.atomic.AtomicReference;
import liquibase.integration.spring.MultiTenantSpringLiquibase;
import liquibase.integration.spring.SpringLiquibase;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/** Lends the application's client, with its TLS and credentials, to Liquibase's lock service. */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
@ConditionalOnClass({SpringLiquibase.class, HoldfastLockService.class})
@ConditionalOnBean(HoldfastClient.class)
public class HoldfastLiquibaseAutoConfiguration {
  @Bean
  static Loan holdfastLiquibaseLoan(ObjectProvider<HoldfastClient> client) {
    return new Loan(client);
  }

  /** Lends just before a migration, unless Liquibase has endpoints or a client of its own. */
  record Loan(ObjectProvider<HoldfastClient> client) implements BeanPostProcessor, DisposableBean {
    private static final AtomicReference<@Nullable Loan> CURRENT = new AtomicReference<>();

    @Override
    public Object postProcessBeforeInitialization(Object bean, String beanName) {
      if ((bean instanceof SpringLiquibase || bean instanceof MultiTenantSpringLiquibase)
          && HoldfastConfiguration.ENDPOINTS.getCurrentValue() == null
          && (CURRENT.get() != null || !HoldfastLockService.hasClient())) {
        HoldfastLockService.use(client.getObject());
        CURRENT.set(this);
      }
      return bean;
    }

    @Override
    public void destroy() {
      if (CURRENT.compareAndSet(this, null)) {
        HoldfastLockService.use(null);
      }
    }
  }
}
