package io.holdfast.chaos.sim.cluster;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.SnapshotId;
import io.holdfast.raft.sim.DiskBackend;
import io.holdfast.raft.sim.DiskImage;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.storage.DiskFiles;
import io.holdfast.server.storage.ReadRetries;
import io.holdfast.server.storage.SnapshotFileWriter;
import io.holdfast.server.storage.StorageCore;
import io.holdfast.server.storage.StorageIdentity;
import io.holdfast.server.storage.StorageLimits;
import io.holdfast.server.storage.testing.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The production storage on a volume in memory, whose un-forced sectors a power cut may lose, keep
 * or tear. After each start the recovered data is compared with the acknowledged writes.
 */
public final class VolumeDisk implements DiskBackend {
  /** Follows a damaged store until it is set aside. */
  public interface Healing {
    /** Whether the store was damaged so often that its peer must refuse to start. */
    boolean isWornOut();

    boolean hasBegun(SimulatedDisk volume);

    /** Returns whether the store is set aside. */
    boolean started(SimulatedDisk volume, LogStorage.Recovered found);

    void setsAside();

    void isSetAside(SimulatedDisk volume);
  }

  private static final int WRITES_BEFORE_CUT_MAX = 8;
  private static final int DAMAGED_COPIES = 4;
  private static final int TORN_COPIES = 16;
  private static final int HEALING_STEPS_BESIDE_FILES = 12;

  /** Two of three disks have these, so that segments end often. The others have a server's. */
  private static final StorageLimits SMALL_SEGMENTS =
      new StorageLimits(64 << 10, 60, 128 << 10, 4_096);

  /** MapDB begins a file with one word, repeated. */
  private static final int HEADER_BYTES = 32_800;

  /** About one record. */
  private static final int NEWEST_BYTES = 64;

  private static final String CLUSTER = "simulated";

  static {
    // The storage warns of every file that is damaged on purpose, amid the command's own output.
    if (LoggerFactory.getLogger(StorageCore.class.getPackageName()) instanceof Logger logger) {
      logger.setLevel(Level.OFF);
    }
  }

  private final SimWorld world;
  private final PeerId peer;
  private final StorageLimits limits;
  private final boolean fillsSegment;
  private final FillerRecords fillers;
  private final PassingReadErrors readErrors;
  private DiskImage image = new DiskImage();
  private SimulatedDisk volume = new SimulatedDisk();
  private @Nullable StorageCore core;
  private List<LogStorage.Batch> undecided = List.of();
  private boolean flipped;
  private boolean foreign;

  /** Set from the damage of a peer that may heal until the healing has been checked. */
  private @Nullable Healing healing;

  /**
   * @param fillsSegment whether it has a server's limits and enough filler to reach them
   */
  VolumeDisk(SimWorld world, PeerId peer, boolean fillsSegment) {
    this.world = world;
    this.peer = peer;
    this.fillsSegment = fillsSegment;
    this.fillers =
        new FillerRecords(world, world.random().of("fillers", peer.value()), fillsSegment);
    this.readErrors = new PassingReadErrors(world, world.random().of("reads", peer.value()));
    RandomGenerator sizes = world.random().of("segments", peer.value());
    this.limits = sizes.nextInt(3) == 0 || fillsSegment ? StorageLimits.DEFAULT : SMALL_SEGMENTS;
  }

  private StorageCore core() {
    StorageCore opened = core;
    if (opened == null) {
      throw new IllegalStateException("the storage of " + peer + " is not open");
    }
    return opened;
  }

  @Override
  public LogStorage.Recovered recover() {
    StorageCore opened = storage();
    Healing check = healing;
    LogStorage.Recovered found = readErrors.recover(opened, volume, check != null);
    core = opened;
    if (check != null && check.started(volume, found)) {
      healing = null;
    }
    if (foreign) {
      world.violate("storage", peer + " started on the data of another peer");
      return found;
    }
    String problem = compare(opened, found, flipped);
    if (problem != null) {
      world.violate("storage", peer + " recovered data that was never stored: " + problem);
    }
    image.replace(found);
    found.snapshot().ifPresent(newest -> follow(opened, newest));
    undecided = List.of();
    return found;
  }

  /** As a process opens it that starts on this directory. */
  private StorageCore storage() {
    StorageCore opened = new StorageCore(volume, new StorageIdentity(CLUSTER, peer), limits);
    opened.lock();
    return opened;
  }

  @Override
  public boolean refusesSecondProcess() {
    try {
      LogStorage.Recovered unused = storage().recover();
      return false;
    } catch (StorageException refused) {
      return true;
    }
  }

  /** A snapshot may be complete although its writer never learned of it. */
  private void follow(StorageCore opened, SnapshotDescriptor newest) {
    if (!newest.id().equals(image.newestSnapshot().map(SnapshotDescriptor::id).orElse(null))) {
      byte[] bytes = opened.readSnapshot(newest.id(), 0, (int) newest.id().sizeBytes());
      image.store(newest, Objects.requireNonNull(bytes));
    }
  }

  /**
   * All acknowledged batches must be there, and then any number of the undecided ones.
   *
   * @param damaged whether an older snapshot may stand in for the newest
   */
  private @Nullable String compare(
      StorageCore opened, LogStorage.Recovered found, boolean damaged) {
    DiskImage expected = new DiskImage(image);
    String problem = difference(expected, found);
    for (int next = 0; problem != null && next < undecided.size(); next++) {
      expected.apply(undecided.get(next));
      problem = difference(expected, found) == null ? null : problem;
    }
    return problem != null ? problem : snapshotDifference(opened, found, damaged);
  }

  private static @Nullable String difference(DiskImage expected, LogStorage.Recovered found) {
    if (!found.hardState().equals(expected.hardState())) {
      return found.hardState() + " instead of " + expected.hardState();
    }
    if (!found.head().equals(expected.head())) {
      return "the log starts after " + found.head() + " instead of " + expected.head();
    }
    long last = found.head().index() + found.entries().size();
    if (last != expected.lastIndex()) {
      return "the log ends at " + last + " instead of " + expected.lastIndex();
    }
    for (Entry entry : found.entries()) {
      if (!entry.equals(expected.entry(entry.index()))) {
        return "entry " + entry + " instead of " + expected.entry(entry.index());
      }
    }
    return null;
  }

  private @Nullable String snapshotDifference(
      StorageCore opened, LogStorage.Recovered found, boolean damaged) {
    SnapshotId id = found.snapshot().map(SnapshotDescriptor::id).orElse(null);
    long covered = id == null ? 0 : id.last().index();
    long due = damaged ? found.head().index() : image.snapshotIndex();
    if (covered < due) {
      return "the newest snapshot ends at " + covered + " instead of " + due;
    }
    byte[] written = id == null ? null : image.snapshotBytes(id);
    boolean differs =
        id != null
            && written != null
            && !Arrays.equals(written, opened.readSnapshot(id, 0, written.length));
    return differs ? "different bytes in snapshot " + id : null;
  }

  @Override
  public void commit(List<LogStorage.Batch> group) {
    Healing check = healing;
    if (check != null && group.isEmpty()) {
      return; // A stop in quarantine has nothing to write.
    }
    if (check != null) {
      check.setsAside();
    }
    // A healing commit moves the old segments away.
    Optional<String> before = fillsSegment && check == null ? newestSegment() : Optional.empty();
    int fsyncs = volume.count(SimulatedDisk.Operation.FORCE);
    core().commit(fillers.pad(group, image));
    if (volume.count(SimulatedDisk.Operation.FORCE) == fsyncs + 1
        && limits.equals(StorageLimits.DEFAULT)) {
      world.coverage().mark("disk: commit with one fsync in a production segment");
    }
    if (before.isPresent()
        && !before.equals(newestSegment())
        && volume.bytes(before.get()).length > limits.segmentBytes() * 3 / 4) {
      world.coverage().mark("disk: production segment full");
    }
    core().tidy();
    follow(group);
    if (check != null) {
      check.isSetAside(volume);
      healing = null;
    }
  }

  /** A copy of a stopped peer's volume with damage that a start rejects. */
  public Optional<SimulatedDisk> rejectedCopy(RandomGenerator random) {
    for (int i = 0; i < DAMAGED_COPIES; i++) {
      SimulatedDisk copy = volume.afterKill();
      Optional<String> damage = FileDamage.inflict(copy, random);
      try {
        StorageIdentity identity = new StorageIdentity(CLUSTER, peer);
        LogStorage.Recovered unused = new StorageCore(copy.afterKill(), identity, limits).recover();
      } catch (StorageException rejected) {
        world.note(peer, damage::orElseThrow);
        return Optional.of(copy);
      }
    }
    return Optional.empty();
  }

  /** Puts a damaged volume in the place of an empty one; its peer has {@code data.heal}. */
  public void mount(SimulatedDisk damaged, Healing check) {
    try {
      for (String name : damaged.list()) { // or a later power cut would change the files too
        try (DiskFiles.DiskFile file = damaged.open(name)) {
          file.force();
        }
      }
      damaged.forceDirectory();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    volume = damaged;
    healing = check;
  }

  /** Whether it has a damaged store that its peer has not begun to set aside. */
  public boolean awaitsHealing() {
    return healing != null && !healing.hasBegun(volume);
  }

  /** What a running peer finds if it rereads its files. */
  public List<String> scrub() {
    return core().scrub(volume, ReadRetries.WITHOUT_PAUSES).pass();
  }

  public void beginSegment() {
    core().beginSegment();
  }

  private Optional<String> newestSegment() {
    return FileDamage.newestSegment(volume);
  }

  private void follow(List<LogStorage.Batch> group) {
    for (LogStorage.Batch batch : group) {
      String problem = image.apply(batch);
      if (problem != null) {
        world.violate("I14", peer + " " + problem);
      }
    }
  }

  @Override
  public List<Entry> fetch(LogStorage.Fetch request) {
    return core().fetch(request);
  }

  @Override
  public byte @Nullable [] readSnapshot(SnapshotId id, long offset, int lengthMax) {
    return core().readSnapshot(id, offset, lengthMax);
  }

  @Override
  public @Nullable String store(
      SnapshotDescriptor descriptor, byte[] bytes, @Nullable SnapshotId expected) {
    SnapshotFileWriter writer =
        core()
            .writeSnapshot(
                new SnapshotDescriptor.Draft(
                    descriptor.last(),
                    descriptor.configuration(),
                    descriptor.configurationEntry()));
    writer.write(bytes);
    try {
      SnapshotFileWriter.Outcome outcome = writer.finish(expected);
      if (outcome.saved() != null) {
        image.store(outcome.saved(), bytes);
      }
      return outcome.rejection();
    } catch (IOException e) {
      throw new StorageException("simulated volume: " + e, e);
    }
  }

  @Override
  public void crash(List<LogStorage.Batch> group, RandomGenerator random) {
    Random choices = new Random(random.nextLong());
    undecided = new ArrayList<>(group);
    SimulatedDisk[] left = new SimulatedDisk[1];
    List<SimulatedDisk> torn = new ArrayList<>();
    if (core != null && !group.isEmpty()) {
      // Most commits write a record with its copy, force them, and write the log's end. Only a cut
      // between the first two steps tears a record.
      int[] until = {choices.nextBoolean() ? choices.nextInt(WRITES_BEFORE_CUT_MAX) : 1};
      if (healing != null) {
        healing.setsAside();
        until[0] = choices.nextInt(volume.list().size() + HEALING_STEPS_BESIDE_FILES);
      }
      volume.observe(
          operation -> {
            if (until[0]-- == 0) {
              left[0] = leftOf(choices);
              boolean tears =
                  operation == SimulatedDisk.Operation.FORCE && !isDamaged() && healing == null;
              while (tears && torn.size() < TORN_COPIES) {
                torn.add(volume.afterPowerCut(choices));
              }
            }
            if (until[0] < 0) {
              throw new IOException("power cut");
            }
          });
      try {
        core().commit(fillers.pad(group, image));
        core().tidy();
      } catch (StorageException cut) {
        world.coverage().mark("disk: power cut inside a commit");
      }
    }
    volume = left[0] == null ? leftOf(choices) : left[0];
    core = null;
    // However a commit is torn, it must not hide damage to the one before it.
    for (SimulatedDisk copy : torn) {
      FileDamage.zeroAtEnd(copy, choices).ifPresent(what -> startOnDamaged(copy, what));
    }
  }

  private SimulatedDisk leftOf(Random choices) {
    return choices.nextInt(3) == 0 ? volume.afterKill() : volume.afterPowerCut(choices);
  }

  @Override
  public void close() {
    if (core != null) {
      core.closeReaders();
      core.closeLog();
      core = null;
      volume = volume.afterKill(); // without the lock
    }
  }

  @Override
  public DiskImage image() {
    return image;
  }

  @Override
  public DiskImage replace() {
    DiskImage former = image;
    image = new DiskImage();
    volume = new SimulatedDisk();
    undecided = List.of();
    flipped = false;
    foreign = false;
    healing = null;
    return former;
  }

  @Override
  public boolean copyFrom(DiskBackend other) {
    if (other instanceof VolumeDisk disk && !disk.volume.list().isEmpty()) {
      volume = disk.volume.afterKill();
      foreign = true;
      return true;
    }
    return false;
  }

  @Override
  public Runnable copy() {
    DiskImage imageCopy = new DiskImage(image);
    SimulatedDisk volumeCopy = volume.afterKill();
    boolean flippedThen = flipped;
    List<LogStorage.Batch> undecidedThen = undecided;
    return () -> {
      image = new DiskImage(imageCopy);
      volume = volumeCopy.afterKill();
      undecided = undecidedThen;
      flipped = flippedThen;
    };
  }

  @Override
  public boolean isDamaged() {
    return flipped || foreign || (healing != null && healing.isWornOut());
  }

  @Override
  public void crashInSnapshot(
      SnapshotDescriptor.Draft draft, byte[] bytes, boolean whole, RandomGenerator random) {
    if (core == null) {
      return;
    }
    int[] until = {random.nextInt(WRITES_BEFORE_CUT_MAX)};
    volume.observe(
        operation -> {
          if (until[0]-- <= 0) {
            throw new IOException("power cut");
          }
        });
    try {
      SnapshotFileWriter writer = core.writeSnapshot(draft);
      writer.write(bytes);
      if (whole) {
        writer.finish(null);
      }
    } catch (IOException | StorageException cut) {
      world.coverage().mark("disk: power cut inside a snapshot file");
    }
    volume.observe(operation -> {});
  }

  /** Most changed bits are in written data: headers and pointers, records, snapshots. */
  private static long bitToFlip(byte[] bytes, boolean atEnd, RandomGenerator random) {
    int[] written =
        IntStream.range(0, bytes.length)
            .filter(at -> bytes[at] != 0 && at >= HEADER_BYTES)
            .toArray();
    int reach = atEnd ? Math.min(NEWEST_BYTES, written.length) : written.length;
    int at =
        written.length == 0 || (!atEnd && random.nextInt(8) == 0)
            ? random.nextInt(bytes.length)
            : written[written.length - 1 - random.nextInt(reach)];
    return at * 8L + random.nextInt(8);
  }

  @Override
  public boolean flipBit(RandomGenerator random) {
    List<String> names = new ArrayList<>(volume.list());
    if (core != null || names.isEmpty()) {
      return false;
    }
    // The record written last is the only one that looks like one that a crash tore.
    Optional<String> newest = newestSegment();
    boolean atEnd = newest.isPresent() && random.nextInt(4) == 0;
    String name = atEnd ? newest.get() : names.get(random.nextInt(names.size()));
    byte[] bytes = volume.bytes(name);
    if (bytes.length == 0) {
      return false;
    }
    int end =
        atEnd
            ? (FileDamage.sectorAtEnd(volume.writtenSectors(name), random) + 1)
                * SimulatedDisk.SECTOR_BYTES
            : bytes.length;
    volume.flipBit(name, bitToFlip(Arrays.copyOf(bytes, end), atEnd, random));
    flipped = true;
    return true;
  }

  @Override
  public void damageFile(RandomGenerator random) {
    if (core == null) {
      Optional<String> damage = FileDamage.inflict(volume, random);
      damage.ifPresent(what -> world.note(peer, () -> what));
      flipped |= damage.isPresent();
    }
  }

  @Override
  public void damageCopiesOfFiles(RandomGenerator random) {
    for (int i = 0; i < DAMAGED_COPIES && core == null && !isDamaged() && healing == null; i++) {
      SimulatedDisk copy = volume.afterKill();
      FileDamage.inflict(copy, random).ifPresent(what -> startOnDamaged(copy, what));
    }
  }

  private void startOnDamaged(SimulatedDisk copy, String damage) {
    StorageCore opened = new StorageCore(copy, new StorageIdentity(CLUSTER, peer), limits);
    try {
      LogStorage.Recovered found = opened.recover();
      String problem = compare(opened, found, true);
      if (problem == null) {
        problem = commitAndRestart(opened, copy, found);
      }
      if (problem != null) {
        world.violate("storage", peer + " starts although " + damage + ": " + problem);
      }
      world.coverage().mark("disk: damage that loses nothing");
    } catch (StorageException refused) {
      world.coverage().mark("disk: damaged copy refused");
    }
  }

  /** What a recovery leaves on the disk must take a commit, and pass the next recovery. */
  private @Nullable String commitAndRestart(
      StorageCore opened, SimulatedDisk copy, LogStorage.Recovered found) {
    DiskImage expected = new DiskImage();
    expected.replace(found);
    EntryId id = new EntryId(found.hardState().currentTerm() + 1, expected.lastIndex() + 1);
    HardState next = new HardState(id.term(), null, found.hardState().store());
    LogStorage.Batch batch = new LogStorage.Batch(0, next, null, 0, List.of(Entry.noOp(id)));
    expected.apply(batch);
    try {
      opened.commit(List.of(batch));
      StorageIdentity identity = new StorageIdentity(CLUSTER, peer);
      String problem =
          difference(expected, new StorageCore(copy.afterKill(), identity, limits).recover());
      return problem == null ? null : "after a commit and a restart, " + problem;
    } catch (StorageException failed) {
      return "a commit or the restart after it fails: " + failed.getMessage();
    }
  }
}
