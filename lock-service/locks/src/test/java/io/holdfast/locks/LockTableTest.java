package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.locks.command.LockName;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LockTableTest {
  private static LockRecord lock(String name) {
    return new LockRecord(LockName.of(name), 0, 0);
  }

  @Test
  void goingThroughAllSeesWhatChangesOnTheWay() {
    LockTable table = new LockTable();
    for (int number = 10; number < 60; number++) {
      table.add(lock("n" + number));
    }
    List<String> seen = new ArrayList<>();
    LockRecord at = table.above("");
    while (at != null) {
      seen.add(at.name.value());
      if (at.name.value().equals("n20")) {
        table.remove(at);
        table.add(lock("n20x"));
        table.add(lock("n11x"));
      }
      at = table.above(at.name.value());
    }
    assertThat(seen).hasSize(51).contains("n20", "n20x").doesNotContain("n11x").isSorted();
  }

  @Test
  void aLockIsAddedOnceAndRemovedOnce() {
    LockTable table = new LockTable();
    LockRecord first = lock("Aa");
    LockRecord second = lock("BB");
    table.add(first);
    table.add(second);
    table.remove(first);
    assertThat(table.get(LockName.of("Aa"))).isNull();
    assertThat(table.get(LockName.of("BB"))).isSameAs(second);
    assertThatThrownBy(() -> table.remove(first)).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> table.add(lock("BB"))).isInstanceOf(IllegalStateException.class);
  }
}
