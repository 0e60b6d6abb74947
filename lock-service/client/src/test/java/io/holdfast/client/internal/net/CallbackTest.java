package io.holdfast.client.internal.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.ClientClosedException;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import io.holdfast.client.LossReason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Code of the application in callbacks, which does what such code does. */
@Timeout(240)
class CallbackTest {
  private static final long PATIENCE_SECONDS = 60;

  private static HoldfastClient client(LoopbackPeer peer, Executor executor) {
    return HoldfastClient.builder()
        .endpoints(peer.address())
        .sessionTtl(Duration.ofMinutes(5))
        .requestTimeout(Duration.ofMinutes(1))
        .callbackExecutor(executor)
        .build();
  }

  private static <T> T soon(CompletableFuture<T> future) throws Exception {
    return future.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  @Test
  void aGroupIsReleasedWhereItWasGranted() throws Exception {
    try (LoopbackPeer peer = new LoopbackPeer();
        HoldfastClient client = HoldfastClient.connect(peer.address())) {
      soon(client.acquireAllAsync("a", "b").thenAccept(LeaseGroup::release));
    }
  }

  @Test
  void aCallbackMayWaitForAnotherFutureOfTheClient() throws Exception {
    try (LoopbackPeer peer = new LoopbackPeer();
        HoldfastClient client = HoldfastClient.connect(peer.address())) {
      CompletableFuture<Lease> last = client.lock("0").acquireAsync();
      for (int depth = 1; depth < 20; depth++) {
        String name = Integer.toString(depth);
        last = last.thenApply(lease -> client.lock(name).acquireAsync().join());
      }
      assertThat(soon(last).isValid()).isTrue();
    }
  }

  @Test
  void anExecutorThatRunsCallbacksAtOnceDoesNotRunThemInsideTheClient() throws Exception {
    try (LoopbackPeer peer = new LoopbackPeer();
        HoldfastClient client = client(peer, Runnable::run)) {
      soon(client.lock("a").acquireAsync().thenAccept(Lease::release));
    }
  }

  @Test
  void anExecutorThatRefusesDoesNotKeepAnythingFromHappening() throws Exception {
    Executor full =
        callback -> {
          throw new RejectedExecutionException("full");
        };
    try (LoopbackPeer peer = new LoopbackPeer();
        HoldfastClient client = client(peer, full)) {
      soon(client.lock("a").acquireAsync().thenAccept(Lease::release));
    }
  }

  @Test
  void aLossIsToldWhileEveryOtherCallbackIsBlocked() throws Exception {
    CountDownLatch blocked = new CountDownLatch(1);
    try (LoopbackPeer peer = new LoopbackPeer();
        HoldfastClient client =
            HoldfastClient.builder()
                .endpoints(peer.address())
                .sessionTtl(Duration.ofSeconds(1))
                .build()) {
      CompletableFuture<LossReason> loss = new CompletableFuture<>();
      client.lock("a").acquire().onLost(loss::complete);
      for (int number = 0; number < 20; number++) {
        CompletableFuture<Lease> asked = client.lock("b" + number).acquireAsync();
        // On another thread, for it may be this one that the future runs its callback on.
        new Thread(() -> asked.thenAccept(lease -> await(blocked))).start();
      }
      client.lock("c").acquire().onLost(reason -> await(blocked));
      peer.endSessions();

      assertThat(soon(loss)).isIn(LossReason.SESSION_ENDED, LossReason.EXPIRED);
      blocked.countDown();
    }
  }

  @Test
  void aLossIsToldWhileManyOtherAlarmsAreBlocked() throws Exception {
    CountDownLatch blocked = new CountDownLatch(1);
    CountDownLatch told = new CountDownLatch(100);
    try (LoopbackPeer peer = new LoopbackPeer();
        HoldfastClient client =
            HoldfastClient.builder()
                .endpoints(peer.address())
                .sessionTtl(Duration.ofSeconds(3))
                .build()) {
      Lease lease = client.lock("a").acquire();
      for (int number = 0; number < 100; number++) {
        lease.onLost(
            reason -> {
              told.countDown();
              await(blocked);
            });
      }
      peer.endSessions();

      assertThat(told.await(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
      blocked.countDown();
    }
  }

  @Test
  void noThreadOutlivesCloseAndLaterFuturesStillEnd() throws Exception {
    try (LoopbackPeer peer = new LoopbackPeer()) {
      CompletableFuture<Thread> callback = new CompletableFuture<>();
      CompletableFuture<Thread> alarm = new CompletableFuture<>();
      HoldfastClient client =
          client(
              peer,
              task -> {
                callback.complete(Thread.currentThread());
                task.run();
              });
      soon(client.lock("a").acquireAsync()).onLost(why -> alarm.complete(Thread.currentThread()));
      client.close();

      // Idle threads of an open client would last for ten seconds.
      for (Thread thread : List.of(soon(callback), soon(alarm))) {
        thread.join(5_000);
        assertThat(thread.isAlive()).as(thread.getName()).isFalse();
      }
      Throwable refused = soon(client.lock("b").acquireAsync().handle((lease, failure) -> failure));
      assertThat(refused).isInstanceOf(ClientClosedException.class);
    }
  }

  @Test
  void eachEndpointGoesThroughItsAddressesByItself() {
    NioRuntime runtime = NioRuntime.start("test");
    NioConnector connector = new NioConnector(runtime, null);
    assertThat(
            List.of("up:1", "down:1", "up:1", "down:1").stream()
                .map(connector::nextAttempt)
                .toList())
        .containsExactly(0, 0, 1, 1);
    runtime.close();
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
