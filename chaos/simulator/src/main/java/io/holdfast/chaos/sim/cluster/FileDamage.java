package io.holdfast.chaos.sim.cluster;

import static io.holdfast.server.storage.testing.SimulatedDisk.SECTOR_BYTES;

import io.holdfast.server.storage.testing.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Damages one file of a stopped peer: a zeroed or stale sector, a cut, or the loss of the file. */
final class FileDamage {
  /** The records, and the two copies ahead of them, end in up to three places. */
  private static final int NEWEST_RUNS = 3;

  private static final int NEWEST_SECTORS = 2;

  private FileDamage() {}

  /**
   * Half of the damage is aimed at the newest segment, and half of that at its end.
   *
   * @return what was done; empty if there was nothing to damage
   */
  static Optional<String> inflict(SimulatedDisk volume, RandomGenerator random) {
    List<String> names = volume.list().stream().filter(name -> name.endsWith(".db")).toList();
    Optional<String> newest = newestSegment(volume);
    if (newest.isEmpty()) {
      return Optional.empty();
    }
    boolean aimed = random.nextBoolean();
    String name = aimed ? newest.get() : names.get(random.nextInt(names.size()));
    int[] written = volume.writtenSectors(name);
    if (written.length == 0) {
      return Optional.empty();
    }
    int sector =
        aimed && random.nextBoolean()
            ? sectorAtEnd(written, random)
            : written[random.nextInt(written.length)];
    String what =
        switch (random.nextInt(7)) {
          case 0, 1 -> zero(volume, name, sector);
          case 2, 3 -> makeStale(volume, name, sector, random);
          case 4, 5 -> cut(volume, name, sector, random);
          default -> delete(volume, name);
        };
    return Optional.of(name + " " + what);
  }

  /** Zeroes a sector at the end of the log; only there can damage look like a torn write. */
  static Optional<String> zeroAtEnd(SimulatedDisk volume, RandomGenerator random) {
    return newestSegment(volume)
        .map(
            name ->
                name + " " + zero(volume, name, sectorAtEnd(volume.writtenSectors(name), random)));
  }

  static Optional<String> newestSegment(SimulatedDisk volume) {
    return volume.list().stream()
        .filter(name -> name.matches("seg-.*db"))
        .max(Comparator.naturalOrder());
  }

  /** One of the last sectors in one of the last runs of written sectors. */
  static int sectorAtEnd(int[] written, RandomGenerator random) {
    int[] ends =
        IntStream.range(0, written.length)
            .filter(at -> at == written.length - 1 || written[at + 1] > written[at] + 1)
            .toArray();
    int end = ends[ends.length - 1 - random.nextInt(Math.min(NEWEST_RUNS, ends.length))];
    return written[Math.max(0, end - random.nextInt(NEWEST_SECTORS))];
  }

  private static String zero(SimulatedDisk volume, String name, int sector) {
    volume.replaceSector(name, sector, new byte[SECTOR_BYTES]);
    return "has zeros in sector " + sector;
  }

  private static String makeStale(
      SimulatedDisk volume, String name, int sector, RandomGenerator random) {
    List<byte[]> earlier = volume.earlierContents(name, sector);
    if (earlier.isEmpty()) {
      return zero(volume, name, sector);
    }
    volume.replaceSector(name, sector, earlier.get(random.nextInt(earlier.size())));
    return "has an earlier content in sector " + sector;
  }

  private static String cut(SimulatedDisk volume, String name, int sector, RandomGenerator random) {
    long size =
        (long) sector * SECTOR_BYTES + (random.nextBoolean() ? 0 : random.nextInt(SECTOR_BYTES));
    volume.truncate(name, size);
    return "is cut at byte " + size;
  }

  private static String delete(SimulatedDisk volume, String name) {
    try {
      volume.delete(name);
      return "is missing";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
