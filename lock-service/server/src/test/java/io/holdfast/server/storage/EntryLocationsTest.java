package io.holdfast.server.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.holdfast.raft.EntryId;
import io.holdfast.server.storage.EntryLocations.Run;
import java.lang.management.ManagementFactory;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class EntryLocationsTest {

  private static final int RECORDS_OF_SEGMENT = 100;

  private final EntryLocations locations = new EntryLocations();

  @Test
  void everyEntryIsFoundWhileTheLogGrowsAndMovesOn() {
    Random random = new Random(1);
    for (int round = 0; round < 200; round++) {
      append(1 + random.nextInt(300));
      long head = locations.head().index();
      long last = locations.lastIndex();

      assertThat(locations.find(head + 1, last + 1, Integer.MAX_VALUE))
          .isEqualTo(LongStream.rangeClosed(head + 1, last).mapToObj(this::runOf).toList());

      locations.moveHead(new EntryId(1, Math.min(last, head + 1 + random.nextInt(250))));
    }
  }

  @Test
  void aLogThatMovesOnUsesItsMemoryAgain() {
    moveOn(10);
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    long before = threads.getCurrentThreadAllocatedBytes();

    moveOn(50);

    assertThat(threads.getCurrentThreadAllocatedBytes() - before)
        .as("bytes allocated for 20 MB of runs")
        .isLessThan(1_000_000);
  }

  private void moveOn(int snapshots) {
    for (int i = 0; i < snapshots; i++) {
      append(20_000);
      locations.moveHead(new EntryId(1, locations.lastIndex() - 2_000));
    }
  }

  private void append(int entries) {
    for (int i = 0; i < entries; i++) {
      long index = locations.lastIndex() + 1;
      locations.append(1, index / RECORDS_OF_SEGMENT, index % RECORDS_OF_SEGMENT);
    }
  }

  private Run runOf(long index) {
    return new Run(index, index, index / RECORDS_OF_SEGMENT, (int) (index % RECORDS_OF_SEGMENT));
  }
}
