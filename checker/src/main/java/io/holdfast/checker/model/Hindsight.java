package io.holdfast.checker.model;

import io.holdfast.checker.history.Operation;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * A model that can tell from a whole history what the answers of single operations do not say. It
 * saves a search from trying every operation of unknown outcome everywhere.
 *
 * @param <S> type of the model's states
 */
public interface Hindsight<S> extends Model<S> {
  /**
   * The same operations in the same order. Those of unknown outcome that no other operation tells
   * apart get the same {@linkplain #signature signature}. This holds whichever answers of other
   * operations are in doubt. One of unknown outcome that no order needs may be left out.
   */
  List<Operation> withoutNames(List<Operation> operations);

  /**
   * The same operations in the same order. One of unknown outcome that must have taken effect
   * before another one returned, as the answer of that one shows, returns there too; it may be told
   * more.
   *
   * @param certain whether the answer of the operation with this place counts; any other one may
   *     have had no effect
   */
  List<Operation> informed(List<Operation> operations, IntPredicate certain);

  /** How far the object has come; no operation ever makes it less. */
  default long progress(S state) {
    return 0;
  }

  /** Whether the operation may fit although its last chance is over. */
  default boolean mayFitLate(S state, Operation operation) {
    return false;
  }

  /**
   * For each operation the most {@linkplain #progress progress} of a state in which it may fit;
   * {@link Long#MAX_VALUE} when it may always.
   */
  default long[] lastChances(List<Operation> operations) {
    long[] always = new long[operations.size()];
    java.util.Arrays.fill(always, Long.MAX_VALUE);
    return always;
  }
}
