package io.holdfast.server.history;

import static io.holdfast.fixtures.Waits.await;
import static io.holdfast.server.history.ScriptedLog.all;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.holdfast.locks.command.LockEvent.FreeCause;
import io.holdfast.server.DocumentedPage;
import io.holdfast.server.storage.testing.SimulatedDisk;
import io.holdfast.service.history.HistoryPage;
import io.holdfast.service.history.HistoryQuery;
import io.holdfast.service.history.HoldFeed.OpenHolds;
import io.holdfast.service.history.HoldFeed.Slice;
import io.holdfast.service.history.HoldFeed.Timed;
import io.holdfast.service.history.HoldRow;
import io.holdfast.service.history.Missing;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The threads and their queues. The test's own thread plays the event loop. */
class HoldHistoryTest {
  private final SimulatedDisk files = new SimulatedDisk();
  private final CountDownLatch diskResumes = new CountDownLatch(1);
  private final HoldHistory history =
      new HoldHistory(
          new HistoryDisk(files, HistorySettings.DEFAULT, () -> Long.MAX_VALUE, System::nanoTime));
  private final ScriptedLog log = new ScriptedLog(history::record);

  @AfterEach
  void close() {
    diskResumes.countDown();
    history.close();
  }

  @Test
  void aHungDiskBlocksNeitherTheLoopNorAReaderAndItsQueueIsBounded() {
    files.observe(unused -> Uninterruptibles.awaitUninterruptibly(diskResumes));
    history.start();
    long token = log.hold("deploy/prod", 1_000);
    CompletableFuture<HistoryPage> first = read("deploy/prod");
    // The long name fills the queue of the disk with fewer events than that of the tracker takes.
    String busy = "orders/" + "x".repeat(500);
    for (int i = 0; i < HoldHistory.UNWRITTEN_BYTES_MAX / 1_200; i++) {
      log.hold(busy, 1_000);
    }
    CompletableFuture<HistoryPage> last = read("deploy/prod");

    for (HistoryPage page : List.of(first.join(), last.join())) {
      assertThat(page.holds()).extracting(HoldRow::token).containsExactly(token);
      assertThat(page.missing()).containsExactly(new Missing(Missing.Reason.UNREADABLE));
    }

    diskResumes.countDown();
    await("the gap")
        .until(
            () -> read("deploy/prod").join().missing().stream().map(Missing::reason).toList(),
            List.of(Missing.Reason.NOT_RECORDED)::equals);
  }

  @Test
  void readersAboveTheBoundAreRefusedUntilOthersAreAnswered() {
    history.start();
    List<Consumer<OpenHolds>> onTheLoop = new ArrayList<>();
    assertThat(history.read(all("a"), true, full -> false, page -> {})).isFalse();
    for (int i = 0; i < HoldHistory.READERS_MAX; i++) {
      assertThat(history.read(all("a"), true, onTheLoop::add, page -> {})).isTrue();
    }

    assertThat(history.read(all("a"), true, onTheLoop::add, page -> {})).isFalse();

    onTheLoop.get(0).accept(new OpenHolds(0, List.of(), false));
    await("a free place").until(() -> history.read(all("a"), true, onTheLoop::add, page -> {}));
  }

  @Test
  void anErrorInTheTrackerCostsOnlyItsEvents() {
    AtomicInteger writes = new AtomicInteger();
    files.observe(it -> writes.addAndGet(it == SimulatedDisk.Operation.WRITE ? 1 : 0));
    history.start();
    List<Timed> failing =
        new AbstractList<>() {
          @Override
          public Timed get(int index) {
            throw new OutOfMemoryError("planted");
          }

          @Override
          public int size() {
            return 1;
          }
        };
    history.record(new Slice(0, ++log.index, log.founding, failing));
    long token = log.hold("a", 1_000);

    await("a tick's write").until(() -> writes.get() > 0);
    HistoryPage page = read("a").join();
    assertThat(page.holds()).extracting(HoldRow::token).containsExactly(token);
    assertThat(page.missing()).extracting(Missing::reason).contains(Missing.Reason.NOT_RECORDED);
  }

  @Test
  void aStopWritesWhatIsLeftWithTheStartOfEveryOpenHold() {
    history.start();
    log.free("a", FreeCause.FORCED, log.grant("a"));
    log.grant("b");

    history.close();

    assertThat(HistoryFormatTest.recordsOf(files))
        .filteredOn(HistoryRecord.OfLock.class::isInstance)
        .extracting(it -> it.getClass().getSimpleName())
        .containsExactly("Ended", "Granted");
  }

  @Test
  void theBoundsAreOnTheLimitsPage() {
    Map<String, Number> bounds =
        Map.of(
            "HOLDS_MAX", HistoryQuery.HOLDS_MAX,
            "STEPS_MAX", HoldStore.STEPS_MAX,
            "OPEN_BYTES_MAX", HoldStore.OPEN_BYTES_MAX,
            "READERS_MAX", HoldHistory.READERS_MAX,
            "DISK_MILLIS_MAX", HoldHistory.DISK_MILLIS_MAX,
            "BYTES_MAX", RecentHolds.BYTES_MAX,
            "TRACKED_MAX", HoldTracker.TRACKED_MAX,
            "QUEUED_EVENTS_MAX", HoldHistory.QUEUED_EVENTS_MAX,
            "UNWRITTEN_BYTES_MAX", HoldHistory.UNWRITTEN_BYTES_MAX,
            "GAPS_MAX", HoldStore.GAPS_MAX);
    String page = DocumentedPage.read("generated/limits.md");
    bounds.forEach(
        (name, value) -> assertThat(page).contains("| `" + name + "` | " + value + " |"));
  }

  private CompletableFuture<HistoryPage> read(String lock) {
    CompletableFuture<HistoryPage> page = new CompletableFuture<>();
    List<Consumer<OpenHolds>> onTheLoop = new ArrayList<>();
    assertThat(history.read(all(lock), true, onTheLoop::add, page::complete)).isTrue();
    onTheLoop.get(0).accept(new OpenHolds(log.index, List.of(), false));
    return page;
  }
}
