package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.ClientClosedException;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.JobPeriod;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.LockedAction;
import io.holdfast.client.LossReason;
import io.holdfast.client.PeriodLock;
import io.holdfast.client.PeriodResult;
import io.holdfast.client.Session;
import io.holdfast.client.SessionLostException;
import io.holdfast.client.ThreadLock;
import io.holdfast.testing.ClientPromisesTest.Promise;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Closing frees no lock under scoped work. */
@Timeout(60)
class CloseTest {
  private static final Duration WAIT = Duration.ofSeconds(5);
  private static final Duration MANY_TTLS = Duration.ofMinutes(2);
  private static final Instant START = Instant.parse("2027-01-01T03:00:00Z");
  private static final JobPeriod PERIOD = JobPeriod.beginningAt(START);

  private final InMemoryHoldfast holdfast = new InMemoryHoldfast(START);

  /** A close that waited for its own caller would exceed the tests' timeout. */
  private final HoldfastClient client =
      holdfast.newClient(it -> it.requestTimeout(Duration.ofMinutes(2)));

  private final HoldfastClient rival = holdfast.newClient();

  enum Form {
    RUN,
    RUN_IF_FREE,
    CALL,
    CALL_ASYNC,
    SHARED,
    CACHED,
    CACHED_AGAIN,
    LOCK_SET,
    PERIOD,
    PERIOD_ASYNC,
    THREAD_LOCK_RUN,
    THREAD_LOCK,
    CACHED_THREAD_LOCK,
    SCOPED_SHARE
  }

  /** Runs the work under lock x. */
  private static void run(Form form, Session session, LockedAction<Lease, RuntimeException> work)
      throws Exception {
    DistributedLock lock = session.lock("x");
    switch (form) {
      case RUN -> lock.run(work);
      case RUN_IF_FREE -> lock.runIfFree(work);
      case CALL -> lock.call(WAIT, lease -> finished(work, lease));
      case CALL_ASYNC -> lock.callAsync(WAIT, lease -> finished(work, lease)).get();
      case SHARED -> lock.shared().run(work);
      case CACHED -> lock.cached().run(work);
      case CACHED_AGAIN -> {
        lock.cached().acquire().release();
        lock.cached().run(work);
      }
      case LOCK_SET -> session.locks("w", "x").run(group -> work.run(group.lease("x")));
      case PERIOD -> lock.oncePer(PERIOD).run(work);
      case PERIOD_ASYNC -> lock.oncePer(PERIOD).runAsync(WAIT, it -> finished(work, it)).get();
      case THREAD_LOCK_RUN -> lock.asLock().run(work);
      case THREAD_LOCK -> locked(lock.asLock(), work);
      case CACHED_THREAD_LOCK -> locked(lock.cached().asLock(), work);
      case SCOPED_SHARE -> {
        Lease share = lock.acquire().share().scoped(Thread.currentThread());
        work.run(share);
        share.finish(Duration.ZERO);
      }
    }
  }

  private static CompletableFuture<Boolean> finished(
      LockedAction<Lease, RuntimeException> work, Lease lease) {
    work.run(lease);
    return CompletableFuture.completedFuture(true);
  }

  private static void locked(ThreadLock lock, LockedAction<Lease, RuntimeException> work) {
    lock.lock();
    try {
      work.run(lock.lease());
    } finally {
      lock.unlock();
    }
  }

  private void keepsItsLockUntilItReturns(Form form, Session session, Runnable close)
      throws Exception {
    List<String> events = new ArrayList<>();
    try {
      run(
          form,
          session,
          lease -> {
            lease.onLost(why -> events.add("early listener: " + why));
            close.run();
            lease.onLost(why -> events.add("late listener: " + why));
            var unused = rival.lock("x").acquireAsync().thenRun(() -> events.add("successor"));
            holdfast.advance(MANY_TTLS);
            events.add("valid: " + (lease.isValid() || session.isValid()));
          });
      assertThat(form).isIn(Form.THREAD_LOCK, Form.CACHED_THREAD_LOCK);
    } catch (LeaseLostException | ExecutionException told) {
      assertThat(told).hasMessageContaining("the session was closed");
    }
    assertThat(events)
        .containsExactly(
            "early listener: CLOSED", "late listener: CLOSED", "valid: false", "successor");
    session.onEnd(events::add);
    assertThat(events).endsWith("the session was closed");
  }

  @ParameterizedTest
  @EnumSource
  @Promise({"Its lock is freed when it has returned.", "not at all inside the work"})
  void workKeepsItsLockWhileItsClientCloses(Form form) throws Exception {
    keepsItsLockUntilItReturns(form, client.newSession(), client::close);
    assertThat(client.closeAsync()).isCompleted();
  }

  @ParameterizedTest
  @EnumSource
  void workKeepsItsLockWhileItsSessionCloses(Form form) throws Exception {
    Session session = client.newSession();
    keepsItsLockUntilItReturns(form, session, session::close);
    assertThat(client.lock("y").tryAcquire()).isPresent();
  }

  @Test
  @Promise("New calls are refused, waits are withdrawn")
  void allElseEndsAtOnce() throws Exception {
    CompletableFuture<Boolean> work = new CompletableFuture<>();
    var unused = client.lock("x").callAsync(WAIT, lease -> work);
    Lease bare = client.lock("bare").acquire();
    client.lock("idle").cached().acquire().release();
    Lease taken = rival.lock("taken").acquire();
    List<CompletableFuture<?>> waits =
        List.of(
            client.lock("taken").acquireAsync(),
            client.lock("taken").cached().acquireAsync(),
            client.locks("taken", "z").acquireAsync(),
            client.lock("taken").oncePer(PERIOD).standBy().acquireAsync(MANY_TTLS));

    CompletableFuture<Void> closed = client.closeAsync();
    for (CompletableFuture<?> wait : waits) {
      assertThatThrownBy(wait::join).hasCauseInstanceOf(ClientClosedException.class);
    }
    assertThat(rival.reads().lock("taken").waiting()).isZero();
    taken.release();
    assertThat(bare.isValid()).isFalse();
    assertThat(rival.locks("bare", "idle", "taken").tryAcquire(Duration.ZERO)).isPresent();
    assertThatThrownBy(client.lock("y")::tryAcquire).isInstanceOf(ClientClosedException.class);
    assertThatThrownBy(client::newSession).isInstanceOf(ClientClosedException.class);
    assertThatThrownBy(() -> client.check("x", 1)).isInstanceOf(ClientClosedException.class);
    assertThatThrownBy(() -> bare.scoped(null)).isInstanceOf(LeaseLostException.class);
    assertThat(closed).isNotDone();
    work.complete(true);
    assertThat(closed).isCompleted();
  }

  @Test
  void aClosingSessionTakesNoAcquire() throws Exception {
    Session session = client.newSession();
    rival.lock("taken").acquire();
    CompletableFuture<Lease> waiting = session.lock("taken").acquireAsync();
    session.lock("x").asLock().lock();
    session.close();
    assertThatThrownBy(waiting::join).hasCauseInstanceOf(SessionLostException.class);
    assertThatThrownBy(session.lock("y")::acquire).isInstanceOf(SessionLostException.class);
    session.election("e").lead(me -> {}).awaitClosed();
  }

  @Test
  void eachLockIsFreedWhenItsOwnWorkEnds() throws Exception {
    Lease slow = client.lock("slow").acquire().scoped(null);
    Lease quick = client.lock("quick").acquire().scoped(null);
    CompletableFuture<Void> closed = client.closeAsync();
    quick.release();
    assertThat(rival.lock("quick").tryAcquire()).isPresent();
    assertThat(rival.lock("slow").tryAcquire()).isEmpty();
    slow.release();
    assertThat(closed).isCompleted();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theCloseDoesNotWaitForWorkThatHasLostItsLock(boolean cutOff) throws Exception {
    client.lock("x").acquire().scoped(null);
    CompletableFuture<Void> closed = client.closeAsync();
    if (cutOff) {
      holdfast.cutOff(client);
      holdfast.advance(MANY_TTLS);
    } else {
      rival.forceRelease("x");
    }
    assertThat(closed).isCompleted();
  }

  @Test
  void closeReturnsAfterTheRequestTimeoutAndSlowerWorkKeepsItsLock() throws Exception {
    HoldfastClient impatient = holdfast.newClient(it -> it.requestTimeout(Duration.ofMillis(100)));
    Lease working = impatient.lock("x").acquire().scoped(null);
    impatient.close();
    holdfast.advance(MANY_TTLS);
    assertThat(rival.lock("x").tryAcquire()).isEmpty();
    working.release();
    assertThat(rival.lock("x").tryAcquire()).isPresent();
  }

  @Test
  void closeWaitsForWorkOnAnotherThread() throws Exception {
    CountDownLatch began = new CountDownLatch(1);
    CompletableFuture<LossReason> told = new CompletableFuture<>();
    new Thread(
            new FutureTask<>(
                () ->
                    client
                        .lock("x")
                        .call(
                            WAIT,
                            lease -> {
                              lease.onLost(told::complete);
                              began.countDown();
                              return told.join();
                            })))
        .start();
    began.await();
    client.close();
    assertThat(rival.lock("x").tryAcquire()).isPresent();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Promise("A job that finishes all the same calls `lease.succeed()`.")
  void aJobThatWasToldToStopHasFailedUnlessItSaysOtherwise(boolean succeeds) throws Exception {
    CompletableFuture<PeriodResult> job =
        client
            .lock("x")
            .oncePer(PERIOD)
            .runAsync(
                WAIT,
                lease -> {
                  client.close();
                  return succeeds ? lease.succeedAsync() : CompletableFuture.allOf();
                });
    assertThat(job.isCompletedExceptionally()).isEqualTo(!succeeds);
    PeriodLock standby = rival.lock("x").oncePer(PERIOD);
    assertThat(standby.runIfFree(lease -> {}).granted()).isEqualTo(!succeeds);
    assertThat(rival.reads().job("x").toString()).doesNotContain("LOST");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void workThatWasToldToStopKeepsItsLockOnlyAsAfterAFailure(boolean afterFailure) throws Exception {
    DistributedLock kept = client.lock("x").keepFor(MANY_TTLS);
    DistributedLock lock = afterFailure ? kept.keepAfterFailure() : kept;
    assertThatThrownBy(() -> lock.run(lease -> client.close()))
        .isInstanceOf(LeaseLostException.class);
    assertThat(rival.lock("x").tryAcquire().isEmpty()).isEqualTo(afterFailure);
  }

  @ParameterizedTest
  @EnumSource(names = {"RUN", "CACHED", "CALL_ASYNC", "LOCK_SET", "CACHED_THREAD_LOCK"})
  void closesThatRaceWithGrantsNeverLetWritesOverlap(Form form) throws Exception {
    try (InMemoryHoldfast real = InMemoryHoldfast.inRealTime();
        HoldfastClient successor = real.newClient()) {
      AtomicInteger overlaps = new AtomicInteger();
      for (int round = 0; round < 100; round++) {
        HoldfastClient closing = real.newClient();
        Session session = closing.newSession();
        CountDownLatch worked = new CountDownLatch(1 + round % 3);
        LockedAction<Lease, RuntimeException> write =
            lease -> {
              worked.countDown();
              overlaps.addAndGet(isHeld(successor, lease) ? 0 : 1);
            };
        FutureTask<Void> worker =
            new FutureTask<>(
                () -> {
                  while (true) {
                    run(form, session, write);
                  }
                });
        new Thread(worker).start();
        worked.await();
        closing.close();
        assertThatThrownBy(worker::get).rootCause().isInstanceOf(HoldfastException.class);
        closing.closeAsync().join();
        successor.lock("x").acquire(Duration.ZERO).release();
      }
      assertThat(overlaps).hasValue(0);
    }
  }

  private static boolean isHeld(HoldfastClient observer, Lease lease) {
    try {
      return observer.check(lease.lock(), lease.token());
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException(interrupted);
    }
  }

  /** Exits from its work, with the close in a shutdown hook. */
  static final class Exits {
    public static void main(String[] args) throws InterruptedException {
      CloseTest test = new CloseTest();
      CompletableFuture<Lease> next = new CompletableFuture<>();
      Runnable hook =
          () -> {
            var unused = test.rival.lock("x").acquireAsync().thenAccept(next::complete);
            test.client.close();
            Runtime.getRuntime().halt(next.isDone() ? 0 : 2);
          };
      Runtime.getRuntime().addShutdownHook(new Thread(hook));
      test.client.lock("x").run(lease -> System.exit(1));
    }
  }

  @Test
  @Promise("Work that calls `System.exit` counts as ended.")
  void aShutdownHookDoesNotWaitForTheWorkThatExits() throws Exception {
    String java = ProcessHandle.current().info().command().orElseThrow();
    String classes = System.getProperty("java.class.path");
    Process process =
        new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-cp", classes, Exits.class.getName())
            .start();
    try {
      assertThat(process.waitFor()).isZero();
    } finally {
      process.destroyForcibly();
    }
  }
}
