package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Limits;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.LockName;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** In each test, a multi-lock of a and b waits for the holder of a. */
class MultiLockStallTest {
  private final Machine locks = new Machine();
  private long holder;
  private long stranger;

  @BeforeEach
  void holdA() {
    locks.apply(new Command.Activate(Limits.FEATURE_LEVEL_MIN));
    holder = locks.open();
    stranger = locks.open();
    locks.lock(holder, "a");
  }

  private Optional<MultiLockStall> stall() {
    return MultiLockStall.oldestIn(locks.machine);
  }

  private MultiLockStall ask(long session, String wanted, String held) {
    locks.lock(session, wanted);
    return new MultiLockStall(session, LockName.of(wanted), LockName.of(held), locks.index);
  }

  @Test
  void theHolderStallsOnTheFreeLockAlsoBehindAStranger() {
    locks.lockAll(locks.open(), "a", "b");
    locks.lock(stranger, "b");
    assertThat(stall()).as("the multi-lock does not wait for the stranger").isEmpty();

    MultiLockStall expected = ask(holder, "b", "a");
    assertThat(stall()).contains(expected);
  }

  @Test
  void aRequestForAHeldLockIsNoStallUntilThatIsFree() {
    locks.lock(stranger, "b");
    locks.lockAll(locks.open(), "a", "b");
    MultiLockStall expected = ask(holder, "b", "a");
    assertThat(stall()).isEmpty();

    locks.close(stranger);
    assertThat(stall()).contains(expected);
  }

  @Test
  void aReaderBehindAnOrdinaryWriterIsNoStall() {
    locks.acquire(stranger, "b", AcquireMode.shared());
    locks.lockAll(locks.open(), "a", "b");
    long writer = locks.open();
    locks.lock(writer, "b");
    locks.acquire(holder, "b", AcquireMode.shared());
    assertThat(stall()).isEmpty();

    locks.close(writer);
    assertThat(stall()).map(MultiLockStall::session).contains(holder);
  }

  @Test
  void theOldestStallIsReportedUntilItsMultiLockEnds() {
    locks.lockAll(locks.open(), "a", "b");
    locks.lock(stranger, "c");
    long multi = locks.open();
    locks.lockAll(multi, "c", "d");
    MultiLockStall first = ask(stranger, "d", "c");
    MultiLockStall second = ask(holder, "b", "a");
    assertThat(stall()).contains(first);

    locks.close(multi);
    assertThat(stall()).contains(second);
  }
}
