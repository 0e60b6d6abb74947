package io.holdfast.server.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.storage.DiskFiles.DiskFile;
import io.holdfast.server.storage.testing.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Records are found without their slots, and so is their end, however MapDB places them. */
class StoreFileTest {
  private static final String NAME = "records.db";
  private static final long NUMBER = 7;
  private static final int SLOTS_END = 1 << 20;

  private final SimulatedDisk disk = new SimulatedDisk();
  private final List<Integer> sizes = new ArrayList<>();
  private final Random random = new Random(3);

  private StoreFile begun() {
    sizes.clear();
    StoreFile file =
        StoreFile.create(
            disk, NAME, NAME, NUMBER, new StoreFile.Growth(1 << 20, new SliceMemory(16)));
    file.put(frame(160));
    file.commit();
    return file;
  }

  private ByteBuffer frame(int frameBytes) {
    int bodyBytes = frameBytes - Frame.HEADER_BYTES;
    ByteBuffer frame = Frame.allocate(bodyBytes);
    sizes.add(bodyBytes);
    return frame.position(frame.capacity());
  }

  /**
   * The long records leave 96 bytes of a page, and MapDB's lists of free space take 160. So these
   * are the sizes for which it would use space between other records.
   */
  @Test
  void noRecordIsPutBetweenOthers() throws IOException {
    try (StoreFile file = begun()) {
      for (int i = 0; i < 600; i++) {
        int kind = random.nextInt(30);
        file.commitWithCopy(frame(kind == 0 ? 96 : kind == 1 ? 160 : 65_520));
        requireAll(disk, sizes.size());
      }
    }
  }

  /** A power cut may keep the newest record and lose its slot. */
  @Test
  void aLostSlotIsNoDamage() throws IOException {
    for (int run = 0; run < 12; run++) {
      try (StoreFile file = begun()) {
        for (int i = 0; i < 40; i++) {
          byte[] before = disk.bytes(NAME);
          int units = 2 + random.nextInt(random.nextInt(4) == 0 ? 9_000 : 2_000);
          file.commitWithCopy(frame(16 * units));
          byte[] after = disk.bytes(NAME);
          System.arraycopy(before, 0, after, 0, SLOTS_END);
          SimulatedDisk image = new SimulatedDisk();
          try (DiskFile copy = image.create(NAME)) {
            copy.write(0, after, 0, after.length);
          }
          requireAll(image, sizes.size() - 1);
        }
      }
    }
  }

  /** Every record up to this one is there, and what follows may be whole, but is not damaged. */
  private void requireAll(SimulatedDisk image, int last) throws IOException {
    try (StoreFile found = StoreFile.open(image, NAME, NUMBER)) {
      for (int record : List.of(1 + random.nextInt(last), last)) {
        ByteBuffer body = Objects.requireNonNull(found.get(record), "record " + record);
        assertThat(body.remaining()).isEqualTo(sizes.get(record - 1));
      }
      if (found.get(last + 1) == null) {
        assertThat(found.isTorn(last + 1, true)).as("after record %s", last).isTrue();
      } else {
        assertThat(last).isLessThan(sizes.size());
      }
    }
  }
}
