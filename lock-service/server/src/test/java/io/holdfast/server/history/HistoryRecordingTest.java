package io.holdfast.server.history;

import static io.holdfast.server.history.ScriptedLog.FIRST_MILLIS;
import static io.holdfast.server.history.ScriptedLog.all;
import static io.holdfast.server.history.ScriptedLog.request;
import static io.holdfast.service.history.Missing.Reason.BEHIND;
import static io.holdfast.service.history.Missing.Reason.DAMAGED;
import static io.holdfast.service.history.Missing.Reason.EVICTED;
import static io.holdfast.service.history.Missing.Reason.NOT_RECORDED;
import static io.holdfast.service.history.Missing.Reason.QUICK_HOLDS;
import static io.holdfast.service.history.Missing.Reason.UNREADABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.WaitEnd;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockEvent.FreeCause;
import io.holdfast.locks.command.LockName;
import io.holdfast.server.storage.DiskFiles;
import io.holdfast.server.storage.testing.SimulatedDisk;
import io.holdfast.service.history.HistoryPage;
import io.holdfast.service.history.HistoryQuery;
import io.holdfast.service.history.HoldFeed.Slice;
import io.holdfast.service.history.HoldRow;
import io.holdfast.service.history.HoldRow.Position;
import io.holdfast.service.history.Missing;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** From events to pages, without the threads, on a simulated disk. */
class HistoryRecordingTest {
  private static final HistorySettings SMALL = new HistorySettings(1 << 20, 100 << 20, 1 << 20);
  private static final String LOCK = "deploy/prod";

  private final List<Slice> slices = new ArrayList<>();
  private final ScriptedLog log = new ScriptedLog(this::applied);
  private SimulatedDisk files = new SimulatedDisk();
  private long freeBytes = Long.MAX_VALUE;
  private long nowNanos;
  private HistorySettings settings = SMALL;
  private HistoryDisk disk = newDisk();
  private HoldTracker tracker = new HoldTracker(disk::write);

  @Test
  void onlyQuickReleasedHoldsAreLostWithTheMemory() {
    long quick = log.hold(LOCK, 999);
    long slow = log.hold(LOCK, 1_000);
    long forced = log.grant(LOCK);
    log.free(LOCK, FreeCause.FORCED, forced);
    assertThat(tokens(LOCK)).containsExactly(forced, slow, quick);
    assertThat(read(all(LOCK)).missing()).isEmpty();

    restart();

    assertThat(tokens(LOCK)).containsExactly(forced, slow);
    assertThat(reasons(LOCK)).containsExactly(QUICK_HOLDS);
  }

  @Test
  void aHoldThatSpansASnapshotAndARestartKeepsItsStart() {
    long token = log.grant(LOCK);
    pass(1);
    restart();
    HoldRow open = HoldRow.of(ScriptedLog.holder(token), "");
    HoldRow.Start start = new HoldRow.Start(token, FIRST_MILLIS, 0);
    assertThat(read(all(LOCK), open).holds()).containsExactly(open.started(start));

    log.millis += 60_000;
    log.free(LOCK, FreeCause.RELEASED, token);

    assertThat(read(all(LOCK)).holds()).extracting(HoldRow::start).containsExactly(start);
    assertThat(pages(LOCK, 0, FIRST_MILLIS - 1, 10)).isEmpty();
  }

  @Test
  void aQuickHoldThatSpansASnapshotIsReportedAsMissingAfterAReplay() {
    long token = log.grant(LOCK);
    slices.clear();
    log.grant("other");
    log.millis += 500;
    log.free(LOCK, FreeCause.RELEASED, token);
    restart();
    slices.forEach(slice -> tracker.take(slice, nowNanos, log.millis));

    HistoryPage page =
        read(new HistoryQuery(LockName.of(LOCK), log.millis, log.millis, 10, HistoryQuery.FIRST));
    assertThat(page.missing()).extracting(Missing::reason).contains(Missing.Reason.QUICK_HOLDS);
  }

  @Test
  void aGrantOfUnknownTimeIsNotInARangeThatAnEarlierHoldOutlasted() {
    long earlier = log.hold(LOCK, 5_000);
    restart();
    long missed = ++log.index;
    HoldRow open = HoldRow.of(ScriptedLog.holder(missed), "");
    HistoryQuery duringEarlier =
        new HistoryQuery(LockName.of(LOCK), 0, FIRST_MILLIS + 1, 10, HistoryQuery.FIRST);
    assertThat(read(duringEarlier, open).holds())
        .extracting(HoldRow::token)
        .containsExactly(earlier);

    log.millis += 60_000;
    log.free(LOCK, FreeCause.RELEASED, missed);

    assertThat(read(duringEarlier).holds()).extracting(HoldRow::token).containsExactly(earlier);
    long between = FIRST_MILLIS + 10_000;
    assertThat(pages(LOCK, between, between, 10))
        .extracting(HoldRow::token)
        .containsExactly(missed);
  }

  @Test
  void aReplayAfterACrashAtAnyByteGivesEachHoldOnce() {
    long[] shared = {log.grant(LOCK), log.grant(LOCK), log.grant(LOCK)};
    pass(1);
    log.free(LOCK, FreeCause.FORCED, shared);
    tracker.flush();
    log.hold(LOCK, 1_500);
    HistoryPage whole = read(all(LOCK));
    SimulatedDisk complete = files;

    for (long size = 0; size <= complete.size(RecordFile.NAME); size++) {
      files = complete.afterKill();
      files.truncate(RecordFile.NAME, size);
      restart();
      slices.forEach(slice -> tracker.take(slice, nowNanos, log.millis));
      assertThat(read(all(LOCK))).as("cut at %d", size).isEqualTo(whole);
      assertThat(storedEnds()).as("cut at %d", size).isEqualTo(4);
    }
  }

  @Test
  void aPeerThatHasYetToReplayListsNoHoldAsOpenThatHasEnded() {
    long token = log.hold(LOCK, 2_000);
    restart();
    log.index = token;

    HistoryPage page = read(all(LOCK), HoldRow.of(ScriptedLog.holder(token), ""));

    assertThat(page.holds()).singleElement().extracting(HoldRow::end).isNotNull();
    assertThat(page.missing()).extracting(Missing::reason).contains(BEHIND);
  }

  @ParameterizedTest
  @CsvSource({
    "deploy/prod, orders/%d",
    "deploy/prod, order-%d",
    "deploy/prod, orders",
    "team1/deploy, team2/%d",
    "deploy, order-%d",
    "deploy, order-%x"
  })
  void otherNamesDisplaceNoDeploymentOnDiskOrInMemory(String deploy, String names) {
    List<Long> deployments = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      deployments.add(0, log.hold(deploy, i % 2 == 0 ? 5 : 5_000));
    }
    long[] peakBytes = {0};
    files.observe(unused -> peakBytes[0] = Math.max(peakBytes[0], files.totalBytes()));

    for (int i = 0; i < 30_000; i++) {
      log.hold(names.formatted(i), 1_000);
    }

    assertThat(tokens(deploy)).isEqualTo(deployments);
    assertThat(reasons(deploy)).isEmpty();
    assertThat(peakBytes[0]).isBetween(SMALL.bytesMax() * 3 / 4, SMALL.bytesMax());
    restart();
    assertThat(tokens(deploy)).hasSize(10);
    assertThat(reasons(deploy)).doesNotContain(EVICTED);
    assertThat(reasons(names.formatted(0))).contains(EVICTED);
    assertThat(tokens(names.formatted(0))).doesNotContain(deployments.get(0) + 2);
    assertThat(tokens(names.formatted(29_999))).contains(log.index - 1);
  }

  @Test
  void busyLocksOfTheSameSegmentLeaveAQuietOneItsLastHoldsAndTheMemoryBounded() {
    long quiet = log.hold("orders/quiet", 1);
    for (int i = 0; i < 100_000; i++) {
      log.hold("orders/" + i % 200, 1);
    }

    assertThat(tokens("orders/quiet")).containsExactly(quiet);
    assertThat(reasons("orders/quiet")).isEmpty();
    assertThat(reasons("orders/0")).containsExactly(QUICK_HOLDS);
    assertThat(IntStream.range(0, 200).map(it -> tokens("orders/" + it).size()).sum())
        .isBetween(200 * 16, RecentHolds.BYTES_MAX / 400);
  }

  @Test
  void aPageReadsOnlyItsOwnRecords() {
    log.hold(LOCK, 1_000);
    for (int i = 0; i < 3_000; i++) {
      log.hold("deploy/" + i, 1_000);
      log.hold("busy", 1_000);
    }
    long hourAgo = log.millis - 3_600_000;
    restart();
    disk.open();
    AtomicInteger reads = new AtomicInteger();
    files.observeReads((name, offset, length) -> reads.incrementAndGet());

    assertThat(tokens(LOCK)).hasSize(1);
    assertThat(reads.getAndSet(0)).isLessThan(5);
    assertThat(pages("busy", Long.MIN_VALUE, Long.MAX_VALUE, 100)).hasSize(3_000);
    assertThat(reads.getAndSet(0)).isLessThan(3_100 + 30 * HoldStore.SEEK_INTERVAL);
    assertThat(pages("busy", hourAgo, Long.MAX_VALUE, 1_000)).hasSize(1_801);
    assertThat(reads.get()).isLessThan(1_900 + HoldStore.SEEK_INTERVAL);
  }

  @Test
  void pagesOfAnySizeAndRangeListEachOverlappingHoldOnce() {
    Random random = new Random(1);
    List<Long> open = new ArrayList<>();
    Map<Long, Long> grantedMillis = new HashMap<>();
    for (int i = 0; i < 600; i++) {
      log.millis += random.nextInt(1_500) - (i == 300 ? 30_000 : 0); // A leader's clock is slow.
      if (open.size() < 3 || random.nextBoolean()) {
        open.add(log.grant(LOCK));
        grantedMillis.put(log.index, log.millis);
      } else {
        Collections.shuffle(open, random);
        log.free(LOCK, FreeCause.RELEASED, open.remove(0), open.remove(0));
      }
      log.hold(LOCK, random.nextInt(3));
      if (i == 400) {
        restart(); // The earlier holds are only in the file, and the later ones in memory too.
      }
    }
    List<HoldRow> whole = pages(LOCK, Long.MIN_VALUE, Long.MAX_VALUE, 1_000);
    assertThat(whole).hasSizeGreaterThan(500).doesNotHaveDuplicates();

    for (int i = 0; i < 100; i++) {
      long since = FIRST_MILLIS + random.nextInt(400_000);
      long until = since + random.nextInt(100_000);
      List<HoldRow> listed = pages(LOCK, since, until, 1 + random.nextInt(30));
      // Only a hold whose start the restart has lost may be listed although it began later.
      assertThat(listed)
          .isEqualTo(
              whole.stream()
                  .filter(it -> it.start().millis() <= until && it.end().millis() >= since)
                  .filter(
                      it ->
                          grantedMillis.getOrDefault(it.token(), 0L) <= until
                              || listed.contains(it))
                  .toList());
    }
  }

  @Test
  void aSearchBeyondManyLaterHoldsTakesSeveralPages() {
    long first = log.hold(LOCK, 1_000);
    for (int i = 0; i < HoldStore.STEPS_MAX + 10; i++) {
      log.hold(LOCK, 1_000);
    }

    HistoryPage page =
        read(new HistoryQuery(LockName.of(LOCK), 0, FIRST_MILLIS, 100, HistoryQuery.FIRST));

    assertThat(page.holds()).isEmpty();
    assertThat(pages(LOCK, 0, FIRST_MILLIS, 100)).extracting(HoldRow::token).containsExactly(first);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFlippedBitCostsAtMostOneHoldAndIsReported(boolean whileOpen) {
    for (int i = 0; i < 3; i++) {
      log.hold(LOCK, 1_000);
      tracker.flush();
    }
    SimulatedDisk sound = files;

    for (long at = 0; at < sound.size(RecordFile.NAME); at++) {
      files = sound.afterKill();
      restart();
      if (whileOpen) {
        disk.open();
      }
      files.flipBit(RecordFile.NAME, 8 * at + at % 8);
      int left = tokens(LOCK).size();
      assertThat(left).isBetween(2, 3);
      if (left == 2) {
        restart();
        assertThat(reasons(LOCK)).as("byte %d", at).contains(DAMAGED);
      }
    }
  }

  @Test
  void aCatchUpBySnapshotLeavesAGapThatOutlastsARestart() {
    log.hold(LOCK, 1_000);
    long left = log.millis;
    tracker.flush();
    log.index += 1_000;
    assertThat(read(all(LOCK)).missing()).contains(new Missing(NOT_RECORDED, left, 0));
    log.millis += 50_000;
    log.hold(LOCK, 1_000);

    restart();

    Missing gap = new Missing(NOT_RECORDED, left, left + 50_000);
    assertThat(read(all(LOCK)).missing()).contains(gap);
    assertThat(gap.message())
        .isEqualTo(
            "Holds that ended from 2027-01-15T08:00:01Z to 2027-01-15T08:00:51Z may be missing:"
                + " this peer did not record them.");
    HistoryQuery later =
        new HistoryQuery(LockName.of(LOCK), left + 50_001, Long.MAX_VALUE, 10, HistoryQuery.FIRST);
    assertThat(read(later).missing()).doesNotContain(gap);
  }

  @Test
  void aHistoryThatBeginsWithASnapshotSaysSoOnce() {
    log.index = 1_000;
    log.hold(LOCK, 1);

    assertThat(read(all(LOCK)).missing())
        .containsExactly(new Missing(NOT_RECORDED, 0, FIRST_MILLIS));
  }

  @Test
  void manyGapsAreMergedAndStillCoverTheFirst() {
    for (int i = 0; i < 3 * HoldStore.GAPS_MAX; i++) {
      log.index++;
      log.hold(LOCK, 1_000);
    }

    assertThat(read(all(LOCK)).missing())
        .filteredOn(it -> it.reason() == NOT_RECORDED)
        .hasSize(HoldStore.GAPS_MAX)
        .anyMatch(it -> it.fromMillis() == 0);
  }

  @Test
  void nothingIsWrittenIntoTheSpaceOfTheLog() {
    long before = log.hold(LOCK, 1_000);
    tracker.flush();
    long size = files.totalBytes();
    freeBytes = SMALL.freeBytesMin();

    long meanwhile = log.hold(LOCK, 1_000);

    assertThat(tokens(LOCK)).containsExactly(meanwhile, before);
    assertThat(files.totalBytes()).isEqualTo(size);
    freeBytes = Long.MAX_VALUE;
    long after = log.hold(LOCK, 1_000);
    restart();
    assertThat(tokens(LOCK)).containsExactly(after, before);
    assertThat(reasons(LOCK)).contains(NOT_RECORDED);
  }

  @Test
  void aFailingDiskIsTriedAgainLater() {
    files.observe(
        unused -> {
          throw new IOException("planted");
        });
    long meanwhile = log.hold(LOCK, 1_000);
    assertThat(tokens(LOCK)).containsExactly(meanwhile);
    assertThat(reasons(LOCK)).containsExactly(UNREADABLE);

    files.observe(unused -> {});
    pass(10);
    long after = log.hold(LOCK, 1_000);

    restart();
    assertThat(tokens(LOCK)).containsExactly(after);
    assertThat(reasons(LOCK)).contains(NOT_RECORDED).doesNotContain(UNREADABLE);
  }

  @Test
  void theHistoryOfAnotherClusterIsDropped() {
    log.hold(LOCK, 1_000);
    log.hold(LOCK, 1_000);
    restart();
    log.index = 0;
    log.founding++;

    long own = log.hold(LOCK, 1_000);

    assertThat(tokens(LOCK)).containsExactly(own);
    assertThat(storedEnds()).isOne();
  }

  @Test
  void aWaitCountsFromItsFirstRequestAndEndsWhenItIsGivenUp() {
    log.entry(queued(1));
    log.millis += 500;
    log.entry(waitEnded(1, WaitEnd.TIMEOUT));
    log.millis += 13_000;
    log.free(LOCK, FreeCause.RELEASED, log.grant(LOCK, request(2), false));
    log.entry(queued(3));
    log.millis += 700;
    log.entry(waitEnded(3, WaitEnd.REPLACED), queued(4));
    log.millis += 800;
    log.free(LOCK, FreeCause.RELEASED, log.grant(LOCK, request(4), true));
    log.entry(waitEnded(5, WaitEnd.REPLACED), queued(6));
    log.free(LOCK, FreeCause.RELEASED, log.grant(LOCK, request(6), true));

    assertThat(read(all(LOCK)).holds())
        .extracting(it -> it.start().waitedMillis())
        .containsExactly(HoldRow.Start.WAIT_UNKNOWN, 1_500L, 0L);
  }

  @Test
  void aStartThatTheMemoryHasDroppedComesFromTheFile() {
    settings = HistorySettings.DEFAULT;
    restart();
    long token = log.grant(LOCK);
    for (int i = 0; i <= 2 * HoldTracker.TRACKED_MAX; i++) {
      log.grant("orders/" + i);
    }
    log.millis += 1_000;
    log.free(LOCK, FreeCause.RELEASED, token);

    assertThat(read(all(LOCK)).holds().get(0).start().millis()).isEqualTo(FIRST_MILLIS);
  }

  @Test
  void noPageReadsFarForAnOldCursorOrForABusyLockInItsBucket() {
    settings = HistorySettings.DEFAULT;
    restart();
    String busy =
        IntStream.iterate(0, it -> it + 1)
            .mapToObj(it -> "orders/" + it)
            .filter(it -> RecordFile.bucketOf(it) == RecordFile.bucketOf(LOCK))
            .findFirst()
            .orElseThrow();
    long quiet = log.hold(LOCK, 1_000);
    long oldest = log.hold(busy, 1_000);
    Position cursor = new Position(log.index + 1, 0);
    for (int i = 0; i < 3 * HoldStore.STEPS_MAX; i++) {
      log.hold(busy, 1_000);
    }
    restart();
    disk.open();
    AtomicInteger reads = new AtomicInteger();
    files.observeReads((name, offset, length) -> reads.incrementAndGet());

    HistoryPage old = read(new HistoryQuery(LockName.of(busy), 0, Long.MAX_VALUE, 10, cursor));
    assertThat(old.holds()).extracting(HoldRow::token).containsExactly(oldest);
    assertThat(reads.getAndSet(0)).isLessThan(HoldStore.SEEK_INTERVAL + 5);
    assertThat(read(all(LOCK)).next()).isNotNull();
    assertThat(reads.get()).isLessThan(HoldStore.STEPS_MAX + 5);
    assertThat(pages(LOCK, 0, Long.MAX_VALUE, 10))
        .extracting(HoldRow::token)
        .containsExactly(quiet);
  }

  @ParameterizedTest
  @ValueSource(strings = {"orders/%d", "orders/leader"})
  void anOpenHoldKeepsItsStartWhileItsSegmentIsEvicted(String names) {
    long token = log.grant("orders/leader");
    pass(1);
    for (int i = 0; i < 15_000; i++) {
      log.hold(names.formatted(i), 1_000);
    }
    restart();

    log.free("orders/leader", FreeCause.RELEASED, token);

    assertThat(reasons("orders/leader")).contains(EVICTED);
    assertThat(read(all("orders/leader")).holds().get(0).start().millis()).isEqualTo(FIRST_MILLIS);
  }

  @Test
  void theStartsOfAllOpenHoldsOfAPageTakeOneSearch() {
    List<HoldRow> open = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      open.add(HoldRow.of(ScriptedLog.holder(log.grant(LOCK)), ""));
    }
    for (int i = 0; i < 4_000; i++) {
      log.grant("orders/" + i); // More than the store keeps in memory.
    }
    pass(1);
    restart();
    disk.open();
    AtomicInteger reads = new AtomicInteger();
    files.observeReads((name, offset, length) -> reads.incrementAndGet());

    assertThat(read(all(LOCK), open.toArray(HoldRow[]::new)).holds())
        .hasSize(100)
        .allMatch(it -> it.start().millis() == FIRST_MILLIS);
    assertThat(reads.get()).isBetween(100, 250);
  }

  @Test
  void aSharedHolderKeepsItsStartBehindManyHoldsOfItsLock() {
    settings = HistorySettings.DEFAULT;
    restart();
    long token = log.grant(LOCK);
    pass(1);
    for (int i = 0; i < HoldStore.STEPS_MAX + 10; i++) {
      log.hold(LOCK, 1_000);
    }
    restart();

    log.free(LOCK, FreeCause.RELEASED, token);

    assertThat(read(all(LOCK)).holds().get(0).start().millis()).isEqualTo(FIRST_MILLIS);
  }

  @Test
  void aLoweredBoundFreesSpaceOnATightDisk() {
    settings = HistorySettings.DEFAULT;
    restart();
    for (int i = 0; i < 20_000; i++) {
      log.hold(LOCK, 1_000);
    }
    settings = SMALL;
    restart();
    assertThat(files.totalBytes()).isGreaterThan(SMALL.bytesMax());
    freeBytes = SMALL.freeBytesMinToShrink();
    log.entry();
    tracker.flush();
    assertThat(files.totalBytes()).as("without space for a copy").isGreaterThan(SMALL.bytesMax());
    freeBytes = SMALL.freeBytesMin() / 2;

    log.entry();
    tracker.flush();

    assertThat(files.totalBytes()).isLessThan(SMALL.bytesMax() / 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anUnreadableSectorCostsOnlyItsHolds(boolean whileOpen) {
    for (int i = 0; i < 500; i++) {
      log.hold(LOCK, 1_000);
    }
    restart();
    if (whileOpen) {
      disk.open();
    }
    int sound = files.count(SimulatedDisk.Operation.RENAME);
    files.observeReads(
        (name, offset, length) -> {
          boolean isOldFile = files.count(SimulatedDisk.Operation.RENAME) == sound;
          if (isOldFile && offset <= 10_000 && offset + length > 10_000) {
            throw new DiskFiles.UnreadableException(new IOException("planted"));
          }
        });

    assertThat(tokens(LOCK)).hasSizeBetween(400, 499);
    long later = log.hold(LOCK, 1_000);
    restart();
    assertThat(tokens(LOCK)).startsWith(later);
    assertThat(reasons(LOCK)).contains(DAMAGED).doesNotContain(UNREADABLE);
  }

  private LockEvent queued(long number) {
    return new LockEvent.Queued(log.index + 1, request(number), "main", LockName.of(LOCK), 1, 500);
  }

  private LockEvent waitEnded(long number, WaitEnd reason) {
    return new LockEvent.WaitEnded(
        log.index + 1, request(number), "main", List.of(LockName.of(LOCK)), reason, null);
  }

  private void applied(Slice slice) {
    slices.add(slice);
    tracker.take(slice, nowNanos, log.millis);
  }

  private void pass(long seconds) {
    nowNanos += TimeUnit.SECONDS.toNanos(seconds);
    tracker.writeGrants(nowNanos - TimeUnit.SECONDS.toNanos(1));
    tracker.flush();
  }

  private HistoryDisk newDisk() {
    return new HistoryDisk(files, settings, () -> freeBytes, () -> nowNanos);
  }

  /** As after a snapshot: nothing is replayed unless the test does it. */
  private void restart() {
    tracker.flush();
    disk = newDisk();
    tracker = new HoldTracker(disk::write);
  }

  private HistoryPage read(HistoryQuery query, HoldRow... open) {
    tracker.flush();
    Found found = new Found(query, log.index, List.of(open), List.of());
    tracker.read(found);
    return disk.read(found).page();
  }

  private List<HoldRow> pages(String lock, long since, long until, int max) {
    List<HoldRow> holds = new ArrayList<>();
    for (Position cursor = HistoryQuery.FIRST; cursor != null; ) {
      HistoryPage page = read(new HistoryQuery(LockName.of(lock), since, until, max, cursor));
      assertThat(page.holds()).hasSizeLessThanOrEqualTo(max);
      holds.addAll(page.holds());
      cursor = page.next();
    }
    return holds;
  }

  private List<Long> tokens(String lock) {
    return read(all(lock)).holds().stream().map(HoldRow::token).toList();
  }

  private List<Missing.Reason> reasons(String lock) {
    return read(all(lock)).missing().stream().map(Missing::reason).toList();
  }

  /** A page would hide a duplicate, so this counts in the file. */
  private int storedEnds() {
    List<HistoryRecord> records = HistoryFormatTest.recordsOf(files);
    return (int) records.stream().filter(HistoryRecord.Ended.class::isInstance).count();
  }
}
