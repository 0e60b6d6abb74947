package io.holdfast.checker;

import io.holdfast.checker.history.HistoryBuilder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The events of concurrent calls, in one order with non-decreasing times. Appending takes no lock,
 * because parked threads would hide the races that a test looks for.
 */
final class EventLog {
  private final AtomicReference<@Nullable Entry> last = new AtomicReference<>();

  /** An event, which adds itself to a history. */
  interface Event {
    void addTo(Recorded recorded, long timeNanos);
  }

  /** The events so far, and the exceptions by the ids of their calls. */
  record Recorded(HistoryBuilder history, Map<Integer, Exposure.Thrown> exceptions) {}

  private record Entry(Event event, long timeNanos, @Nullable Entry previous) {}

  void append(Event event) {
    // The clock is read after the previous entry, and again if another thread got in between.
    last.updateAndGet(
        previous -> {
          long now = System.nanoTime();
          return new Entry(
              event, previous == null ? now : Math.max(now, previous.timeNanos()), previous);
        });
  }

  Recorded read() {
    Deque<Entry> entries = new ArrayDeque<>();
    for (Entry entry = last.get(); entry != null; entry = entry.previous()) {
      entries.push(entry);
    }
    Recorded recorded = new Recorded(new HistoryBuilder(), new TreeMap<>());
    recorded.history().withoutEchoes();
    entries.forEach(entry -> entry.event().addTo(recorded, entry.timeNanos()));
    return recorded;
  }
}
