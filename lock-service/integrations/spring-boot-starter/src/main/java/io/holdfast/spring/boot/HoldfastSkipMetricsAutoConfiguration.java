package io.holdfast.spring.boot;

import io.holdfast.shedlock.HoldfastLockProvider;
import io.holdfast.spring.HoldfastSkips;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Publishes the numbers of skipped calls as the counter {@code holdfast.calls.skipped}. */
@AutoConfiguration(
    after = {HoldfastAutoConfiguration.class, HoldfastShedLockAutoConfiguration.class})
@ConditionalOnClass(MeterBinder.class)
@ConditionalOnBean(HoldfastSkips.class)
public class HoldfastSkipMetricsAutoConfiguration {
  @Bean
  MeterBinder holdfastSkipMetrics(HoldfastSkips skips) {
    return registry -> {
      for (HoldfastSkips.Reason reason : HoldfastSkips.Reason.values()) {
        register(registry, "annotation", reason, () -> skips.count(reason));
      }
    };
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "net.javacrumbs.shedlock.core.LockProvider")
  static class ShedLock {
    @Bean
    MeterBinder holdfastShedLockSkipMetrics(ObjectProvider<HoldfastLockProvider> providers) {
      return registry -> {
        List<HoldfastLockProvider> all = providers.stream().toList();
        register(
            registry,
            "shedlock",
            HoldfastSkips.Reason.BUSY,
            () -> all.stream().mapToLong(HoldfastLockProvider::skipped).sum());
      };
    }
  }

  private static void register(
      MeterRegistry registry, String source, HoldfastSkips.Reason reason, LongSupplier count) {
    // A counter holds its object weakly, and its function strongly.
    FunctionCounter.builder("holdfast.calls.skipped", count, unused -> (double) count.getAsLong())
        .description("Guarded calls that did not run")
        .tags("source", source, "reason", reason.name().toLowerCase(Locale.ROOT))
        .register(registry);
  }
}
