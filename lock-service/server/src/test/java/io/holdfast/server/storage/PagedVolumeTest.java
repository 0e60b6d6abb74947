package io.holdfast.server.storage;

import static io.holdfast.server.storage.PagedVolume.SLICE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.holdfast.server.storage.testing.SimulatedDisk;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

class PagedVolumeTest {

  private static final int SLICES = 40;

  private final SimulatedDisk disk = new SimulatedDisk();
  private final SliceMemory memory = new SliceMemory(4);

  @Test
  void nothingOfAFormerSliceReachesTheFile() throws IOException {
    byte[] expected = new byte[SLICES * SLICE_BYTES];
    try (PagedVolume volume = volume("file")) {
      for (int slice = 0; slice < SLICES; slice++) {
        int offset = (slice + 1) * SLICE_BYTES - 1 - slice;
        volume.putByte(offset, (byte) 1);
        expected[offset] = 1;
        volume.flush();
      }
    }

    assertThat(disk.bytes("file")).isEqualTo(expected);
  }

  @Test
  void oneFileAfterTheOtherUsesTheSameMemory() throws IOException {
    touchAll(volume("first"));
    PagedVolume second = volume("second");
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    long before = threads.getCurrentThreadAllocatedBytes();

    touchAll(second);

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(SLICE_BYTES);
  }

  private PagedVolume volume(String name) throws IOException {
    PagedVolume volume = new PagedVolume(disk.create(name), 0, memory);
    volume.ensureAvailable((long) SLICES * SLICE_BYTES);
    return volume;
  }

  private static void touchAll(PagedVolume volume) {
    try (volume) {
      for (long slice = 0; slice < SLICES; slice++) {
        byte unused = volume.getByte(slice * SLICE_BYTES);
      }
    }
  }
}
