package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Feature;
import io.holdfast.api.Limits;
import io.holdfast.locks.Workers.Identity;
import io.holdfast.locks.Workers.Program;
import io.holdfast.locks.Workers.Worker;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.LockName;
import io.holdfast.raft.driver.RaftNodeSettings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Generated programs that nest locks, semaphores and multi-locks. */
class OrderedLockingTest {
  private static final int SEEDS = Integer.getInteger("holdfast.ordered.seeds", 40);
  private static final int LEVEL = Limits.FEATURE_LEVEL_MIN;
  private static final long PAUSE_MILLIS = Workers.PAUSE_MILLIS;
  private static final long FOR_EVER_MILLIS = 1_000_000_000;
  private static final String SEMAPHORE = "c";

  /** Draws programs that keep to one order of a few locks. */
  private static final class Order {
    final Random random;
    final List<String> locks;

    Order(long seed, boolean ofNames) {
      random = new Random(new Random(seed).nextLong());
      locks =
          new ArrayList<>(List.of("a", "b", "c", "d", "e", "f").subList(0, 3 + random.nextInt(4)));
      if (!ofNames) {
        Collections.shuffle(locks, random);
      }
    }

    Program program(int workMillisMax) {
      List<List<Command.Item>> steps = new ArrayList<>();
      boolean joinable = false;
      for (String lock : locks) {
        if (random.nextInt(5) < 2) {
          Command.Item item = new Command.Item(LockName.of(lock), modeOf(lock));
          boolean exclusive = item.mode().lockMode().isAlone();
          if (!(joinable && exclusive && random.nextBoolean())) {
            steps.add(new ArrayList<>());
          }
          steps.get(steps.size() - 1).add(item);
          joinable = exclusive;
        }
      }
      return steps.isEmpty() ? program(workMillisMax) : new Program(steps, workMillisMax);
    }

    private AcquireMode modeOf(String lock) {
      if (lock.equals(SEMAPHORE)) {
        return AcquireMode.semaphore(3, 1 + random.nextInt(3));
      }
      return random.nextInt(3) == 0 ? AcquireMode.shared() : AcquireMode.exclusive();
    }

    Program allAtOnce() {
      return program(locks.stream().filter(it -> !it.equals(SEMAPHORE)).toArray(String[]::new));
    }

    private static Program program(String... multiLock) {
      return new Program(List.of(Arrays.stream(multiLock).map(Workers::exclusive).toList()), 1);
    }
  }

  private static Program nested(int workMillisMax, String... locks) {
    return new Program(
        Arrays.stream(locks).map(it -> List.of(Workers.exclusive(it))).toList(), workMillisMax);
  }

  private static boolean finish(Workers workers, List<Worker> all, long millisMax) {
    return workers.runUntil(() -> all.stream().allMatch(Worker::isDone), millisMax);
  }

  /** Whether generated programs of threads with these identities all finish, without an error. */
  private static boolean orderedProgramsFinish(long seed, int level, Identity... identities) {
    Order order = new Order(seed, false);
    Workers workers = new Workers(order.random, level);
    List<Worker> all = new ArrayList<>();
    for (int left = 2 + order.random.nextInt(7); left > 0; left--) {
      Identity identity = identities[left % identities.length];
      all.add(workers.start(identity, 8, () -> order.program(20)));
    }
    boolean finished = finish(workers, all, FOR_EVER_MILLIS);
    workers.machine.checkInvariants();
    return finished && workers.deadlocks == 0;
  }

  private static IntStream seeds() {
    return IntStream.rangeClosed(1, SEEDS);
  }

  @ParameterizedTest
  @EnumSource
  void orderedProgramsFinishWithoutADeadlockError(Identity identity) {
    assertThat(seeds()).allMatch(seed -> orderedProgramsFinish(seed, LEVEL, identity));
    int first = Feature.OVERTAKING.level();
    assertThat(seeds())
        .as("the control, without overtaking")
        .anyMatch(seed -> !orderedProgramsFinish(seed, first - 1, identity));
  }

  @Test
  void orderedProgramsOfAllKindsOfClientsFinishTogether() {
    assertThat(seeds()).allMatch(seed -> orderedProgramsFinish(seed, LEVEL, Identity.values()));
  }

  @Test
  void unorderedProgramsOfNamedWaitersGetAnErrorInsteadOfWaitingForEver() {
    int deadlocks = 0;
    for (int seed = 1; seed <= SEEDS; seed++) {
      Order order = new Order(seed, false);
      Workers workers = new Workers(order.random, LEVEL);
      List<Worker> all = new ArrayList<>();
      for (int thread = 0; thread < 5; thread++) {
        all.add(
            workers.start(
                Identity.WAITER,
                8,
                () -> {
                  Collections.shuffle(order.locks, order.random);
                  return order.program(20);
                }));
      }
      assertThat(finish(workers, all, FOR_EVER_MILLIS)).as("seed %d", seed).isTrue();
      deadlocks += workers.deadlocks;
    }
    assertThat(deadlocks).isPositive();
  }

  /** The traffic goes on until the multi-lock is granted. */
  private static boolean isGrantedUnderTraffic(
      Order order, Identity identity, boolean nests, int workMillisMax, long millisMax) {
    Workers workers = new Workers(order.random, LEVEL);
    for (int thread = 0; thread < 10; thread++) {
      workers.start(
          identity,
          Integer.MAX_VALUE,
          () -> {
            Program drawn = order.program(workMillisMax);
            List<List<Command.Item>> steps = drawn.steps();
            return nests
                ? drawn
                : new Program(
                    List.of(steps.get(order.random.nextInt(steps.size()))), workMillisMax);
          });
    }
    workers.runUntil(() -> false, 5L * workMillisMax);
    return finish(workers, List.of(workers.start(identity, 1, order::allAtOnce)), millisMax);
  }

  @ParameterizedTest
  @CsvSource({"WAITER, false", "JOB, false", "OWN_SESSION, true", "SHARED_SESSION, true"})
  void multiLockIsGrantedUnderNestedTrafficOfKnownHolders(Identity identity, boolean ofNames) {
    // Undeclared nesting may stand still for a pause beside each multi-lock of the traffic.
    long stall = identity == Identity.WAITER || identity == Identity.JOB ? 0 : PAUSE_MILLIS;
    for (int work : new int[] {10, 10_000}) {
      assertThat(seeds())
          .allMatch(
              seed ->
                  isGrantedUnderTraffic(
                      new Order(seed, ofNames), identity, true, work, 100 * (work + stall)));
    }
  }

  @ParameterizedTest
  @EnumSource
  void multiLockIsGrantedUnderTrafficThatDoesNotNest(Identity identity) {
    for (int work : new int[] {10, 10_000, 1_000_000}) {
      assertThat(seeds())
          .allMatch(
              seed ->
                  isGrantedUnderTraffic(
                      new Order(seed, false), identity, false, work, 100L * work));
    }
  }

  /** The multi-lock waits for the first lock of the holder, which then asks for the second. */
  @ParameterizedTest
  @CsvSource({
    "WAITER, a, b, false", "WAITER, b, a, false",
    "JOB, a, b, false", "JOB, b, a, false",
    "OWN_SESSION, a, b, true", "OWN_SESSION, b, a, true",
    "SESSION_PER_ACQUIRE, a, b, true", "SESSION_PER_ACQUIRE, b, a, true"
  })
  void holderOvertakesAtOnceOnlyIfItDeclaresItsNesting(
      Identity identity, String first, String second, boolean pauses) {
    Workers workers = new Workers(new Random(1), LEVEL);
    Worker holder = workers.start(identity, 1, () -> nested(5, first, second));
    Worker multi = workers.start(Identity.OWN_SESSION, 1, () -> Order.program("a", "b"));
    assertThat(finish(workers, List.of(holder, multi), 2 * PAUSE_MILLIS)).isTrue();
    assertThat(workers.overtakes).isOne();
    assertThat(workers.nowMillis >= PAUSE_MILLIS).isEqualTo(pauses);
  }

  @Test
  void aPolicyThatIsGivenNoPauseLetsAHoldersSessionPassAtOnce() {
    Machine on = new Machine();
    on.apply(new Command.Activate(LEVEL));
    long holder = on.open();
    on.lock(holder, "a");
    on.lockAll(on.open(), "a", "b");
    on.lock(holder, "b");

    assertThat(
            new OvertakingPolicy(
                    on.machine,
                    PAUSE_MILLIS,
                    it -> Long.MAX_VALUE,
                    OvertakingPolicy.SLICE_WAITS_MAX)
                .takeDue(0))
        .isEmpty();
    new OvertakingPolicy(on.machine, 0, it -> Long.MAX_VALUE, OvertakingPolicy.SLICE_WAITS_MAX)
        .takeDue(0)
        .forEach(on::apply);

    assertThat(on.holders("b")).containsExactly(holder);
  }

  /** The overtaker holds a and waits for b, which the multi-lock has long been waiting for. */
  @Test
  void longWaitOfAMultiLockDoesNotLengthenItsPause() {
    Workers workers = new Workers(new Random(1), LEVEL);
    Worker slow = workers.start(Identity.OWN_SESSION, 1, () -> nested(3_600_000, "b"));
    Worker multi = workers.start(Identity.OWN_SESSION, 1, () -> Order.program("a", "b"));
    Worker overtaker = workers.start(Identity.SESSION_PER_ACQUIRE, 1, () -> nested(1, "a", "b"));
    assertThat(finish(workers, List.of(slow), FOR_EVER_MILLIS)).isTrue();
    assertThat(workers.nowMillis).isGreaterThan(10 * PAUSE_MILLIS);
    assertThat(finish(workers, List.of(multi, overtaker), 2 * PAUSE_MILLIS)).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"WAITER", "JOB"})
  void declaredNestingNeverNeedsThePause(Identity identity) {
    for (int seed = 1; seed <= SEEDS; seed++) {
      Order order = new Order(seed, false);
      Workers workers = new Workers(order.random, LEVEL);
      List<Worker> all = new ArrayList<>();
      for (int thread = 0; thread < 6; thread++) {
        all.add(workers.start(identity, 4, () -> order.program(2)));
      }
      assertThat(finish(workers, all, 999)).as("seed %d", seed).isTrue();
    }
  }

  @ParameterizedTest
  @EnumSource
  void strangerKeepsItsPlaceBehindAMultiLockDuringThePause(Identity identity) {
    Workers workers = new Workers(new Random(1), LEVEL);
    List<Worker> all =
        List.of(
            workers.start(identity, 1, () -> nested(20_000, "a")),
            workers.start(identity, 1, () -> Order.program("a", "b")),
            workers.start(identity, 1, () -> nested(1, "b")));
    assertThat(finish(workers, all, PAUSE_MILLIS)).isTrue();
    assertThat(workers.nowMillis).isGreaterThan(2_000);
    assertThat(workers.overtakes).isZero();
  }

  @Test
  void everyModuleHasTheLevelOfTheNewestFeature() {
    int newest = Arrays.stream(Feature.values()).mapToInt(Feature::level).max().orElseThrow();
    assertThat(List.of(Limits.FEATURE_LEVEL, RaftNodeSettings.FEATURE_LEVEL)).containsOnly(newest);
  }
}
