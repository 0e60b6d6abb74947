package io.holdfast.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.Dialect;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.driver.OutcomeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ProcessLocksTest {
  /** Logs each request to the file $0, grants every lock and confirms every release. */
  private static final String DRIVER =
      """
      while read -r line; do
        echo "$line" >>"$0"
        id=${line#*\\"id\\":}
        printf '{"id":%s,"ok":true,"name":"sh","features":[],"result":"granted","remainingMillis":600000}\\n' "${id%%[,\\}]*}"
      done""";

  private final BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();
  private Path requests;
  private ClientProcesses clients;
  private LockDriver.Hold hold;

  @BeforeEach
  void acquire(@TempDir Path folder) throws Exception {
    requests = folder.resolve("requests");
    clients =
        ClientProcesses.start(
            List.of("sh", "-c", DRIVER, requests.toString()),
            1,
            Set.of(Capability.LEASES),
            new ClientProcesses.Access(Dialect.OPAQUE, Map.of(), ""));
    ClientOptions options = new ClientOptions("c", Duration.ofMinutes(10), Duration.ofMinutes(1));
    var acquiring =
        clients
            .open(List.of("127.0.0.1:0"), options, loop::add)
            .acquire(LockRequest.exclusive("a", "o", Duration.ZERO));
    while (!acquiring.isDone()) {
      loop.take().run();
    }
    hold = acquiring.join().orElseThrow();
  }

  @AfterEach
  void close() throws Exception {
    clients.close();
  }

  /** The history would say that the lock was held until this call, although it was free. */
  @Test
  void aReleaseAfterTheHoldWasAbandonedIsNotConfirmed() throws Exception {
    hold.abandon();

    assertThatThrownBy(hold.release()::get)
        .cause()
        .isInstanceOfSatisfying(
            OutcomeException.class, it -> assertThat(it.isDefinite()).isFalse());
    assertThat(Files.readString(requests)).containsOnlyOnce("\"release\"");
  }

  @Test
  void aHoldReportsTheDeathOfItsProcess() throws Exception {
    CompletableFuture<LockDriver.Loss> loss = new CompletableFuture<>();
    hold.onLoss(loss::complete);
    assertThat(loss).isNotDone();
    clients.targets().get(0).process().close();
    while (!loss.isDone()) {
      loop.take().run();
    }
    assertThat(loss).isCompletedWithValue(LockDriver.Loss.CLIENT_DIED);
  }

  @Test
  void aReleaseBeforeThatIsConfirmed() throws Exception {
    CompletableFuture<Void> releasing = hold.release();
    hold.abandon();

    releasing.get();
    assertThat(Files.readString(requests)).containsOnlyOnce("\"release\"");
  }
}
