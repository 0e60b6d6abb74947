package io.holdfast.server.storage;

import static io.holdfast.server.storage.PagedVolume.MAPDB_PAGE_BYTES;
import static io.holdfast.server.storage.PagedVolume.PAGE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.spi.LogStorage.Batch;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.storage.Workload.State;
import io.holdfast.server.storage.testing.SimulatedDisk;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The scrub reports whatever a start would reject, and nothing in an intact store. */
class ScrubTest {
  private static final ReadRetries NO_RETRY = new ReadRetries(millis -> false);
  private static final String FIRST = FileNames.segment(1);

  private final Random random = new Random(1);
  private SimulatedDisk disk = new SimulatedDisk();
  private StorageCore core = storage(disk);
  private long lastIndex;

  /** What the newest segment is like. */
  enum Shape {
    ENDS_WITH_COPIES,
    ENDS_WITHOUT_A_COPY,
    OLD_FORMAT,
    LEFT_BY_THE_LAST_RUN,
    FOLLOWS_A_SEGMENT_AND_A_SNAPSHOT
  }

  private static StorageCore storage(DiskFiles on) {
    return new StorageCore(on, Workload.IDENTITY, Workload.LARGE);
  }

  private void write(Shape shape) throws IOException {
    core.recover();
    long store = shape == Shape.OLD_FORMAT ? 0 : 7;
    core.commit(List.of(new Batch(0, new HardState(1, null, store), null, 0, List.of())));
    appendSmallRecords();
    switch (shape) {
      case ENDS_WITH_COPIES -> append(140_000); // so that a part of the next page exists
      case ENDS_WITHOUT_A_COPY, LEFT_BY_THE_LAST_RUN -> {}
      case OLD_FORMAT -> core.beginSegment();
      case FOLLOWS_A_SEGMENT_AND_A_SNAPSHOT -> {
        EntryId head = new EntryId(1, 5);
        new Workload(random, State.EMPTY).saveSnapshot(core, head);
        core.commit(List.of(new Batch(0, null, head, 0, List.of())));
        core.beginSegment();
      }
    }
    appendSmallRecords();
    if (shape == Shape.ENDS_WITHOUT_A_COPY) {
      append(RecordCopies.RECORD_BYTES_MAX);
    } else if (shape == Shape.LEFT_BY_THE_LAST_RUN) {
      disk = disk.afterKill();
      core = storage(disk);
      core.recover();
    }
  }

  private void appendSmallRecords() {
    for (int i = 0; i < 25; i++) {
      append(1 + random.nextInt(400));
    }
  }

  private void append(int bytes) {
    Entry entry = Entry.command(new EntryId(1, ++lastIndex), new byte[bytes]);
    core.commit(List.of(new Batch(0, null, null, 0, List.of(entry))));
  }

  private List<String> scrub() {
    return core.scrub(disk, NO_RETRY).pass();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void aSampleOfPagesIsReportedIfAStartWouldRejectThem(Shape shape) throws IOException {
    damagePages(shape, 31);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("nightly")
  void eachPageIsReportedIfAStartWouldRejectIt(Shape shape) throws IOException {
    damagePages(shape, 1);
  }

  private void damagePages(Shape shape, int stride) throws IOException {
    write(shape);
    assertThat(scrub()).isEmpty();
    String newest = FileNames.segment(FileNames.segments(disk.list()).last());
    int rejectedFlips = 0;
    for (String name : disk.list()) {
      for (long at = 0; at < disk.size(name); at += (long) stride * PAGE_BYTES) {
        long bit = 8 * at + random.nextInt(8 * PAGE_BYTES);
        disk.flipBit(name, bit);
        rejectedFlips += compare(name, disk.afterKill(), "bit " + bit) ? 1 : 0;
        disk.flipBit(name, bit);

        SimulatedDisk copy = disk.afterKill();
        DamageCareTest.failReads(disk, name, at, Integer.MAX_VALUE);
        DamageCareTest.failReads(copy, name, at, Integer.MAX_VALUE);
        boolean rejected = compare(name, copy, "unreadable at " + at);
        assertThat(rejected || !name.equals(newest)).as("unreadable at %s", at).isTrue();
        disk.observeReads((file, offset, length) -> {});
      }
    }
    assertThat(rejectedFlips).isGreaterThan(200 / stride);
  }

  /** Returns whether a start rejects the copy. */
  private boolean compare(String name, SimulatedDisk copy, String what) {
    Optional<String> ofBackup = Optional.empty();
    try {
      var unused = storage(copy).inspect();
    } catch (StorageException e) {
      assertThat(e.damage().orElseThrow()).as(what).contains(name);
      ofBackup = e.damage();
    }
    boolean rejected = catchThrowable(() -> storage(copy).recover(false, NO_RETRY)) != null;
    assertThat(ofBackup.isPresent()).as("%s, %s", name, what).isEqualTo(rejected);
    if (rejected) {
      assertThat(scrub()).as("%s, %s", name, what).anyMatch(found -> found.contains(name));
    }
    return rejected;
  }

  @Test
  void aRecordThatOnlyItsCopyRestoresIsReported() throws IOException {
    write(Shape.ENDS_WITH_COPIES);
    byte[] before = disk.bytes(FIRST);
    append(100);
    disk.flipBit(FIRST, 8L * (Arrays.mismatch(before, disk.bytes(FIRST)) + 50));

    assertThat(storage(disk.afterKill()).recover().entries()).hasSize((int) lastIndex);
    assertThat(scrub()).singleElement().asString().contains(FIRST);
  }

  /** Among the unused slots, and in the part of the next page that exists. */
  @ParameterizedTest
  @ValueSource(ints = {800 << 10, 2 * MAPDB_PAGE_BYTES + 100})
  void commitsDuringAPassHideNoDamageInUnusedSpace(int offset) throws IOException {
    write(Shape.ENDS_WITH_COPIES);
    disk.flipBit(FIRST, 8L * offset);
    beforeEachReadOfTheScrub(() -> append(100));

    assertThat(scrub()).singleElement().asString().contains(FIRST);
  }

  @Test
  @Tag("slow")
  void aSegmentThatIsBeingWrittenIsNeverReported() {
    readWhileWriting(0, 2);
  }

  @Test
  @Tag("nightly")
  void manySegmentsThatAreBeingWrittenAreNeverReported() {
    readWhileWriting(2, 40);
  }

  /** Passes begin at any step of a commit, and commits happen between any two reads. */
  private void readWhileWriting(int fromSeed, int toSeed) {
    for (int seed = fromSeed; seed < toSeed; seed++) {
      Random choices = new Random(seed);
      disk = new SimulatedDisk();
      SegmentedLog log = new SegmentedLog(disk, Workload.IDENTITY, Workload.LARGE);
      log.beginIfNew();
      Workload workload = new Workload(choices, State.EMPTY);
      // Not through a pass, whose second reading would excuse a false alarm.
      Runnable verify = () -> LogRecovery.verifyNewest(disk, Workload.IDENTITY, log.newest());
      disk.observe(
          operation -> {
            if (choices.nextInt(100) == 0) {
              verify.run();
            }
          });
      while (log.newest().number() < 3) {
        int readsPerCommit = 1 + choices.nextInt(8);
        beforeEachReadOfTheScrub(
            () -> {
              if (choices.nextInt(readsPerCommit) == 0) {
                log.append(List.of(workload.next()));
              }
            });
        verify.run();
      }
    }
  }

  @Test
  void aSegmentWhoseLastPageIsExactlyFullIsNotReportedWhileItGrows() throws IOException {
    write(Shape.ENDS_WITHOUT_A_COPY);
    long before = endOfRecords();
    append(20_000);
    long overhead = endOfRecords() - before - 20_000;
    while (2L * MAPDB_PAGE_BYTES - endOfRecords() > 60_000) {
      append(40_000);
    }
    append((int) (2L * MAPDB_PAGE_BYTES - endOfRecords() - overhead));
    assertThat(endOfRecords()).isEqualTo(2L * MAPDB_PAGE_BYTES);
    AtomicInteger readings = new AtomicInteger();
    disk.observeReads(
        (name, offset, length) -> {
          if (name.equals(FIRST) && offset == 0 && readings.incrementAndGet() == 1) {
            append(100);
            append(100);
          }
        });

    assertThat(scrub()).isEmpty();
    assertThat(readings).as("no second reading was needed").hasValue(1);
  }

  private long endOfRecords() {
    int[] written = disk.writtenSectors(FIRST);
    int last = written[written.length - 1];
    byte[] sector = disk.sector(FIRST, last);
    int length = sector.length;
    while (sector[length - 1] == 0) {
      length--;
    }
    return (long) last * sector.length + PagedVolume.roundUp(length, Frame.UNIT_BYTES);
  }

  /** The writer reads too. */
  private void beforeEachReadOfTheScrub(Runnable commit) {
    AtomicBoolean writing = new AtomicBoolean();
    disk.observeReads(
        (name, offset, length) -> {
          if (writing.compareAndSet(false, true)) {
            commit.run();
            writing.set(false);
          }
        });
  }
}
