package io.holdfast.experiments;

import io.holdfast.client.Leadership;
import io.holdfast.spring.HoldfastElections;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs {@link ConsumerElection}, the recipe of the Spring page. */
@SpringBootApplication(proxyBeanMethods = false)
class SpringElections {
  static void serve(String electionCase) {
    SpringApplication application = new SpringApplication(SpringElections.class);
    application.addInitializers(
        it -> it.getBeanFactory().registerSingleton("consumer", new TaskThread(electionCase)));
    ConfigurableApplicationContext context = application.run();
    HoldfastElections elections = context.getBean(HoldfastElections.class);
    Tasks.obey(
        () -> elections.leadership("consumer").ifPresent(Leadership::resign), context::close);
  }
}
