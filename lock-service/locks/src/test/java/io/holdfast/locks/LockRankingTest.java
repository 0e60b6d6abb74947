package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.view.LockList;
import io.holdfast.raft.EntryId;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What an operator wants to see first. */
class LockRankingTest {
  private final Machine m = new Machine();
  private long holder;
  private long waiter;

  @BeforeEach
  void holdSomeLocks() {
    holder = m.open();
    waiter = m.open();
    m.apply(new Command.Activate(1));
    for (String lock : List.of("jobs/c", "jobs/a", "other", "jobs/b")) {
      m.lock(holder, lock);
    }
    m.lock(waiter, "jobs/b");
    m.lock(waiter, "other");
    m.lock(waiter, "other");
  }

  private static List<String> names(LockList found) {
    return found.locks().stream().map(view -> view.name().value()).toList();
  }

  @Test
  void theLongestQueueComesFirstAndLocksWithoutOneNotAtAll() {
    assertThat(names(m.machine.locks().longestQueues("", 10))).containsExactly("other", "jobs/b");
    assertThat(names(m.machine.locks().longestQueues("jobs/", 10))).containsExactly("jobs/b");
    assertThat(m.machine.locks().longestQueues("", 1).more()).isTrue();
    assertThat(m.machine.locks().longestQueues("", 2).more()).isFalse();
    m.close(waiter);
    assertThat(names(m.machine.locks().longestQueues("", 10))).isEmpty();
  }

  @Test
  void theOldestHoldComesFirst() {
    assertThat(names(m.machine.locks().longestHeld("", 10)))
        .containsExactly("jobs/c", "jobs/a", "other", "jobs/b");
    assertThat(names(m.machine.locks().longestHeld("jobs/", 2)))
        .containsExactly("jobs/c", "jobs/a");
    assertThat(m.machine.locks().longestHeld("jobs/", 2).more()).isTrue();
    assertThat(m.machine.locks().longestHeld("", 4).more()).isFalse();
    m.release(holder, "jobs/c", 1);
    assertThat(names(m.machine.locks().longestHeld("", 1))).containsExactly("jobs/a");
  }

  @Test
  void aLockWithSeveralHoldersIsListedOnceByItsOldest() {
    m.acquire(holder, "shared", AcquireMode.shared());
    m.lock(holder, "later");
    m.acquire(waiter, "shared", AcquireMode.shared());
    assertThat(names(m.machine.locks().longestHeld("", 10)))
        .containsExactly("jobs/c", "jobs/a", "other", "jobs/b", "shared", "later");
  }

  @Test
  void ofManyLocksTheOldestHoldsAreFoundByAPrefixToo() {
    m.limit(Limit.HOLDS_PER_SESSION, 2L * LockRanking.LOOKED_AT_MAX);
    for (int i = 0; i <= LockRanking.LOOKED_AT_MAX; i++) {
      m.machine.apply(
          new EntryId(1, ++m.index),
          new Command.Acquire(
              m.next(holder),
              LockName.of("jobs/" + i),
              "o",
              AcquireMode.exclusive(),
              Command.WAIT_FOR_EVER));
    }
    LockList found = m.machine.locks().longestHeld("jobs/", 2);
    assertThat(names(found)).containsExactly("jobs/c", "jobs/a");
    assertThat(found.more()).isTrue();
  }

  @Test
  void theOrderOutlivesASnapshot() {
    LockStateMachine restored = Snapshots.restore(Snapshots.bytes(m.machine));
    assertThat(restored.locks().longestHeld("", 10))
        .isEqualTo(m.machine.locks().longestHeld("", 10));
    assertThat(restored.locks().longestQueues("", 10))
        .isEqualTo(m.machine.locks().longestQueues("", 10));
  }
}
