package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.ClientListener;
import io.holdfast.client.DeadlockException;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.LockObserver;
import io.holdfast.client.LossReason;
import io.holdfast.client.ThreadLock;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Every starred point in {@code docs/client.md} and {@code docs/clients.md} is shown to hold by a
 * test that quotes it.
 */
@Timeout(120)
class ClientPromisesTest {
  /** Quotes what the page promises. */
  @Target(ElementType.METHOD)
  @Retention(RetentionPolicy.RUNTIME)
  @interface Promise {
    String[] value();
  }

  private static final Duration SECOND = Duration.ofSeconds(1);

  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient client = holdfast.newClient();
  private final HoldfastClient other = holdfast.newClient();

  private static void assertFails(
      CompletableFuture<?> future, Class<? extends HoldfastException> why) {
    assertThat(future)
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(why);
  }

  @Test
  void everyPointOfThePageIsQuotedAndEveryQuoteStandsThere() throws Exception {
    String page =
        Files.readString(Path.of("../../docs/client.md"))
            + "\n"
            + Files.readString(Path.of("../../docs/clients.md"));
    List<String> points =
        Stream.of(page.split("\n\\* ", -1))
            .skip(1)
            .map(text -> text.split("\n\n|\n##|\n```", -1)[0].replaceAll("\\s+", " "))
            .toList();
    List<String> quotes =
        Stream.of(
                ClientPromisesTest.class,
                LockedWorkTest.class,
                KeepForTest.class,
                LeadTest.class,
                CloseTest.class)
            .flatMap(test -> Arrays.stream(test.getDeclaredMethods()))
            .flatMap(method -> Stream.ofNullable(method.getAnnotation(Promise.class)))
            .flatMap(promise -> Arrays.stream(promise.value()))
            .toList();
    for (String point : points) {
      assertThat(quotes).as("nothing shows: " + point).anyMatch(point::contains);
    }
    for (String quote : quotes) {
      assertThat(points).as("the page does not say: " + quote).anyMatch(it -> it.contains(quote));
    }
  }

  @Test
  @Promise("Acquires compete with each other, even within one process and under one owner name.")
  void acquiresCompete() throws Exception {
    DistributedLock lock = client.lock("x").owner("billing");
    Lease held = lock.acquire();
    assertThat(lock.tryAcquire()).isEmpty();
    held.release();
    assertThat(lock.tryAcquire()).isPresent();
  }

  @Test
  @Promise({
    "A bounded wait ends on time regardless of the cluster's state",
    "A grant that arrives too late is released"
  })
  void boundedWaitsAreBounded() throws Exception {
    Lease held = other.lock("x").acquire();
    CompletableFuture<Optional<Lease>> waiting = client.lock("x").tryAcquireAsync(SECOND);
    holdfast.freeze(client);
    CompletableFuture<Optional<Lease>> trying = client.lock("y").tryAcquireAsync(Duration.ZERO);
    holdfast.advance(SECOND.multipliedBy(4));
    assertFails(waiting, HoldfastException.class);
    assertFails(trying, HoldfastException.class);
    held.release();
    holdfast.heal(client);
    holdfast.advance(SECOND);
    assertThat(other.lock("x").tryAcquire()).isPresent();
    assertThat(other.lock("y").tryAcquire()).isPresent();
  }

  @Test
  @Promise("An interrupt cancels a blocking acquire. To cancel an asynchronous one")
  void whoStopsWaitingLeavesTheQueue() throws Exception {
    Lease held = other.lock("x").acquire();
    CompletableFuture<Lease> cancelled = client.lock("x").acquireAsync();
    cancelled.cancel(false);
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> client.lock("x").acquire()).isInstanceOf(InterruptedException.class);
    assertThat(other.reads().lock("x").waiting()).isZero();
    assertThat(held.isValid()).isTrue();
  }

  @Test
  @Promise("If the session is lost, a pending acquire is retried in a new session.")
  void waitersOutliveTheirSession() throws Exception {
    Lease held = other.lock("x").acquire();
    long session = client.lock("y").acquire().session();
    CompletableFuture<Lease> waiting = client.lock("x").acquireAsync();
    holdfast.expire(session);
    held.release();
    assertThat(waiting.join().session()).isNotEqualTo(session);
  }

  @Test
  @Promise({
    "No other client holds the lock while `isValid()` is true.",
    "`onAtRisk` is called when no keep-alive has been acknowledged for two thirds of the TTL.",
    "`onLost` is called before the service can grant the lock to another client"
  })
  void theHolderKnowsOfTheLossFirst() throws Exception {
    List<String> told = new ArrayList<>();
    Lease lease = client.lock("x").acquire();
    lease.onAtRisk(() -> told.add("at risk")).onLost(why -> told.add("lost"));
    CompletableFuture<Lease> next = other.lock("x").acquireAsync();
    CompletableFuture<Void> granted = next.thenAccept(theirs -> told.add("granted"));
    holdfast.cutOff(client);
    while (!granted.isDone()) {
      assertThat(next.isDone() && lease.isValid()).isFalse();
      holdfast.advance(Duration.ofMillis(50));
    }
    assertThat(told).containsExactly("at risk", "lost", "granted");
    holdfast.heal(client);
    holdfast.advance(SECOND);
    assertThat(lease.isValid()).as("stays lost").isFalse();
  }

  @Test
  @Promise("`release()` throws `LeaseLostException` if the lease was already lost")
  void releaseTellsOfALossAndCloseDoesNot() throws Exception {
    Lease lease = client.lock("x").acquire();
    assertThat(other.forceRelease("x")).isEqualTo(1);
    assertThatThrownBy(lease::release).isInstanceOf(LeaseLostException.class);
    lease.close();
  }

  @Test
  @Promise("`close()` releases without throwing and waits at most a third of the request timeout")
  void closeGivesUpWaitingAndGoesOnTrying() throws Exception {
    HoldfastClient hasty =
        holdfast.newClient(options -> options.requestTimeout(Duration.ofMillis(300)));
    Lease lease = hasty.lock("x").acquire();
    LeaseGroup group = hasty.acquireAll("y", "z");
    holdfast.freeze(hasty);
    // Time stands still in this test, so that a wait for the service would never end.
    lease.close();
    group.close();
    assertThat(other.lock("x").tryAcquire()).isEmpty();
    holdfast.heal(hasty);
    holdfast.advance(SECOND);
    assertThat(other.acquireAll("x", "y", "z").leases()).hasSize(3);
  }

  @Test
  @Promise("`release(keepFor)` frees the lock after a delay, even if this process exits")
  void lockIsKeptBehindItsHolder() throws Exception {
    client.lock("x").acquire().release(Duration.ofMinutes(5));
    client.close();
    holdfast.advance(Duration.ofMinutes(4));
    assertThat(other.lock("x").tryAcquire()).isEmpty();
    holdfast.advance(Duration.ofMinutes(2));
    assertThat(other.lock("x").tryAcquire()).isPresent();
  }

  @Test
  @Promise("`share()` returns another lease on the same hold")
  void sharedHoldsAreCounted() throws Exception {
    Lease one = client.lock("x").acquire();
    Lease two = one.share();
    one.release();
    assertThat(other.lock("x").tryAcquire()).isEmpty();
    two.release();
    assertThat(other.lock("x").tryAcquire()).isPresent();
  }

  @Test
  @Promise("Any thread may release a lease. A lease that is garbage-collected without a release")
  void droppedLeasesAreReported() throws Exception {
    Lease lease = client.lock("x").acquire();
    CompletableFuture.runAsync(lease::release).get(30, TimeUnit.SECONDS);
    assertThat(other.lock("x").tryAcquire()).isPresent();

    List<String> dropped = new ArrayList<>();
    HoldfastClient careless =
        holdfast.newClient(
            options ->
                options.listener(
                    new ClientListener() {
                      @Override
                      public void leaseDropped(String lock, long token) {
                        dropped.add(lock);
                      }
                    }));
    drop(careless);
    while (dropped.isEmpty()) {
      System.gc();
      holdfast.advance(SECOND);
    }
    assertThat(dropped).containsExactly("dropped");
  }

  @Test
  @Promise("An acquire that has waited 30 s for a lock held by the same client is logged")
  void longWaitsForOneselfAreReportedOnce() throws Exception {
    List<String> reported = new ArrayList<>();
    HoldfastClient careless =
        holdfast.newClient(
            options ->
                options.listener(
                    new ClientListener() {
                      @Override
                      public void waitsForItself(String lock, Duration waited) {
                        reported.add(lock + (waited.toSeconds() < 30 ? " too early" : ""));
                      }
                    }));
    Lease forgotten = careless.lock("mine").acquire();
    Lease theirs = client.lock("theirs").acquire();
    CompletableFuture<Lease> forItself = careless.lock("mine").acquireAsync();
    CompletableFuture<Lease> forAnother = careless.lock("theirs").acquireAsync();
    holdfast.advance(SECOND.multipliedBy(90));
    assertThat(reported).containsExactly("mine");
    forgotten.release();
    theirs.release();
    assertThat(forItself).isCompleted();
    assertThat(forAnother).isCompleted();
  }

  private static void drop(HoldfastClient careless) throws InterruptedException {
    assertThat(careless.lock("dropped").acquire().isValid()).isTrue();
  }

  @Test
  @Promise({
    "These locks are thread-owned and reentrant",
    "Readers and writers are served in arrival order."
  })
  void threadLocksCountAndAreFair() throws Exception {
    ThreadLock lock = client.lock("x").asLock();
    lock.lock();
    assertThat(lock.tryLock()).isTrue();
    assertThat(lock.getHoldCount()).isEqualTo(2);
    ThreadLock.ReadWrite both = client.lock("y").asReadWriteLock();
    both.readLock().lock();
    CompletableFuture<Lease> writer = other.lock("y").acquireAsync();
    CompletableFuture<Lease> reader = other.lock("y").shared().acquireAsync();
    assertThat(reader).as("behind the writer").isNotDone();
    both.readLock().unlock();
    writer.join().release();
    reader.join().release();
    both.writeLock().lock();
    assertThat(both.readLock().tryLock()).isTrue();
  }

  @Test
  @Promise("A pending request holds none of the locks and waits in all their queues")
  void locksWantedTogetherDoNotBlockEachOther() throws Exception {
    Lease a = client.lock("a").acquire();
    CompletableFuture<LeaseGroup> one = client.acquireAllAsync("a", "b");
    CompletableFuture<LeaseGroup> two = other.acquireAllAsync("b", "a");
    a.release();
    one.join().release();
    two.join().release();
  }

  @Test
  @Promise({
    "It is granted when the last worker has released",
    "To start workers together, hold `lock(\"start\")` until all are waiting"
  })
  void workersAreWaitedForAndBeginTogether() throws Exception {
    Lease start = other.lock("start").acquire();
    List<CompletableFuture<Lease>> workers =
        List.of(
            client.lock("start").shared().acquireAsync(),
            holdfast.newClient().lock("start").shared().acquireAsync());
    assertThat(workers).noneMatch(CompletableFuture::isDone);
    start.release();
    assertThat(workers).allMatch(worker -> worker.join().isValid());

    CompletableFuture<Lease> done = other.lock("start").acquireAsync();
    workers.get(0).join().release();
    assertThat(done).isNotDone();
    workers.get(1).join().release();
    assertThat(done).isCompleted();
  }

  @Test
  @Promise("the request that would close a cycle fails with a `DeadlockException`")
  void deadlocksAreFoundWithTheDefaults() throws Exception {
    try (InMemoryHoldfast real = InMemoryHoldfast.inRealTime();
        HoldfastClient one = real.newClient();
        HoldfastClient two = real.newClient()) {
      Lease a = one.lock("a").acquire();
      CompletableFuture<Lease> crosswise = new CompletableFuture<>();
      Thread thread =
          new Thread(
              () -> {
                try (Lease b = two.lock("b").acquire()) {
                  crosswise.complete(two.lock("a").acquire());
                } catch (HoldfastException | InterruptedException refused) {
                  crosswise.completeExceptionally(refused);
                }
              });
      thread.start();
      while (one.reads().lock("a").waiting() == 0) {
        Thread.onSpinWait();
      }
      assertThatThrownBy(() -> one.lock("b").acquire())
          .isInstanceOfSatisfying(
              DeadlockException.class,
              deadlock -> {
                assertThat(deadlock.code()).isEqualTo("deadlock");
                assertThat(deadlock.cycle())
                    .satisfiesExactly(
                        first -> assertThat(first).endsWith("waits for b"),
                        second -> assertThat(second).endsWith("waits for a"));
              });
      a.release();
      assertThat(crosswise.get(30, TimeUnit.SECONDS).isValid()).isTrue();
    }
  }

  @Test
  void aLeaderIsNotifiedOfItsLossAndItsTokenIsNoLongerCurrent() throws Exception {
    List<LossReason> told = new ArrayList<>();
    long token = client.election("scheduler").campaign().onLost(told::add).token();
    assertThat(other.reads().checkAsync("scheduler", token)).isCompletedWithValue(true);
    other.forceRelease("scheduler");
    assertThat(told).containsExactly(LossReason.REVOKED);
    assertThat(other.reads().checkAsync("scheduler", token)).isCompletedWithValue(false);
  }

  @Test
  void holdsEndWhenTheirTimeIsOver() throws Exception {
    List<LossReason> told = new ArrayList<>();
    Lease lease = client.lock("x").acquire(SECOND, Duration.ofMinutes(1));
    lease.onLost(told::add);
    holdfast.advance(Duration.ofSeconds(59));
    assertThat(lease.isValid()).isTrue();
    holdfast.advance(SECOND);
    assertThat(told).containsExactly(LossReason.HOLD_EXPIRED);
    assertThat(other.lock("x").tryAcquire()).isPresent();
  }

  @Test
  @Promise("`endAfter(time)` ends the hold after the given time; call it again to extend the hold.")
  void theEndOfAHoldCanBeMoved() throws Exception {
    List<LossReason> told = new ArrayList<>();
    Lease lease = client.lock("x").acquire().endAfter(SECOND.multipliedBy(5)).onLost(told::add);
    holdfast.advance(SECOND.multipliedBy(4));
    lease.endAfter(SECOND.multipliedBy(30));
    holdfast.advance(SECOND.multipliedBy(29));
    assertThat(lease.remaining()).isEqualTo(SECOND);
    assertThat(other.lock("x").tryAcquire()).isEmpty();
    holdfast.advance(SECOND);
    assertThat(told).containsExactly(LossReason.HOLD_EXPIRED);
    assertThat(other.lock("x").tryAcquire()).isPresent();
    assertThatThrownBy(() -> lease.endAfter(SECOND)).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void theServicesLongestHoldIsNotExtended() throws Exception {
    Lease lease = client.lock("x").acquire(SECOND, SECOND.multipliedBy(9));
    assertThat(lease.endAfter(SECOND.multipliedBy(60)).remaining())
        .isLessThan(SECOND.multipliedBy(10));
    holdfast.advance(SECOND.multipliedBy(9));
    assertThat(lease.isValid()).isFalse();
  }

  @Test
  void anObserverThatThrowsChangesNothing() throws Exception {
    LockObserver.Acquire broken =
        new LockObserver.Acquire() {
          @Override
          public void ended(LockObserver.Outcome outcome) {
            throw new IllegalStateException("of the observer");
          }

          @Override
          public LockObserver.Hold held(String lock, long token) {
            throw new IllegalStateException("of the observer");
          }
        };
    for (LockObserver.Acquire told : Arrays.asList(broken, null)) {
      HoldfastClient observed = holdfast.newClient(it -> it.observer((locks, mode) -> told));
      observed.lock("x").acquire().release();
      observed.lock("x").acquireAsync().join().release();
    }
    assertThat(other.lock("x").tryAcquire()).isPresent();
  }
}
