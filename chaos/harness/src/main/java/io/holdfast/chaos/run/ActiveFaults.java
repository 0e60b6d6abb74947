package io.holdfast.chaos.run;

import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.workload.Availability;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The faults that are active now. Marks in the history the periods in which a majority is known to
 * be healthy: only then does {@link Availability} demand progress. Thread-safe.
 */
final class ActiveFaults {
  /** A fault that outlasts its plan by this much is probably waiting for the others to end. */
  private static final long OVERDUE_MILLIS = 5_000;

  private final List<Integer> peers;
  private final Recorder recorder;
  private final List<Entry> entries = new ArrayList<>();

  /** Counts the starts and ends of faults. */
  private long changes;

  private int peak;

  ActiveFaults(List<Integer> peers, Recorder recorder) {
    this.peers = peers;
    this.recorder = recorder;
  }

  /** One fault, from the time it waits for its targets until it is healed. */
  static final class Entry {
    private final String nemesis;
    private final Scope scope;
    private final long dueMillis;
    private boolean started;
    private boolean overlapped;
    private long startChange;

    /** The peers that it hits; empty unless it is in place and leaves the others connected. */
    private Optional<List<Integer>> confinedTo = Optional.empty();

    private Entry(String nemesis, Scope scope, long dueMillis) {
      this.nemesis = nemesis;
      this.scope = scope;
      this.dueMillis = dueMillis;
    }
  }

  /** Announces a fault that should be healed at the given time. */
  synchronized Entry announce(Nemesis nemesis, long dueMillis) {
    Entry entry = new Entry(nemesis.name(), nemesis.scope(), dueMillis);
    entries.add(entry);
    return entry;
  }

  /** Whether new faults should wait, so that a slow one can finish. */
  synchronized boolean isAnyOverdue(long nowMillis) {
    return entries.stream().anyMatch(entry -> nowMillis > entry.dueMillis + OVERDUE_MILLIS);
  }

  /** The number of starts and ends so far. */
  synchronized long changes() {
    return changes;
  }

  /**
   * @param changesSeen {@link #changes} before the readiness of the peers was probed
   */
  synchronized void start(Entry entry, long changesSeen) {
    entry.started = true;
    entry.startChange = changesSeen + 1;
    changes++;
    List<Entry> started = started();
    peak = Math.max(peak, started.size());
    if (started.size() > 1) {
      started.forEach(each -> each.overlapped = true);
      recorder.mark(Availability.MARKER, Availability.IN_DOUBT, null);
    }
    recorder.mark("nemesis", entry.nemesis + "-start", null);
  }

  /**
   * Notes that a fault is in place.
   *
   * @param targets the peers that it reserved
   * @param ready the peers that served when it started
   */
  synchronized void injected(
      Entry entry, Nemesis.Injection injection, List<Integer> targets, Set<Integer> ready) {
    if (!injection.sparesMajority()) {
      return;
    }
    if (entry.scope == Scope.MACHINE && !targets.isEmpty()) {
      entry.confinedTo = Optional.of(targets);
    }
    if (changes == entry.startChange && isMajorityHealthy(ready)) {
      recorder.mark(Availability.MARKER, Availability.SPARED, injection.description());
    }
  }

  private boolean isMajorityHealthy(Set<Integer> ready) {
    List<Entry> started = started();
    if (started.size() == 1) {
      return ready.containsAll(peers);
    }
    Set<Integer> unharmed = new HashSet<>(peers);
    for (Entry entry : started) {
      if (entry.confinedTo.isEmpty()) {
        return false;
      }
      unharmed.removeAll(entry.confinedTo.get());
    }
    return ready.containsAll(unharmed) && 2 * unharmed.size() > peers.size();
  }

  /** Whether another fault was active at any time during this one. */
  synchronized boolean wasOverlapped(Entry entry) {
    return entry.overlapped;
  }

  synchronized void healing(Entry entry) {
    changes++;
    entry.confinedTo = Optional.empty();
    recorder.mark(Availability.MARKER, Availability.IN_DOUBT, null);
  }

  synchronized void remove(Entry entry) {
    entries.remove(entry);
    if (entry.started) {
      recorder.mark("nemesis", entry.nemesis + "-stop", null);
    }
  }

  /** Identifies the present time between two faults; empty before the first, and during one. */
  synchronized OptionalLong calm() {
    return changes > 0 && started().isEmpty() ? OptionalLong.of(changes) : OptionalLong.empty();
  }

  /** The most faults that were active at once. */
  synchronized int peak() {
    return peak;
  }

  private List<Entry> started() {
    return entries.stream().filter(entry -> entry.started).toList();
  }
}
