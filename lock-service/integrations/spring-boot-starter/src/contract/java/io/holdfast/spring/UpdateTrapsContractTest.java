package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.transaction.support.AbstractPlatformTransactionManager.SYNCHRONIZATION_ALWAYS;
import static org.springframework.transaction.support.AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER;

import io.holdfast.client.AcquireTimeoutException;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.JobPeriod;
import io.holdfast.client.JobRun;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.PeriodLock;
import io.holdfast.client.Session;
import io.holdfast.testing.InMemoryHoldfast;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/** Reads before a lock and releases before a commit, with Hibernate. */
@Tag("slow")
@Timeout(30)
class UpdateTrapsContractTest {
  private static final String STALE = "persistence context had entities";
  private static final EntityManagerFactory FACTORY = factory();
  private static final EntityManager ENTITIES = SharedEntityManagerCreator.createSharedEntityManager(FACTORY);

  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient client = holdfast.newClient();
  private final HoldfastClient rival = holdfast.newClient();
  private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
  private final LogLines log = new LogLines();
  private final TransactionTemplate transaction;
  private final Bank bank;

  @Entity(name = "Account")
  static class Account {
    @Id long id;
    long balance;
  }

  @EnableTransactionManagement
  static class Transactions {}

  static class Bank {
    @HoldfastLock("a") @Transactional
    public void deposit(Runnable then) {
      account().balance++;
      then.run();
    }

    @HoldfastLock("a") @Transactional
    public CompletableFuture<Long> future() {
      return CompletableFuture.completedFuture(account().balance);
    }

    @HoldfastLock("a") @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void inNewContext() {
      account().balance++;
    }
  }

  private static EntityManagerFactory factory() {
    var factory = new LocalContainerEntityManagerFactoryBean();
    factory.setDataSource(new DriverManagerDataSource("jdbc:h2:mem:traps;DB_CLOSE_DELAY=-1"));
    factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    factory.setManagedTypes(PersistenceManagedTypes.of(Account.class.getName()));
    factory.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", "create", "jakarta.persistence.validation.mode", "none"));
    factory.afterPropertiesSet();
    return factory.getObject();
  }

  UpdateTrapsContractTest() {
    context.register(HoldfastGuards.class, Transactions.class, Bank.class);
    context.registerBean(HoldfastClient.class, () -> client);
    context.registerBean(JpaTransactionManager.class, () -> new JpaTransactionManager(FACTORY), bean -> bean.setPrimary(true));
    context.registerBean(DataSourceTransactionManager.class, UpdateTrapsContractTest::auditManager);
    context.refresh();
    bank = context.getBean(Bank.class);
    transaction = new TransactionTemplate(context.getBean(JpaTransactionManager.class));
    inTransaction(() -> ENTITIES.merge(new Account()));
  }

  private static DataSourceTransactionManager auditManager() {
    var manager = new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:audit"));
    manager.setTransactionExecutionListeners(List.of());
    return manager;
  }

  private void inAudit(Runnable step) {
    new TransactionTemplate(context.getBean(DataSourceTransactionManager.class)).executeWithoutResult(status -> step.run());
  }

  @AfterEach
  void close() {
    log.close();
    context.close();
  }

  private static Account account() {
    return ENTITIES.find(Account.class, 0L);
  }

  private void deposit() {
    bank.deposit(() -> {});
  }

  private void inTransaction(Runnable... steps) {
    transaction.executeWithoutResult(status -> List.of(steps).forEach(Runnable::run));
  }

  /** As with open-in-view. */
  private static void inView(Runnable... steps) {
    try (EntityManager view = FACTORY.createEntityManager()) {
      TransactionSynchronizationManager.bindResource(FACTORY, new EntityManagerHolder(view));
      List.of(steps).forEach(Runnable::run);
    } finally {
      TransactionSynchronizationManager.unbindResource(FACTORY);
    }
  }

  private static Runnable under(Callable<? extends AutoCloseable> acquire, Runnable work) {
    return () -> {
      try {
        AutoCloseable held = acquire.call();
        work.run();
        held.close();
      } catch (Exception failure) {
        throw new AssertionError(failure);
      }
    };
  }

  private boolean isTaken(String lock) {
    CompletableFuture<Optional<Lease>> attempt = rival.lock(lock).tryAcquireAsync(Duration.ZERO);
    if (!attempt.isDone()) {
      holdfast.advance(Duration.ofSeconds(30)); // It waits for the recall of a cached lock.
    }
    attempt.join().ifPresent(Lease::release);
    return attempt.join().isEmpty();
  }

  private Runnable taken(String lock, boolean expected) {
    return () -> assertThat(isTaken(lock)).as("%s is taken", lock).isEqualTo(expected);
  }

  private Runnable use(DistributedLock lock) {
    return under(() -> lock.acquire(Duration.ZERO), () -> {});
  }

  /** Takes the lock {@code a}, and releases it. */
  private Runnable use(String kind) {
    DistributedLock lock = client.lock("a");
    return switch (kind) {
      case "annotation" -> this::deposit;
      case "cached" -> use(lock.cached());
      case "multi" -> under(() -> client.locks("a", "b").acquire(Duration.ZERO), () -> {});
      case "run" -> () -> assertThatCode(() -> lock.run(Duration.ZERO, lease -> {})).doesNotThrowAnyException();
      case "asLock" -> () -> {
        assertThat(lock.asLock().tryLock()).isTrue();
        lock.asLock().unlock();
      };
      default -> use(lock);
    };
  }

  private void with(Class<? extends PlatformTransactionManager> manager, Propagation propagation, Runnable... steps) {
    TransactionTemplate inner = new TransactionTemplate(context.getBean(manager));
    inner.setPropagationBehavior(propagation.value());
    inner.executeWithoutResult(status -> List.of(steps).forEach(Runnable::run));
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "annotation", "cached", "multi", "run", "asLock"})
  void aLockIsHeldUntilTheCommitAndCanBeTakenAgainInAnyWay(String kind) {
    for (String again : List.of(kind, "plain", "annotation", "multi")) {
      inTransaction(use(kind), taken("a", true), use(again), use(kind), use(client.lock("a").shared()), taken("a", true));
      assertThat(isTaken("a") || isTaken("b")).isFalse();
    }
    assertThat(log.lines()).allMatch(line -> line.contains(STALE));
  }

  @Test
  void aRollbackFreesTheLockToo() {
    assertThatThrownBy(() -> inTransaction(use("plain"), () -> {
      throw new IllegalStateException("rolls back");
    })).hasMessage("rolls back");
    assertThat(isTaken("a")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "annotation"})
  void aLockWaitsForTheActiveTransactionsOfAllManagers(String kind) {
    inTransaction(() -> inAudit(use(kind)), taken("a", true), use(kind));
    assertThat(isTaken("a")).isFalse();
    for (int synchronization : List.of(SYNCHRONIZATION_ALWAYS, SYNCHRONIZATION_NEVER)) {
      context.getBean(DataSourceTransactionManager.class).setTransactionSynchronization(synchronization);
      with(DataSourceTransactionManager.class, Propagation.REQUIRED, () -> inTransaction(use(kind)), taken("a", true));
      assertThat(isTaken("a")).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "annotation"})
  void aReusedHoldWaitsForATransactionThatWasSuspendedWhenItWasTaken(String kind) {
    Runnable inNew = () -> with(JpaTransactionManager.class, Propagation.REQUIRES_NEW, use(kind));
    inTransaction(() -> with(DataSourceTransactionManager.class, Propagation.REQUIRED, inNew, use(kind)), taken("a", true), use(kind));
    assertThat(isTaken("a")).isFalse();
  }

  @Test
  void aLostLockOfAGuardedMethodRollsBackTheOuterManagerToo() {
    assertThatThrownBy(() -> with(DataSourceTransactionManager.class, Propagation.REQUIRED, this::deposit, () -> {
      assertThatCode(() -> rival.forceRelease("a")).doesNotThrowAnyException();
    })).isInstanceOf(LeaseLostException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "annotation"})
  void aSuspendedTransactionDoesNotCount(String kind) {
    for (Propagation suspending : List.of(Propagation.REQUIRES_NEW, Propagation.NOT_SUPPORTED)) {
      inTransaction(() -> with(JpaTransactionManager.class, suspending, use(kind)), taken("a", false));
      inTransaction(() -> with(JpaTransactionManager.class, suspending, () -> inAudit(use(kind))), taken("a", false));
      inTransaction(use(kind), () -> with(JpaTransactionManager.class, suspending, use(kind)), use(kind), taken("a", true));
      assertThat(isTaken("a")).isFalse();
    }
  }

  @Test
  void otherHoldsAreReleasedAtOnce() {
    inTransaction(
        use(client.lock("a").shared()),
        use(client.lock("b").semaphore(1)),
        use(client.lock("b").semaphore(1)),
        under(() -> client.lock("c").acquireAsync().join(), () -> {}),
        () -> assertThat(List.of("a", "c")).noneMatch(this::isTaken));
    transaction.setReadOnly(true);
    inTransaction(use("plain"), taken("a", false));
  }

  @Test
  void aPeriodIsRecordedWhenItsTransactionsHaveEnded() throws Exception {
    PeriodLock job = client.lock("a").oncePer(JobPeriod.beginningAt(Instant.parse("2020-01-01T00:00:00Z")));
    Runnable run = () -> assertThatCode(() -> job.run(Duration.ZERO, lease -> account().balance++)).doesNotThrowAnyException();
    Runnable rollBack = () -> {
      throw new IllegalStateException("after the job");
    };
    assertThatThrownBy(() -> inTransaction(() -> inAudit(run), taken("a", true), rollBack)).hasMessage("after the job");
    assertThat(lastAttempt()).isEqualTo(JobRun.Outcome.FAILED);
    inTransaction(() -> assertThatCode(() -> job.run(Duration.ZERO, Lease::giveBack)).doesNotThrowAnyException());
    assertThat(lastAttempt()).isEqualTo(JobRun.Outcome.GIVEN_BACK);
    inTransaction(() -> assertThatThrownBy(() -> job.run(Duration.ZERO, lease -> rollBack.run())).hasMessage("after the job"));
    assertThat(lastAttempt()).isEqualTo(JobRun.Outcome.FAILED);

    inTransaction(run, taken("a", true));
    inTransaction(run);

    assertThat(lastAttempt()).isEqualTo(JobRun.Outcome.SUCCEEDED);
    assertThat(account().balance).isEqualTo(1);
    assertThat(log.lines()).isEmpty();
  }

  @Test
  void aPeriodThatOutlastsItsTransactionRecordsItsOwnOutcome() throws Exception {
    PeriodLock job = client.lock("a").oncePer(JobPeriod.beginningAt(Instant.parse("2020-01-01T00:00:00Z")));
    List<Lease> leases = new ArrayList<>();
    inTransaction(() -> assertThatCode(() -> leases.add(job.acquire(Duration.ZERO).lease())).doesNotThrowAnyException());
    leases.get(0).succeed();
    assertThat(lastAttempt()).isEqualTo(JobRun.Outcome.SUCCEEDED);
  }

  @Test
  void aPeriodThatIsLostBeforeTheCommitRollsBack() {
    PeriodLock job = client.lock("a").maxHold(Duration.ofSeconds(1)).oncePer(JobPeriod.beginningAt(Instant.parse("2020-01-01T00:00:00Z")));
    Runnable run = () -> assertThatCode(() -> job.run(Duration.ZERO, lease -> account().balance++)).doesNotThrowAnyException();
    assertThatThrownBy(() -> inTransaction(run, () -> holdfast.advance(Duration.ofSeconds(2)))).isInstanceOf(LeaseLostException.class);
    inTransaction(run);
    assertThat(account().balance).isEqualTo(1);
  }

  @Test
  void aPeriodFailsOnlyByARollbackToAnEarlierSavepoint() throws Exception {
    PeriodLock job = client.lock("a").oncePer(JobPeriod.beginningAt(Instant.parse("2020-01-01T00:00:00Z")));
    Runnable run = () -> assertThatCode(() -> job.run(Duration.ZERO, lease -> {})).doesNotThrowAnyException();
    TransactionTemplate audit = new TransactionTemplate(context.getBean(DataSourceTransactionManager.class));
    audit.executeWithoutResult(status -> {
      Object earlier = status.createSavepoint();
      run.run();
      status.rollbackToSavepoint(earlier);
    });
    assertThat(lastAttempt()).isEqualTo(JobRun.Outcome.FAILED);
    audit.executeWithoutResult(status -> {
      run.run();
      status.rollbackToSavepoint(status.createSavepoint());
    });
    assertThat(lastAttempt()).isEqualTo(JobRun.Outcome.SUCCEEDED);
  }

  @Test
  void aPeriodWhoseClientClosesBeforeTheCommitRollsBack() throws Exception {
    PeriodLock job = client.lock("a").oncePer(JobPeriod.beginningAt(Instant.parse("2020-01-01T00:00:00Z")));
    Runnable run = () -> assertThatCode(() -> job.run(Duration.ZERO, lease -> account().balance++)).doesNotThrowAnyException();
    assertThatThrownBy(() -> inTransaction(run, client::close)).isInstanceOf(LeaseLostException.class);
    assertThat(account().balance).isZero();
    assertThat(lastAttempt()).isNotEqualTo(JobRun.Outcome.SUCCEEDED);
  }

  private JobRun.Outcome lastAttempt() throws InterruptedException {
    return rival.reads().job("a").orElseThrow().lastAttempt().outcome();
  }

  @Test
  void aHoldIsNotReusedWhileItIsInUseOrKept() {
    Runnable refused = () -> assertThatThrownBy(use("plain")::run).hasCauseInstanceOf(AcquireTimeoutException.class);
    inTransaction(use("plain"), under(client.lock("a")::acquire, refused));
    inTransaction(under(() -> {
      Lease lease = client.lock("a").acquire();
      return () -> lease.release(Duration.ofHours(1));
    }, () -> {}), refused);
    assertThat(isTaken("a")).isTrue();
  }

  @Test
  void aSetThatIsNotGrantedLeavesNoShareOfAReusedHold() throws Exception {
    Lease obstacle = rival.lock("b").acquire();
    inTransaction(use("plain"), () -> assertThatThrownBy(use("multi")::run).hasCauseInstanceOf(AcquireTimeoutException.class), use("plain"));
    obstacle.release();
    assertThat(isTaken("a")).isFalse();
  }

  @Test
  void aLeaseThatOutlastsItsTransactionStaysHeld() {
    List<Lease> leases = new ArrayList<>();
    inTransaction(() -> assertThatCode(() -> leases.add(client.lock("a").acquire())).doesNotThrowAnyException());
    assertThat(isTaken("a")).isTrue();
    leases.get(0).release();
    assertThat(isTaken("a")).isFalse();
  }

  @Test
  void aMaximumHoldThatEndsBeforeTheCommitLeavesTheLockKept() {
    DistributedLock job = client.lock("a").maxHold(Duration.ofSeconds(1)).keepFor(Duration.ofHours(1));
    Runnable run = () -> assertThatCode(() -> job.run(lease -> {})).doesNotThrowAnyException();
    assertThatThrownBy(() -> inTransaction(run, () -> holdfast.advance(Duration.ofSeconds(2)))).isInstanceOf(LeaseLostException.class);
    holdfast.advance(Duration.ofMinutes(59));
    assertThat(isTaken("a")).isTrue();
    holdfast.advance(Duration.ofMinutes(2));
    assertThat(isTaken("a")).isFalse();
  }

  @Test
  void aReusedHoldThatCannotBeKeptIsStillReleased() {
    DistributedLock job = client.lock("a").keepFor(Duration.ofHours(1));
    inTransaction(use("cached"), () -> assertThatThrownBy(() -> job.run(lease -> {})).hasMessageContaining("without cached()"));
    assertThat(isTaken("a")).isFalse();
  }

  @Test
  void aLockThatIsLostBeforeTheCommitLosesNoUpdateOfTheNextHolder() {
    Runnable update = under(client.lock("a").maxHold(Duration.ofSeconds(1))::acquire, () -> account().balance++);
    Runnable ofRival = under(() -> rival.lock("a").acquire(Duration.ZERO), () -> with(JpaTransactionManager.class, Propagation.REQUIRES_NEW, () -> account().balance += 10));
    Throwable thrown = catchThrowable(() -> inTransaction(update, () -> holdfast.advance(Duration.ofSeconds(2)), ofRival, use("plain"), taken("a", true)));
    assertThat(account().balance).isEqualTo(10);
    assertThat(thrown).isInstanceOf(LeaseLostException.class);
    assertThat(isTaken("a")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "annotation"})
  void aReusedHoldThatIsLostRollsBackATransactionThatWasSuspendedWhenItWasTaken(String kind) {
    Runnable inNew = () -> with(JpaTransactionManager.class, Propagation.REQUIRES_NEW, use(kind));
    Runnable inner = () -> with(DataSourceTransactionManager.class, Propagation.REQUIRED, inNew, use("plain"));
    Runnable force = () -> assertThatCode(() -> rival.forceRelease("a")).doesNotThrowAnyException();
    assertThatThrownBy(() -> inTransaction(inner, force)).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void aSessionThatIsClosedBeforeTheCommitKeepsItsLockAndCommits() throws Exception {
    Session session = client.newSession();
    inTransaction(under(session.lock("a")::acquire, () -> account().balance++), session::close, taken("a", true));
    assertThat(account().balance).isEqualTo(1);
    assertThat(isTaken("a")).isFalse();
  }

  @Test
  void aManagerOutsideItsScopeDoesNotPreventTheStart() {
    ProxyFactory scoped = new ProxyFactory(ConfigurableTransactionManager.class, PlatformTransactionManager.class);
    scoped.addAdvice((MethodInterceptor) call -> {
      throw new IllegalStateException("the scope is not active");
    });
    Object proxy = scoped.getProxy();
    assertThat(context.getBean(UpdateTraps.class).postProcessAfterInitialization(proxy, "ofTenant") == proxy).isTrue();
  }

  @Test
  void anEarlierReadWarnsOnceForEachMethodAndStaysInItsContext() {
    inView(() -> {
      Account early = account();
      deposit();
      deposit();
      assertThat(bank.future().join()).isEqualTo(2);
      assertThat(account()).isSameAs(early);
    });
    assertThat(log.lines()).satisfiesExactly(
        line -> assertThat(line).contains("WARNING", STALE, "deposit(", "open-in-view=false"),
        line -> assertThat(line).contains(STALE, "future("));
  }

  @Test
  void anEarlierReadWarnsOnceForAllLocksOfTheClient() {
    inView(() -> account(), under(client.lock("a")::acquire, () -> {}), under(client.lock("b")::acquire, () -> {}));
    assertThat(log.lines()).singleElement().asString().contains("lock 'a'", STALE);
  }

  /** As in a web application of Spring Boot. */
  private void inRequest(Runnable... steps) {
    String configuration = "org.springframework.boot.jpa.autoconfigure.JpaBaseConfiguration$JpaWebConfiguration";
    context.registerBean(configuration, Object.class);
    RequestContextHolder.setRequestAttributes(ProxyFactory.getProxy(RequestAttributes.class, (MethodInterceptor) call -> null));
    try {
      inView(steps);
    } finally {
      RequestContextHolder.resetRequestAttributes();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "cached", "multi", "run", "asLock"})
  void aLockAfterAReadIsRefusedWhileOpenInViewIsOnByDefault(String kind) {
    Runnable refused = () -> assertThatThrownBy(use(kind)::run).hasStackTraceContaining("spring.jpa.open-in-view=false");
    inRequest(() -> account(), refused, () -> inTransaction(refused));
    assertThat(isTaken("a") || isTaken("b")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "false"})
  void aLockAfterAReadOnlyWarnsIfOpenInViewIsSet(String value) {
    context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("own", Map.of("spring.jpa.open-in-view", value)));
    inRequest(() -> inTransaction(() -> account(), use("run")));
    assertThat(log.lines()).singleElement().asString().contains(STALE);
  }

  @Test
  void theDefaultOpenInViewAdmitsLocksThatItCannotHarm() {
    Runnable update = () -> inTransaction(() -> account().balance++);
    inRequest(under(client.lock("a")::acquire, update), use(client.lock("a").shared()), use(client.lock("b").semaphore(1)));
    inRequest(() -> inTransaction(under(client.lock("a")::acquire, update), use("plain")));
    inTransaction(() -> account(), use("plain")); // outside a request
    assertThat(account().balance).isEqualTo(2);
  }

  @Test
  void ordersThatLoseNothingAreSilent() {
    inView(this::deposit);
    bank.deposit(this::deposit);
    inTransaction(this::deposit, this::deposit);
    inTransaction(() -> account(), bank::inNewContext);
    under(client.lock("a")::acquire, () -> inTransaction(() -> account().balance++)).run();
    inTransaction(() -> account(), under(client.lock("rate").semaphore(10)::acquire, () -> {}));
    inTransaction(under(client.lock("a")::acquire, () -> account().balance++));
    transaction.setReadOnly(true);
    inTransaction(under(client.lock("a")::acquire, () -> account()));
    assertThat(log.lines()).isEmpty();
    assertThat(account().balance).isEqualTo(8);
  }
}
