package io.holdfast.checker.model;

import io.holdfast.checker.history.Operation;

/**
 * A model that can tell from a state that a later observation is impossible. The search then goes
 * back at once and does not try every order of the operations in between.
 *
 * @param <S> type of the model's states
 */
public interface Lookahead<S> {
  /**
   * Whether the operation, if it takes effect, leads to a state that does not depend on the one
   * before.
   */
  boolean isReset(Operation operation);

  /**
   * Whether the state shows only in what read-only operations return. An operation whose effect
   * none of them can see may then be treated as one without an effect.
   */
  boolean onlyReadsTell();

  /**
   * Whether the operation both observes and changes the state, as a compare-and-set does. {@link
   * #onlyReadsTell} does not hold in a partition that has one.
   */
  default boolean readsAndWrites(Operation operation) {
    return false;
  }

  /** Whether the operation may lead back to where another one led away from, as resets do. */
  default boolean leadsBack(Operation operation) {
    return isReset(operation);
  }

  /**
   * Whether operations that do not {@linkplain #leadsBack lead back} might lead from this state to
   * one in which the read-only operation fits; {@code true} when in doubt.
   */
  boolean isWithinReach(S state, Operation readOnly);
}
