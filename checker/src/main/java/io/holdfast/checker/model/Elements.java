package io.holdfast.checker.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set that shares most of itself with the one it was made from: states of a search
 * differ in an element or two, and there are many of them. A trie over the elements' hashes, whose
 * form depends on nothing but the elements.
 */
public final class Elements {
  /** No elements. */
  static final Elements NONE = new Elements(null, 0, 0, null);

  private static final int BITS = 4;
  private static final int SLOTS = 1 << BITS;

  /** Elements of the same hash; nearly always one. */
  private record Leaf(int hash, List<Object> elements) {}

  /** A {@link Leaf}, an array of {@link #SLOTS} nodes, or nothing. */
  private final @Nullable Object root;

  private final int size;
  private final int hash;

  /** One of the elements: where this was made by adding one, that one. */
  private final @Nullable Object latest;

  private Elements(@Nullable Object root, int size, int hash, @Nullable Object latest) {
    this.root = root;
    this.size = size;
    this.hash = hash;
    this.latest = latest;
  }

  int size() {
    return size;
  }

  @Nullable Object latest() {
    return latest;
  }

  boolean contains(Object element) {
    return hashedLike(element).contains(element);
  }

  /** The elements that have the same hash as this one. */
  List<Object> hashedLike(Object element) {
    int code = mixed(element);
    Object node = root;
    for (int rest = code; node instanceof Object[] slots; rest >>>= BITS) {
      node = slots[rest & (SLOTS - 1)];
    }
    return node instanceof Leaf leaf && leaf.hash() == code ? leaf.elements() : List.of();
  }

  /** This and an element that is not in it. */
  Elements with(Object element) {
    int code = mixed(element);
    return new Elements(
        added(root, new Leaf(code, List.of(element)), 0), size + 1, hash + code, element);
  }

  /** This without an element that is in it. */
  Elements without(Object element) {
    int code = mixed(element);
    return new Elements(removed(root, element, code, 0), size - 1, hash - code, null);
  }

  private static Object added(@Nullable Object node, Leaf leaf, int shift) {
    if (node == null) {
      return leaf;
    }
    if (node instanceof Leaf other) {
      if (other.hash() == leaf.hash()) {
        List<Object> both = new ArrayList<>(other.elements());
        both.addAll(leaf.elements());
        return new Leaf(leaf.hash(), List.copyOf(both));
      }
      Object[] slots = new Object[SLOTS];
      slots[slot(other.hash(), shift)] = other;
      return added(slots, leaf, shift);
    }
    Object[] slots = ((Object[]) node).clone();
    int slot = slot(leaf.hash(), shift);
    slots[slot] = added(slots[slot], leaf, shift + BITS);
    return slots;
  }

  private static @Nullable Object removed(
      @Nullable Object node, Object element, int code, int shift) {
    if (node instanceof Leaf leaf) {
      List<Object> rest = leaf.elements().stream().filter(it -> !it.equals(element)).toList();
      return rest.isEmpty() ? null : new Leaf(code, rest);
    }
    Object[] slots = ((Object[]) Objects.requireNonNull(node)).clone();
    int slot = slot(code, shift);
    slots[slot] = removed(slots[slot], element, code, shift + BITS);
    @Nullable Object only = null;
    for (Object child : slots) {
      if (child != null && (only != null || child instanceof Object[])) {
        return slots;
      }
      only = child == null ? only : child;
    }
    return only;
  }

  private static int slot(int code, int shift) {
    return (code >>> shift) & (SLOTS - 1);
  }

  private static int mixed(Object element) {
    int code = element.hashCode() * 0x9E3779B9;
    return code ^ (code >>> 16);
  }

  /** All elements, in no order that means anything. */
  List<Object> all() {
    List<Object> all = new ArrayList<>(size);
    collect(root, all);
    return all;
  }

  private static void collect(@Nullable Object node, List<Object> all) {
    if (node instanceof Leaf leaf) {
      all.addAll(leaf.elements());
    } else if (node instanceof Object[] slots) {
      for (Object child : slots) {
        collect(child, all);
      }
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Elements that
        && size == that.size
        && hash == that.hash
        && areEqual(root, that.root);
  }

  private static boolean areEqual(@Nullable Object one, @Nullable Object other) {
    if (one == other) {
      return true;
    }
    if (one instanceof Leaf first && other instanceof Leaf second) {
      return first.elements().size() == second.elements().size()
          && first.elements().containsAll(second.elements());
    }
    if (!(one instanceof Object[] slots && other instanceof Object[] others)) {
      return false;
    }
    for (int i = 0; i < SLOTS; i++) {
      if (!areEqual(slots[i], others[i])) {
        return false;
      }
    }
    return true;
  }

  @Override
  public int hashCode() {
    return hash;
  }

  @Override
  public String toString() {
    return all().toString();
  }
}
