package io.holdfast.period;

import io.holdfast.client.CurrentLease;
import io.holdfast.spring.HoldfastLock;
import io.holdfast.spring.WhenBusy;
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

/** A host that uses the Spring Boot starter. */
@EnableAutoConfiguration
@EnableScheduling
@EnableAsync
@Import(SpringHost.Jobs.class)
public class SpringHost implements AsyncConfigurer {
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
      Host.job(CurrentLease.get(), MODE.get());
      OUTCOME.set("succeeded");
    }

    @HoldfastLock(value = "spring-kept", waitFor = "0s", whenBusy = WhenBusy.SKIP, keepFor = "1h")
    public void kept(AtomicBoolean ran) {
      ran.set(true);
    }
  }

  private record Starts(Jobs jobs) implements Host {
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

  public static void main(String[] arguments) {
    String timeout = arguments[1] + "s";
    try (ConfigurableApplicationContext context =
        SpringApplication.run(
            SpringHost.class,
            "--spring.main.banner-mode=off",
            "--spring.main.register-shutdown-hook=false",
            "--job.standby=" + arguments[0] + "s",
            "--holdfast.check-at-start=false",
            "--holdfast.session-ttl=" + timeout,
            "--holdfast.request-timeout=" + timeout)) {
      SKIPS.setFilter(SpringHost::noteSkip);
      new Starts(context.getBean(Jobs.class)).serve(context::close);
    }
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
        OUTCOME.set(failure instanceof Host.Died ? "failed" : "error " + failure);
  }
}
