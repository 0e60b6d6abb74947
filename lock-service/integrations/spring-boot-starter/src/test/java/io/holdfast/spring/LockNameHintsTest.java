package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.annotation.ReflectiveRuntimeHintsRegistrar;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;

class LockNameHintsTest {
  public record Customer(long id) {}

  public record Order(Customer customer) {}

  static class Shop {
    @HoldfastLock("customers/{*orders.![customer.id]}")
    public void ship(List<Order> orders) {}
  }

  @Test
  void aotRegistersWhatANameReads() {
    RuntimeHints hints = new RuntimeHints();
    new ReflectiveRuntimeHintsRegistrar().registerRuntimeHints(hints, Shop.class);
    assertThat(hints)
        .matches(RuntimeHintsPredicates.reflection().onMethodInvocation(Order.class, "customer"))
        .matches(RuntimeHintsPredicates.reflection().onMethodInvocation(Customer.class, "id"));
  }
}
