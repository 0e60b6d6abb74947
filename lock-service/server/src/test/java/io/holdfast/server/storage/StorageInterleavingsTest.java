package io.holdfast.server.storage;

import static org.jetbrains.lincheck.datastructures.ManagedStrategyGuaranteeKt.forClasses;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.SnapshotId;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.raft.spi.LogStorage.Batch;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.storage.testing.SimulatedDisk;
import io.holdfast.service.metrics.TimeHistogram;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jetbrains.kotlinx.lincheck.Actor;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionScenario;
import org.jetbrains.lincheck.Lincheck;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Validate;
import org.jetbrains.lincheck.datastructures.verifier.EpsilonVerifier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The queues between the event loop and the storage threads under Lincheck, which may switch
 * threads at every shared access. It reports a lost wake-up as a hung execution.
 */
@Tag("nightly")
@Timeout(value = 30, unit = TimeUnit.MINUTES) // Lincheck spins, which is slow on a busy machine.
class StorageInterleavingsTest {
  private static final int INTERLEAVINGS = Integer.getInteger("holdfast.interleavings", 1_000);

  @Test
  void everyBatchIsAcknowledgedOnceAndInOrderWheneverItArrives() throws Exception {
    List<Actor> before = List.of(actor("startAndPersist"));
    List<List<Actor>> threads = List.of(List.of(actor("persistAndClose")));
    new ModelCheckingOptions()
        .iterations(0)
        .addCustomScenario(new ExecutionScenario(before, threads, List.of(), null))
        .invocationsPerIteration(INTERLEAVINGS)
        .minimizeFailedScenario(false)
        .verifier(EpsilonVerifier.class)
        // These run as single steps: only one thread uses the files here.
        .addGuarantee(
            forClasses(StorageCore.class.getName(), TimeHistogram.class.getName())
                .allMethods()
                .ignore())
        .check(Commits.class);
  }

  private static Actor actor(String method) throws NoSuchMethodException {
    return new Actor(Commits.class.getMethod(method), List.of());
  }

  @Test
  void aWorkerWakesForEachTaskAndRunsTheLastBeforeItCloses() {
    Lincheck.runConcurrentTest(
        INTERLEAVINGS,
        () -> {
          List<String> ran = new ArrayList<>();
          Semaphore first = new Semaphore(0);
          SerialWorker worker = new SerialWorker("worker", failure -> ran.add("failure"));
          worker.execute(first::release);
          first.acquireUninterruptibly();
          worker.execute(() -> ran.add("last"));
          worker.close();
          assertEquals(List.of("last"), ran);
        });
  }

  /** Lincheck makes an instance for each interleaving. */
  public static final class Commits implements LogStorage.Listener {
    private final StorageSettings settings =
        new StorageSettings(Path.of("data"), Workload.IDENTITY, Workload.SMALL);
    private final SimulatedDisk disk = new SimulatedDisk();
    private final List<Batch> batches = List.of(append(1), append(2), append(3));
    private MapDbLogStorage storage;
    private long durable;
    private String outcome = "not finished";
    private String wrong = "";

    /** Runs before the race, so that Lincheck spends no switches on it. */
    public void startAndPersist() {
      storage = MapDbLogStorage.over(disk, failure -> false, settings);
      storage.recover();
      storage.start(this);
      storage.persist(batches.get(0));
    }

    /** The second batch arrives at any point of the log thread's work on the first. */
    public void persistAndClose() throws InterruptedException {
      storage.persist(batches.get(1));
      awaitDurable(2);
      storage.persist(batches.get(2));
      storage.close();
      outcome = "durable up to " + durable + wrong;
    }

    @Validate
    public void closeHasCommittedTheLastBatch() {
      assertEquals("durable up to 3", outcome);
    }

    private static Batch append(long index) {
      Entry entry = Entry.command(new EntryId(1, index), new byte[] {7});
      return new Batch(index, null, null, 0, List.of(entry));
    }

    private synchronized void awaitDurable(long batchNumber) throws InterruptedException {
      while (durable < batchNumber && wrong.isEmpty()) {
        wait();
      }
    }

    @Override
    public synchronized void durable(long batchNumber) {
      if (batchNumber <= durable) {
        wrong = ", but " + batchNumber + " came after " + durable;
      }
      durable = batchNumber;
      notifyAll();
    }

    @Override
    public synchronized void failed(StorageException failure) {
      wrong = ", but " + failure;
      notifyAll();
    }

    @Override
    public void fetched(long ticket, List<Entry> entries) {}

    @Override
    public void snapshotSaved(SnapshotDescriptor snapshot) {}

    @Override
    public void snapshotRejected(SnapshotDescriptor.Draft draft, String reason) {}

    @Override
    public void snapshotRead(SnapshotId id, long offset, byte @Nullable [] bytes) {}
  }
}
