package io.holdfast.checker.history;

import java.lang.reflect.Array;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * The normal forms of primitive arrays. Each takes the space of its array, and equal arrays share
 * one. Not thread-safe.
 */
public final class ArrayCopies {
  private final Map<Content, Copy> copies = new HashMap<>();

  /** Begins without copies. */
  public ArrayCopies() {}

  /** Compares arrays of any one element type by their elements. */
  private record Content(Object array, int hash) {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Content that && Objects.deepEquals(array, that.array);
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }

  /** Converts an element when it is read. Immutable. */
  static final class Copy extends AbstractList<Object> implements RandomAccess {
    private final Object array;

    private Copy(Object array) {
      this.array = array;
    }

    @Override
    public Object get(int index) {
      return Objects.requireNonNull(PlainValues.of(Array.get(array, index)));
    }

    @Override
    public int size() {
      return Array.getLength(array);
    }
  }

  @SuppressWarnings("SuspiciousSystemArraycopy")
  List<Object> of(Object array) {
    int hash = Arrays.deepHashCode(new Object[] {array});
    Copy known = copies.get(new Content(array, hash));
    if (known != null) {
      return known;
    }
    int length = Array.getLength(array);
    Copy copy = new Copy(Array.newInstance(array.getClass().getComponentType(), length));
    System.arraycopy(array, 0, copy.array, 0, length);
    copies.put(new Content(copy.array, hash), copy);
    return copy;
  }
}
