package io.holdfast.client.internal.common;

import java.util.function.Consumer;

/**
 * Gets the result of an operation, once. Called inside a task of the runtime; must not block.
 *
 * @param <T> type of the result
 */
public interface Completion<T> {
  /** The operation is done. */
  void succeeded(T value);

  /** The operation failed, or its outcome is unknown. */
  void failed(CallFailure failure);

  /** A completion made of two functions. */
  static <T> Completion<T> of(Consumer<T> onSuccess, Consumer<CallFailure> onFailure) {
    return new Completion<>() {
      @Override
      public void succeeded(T value) {
        onSuccess.accept(value);
      }

      @Override
      public void failed(CallFailure failure) {
        onFailure.accept(failure);
      }
    };
  }

  /** The same completion, with an action that sees a failure first. */
  default Completion<T> onFailure(Consumer<CallFailure> first) {
    return of(this::succeeded, first.andThen(this::failed));
  }
}
