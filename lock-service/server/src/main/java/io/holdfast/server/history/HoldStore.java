package io.holdfast.server.history;

import io.holdfast.server.history.HistoryRecord.Ended;
import io.holdfast.server.history.HistoryRecord.Evicted;
import io.holdfast.server.history.HistoryRecord.Gap;
import io.holdfast.server.history.HistoryRecord.Granted;
import io.holdfast.server.history.HistoryRecord.OfLock;
import io.holdfast.server.history.HistoryRecord.Progress;
import io.holdfast.server.history.RecordFile.Frame;
import io.holdfast.service.history.HistoryQuery;
import io.holdfast.service.history.HoldRow;
import io.holdfast.service.history.HoldRow.Position;
import io.holdfast.service.history.HoldRow.Start;
import io.holdfast.service.history.Missing;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What the records of one file mean. Ends are in the order of the log, and so are grants. All
 * fields follow from the records, so they are the same after a restart.
 */
final class HoldStore {
  /** Records that one page, or one search for a grant, looks at. */
  static final int STEPS_MAX = 5_000;

  /** Beyond this, the two oldest gaps become one. */
  static final int GAPS_MAX = 16;

  /** A page skips about this many later records at most. */
  static final int SEEK_INTERVAL = 512;

  /** The grants of open holds that eviction spares, in bytes of the file. */
  static final int OPEN_BYTES_MAX = 1 << 20;

  private record Hold(String lock, long token, long grantIndex) {
    static Hold of(Granted grant) {
      return new Hold(grant.lock(), grant.token(), grant.index());
    }

    static Hold of(String lock, HoldRow row) {
      return new Hold(lock, row.token(), row.start().index());
    }
  }

  private final RecordFile file;
  private final long holdBytesMax;
  private final Shares shares = new Shares();
  private final List<Gap> gaps = new ArrayList<>();

  /** For each share, the time of its {@link Evicted}, or 0. */
  private final long[] evictedMillis = new long[Shares.COUNT];

  /** For each busy bucket, the offset of one end in every {@link #SEEK_INTERVAL} records. */
  private final Map<Integer, NavigableMap<Position, Integer>> seekPoints = new HashMap<>();

  /** For each bucket, its records since its last seek point. */
  private final char[] sinceSeekPoint = new char[RecordFile.BUCKETS];

  /** The latest grants without an end, the oldest first. */
  private final Map<Hold, Granted> open = new LinkedHashMap<>();

  private long openBytes;

  /** Whether the file may have grants without an end that are not in {@link #open}. */
  private boolean hasMoreOpen;

  private Progress progress = new Progress(0, 0, 0);

  /** With the next field, what a replay of the log must not add again. */
  private Position lastEnd = new Position(0, 0);

  private long lastGrantIndex;

  /** The latest time of any end. */
  private long latestMillis;

  /** By how much an end is dated before an earlier one, at most: leaders' clocks differ. */
  private long disorderMillis;

  /**
   * @param holdBytesMax what the holds may occupy in a copy
   */
  HoldStore(RecordFile file, long holdBytesMax) {
    this.file = file;
    this.holdBytesMax = holdBytesMax;
  }

  /** Returns whether the file is damaged. */
  boolean load() throws IOException {
    return file.load(frame -> noteAt(frame.offset(), frame.record(), frame.bytes()));
  }

  RecordFile file() {
    return file;
  }

  boolean isOfAnotherCluster(Batch batch) {
    long founding = batch.progress().founding();
    return founding != 0 && progress.founding() != 0 && founding != progress.founding();
  }

  /** The records that the batch adds to this file. */
  List<HistoryRecord> news(Batch batch) throws IOException {
    List<HistoryRecord> news = new ArrayList<>();
    if (batch.after() > progress.index()) {
      news.add(new Gap(false, progress.millis(), Math.max(progress.millis(), batch.beganMillis())));
    }
    for (OfLock record : batch.records()) {
      if (record instanceof Ended ended) {
        // A crash may have left ends behind the last progress, and eviction removes some before it.
        if (ended.index() > progress.index() && ended.end().position().compareTo(lastEnd) > 0) {
          Map<Hold, Start> starts = startsOf(ended.lock(), List.of(ended.hold()));
          Start start = starts.get(Hold.of(ended.lock(), ended.hold()));
          news.add(new Ended(ended.lock(), ended.hold().started(start)));
        }
      } else if (record.index() > lastGrantIndex) {
        news.add(record);
      }
    }
    Progress next = batch.progress();
    if (next.index() > progress.index()) {
      news.add(
          new Progress(
              next.index(),
              next.millis() == 0 ? progress.millis() : next.millis(),
              next.founding() == 0 ? progress.founding() : next.founding()));
    }
    return news;
  }

  void append(HistoryRecord record) throws IOException {
    int offset = file.size();
    noteAt(offset, record, file.append(record));
  }

  /**
   * Copies this file's holds and the new records to an empty store, without the oldest holds of the
   * largest shares. This store is of no use afterwards.
   */
  void copyTo(HoldStore target, List<HistoryRecord> news) throws IOException {
    news.forEach(record -> note(record, RecordFile.bytesOf(record)));
    long level = shares.levelFor(holdBytesMax - openBytes);
    int size = file.size();
    boolean damaged = file.load(frame -> copyOrEvict(frame.record(), frame.bytes(), level, target));
    for (HistoryRecord record : news) {
      copyOrEvict(record, RecordFile.bytesOf(record), level, target);
    }
    if (damaged || file.size() != size) {
      // The lost records may have been gaps or evictions of any age.
      target.append(new Gap(true, 0, Math.max(latestMillis, progress.millis())));
    }
    for (Gap gap : gaps) {
      target.append(gap);
    }
    for (int share = 0; share < Shares.COUNT; share++) {
      if (evictedMillis[share] != 0) {
        target.append(new Evicted(share, evictedMillis[share]));
      }
    }
    target.append(progress);
  }

  /** Adds the file's part of a page. */
  void read(Found found) throws IOException {
    String lock = found.query.lock().value();
    if (progress.index() > found.index) {
      found.open.clear(); // The peer has yet to replay its log, in which they may have ended.
      found.missing.add(new Missing(Missing.Reason.BEHIND));
    }
    Map<Hold, Start> starts = startsOf(lock, found.open);
    found.open.replaceAll(row -> row.started(starts.get(Hold.of(lock, row))));
    found.next = readEnded(found);
    long evicted = evictedMillis[Shares.of(lock)];
    if (evicted != 0) {
      found.missing.add(new Missing(Missing.Reason.EVICTED, 0, evicted));
    }
    gaps.forEach(gap -> found.missing.add(gap.missing()));
    if (progress.index() < found.index) {
      found.missing.add(new Missing(Missing.Reason.NOT_RECORDED, progress.millis(), 0));
    }
  }

  /** The ends of all locks have one order, so a page can stop at that of any lock in the bucket. */
  private @Nullable Position readEnded(Found found) throws IOException {
    HistoryQuery query = found.query;
    String lock = query.lock().value();
    Position reached = null;
    int holds = 0;
    int offset = seek(lock, query.before());
    for (int steps = 0; offset >= 0; steps++) {
      Frame frame = file.read(offset);
      offset = frame.previous();
      if (!(frame.record() instanceof Ended ended)
          || ended.end().position().compareTo(query.before()) >= 0) {
        continue;
      }
      long millis = ended.end().millis();
      if (millis != 0 && millis + disorderMillis < query.sinceMillis()) {
        return null;
      }
      if (millis - disorderMillis > query.untilMillis()) {
        found.excludeUndatedFrom(ended.index());
      }
      boolean wanted = ended.lock().equals(lock) && query.overlaps(ended.hold());
      if (reached != null && ((wanted && holds == query.max()) || steps >= STEPS_MAX)) {
        return reached;
      }
      if (wanted) {
        found.add(ended.hold());
        holds++;
      }
      reached = ended.end().position();
    }
    return null;
  }

  /** An offset from which the lock's chain leads to all its ends before the position. */
  private int seek(String lock, Position before) {
    NavigableMap<Position, Integer> points = seekPoints.get(RecordFile.bucketOf(lock));
    Map.Entry<Position, Integer> nearest = points == null ? null : points.ceilingEntry(before);
    return nearest == null ? file.newestOf(lock) : nearest.getValue();
  }

  /** Has the starts that the rows lack, as far as one search finds them. */
  private Map<Hold, Start> startsOf(String lock, List<HoldRow> rows) throws IOException {
    Map<Hold, Start> starts = new HashMap<>();
    long oldestIndex = Long.MAX_VALUE;
    for (HoldRow row : rows) {
      Granted known = open.get(Hold.of(lock, row));
      if (known != null) {
        starts.put(Hold.of(known), known.start());
      } else if (row.start().millis() == 0 && hasMoreOpen) {
        oldestIndex = Math.min(oldestIndex, row.start().index());
      }
    }
    // No record that was written after a grant has a lower index, so the search ends at one.
    int offset = oldestIndex == Long.MAX_VALUE ? RecordFile.NONE : file.newestOf(lock);
    for (int steps = 0; offset >= 0 && steps < STEPS_MAX; steps++) {
      Frame frame = file.read(offset);
      if (frame.record() instanceof Granted granted) {
        starts.put(Hold.of(granted), granted.start());
      }
      boolean mayFollow = frame.record() instanceof OfLock it && it.index() >= oldestIndex;
      offset = mayFollow ? frame.previous() : RecordFile.NONE;
    }
    return starts;
  }

  private void copyOrEvict(HistoryRecord record, int bytes, long level, HoldStore target)
      throws IOException {
    if (!(record instanceof OfLock ofLock)) {
      return;
    }
    int share = Shares.of(ofLock.lock());
    if (shares.bytes(share) <= level
        || (record instanceof Granted it && open.containsKey(Hold.of(it)))) {
      target.append(record);
      return;
    }
    shares.add(share, -bytes);
    if (record instanceof Ended ended) {
      evictedMillis[share] = Math.max(evictedMillis[share], ended.end().millis());
    }
  }

  private void noteAt(int offset, HistoryRecord record, int bytes) {
    note(record, bytes);
    if (record instanceof OfLock ofLock) {
      int bucket = RecordFile.bucketOf(ofLock.lock());
      if (sinceSeekPoint[bucket] < SEEK_INTERVAL) {
        sinceSeekPoint[bucket]++;
      } else if (record instanceof Ended ended) {
        sinceSeekPoint[bucket] = 0;
        seekPoints
            .computeIfAbsent(bucket, none -> new TreeMap<>())
            .put(ended.end().position(), offset);
      }
    }
  }

  private void note(HistoryRecord record, int bytes) {
    if (record instanceof OfLock ofLock) {
      shares.add(Shares.of(ofLock.lock()), bytes);
    }
    if (record instanceof Granted granted) {
      lastGrantIndex = granted.index();
      noteOpen(granted, bytes);
    } else if (record instanceof Ended ended) {
      Granted grant = open.remove(Hold.of(ended.lock(), ended.hold()));
      openBytes -= grant == null ? 0 : RecordFile.bytesOf(grant);
      lastEnd = ended.end().position();
      latestMillis = Math.max(latestMillis, ended.end().millis());
      disorderMillis = Math.max(disorderMillis, latestMillis - ended.end().millis());
    } else if (record instanceof Progress next) {
      progress = next;
    } else if (record instanceof Evicted evicted) {
      evictedMillis[evicted.share()] = evicted.untilMillis();
    } else if (record instanceof Gap gap) {
      noteGap(gap);
    }
  }

  /** The oldest make way, because a hold that ended in a gap would stay for ever. */
  private void noteOpen(Granted granted, int bytes) {
    openBytes += open.put(Hold.of(granted), granted) == null ? bytes : 0;
    Iterator<Granted> oldestFirst = open.values().iterator();
    while (openBytes > Math.min(OPEN_BYTES_MAX, holdBytesMax / 4)) {
      openBytes -= RecordFile.bytesOf(oldestFirst.next());
      oldestFirst.remove();
      hasMoreOpen = true;
    }
  }

  private void noteGap(Gap gap) {
    gaps.add(gap);
    if (gaps.size() > GAPS_MAX) {
      Gap one = gaps.remove(0);
      Gap other = gaps.get(0);
      gaps.set(
          0,
          new Gap(
              one.damaged() || other.damaged(),
              Math.min(one.fromMillis(), other.fromMillis()),
              Math.max(one.untilMillis(), other.untilMillis())));
    }
  }
}
