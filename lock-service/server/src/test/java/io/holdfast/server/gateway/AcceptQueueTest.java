package io.holdfast.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class AcceptQueueTest {
  private final AcceptQueue<String> queue = new AcceptQueue<>();

  @Test
  void addressesTakeTurnsAndTheOldestConnectionOfEachGoesFirst() {
    add("a1", "a2", "a3", "b1", "c1", "b2");
    assertThat(takeAll(client -> true)).containsExactly("a1", "b1", "c1", "a2", "b2", "a3");
    assertThat(queue.oldest()).isNull();
  }

  @Test
  void anAddressThatIsNotEligibleKeepsItsPlace() {
    add("a1", "b1", "b2");
    assertThat(takeAll("b"::equals)).containsExactly("b1", "b2");
    add("c1");
    assertThat(takeAll(client -> true)).containsExactly("a1", "c1");
  }

  @Test
  void aRemovedConnectionIsNeitherTakenNorTheOldest() {
    add("a1", "b1", "a2");
    assertThat(queue.remove("a1")).isTrue();
    assertThat(queue.remove("a1")).isFalse();
    assertThat(queue.oldest()).isEqualTo(new AcceptQueue.Entry<>("b1", "b", 0));
    assertThat(takeAll(client -> true)).containsExactly("a2", "b1");
  }

  private void add(String... connections) {
    for (String connection : connections) {
      queue.add(connection, connection.substring(0, 1), 0);
    }
  }

  private List<String> takeAll(Predicate<String> isEligible) {
    List<String> taken = new ArrayList<>();
    for (var next = queue.takeNext(isEligible); next != null; next = queue.takeNext(isEligible)) {
      taken.add(next.connection());
    }
    return taken;
  }
}
