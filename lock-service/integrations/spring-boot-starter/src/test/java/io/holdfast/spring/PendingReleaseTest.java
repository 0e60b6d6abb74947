package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.holdfast.client.HoldMode;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LockObserver;
import io.holdfast.client.LossReason;
import io.holdfast.server.embedded.EmbeddedPeer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** Needs a real peer, because a client in memory never queues a call. */
@Tag("slow")
@Timeout(60)
class PendingReleaseTest {
  private final CompletableFuture<Boolean> stalled = new CompletableFuture<>();
  private final CompletableFuture<Thread> releaser = new CompletableFuture<>();

  /** Keeps the client busy at the grant of "other", until the releaser waits for it. */
  private final class Stall implements LockObserver, LockObserver.Acquire, LockObserver.Hold {
    @Override
    public Acquire acquiring(List<String> locks, HoldMode mode) {
      return this;
    }

    @Override
    public Hold held(String lock, long token) {
      if (lock.equals("other")) {
        stalled.complete(true);
        Thread thread = releaser.join();
        await().until(() -> thread.getState() != Thread.State.RUNNABLE);
      }
      return this;
    }

    @Override
    public void ended(Outcome outcome) {}

    @Override
    public void released() {}

    @Override
    public void lost(LossReason why) {}
  }

  @Test
  void aTransactionCanTakeALockAgainWhileItsReleaseIsQueued(@TempDir Path directory)
      throws Exception {
    try (EmbeddedPeer peer = EmbeddedPeer.builder().directory(directory).start();
        var context = new AnnotationConfigApplicationContext()) {
      HoldfastClient client =
          HoldfastClient.builder().endpoints(peer.clientAddress()).observer(new Stall()).build();
      context.register(HoldfastGuards.class);
      context.registerBean(HoldfastClient.class, () -> client);
      context.refresh();
      var manager = new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
      new TransactionTemplate(manager)
          .executeWithoutResult(
              status -> assertThatCode(() -> takeTwice(client)).doesNotThrowAnyException());
    }
  }

  private void takeTwice(HoldfastClient client) throws InterruptedException {
    Lease first = client.lock("a").acquire();
    CompletableFuture<Lease> other =
        CompletableFuture.supplyAsync(() -> client.lock("other").acquireAsync().join());
    stalled.join();
    CompletableFuture<Void> released = first.releaseAsync();
    releaser.complete(Thread.currentThread());
    client.lock("a").acquire(Duration.ZERO).release();
    released.join();
    other.join().release();
  }
}
