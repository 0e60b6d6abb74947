package io.holdfast.experiments;

import io.holdfast.client.CurrentLease;
import io.holdfast.spring.HoldfastLock;
import io.holdfast.spring.WhenBusy;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.springframework.aop.interceptor.AsyncUncaughtExceptionHandler;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncConfigurer;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The row of the Spring Boot starter. */
@EnableAutoConfiguration
@EnableScheduling
@EnableAsync
@Import(SpringPeriods.Jobs.class)
public class SpringPeriods implements AsyncConfigurer {
  private static final HandScheduler SCHEDULER = new HandScheduler();
  private static final Logger SKIPS = Logger.getLogger("io.holdfast.spring.skips");

  /** Of the thread's start. A scheduled method has neither parameters nor a result. */
  private static final ThreadLocal<String> MODE = new ThreadLocal<>();

  private static final ThreadLocal<String> OUTCOME = ThreadLocal.withInitial(() -> "error");

  /** The application's own code. */
  public static class Jobs {
    @Async
    @Scheduled(cron = "0 0 * * * *", zone = "UTC")
    @HoldfastLock(
        value = "spring",
        oncePerPeriod = true,
        standBy = true,
        waitFor = "${job.standby}")
    public void hourly() {
      Periods.job(CurrentLease.get(), MODE.get());
      OUTCOME.set("succeeded");
    }

    @HoldfastLock(value = "spring-kept", waitFor = "0s", whenBusy = WhenBusy.SKIP, keepFor = "1h")
    public void kept(AtomicBoolean ran) {
      ran.set(true);
    }
  }

  private record Starts(Jobs jobs) implements Periods {
    @Override
    public String start(Instant period, Instant now, String mode) {
      MODE.set(mode);
      OUTCOME.remove();
      SCHEDULER.fire(period).run();
      return OUTCOME.get();
    }

    @Override
    public boolean keep() {
      AtomicBoolean ran = new AtomicBoolean();
      jobs.kept(ran);
      return ran.get();
    }
  }

  static void serve(Duration wait, Duration timeout) {
    ConfigurableApplicationContext context =
        SpringApplication.run(
            SpringPeriods.class,
            "--spring.main.register-shutdown-hook=false",
            "--job.standby=" + wait.toSeconds() + "s",
            "--holdfast.check-at-start=false",
            "--holdfast.session-ttl=" + timeout.toSeconds() + "s",
            "--holdfast.request-timeout=" + timeout.toSeconds() + "s");
    SKIPS.setFilter(SpringPeriods::noteSkip);
    new Starts(context.getBean(Jobs.class)).serve(context::close);
  }

  /** Only the log says why this tick was skipped. */
  private static boolean noteSkip(LogRecord skip) {
    OUTCOME.set(skip.getMessage().replaceFirst(".*?' is (done|superseded|running).*", "$1"));
    return false;
  }

  @Bean
  static TaskScheduler taskScheduler() {
    return SCHEDULER;
  }

  @Override
  public Executor getAsyncExecutor() {
    return SCHEDULER.async();
  }

  @Override
  public AsyncUncaughtExceptionHandler getAsyncUncaughtExceptionHandler() {
    return (failure, method, arguments) ->
        OUTCOME.set(failure instanceof Periods.Died ? "failed" : "error " + failure);
  }
}
