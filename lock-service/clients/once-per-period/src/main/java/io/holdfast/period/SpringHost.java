package io.holdfast.period;

import io.holdfast.spring.HoldfastLock;
import io.holdfast.spring.WhenBusy;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/** A host that uses the Spring Boot starter. */
@EnableAutoConfiguration
public class SpringHost {
  public static void main(String[] arguments) {
    try (ConfigurableApplicationContext context =
        SpringApplication.run(
            SpringHost.class,
            "--spring.main.banner-mode=off",
            "--job.keep-for=" + arguments[0] + "ms",
            "--holdfast.request-timeout=" + arguments[1] + "ms")) {
      SpringHost bean = context.getBean(SpringHost.class);
      Host.serve(
          (period, keep) -> {
            AtomicBoolean ran = new AtomicBoolean();
            if (keep) {
              bean.kept(period, ran);
            } else {
              bean.plain(period, ran);
            }
            return ran.get();
          });
    }
  }

  @HoldfastLock(
      value = "spring",
      waitFor = "0s",
      whenBusy = WhenBusy.SKIP,
      keepFor = "${job.keep-for}")
  public void kept(String period, AtomicBoolean ran) throws InterruptedException {
    Host.job(period);
    ran.set(true);
  }

  @HoldfastLock(value = "spring", waitFor = "0s", whenBusy = WhenBusy.SKIP)
  public void plain(String period, AtomicBoolean ran) throws InterruptedException {
    Host.job(period);
    ran.set(true);
  }
}
