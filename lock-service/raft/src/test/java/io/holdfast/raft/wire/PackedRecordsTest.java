package io.holdfast.raft.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PackedRecordsTest {
  @Test
  void itHoldsWhatAQueueHolds() {
    Random random = new Random(7);
    PackedRecords records = new PackedRecords(40);
    Deque<byte[]> queue = new ArrayDeque<>();
    long first = 40;
    for (int step = 0; step < 50_000; step++) {
      int choice = random.nextInt(100);
      if (choice < (step / 5_000 % 2 == 0 ? 60 : 40)) {
        byte[] record = new byte[random.nextInt(300)];
        random.nextBytes(record);
        records.add(record);
        queue.addLast(record);
      } else if (choice < 90) {
        int dropped = Math.min(queue.size(), random.nextInt(30) == 0 ? 400 : 1);
        first += dropped;
        records.removeBefore(first);
        for (int i = 0; i < dropped; i++) {
          queue.removeFirst();
        }
      } else if (choice < 99 && !queue.isEmpty()) {
        records.removeLast();
        queue.removeLast();
      } else if (choice == 99 && random.nextInt(50) == 0) {
        first = step;
        records.reset(first);
        queue.clear();
      }
      assertThat(records.firstNumber()).isEqualTo(first);
      assertThat(records.size()).isEqualTo(queue.size());
      if (!queue.isEmpty()) {
        assertThat(records.get(first)).isEqualTo(queue.getFirst());
        assertThat(records.get(records.nextNumber() - 1)).isEqualTo(queue.getLast());
      }
    }
    long number = first;
    long bytes = 0;
    for (byte[] record : queue) {
      assertThat(records.get(number++)).isEqualTo(record);
      bytes += record.length;
    }
    assertThat(records.bytes()).isEqualTo(bytes);
  }

  @Test
  void aWindowThatMovesOnUsesItsMemoryAgain() {
    PackedRecords records = new PackedRecords(0);
    byte[] record = new byte[3_000];
    move(records, record, 1_000);
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    long before = threads.getThreadAllocatedBytes(Thread.currentThread().getId());
    move(records, record, 10_000);
    assertThat(threads.getThreadAllocatedBytes(Thread.currentThread().getId()) - before)
        .as("bytes allocated for 30 MB of records")
        .isLessThan(3_000_000);
  }

  private static void move(PackedRecords records, byte[] record, int count) {
    for (int i = 0; i < count; i++) {
      records.add(record);
      records.removeBefore(records.nextNumber() - 100);
    }
  }

  @Test
  void aRecordThatIsNotThereIsRefused() {
    PackedRecords records = new PackedRecords(5);
    records.add(new byte[1]);
    assertThatThrownBy(() -> records.get(6))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("number 6 is outside 5..5");
    records.removeBefore(9);
    assertThat(records.firstNumber()).as("no number is skipped").isEqualTo(6);
    assertThatThrownBy(records::removeLast).isInstanceOf(IllegalArgumentException.class);
  }
}
