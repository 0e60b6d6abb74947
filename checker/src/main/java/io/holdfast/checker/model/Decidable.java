package io.holdfast.checker.model;

import io.holdfast.checker.history.History;
import java.util.Optional;

/**
 * A model that offers its own decision procedure. The checker asks it first. It replays an order,
 * but takes a conflict on trust.
 *
 * @param <S> type of the model's states
 */
public interface Decidable<S> extends Model<S> {
  /**
   * Decides the operations of one object, in little more than linear time.
   *
   * @param ids the operations, ascending
   * @return empty if the procedure does not apply to them
   */
  Optional<Decision<S>> decide(History history, int[] ids);

  /** The result of a procedure. Operations are given by their ids. */
  sealed interface Decision<S> {}

  /**
   * The history is valid.
   *
   * @param order a linearization
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared, and too large to copy
  record Order<S>(int[] order) implements Decision<S> {}

  /**
   * The history is invalid. A short search of {@code ids} by {@code model} shows why.
   *
   * @param model this model, or one of a part of the object
   * @param ids operations that contradict each other whatever the others did, ascending
   * @param prefix an order of everything before the contradiction; empty to let the search find one
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared, and too large to copy
  record Conflict<S>(Model<S> model, int[] ids, int[] prefix) implements Decision<S> {}
}
