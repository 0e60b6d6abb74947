package io.holdfast.spring;

import static org.hamcrest.Matchers.equalTo;

import io.holdfast.client.CurrentLease;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.JobInfo;
import io.holdfast.client.JobRun;
import io.holdfast.client.Lease;
import io.holdfast.testing.InMemoryHoldfast;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.logging.Logger;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.scheduling.annotation.EnableScheduling;

/** Instances of an application whose job has the lock {@code job}. */
abstract class PeriodFixture {
  static final String NIGHTLY = "0 0 3 * * *";
  static final Instant START = Instant.parse("2025-06-01T00:00:00Z");
  static final String FIRST = "2025-06-01T03:00:00Z";
  static final String SECOND = "2025-06-02T03:00:00Z";

  /** The runs on all instances, as period and attempt. */
  static final class Runs {
    final List<String> all = new CopyOnWriteArrayList<>();
    volatile Runnable work = () -> {};

    void run() {
      Lease lease = CurrentLease.get();
      all.add(lease.period().map(period -> period + " #" + lease.attempt()).orElse("by hand"));
      work.run();
    }
  }

  @EnableScheduling
  static class Scheduling {}

  record Instance(AnnotationConfigApplicationContext context, ManualScheduler scheduler) {
    long skips(HoldfastSkips.Reason reason) {
      return context.getBean(HoldfastSkips.class).count(reason);
    }
  }

  final InMemoryHoldfast holdfast = InMemoryHoldfast.inRealTime();
  final HoldfastClient observer = holdfast.newClient();
  final Runs runs = new Runs();
  final List<String> log = new CopyOnWriteArrayList<>();
  final Map<String, Object> properties = new HashMap<>();
  volatile Supplier<HoldfastClient> clients = holdfast::newClient;

  private final List<AnnotationConfigApplicationContext> contexts = new CopyOnWriteArrayList<>();
  private final List<Logger> loggers =
      List.of(Logger.getLogger("io.holdfast.spring"), Logger.getLogger("io.holdfast.spring.skips"));

  @BeforeEach
  void captureTheLog() {
    loggers.forEach(
        it -> it.setFilter(line -> !log.add(line.getLevel() + " " + line.getMessage())));
  }

  @AfterEach
  void close() {
    contexts.forEach(AnnotationConfigApplicationContext::close);
    loggers.forEach(it -> it.setFilter(null));
    observer.close();
    holdfast.close();
  }

  Instance start(Class<?>... beans) {
    return start(START, ZoneOffset.UTC, NIGHTLY, beans);
  }

  /**
   * @param cron the value of the property {@code cron}
   */
  Instance start(Instant now, ZoneId zone, String cron, Class<?>... beans) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    ManualScheduler scheduler = new ManualScheduler(now, zone);
    contexts.add(context);
    context.setClassLoader(beans[0].getClassLoader());
    Map<String, Object> own = new HashMap<>(properties);
    own.put("cron", cron);
    own.put("zone", zone.equals(ZoneOffset.UTC) ? "UTC" : zone.getId());
    context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", own));
    context.register(HoldfastGuards.class, Scheduling.class);
    context.register(beans);
    context.registerBean(HoldfastClient.class, clients);
    context.registerBean(Runs.class, () -> runs);
    context.registerBean("taskScheduler", ManualScheduler.class, () -> scheduler);
    context.refresh();
    return new Instance(context, scheduler);
  }

  static ConditionFactory await(String what) {
    return Awaitility.await(what).atMost(Duration.ofSeconds(40)).pollInterval(Duration.ofMillis(5));
  }

  JobInfo job() throws InterruptedException {
    return observer.reads().job("job").orElseThrow();
  }

  void awaitOutcome(String period, int attempt, JobRun.Outcome outcome) {
    await("the record")
        .until(
            () ->
                observer
                    .reads()
                    .job("job")
                    .map(JobInfo::lastAttempt)
                    .map(
                        run ->
                            run.period().orElseThrow() + " #" + run.attempt() + " " + run.outcome())
                    .orElse("no record"),
            equalTo(period + " #" + attempt + " " + outcome));
  }

  List<String> warnings() {
    return log.stream().filter(line -> line.startsWith("WARNING")).toList();
  }
}
