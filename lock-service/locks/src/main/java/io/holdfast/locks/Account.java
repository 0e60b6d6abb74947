package io.holdfast.locks;

import io.holdfast.locks.view.Usage;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What the sessions of one client have of the state, so that the leader can hold it to its share:
 * of a principal, or of an address if clients need no credentials. It is summed up anew when a
 * snapshot is restored; a hold that outlived its session belongs to no client then.
 */
final class Account {
  final String client;
  int sessions;

  /** {@link Weight} of its sessions, holds and waits, and of each lock concerned. */
  long bytes;

  /** The part of {@link #bytes} that is in {@link ResponseMemory}. */
  long finishedBytes;

  /** Of one lock. */
  final LargestCount mostHolds = new LargestCount();

  final LargestCount mostPlaces = new LargestCount();

  /** The locks that it holds or waits for; never iterated. */
  private final Map<LockRecord, Part> parts = new LinkedHashMap<>();

  /** What it has of one lock. */
  private static final class Part {
    int holds;
    int places;
  }

  Account(String client) {
    this.client = client;
  }

  /**
   * @param holds so many more, or fewer if negative
   * @param places the same, in the queue
   */
  void count(LockRecord lock, int holds, int places) {
    Part part = parts.get(lock);
    if (part == null) {
      part = new Part();
      parts.put(lock, part);
      bytes += Weight.of(lock);
    }
    part.holds += holds;
    part.places += places;
    if (holds != 0) {
      mostHolds.changed(part.holds, holds);
    }
    if (places != 0) {
      mostPlaces.changed(part.places, places);
    }
    if (part.holds == 0 && part.places == 0) {
      parts.remove(lock);
      bytes -= Weight.of(lock);
    }
  }

  boolean isUnused() {
    return sessions == 0 && parts.isEmpty();
  }

  Usage view(long countedBytes) {
    return new Usage(sessions, parts.size(), countedBytes);
  }

  Usage.OfLock view(LockRecord lock) {
    Part part = parts.get(lock);
    return part == null ? Usage.OfLock.NOTHING : new Usage.OfLock(part.holds, part.places);
  }
}
