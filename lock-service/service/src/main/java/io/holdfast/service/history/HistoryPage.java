package io.holdfast.service.history;

import io.holdfast.service.history.HoldRow.Position;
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
    long index, List<HoldRow> holds, @Nullable Position next, List<Missing> missing) {}
