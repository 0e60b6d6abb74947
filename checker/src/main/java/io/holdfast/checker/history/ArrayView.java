package io.holdfast.checker.history;

import java.lang.reflect.Array;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/** An array of any element type as an unmodifiable list. */
public final class ArrayView extends AbstractList<@Nullable Object> implements RandomAccess {
  private final Object array;

  private ArrayView(Object array) {
    this.array = array;
  }

  /** The view of the value; {@code null} if it is no array. */
  public static @Nullable List<@Nullable Object> of(@Nullable Object value) {
    return value != null && value.getClass().isArray() ? new ArrayView(value) : null;
  }

  @Override
  public @Nullable Object get(int index) {
    return Array.get(array, index);
  }

  @Override
  public int size() {
    return Array.getLength(array);
  }
}
