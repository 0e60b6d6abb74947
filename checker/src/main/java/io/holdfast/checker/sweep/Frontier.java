package io.holdfast.checker.sweep;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The configurations after some returns.
 *
 * @param returned how many answered operations have returned
 * @param invoked how many were invoked
 * @param open those in flight, by slot; null in a vacant slot
 */
record Frontier<S>(
    int returned,
    int invoked,
    List<@Nullable Request> open,
    List<Configuration<S>> configurations) {
  static <S> Frontier<S> start(S state) {
    Configuration<S> empty = new Configuration<>(state, 0, 0, Spent.NOTHING, 0, null);
    return new Frontier<>(0, 0, new ArrayList<>(), List.of(empty));
  }
}
