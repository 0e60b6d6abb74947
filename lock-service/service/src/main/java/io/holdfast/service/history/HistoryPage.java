package io.holdfast.service.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of a lock's history.
 *
 * @param index what the peer had applied
 * @param holds on the first page the open ones, by falling token; then the ended ones, the latest
 *     first
 * @param next null on the last page
 */
public record HistoryPage(
    long index, List<HoldRow> holds, HistoryQuery.@Nullable Cursor next, List<Missing> missing) {
  public HistoryPage {
    holds = List.copyOf(holds);
    missing = List.copyOf(missing);
  }
}
