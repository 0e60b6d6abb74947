package io.holdfast.spring;

import java.time.Duration;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.testing.InMemoryHoldfast;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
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
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The warnings of lost updates, with Hibernate. */
@Tag("slow")
class UpdateTrapsContractTest {
  private static final String STALE = "persistence context had entities";
  private static final String EARLY = "released before its enclosing transaction";
  private static final EntityManagerFactory FACTORY = factory();
  private static final EntityManager ENTITIES = SharedEntityManagerCreator.createSharedEntityManager(FACTORY);

  private final HoldfastClient client = new InMemoryHoldfast().newClient();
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

  @Test
  void transactionsOfSeveralManagersWarnOnce() {
    inTransaction(() -> inAudit(this::deposit));
    inAudit(this::deposit);
    assertThat(log.lines()).singleElement().asString().contains("several transaction managers", "deposit");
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
  void aDirectAcquireInTransactionsOfSeveralManagersWarns() {
    Lease[] lease = new Lease[1];
    inTransaction(() -> inAudit(under(() -> {
      lease[0] = client.lock("b").acquire();
      return () -> {};
    }, () -> {})), () -> lease[0].close());
    assertThat(log.lines()).singleElement().asString().contains("several transaction managers", "lock 'b'");
  }

  @Test
  void endedTransactionsAndThoseOfOneManagerDoNotWarn() {
    inAudit(() -> {});
    assertThatThrownBy(() -> inAudit(() -> {
      throw new IllegalStateException("rolls back");
    })).hasMessage("rolls back");
    inTransaction(() -> inAudit(() -> {}), bank::inNewContext);
    assertThat(log.lines()).isEmpty();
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

  @ParameterizedTest
  @ValueSource(strings = {"plain", "cached", "multi", "session"})
  void aReleaseBeforeTheCommitWarnsOnceAndStillCommits(String kind) {
    Callable<AutoCloseable> acquire = () -> switch (kind) {
      case "cached" -> client.lock("a").cached().acquire();
      case "multi" -> client.acquireAll("a", "b");
      case "session" -> client.newSession().lock("a").acquire();
      default -> client.lock("a").acquire();
    };
    under(acquire, () -> {}).run();
    inTransaction(under(acquire, () -> account().balance++));
    inTransaction(under(acquire, () -> account().balance++));
    assertThat(log.lines()).singleElement().asString().contains("lock 'a'", EARLY);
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
    inTransaction(under(this::acquireUntilTheCommit, () -> account().balance++));
    inTransaction(under(this::acquireAndKeep, () -> {}));
    transaction.setReadOnly(true);
    inTransaction(under(client.lock("a")::acquire, () -> account()));
    assertThat(log.lines()).isEmpty();
    assertThat(account().balance).isEqualTo(8);
  }

  private AutoCloseable acquireAndKeep() throws InterruptedException {
    Lease lease = client.lock("kept").acquire();
    return () -> lease.release(Duration.ofHours(1));
  }

  private Lease acquireUntilTheCommit() throws InterruptedException {
    Lease lease = client.lock("a").acquire();
    Lease share = lease.share();
    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
      @Override
      public void afterCommit() {
        share.release();
      }
    });
    return lease;
  }
}
