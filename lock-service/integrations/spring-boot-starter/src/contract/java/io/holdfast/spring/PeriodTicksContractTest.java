package io.holdfast.spring;

import io.holdfast.client.JobRun;
import java.util.concurrent.Callable;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.InvalidRequestException;
import io.holdfast.client.JobRun.Outcome;
import io.holdfast.spring.HoldfastSkips.Reason;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.core.Ordered;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.CronTrigger;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Which period a call of a method with {@code oncePerPeriod} has. */
@Timeout(120)
class PeriodTicksContractTest extends PeriodFixture {
  private static final ZoneId HELSINKI = ZoneId.of("Europe/Helsinki");

  abstract static class Job {
    @Autowired Runs runs;
  }

  static class Plain extends Job {
    @Scheduled(cron = "${cron}", zone = "${zone}")
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public void report() {
      runs.run();
    }
  }

  @EnableAsync
  static class Asynchronous extends Job {
    @Async
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public void report() {
      runs.run();
    }
  }

  static class OfMono extends Job {
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public Mono<Void> report() {
      runs.run();
      return Mono.empty();
    }
  }

  static class OfFlux extends Job {
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public Flux<Integer> report() {
      runs.run();
      return Flux.range(0, 3);
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Plain.class, Asynchronous.class, OfMono.class, OfFlux.class})
  void aTickThatIsEarlyOrLateHasThePeriodOfItsScheduledTime(Class<?> job) {
    ticksHaveTheirPeriods(job);
  }

  private void ticksHaveTheirPeriods(Class<?>... beans) {
    Instance early = start(beans);
    Instance late = start(beans);
    early.scheduler().tick(-300);
    awaitOutcome(FIRST, 1, Outcome.SUCCEEDED);
    late.scheduler().tick(Duration.ofHours(23).toMillis());
    await("the skip").until(() -> log.stream().anyMatch(line -> line.contains("is done")));
    late.scheduler().tick(Duration.ofDays(3).toMillis());
    awaitOutcome(SECOND, 1, Outcome.SUCCEEDED);

    assertThat(runs.all).containsExactly(FIRST + " #1", SECOND + " #1");
    assertThat(late.skips(Reason.DONE)).isOne();
    assertThat(log)
        .filteredOn(line -> line.contains("skipped"))
        .singleElement()
        .asString()
        .matches("INFO skipped .*report: period " + FIRST + " .* by .+: succeeded at .*");
    assertThat(warnings()).isEmpty();
  }

  static class Wrapper implements BeanPostProcessor, Ordered {
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      if (!(bean instanceof Job)) {
        return bean;
      }
      ProxyFactory proxy = new ProxyFactory(bean);
      proxy.setProxyTargetClass(true);
      return proxy.getProxy();
    }

    @Override
    public int getOrder() {
      return LOWEST_PRECEDENCE - 1;
    }
  }

  @Test
  void aTickReachesTheGuardFromAnAsynchronousProxyAroundIt() {
    ticksHaveTheirPeriods(Asynchronous.class, Wrapper.class);
  }

  static class Rival {
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public void report() {}
  }

  @Test
  void twoJobsWithOneLockAreRefused() {
    assertThatThrownBy(() -> start(Plain.class, Rival.class))
        .hasMessageContainingAll("shares the periods of 'job'", "Plain", "Rival", "its own lock name");
  }

  static class Disabled {
    @Scheduled(cron = Scheduled.CRON_DISABLED)
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public void report() {}

    @Scheduled(cron = NIGHTLY)
    @HoldfastLock("job")
    public void withoutPeriods() {}
  }

  @Test
  void aJobMayShareItsLockWithMethodsThatHaveNoPeriods() {
    start(Plain.class, Disabled.class).scheduler().tick();

    assertThat(runs.all).containsExactly(FIRST + " #1");
  }

  static class Zoneless {
    @Scheduled(cron = "${cron}")
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public void report() {}
  }

  @Test
  void aScheduleThatRestrictsHoursOrDaysNeedsAZone() {
    for (String cron : List.of(NIGHTLY, "@daily", "0 0 */2 * * *", "0 * * * * MON", "0 0 * L * *", "0 0 * * 1 *")) {
      assertThatThrownBy(() -> start(START, ZoneOffset.UTC, cron, Zoneless.class))
          .hasMessageContaining("zone = \"" + ZoneId.systemDefault() + "\"");
    }
    for (String cron : List.of("@hourly", "0 */5 * * * ?", "0 0 0-23 * * MON-SUN", "0 0 */1 ? * *", "-")) {
      assertThat(start(START, ZoneOffset.UTC, cron, Zoneless.class).context().isActive()).isTrue();
    }
  }

  static class ReturnsATask extends Job {
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public Object report() {
      runs.run();
      return (Callable<String>) () -> "later";
    }
  }

  @Test
  void aResultThatIsRefusedAfterTheRunDoesNotRepeatTheJob() {
    assertThatThrownBy(start(ReturnsATask.class).scheduler()::tick).hasStackTraceContaining("after the release");
    awaitOutcome(FIRST, 1, JobRun.Outcome.SUCCEEDED);
  }

  static class Hidden extends Job implements Runnable {
    @Override
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public void run() {
      runs.run();
    }
  }

  static class ForeignWrapper extends Wrapper {
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      return bean instanceof Runnable job && AopUtils.getTargetClass(bean) == Hidden.class
          ? new Thread(job)
          : bean;
    }
  }

  @Test
  void aJobThatNoTickCanReachFailsInsteadOfRunningByHand() {
    Runnable job = start(Hidden.class, ForeignWrapper.class).context().getBean(Runnable.class);

    assertThatThrownBy(job::run).hasMessageContaining("its ticks cannot reach it");
    assertThat(runs.all).isEmpty();
  }

  @Test
  @Tag("slow")
  @Timeout(600) // It may have to run Kotlin's compiler.
  void suspendFunctionsAndFlowsHaveThePeriodOfTheirTick() throws Exception {
    Class<?> work = KotlinWork.load();
    Instance suspending = start(work.getClassLoader().loadClass("SuspendingJob"));
    suspending.scheduler().tick();
    awaitOutcome(FIRST, 1, Outcome.SUCCEEDED);
    Instance flow = start(work.getClassLoader().loadClass("FlowJob"));
    flow.scheduler().tick();
    await("the skip").until(() -> flow.skips(Reason.DONE) == 1);
    flow.scheduler().tick();
    awaitOutcome(SECOND, 1, Outcome.SUCCEEDED);
  }

  @Test
  void withAThreadPerTaskARunHasItsOwnTickAlsoAfterOneWasRejected() {
    ManualScheduler scheduler = start(Plain.class).scheduler();
    scheduler.dispatch().run();
    Runnable unusedRejected = scheduler.dispatch();
    scheduler.dispatch().run();
    scheduler.tick(-300);

    assertThat(runs.all)
        .containsExactly(FIRST + " #1", "2025-06-03T03:00:00Z #1", "2025-06-04T03:00:00Z #1");
  }

  static class Qualified extends Job {
    @Bean
    static SimpleAsyncTaskScheduler threadPerTask() {
      SimpleAsyncTaskScheduler scheduler = new SimpleAsyncTaskScheduler();
      scheduler.setThreadNamePrefix("own-");
      return scheduler;
    }

    @Scheduled(cron = "* * * * * *", scheduler = "threadPerTask")
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public void report() {
      runs.run();
    }
  }

  static class OwnPool implements SchedulingConfigurer {
    @Autowired ThreadPoolTaskScheduler pool;

    @Bean
    static ThreadPoolTaskScheduler pool() {
      ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
      scheduler.setThreadNamePrefix("own-");
      return scheduler;
    }

    @Override
    public void configureTasks(ScheduledTaskRegistrar registrar) {
      registrar.setScheduler(pool);
    }
  }

  @Test
  void aQualifierChoosesTheScheduler() {
    runsOnceASecondOnItsOwnScheduler(Qualified.class);
  }

  static class Unguarded {
    private final Set<String> ran = ConcurrentHashMap.newKeySet();

    @Scheduled(fixedRate = 60_000)
    @Scheduled(fixedRate = 60_000, initialDelay = 60_000)
    public void atARate() {
      ran.add("rate");
    }

    @Scheduled(fixedDelay = 60_000)
    @Scheduled(fixedDelay = 60_000, initialDelay = 60_000)
    public void withADelay() {
      ran.add("delay");
    }

    @Scheduled(initialDelay = 1)
    public void once() {
      ran.add("once");
    }
  }

  @Test
  void tasksWithoutACronExpressionRunBesideAJob() {
    Unguarded tasks =
        start(Plain.class, OwnPool.class, Unguarded.class).context().getBean(Unguarded.class);

    await("each task").until(() -> tasks.ran.equals(Set.of("rate", "delay", "once")));
  }

  @Test
  void aConfigurerOfTheApplicationChoosesTheScheduler() {
    runsOnceASecondOnItsOwnScheduler(Plain.class, OwnPool.class);
  }

  private void runsOnceASecondOnItsOwnScheduler(Class<?>... beans) {
    List<String> threads = new CopyOnWriteArrayList<>();
    runs.work = () -> threads.add(Thread.currentThread().getName());
    Instance one = start(START, ZoneOffset.UTC, "* * * * * *", beans);
    Instance other = start(START, ZoneOffset.UTC, "* * * * * *", beans);
    await("two periods").until(() -> one.skips(Reason.DONE) + other.skips(Reason.DONE) >= 2);

    assertThat(runs.all).doesNotHaveDuplicates().allMatch(run -> run.matches(".*:\\d\\dZ #1"));
    assertThat(threads).isNotEmpty().allMatch(name -> name.startsWith("own-"));
  }

  static class Several extends Job {
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @Scheduled(cron = "0 0 6,8 1,2,L * *", zone = "Europe/Helsinki")
    @Scheduled(cron = Scheduled.CRON_DISABLED)
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public void report() {
      runs.run();
    }
  }

  @Test
  void severalAnnotationsShareTheirPeriodsAndTellWhenTheJobIsOverdue() throws Exception {
    Instance instance = start(Several.class);
    instance.scheduler().tick();
    assertThat(job().overdueAt()).contains(Instant.parse("2025-06-01T07:00:00Z"));
    instance.scheduler().tick();
    instance.scheduler().tick();

    assertThat(runs.all).containsExactly(FIRST + " #1", "2025-06-01T05:00:00Z #1");
    assertThat(instance.skips(Reason.DONE)).isOne();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 0 3 * * *      | 2 | 00:00
          0 0,30 3 * * *   | 4 | 00:00 00:30
          0 0 1/2 * * *    | 3 | 00:00 03:00
          0 0 * * * *      | 3 | 00:00 01:00 02:00
          @hourly          | 3 | 00:00 01:00 02:00
          0 */30 0-6 * * * | 4 | 00:00 00:30 01:00 01:30
          """)
  void onlyAJobAtAFixedHourRunsOnceWhenThatHourRepeats(
      String cron, int ticks, String periodsInUtc) {
    Instance instance = start(Instant.parse("2025-10-25T23:45:00Z"), HELSINKI, cron, Plain.class);
    for (int tick = 0; tick < ticks; tick++) {
      instance.scheduler().tick();
    }

    assertThat(runs.all).map(run -> run.substring(11, 16)).containsExactly(periodsInUtc.split(" "));
    assertThat(instance.skips(Reason.DONE)).isEqualTo(ticks - runs.all.size());
  }

  @Test
  void aRepeatedHourDoesNotMakeTheJobOverdue() throws Exception {
    start(Instant.parse("2025-10-25T23:45:00Z"), HELSINKI, NIGHTLY, Plain.class).scheduler().tick();

    assertThat(job().overdueAt()).contains(Instant.parse("2025-10-28T02:00:00Z"));
  }

  @ParameterizedTest
  @CsvSource({
    "0 0 3 * * *, 1",
    "0 30 3 * * SUN, 1",
    "0 0 3 * * MON, 0",
    "0 0 4 * * *, 0",
    "0 0 * * * *, 0"
  })
  void startupWarnsIfDaylightSavingWillSkipAFixedHour(String cron, int warnings) {
    start(START, HELSINKI, cron, Plain.class).scheduler().tick();

    assertThat(warnings())
        .hasSize(warnings)
        .allMatch(
            line -> line.contains("Europe/Helsinki, where daylight saving skips 2026-03-29T03:"));
  }

  static class Zoned extends Job {
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public void report() {
      runs.run();
    }
  }

  @Test
  void hostsInDifferentZonesShareThePeriodsOfANamedZone() {
    start(START, HELSINKI, NIGHTLY, Zoned.class).scheduler().tick();
    start(START, ZoneId.of("America/Lima"), NIGHTLY, Zoned.class).scheduler().tick();

    assertThat(runs.all).containsExactly(FIRST + " #1");
  }

  @Test
  void aTickAfterALaterPeriodIsSupersededWithAWarning() {
    Instance late = start(Plain.class);
    start(START.plus(Duration.ofDays(1)), ZoneOffset.UTC, NIGHTLY, Plain.class).scheduler().tick();
    late.scheduler().tick();

    assertThat(runs.all).containsExactly(SECOND + " #1");
    assertThat(late.skips(Reason.SUPERSEDED)).isOne();
    assertThat(warnings()).singleElement().asString().contains("superseded", FIRST, SECOND);
  }

  @Test
  void aPeriodThatTheServiceRefusesFailsTheTickAndRunsNothing() {
    Instance ahead =
        start(Instant.parse("2999-01-01T00:00:00Z"), ZoneOffset.UTC, NIGHTLY, Plain.class);

    assertThatThrownBy(ahead.scheduler()::tick).isInstanceOf(InvalidRequestException.class);
    assertThat(runs.all).isEmpty();
  }

  static class Caller {
    @Autowired Plain job;

    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "other", oncePerPeriod = true)
    public void call() {
      job.report();
    }
  }

  @Test
  void aDirectCallIsARunByHandAlsoFromAnotherJob() {
    Instance instance = start(Plain.class, Caller.class);
    instance.context().getBean(Plain.class).report();
    instance.scheduler().tick();
    instance.scheduler().tick();
    instance.context().getBean(Plain.class).report();

    assertThat(runs.all).containsExactlyInAnyOrder("by hand", "by hand", "by hand", FIRST + " #1");
  }

  @Test
  void aDirectSubscriptionIsARunByHand() throws Exception {
    start(OfMono.class).context().getBean(OfMono.class).report().block();

    assertThat(runs.all).containsExactly("by hand");
    assertThat(observer.reads().job("job")).isEmpty();
  }

  @Test
  void aRunThatCallsItsOwnMethodReentersItsPeriod() {
    Instance instance = start(Plain.class);
    runs.work =
        () -> {
          runs.work = () -> {};
          instance.context().getBean(Plain.class).report();
        };
    instance.scheduler().tick();

    assertThat(runs.all).containsExactly(FIRST + " #1", FIRST + " #1");
    awaitOutcome(FIRST, 1, Outcome.SUCCEEDED);
  }

  @Lazy
  static class Later extends Plain {}

  @Test
  void aBeanThatIsCreatedAfterStartupHasPeriods() {
    Instance instance = start(Later.class);
    instance.context().getBean(Later.class);
    instance.scheduler().tick();

    assertThat(runs.all).containsExactly(FIRST + " #1");
  }

  static class Shifting extends Job {
    @Scheduled(cron = "0 #{@counter.incrementAndGet()} 3 * * *", zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public void report() {
      runs.run();
    }
  }

  static class Counter {
    @Bean
    static AtomicInteger counter() {
      return new AtomicInteger();
    }
  }

  @Test
  void aTickWhoseTimeIsUnknownFailsInsteadOfRunningByHand() {
    Instance instance = start(Shifting.class, Counter.class);

    assertThatThrownBy(instance.scheduler()::tick)
        .hasMessageContaining("time of its tick is unknown");
    assertThat(runs.all).isEmpty();
  }

  @Scope("prototype")
  static class Kept implements SchedulingConfigurer {
    private static volatile ScheduledTaskRegistrar registrar = new ScheduledTaskRegistrar();

    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", keepFor = "10m")
    public void report() {}

    @Override
    public void configureTasks(ScheduledTaskRegistrar used) {
      registrar = used;
    }
  }

  @Test
  void anApplicationWithKeepForKeepsItsSchedulerAndIsWarnedOnce() {
    Instance instance = start(Kept.class);
    instance.context().getBean(Kept.class);

    assertThat(Kept.registrar.getScheduler()).isNotNull().isNotInstanceOf(StampingScheduler.class);
    assertThat(instance.scheduler().triggers()).hasSize(2).hasOnlyElementsOfType(CronTrigger.class);
    assertThat(warnings()).singleElement().asString().contains("keepFor", "oncePerPeriod = true");
  }

  static class Rate {
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @Scheduled(fixedRateString = "12s")
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public void report() {}
  }

  static class Delay {
    @Scheduled(fixedDelay = 1000)
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public void report() {}
  }

  static class Unscheduled {
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public void report() {}
  }

  static class AlsoKept {
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true, keepFor = "1s")
    public void report() {}
  }

  static class Unobserved {
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true, releaseOnReturn = true)
    public void report() {}
  }

  static class OnlyAttempts {
    @HoldfastLock(value = "job", maxAttempts = 1)
    public void report() {}
  }

  @Test
  void startupRefusesWhatHasNoPeriodsAndNamesTheRemedy() {
    assertRefused(Rate.class, "fixedRate", "cron", "@LeaderOnly");
    assertRefused(Delay.class, "fixedDelay", "cron", "@LeaderOnly");
    assertRefused(Unscheduled.class, "no @Scheduled", "oncePer(");
    assertRefused(AlsoKept.class, "Remove keepFor");
    assertRefused(Unobserved.class, "Remove releaseOnReturn");
    assertRefused(OnlyAttempts.class, "needs oncePerPeriod");
  }

  private void assertRefused(Class<?> bean, String... words) {
    assertThatThrownBy(() -> start(bean)).rootCause().hasMessageContainingAll(words);
  }
}
