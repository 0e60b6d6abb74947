package io.holdfast.server.history;

import io.holdfast.server.history.HistoryRecord.Ended;
import io.holdfast.server.history.HistoryRecord.Evicted;
import io.holdfast.server.history.HistoryRecord.Gap;
import io.holdfast.server.history.HistoryRecord.Granted;
import io.holdfast.server.history.HistoryRecord.OfLock;
import io.holdfast.server.history.HistoryRecord.Progress;
import io.holdfast.server.history.RecordFile.Frame;
import io.holdfast.service.history.HistoryQuery;
import io.holdfast.service.history.HistoryQuery.Cursor;
import io.holdfast.service.history.HoldRow;
import io.holdfast.service.history.HoldRow.Position;
import io.holdfast.service.history.Missing;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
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

  private final RecordFile file;
  private final Shares shares = new Shares();
  private final List<Gap> gaps = new ArrayList<>();

  /** For each share, the time of its {@link Evicted}, or 0. */
  private final long[] evictedMillis = new long[Shares.COUNT];

  private Progress progress = new Progress(0, 0, 0);

  /** With the next field, what a replay of the log must not add again. */
  private Position lastEnd = new Position(0, 0);

  private long lastGrantIndex;

  /** The latest time of any end. */
  private long latestMillis;

  /** By how much an end is dated before an earlier one, at most: leaders' clocks differ. */
  private long disorderMillis;

  HoldStore(RecordFile file) {
    this.file = file;
  }

  /** Returns whether the file is damaged. */
  boolean load() throws IOException {
    return file.load(frame -> note(frame.record(), frame.bytes()));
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
          news.add(new Ended(ended.lock(), withStart(ended.lock(), ended.hold())));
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
    note(record, file.append(record));
  }

  /**
   * Copies this file's holds and the new records to an empty store, without the oldest holds of the
   * largest shares. This store is of no use afterwards.
   *
   * @param holdBytesMax what the copied holds may occupy
   */
  void copyTo(HoldStore target, List<HistoryRecord> news, long holdBytesMax) throws IOException {
    news.forEach(record -> note(record, RecordFile.bytesOf(record)));
    long level = shares.levelFor(holdBytesMax);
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
    for (int i = 0; i < found.open.size(); i++) {
      found.open.set(i, withStart(lock, found.open.get(i)));
    }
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

  private @Nullable Cursor readEnded(Found found) throws IOException {
    HistoryQuery query = found.query;
    String lock = query.lock().value();
    Cursor reached = null;
    int holds = 0;
    int offset = firstOffset(lock, query.cursor());
    for (int steps = 0; offset >= 0; steps++) {
      Frame frame = file.read(offset);
      offset = frame.previous();
      Ended ended = endOf(lock, frame);
      if (ended == null || ended.end().position().compareTo(query.cursor().before()) >= 0) {
        continue;
      }
      if (ended.end().millis() != 0
          && ended.end().millis() + disorderMillis < query.sinceMillis()) {
        return null;
      }
      if (reached != null && (holds == query.max() || steps >= STEPS_MAX)) {
        return reached;
      }
      if (query.overlaps(ended.hold())) {
        found.ended.put(ended.end().position(), ended.hold());
        holds++;
      }
      reached = new Cursor(ended.end().position(), frame.offset());
    }
    return null;
  }

  /** Any end of the lock that is not before the cursor leads to all that are. */
  private int firstOffset(String lock, Cursor cursor) throws IOException {
    Ended hinted = endOf(lock, file.find(cursor.hint()));
    return hinted != null && hinted.end().position().compareTo(cursor.before()) >= 0
        ? cursor.hint()
        : file.newestOf(lock);
  }

  private static @Nullable Ended endOf(String lock, @Nullable Frame frame) {
    return frame != null && frame.record() instanceof Ended ended && ended.lock().equals(lock)
        ? ended
        : null;
  }

  /** No record that was written after a grant has a lower index, so the search ends at one. */
  private HoldRow withStart(String lock, HoldRow hold) throws IOException {
    int offset = hold.start().millis() == 0 ? file.newestOf(lock) : RecordFile.NONE;
    for (int steps = 0; offset >= 0 && steps < STEPS_MAX; steps++) {
      Frame frame = file.read(offset);
      if (frame.record() instanceof Granted granted
          && granted.token() == hold.token()
          && granted.index() == hold.start().index()
          && granted.lock().equals(lock)) {
        return hold.started(granted.start());
      }
      boolean mayFollow = frame.record() instanceof OfLock it && it.index() >= hold.start().index();
      offset = mayFollow ? frame.previous() : RecordFile.NONE;
    }
    return hold;
  }

  private void copyOrEvict(HistoryRecord record, int bytes, long level, HoldStore target)
      throws IOException {
    if (!(record instanceof OfLock ofLock)) {
      return;
    }
    int share = Shares.of(ofLock.lock());
    if (shares.bytes(share) <= level) {
      target.append(record);
      return;
    }
    shares.add(share, -bytes);
    if (record instanceof Ended ended) {
      evictedMillis[share] = Math.max(evictedMillis[share], ended.end().millis());
    }
  }

  private void note(HistoryRecord record, int bytes) {
    if (record instanceof OfLock ofLock) {
      shares.add(Shares.of(ofLock.lock()), bytes);
    }
    if (record instanceof Granted granted) {
      lastGrantIndex = granted.index();
    } else if (record instanceof Ended ended) {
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
