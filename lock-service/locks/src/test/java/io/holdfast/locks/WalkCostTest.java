package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.FencingToken;
import io.holdfast.fixtures.Steps;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Snapshots and evictions take bounded steps, at one size of the state and at ten times that. */
@Tag("slow")
class WalkCostTest {
  private static final int SIZE = 1_000;
  private static final List<Change> CHANGES = List.of(Change.values());

  /** What happens to a run of neighbouring records during a snapshot. */
  enum Change {
    CLOSE_SESSIONS,
    RELEASE_LOCKS,
    REPLACE_LOCKS,
    ADD_LOCKS,
    ADD_SESSIONS
  }

  @ParameterizedTest
  @EnumSource
  void aSnapshotIsLinearAndItsPiecesAreBounded(Change change) {
    LongSummaryStatistics small = new Filled(SIZE).snapshotDuring(change);
    LongSummaryStatistics large = new Filled(10 * SIZE).snapshotDuring(change);

    assertThat(large.getSum()).isLessThan(12 * small.getSum());
    assertThat(large.getMax()).isLessThan(2 * small.getMax());
  }

  @Test
  void evictionIsBoundedAlsoAfterTheLimitWasLowered() {
    assertThat(new Filled(10 * SIZE).evict()).isLessThan(2 * new Filled(SIZE).evict());
  }

  @Test
  void theSearchForOvertakersRestsBetweenItsSlices() {
    Machine on = new Machine().checkingEvery(9_973);
    on.apply(new Command.Activate(CommandCodec.LEVEL_MAX));
    for (int at = 0; at < 1_500; at++) {
      on.lock(on.open(), "a" + at);
      on.lockAll(on.open(), "a" + at, "b" + at);
    }
    OvertakingPolicy policy =
        new OvertakingPolicy(on.machine, 0, it -> Long.MAX_VALUE, OvertakingPolicy.SLICE_WAITS_MAX);

    assertThat(policy.takeDue(0)).isEmpty();

    assertThat(policy.untilDueNanos(0)).isBetween(1_000_000L, 10_000_000L);
  }

  /** Sessions that hold one lock each. */
  private static final class Filled {
    private final StepCounter counter = new StepCounter();
    private final List<Long> sessions = new ArrayList<>();
    private final Random random = new Random(1);
    private final int size;

    Filled(int size) {
      this.size = size;
      counter.apply(new Command.Activate(CommandCodec.LEVEL_MAX));
      for (int at = 0; at < size; at++) {
        open();
        acquire(at, name(at));
      }
    }

    private static LockName name(int number) {
      return LockName.of("orders/" + (1_000_000 + number));
    }

    private void open() {
      counter.apply(
          TestCommands.open("n" + counter.index(), 10_000, "", "p" + sessions.size() / 10));
      sessions.add(counter.index());
    }

    private Request request(int at) {
      return Request.of(sessions.get(at), counter.index());
    }

    private long acquire(int at, LockName lock) {
      return counter.apply(new Command.Acquire(request(at), lock, "o", AcquireMode.exclusive(), 0));
    }

    private void release(int at) {
      counter.apply(TestCommands.release(request(at), name(at), "o", new FencingToken(1)));
    }

    private void change(Change change, int at) {
      switch (change) {
        case CLOSE_SESSIONS -> counter.apply(new Command.CloseSession(sessions.get(at)));
        case RELEASE_LOCKS -> release(at);
        case REPLACE_LOCKS -> {
          release(at);
          counter.apply(new Command.Forget(name(at)));
          acquire(at, name(at));
        }
        case ADD_LOCKS ->
            IntStream.range(0, 4)
                .forEach(
                    unused -> acquire(at, LockName.of(name(size / 2) + "/" + counter.index())));
        case ADD_SESSIONS -> open();
      }
    }

    /** The steps of the pieces. A long run changes first, and any record between the pieces. */
    LongSummaryStatistics snapshotDuring(Change change) {
      byte[] expected = Snapshots.rest(counter.machine().beginSnapshot(), 1 << 16);
      LongSummaryStatistics steps = new LongSummaryStatistics();
      List<byte[]> pieces = new ArrayList<>();
      try (var view = counter.machine().beginSnapshot()) {
        IntStream.range(size / 4, size * 2 / 3).forEach(at -> change(change, at));
        for (byte[] piece = {}; piece != null; steps.accept(Steps.count)) {
          pieces.add(piece);
          change(CHANGES.get(random.nextInt(CHANGES.size())), random.nextInt(size));
          Steps.count = 0;
          piece = view.nextChunk(1_024);
        }
      }
      assertThat(Snapshots.join(pieces)).isEqualTo(expected);
      return steps;
    }

    /** The steps of the costliest command while idle locks and responses are evicted. */
    long evict() {
      IntStream.range(0, 8 * size).forEach(at -> release(at % size));
      Command lower =
          new Command.Configure(List.of(new Command.Setting(Limit.STATE_BYTES, 1_100L * size)));
      long most = counter.apply(lower);
      for (int at = 0; at < size; at++) {
        most = Math.max(most, acquire(random.nextInt(size), name(size + at)));
      }
      return most;
    }
  }
}
