package example;

import io.holdfast.client.CurrentLease;
import io.holdfast.client.Lease;
import io.holdfast.spring.HoldfastLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Start it on several machines: each run of the job happens on one of them. */
@SpringBootApplication
@EnableScheduling
public class Application {
  public static void main(String[] args) {
    SpringApplication.run(Application.class, args);
  }

  /** Every five seconds. A machine that starts a tick late finds its period done. */
  @Scheduled(cron = "*/5 * * * * *")
  @HoldfastLock(value = "jobs/report", oncePerPeriod = true, standBy = true, waitFor = "30s")
  public void report() throws InterruptedException {
    Lease lease = CurrentLease.get();
    String period = lease.period().map(Object::toString).orElse("no period");
    System.out.println("report begun under token " + lease.token() + " for " + period);
    Thread.sleep(2000);
    System.out.println("report done");
  }
}
