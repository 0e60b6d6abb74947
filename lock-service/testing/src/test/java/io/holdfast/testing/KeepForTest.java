package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.client.DistributedLock;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.LockSet;
import io.holdfast.testing.ClientPromisesTest.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A lock stays taken after work that succeeded, and after other work only on request. */
@Timeout(120)
@SuppressWarnings("FutureReturnValueIgnored") // The work returns its futures as objects.
class KeepForTest {
  private static final Duration KEEP = Duration.ofMinutes(10);
  private static final Duration SECOND = Duration.ofSeconds(1);

  enum Form {
    CALL,
    SHARED,
    SEMAPHORE,
    ASYNC,
    RUN,
    IF_FREE,
    SET_CALL,
    SET_ASYNC,
    SET_IF_FREE;

    boolean seesResult() {
      return this != RUN && this != IF_FREE && this != SET_IF_FREE;
    }
  }

  enum Outcome {
    RETURNS(true, () -> "done"),
    THROWS(false, KeepForTest::fail),
    FUTURE_SUCCEEDS(true, () -> List.of(CompletableFuture.completedFuture("done"))),
    FUTURE_FAILS(false, () -> CompletableFuture.supplyAsync(KeepForTest::fail, Runnable::run)),
    ONE_OF_TWO_FUTURES_FAILS(false, () -> List.of(FUTURE_SUCCEEDS.get(), FUTURE_FAILS.get())),
    PLAIN_FUTURE_FAILS(false, KeepForTest::failedTask);

    private final boolean success;

    @SuppressWarnings("ImmutableEnumChecker") // The suppliers have no state.
    private final Supplier<Object> work;

    Outcome(boolean success, Supplier<Object> work) {
      this.success = success;
      this.work = work;
    }

    Object get() {
      return work.get();
    }
  }

  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient client = holdfast.newClient();
  private final HoldfastClient other = holdfast.newClient();

  private static Object fail() {
    throw new ArithmeticException("the work failed");
  }

  private static Object failedTask() {
    FutureTask<Object> task = new FutureTask<>(KeepForTest::fail);
    task.run();
    return task;
  }

  static List<Arguments> cases() {
    List<Arguments> cases = new ArrayList<>();
    for (Form form : Form.values()) {
      for (Outcome outcome : Outcome.values()) {
        if (form.seesResult() || outcome == Outcome.RETURNS || outcome == Outcome.THROWS) {
          Stream.of(false, true).forEach(also -> cases.add(Arguments.of(form, outcome, also)));
        }
      }
    }
    return cases;
  }

  private Object work(Form form, Outcome outcome, boolean afterFailure) throws Exception {
    DistributedLock one = client.lock("x").keepFor(KEEP).owner("job");
    LockSet both = client.locks("y", "x").keepFor(KEEP).owner("job");
    one = afterFailure ? one.keepAfterFailure() : one;
    both = afterFailure ? both.keepAfterFailure() : both;
    return switch (form) {
      case CALL -> one.call(SECOND, lease -> outcome.get());
      case SHARED -> one.shared().call(SECOND, lease -> outcome.get());
      case SEMAPHORE -> one.semaphore(1).call(SECOND, lease -> outcome.get());
      case ASYNC ->
          one.callAsync(SECOND, lease -> CompletableFuture.completedFuture(outcome.get())).get();
      case RUN -> {
        one.run(SECOND, lease -> outcome.get());
        yield true;
      }
      case IF_FREE -> one.runIfFree(lease -> outcome.get());
      case SET_CALL -> both.call(SECOND, group -> outcome.get());
      case SET_ASYNC ->
          both.callAsync(SECOND, group -> CompletableFuture.completedFuture(outcome.get())).get();
      case SET_IF_FREE -> both.runIfFree(group -> outcome.get());
    };
  }

  private boolean isTaken(String lock) throws InterruptedException {
    return !other.reads().lock(lock).holders().isEmpty();
  }

  @ParameterizedTest
  @MethodSource("cases")
  @Promise({
    "It counts from the end of the job",
    "The lock is kept only after success",
    "`run`, `call` and `callAsync` apply `keepFor` too"
  })
  void theLockIsKeptForExactlyItsTimeBeyondTheClient(
      Form form, Outcome outcome, boolean afterFailure) throws Exception {
    Throwable thrown = catchThrowable(() -> work(form, outcome, afterFailure));
    if (outcome.success) {
      assertThat(thrown).isNull();
    }
    boolean kept = outcome.success || afterFailure;
    assertThat(isTaken("x")).isEqualTo(kept);
    client.close();

    holdfast.advance(KEEP.minus(SECOND));
    assertThat(isTaken("x")).isEqualTo(kept);
    assertThat(isTaken("y")).isEqualTo(kept && form.name().startsWith("SET"));
    holdfast.advance(SECOND.multipliedBy(2));
    assertThat(isTaken("x") || isTaken("y")).isFalse();
  }

  @Test
  @Promise("Closing the client waits for such a release.")
  void aKeepingReleaseIsNotOvertakenByTheClose() throws Exception {
    CompletableFuture<?> release = client.lock("x").acquire().releaseAsync(KEEP);
    client.close();

    release.join();
    assertThat(isTaken("x")).isTrue();
  }

  @Test
  void aKeptLockIsSkippedByEveryClient() throws Exception {
    List<String> runs = new ArrayList<>();
    assertThat(client.lock("x").keepFor(KEEP).runIfFree(lease -> runs.add("first"))).isTrue();
    assertThat(client.lock("x").runIfFree(lease -> runs.add("again"))).isFalse();
    assertThat(other.locks("y", "x").runIfFree(group -> runs.add("other"))).isFalse();
    assertThat(runs).containsExactly("first");
  }

  @Test
  void workThatLostOneOfItsLocksKeepsNone() throws Exception {
    LockSet both = client.locks("x", "y").keepFor(KEEP);
    assertThatThrownBy(() -> both.run(SECOND, group -> other.forceRelease("y")))
        .isInstanceOf(LeaseLostException.class);
    assertThat(isTaken("x")).isFalse();
  }

  @Test
  void theWaysThatCannotSeeTheOutcomeRefuseBeforeTheyAcquire() throws Exception {
    DistributedLock one = client.lock("x").keepFor(KEEP);
    LockSet both = client.locks("x", "y").keepFor(KEEP);
    for (ThrowingCallable way :
        List.<ThrowingCallable>of(
            one::acquire,
            one::tryAcquire,
            () -> one.acquireAsync().join(),
            one::asLock,
            one::asReadWriteLock,
            both::acquire,
            () -> both.acquireAsync().join())) {
      assertThatThrownBy(way).hasMessageContaining("lease.release(keepFor)");
    }
    assertThatThrownBy(one::cached).hasMessageContaining("both cached and kept");
    assertThatThrownBy(() -> one.keepFor(Duration.ofDays(2))).hasMessageContaining("one day");
    assertThat(isTaken("x")).isFalse();
  }

  @Test
  @Promise("A repeated name counts once")
  void aTransferToOneselfTakesItsLockOnce() throws Exception {
    client
        .locks("x", "x")
        .run(SECOND, group -> assertThat(group.leases()).containsExactly(group.lease("x")));
    assertThat(isTaken("x")).isFalse();
  }
}
