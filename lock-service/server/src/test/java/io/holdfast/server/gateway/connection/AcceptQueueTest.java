package io.holdfast.server.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class AcceptQueueTest {
  private final AcceptQueue<String> queue = new AcceptQueue<>();
  private final List<String> preferred = new ArrayList<>();

  @Test
  void addressesTakeTurnsAndTheOldestConnectionOfEachGoesFirst() {
    add("a1", "a2", "a3", "b1", "c1", "b2");
    assertThat(takeAll(client -> true)).containsExactly("a1", "b1", "c1", "a2", "b2", "a3");
    assertThat(queue.oldest()).isNull();
  }

  @Test
  void anAddressThatIsNotEligibleKeepsItsPlace() {
    add("a1", "b1", "b2");
    preferred.add("a");
    assertThat(takeAll("b"::equals)).containsExactly("b1", "b2");
    preferred.clear();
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

  @Test
  void aPreferredAddressOvertakesTheOthers() {
    add("a1", "b1", "c1", "m1");
    preferred.addAll(List.of("absent", "m"));
    assertThat(takeAll(client -> true)).containsExactly("m1", "a1", "b1", "c1");
  }

  @Test
  void aBurstOfAPreferredAddressLeavesTurnsToAllOthers() {
    add("a1", "b1", "c1", "n1", "n2", "n3", "n4", "m1");
    preferred.addAll(List.of("n", "m"));
    assertThat(takeAll(client -> true))
        .containsExactly("m1", "a1", "n1", "b1", "n2", "c1", "n3", "n4");
  }

  @Test
  void aConnectionAgesOnceAndOnlyWhileItWaits() {
    add("a1", "b1", "c1");
    queue.add("d1", "d", 5);
    assertThat(takeAll("a"::equals)).containsExactly("a1");
    queue.remove("b1");

    assertThat(queue.nextAged(10, 9)).isNull();
    assertThat(queue.nextAged(10, 10)).isEqualTo("c1");
    assertThat(queue.nextAged(10, 14)).isNull();
    assertThat(queue.nextAged(10, 15)).isEqualTo("d1");
    assertThat(takeAll(client -> true)).containsExactly("c1", "d1");
  }

  private void add(String... connections) {
    for (String connection : connections) {
      queue.add(connection, connection.substring(0, 1), 0);
    }
  }

  private List<String> takeAll(Predicate<String> isEligible) {
    List<String> taken = new ArrayList<>();
    for (var next = queue.takeNext(preferred, isEligible);
        next != null;
        next = queue.takeNext(preferred, isEligible)) {
      taken.add(next.connection());
    }
    return taken;
  }
}
