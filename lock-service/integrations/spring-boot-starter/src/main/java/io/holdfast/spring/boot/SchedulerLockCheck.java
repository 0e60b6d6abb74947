package io.holdfast.spring.boot;

import io.holdfast.shedlock.HoldfastLockProvider;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Objects;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Refuses at the start the durations of {@code @SchedulerLock} that each run would refuse. */
record SchedulerLockCheck(ConfigurableListableBeanFactory beans)
    implements SmartInitializingSingleton {
  private static final String PACKAGE = "net.javacrumbs.shedlock.spring.annotation.";

  @Override
  public void afterSingletonsInstantiated() {
    int providers = beans.getBeanNamesForType(LockProvider.class).length;
    if (providers == 0
        || providers != beans.getBeanNamesForType(HoldfastLockProvider.class).length) {
      return;
    }
    for (String bean : beans.getBeanDefinitionNames()) {
      Class<?> type =
          beans.getBeanDefinition(bean).isAbstract() ? null : beans.getType(bean, false);
      if (type != null && AnnotationUtils.isCandidateClass(type, PACKAGE + "SchedulerLock")) {
        ReflectionUtils.doWithMethods(ClassUtils.getUserClass(type), this::check);
      }
    }
  }

  private void check(Method method) {
    MergedAnnotation<Annotation> lock =
        MergedAnnotations.from(method).get(PACKAGE + "SchedulerLock");
    if (lock.isPresent()) {
      HoldfastLockProvider.requireSupported(
          method.toString(),
          duration(lock.getString("lockAtMostFor")),
          duration(lock.getString("lockAtLeastFor")));
    }
  }

  /** Zero for what ShedLock must interpret, such as its default; the provider checks each run. */
  private Duration duration(String text) {
    try {
      return DurationFormatterUtils.detectAndParse(
          Objects.requireNonNullElse(beans.resolveEmbeddedValue(text), text));
    } catch (IllegalArgumentException unknown) {
      return Duration.ZERO;
    }
  }
}
