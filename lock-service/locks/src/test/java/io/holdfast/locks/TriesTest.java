package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Feature;
import io.holdfast.api.RequestId;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.Request;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tries that wait for a recall, among threads that use all their cached holds while they wait. */
class TriesTest {
  private static final AcquireMode EXCLUSIVE = AcquireMode.exclusive();
  private static final AcquireMode SHARED = AcquireMode.shared();
  private static final long FOR_EVER = Command.WAIT_FOR_EVER;
  private static final int SEEDS = 400;

  private Machine m = new Machine();
  private final List<Long> threads = new ArrayList<>();
  private long x;
  private long y;
  private long z;

  private void start(int level) {
    m = new Machine();
    m.apply(new Command.Activate(level));
    threads.clear();
    Stream.generate(m::open).limit(5).forEach(threads::add);
    x = threads.get(0);
    y = threads.get(1);
    z = threads.get(2);
  }

  /** An acquire of one lock asks for a cached hold, unless it is a semaphore. */
  private CommandResult ask(long thread, AcquireMode mode, long waitMillis, String... locks) {
    List<HoldRef> using =
        m.machine.sessions().holds(thread).stream()
            .filter(it -> it.holder().cached())
            .map(it -> new HoldRef(it.lock(), it.holder().token()))
            .toList();
    List<Command.Item> items =
        Stream.of(locks).map(it -> new Command.Item(LockName.of(it), mode)).toList();
    LockName first = items.get(0).lock();
    Request request = m.next(thread);
    return m.apply(
        locks.length > 1
            ? new Command.AcquireAll(request, "o", items, waitMillis, 0, "t", using)
            : new Command.Acquire(
                request, first, "o", mode, waitMillis, 0, "t", mode.limit() == 0, using, null));
  }

  /** In the order in which their timers fire. */
  private void endTries() {
    record Try(long thread, RequestId id, long queuedAt) {}
    threads.stream()
        .flatMap(
            t ->
                m.machine.sessions().waits(t).stream()
                    .map(w -> new Try(t, w.request(), w.queuedAt())))
        .filter(it -> m.machine.sessions().isTrying(it.thread(), it.id()))
        .sorted(Comparator.comparingLong(Try::queuedAt))
        .toList()
        .forEach(
            it ->
                m.apply(
                    new Command.CancelWait(it.thread(), it.id(), Command.CancelReason.TIMEOUT)));
  }

  private boolean waits(long thread) {
    return !m.machine.sessions().waits(thread).isEmpty();
  }

  private void releaseAll(long thread) {
    m.machine
        .sessions()
        .holds(thread)
        .forEach(it -> m.release(thread, it.lock().value(), it.holder().token().value()));
  }

  @Test
  void aTryHidesNoDeadlock() {
    start(Feature.TRANSPARENT_TRIES.level());
    ask(x, EXCLUSIVE, FOR_EVER, "a");
    ask(y, EXCLUSIVE, FOR_EVER, "b");
    ask(x, EXCLUSIVE, FOR_EVER, "b");
    assertThat(ask(z, EXCLUSIVE, 0, "a")).isInstanceOf(CommandResult.Queued.class);
    assertThat(ask(y, EXCLUSIVE, FOR_EVER, "a")).isInstanceOf(CommandResult.Deadlock.class);
  }

  @Test
  void aLoweredLimitFindsADeadlockThroughACachedHold() {
    for (int level : new int[] {Feature.CACHING.level(), Feature.TRANSPARENT_TRIES.level()}) {
      start(level);
      ask(x, EXCLUSIVE, FOR_EVER, "a");
      ask(y, AcquireMode.semaphore(2, 1), FOR_EVER, "s");
      ask(z, AcquireMode.semaphore(2, 1), FOR_EVER, "s");
      ask(x, AcquireMode.semaphore(2, 1), FOR_EVER, "s");
      ask(y, EXCLUSIVE, FOR_EVER, "a");
      m.apply(new Command.Resize("resize", LockName.of("s"), 1));
      assertThat(waits(x)).isEqualTo(!Feature.TRANSPARENT_TRIES.isIn(level));
    }
  }

  @Test
  void aFailingTryOfSeveralLocksFailsNoTryOfAFreeOrIdleOne() {
    start(Feature.TRANSPARENT_TRIES.level());
    ask(x, EXCLUSIVE, FOR_EVER, "a");
    ask(x, EXCLUSIVE, FOR_EVER, "b");
    ask(y, EXCLUSIVE, 0, "a", "b", "c");
    ask(z, EXCLUSIVE, 0, "c");
    ask(threads.get(3), EXCLUSIVE, 0, "b");
    m.release(x, "b", 1);
    endTries();
    assertThat(m.holders("c")).containsExactly(z);
    assertThat(m.holders("b")).containsExactly(threads.get(3));
  }

  @Test
  void aFailingExclusiveTryFailsNoSharedOne() {
    start(Feature.TRANSPARENT_TRIES.level());
    ask(x, SHARED, FOR_EVER, "a");
    ask(y, EXCLUSIVE, 0, "a");
    ask(z, SHARED, 0, "a");
    endTries();
    assertThat(m.holders("a")).containsExactly(x, z);
  }

  @Test
  void aTryIsRefusedAtOnceIfTheRecallWouldServeAnEarlierOne() {
    start(Feature.TRANSPARENT_TRIES.level());
    ask(x, EXCLUSIVE, FOR_EVER, "a");
    ask(y, EXCLUSIVE, 0, "a");
    assertThat(ask(z, EXCLUSIVE, 0, "a")).isInstanceOf(CommandResult.Busy.class);
  }

  @Test
  void everyAdmittedWaitEnds() {
    assertThat(stuckSeeds(Feature.TRANSPARENT_TRIES.level())).isEmpty();
    assertThat(stuckSeeds(Feature.CACHING.level())).as("the control").isNotEmpty();
  }

  /** The expected value was computed by the code of release 783c1caa. */
  @Test
  void aLogOfLevelFiveReplaysAsItsReleaseDid() {
    StringBuilder digests = new StringBuilder();
    for (int seed = 0; seed < SEEDS; seed++) {
      play(Feature.CACHING.level(), seed);
      digests.append(m.machine.stateDigest());
    }
    assertThat(digests.toString().hashCode()).isEqualTo(-1_063_629_593);
  }

  private List<Integer> stuckSeeds(int level) {
    List<Integer> stuck = new ArrayList<>();
    for (int seed = 0; seed < SEEDS; seed++) {
      play(level, seed);
      endTries();
      for (int round = 0; round < threads.size(); round++) {
        threads.stream().filter(it -> !waits(it)).forEach(this::releaseAll);
      }
      if (threads.stream().anyMatch(this::waits)) {
        stuck.add(seed);
      }
    }
    return stuck;
  }

  private void play(int level, int seed) {
    start(level);
    Random random = new Random(seed);
    for (int step = 0; step < 30; step++) {
      long thread = threads.get(random.nextInt(threads.size()));
      int dice = random.nextInt(10);
      if (dice == 0) {
        endTries();
      } else if (!waits(thread) && dice == 1) {
        releaseAll(thread);
      } else if (!waits(thread)) {
        int lock = random.nextInt(4);
        String[] locks =
            dice < 4 ? new String[] {"l" + lock, "l" + (lock + 1)} : new String[] {"l" + lock};
        AcquireMode mode = random.nextInt(3) == 0 ? SHARED : EXCLUSIVE;
        ask(thread, mode, random.nextBoolean() ? 0 : FOR_EVER, locks);
      }
    }
  }
}
