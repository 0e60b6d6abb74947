package io.holdfast.spring;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.AcquireTimeoutException;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import io.holdfast.client.LeaseLostException;
import io.holdfast.testing.InMemoryHoldfast;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** A call with more locks than one request takes, such as a full batch of a Kafka listener. */
class ManyLocksTest {
  private static final List<Integer> IDS =
      IntStream.range(0, 500).map(it -> 999 - it).boxed().toList();
  private static final String FIRST = "ids/500";
  private static final String LAST = "ids/999";

  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient other = holdfast.newClient();
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();
  private final Listener listener = start();

  static class Listener {
    @HoldfastLock(value = "ids/{*ids}", waitFor = "1h")
    public List<String> handle(List<Integer> ids, @Nullable List<Lease> leases) {
      assertThat(leases).allMatch(Lease::isValid);
      return leases == null ? List.of() : leases.stream().map(Lease::lock).toList();
    }

    @HoldfastLock(value = "ids/{*ids}", waitFor = "1h")
    public Mono<Integer> handleLater(List<Integer> ids) {
      return Mono.just(ids.size());
    }

    @HoldfastLock(value = "ids/{*ids}", waitFor = "0s")
    public void handleOrThrow(List<Integer> ids) {}

    @HoldfastLock(value = "ids/{*ids}", waitFor = "0s", whenBusy = WhenBusy.SKIP)
    public @Nullable String handleOrSkip(List<Integer> ids) {
      return "handled";
    }
  }

  private Listener start() {
    context.register(HoldfastGuards.class);
    context.registerBean("client", HoldfastClient.class, () -> holdfast.newClient());
    context.registerBean(Listener.class);
    context.refresh();
    return context.getBean(Listener.class);
  }

  @AfterEach
  void close() {
    context.close();
  }

  @Test
  void theCallHasEveryLeaseInTheOrderOfItsIds() throws Exception {
    assertThat(listener.handle(IDS, null)).isEqualTo(IDS.stream().map(it -> "ids/" + it).toList());
    assertThat(listener.handleLater(IDS).block()).isEqualTo(IDS.size());
    awaitAllFree();
  }

  @Test
  void aBusyLockLeavesNoneOfTheOthersHeld() throws Exception {
    Lease busy = other.lock(LAST).acquire();
    assertThatThrownBy(() -> listener.handleOrThrow(IDS))
        .isInstanceOf(AcquireTimeoutException.class);
    assertThat(listener.handleOrSkip(IDS)).isNull();
    busy.release();
    awaitAllFree();
  }

  @Test
  void codeThatNestsAgainstTheOrderOfNamesNeitherDeadlocksNorIsRefused() throws Exception {
    Lease outer = other.lock(LAST).acquire();
    FutureTask<List<String>> call = new FutureTask<>(() -> listener.handle(IDS, null));
    new Thread(call).start();
    awaitWaiterOf(LAST);

    CompletableFuture<Lease> inner = other.lock(FIRST).acquireAsync();
    holdfast.advance(Duration.ofSeconds(1));
    inner.get().release();
    outer.release();

    assertThat(call.get()).hasSameSizeAs(IDS);
    awaitAllFree();
  }

  @Test
  void aLongWaitLeavesTheOtherLocksFreeAndKeepsItsPlaceInTheQueue() throws Exception {
    Lease busy = other.lock(LAST).acquire();
    CompletableFuture<Integer> call = listener.handleLater(IDS).toFuture();
    awaitWaiterOf(LAST);
    holdfast.advance(Duration.ofSeconds(1));
    await("the first lock is free").until(() -> isUnused(FIRST));
    awaitWaiterOf(LAST);
    CompletableFuture<Lease> later = holdfast.newClient().lock(LAST).acquireAsync();
    await("both wait").until(() -> other.reads().lock(LAST).waiting() == 2);

    holdfast.advance(Duration.ofSeconds(1));
    assertThat(isUnused(FIRST)).isTrue();
    busy.release();

    assertThat(call.get()).isEqualTo(IDS.size());
    later.get().release();
    awaitAllFree();
  }

  @Test
  void aCallThatLosesALockWhileItWaitsDoesNotRun() throws Exception {
    Lease busy = other.lock(LAST).acquire();
    FutureTask<List<String>> call = new FutureTask<>(() -> listener.handle(IDS, null));
    new Thread(call).start();
    awaitWaiterOf(LAST);

    holdfast.expire(other.reads().lock(FIRST).holders().get(0).session());
    busy.release();

    assertThatThrownBy(call::get).hasCauseInstanceOf(LeaseLostException.class);
    await("the last lock is free").until(() -> isUnused(LAST));
  }

  @Test
  void aWaitingMultiLockAcrossTheRequestsIsOvertaken() throws Exception {
    Lease busy = other.lock("ids/600").acquire();
    CompletableFuture<Integer> call = listener.handleLater(IDS).toFuture();
    awaitWaiterOf("ids/600");
    CompletableFuture<LeaseGroup> across = other.locks(FIRST, LAST).acquireAsync();
    busy.release();
    awaitWaiterOf("ids/998");

    holdfast.advance(Duration.ofMillis(450));

    assertThat(call.get()).isEqualTo(IDS.size());
    across.get().release();
  }

  @Test
  void aCallThatGivesUpLeavesNothingBehind() throws Exception {
    Lease busy = other.lock(LAST).acquire();
    FutureTask<List<String>> call = new FutureTask<>(() -> listener.handle(IDS, null));
    new Thread(call).start();
    awaitWaiterOf(LAST);
    call.cancel(true);
    await("the interrupt frees the locks").until(() -> isUnused(FIRST));

    Disposable subscription = listener.handleLater(IDS).subscribe();
    awaitWaiterOf(LAST);
    subscription.dispose();
    busy.release();
    awaitAllFree();
  }

  private void awaitWaiterOf(String lock) throws Exception {
    await("a request waits for " + lock).until(() -> other.reads().lock(lock).waiting() > 0);
  }

  private boolean isUnused(String lock) throws Exception {
    return other.reads().lock(lock).holders().isEmpty();
  }

  private void awaitAllFree() throws Exception {
    for (int id : IDS) {
      await("ids/" + id + " is free").until(() -> isUnused("ids/" + id));
    }
  }
}
