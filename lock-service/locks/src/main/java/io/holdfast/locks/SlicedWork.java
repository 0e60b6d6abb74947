package io.holdfast.locks;

import io.holdfast.locks.view.Scan;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Loops that run one after another, a bounded number of steps at a time. */
final class SlicedWork implements Scan {
  /** Each runs one iteration and returns its cost in steps, or 0 at its end. */
  private final Deque<IntSupplier> loops = new ArrayDeque<>();

  /** Adds a loop over the items that {@code next} returns before its first null. */
  <T> void drain(Supplier<@Nullable T> next, Consumer<T> action) {
    follow(next, previous -> next.get(), item -> 1, action);
  }

  /**
   * Adds a loop along a chain of items, which ends with null.
   *
   * @param cost of an item in steps, at least 1
   */
  <T> void follow(
      Supplier<@Nullable T> first,
      Function<T, @Nullable T> next,
      ToIntFunction<T> cost,
      Consumer<T> action) {
    loops.add(
        new IntSupplier() {
          private @Nullable T previous;

          @Override
          public int getAsInt() {
            T item = previous == null ? first.get() : next.apply(previous);
            if (item == null) {
              return 0;
            }
            previous = item;
            action.accept(item);
            return cost.applyAsInt(item);
          }
        });
  }

  void then(Runnable action) {
    loops.add(
        () -> {
          action.run();
          return 0;
        });
  }

  @Override
  public boolean advance(long stepsMax) {
    long steps = 0;
    while (steps < stepsMax && !loops.isEmpty()) {
      int cost = loops.element().getAsInt();
      if (cost == 0) {
        loops.remove();
      }
      steps += cost;
    }
    return loops.isEmpty();
  }
}
