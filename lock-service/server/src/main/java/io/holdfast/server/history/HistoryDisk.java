package io.holdfast.server.history;

import io.holdfast.server.storage.DiskFiles;
import io.holdfast.service.history.Missing;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the history file open, valid and within its bounds. No method throws; all may block.
 *
 * <p>The file grows to two thirds of the bound. Then the holds that fit into one third are copied
 * to a new file, which replaces it. The same copy removes damage. After any other failure the file
 * is closed, and read again a little later.
 */
final class HistoryDisk {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryDisk.class);
  private static final String COPY = RecordFile.NAME + ".tmp";
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Enough for the gaps, and for an eviction in every share. */
  private static final int NOTES_BYTES_MAX = 100 << 10;

  private interface Step<T> {
    T run(HoldStore store) throws IOException;
  }

  private final DiskFiles disk;
  private final HistorySettings settings;
  private final LongSupplier freeBytes;
  private final LongSupplier nanoTime;

  /** Null while the file is closed. */
  private @Nullable HoldStore store;

  /** When the file may be opened again. */
  private long retryNanos;

  /** Whether a failure is logged, and nothing was written since. */
  private boolean warned;

  HistoryDisk(
      DiskFiles disk, HistorySettings settings, LongSupplier freeBytes, LongSupplier nanoTime) {
    this.disk = disk;
    this.settings = settings;
    this.freeBytes = freeBytes;
    this.nanoTime = nanoTime;
    this.retryNanos = nanoTime.getAsLong();
  }

  /** Reads the file now, rather than for the first reader. */
  void open() {
    attempt(opened -> true, false);
  }

  void write(Batch batch) {
    attempt(opened -> write(opened, batch), false);
  }

  /** Returns a copy of the page with the file's part. */
  Found read(Found inMemory) {
    return attempt(
        opened -> {
          Found found = inMemory.copy();
          opened.read(found);
          return found;
        },
        unreadable(inMemory));
  }

  static Found unreadable(Found inMemory) {
    Found found = inMemory.copy();
    found.missing.add(new Missing(Missing.Reason.UNREADABLE));
    return found;
  }

  void close() {
    try {
      HoldStore open = store;
      store = null;
      if (open != null) {
        open.file().close();
      }
    } catch (IOException e) {
      warn(e.toString());
    }
  }

  private <T> T attempt(Step<T> step, T ifFailed) {
    if (nanoTime.getAsLong() - retryNanos < 0) {
      return ifFailed;
    }
    try {
      HoldStore opened = store == null ? load() : store;
      try {
        return step.run(opened);
      } catch (RecordFile.DamagedException e) {
        return step.run(repair(opened));
      }
    } catch (IOException | RuntimeException | Error e) {
      warn(e.toString());
      close();
      retryNanos = nanoTime.getAsLong() + RETRY_NANOS;
      return ifFailed;
    }
  }

  private HoldStore load() throws IOException {
    disk.delete(COPY);
    HoldStore loaded;
    try {
      loaded = use(disk.open(RecordFile.NAME));
    } catch (NoSuchFileException none) {
      loaded = use(disk.create(RecordFile.NAME));
    }
    return loaded.load() ? repair(loaded) : loaded;
  }

  private HoldStore use(DiskFiles.DiskFile file) {
    close();
    HoldStore empty = new HoldStore(new RecordFile(file), third() - NOTES_BYTES_MAX);
    store = empty;
    return empty;
  }

  private boolean write(HoldStore opened, Batch batch) throws IOException {
    if (opened.isOfAnotherCluster(batch)) {
      LOG.warn("{} is the history of another cluster, and is emptied", path());
      return write(use(disk.create(RecordFile.NAME)), batch);
    }
    List<HistoryRecord> news = opened.news(batch);
    long bytes = news.stream().mapToLong(RecordFile::bytesOf).sum();
    boolean fits = opened.file().size() + bytes <= 2 * third();
    boolean shrinks = // The bound was lowered.
        opened.file().size() > 2 * third()
            && freeBytes.getAsLong() - third() >= settings.freeBytesMinToShrink();
    if (!shrinks && !hasSpaceFor(fits ? bytes : third())) {
      warn("the remaining free space is reserved for the log");
      return false;
    }
    if (fits) {
      for (HistoryRecord record : news) {
        opened.append(record);
      }
      opened.file().flush();
    } else {
      copy(opened, news);
    }
    warned = false;
    return true;
  }

  private HoldStore repair(HoldStore damaged) throws IOException {
    if (!hasSpaceFor(Math.min(damaged.file().size(), third()))) {
      throw new IOException("it is damaged, and there is no free space for a repair");
    }
    LOG.warn("{} is damaged; its valid records are kept. Next step: check the disk", path());
    return copy(damaged, List.of());
  }

  private HoldStore copy(HoldStore old, List<HistoryRecord> news) throws IOException {
    RecordFile replaced = old.file();
    try (replaced) {
      store = null;
      HoldStore copy = use(disk.create(COPY));
      old.copyTo(copy, news);
      copy.file().flush();
      copy.file().sync();
      disk.rename(COPY, RecordFile.NAME);
      return copy;
    }
  }

  private long third() {
    return settings.bytesMax() / 3;
  }

  private boolean hasSpaceFor(long bytes) {
    return freeBytes.getAsLong() - bytes >= settings.freeBytesMin();
  }

  private void warn(String cause) {
    if (!warned) {
      LOG.warn(
          "holds are not recorded in {}: {}. Locks are not affected. Next step: check the disk and"
              + " its free space",
          path(),
          cause);
    }
    warned = true;
  }

  private String path() {
    return disk.describe(RecordFile.NAME);
  }
}
