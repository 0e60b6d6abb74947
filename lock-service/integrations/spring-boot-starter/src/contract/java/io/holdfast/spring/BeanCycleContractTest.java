package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.CurrentLease;
import io.holdfast.client.HoldfastClient;
import io.holdfast.testing.InMemoryHoldfast;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A bean in a dependency cycle has its locks and its transactions through every reference. */
@Timeout(120)
class BeanCycleContractTest {
  record Seen(boolean lock, boolean election, boolean transaction) {
    static Seen now() {
      return new Seen(
          CurrentLease.of("orders").isPresent(),
          CurrentLease.of("election").isPresent(),
          TransactionSynchronizationManager.isActualTransactionActive());
    }
  }

  @EnableAsync
  @EnableScheduling
  static class Setup {}

  @EnableTransactionManagement
  static class Transactions {}

  abstract static class Orders {
    private final CompletableFuture<Seen> tick = new CompletableFuture<>();

    public abstract Orders injected();

    public CompletableFuture<Seen> firstTick() {
      return tick;
    }

    @Transactional
    @HoldfastLock("orders")
    public Seen ship() {
      return Seen.now();
    }

    @Async
    @Transactional
    @HoldfastLock("orders")
    public CompletableFuture<Seen> shipLater() {
      return CompletableFuture.completedFuture(Seen.now());
    }

    @Transactional
    public Seen unguarded() {
      return Seen.now();
    }

    @Scheduled(fixedRate = 3_600_000)
    @Transactional
    @LeaderOnly("election")
    @HoldfastLock("orders")
    public void tick() {
      tick.complete(Seen.now());
    }
  }

  static class WithSelf extends Orders {
    @Autowired private WithSelf self;

    @Override
    public Orders injected() {
      return self;
    }
  }

  static class WithPartner extends Orders {
    @Autowired private Partner partner;

    @Override
    public Orders injected() {
      return partner.orders;
    }
  }

  static class Partner {
    @Autowired private WithPartner orders;
  }

  static List<List<Class<?>>> beans() {
    return List.of(
        List.of(WithSelf.class),
        List.of(WithSelf.class, Transactions.class),
        List.of(WithPartner.class, Partner.class),
        List.of(WithPartner.class, Partner.class, Transactions.class),
        List.of(Partner.class, WithPartner.class, Transactions.class));
  }

  @ParameterizedTest
  @MethodSource("beans")
  void everyReferenceIsTheGuardedProxy(List<Class<?>> beans) throws Exception {
    try (InMemoryHoldfast holdfast = InMemoryHoldfast.inRealTime();
        var context = new AnnotationConfigApplicationContext()) {
      context.register(HoldfastGuards.class, Setup.class);
      beans.forEach(context::register);
      context.registerBean(HoldfastClient.class, () -> holdfast.newClient());
      context.registerBean(
          DataSourceTransactionManager.class,
          () -> new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:cycle")));
      context.refresh();
      boolean transactions = beans.contains(Transactions.class);
      Orders orders = context.getBean(Orders.class);
      assertThat(orders.injected()).isSameAs(orders);
      assertThat(orders.ship()).isEqualTo(new Seen(true, false, transactions));
      assertThat(orders.shipLater().get()).isEqualTo(new Seen(true, false, transactions));
      assertThat(orders.unguarded()).isEqualTo(new Seen(false, false, transactions));
      assertThat(orders.firstTick().get()).isEqualTo(new Seen(true, true, transactions));
    }
  }
}
