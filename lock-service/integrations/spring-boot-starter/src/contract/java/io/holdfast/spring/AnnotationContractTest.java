package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.CurrentLease;
import io.holdfast.client.Force;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.testing.InMemoryHoldfast;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Publisher;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.CoroutinesUtils;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ReflectionUtils;
import reactor.adapter.JdkFlowAdapter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Both annotations on every return type. In each cell a rival tries the lock and the election
 * during the work and during the commit, and gets both afterwards. Runs on Spring Boot 3.5 and 4.
 * {@link AdviceContractTest} has the rows for other advice.
 */
@Timeout(120)
@Tag("slow")
class AnnotationContractTest {
  private static final List<String> NAMES = List.of("lock", "election");
  private static Class<?> kotlin;

  enum Returns {
    VALUE,
    FUTURE,
    MONO,
    FLUX,
    JDK_FLOW,
    SUSPEND,
    KOTLIN_FLOW,
    SUSPENDED_FLOW
  }

  enum End {
    NORMAL,
    EXCEPTION,
    CANCELLATION,
    LOST_LOCK,
    LOST_LEADERSHIP,
    SHUTDOWN
  }

  @Configuration(proxyBeanMethods = false)
  @EnableTransactionManagement
  static class Transactions {}

  static class Work {
    @LeaderOnly("election")
    @HoldfastLock("lock")
    @Transactional("thread")
    public String value(Supplier<String> work) {
      return work.get();
    }

    @LeaderOnly("election")
    @HoldfastLock("lock")
    @Transactional("thread")
    public CompletableFuture<String> future(Supplier<String> work, Executor threads) {
      return CompletableFuture.supplyAsync(work, threads);
    }

    @LeaderOnly("election")
    @HoldfastLock("lock")
    @Transactional("reactive")
    public Mono<String> mono(Mono<String> work) {
      return work;
    }

    @LeaderOnly("election")
    @HoldfastLock("lock")
    @Transactional("reactive")
    public Flux<String> flux(Mono<String> work) {
      return work.flux().startWith("first");
    }

    /** Its adapter passes no context on, so its own transaction could not join the caller's. */
    @LeaderOnly("election")
    @HoldfastLock("lock")
    public Flow.Publisher<String> jdkFlow(Mono<String> work) {
      return JdkFlowAdapter.publisherToFlowPublisher(work);
    }
  }

  private final InMemoryHoldfast holdfast = InMemoryHoldfast.inRealTime();
  private final HoldfastClient rival = holdfast.newClient();
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();
  private final SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor();
  private final CompletableFuture<Boolean> started = new CompletableFuture<>();
  private final CompletableFuture<String> gate = new CompletableFuture<>();
  private final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
  private final CompletableFuture<Runnable> cancellation = new CompletableFuture<>();
  private final List<String> unprotected = new CopyOnWriteArrayList<>();
  private final AtomicInteger commits = new AtomicInteger();
  private volatile List<Lease> leases = List.of();
  private volatile boolean lost;
  private volatile boolean probeCommits = true;
  private volatile CompletableFuture<Void> commitGate = CompletableFuture.completedFuture(null);

  @BeforeAll
  static void compileKotlin() throws Exception {
    kotlin = KotlinWork.load();
  }

  static List<Arguments> cells() {
    List<Arguments> cells = new ArrayList<>();
    String other = Runtime.version().feature() >= 21 ? "virtual" : "daemon (virtual needs JDK 21)";
    for (Returns returns : Returns.values()) {
      for (boolean outer : List.of(false, true)) {
        for (String threads : List.of("platform", other)) {
          for (End end : End.values()) {
            cells.add(Arguments.of(returns, outer, threads, end));
          }
        }
      }
    }
    return cells;
  }

  private void start() {
    context.setClassLoader(kotlin.getClassLoader());
    context.register(HoldfastGuards.class, Transactions.class, Work.class, kotlin);
    context.registerBean("client", HoldfastClient.class, () -> holdfast.newClient());
    context.registerBean(
        "thread",
        DataSourceTransactionManager.class,
        () ->
            new DataSourceTransactionManager(
                new DriverManagerDataSource("jdbc:h2:mem:contract;DB_CLOSE_DELAY=-1")) {
              @Override
              protected void doCommit(DefaultTransactionStatus status) {
                AnnotationContractTest.this.commit();
                super.doCommit(status);
              }
            });
    context.registerBean(
        "reactive",
        ProbedTransactions.class,
        () ->
            new ProbedTransactions(
                Mono.fromRunnable(this::commit)
                    .subscribeOn(Schedulers.boundedElastic())
                    .then(Mono.fromFuture(() -> commitGate))));
    context.refresh();
    await(() -> context.getBean(HoldfastElections.class).isLeader("election"));
  }

  @AfterEach
  void close() {
    gate.complete("done");
    context.close();
    rival.close();
    holdfast.close();
  }

  private static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      assertThat(Thread.currentThread().isInterrupted()).as("timed out").isFalse();
      LockSupport.parkNanos(1_000_000);
    }
  }

  private void commit() {
    commits.incrementAndGet();
    if (probeCommits) {
      probe("the commit");
    }
  }

  private void probe(String when) {
    for (String name : NAMES) {
      if (!lost) {
        rival
            .lock(name)
            .tryAcquireAsync(Duration.ZERO)
            .join()
            .ifPresent(
                lease -> {
                  // A commit on another thread may overlap the forced release.
                  if (!lost) {
                    unprotected.add(name + " during " + when);
                  }
                  lease.release();
                });
      }
    }
  }

  private String blockingWork() {
    leases = NAMES.stream().flatMap(name -> CurrentLease.of(name).stream()).toList();
    started.complete(true);
    String result = gate.join();
    probe("the end of the work");
    return result;
  }

  private Mono<String> reactiveWork() {
    return Mono.fromFuture(gate, true)
        .doOnCancel(() -> cancelled.complete(true))
        .doOnSubscribe(it -> started.complete(true));
  }

  private String callBlocking(Returns returns) {
    Work work = context.getBean(Work.class);
    if (returns == Returns.VALUE) {
      cancellation.complete(Thread.currentThread()::interrupt);
      return work.value(this::blockingWork);
    }
    CompletableFuture<String> future = work.future(this::blockingWork, threads);
    cancellation.complete(() -> future.cancel(true));
    return future.join();
  }

  private Publisher<?> publisher(Returns returns, Runnable cleanUp) {
    Work work = context.getBean(Work.class);
    Object bean = context.getBean(kotlin);
    return switch (returns) {
      case VALUE, FUTURE -> throw new IllegalArgumentException(returns.name());
      case MONO -> work.mono(reactiveWork());
      case FLUX -> work.flux(reactiveWork());
      case JDK_FLOW -> JdkFlowAdapter.flowPublisherToFlux(work.jdkFlow(reactiveWork()));
      case SUSPEND ->
          CoroutinesUtils.invokeSuspendingFunction(
              kotlinMethod("suspended"), bean, reactiveWork(), cleanUp, null);
      case SUSPENDED_FLOW ->
          CoroutinesUtils.invokeSuspendingFunction(
              kotlinMethod("suspendedFlow"), bean, reactiveWork(), cleanUp, null);
      case KOTLIN_FLOW -> {
        Object flow =
            ReflectionUtils.invokeMethod(kotlinMethod("flow"), bean, reactiveWork(), cleanUp);
        yield ReactiveAdapterRegistry.getSharedInstance()
            .getAdapter(flow.getClass())
            .toPublisher(flow);
      }
    };
  }

  private static Method kotlinMethod(String name) {
    return ReflectionUtils.findMethod(kotlin, name, (Class<?>[]) null);
  }

  private TransactionalOperator reactiveTransaction() {
    return TransactionalOperator.create(context.getBean(ProbedTransactions.class));
  }

  private Object call(Returns returns, boolean outer) {
    if (returns == Returns.VALUE || returns == Returns.FUTURE) {
      return outer
          ? new TransactionTemplate(context.getBean(DataSourceTransactionManager.class))
              .execute(status -> callBlocking(returns))
          : callBlocking(returns);
    }
    Flux<?> work = Flux.from(publisher(returns, () -> probe("a finally block")));
    CompletableFuture<?> result =
        (outer ? reactiveTransaction().transactional(work) : work).last().toFuture();
    cancellation.complete(() -> result.cancel(true));
    return result.join();
  }

  @ParameterizedTest(name = "{0}, outer transaction {1}, {2} threads, {3}")
  @MethodSource("cells")
  void theLockCoversTheWork(Returns returns, boolean outer, String kind, End end) throws Exception {
    threads.setDaemon(!kind.equals("platform"));
    threads.setVirtualThreads(kind.equals("virtual"));
    probeCommits = returns != Returns.JDK_FLOW;
    boolean reactive = returns != Returns.VALUE && returns != Returns.FUTURE;
    start();
    CompletableFuture<Object> result =
        CompletableFuture.supplyAsync(() -> call(returns, outer), threads);
    CompletableFuture.anyOf(started, result).get();
    // From here on only the call keeps the leadership.
    context.getBean(HoldfastElections.class).stop();
    probe("the work");
    switch (end) {
      case NORMAL -> {
        gate.complete("done");
        assertThat(result.get()).isEqualTo("done");
        assertThat(commits).hasValue(probeCommits || outer ? 1 : 0);
      }
      case EXCEPTION -> {
        gate.completeExceptionally(new ArithmeticException("its own"));
        assertThatThrownBy(result::get).rootCause().hasMessage("its own");
      }
      case CANCELLATION -> {
        cancellation.get().run();
        if (reactive) {
          cancelled.get();
        } else {
          probe("work that ignores its cancellation");
          gate.complete("done");
        }
        result.handle((value, failure) -> true).get();
      }
      case LOST_LOCK, LOST_LEADERSHIP -> {
        lost = true;
        if (end == End.LOST_LOCK) {
          rival.forceRelease("lock");
        } else {
          rival.forceRelease("election", Force.ALL.now());
        }
        if (returns == Returns.VALUE) {
          await(() -> !leases.stream().allMatch(Lease::isValid));
          gate.complete("done");
        }
        assertThatThrownBy(result::get).cause().isInstanceOf(LeaseLostException.class);
        if (reactive) {
          cancelled.get();
        }
        if (end == End.LOST_LOCK && returns != Returns.VALUE) {
          assertThat(rival.lock("lock").tryAcquire()).as("cancelled work may still run").isEmpty();
          rival.forceRelease("lock", Force.ALL.now());
        }
        gate.complete("done");
        // A method that returns a future has committed its own transaction by then.
        if (returns != Returns.FUTURE || outer) {
          assertThat(commits).hasValue(0);
        }
      }
      case SHUTDOWN -> {
        Thread closing = new Thread(context::close);
        closing.start();
        await(
            () ->
                !closing.isAlive()
                    || Arrays.stream(closing.getStackTrace())
                        .anyMatch(frame -> frame.getMethodName().equals("timedWait")));
        probe("the shutdown");
        gate.complete("done");
        assertThat(result.get()).isEqualTo("done");
        closing.join();
      }
    }
    rival.locks("lock", "election").acquire(Duration.ofSeconds(30)).release();
    assertThat(unprotected).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"SUSPEND", "KOTLIN_FLOW", "SUSPENDED_FLOW"})
  void aCancelledCoroutineKeepsBothLocksThroughItsFinallyBlock(Returns returns) throws Exception {
    start();
    CompletableFuture<Boolean> cleaning = new CompletableFuture<>();
    Runnable cleanUp =
        () -> {
          cleaning.complete(true);
          gate.join();
        };
    var subscription = Flux.from(publisher(returns, cleanUp)).subscribe();
    started.get();
    context.getBean(HoldfastElections.class).stop();
    subscription.dispose();
    cleaning.get();
    for (String name : NAMES) {
      assertThat(rival.lock(name).tryAcquire(Duration.ofMillis(100))).as(name).isEmpty();
    }
    gate.complete("done");
    rival.locks("lock", "election").acquire(Duration.ofSeconds(30)).release();
  }

  @Test
  void aCancellationDuringAReactiveCommitWaitsForIt() throws Exception {
    commitGate = new CompletableFuture<>();
    start();
    var subscription = context.getBean(Work.class).mono(Mono.just("done")).subscribe();
    await(() -> commits.get() == 1);
    subscription.dispose();
    assertThat(rival.lock("lock").tryAcquire(Duration.ofMillis(200))).isEmpty();
    commitGate.complete(null);
    rival.lock("lock").acquire(Duration.ofSeconds(30)).release();
  }

  @Test
  void laterAndNestedCallsOfOneTransactionGoOnWithItsLock() throws Exception {
    start();
    Work work = context.getBean(Work.class);
    Mono<String> nested = work.mono(work.mono(Mono.just("a")));
    assertThat(reactiveTransaction().transactional(nested.repeat(2)).collectList().block())
        .containsExactly("a", "a", "a");
    new TransactionTemplate(context.getBean(DataSourceTransactionManager.class))
        .executeWithoutResult(
            status -> {
              for (int call = 0; call < 3; call++) {
                assertThat(work.value(() -> work.value(() -> "b"))).isEqualTo("b");
              }
            });
    assertThat(unprotected).isEmpty();
    assertThat(rival.lock("lock").tryAcquire().orElseThrow().token()).isEqualTo(3);
  }

  @Test
  void aCancelledSubscriberLeavesTheQueue() throws Exception {
    start();
    Lease held = rival.lock("lock").acquire();
    var subscription = context.getBean(Work.class).mono(reactiveWork()).subscribe();
    await(() -> !rival.reads().lockAsync("lock").join().waiters().isEmpty());
    subscription.dispose();
    held.release();
    rival.lock("lock").acquire(Duration.ofSeconds(30)).release();
    assertThat(started).isNotDone();
  }
}
