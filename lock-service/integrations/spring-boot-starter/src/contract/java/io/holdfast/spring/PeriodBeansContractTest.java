package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.CurrentLease;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.core.SpringVersion;
import org.springframework.core.env.MapPropertySource;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** A job belongs to a bean instance, and not to a method. */
@Timeout(120)
class PeriodBeansContractTest extends PeriodFixture {
  abstract static class Job {
    @Autowired Runs runs;

    @Scheduled(cron = "${cron}", zone = "${zone:UTC}")
    @HoldfastLock(value = "${lock:job}", oncePerPeriod = true)
    public void report() {
      runs.run();
    }

    /** Makes a scope create the bean. */
    public void use() {}
  }

  static class Sales extends Job {}

  static class Stock extends Job {}

  @Scope("prototype")
  static class Tenant extends Job {}

  @Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
  static class Refreshed extends Job {}

  /** Destroys its beans on demand, as Spring Cloud's refresh scope does. */
  static class RefreshScope extends SimpleThreadScope implements BeanFactoryPostProcessor {
    private final List<Runnable> destructions = new ArrayList<>();

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
      beans.registerScope("refresh", this);
    }

    @Override
    public void registerDestructionCallback(String name, Runnable callback) {
      destructions.add(() -> remove(name));
      destructions.add(callback);
    }

    void refresh() {
      destructions.forEach(Runnable::run);
      destructions.clear();
    }
  }

  private static void set(Instance instance, Map<String, Object> properties) {
    instance.context().getEnvironment().getPropertySources().addFirst(new MapPropertySource("changed", properties));
  }

  private Instance refreshedWith(Map<String, Object> properties) {
    Instance instance = start(Refreshed.class, RefreshScope.class);
    instance.context().getBean(Refreshed.class).use();
    set(instance, properties);
    instance.context().getBean(RefreshScope.class).refresh();
    return instance;
  }

  @Test
  void aRefreshedScheduleReplacesTheOldOneAndKeepsItsPeriods() {
    for (int host = 0; host < 2; host++) {
      Instance instance = refreshedWith(Map.of("cron", "0 0 5 * * *"));
      instance.context().getBean(Refreshed.class).use();
      instance.scheduler().tick();
    }

    assertThat(runs.all).containsExactly("2025-06-01T05:00:00Z #1");
    assertThat(warnings()).isEmpty();
  }

  @Test
  void aRefreshedZoneDecidesWhenTheNextRunIsDue() throws Exception {
    Instance instance = refreshedWith(Map.of("zone", "America/Lima"));
    instance.context().getBean(Refreshed.class).use();
    instance.scheduler().tick();

    assertThat(job().overdueAt().orElseThrow()).isEqualTo("2025-06-03T08:00:00Z");
  }

  @Test
  void anInstanceThatNoOtherReplacesKeepsTheTasksThatSpringLeavesIt() {
    Instance instance = refreshedWith(Map.of("cron", "0 0 5 * * *"));
    boolean left = String.valueOf(SpringVersion.getVersion()).matches("(6|7\\.0)\\..*");

    assertThat(instance.context().getBean(ScheduledTaskHolder.class).getScheduledTasks()).hasSize(left ? 1 : 0);
  }

  @Test
  void eachInstanceKeepsTheScheduleAndTheLockThatItWasCreatedWith() {
    List<String> locks = new ArrayList<>();
    runs.work = () -> locks.add(CurrentLease.get().lock());
    Instance instance = start(Sales.class, Tenant.class);
    set(instance, Map.of("cron", "0 0 5 * * *", "lock", "other"));
    instance.context().getBean(Tenant.class);
    instance.scheduler().tick();
    instance.scheduler().tick();

    assertThat(runs.all).containsExactly(FIRST + " #1", "2025-06-01T05:00:00Z #1");
    assertThat(locks).containsExactly("job", "other");
    assertThat(warnings()).isEmpty();
  }

  @Test
  void twoBeansThatInheritOneJobAreRefusedByName() {
    assertThatThrownBy(() -> start(Sales.class, Stock.class))
        .hasMessageContainingAll("shares the periods of 'job'", "Sales'", "Stock'");
  }

  @Test
  void aFurtherInstanceOfAPrototypeIsRefused() {
    Instance instance = start(Tenant.class);
    instance.context().getBean(Tenant.class);

    assertThatThrownBy(() -> instance.context().getBean(Tenant.class)).hasMessageContaining("another instance");
  }

  @Test
  void aLockThatARefreshedJobHasLeftIsFreeForAnother() {
    Instance instance = start(Refreshed.class, RefreshScope.class, Tenant.class);
    instance.context().getBean(Refreshed.class).use();
    set(instance, Map.of("lock", "other"));
    instance.context().getBean(RefreshScope.class).refresh();
    instance.context().getBean(Refreshed.class).use();
    instance.context().getEnvironment().getPropertySources().remove("changed");
    instance.context().getBean(Tenant.class);
    instance.scheduler().tick();
    instance.scheduler().tick();

    assertThat(runs.all).containsExactly(FIRST + " #1", FIRST + " #1");
  }
}
