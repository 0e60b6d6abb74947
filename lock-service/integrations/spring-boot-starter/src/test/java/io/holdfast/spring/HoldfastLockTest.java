package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.AcquireTimeoutException;
import io.holdfast.client.CurrentLease;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.testing.InMemoryHoldfast;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** What {@link HoldfastLock} promises. */
class HoldfastLockTest {
  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient other = holdfast.newClient();
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();

  record Order(long id, String customer) {}

  static class Orders {
    private final HoldfastClient other;
    private final InMemoryHoldfast holdfast;

    Orders(HoldfastClient other, InMemoryHoldfast holdfast) {
      this.other = other;
      this.holdfast = holdfast;
    }

    @HoldfastLock("${region}/orders/{order.id}")
    public String ship(Order order, Lease lease) throws InterruptedException {
      assertThat(other.lock(lease.lock()).tryAcquire()).isEmpty();
      assertThat(CurrentLease.get()).isSameAs(lease);
      return lease.lock() + " under " + lease.token();
    }

    @HoldfastLock(value = "customers/{#order.customer}", waitFor = "0s")
    public void bill(Order order) {}

    @HoldfastLock(value = "stock", waitFor = "0s", whenBusy = WhenBusy.SKIP, keepFor = "10m")
    public String count() {
      return "counted";
    }

    @HoldfastLock("stock")
    public void lose() {
      holdfast.expire(CurrentLease.get().session());
    }

    @HoldfastLock(value = "stock", interruptOnLoss = true)
    public boolean loseAndLook() {
      holdfast.expire(CurrentLease.get().session());
      return Thread.currentThread().isInterrupted();
    }

    @HoldfastLock("stock")
    public void loseAndThrow() {
      lose();
      throw new IllegalArgumentException("the method's own");
    }
  }

  static class Warehouse {
    private final Orders orders;

    Warehouse(Orders orders) {
      this.orders = orders;
    }

    @HoldfastLock("stock")
    public String countAgain() {
      return orders.count();
    }
  }

  private <T> T bean(Class<T> type) {
    context
        .getEnvironment()
        .getPropertySources()
        .addFirst(new MapPropertySource("test", java.util.Map.of("region", "eu")));
    context.register(HoldfastGuards.class);
    context.registerBean("client", HoldfastClient.class, () -> holdfast.newClient());
    context.registerBean(Orders.class, () -> new Orders(other, holdfast));
    context.registerBean(Warehouse.class);
    if (type != Orders.class && type != Warehouse.class) {
      context.registerBean(type);
    }
    context.refresh();
    return context.getBean(type);
  }

  @AfterEach
  void close() {
    context.close();
  }

  @Test
  void theNameIsMadeOfParametersAndTheLeaseIsHandedIn() throws Exception {
    Orders orders = bean(Orders.class);
    assertThat(orders.ship(new Order(7, "ann"), null)).isEqualTo("eu/orders/7 under 1");
    assertThat(orders.ship(new Order(7, "ann"), null)).isEqualTo("eu/orders/7 under 2");
    assertThat(other.lock("eu/orders/7").tryAcquire()).as("it is free afterwards").isPresent();
  }

  @Test
  void aNullInTheNameIsRefusedInsteadOfLockingAnotherName() {
    assertThatThrownBy(() -> bean(Orders.class).bill(new Order(7, null)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("{#order.customer}")
        .hasMessageContaining("it is null");
  }

  @Test
  void aBusyLockIsAnExceptionOrTheCallIsSkipped() throws Exception {
    Orders orders = bean(Orders.class);
    Lease customer = other.lock("customers/ann").acquire();
    Lease stock = other.lock("stock").acquire();
    assertThatThrownBy(() -> orders.bill(new Order(7, "ann")))
        .isInstanceOf(AcquireTimeoutException.class);
    assertThat(orders.count()).isNull();
    customer.release();
    stock.release();
    orders.bill(new Order(7, "ann"));
    assertThat(orders.count()).isEqualTo("counted");
  }

  @Test
  void theLockStaysTakenForAsLongAsIsWanted() throws Exception {
    assertThat(bean(Orders.class).count()).isEqualTo("counted");
    holdfast.advance(Duration.ofMinutes(9));
    assertThat(other.lock("stock").tryAcquire()).isEmpty();
    holdfast.advance(Duration.ofMinutes(1));
    assertThat(other.lock("stock").tryAcquire()).isPresent();
  }

  @Test
  void aThreadThatHoldsTheLockGoesOnWithIt() throws Exception {
    assertThat(bean(Warehouse.class).countAgain()).isEqualTo("counted");
    assertThat(other.lock("stock").tryAcquire()).as("released by the outer call").isPresent();
  }

  @Test
  void aLossWhileTheMethodRunsIsToldToTheCaller() {
    Orders orders = bean(Orders.class);
    assertThatThrownBy(orders::lose).isInstanceOf(LeaseLostException.class);
    assertThatThrownBy(orders::loseAndThrow)
        .hasMessage("the method's own")
        .satisfies(
            thrown ->
                assertThat(thrown.getSuppressed())
                    .hasOnlyElementsOfType(LeaseLostException.class)
                    .isNotEmpty());
  }

  @Test
  void theInterruptForALossNeverOutlivesTheCall() {
    Orders orders = bean(Orders.class);
    assertThatThrownBy(orders::loseAndLook).isInstanceOf(LeaseLostException.class);
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void anInterruptEndsTheWait() {
    Orders orders = bean(Orders.class);
    Thread.currentThread().interrupt();
    assertThatThrownBy(orders::count).isInstanceOf(CancellationException.class);
    assertThat(Thread.interrupted()).isTrue();
  }

  interface Shop {
    @HoldfastLock("shops/{street}")
    String open(String street);
  }

  static class CornerShop implements Shop {
    @Override
    public String open(String street) {
      return CurrentLease.get().lock();
    }
  }

  @Test
  void theAnnotationOfAnInterfaceCountsForItsClasses() {
    assertThat(bean(CornerShop.class).open("main")).isEqualTo("shops/main");
    assertThat(context.getBean(Shop.class).open("high")).isEqualTo("shops/high");
  }

  static class FinalMethod {
    @HoldfastLock("x")
    public final void run() {}
  }

  static class PrivateMethod {
    @HoldfastLock("x")
    @SuppressWarnings("unused")
    private void run() {}
  }

  static class LaterMethod {
    @HoldfastLock("x")
    public Future<String> run() {
      return new CompletableFuture<>();
    }
  }

  static class PrimitiveMethod {
    @HoldfastLock(value = "x", whenBusy = WhenBusy.SKIP)
    public int run() {
      return 1;
    }
  }

  static class WrongName {
    @HoldfastLock("x/{id")
    public void run(long id) {}
  }

  @Test
  void methodsThatWouldRunWithoutTheirLockAreRefusedAtTheStart() {
    assertRefused(FinalMethod.class, "final methods");
    assertRefused(PrivateMethod.class, "private methods");
    assertRefused(LaterMethod.class, "before its work is done");
    assertRefused(PrimitiveMethod.class, "cannot be skipped");
    assertRefused(WrongName.class, "x/{id");
  }

  private void assertRefused(Class<?> type, String why) {
    try (AnnotationConfigApplicationContext refusing = new AnnotationConfigApplicationContext()) {
      refusing.register(HoldfastGuards.class, type);
      refusing.registerBean("client", HoldfastClient.class, () -> holdfast.newClient());
      assertThatThrownBy(refusing::refresh).rootCause().hasMessageContaining(why);
    }
  }
}
