package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.CurrentLease;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.LossReason;
import io.holdfast.testing.InMemoryHoldfast;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** When a call is skipped, when it fails instead, and how long locks are kept and held. */
@Timeout(120)
class SkipContractTest {
  static class Jobs {
    @HoldfastLock(value = "job", waitFor = "0s", whenBusy = WhenBusy.SKIP, keepFor = "10m")
    public Optional<String> kept(Supplier<String> work) {
      return Optional.of(work.get());
    }

    @HoldfastLock(
        value = "job",
        waitFor = "0s",
        whenBusy = WhenBusy.SKIP,
        keepFor = "10m",
        keepAfterFailure = false)
    public Optional<String> keptAfterSuccess(Supplier<String> work) {
      return Optional.of(work.get());
    }

    @HoldfastLock(value = "job", maxHold = "200ms")
    public void limited(Runnable work) {
      work.run();
    }
  }

  static class Leading {
    @LeaderOnly("election")
    public String value() {
      return "ran";
    }

    @LeaderOnly("election")
    public Mono<String> mono() {
      return Mono.just("ran");
    }
  }

  private final InMemoryHoldfast holdfast = InMemoryHoldfast.inRealTime();
  private final HoldfastClient rival = holdfast.newClient();
  private final List<AnnotationConfigApplicationContext> instances = new CopyOnWriteArrayList<>();
  private final Logger logger = Logger.getLogger("io.holdfast.spring.skips");
  private final List<String> log = new CopyOnWriteArrayList<>();

  @BeforeEach
  void captureTheLog() {
    logger.setLevel(Level.FINE);
    logger.setFilter(entry -> !log.add(entry.getLevel() + " " + entry.getMessage()));
  }

  @AfterEach
  void close() {
    instances.forEach(AnnotationConfigApplicationContext::close);
    logger.setFilter(null);
    logger.setLevel(null);
    rival.close();
    holdfast.close();
  }

  private AnnotationConfigApplicationContext start(HoldfastClient client, Class<?>... beans) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    instances.add(context);
    context.register(HoldfastGuards.class);
    context.register(beans);
    context.registerBean(HoldfastClient.class, () -> client);
    context.refresh();
    return context;
  }

  private <T> T start(Class<T> bean) {
    return start(holdfast.newClient(), bean).getBean(bean);
  }

  private long skips(HoldfastSkips.Reason reason) {
    return instances.stream().mapToLong(it -> it.getBean(HoldfastSkips.class).count(reason)).sum();
  }

  private static String fail() {
    throw new ArithmeticException("the first call");
  }

  @Test
  void aSkipIsLoggedAndCountedAndAnOptionalIsEmpty() throws Exception {
    try (Lease unused = rival.lock("job").acquire()) {
      assertThat(start(Jobs.class).kept(() -> "done")).isEmpty();
    }
    assertThat(log).singleElement().asString().contains("INFO", "Jobs.kept", "lock 'job' is held");
    assertThat(skips(HoldfastSkips.Reason.BUSY)).isOne();
  }

  @Test
  void afterAFailureCallsFailForExactlyAsLongAsItsHoldExists() throws Exception {
    Jobs jobs = start(Jobs.class);
    assertThatThrownBy(() -> jobs.kept(SkipContractTest::fail)).hasMessage("the first call");
    assertThatThrownBy(() -> jobs.kept(() -> "done"))
        .isInstanceOf(IllegalStateException.class)
        .hasRootCauseMessage("the first call");
    assertThat(start(Jobs.class).kept(() -> "done")).as("on another instance").isEmpty();
    rival.forceRelease("job");
    try (Lease unused = rival.lock("job").acquire()) {
      assertThat(jobs.kept(() -> "done")).as("behind another holder").isEmpty();
    }
    assertThat(jobs.kept(() -> "done")).contains("done");
  }

  @Test
  void withoutKeepAfterFailureARetryRunsOnAnyInstance() {
    Jobs first = start(Jobs.class);
    Jobs second = start(Jobs.class);
    for (Jobs jobs : List.of(first, first, second)) {
      assertThatThrownBy(() -> jobs.keptAfterSuccess(SkipContractTest::fail))
          .hasMessage("the first call");
    }
    assertThat(first.keptAfterSuccess(() -> "done")).contains("done");
    assertThat(first.keptAfterSuccess(() -> "again")).isEmpty();
    assertThat(second.keptAfterSuccess(() -> "again")).isEmpty();
  }

  abstract static class Ticks {
    final AtomicInteger runs = new AtomicInteger();

    public int runs() {
      return runs.get();
    }

    public abstract Object tick();
  }

  @EnableScheduling
  static class BlockingTicks extends Ticks {
    @Override
    @Scheduled(fixedDelay = 5)
    @HoldfastLock(value = "job", waitFor = "0s", whenBusy = WhenBusy.SKIP, keepFor = "10m")
    public String tick() {
      runs.incrementAndGet();
      return fail();
    }
  }

  @EnableScheduling
  static class ReactiveTicks extends Ticks {
    @Override
    @Scheduled(fixedDelay = 5)
    @HoldfastLock(value = "job", waitFor = "0s", whenBusy = WhenBusy.SKIP, keepFor = "10m")
    public Mono<String> tick() {
      runs.incrementAndGet();
      return Mono.fromSupplier(SkipContractTest::fail);
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {BlockingTicks.class, ReactiveTicks.class})
  void afterAFailureTicksAreSkippedButADirectCallFails(Class<? extends Ticks> type) {
    Ticks ticks = start(type);
    while (skips(HoldfastSkips.Reason.BUSY) < 3 && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(1_000_000);
    }
    assertThat(ticks.runs()).isOne();
    assertThatThrownBy(() -> ((Mono<?>) ticks.tick()).block())
        .hasRootCauseMessage("the first call");
  }

  @Test
  void aCallWaitsForAnUndecidedElection() throws Exception {
    HoldfastClient client = holdfast.newClient();
    holdfast.cutOff(client);
    Leading leading = start(client, Leading.class).getBean(Leading.class);
    CompletableFuture<String> reactive = leading.mono().toFuture();
    assertThat(reactive).isNotDone();
    holdfast.heal(client);
    assertThat(leading.value()).isEqualTo("ran");
    assertThat(reactive.get()).isEqualTo("ran");
    assertThat(log).isEmpty();
  }

  @Test
  void aFollowerLogsItsFirstSkipAsInfoAndCountsAll() throws Exception {
    Lease unused = rival.lock("election").acquire();
    Leading leading = start(Leading.class);
    assertThat(leading.value()).isNull();
    assertThat(leading.value()).isNull();
    assertThat(log)
        .satisfiesExactly(
            first -> assertThat(first).contains("INFO", "not the leader of election 'election'"),
            second -> assertThat(second).startsWith("FINE"));
    assertThat(skips(HoldfastSkips.Reason.NOT_LEADER)).isEqualTo(2);
  }

  static class AtStart implements InitializingBean {
    final CompletableFuture<String> announced = new CompletableFuture<>();
    private final Leading leading;
    String result;

    AtStart(Leading leading) {
      this.leading = leading;
    }

    @Override
    public void afterPropertiesSet() {
      result = leading.value();
    }

    @EventListener
    void granted(LeadershipGrantedEvent event) {
      announced.complete(event.election());
    }
  }

  @Test
  void aCallDuringStartupRunsAndTheGrantIsAnnouncedLater() throws Exception {
    AtStart bean = start(holdfast.newClient(), Leading.class, AtStart.class).getBean(AtStart.class);
    assertThat(bean.result).isEqualTo("ran");
    assertThat(bean.announced.get()).isEqualTo("election");
  }

  @Test
  void maxHoldEndsTheHoldOfAMethodThatHangs() {
    Jobs jobs = start(Jobs.class);
    CompletableFuture<LossReason> lost = new CompletableFuture<>();
    Runnable hangs =
        () -> {
          CurrentLease.get().onLost(lost::complete);
          rival.lock("job").acquireAsync(Duration.ofMinutes(1)).join().release();
          assertThat(lost.join()).isEqualTo(LossReason.HOLD_EXPIRED);
        };
    assertThatThrownBy(() -> jobs.limited(hangs))
        .isInstanceOf(LeaseLostException.class)
        .hasMessageContaining("maximum hold time");
  }

  static class NoTime {
    @HoldfastLock(value = "job", maxHold = "0s")
    public void run() {}
  }

  @Test
  void aMaxHoldOutOfRangeStopsTheStart() {
    assertThatThrownBy(() -> start(NoTime.class))
        .rootCause()
        .hasMessageContainingAll("NoTime.run", "maxHold must be from 1ms");
  }
}
