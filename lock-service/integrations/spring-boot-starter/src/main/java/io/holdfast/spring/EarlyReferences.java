package io.holdfast.spring;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Gives a guarded bean in a dependency cycle a single proxy.
 *
 * <p>Spring hands out an early reference to such a bean, then post-processes the raw bean, and
 * accepts the early reference as the bean only if the raw one comes back. Post-processors such as
 * that of {@code @Scheduled} would call the raw bean for ever. So {@link GuardPostProcessor} shows
 * them the early reference, and this post-processor puts the raw bean back. It runs last, because
 * it is an unordered {@link MergedBeanDefinitionPostProcessor}.
 */
final class EarlyReferences implements MergedBeanDefinitionPostProcessor {
  private record Replaced(Object raw, Object proxy) {}

  private final Map<String, Object> exposed = new ConcurrentHashMap<>();
  private final Map<String, Replaced> replaced = new ConcurrentHashMap<>();

  void expose(String beanName, Object proxy) {
    exposed.put(beanName, proxy);
    replaced.remove(beanName);
  }

  /** The guarded proxy of this bean that other beans have already, if there is one. */
  Optional<Object> replace(String beanName, Object bean) {
    Object proxy = exposed.get(beanName);
    for (Object level = proxy; level != null; level = AopProxyUtils.getSingletonTarget(level)) {
      if (level == bean && proxy != null) {
        replaced.putIfAbsent(beanName, new Replaced(bean, proxy));
        return Optional.of(proxy);
      }
    }
    return Optional.empty();
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    exposed.remove(beanName);
    Replaced shown = replaced.remove(beanName);
    return shown != null && shown.proxy == bean ? shown.raw : bean;
  }

  @Override
  public void postProcessMergedBeanDefinition(
      RootBeanDefinition definition, Class<?> type, String beanName) {}
}
