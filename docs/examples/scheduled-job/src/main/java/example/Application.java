package example;

import io.holdfast.client.CurrentLease;
import io.holdfast.spring.HoldfastLock;
import io.holdfast.spring.WhenBusy;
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

  /** Every five seconds. A machine whose clock is late by less than three finds the lock taken. */
  @Scheduled(cron = "*/5 * * * * *")
  @HoldfastLock(
      value = "jobs/report",
      waitFor = "0s",
      whenBusy = WhenBusy.SKIP,
      keepFor = "1s",
      keepAfterFailure = false)
  public void report() throws InterruptedException {
    System.out.println("report begun under token " + CurrentLease.get().token());
    Thread.sleep(2000);
    System.out.println("report done");
  }
}
