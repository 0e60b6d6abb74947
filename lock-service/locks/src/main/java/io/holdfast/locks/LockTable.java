package io.holdfast.locks;

import io.holdfast.locks.command.LockName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembered locks in the order of names, and the idle ones in the order of their last use. Names
 * are chosen by clients: a tree stays fast for any names, but a hash table does not if names share
 * a hash.
 */
final class LockTable {
  private final TreeMap<String, LockRecord> byName = new TreeMap<>();
  private @Nullable LockRecord oldestIdle;
  private @Nullable LockRecord newestIdle;
  private int idleCount;
  private long idleBytes;

  int size() {
    return byName.size();
  }

  long idleBytes() {
    return idleBytes;
  }

  int idleCount() {
    return idleCount;
  }

  @Nullable LockRecord get(LockName name) {
    return byName.get(name.value());
  }

  void add(LockRecord lock) {
    if (byName.putIfAbsent(lock.name.value(), lock) != null) {
      throw new IllegalStateException("lock " + lock.name + " already exists");
    }
  }

  void remove(LockRecord lock) {
    if (!byName.remove(lock.name.value(), lock)) {
      throw new IllegalStateException("lock " + lock.name + " does not exist");
    }
    unlinkIdle(lock);
    lock.forgotten = true;
  }

  /** The first lock after the name, which need not exist. */
  @Nullable LockRecord above(String name) {
    Map.Entry<String, LockRecord> next = byName.higherEntry(name);
    return next == null ? null : next.getValue();
  }

  /** The locks after the name, and the one of this name if {@code inclusive}. */
  Iterable<LockRecord> from(String name, boolean inclusive) {
    return byName.tailMap(name, inclusive).values();
  }

  /** All locks whose names begin so; null if there are more than {@code max}. */
  @Nullable List<LockRecord> beginningWith(String prefix, int max) {
    List<LockRecord> found = new ArrayList<>();
    for (LockRecord lock : from(prefix, true)) {
      if (!lock.name.value().startsWith(prefix)) {
        return found;
      }
      if (found.size() == max) {
        return null;
      }
      found.add(lock);
    }
    return found;
  }

  @Nullable LockRecord oldestIdle() {
    return oldestIdle;
  }

  void linkIdle(LockRecord lock) {
    lock.inIdleList = true;
    lock.previousIdle = newestIdle;
    if (newestIdle == null) {
      oldestIdle = lock;
    } else {
      newestIdle.nextIdle = lock;
    }
    newestIdle = lock;
    idleCount++;
    idleBytes += Weight.of(lock);
  }

  void unlinkIdle(LockRecord lock) {
    if (!lock.inIdleList) {
      return;
    }
    if (lock.previousIdle == null) {
      oldestIdle = lock.nextIdle;
    } else {
      lock.previousIdle.nextIdle = lock.nextIdle;
    }
    if (lock.nextIdle == null) {
      newestIdle = lock.previousIdle;
    } else {
      lock.nextIdle.previousIdle = lock.previousIdle;
    }
    lock.previousIdle = null;
    lock.nextIdle = null;
    lock.inIdleList = false;
    idleCount--;
    idleBytes -= Weight.of(lock);
  }
}
