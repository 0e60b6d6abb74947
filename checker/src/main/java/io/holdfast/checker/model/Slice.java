package io.holdfast.checker.model;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * An immutable part of a buffer that only grows. Along one order of a queue's operations, both ends
 * change in amortized constant time.
 */
final class Slice extends AbstractList<Object> implements RandomAccess {
  private final List<Object> buffer;
  private final int from;
  private final int to;

  private Slice(List<Object> buffer, int from, int to) {
    this.buffer = buffer;
    this.from = from;
    this.to = to;
  }

  static Slice of(List<Object> elements) {
    return elements instanceof Slice slice
        ? slice
        : new Slice(new ArrayList<>(elements), 0, elements.size());
  }

  Slice plus(Object element) {
    synchronized (buffer) {
      if (to < buffer.size() || from > size()) {
        return new Slice(new ArrayList<>(buffer.subList(from, to)), 0, size()).plus(element);
      }
      buffer.add(element);
      return new Slice(buffer, from, to + 1);
    }
  }

  Slice withoutFirst() {
    return new Slice(buffer, from + 1, to);
  }

  @Override
  public Object get(int index) {
    synchronized (buffer) {
      return buffer.get(from + Objects.checkIndex(index, size()));
    }
  }

  @Override
  public int size() {
    return to - from;
  }
}
