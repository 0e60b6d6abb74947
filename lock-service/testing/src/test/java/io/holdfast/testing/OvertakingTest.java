package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.DeadlockException;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A multi-lock waits for a holder, and stands in the queue of a free lock. */
@Timeout(120)
class OvertakingTest {
  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient client = holdfast.newClient();
  private final HoldfastClient other = holdfast.newClient();
  private final HoldfastClient stranger = holdfast.newClient();
  private Lease outer;
  private CompletableFuture<LeaseGroup> multiLock;

  @BeforeEach
  void multiLockWaits() throws Exception {
    outer = client.lock("a").waiter("job").acquire();
    multiLock = other.acquireAllAsync("a", "b");
  }

  private void finish(CompletableFuture<Lease> inner) {
    assertThat(inner).isCompleted();
    inner.join().release();
    assertThat(multiLock).isNotDone();
    outer.release();
    assertThat(multiLock).isCompleted();
  }

  @Test
  void holderGetsTheFreeLockAtOnce() {
    finish(client.lock("b").waiter("job").acquireAsync());
  }

  /** The request is granted within 100 ms of that time. */
  private void finishAfter(long millis, CompletableFuture<Lease> inner) {
    holdfast.advance(Duration.ofMillis(millis - 100));
    assertThat(inner).isNotDone();
    holdfast.advance(Duration.ofMillis(200));
    finish(inner);
  }

  @Test
  void undeclaredRequestGetsItAfterThePause() {
    finishAfter(25_000, client.lock("b").acquireAsync());
  }

  @ParameterizedTest
  @CsvSource({"10000, 9000", "2000, 1500", "60000, 25000"})
  void strangerGetsItShortlyBeforeItsTimeLimit(long limitMillis, long millis) {
    finishAfter(millis, stranger.lock("b").acquireAsync(Duration.ofMillis(limitMillis)));
  }

  @Test
  void requestPassesForTheSakeOfOneBehindIt() {
    CompletableFuture<Lease> first = stranger.lock("b").acquireAsync();
    CompletableFuture<Lease> inner = client.lock("b").acquireAsync(Duration.ofSeconds(5));
    holdfast.advance(Duration.ofMillis(4_100));
    assertThat(first).isCompleted();
    first.join().release();
    finish(inner);
  }

  @Test
  void onlyTheHoldersSessionPassesInTheFirstSecond() {
    CompletableFuture<Lease> refused = stranger.lock("b").acquireAsync(Duration.ofMillis(400));
    holdfast.advance(Duration.ofMillis(400));
    assertThat(refused).isCompletedExceptionally();
    finishAfter(450, client.lock("b").acquireAsync(Duration.ofMillis(600)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyTheHoldersSessionPassesForTheTimeLimitOfTheMultiLock(boolean ofHolder) {
    assertThat(client.lock("c").acquireAsync()).isCompleted();
    assertThat(other.locks("c", "d").acquireAsync(Duration.ofSeconds(10))).isNotDone();
    CompletableFuture<Lease> inner = (ofHolder ? client : stranger).lock("d").acquireAsync();
    holdfast.advance(Duration.ofMillis(8_900));
    assertThat(inner).isNotDone();
    holdfast.advance(Duration.ofSeconds(1));
    assertThat(inner.isDone()).isEqualTo(ofHolder);
  }

  @Test
  void shortTimeLimitsDoNotCostTheMultiLockASecondTurn() {
    CompletableFuture<Lease> overtaker = stranger.lock("b").acquireAsync(Duration.ofSeconds(2));
    holdfast.advance(Duration.ofSeconds(2));
    assertThat(overtaker).isCompleted();
    outer.release();
    CompletableFuture<Lease> next = client.lock("a").acquireAsync(Duration.ofSeconds(20));
    holdfast.advance(Duration.ofSeconds(20));
    assertThat(next).isCompletedExceptionally();
    overtaker.join().release();
    assertThat(multiLock).isCompleted();
  }

  @ParameterizedTest
  @CsvSource({"0, true", "40000, false"})
  void pauseIsASetting(long pauseMillis, boolean passesAtOnce) {
    InMemoryHoldfast service = new InMemoryHoldfast(Duration.ofMillis(pauseMillis));
    HoldfastClient holder = service.newClient();
    assertThat(holder.lock("a").acquireAsync()).isCompleted();
    assertThat(service.newClient().acquireAllAsync("a", "b")).isNotDone();
    CompletableFuture<Lease> inner = holder.lock("b").acquireAsync(Duration.ofMinutes(1));
    assertThat(inner.isDone()).isEqualTo(passesAtOnce);
    service.advance(Duration.ofSeconds(39));
    assertThat(inner.isDone()).isEqualTo(passesAtOnce);
    service.advance(Duration.ofSeconds(2));
    assertThat(inner).isCompleted();
  }

  @Test
  void negativePauseIsRefused() {
    assertThatThrownBy(() -> new InMemoryHoldfast(Duration.ofMillis(-1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("overtakePauseMillis is -1; it must not be negative");
  }

  @Test
  void trueCycleThroughTheOvertakerIsAnError() {
    CompletableFuture<Lease> inner = client.lock("b").waiter("job").acquireAsync();
    assertThat(inner).isCompleted();
    assertThat(other.lock("c").waiter("rival").acquireAsync()).isCompleted();
    assertThat(other.lock("b").waiter("rival").acquireAsync()).isNotDone();
    assertThat(client.lock("c").waiter("job").acquireAsync())
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(DeadlockException.class);
  }
}
