package io.holdfast.server.history;

import io.holdfast.server.history.HistoryRecord.Ended;
import io.holdfast.service.history.HistoryQuery;
import io.holdfast.service.history.HoldRow.Position;
import io.holdfast.service.history.Missing;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The last ended holds of each lock, in memory. It is the only place for quick holds that were
 * released, and has the others too in case the disk fails.
 *
 * <p>When it is full, only the first name segments with the most bytes lose holds. Among their
 * locks, those with the most holds lose first; a lock loses its last hold only to other names.
 */
final class RecentHolds {
  static final int BYTES_MAX = 8 << 20;

  /** Each pass of an eviction leaves a lock this many holds. */
  private static final int[] PASSES = {1_024, 256, 64, 16, 4, 1, 0};

  private static final class Lock {
    final int share;
    final PackedHolds holds = new PackedHolds();

    /** Holds that ended by this time may have been evicted; 0 if none was. */
    long evictedMillis;

    Lock(int share, long evictedMillis) {
      this.share = share;
      this.evictedMillis = evictedMillis;
    }
  }

  /** The least recently used first. */
  private final Map<String, Lock> locks = new LinkedHashMap<>(16, 0.75f, true);

  private final Shares shares = new Shares();

  /** {@link Lock#evictedMillis} for the locks of each share that are not in the map. */
  private final long[] evictedMillis = new long[Shares.COUNT];

  /** Holds of any lock that ended by this time may not have been seen; 0 if all were. */
  private long missedMillis;

  void add(Ended ended) {
    Lock lock = locks.computeIfAbsent(ended.lock(), this::empty);
    int bytesBefore = lock.holds.heapBytes();
    lock.holds.add(ended);
    shares.add(lock.share, lock.holds.heapBytes() - bytesBefore);
    if (shares.total() > BYTES_MAX) {
      evict();
    }
  }

  void missedUntil(long millis) {
    missedMillis = Math.max(missedMillis, millis);
  }

  /** Adds the holds of the page, and one more if there is one. */
  void read(Found found) {
    HistoryQuery query = found.query;
    Lock lock = locks.getOrDefault(query.lock().value(), empty(query.lock().value()));
    Iterator<Ended> latestFirst = lock.holds.latestFirst().iterator();
    while (latestFirst.hasNext() && found.ended.size() <= query.max()) {
      Ended ended = latestFirst.next();
      Position position = ended.end().position();
      if (position.compareTo(query.before()) < 0 && query.overlaps(ended.hold())) {
        found.ended.put(position, ended.hold());
      }
    }
    long until = Math.max(missedMillis, lock.evictedMillis);
    if (until != 0) {
      found.missing.add(new Missing(Missing.Reason.QUICK_HOLDS, 0, until));
    }
  }

  private Lock empty(String name) {
    int share = Shares.of(name);
    return new Lock(share, evictedMillis[share]);
  }

  private void evict() {
    long level = shares.levelFor(BYTES_MAX / 4 * 3);
    for (int left : PASSES) {
      locks.values().forEach(lock -> trim(lock, left, level));
    }
    locks.values().removeIf(lock -> lock.holds.count() == 0);
  }

  private void trim(Lock lock, int left, long level) {
    int before = lock.holds.count();
    while (lock.holds.count() > left && shares.bytes(lock.share) > level) {
      int bytesBefore = lock.holds.heapBytes();
      lock.evictedMillis = Math.max(lock.evictedMillis, lock.holds.removeOldest());
      shares.add(lock.share, lock.holds.heapBytes() - bytesBefore);
    }
    if (lock.holds.count() == 0) {
      evictedMillis[lock.share] = Math.max(evictedMillis[lock.share], lock.evictedMillis);
    } else if (lock.holds.count() < before) {
      lock.holds.compact();
    }
  }
}
