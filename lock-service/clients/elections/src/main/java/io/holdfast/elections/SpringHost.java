package io.holdfast.elections;

import io.holdfast.client.Leadership;
import io.holdfast.spring.HoldfastElections;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;

/** Runs {@link ConsumerElection}, the recipe of the Spring page. */
@SpringBootApplication(proxyBeanMethods = false)
@Import(TaskThread.class)
public class SpringHost {
  public static void main(String[] arguments) {
    System.setOut(System.err);
    ConfigurableApplicationContext context =
        SpringApplication.run(SpringHost.class);
    HoldfastElections elections = context.getBean(HoldfastElections.class);
    Tasks.obey(
        () -> elections.leadership("consumer").ifPresent(Leadership::resign), context::close);
  }
}
