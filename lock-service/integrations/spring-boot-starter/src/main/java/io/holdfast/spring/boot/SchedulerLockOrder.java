package io.holdfast.spring.boot;

import java.util.Arrays;
import java.util.List;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Moves {@code @SchedulerLock} outside of {@code @Transactional}, so that the lock outlasts the
 * commit. Both have the same order by default, and the one that is enabled first would be outside.
 */
final class SchedulerLockOrder implements BeanPostProcessor {
  private static final String LOCK =
      "net.javacrumbs.shedlock.spring.aop.MethodProxyScheduledLockAdvisor";
  private static final String TRANSACTION =
      "org.springframework.transaction.interceptor.BeanFactoryTransactionAttributeSourceAdvisor";

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    if (bean instanceof Advised proxy) {
      Advisor[] advisors = proxy.getAdvisors();
      List<String> types = Arrays.stream(advisors).map(it -> it.getClass().getName()).toList();
      int transaction = types.indexOf(TRANSACTION);
      int lock = types.indexOf(LOCK);
      if (transaction >= 0 && lock > transaction) {
        proxy.removeAdvisor(lock);
        proxy.addAdvisor(transaction, advisors[lock]);
      }
    }
    return bean;
  }
}
