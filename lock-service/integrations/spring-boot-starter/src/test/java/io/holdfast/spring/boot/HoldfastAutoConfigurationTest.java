package io.holdfast.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.CurrentLease;
import io.holdfast.client.HoldfastClient;
import io.holdfast.spring.HoldfastElections;
import io.holdfast.spring.HoldfastLock;
import io.holdfast.testing.InMemoryHoldfast;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;

/** What an application gets for which properties. */
class HoldfastAutoConfigurationTest {
  /** Refused at once: no program listens there. */
  private static final String REFUSED = "holdfast.endpoints=localhost:1";

  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  HoldfastAutoConfiguration.class,
                  HoldfastHealthAutoConfiguration.class,
                  HoldfastIntegrationAutoConfiguration.class));
  private final ApplicationContextRunner inMemory =
      application.withPropertyValues("holdfast.endpoints=in-memory");

  /** What Spring Boot prints when the application ends. */
  private static FailureAnalysis analysis(Throwable failure) {
    return SpringFactoriesLoader.forDefaultResourceLocation()
        .load(FailureAnalyzer.class, (type, name, needsArguments) -> {})
        .stream()
        .map(analyzer -> analyzer.analyze(failure))
        .filter(Objects::nonNull)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void everythingIsThereWithOneProperty() {
    inMemory.run(
        context -> {
          assertThat(context)
              .hasNotFailed()
              .hasSingleBean(HoldfastClient.class)
              .hasSingleBean(HoldfastElections.class)
              .hasSingleBean(LockRegistry.class);
          assertThat(context.getBean(HealthIndicator.class).health().getStatus())
              .isEqualTo(Status.UP);
        });
  }

  @Test
  void locksAreObservedOnRequest() {
    List<String> observed = new CopyOnWriteArrayList<>();
    ObservationRegistry registry = ObservationRegistry.create();
    registry.observationConfig().observationHandler(it -> observed.add(it.getName()));
    ApplicationContextRunner withRegistry =
        inMemory
            .withConfiguration(AutoConfigurations.of(HoldfastObservationAutoConfiguration.class))
            .withBean(ObservationRegistry.class, () -> registry);

    withRegistry.run(
        context -> context.getBean(HoldfastClient.class).lock("a").acquire().release());
    assertThat(observed).isEmpty();

    withRegistry
        .withPropertyValues("holdfast.observations=true")
        .run(context -> context.getBean(HoldfastClient.class).lock("a").acquire().release());
    assertThat(observed).containsExactly("holdfast.lock.acquire", "holdfast.lock.hold");
  }

  @Test
  void aMissingPropertyIsExplained() {
    application.run(
        context ->
            assertThat(analysis(context.getStartupFailure()))
                .extracting(FailureAnalysis::getDescription, FailureAnalysis::getAction)
                .satisfiesExactly(
                    problem -> assertThat(problem).asString().contains("holdfast.endpoints is not"),
                    action -> assertThat(action).asString().contains("localhost:7070")));
  }

  @Test
  void aWrongEndpointIsExplained() {
    application
        .withPropertyValues("holdfast.endpoints=localhost")
        .run(
            context ->
                assertThat(analysis(context.getStartupFailure()).getDescription())
                    .startsWith("Holdfast is not configured correctly")
                    .contains("localhost"));
  }

  @Test
  void aValueOutOfRangeIsExplained() {
    application
        .withPropertyValues(REFUSED, "holdfast.session-ttl=10ms")
        .run(
            context ->
                assertThat(analysis(context.getStartupFailure()).getDescription())
                    .contains("sessionTtl must be from 200 ms"));
  }

  @Test
  void peersThatDoNotAnswerAreExplained() {
    application
        .withPropertyValues(REFUSED, "holdfast.request-timeout=100ms")
        .run(
            context -> {
              FailureAnalysis analysis = analysis(context.getStartupFailure());
              assertThat(analysis.getDescription()).contains("localhost:1 cannot be used");
              assertThat(analysis.getAction()).contains("holdfast.check-at-start=false");
            });
  }

  @Test
  void withoutTheCheckTheApplicationStartsAndIsDown() {
    application
        .withPropertyValues(
            REFUSED, "holdfast.request-timeout=100ms", "holdfast.check-at-start=false")
        .run(
            context ->
                assertThat(context.getBean(HealthIndicator.class).health().getStatus())
                    .isEqualTo(Status.DOWN));
  }

  @Test
  void inMemoryWithoutTheTestJarIsExplained() {
    inMemory
        .withClassLoader(new FilteredClassLoader(InMemoryHoldfast.class))
        .run(
            context ->
                assertThat(analysis(context.getStartupFailure()).getDescription())
                    .contains("needs holdfast-testing"));
  }

  @Test
  void nothingIsThereWhenItIsSwitchedOff() {
    inMemory
        .withPropertyValues("holdfast.enabled=false")
        .run(context -> assertThat(context).doesNotHaveBean(HoldfastClient.class));
  }

  @Test
  void anApplicationWithoutIntegrationAndHealthStarts() {
    inMemory
        .withClassLoader(new FilteredClassLoader(DistributedLock.class, HealthIndicator.class))
        .run(context -> assertThat(context).hasNotFailed().hasSingleBean(HoldfastClient.class));
  }

  @Test
  void theClientsOptionsCanBeChangedAndTheClientReplaced() {
    inMemory
        .withPropertyValues("holdfast.owner-name=billing")
        .withBean(
            HoldfastClientCustomizer.class, () -> options -> options.sessionTtl(Duration.ofDays(2)))
        .run(
            context ->
                assertThat(context.getStartupFailure())
                    .rootCause()
                    .hasMessageContaining("sessionTtl must be"));
    try (InMemoryHoldfast holdfast = new InMemoryHoldfast()) {
      application
          .withBean("mine", HoldfastClient.class, holdfast::newClient)
          .run(context -> assertThat(context).hasNotFailed().hasSingleBean(HoldfastClient.class));
    }
  }

  static class Job {
    private final List<Boolean> held;

    Job(List<Boolean> held) {
      this.held = held;
    }

    @HoldfastLock("last")
    public void run() {
      held.add(CurrentLease.get().isValid());
    }
  }

  /** Has work left when the application stops. */
  record Closing(Job job) implements DisposableBean {
    @Override
    public void destroy() {
      job.run();
    }
  }

  @Test
  void lockedMethodsWorkUntilTheirBeansAreGone() {
    List<Boolean> held = new ArrayList<>();
    inMemory
        .withBean(Job.class, held)
        .withBean(Closing.class)
        .run(context -> assertThat(context).hasNotFailed());
    assertThat(held).containsExactly(true);
  }
}
