package io.holdfast.locks;

import java.util.Comparator;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The locks that have a {@link Job}, by name and by when they are overdue. */
final class JobTable {
  private final TreeMap<String, LockRecord> byName = new TreeMap<>();
  private final TreeSet<LockRecord> byOverdue =
      new TreeSet<>(Comparator.comparingLong(JobTable::overdue).thenComparing(lock -> lock.name));

  private long bytes;

  private static long overdue(LockRecord lock) {
    return lock.job == null ? 0 : lock.job.record().overdueMillis();
  }

  /** Sets or removes the lock's job. */
  void put(LockRecord lock, @Nullable Job job) {
    byOverdue.remove(lock);
    bytes -= Weight.keptByJob(lock);
    lock.job = job;
    bytes += Weight.keptByJob(lock);
    if (job == null) {
      byName.remove(lock.name.value());
    } else {
      byName.put(lock.name.value(), lock);
    }
    if (overdue(lock) != 0) {
      byOverdue.add(lock);
    }
  }

  /** The sum of {@link Weight#keptByJob}. */
  long bytes() {
    return bytes;
  }

  int size() {
    return byName.size();
  }

  /** The locks after the name, and the one of this name if {@code inclusive}. */
  Iterable<LockRecord> from(String name, boolean inclusive) {
    return byName.tailMap(name, inclusive).values();
  }

  /** Counts up to {@link LockRanking#LOOKED_AT_MAX}. */
  int overdueAt(long wallMillis) {
    return (int)
        byOverdue.stream()
            .limit(LockRanking.LOOKED_AT_MAX)
            .takeWhile(lock -> overdue(lock) <= wallMillis)
            .count();
  }
}
