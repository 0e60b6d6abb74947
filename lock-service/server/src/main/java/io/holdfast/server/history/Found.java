package io.holdfast.server.history;

import io.holdfast.service.history.HistoryPage;
import io.holdfast.service.history.HistoryQuery;
import io.holdfast.service.history.HoldRow;
import io.holdfast.service.history.HoldRow.Position;
import io.holdfast.service.history.Missing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A page in the making. The memory adds to it, and then the file; one thread at a time. */
final class Found {
  final HistoryQuery query;

  /** What the peer had applied when the reader asked. */
  final long index;

  final List<HoldRow> open;
  final List<Missing> missing;

  /** The latest first. A hold that is both in memory and in the file appears once. */
  final NavigableMap<Position, HoldRow> ended = new TreeMap<>(Comparator.reverseOrder());

  /** Those of the file whose time of grant is unknown. */
  private final Map<Position, HoldRow> undated = new HashMap<>();

  /** Where the file's part stops; null if it has no more. */
  @Nullable Position next;

  Found(HistoryQuery query, long index, List<HoldRow> open, List<Missing> missing) {
    this.query = query;
    this.index = index;
    this.open = new ArrayList<>(open);
    this.missing = new ArrayList<>(missing);
  }

  /** Adds an ended hold of the file. */
  void add(HoldRow hold) {
    Position position = Objects.requireNonNull(hold.end()).position();
    ended.put(position, hold);
    if (hold.start().millis() == 0) {
      undated.put(position, hold);
    }
  }

  /**
   * The log had this entry only after the range, so a grant of unknown time from there on is later
   * too.
   */
  void excludeUndatedFrom(long index) {
    open.removeIf(hold -> hold.start().millis() == 0 && hold.start().index() >= index);
    undated.forEach(
        (position, hold) -> {
          if (hold.start().index() >= index) {
            ended.remove(position);
          }
        });
    undated.keySet().retainAll(ended.keySet());
  }

  Found copy() {
    Found copy = new Found(query, index, open, missing);
    copy.ended.putAll(ended);
    return copy;
  }

  HistoryPage page() {
    List<HoldRow> holds = new ArrayList<>(open.stream().filter(query::overlaps).toList());
    // Beyond the end of the file's part, the next page has holds between those of the memory.
    NavigableMap<Position, HoldRow> complete = next == null ? ended : ended.headMap(next, true);
    List<Position> shown = complete.keySet().stream().limit(query.max()).toList();
    shown.forEach(position -> holds.add(ended.get(position)));
    return new HistoryPage(
        index,
        holds,
        complete.size() > shown.size() ? shown.get(shown.size() - 1) : next,
        missing.stream().filter(this::matters).distinct().toList());
  }

  /** Quick holds need no mention for a time that was not recorded at all, as in a new cluster. */
  private boolean matters(Missing part) {
    Missing all = new Missing(Missing.Reason.NOT_RECORDED, part.fromMillis(), part.untilMillis());
    return part.reaches(query.sinceMillis())
        && !(part.reason() == Missing.Reason.QUICK_HOLDS && missing.contains(all));
  }
}
