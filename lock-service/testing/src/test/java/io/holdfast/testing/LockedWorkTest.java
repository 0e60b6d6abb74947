package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.client.AcquireTimeoutException;
import io.holdfast.client.CurrentLease;
import io.holdfast.client.DeadlockException;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.LockedFunction;
import io.holdfast.client.ThreadLock;
import io.holdfast.testing.ClientPromisesTest.Promise;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code run}, {@code call} and {@code callAsync} hold the lock for exactly the work. */
@Timeout(120)
class LockedWorkTest {
  private static final Duration WAIT = Duration.ofSeconds(5);

  /** The ways to run work under the lock {@code x}. */
  enum Form {
    EXCLUSIVE,
    SHARED,
    SEMAPHORE,
    SEVERAL,
    READ,
    WRITE,
    ASYNC,
    SEVERAL_ASYNC
  }

  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient client = holdfast.newClient();
  private final HoldfastClient other = holdfast.newClient();
  private final DistributedLock lock = client.lock("x");
  private final List<Lease> begun = new ArrayList<>();
  private final CompletableFuture<String> pending = new CompletableFuture<>();

  private String call(Form form, Duration wait, LockedFunction<Lease, String, Exception> work)
      throws Throwable {
    Function<Lease, CompletableFuture<String>> async =
        lease -> {
          try {
            return CompletableFuture.completedFuture(work.call(lease));
          } catch (Exception failure) {
            return CompletableFuture.<String>failedFuture(failure).thenApply(it -> it);
          }
        };
    try {
      return switch (form) {
        case EXCLUSIVE -> lock.call(wait, work);
        case SHARED -> lock.shared().call(wait, work);
        case SEMAPHORE -> lock.semaphore(2, 2).call(wait, work);
        case SEVERAL -> client.locks("w", "x").call(wait, all -> work.call(all.lease("x")));
        case READ -> lock.asReadWriteLock().readLock().call(wait, work);
        case WRITE -> lock.asReadWriteLock().writeLock().call(wait, work);
        case ASYNC -> lock.callAsync(wait, async).get();
        case SEVERAL_ASYNC ->
            client.locks("w", "x").callAsync(wait, all -> async.apply(all.lease("x"))).get();
      };
    } catch (ExecutionException failed) {
      throw failed.getCause();
    }
  }

  private DistributedLock rival(Form form) {
    return form == Form.SEMAPHORE ? other.lock("x").semaphore(2) : other.lock("x");
  }

  private static boolean isFree(DistributedLock rival) throws InterruptedException {
    return rival.tryAcquire().map(lease -> lease.releaseAsync().isDone()).orElse(false);
  }

  private void assertReleased(Form form) throws InterruptedException {
    assertThat(isFree(rival(form))).as("x is free").isTrue();
    assertThat(isFree(other.lock("w"))).as("w is free").isTrue();
    assertThat(lock.asLock().getHoldCount()).isZero();
    assertThat(lock.shared().asLock().getHoldCount()).isZero();
    assertThat(CurrentLease.of("x")).isEmpty();
  }

  private CompletableFuture<String> begin(Lease lease) {
    begun.add(lease);
    return pending;
  }

  @ParameterizedTest
  @EnumSource
  @Promise({
    "Nested code can get the lease from `CurrentLease`.",
    "They also have `run` and `call`"
  })
  void theLockIsHeldDuringTheWorkAndFreeAfterIt(Form form) throws Throwable {
    String result =
        call(
            form,
            WAIT,
            lease -> {
              assertThat(isFree(rival(form))).isFalse();
              assertThat(CurrentLease.of("x")).containsSame(lease);
              return "token " + lease.token();
            });
    assertThat(result).isEqualTo("token 1");
    assertReleased(form);
  }

  @ParameterizedTest
  @EnumSource
  void exceptionsAndErrorsOfTheWorkArriveAfterTheRelease(Form form) throws Exception {
    for (Exception own : List.of(new IOException(), new InterruptedException())) {
      LockedFunction<Lease, String, Exception> failing =
          lease -> {
            throw own;
          };
      assertThatThrownBy(() -> call(form, WAIT, failing)).isSameAs(own).hasNoSuppressedExceptions();
      assertReleased(form);
    }
    LockedFunction<Lease, String, Exception> overflowing =
        lease -> {
          throw new StackOverflowError();
        };
    assertThatThrownBy(() -> call(form, WAIT, overflowing)).isInstanceOf(StackOverflowError.class);
    assertReleased(form);
  }

  @ParameterizedTest
  @EnumSource
  void workDoesNotRunWithoutTheLock(Form form) throws Exception {
    Lease held = rival(form).acquire();
    assertThatThrownBy(() -> call(form, Duration.ZERO, lease -> "ran: " + begun.add(lease)))
        .isInstanceOf(AcquireTimeoutException.class)
        .hasMessageContaining("x' was not granted");
    held.release();
    assertThat(begun).isEmpty();
    assertReleased(form);
  }

  @ParameterizedTest
  @EnumSource
  void aLossTakesThePlaceOfTheResult(Form form) throws Exception {
    LockedFunction<Lease, String, Exception> work =
        lease -> {
          other.forceRelease("x");
          assertThat(Thread.currentThread().isInterrupted()).isFalse();
          return "unprotected";
        };
    assertThatThrownBy(() -> call(form, WAIT, work))
        .isInstanceOf(LeaseLostException.class)
        .hasMessageContaining("an administrator force-released the lock");
    assertReleased(form);
  }

  @ParameterizedTest
  @EnumSource
  void aLossIsSuppressedInTheExceptionOfTheWork(Form form) {
    LockedFunction<Lease, String, Exception> work =
        lease -> {
          holdfast.cutOff(client);
          holdfast.advance(Duration.ofSeconds(20));
          throw new IOException();
        };
    Throwable thrown = catchThrowable(() -> call(form, WAIT, work));
    assertThat(thrown).isInstanceOf(IOException.class);
    assertThat(thrown.getSuppressed()).singleElement().isInstanceOf(LeaseLostException.class);
  }

  @ParameterizedTest
  @EnumSource
  @Promise("The work may release early")
  void theWorkMayReleaseWithKeepFor(Form form) throws Throwable {
    LockedFunction<Lease, String, Exception> work =
        lease -> {
          lease.release(Duration.ofMinutes(1));
          return "done";
        };
    assertThat(call(form, WAIT, work)).isEqualTo("done");
    holdfast.advance(Duration.ofSeconds(50));
    assertThat(other.reads().lock("x").holders()).hasSize(1);
    holdfast.advance(Duration.ofSeconds(30));
    assertReleased(form);
  }

  @Test
  void anInterruptOfTheWorkStaysSetAndDoesNotStopTheRelease() throws Exception {
    lock.run(WAIT, lease -> Thread.currentThread().interrupt());
    assertThatThrownBy(() -> lock.run(WAIT, begun::add)).isInstanceOf(InterruptedException.class);
    assertThat(begun).isEmpty();
    assertReleased(Form.EXCLUSIVE);
  }

  @Test
  @Promise("also wait for futures nested in")
  void futuresInsideTheResultKeepTheLock() throws Exception {
    List<Function<Object, Object>> wrappers =
        List.of(
            it -> it,
            List::of,
            Optional::of,
            it -> Map.of("key", Set.of(it)),
            it -> Map.of(it, "value"),
            it -> Map.entry(it, "value"),
            it -> Map.of("key", it).entrySet(),
            AtomicReference::new,
            it -> new Object[] {null, it},
            CompletableFuture::completedStage);
    for (Function<Object, Object> wrapper : wrappers) {
      CompletableFuture<String> inner = new CompletableFuture<>();
      Object value = wrapper.apply(inner);
      CompletableFuture<Object> result =
          lock.callAsync(WAIT, lease -> CompletableFuture.completedFuture(value));
      assertThat(isFree(other.lock("x"))).isFalse();
      inner.complete("done");
      assertThat(result.get()).isSameAs(value);
      assertReleased(Form.ASYNC);
    }
    AtomicBoolean heldWhileAwaited = new AtomicBoolean();
    FutureTask<String> task =
        new FutureTask<>(() -> "unused") {
          @Override
          public String get() throws InterruptedException {
            heldWhileAwaited.set(!isFree(other.lock("x")));
            return "done";
          }
        };
    assertThat(lock.<List<?>, RuntimeException>call(WAIT, lease -> List.of(task))).hasSize(1);
    assertThat(heldWhileAwaited).isTrue();
  }

  @Test
  @Promise("Returning a publisher")
  void aPublisherIsRefused() throws Exception {
    Flow.Publisher<String> publisher = subscriber -> {};
    for (Object value : List.of(publisher, List.of(publisher))) {
      assertThatThrownBy(() -> lock.call(WAIT, lease -> value))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("toFuture()");
      assertThatThrownBy(
              () -> lock.callAsync(WAIT, lease -> CompletableFuture.completedFuture(value)).get())
          .hasCauseInstanceOf(IllegalStateException.class);
      assertReleased(Form.EXCLUSIVE);
    }
  }

  @Test
  @Promise("`run` cannot see the value of its lambda")
  @SuppressWarnings("FutureReturnValueIgnored")
  void runDoesNotCoverAFuture() throws Exception {
    lock.run(WAIT, this::begin);
    assertThat(pending).isNotDone();
    assertReleased(Form.EXCLUSIVE);
  }

  @Test
  void closingTheClientIsALoss() {
    assertThatThrownBy(() -> lock.run(WAIT, lease -> client.close()))
        .isInstanceOf(LeaseLostException.class);
  }

  @Test
  @SuppressWarnings("NullAway")
  void argumentsAreCheckedBeforeTheAcquire() throws Exception {
    assertThatThrownBy(() -> lock.run(WAIT, null)).hasMessage("work");
    assertThatThrownBy(() -> lock.call(WAIT, null)).hasMessage("work");
    assertThatThrownBy(() -> lock.callAsync(WAIT, null)).hasMessage("work");
    assertThatThrownBy(() -> lock.asLock().call(WAIT, null)).hasMessage("work");
    assertThatThrownBy(() -> client.locks("x").call(WAIT, null)).hasMessage("work");
    assertThatThrownBy(() -> lock.asLock().run(WAIT.negated(), begun::add))
        .hasMessageContaining("negative");
    assertThat(lock.call(WAIT, Lease::token)).isEqualTo(1);
    assertThatThrownBy(() -> lock.callAsync(WAIT, lease -> null).get())
        .hasMessageContaining("returned null");
    assertReleased(Form.EXCLUSIVE);
  }

  @Test
  @Promise("A nested `run` of the same exclusive lock fails with `DeadlockException`")
  void onlyTheLockOfAThreadIsReentrant() throws Exception {
    assertThatThrownBy(() -> lock.run(WAIT, outer -> lock.run(WAIT, begun::add)))
        .isInstanceOf(DeadlockException.class);
    ThreadLock reentrant = lock.asLock();
    reentrant.run(
        WAIT,
        outer -> {
          assertThat(reentrant.call(WAIT, Lease::token)).isEqualTo(outer.token());
          assertThat(isFree(other.lock("x"))).isFalse();
        });
    assertReleased(Form.WRITE);
  }

  @Test
  @Promise("If the work of `call` returns a future, `call` keeps the lock and waits for it.")
  void callWaitsForAFutureThatTheWorkReturns() throws Exception {
    AtomicBoolean heldWhileAwaited = new AtomicBoolean();
    FutureTask<String> task =
        new FutureTask<>(() -> "done") {
          @Override
          public String get() throws InterruptedException, ExecutionException {
            heldWhileAwaited.set(!isFree(other.lock("x")));
            run();
            return super.get();
          }
        };
    assertThat(lock.call(WAIT, lease -> task).isDone()).isTrue();
    assertThat(heldWhileAwaited).isTrue();

    CountDownLatch returned = new CountDownLatch(1);
    FutureTask<Boolean> caller =
        new FutureTask<>(
            () -> {
              LockedFunction<Lease, CompletableFuture<String>, RuntimeException> work =
                  lease -> {
                    returned.countDown();
                    return pending;
                  };
              return lock.call(WAIT, work).isDone();
            });
    new Thread(caller).start();
    returned.await();
    while (pending.getNumberOfDependents() == 0 && !caller.isDone()) {
      Thread.onSpinWait();
    }
    assertThat(isFree(other.lock("x"))).isFalse();
    pending.complete("done");
    assertThat(caller.get()).isTrue();
    assertReleased(Form.EXCLUSIVE);
  }

  @Test
  void aCancellationDuringTheWaitWithdrawsIt() throws Exception {
    Lease held = other.lock("x").acquire();
    lock.callAsync(WAIT, this::begin).cancel(true);
    assertThat(other.reads().lock("x").waiters()).isEmpty();
    held.release();
    assertThat(begun).isEmpty();
    assertReleased(Form.ASYNC);
  }

  @Test
  void aCancellationDuringTheWorkKeepsTheLockUntilTheWorkEnds() throws Exception {
    lock.callAsync(WAIT, this::begin).cancel(true);
    holdfast.advance(Duration.ofMinutes(1));
    assertThat(pending).isNotDone();
    assertThat(isFree(other.lock("x"))).isFalse();
    pending.complete("done");
    assertReleased(Form.ASYNC);
  }

  @Test
  void aGrantThatCrossesTheCancellationIsReleased() throws Exception {
    Lease held = other.lock("x").acquire();
    CompletableFuture<String> result = lock.callAsync(WAIT, this::begin);
    // Dependents run last first, so this grants the lock before the client sees the cancellation.
    CompletableFuture<String> unused = result.whenComplete((value, failure) -> held.release());
    result.cancel(true);
    assertThat(begun).isEmpty();
    assertReleased(Form.ASYNC);
  }

  @Test
  @Promise("The work of `callAsync` starts on a [callback thread]")
  void workDoesNotBeginUnderALeaseThatWasLostSinceTheGrant() throws Exception {
    List<Runnable> delayed = new ArrayList<>();
    HoldfastClient slow = holdfast.newClient(options -> options.callbackExecutor(delayed::add));
    CompletableFuture<String> result = slow.lock("x").callAsync(WAIT, this::begin);
    other.forceRelease("x");
    while (!delayed.isEmpty()) {
      delayed.remove(0).run();
    }
    assertThat(begun).isEmpty();
    assertThatThrownBy(result::get).hasCauseInstanceOf(LeaseLostException.class);
  }

  @Test
  void aLossIsReportedOnlyWhenTheWorkHasEnded() throws Exception {
    CompletableFuture<String> result = lock.callAsync(WAIT, this::begin);
    other.forceRelease("x");
    assertThat(result).isNotDone();
    assertThat(pending).isNotDone();
    pending.complete("unprotected");
    assertThatThrownBy(result::get).hasCauseInstanceOf(LeaseLostException.class);
  }

  @Test
  void aLossThatOnlyTheServiceKnowsIsFoundByTheRelease() throws Exception {
    CompletableFuture<String> result = lock.callAsync(WAIT, this::begin);
    holdfast.cutOff(client);
    other.forceRelease("x");
    assertThat(begun.get(0).isValid()).isTrue();
    pending.complete("unprotected");
    holdfast.heal(client);
    holdfast.advance(Duration.ofSeconds(3));
    assertThatThrownBy(result::get).hasCauseInstanceOf(LeaseLostException.class);
  }

  @Test
  void anUnansweredReleaseKeepsTheResultAndIsRetried() throws Exception {
    CompletableFuture<String> result = lock.callAsync(WAIT, this::begin);
    holdfast.cutOff(client);
    pending.complete("done");
    assertThat(result).isNotDone();
    holdfast.advance(Duration.ofSeconds(4));
    assertThat(result).isCompletedWithValue("done");
    holdfast.heal(client);
    holdfast.advance(Duration.ofSeconds(3));
    assertReleased(Form.ASYNC);
  }
}
