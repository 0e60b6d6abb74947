package io.holdfast.checker.model;

import io.holdfast.checker.history.Operation;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic model of cells that operations overwrite, such as registers or the elements of a
 * set. The search then does not try the orders of writes that nobody observed. {@code
 * checker/proofs/registers.md} has the rules.
 *
 * @param <S> type of the model's states
 */
public interface Overwriting<S> extends Model<S> {
  /** The only cell of an object that has one. To read it in another object is to read all cells. */
  Object WHOLE = new Object();

  /** What the operation reads and writes; the same for operations of equal signature. */
  Footprint footprint(Operation operation);

  /** The cells of which the model's reason speaks when the operation does not fit the state. */
  default List<?> disputedCells(S state, Operation operation) {
    return footprint(operation).reads();
  }

  /**
   * The state with a value in the cell that no operation names, and that stays so if it is appended
   * to. It merges states that differ only in unobserved values. Optional unless the model appends.
   */
  default S forget(S state, @Nullable Object cell) {
    return state;
  }

  /** Whether the cell holds the value that {@link #forget} puts there. */
  default boolean isForgotten(S state, @Nullable Object cell) {
    return false;
  }

  /**
   * One change of a cell.
   *
   * @param appends whether the value is added to the old one; only in an object with one cell
   */
  record Write(@Nullable Object cell, @Nullable Object value, boolean appends) {}

  /**
   * The cells of an operation. One that reads none must fit every state.
   *
   * @param reads the cells whose earlier values decide whether it fits
   * @param names whether the operation may tell this write, of a cell that it reads, from a value
   *     that nobody mentions; {@code true} when in doubt
   * @param excludes whether it fits all values that it does not name, as a failed compare-and-set
   *     does, instead of none of them; only in an object with one cell
   * @param writes what it changes if it fits, at most one for each cell
   */
  record Footprint(List<?> reads, Predicate<Write> names, boolean excludes, List<Write> writes) {
    /** Of an operation that reads nothing. */
    public static Footprint blind(List<Write> writes) {
      return new Footprint(List.of(), write -> false, false, writes);
    }
  }
}
