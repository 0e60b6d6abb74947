package io.holdfast.checker;

import io.holdfast.checker.history.History;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.search.MemoryBudget;

/**
 * The operations of one object, and what checking them needs.
 *
 * @param ids the operations, ascending
 */
@SuppressWarnings("ArrayRecordComponent") // never compared, and too large to copy
record Partition<S>(Model<S> model, History history, int[] ids, MemoryBudget budget) {}
